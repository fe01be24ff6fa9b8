import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/** A chaos test of SmallRaft. Its argument names a case: a bug of the Raft or of the test, or an option. */
public final class ChaosCases {
  private static String name;

  private final RaftChaos.Run run;
  private final Map<String, SmallRaft> servers = new ConcurrentHashMap<>();
  private final Map<String, SmallRaft.Storage> disks = new ConcurrentHashMap<>();
  private final Idleness deliveries;
  /** By server: the end of its incarnation, until a handler waits for that. */
  private final Map<String, CompletableFuture<Void>> unclaimedStops = new ConcurrentHashMap<>();
  private final Map<String, CompletableFuture<Void>> stops = new HashMap<>();
  private final Map<String, AtomicInteger> lateHandlers = new ConcurrentHashMap<>();

  public static void main(String[] args) throws Exception {
    SmallRaft.bug = name = args[0];
    RaftChaos.Links links = name.equals("ordered") ? RaftChaos.Links.ORDERED : RaftChaos.Links.UNORDERED;
    // The Raft counts ticks. So the timeout limits only slow writes, and the wait for a handler that outlives a stop.
    RaftChaos chaos = new RaftChaos(links, name.equals("outlives") ? 10_000 : 1).together(name.equals("together") ? 3 : 1);
    try {
      chaos.offers("read", name.equals("wrongOffer") ? "fly" : "inspect", "unplug").test(name.equals("echo") ? ChaosCases::echo : run -> new ChaosCases(run).play());
    } finally {
      // The test would hang here if the plan outlived it.
      for (ProcessHandle child : (Iterable<ProcessHandle>) ProcessHandle.current().children()::iterator) child.onExit().join();
    }
  }

  private static void echo(RaftChaos.Run run) {
    run.note("n1", String.join(",", run.voters));
    FaultyNetwork.Endpoint endpoint = run.network.start("n2");
    endpoint.stop();
    endpoint.stored(RaftTrace.Change.term(5));
    run.unknown("c1");
    run.report(new CompletionException(new IllegalStateException("the planted bug")), "n2");
  }

  private ChaosCases(RaftChaos.Run run) throws ReflectiveOperationException {
    this.run = run;
    deliveries = new Idleness(run.network);
  }

  private void play() throws Exception {
    for (RaftChaos.Step step : run.steps()) {
      if (step.kind.equals("start")) start(step.server);
      else if (step.kind.equals("stop") || step.kind.equals("unplug")) {
        servers.get(step.server).stop();
        stops.get(step.server).complete(null);
      } else if (step.kind.equals("wait")) {
        if (name.equals("leavesEarly")) return;
        for (SmallRaft server : servers.values()) server.take("wait", "", null);
        deliveries.await();
      } else servers.get(step.server).take(step.kind, step.command, null);
    }
  }

  private void start(String server) {
    if (lateHandlers.computeIfAbsent(server, key -> new AtomicInteger()).get() > 0) throw new AssertionError("An old handler still runs.");
    FaultyNetwork.Endpoint endpoint = run.network.start(server);
    stops.put(server, new CompletableFuture<>());
    if (name.equals("outlives")) unclaimedStops.put(server, stops.get(server));
    SmallRaft.Host host = new SmallRaft.Host() {
      @Override
      public void send(String to, Map<String, Object> message) {
        endpoint.send(to, message, () -> {
          servers.get(to).take("", "", message);
          outliveStop(to);
        });
      }

      @Override
      public void applied(long index, String command) {
        endpoint.applied(index, command);
      }

      @Override
      public void save(SmallRaft.Storage storage) throws RaftChaos.WriteFailed {
        if (!name.equals("outlives")) run.beforeWrite(server, false);
        disks.put(server, storage);
      }
    };
    servers.put(server, new SmallRaft(server, run, host, disks.getOrDefault(server, new SmallRaft.Storage())));
  }

  /** One handler of each incarnation goes on until some time after the stop, and then throws. */
  private void outliveStop(String server) {
    CompletableFuture<Void> stop = unclaimedStops.remove(server);
    if (stop == null) return;
    lateHandlers.get(server).incrementAndGet();
    deliveries.count(-1);
    stop.thenRunAsync(() -> {}, CompletableFuture.delayedExecutor(5, TimeUnit.MILLISECONDS)).join();
    deliveries.count(1);
    lateHandlers.get(server).decrementAndGet();
    System.out.println("a handler has outlived its server");
    throw new IllegalStateException("The server is closed.");
  }
}
