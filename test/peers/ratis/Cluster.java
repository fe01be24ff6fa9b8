import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.protocol.*;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.util.SizeInBytes;
import org.apache.ratis.util.TimeDuration;

/** One run: writes, restarts, leadership transfers and changes of members, on a network with faults. */
final class Cluster {
  private static final int TICK_MS = 100;
  /** Three times Ratis's default. A leader sends only heartbeats if a busy machine makes each call take half of it. */
  private static final int TIMEOUT_MS = 450;
  private static final int MOST_TICKS = 1200;
  private static final ExecutorService THREADS = Executors.newCachedThreadPool();

  private final Random random;
  private final Path storage;
  private final Consumer<String> count;
  private final boolean changesMembers;
  private final int size;
  private final List<RaftPeer> peers = new ArrayList<>();
  private final RaftGroup group;
  private final RaftProperties properties = new RaftProperties();
  private final RatisNetwork network;
  private final ClientId client = ClientId.randomId();
  private final Map<String, RaftServer> running = new ConcurrentHashMap<>();
  private final Map<String, Path> folders = new ConcurrentHashMap<>();
  private final Map<String, CompletableFuture<Void>> restarts = new TreeMap<>();
  private final AtomicInteger writes = new AtomicInteger();
  private long calls;

  /** An odd seed has three voters, and an even one five. With changes of members, two more servers wait. */
  Cluster(long seed, Path trace, Path storage, boolean changesMembers, Consumer<String> count) throws IOException {
    random = new Random(new Random(seed).nextLong());
    this.storage = storage;
    this.changesMembers = changesMembers;
    this.count = count;
    size = seed % 2 == 1 ? 3 : 5;
    for (int i = 1; i <= size + (changesMembers ? 2 : 0); i++) peers.add(RaftPeer.newBuilder().setId("n" + i).build());
    group = RaftGroup.valueOf(RaftGroupId.randomId(), peers.subList(0, size));
    configure();
    String[] later = peers.stream().skip(size).map(peer -> peer.getId().toString()).toArray(String[]::new);
    network = new RatisNetwork(properties, group, trace.toString(), seed, later);
  }

  /** Small logs and buffers, so that a run of seconds has snapshots and partial appends. */
  private void configure() {
    RaftServerConfigKeys.Rpc.setTimeoutMin(properties, millis(TIMEOUT_MS));
    RaftServerConfigKeys.Rpc.setTimeoutMax(properties, millis(2 * TIMEOUT_MS));
    RaftServerConfigKeys.Rpc.setSleepTime(properties, millis(TICK_MS));
    RaftServerConfigKeys.LeaderElection.setPreVote(properties, random.nextBoolean());
    RaftServerConfigKeys.LeaderElection.setLeaderStepDownWaitTime(properties, millis(2 * TIMEOUT_MS));
    RaftServerConfigKeys.setStagingTimeout(properties, millis(6 * TIMEOUT_MS));
    RaftServerConfigKeys.Snapshot.setAutoTriggerEnabled(properties, true);
    RaftServerConfigKeys.Snapshot.setAutoTriggerThreshold(properties, 8 + random.nextInt(16));
    RaftServerConfigKeys.Snapshot.setTriggerWhenStopEnabled(properties, false);
    RaftServerConfigKeys.Log.setPurgeUptoSnapshotIndex(properties, true);
    RaftServerConfigKeys.Log.setPurgeGap(properties, 1);
    RaftServerConfigKeys.Log.setLogMetadataEnabled(properties, random.nextBoolean());
    RaftServerConfigKeys.Log.setSegmentSizeMax(properties, SizeInBytes.valueOf(512));
    RaftServerConfigKeys.Log.setPreallocatedSize(properties, SizeInBytes.valueOf(512));
    RaftServerConfigKeys.Log.setWriteBufferSize(properties, SizeInBytes.valueOf(8192));
    RaftServerConfigKeys.Log.Appender.setBufferByteLimit(properties, SizeInBytes.valueOf(4096));
    RaftServerConfigKeys.Log.Appender.setBufferElementLimit(properties, random.nextBoolean() ? 3 : 16);
    RaftServerConfigKeys.Log.Appender.setSnapshotChunkSizeMax(properties, SizeInBytes.valueOf(random.nextBoolean() ? 8 : 1024));
  }

  private static TimeDuration millis(long count) {
    return TimeDuration.valueOf(count, TimeUnit.MILLISECONDS);
  }

  /** Runs until so many writes have succeeded. A busy machine then makes a run longer, and not emptier. */
  void run(int wantedWrites) throws Exception {
    try (network) {
      for (RaftPeer peer : peers) start(peer, RaftStorage.StartupOption.FORMAT);
      for (int tick = 0; tick < MOST_TICKS && writes.get() < wantedWrites; tick++) {
        Thread.sleep(TICK_MS);
        for (RaftServer server : running.values()) act(server);
        if (random.nextInt(40) == 0) restart(peers.get(random.nextInt(peers.size())));
      }
      if (writes.get() < wantedWrites) count.accept("unfinished runs");
      for (CompletableFuture<Void> restart : restarts.values()) restart.join();
    } finally {
      for (RaftServer server : running.values()) close(server);
    }
  }

  private void act(RaftServer server) throws IOException {
    RaftPeerId id = server.getId();
    RaftPeer peer = peers.stream().filter(each -> each.getId().equals(id)).findAny().orElseThrow();
    if (isRestarting(peer)) return;
    RaftServer.Division division = server.getDivision(group.getGroupId());
    // A server shuts itself down when it is removed. It may be added again.
    if (!division.getInfo().isAlive()) restart(peer);
    if (!division.getInfo().isLeader()) return;
    int choice = random.nextInt(100);
    if (choice < 50) {
      RaftClientRequest write = RaftClientRequest.newBuilder().setClientId(client).setServerId(id).setGroupId(group.getGroupId())
          .setCallId(++calls).setMessage(Message.valueOf("add")).setType(RaftClientRequest.writeRequestType()).build();
      ask(() -> server.submitClientRequestAsync(write), () -> {
        writes.incrementAndGet();
        count.accept("writes");
      });
    } else if (choice < 58 && changesMembers) {
      List<RaftPeer> members = nextMembers(new ArrayList<>(division.getRaftConf().getCurrentPeers()));
      SetConfigurationRequest change = new SetConfigurationRequest(client, id, group.getGroupId(), ++calls, members);
      ask(() -> server.setConfigurationAsync(change), () -> count.accept("changes"));
    } else if (choice == 97 || choice == 98) {
      RaftPeerId next = peers.get(random.nextInt(peers.size())).getId();
      TransferLeadershipRequest transfer = new TransferLeadershipRequest(client, id, group.getGroupId(), ++calls, next, 2 * TIMEOUT_MS);
      ask(() -> server.transferLeadershipAsync(transfer), () -> count.accept("transfers"));
    } else if (choice == 99) restart(peer);
  }

  /** Adds and removes up to two voters each. Ratis rejects a change whose new servers are half of the members. */
  private List<RaftPeer> nextMembers(List<RaftPeer> members) {
    List<RaftPeer> others = new ArrayList<>(peers);
    others.removeAll(members);
    Collections.shuffle(members, random);
    Collections.shuffle(others, random);
    List<RaftPeer> next = new ArrayList<>(members.subList(0, Math.min(members.size(), Math.max(2, members.size() - random.nextInt(3)))));
    int added = Math.min(Math.min(others.size(), next.size() - 1), Math.max(random.nextInt(3), 3 - next.size()));
    next.addAll(others.subList(0, added));
    return next;
  }

  /** In another thread, because a server that shuts itself down may block the call for ever. */
  private void ask(Callable<CompletableFuture<RaftClientReply>> request, Runnable onSuccess) {
    THREADS.submit(() -> request.call().thenAccept(reply -> {
      if (reply.isSuccess()) onSuccess.run();
    }));
  }

  private boolean isRestarting(RaftPeer peer) {
    CompletableFuture<Void> restart = restarts.get(peer.getId().toString());
    return restart != null && !restart.isDone();
  }

  private void restart(RaftPeer peer) {
    if (!running.containsKey(peer.getId().toString()) || isRestarting(peer)) return;
    long downMs = random.nextBoolean() ? 0 : random.nextInt(5 * TIMEOUT_MS);
    Runnable restart = () -> {
      try {
        stop(peer);
        Thread.sleep(downMs);
        start(peer, RaftStorage.StartupOption.RECOVER);
        count.accept("restarts");
      } catch (Exception error) {
        count.accept("failed restarts");
        System.err.println(storage.getFileName() + ": " + peer.getId() + " does not start again: " + rootCause(error));
      }
    };
    restarts.put(peer.getId().toString(), CompletableFuture.runAsync(restart, THREADS));
  }

  private static Throwable rootCause(Throwable error) {
    return error.getCause() == null ? error : rootCause(error.getCause());
  }

  private void start(RaftPeer peer, RaftStorage.StartupOption option) throws IOException {
    // Each incarnation has the files under another path.
    // So a late thread of the last one cannot write them.
    Path folder = Files.createTempDirectory(storage, peer.getId() + "-");
    Path old = folders.put(peer.getId().toString(), folder);
    if (old != null) Files.move(old, folder, StandardCopyOption.REPLACE_EXISTING);
    RaftProperties own = new RaftProperties(properties);
    RaftServerConfigKeys.setStorageDir(own, List.of(folder.toFile()));
    // A server that joins later begins without members, as Ratis's manual says.
    RaftGroup first = group.getPeer(peer.getId()) == null ? RaftGroup.valueOf(group.getGroupId()) : group;
    RaftServer server = RaftServer.newBuilder().setServerId(peer.getId()).setGroup(first).setProperties(own)
        .setStateMachine(new Counter()).setOption(option).build();
    try {
      server.start();
    } catch (IOException | RuntimeException error) {
      close(server);
      throw error;
    }
    running.put(peer.getId().toString(), server);
  }

  /** Returns when the server has released its storage. Its close() may return before that, or never. */
  private void stop(RaftPeer peer) throws IOException, InterruptedException {
    RaftServer server = running.remove(peer.getId().toString());
    if (server == null) return;
    close(server);
    Path lock = folders.get(peer.getId().toString()).resolve(group.getGroupId().getUuid() + "/in_use.lock");
    for (int tries = 0; isLocked(lock); tries++) {
      if (tries == 1000) throw new IOException(peer.getId() + " does not release its storage.");
      Thread.sleep(10);
    }
  }

  /** The network goes first, so that the others see a crash. */
  private static void close(RaftServer server) throws IOException {
    server.getServerRpc().close();
    THREADS.submit(() -> {
      server.close();
      return null;
    });
  }

  private static boolean isLocked(Path file) throws IOException {
    try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
      return channel.tryLock() == null;
    } catch (OverlappingFileLockException heldInThisJvm) {
      return true;
    }
  }
}
