import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.storage.FileInfo;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.StateMachineStorage;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.statemachine.impl.SimpleStateMachineStorage;
import org.apache.ratis.statemachine.impl.SingleFileSnapshotInfo;
import org.apache.ratis.util.LifeCycle;
import org.apache.ratis.util.MD5FileUtil;

/** The state machine of the chaos test: the list of its commands. It also gives the plan the writes of the log. */
final class CommandList extends BaseStateMachine {
  private static final ExecutorService DISKS = Executors.newCachedThreadPool();

  private final RaftChaos.Run run;
  private final SimpleStateMachineStorage storage = new SimpleStateMachineStorage();
  private List<String> commands = new ArrayList<>();

  CommandList(RaftChaos.Run run) {
    this.run = run;
  }

  /** Ratis waits for it before it flushes its own log. */
  @Override
  public CompletableFuture<Void> flush(long index) {
    return write();
  }

  /** Ratis waits for it before it writes the entries that replace the truncated ones. */
  @Override
  public CompletableFuture<Void> truncate(long index) {
    return write();
  }

  /** After a failed write, Ratis rejects all later ones until it restarts. So each failure is a crash. */
  private CompletableFuture<Void> write() {
    return CompletableFuture.runAsync(() -> {
      try {
        run.beforeWrite(getId(), false);
      } catch (RaftChaos.WriteFailed error) {
        throw new CompletionException(error);
      }
    }, DISKS);
  }

  @Override
  public synchronized CompletableFuture<Message> applyTransaction(TransactionContext transaction) {
    RatisNetwork.applied(this, transaction);
    commands.add(transaction.getStateMachineLogEntry().getLogData().toStringUtf8());
    updateLastAppliedTermIndex(TermIndex.valueOf(transaction.getLogEntry()));
    return CompletableFuture.completedFuture(Message.EMPTY);
  }

  @Override
  public synchronized void notifyTermIndexUpdated(long term, long index) {
    RatisNetwork.appliedEmpty(this, index);
    super.notifyTermIndexUpdated(term, index);
  }

  /** Answers with one command a line. */
  @Override
  public synchronized CompletableFuture<Message> query(Message request) {
    return CompletableFuture.completedFuture(Message.valueOf(String.join("\n", commands)));
  }

  @Override
  public void initialize(RaftServer server, RaftGroupId group, RaftStorage raftStorage) throws IOException {
    super.initialize(server, group, raftStorage);
    storage.init(raftStorage);
    reinitialize();
  }

  @Override
  public synchronized void reinitialize() throws IOException {
    getLifeCycle().startAndTransition(() -> {
      SingleFileSnapshotInfo snapshot = storage.loadLatestSnapshot();
      if (snapshot == null) return;
      List<String> lines = Files.readAllLines(snapshot.getFile().getPath());
      commands = new ArrayList<>(lines.subList(1, lines.size()));
      setLastAppliedTermIndex(snapshot.getTermIndex());
    }, IOException.class);
  }

  @Override
  public synchronized void pause() {
    if (getLifeCycle().compareAndTransition(LifeCycle.State.RUNNING, LifeCycle.State.PAUSING)) {
      getLifeCycle().transition(LifeCycle.State.PAUSED);
    }
  }

  @Override
  public synchronized long takeSnapshot() throws IOException {
    TermIndex last = getLastAppliedTermIndex();
    if (last.getIndex() < 0) return last.getIndex();
    File file = storage.getSnapshotFile(last.getTerm(), last.getIndex());
    // With a first line, because Ratis cannot send an empty file.
    Path draft = Files.writeString(file.toPath().resolveSibling("draft"), "commands\n" + String.join("\n", commands));
    Files.move(draft, file.toPath(), StandardCopyOption.ATOMIC_MOVE);
    FileInfo info = new FileInfo(file.toPath(), MD5FileUtil.computeAndSaveMd5ForFile(file));
    storage.updateLatestSnapshot(new SingleFileSnapshotInfo(info, last));
    return last.getIndex();
  }

  @Override
  public StateMachineStorage getStateMachineStorage() {
    return storage;
  }
}
