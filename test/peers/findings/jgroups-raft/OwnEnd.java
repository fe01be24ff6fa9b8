import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.DataInput;
import java.io.DataOutput;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.jgroups.Address;
import org.jgroups.Message;
import org.jgroups.View;
import org.jgroups.protocols.raft.ELECTION;
import org.jgroups.protocols.raft.RAFT;
import org.jgroups.raft.StateMachine;
import org.jgroups.raft.testfwk.PartitionedRaftCluster;
import org.jgroups.raft.testfwk.RaftNode;
import org.jgroups.stack.Protocol;
import org.jgroups.util.ExtendedUUID;

/**
 * Three servers with their own threads, timers, elections and files, on the library's test network.
 * With the argument "control", A does not get the resent entry, and so does not answer it.
 */
public final class OwnEnd {
  private static final int PATIENCE_SECONDS = 60;
  private static final PartitionedRaftCluster CLUSTER = new PartitionedRaftCluster();

  /** A state machine that lists its commands. The run is too short for a snapshot. */
  private static final class Commands implements StateMachine {
    final List<String> applied = new CopyOnWriteArrayList<>();

    @Override
    public byte[] apply(byte[] data, int offset, int length, boolean serializesResponse) {
      applied.add(new String(data, offset, length, UTF_8));
      return new byte[0];
    }

    @Override
    public void readContentFrom(DataInput in) {
      throw new UnsupportedOperationException();
    }

    @Override
    public void writeContentTo(DataOutput out) {
      throw new UnsupportedOperationException();
    }
  }

  /** A server that can lose incoming messages. */
  private static final class Server extends RaftNode {
    final List<Message> lost = new CopyOnWriteArrayList<>();
    volatile Predicate<Message> loses = message -> false;

    Server(RAFT raft) {
      super(CLUSTER, new Protocol[] {new ELECTION().raft(raft).setAddress(raft.getAddress()), raft});
    }

    @Override
    public Object up(Message message) {
      if (!loses.test(message)) return super.up(message);
      lost.add(message);
      return null;
    }

    CompletableFuture<byte[]> write(String command) {
      byte[] bytes = command.getBytes(UTF_8);
      return raft.setAsync(bytes, 0, bytes.length, null);
    }

    List<String> applied() {
      return ((Commands) raft.stateMachine()).applied;
    }
  }

  public static void main(String[] args) throws Exception {
    Path folder = Files.createTempDirectory("own-end");
    int exitCode = 2;
    try {
      exitCode = agree(folder, List.of(args).contains("control")) ? 0 : 1;
    } catch (Exception failure) {
      failure.printStackTrace();
    }
    try (var files = Files.walk(folder)) {
      files.sorted(Comparator.reverseOrder()).forEach(file -> file.toFile().delete());
    }
    System.exit(exitCode);
  }

  /** Whether A and B have applied the same commands at the end. */
  private static boolean agree(Path folder, boolean isControl) throws Exception {
    Server a = start("A", folder), b = start("B", folder), c = start("C", folder);
    CLUSTER.handleView(view(1, a, b, c));
    await("A leads", () -> a.raft().isLeader() && a.getAddress().equals(b.raft().leader()));
    a.write("first").get(PATIENCE_SECONDS, TimeUnit.SECONDS);
    for (Server each : List.of(b, c)) await("all apply entry 1", () -> each.applied().size() == 1);

    // A is cut off, and takes a command before its view changes.
    b.loses = c.loses = message -> message.src().equals(a.getAddress());
    a.write("stale");
    await("A sends entry 2", () -> a.raft().lastAppended() == 2 && !b.lost.isEmpty());
    CLUSTER.handleView(view(2, a));
    CLUSTER.handleView(view(2, b, c));
    await("B leads", () -> b.raft().isLeader() && b.getAddress().equals(c.raft().leader()));
    b.loses = c.loses = message -> false;

    // A returns. The timer of B resends entry 1, which is the last one that B has.
    a.loses = message -> isControl && isForRaft(a, message);
    CLUSTER.handleView(view(3, b, c, a));
    if (isControl) {
      await("B resends entry 1", () -> !a.lost.isEmpty());
    } else {
      await("A answers", () -> b.raft().commitTable().get(a.getAddress()).matchIndex() > 0);
      long match = b.raft().commitTable().get(a.getAddress()).matchIndex();
      System.out.printf(
          "B resends entry %d, its last, and A acknowledges entry %d%n", b.raft().lastAppended(), match);
    }

    // The multicast of entry 2 is lost on its way to A. The next message of B is a unicast.
    a.loses = message -> message.dest() == null;
    b.write("second").get(PATIENCE_SECONDS, TimeUnit.SECONDS);
    await("A applies entry 2", () -> a.applied().size() == 2);

    System.out.printf("A has applied %s%nB has applied %s%n", a.applied(), b.applied());
    boolean agrees = a.applied().get(1).equals(b.applied().get(1));
    if (!agrees) System.out.println("HARM: A and B have applied different commands at index 2");
    return agrees;
  }

  private static Server start(String name, Path folder) throws Exception {
    Address address = ExtendedUUID.randomUUID(name).put(RAFT.raft_id_key, name.getBytes(UTF_8));
    RAFT raft = new RAFT().raftId(name).members(List.of("A", "B", "C")).stateMachine(new Commands());
    raft.logDir(folder.toString()).setAddress(address);
    Server server = new Server(raft);
    CLUSTER.add(address, server);
    server.init();
    server.start();
    return server;
  }

  private static boolean isForRaft(Server receiver, Message message) {
    return message.getHeader(receiver.raft().getId()) != null;
  }

  /** The first member is the coordinator, which runs the election. */
  private static View view(long id, Server... members) {
    Address[] addresses = List.of(members).stream().map(Server::getAddress).toArray(Address[]::new);
    return View.create(addresses[0], id, addresses);
  }

  private static void await(String what, BooleanSupplier condition) throws InterruptedException {
    long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(PATIENCE_SECONDS);
    while (!condition.getAsBoolean()) {
      if (System.nanoTime() > deadline) throw new IllegalStateException("Timed out before " + what);
      Thread.sleep(10);
    }
  }
}
