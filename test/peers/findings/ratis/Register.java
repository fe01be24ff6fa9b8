import java.io.IOException;
import java.nio.file.Files;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.StateMachineStorage;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.statemachine.impl.SimpleStateMachineStorage;
import org.apache.ratis.statemachine.impl.SingleFileSnapshotInfo;
import org.apache.ratis.util.LifeCycle;

/** A state machine that holds its last command. It can load a snapshot, and its disk can be slow. */
final class Register extends BaseStateMachine {
  private final SimpleStateMachineStorage storage = new SimpleStateMachineStorage();
  volatile String value = "";
  /** The write of a command ends when this completes. */
  volatile CompletableFuture<Void> disk = CompletableFuture.completedFuture(null);

  @Override
  public void initialize(RaftServer server, RaftGroupId group, RaftStorage raftStorage) throws IOException {
    super.initialize(server, group, raftStorage);
    storage.init(raftStorage);
    reinitialize();
  }

  @Override
  public void reinitialize() throws IOException {
    getLifeCycle().startAndTransition(() -> {
      SingleFileSnapshotInfo snapshot = storage.loadLatestSnapshot();
      if (snapshot == null) return;
      value = Files.readString(snapshot.getFile().getPath());
      setLastAppliedTermIndex(snapshot.getTermIndex());
    }, IOException.class);
  }

  @Override
  public void pause() {
    getLifeCycle().transition(LifeCycle.State.PAUSING);
    getLifeCycle().transition(LifeCycle.State.PAUSED);
  }

  @Override
  public CompletableFuture<?> write(LogEntryProto entry) {
    return disk;
  }

  @Override
  public CompletableFuture<Message> applyTransaction(TransactionContext transaction) {
    value = transaction.getStateMachineLogEntry().getLogData().toStringUtf8();
    updateLastAppliedTermIndex(TermIndex.valueOf(transaction.getLogEntry()));
    return CompletableFuture.completedFuture(Message.EMPTY);
  }

  @Override
  public StateMachineStorage getStateMachineStorage() {
    return storage;
  }
}
