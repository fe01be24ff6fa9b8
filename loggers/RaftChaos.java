import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.Socket;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * A chaos test: it runs your Raft under faults. The plan in lockstep.mjs chooses them, and gives the verdict.
 *
 * <pre>
 * new RaftChaos(RaftChaos.Links.UNORDERED, electionTimeoutMs).test(run -&gt; {
 *   for (RaftChaos.Step step : run.steps()) {
 *     if (step.kind.equals("start")) cluster.start(step.server, run.network.start(step.server));
 *     if (step.kind.equals("stop")) cluster.stop(step.server);
 *     if (step.kind.equals("propose")) cluster.propose(step.server, step.command).thenRun(() -&gt; run.answered(step.command));
 *     if (step.kind.equals("wait")) Thread.sleep(electionTimeoutMs / 10);
 *   }
 * });
 * </pre>
 *
 * Lockstep's docs/chaos.md has the rest. Copy this file, FaultyNetwork.java and RaftTrace.java.
 */
public final class RaftChaos {
  /** Unordered links lose, delay, repeat and reorder messages. Ordered ones only lose them, as when TCP reconnects. */
  public enum Links { UNORDERED, ORDERED }

  /** Takes all steps of a run. Each run has its own thread. */
  public interface Play {
    void play(Run run) throws Exception;
  }

  /**
   * What the test does next. "propose", "read", "inspect", "add" and "remove" have a command. "add", "remove"
   * and "transfer" have a member. A field that a step lacks is empty.
   */
  public static final class Step {
    public final String kind, server, command, member;

    private Step(String[] fields, List<String> names) {
      kind = fields[0];
      server = fields[1].isEmpty() ? "" : names.get(Integer.parseInt(fields[1]));
      command = fields[2];
      member = fields[3].isEmpty() ? "" : names.get(Integer.parseInt(fields[3]));
    }
  }

  /** The error of {@link Run#beforeWrite}. If nothing handles it, its server has crashed. */
  public static final class WriteFailed extends IOException implements FaultyNetwork.Faults.Crash {
    private static final long serialVersionUID = 1;
    private final transient FaultyNetwork.Faults faults;
    private final int server;

    private WriteFailed(FaultyNetwork.Faults faults, int server) {
      super("The chaos test has failed a write of " + faults.names.get(server) + ".");
      this.faults = faults;
      this.server = server;
    }
  }

  private final boolean isOrdered;
  private final long timeout;
  private final Map<String, Object> options = new HashMap<>();
  private List<String> names = List.of("n1", "n2", "n3", "n4", "n5");

  /** @param electionTimeoutMs a wait is a tenth of it, and slow writes scale with it */
  public RaftChaos(Links links, long electionTimeoutMs) {
    FaultyNetwork.toWaitNanos(electionTimeoutMs);
    isOrdered = Objects.requireNonNull(links) == Links.ORDERED;
    timeout = electionTimeoutMs;
    options.put("ordered", isOrdered);
  }

  /** The seeds are 1 to this number. LOCKSTEP_SEEDS=7 or LOCKSTEP_SEEDS=1-500 replaces them. */
  public RaftChaos runs(int count) {
    return set("runs", count);
  }

  /** How many runs play at the same time. They must share no storage and no port. */
  public RaftChaos together(int count) {
    return set("together", count);
  }

  /** Says that the test simulates the time, for example by counting ticks. No machine is then too busy for it. */
  public RaftChaos virtual() {
    return set("virtual", "own");
  }

  /** The further steps that the test can take: "compact", "read", "inspect", "members", "transfer", "unplug", "alone" and "retry". */
  public RaftChaos offers(String... some) {
    return set("offers", List.of(some));
  }

  /** The names of five servers, in place of n1 to n5. A run uses the first ones. */
  public RaftChaos names(String... five) {
    names = List.of(five);
    return set("names", names);
  }

  /** More fields for the header of each trace. */
  public RaftChaos header(Map<String, ?> fields) {
    return set("header", fields);
  }

  /** More arguments for {@code lockstep check}, such as "--expect", "known.txt". */
  public RaftChaos check(String... arguments) {
    return set("check", List.of(arguments));
  }

  private RaftChaos set(String option, Object value) {
    options.put(option, value);
    return this;
  }

  /** Plays the runs, and prints the report. If the test is red, it throws an AssertionError with the report. */
  public void test(Play play) throws IOException, InterruptedException {
    FaultyNetwork.Plan plan = FaultyNetwork.Plan.start(options);
    Thread.UncaughtExceptionHandler handler = Thread.getDefaultUncaughtExceptionHandler();
    List<Thread> threads = new ArrayList<>();
    // Otherwise a Raft that calls System.exit(0) would pass.
    Thread atExit = new Thread(() -> {
      System.err.println("The chaos test failed.\nThe process has ended before the last run.");
      Runtime.getRuntime().halt(1);
    });
    Runtime.getRuntime().addShutdownHook(atExit);
    try {
      for (String[] batch = plan.ask("runs"); batch != null && batch.length > 0; batch = plan.ask("runs")) {
        threads.clear();
        playTogether(plan, batch, play, threads);
      }
      String report = plan.finish();
      if (plan.process.exitValue() != 0) throw new AssertionError(report);
      if (report.isBlank()) throw new AssertionError("The plan has given no report. Is " + RaftTrace.findLockstep() + " Lockstep's lockstep.mjs?");
      System.out.print(report);
    } finally {
      Runtime.getRuntime().removeShutdownHook(atExit);
      Thread.setDefaultUncaughtExceptionHandler(handler);
      // The runner may have interrupted the test, or a step may still block.
      plan.process.destroy();
      threads.forEach(Thread::interrupt);
    }
  }

  /** Returns when all runs have ended, or when the plan has exited. */
  private void playTogether(FaultyNetwork.Plan plan, String[] batch, Play play, List<Thread> threads) throws InterruptedException {
    List<Run> runs = new ArrayList<>();
    List<CompletableFuture<Void>> ends = new ArrayList<>();
    for (int place = 0; place < batch.length; place += 2) {
      List<String> servers = names.subList(0, Integer.parseInt(batch[place + 1]));
      String[] begun = plan.ask("begin\t" + batch[place]);
      if (begun == null) return;
      // A runner may hold back System.err until the test ends.
      if (!begun[2].isEmpty()) new PrintStream(new FileOutputStream(FileDescriptor.err), true).println(begun[2]);
      var faults = new FaultyNetwork.Faults(plan, Integer.parseInt(batch[place]), servers);
      Run run = new Run(faults, servers.subList(0, Integer.parseInt(begun[0])), timeout, isOrdered);
      runs.add(run);
      ends.add(CompletableFuture.runAsync(() -> run.play(play), task -> threads.add(FaultyNetwork.daemon(task))));
    }
    // Runs may share a pool of threads, so a thread does not tell its run.
    Thread.setDefaultUncaughtExceptionHandler((thread, error) -> {
      if (runs.stream().noneMatch(run -> run.network.isOfStoppedServer(thread))) stopOrTell(error, json -> plan.tell("error\t0\t" + json));
    });
    threads.forEach(Thread::start);
    try {
      CompletableFuture.anyOf(CompletableFuture.allOf(ends.toArray(new CompletableFuture<?>[0])), plan.report).get();
    } catch (ExecutionException error) {
      throw new IllegalStateException("A run could not report its error.", error.getCause());
    }
  }

  /** Stops the server of each failed write in an error, and gives {@code tell} the JSON of each other error in it. */
  private static void stopOrTell(Throwable error, Consumer<String> tell) {
    for (Throwable each : split(error, List.of())) {
      if (each instanceof WriteFailed failed) failed.faults.ask("crash", failed.server);
      else {
        StringWriter text = new StringWriter();
        // The plan names the cause by the first line, which must not depend on a future around it.
        FaultyNetwork.unwrap(each).printStackTrace(new PrintWriter(text));
        tell.accept(RaftTrace.toJson(text.toString()));
      }
    }
  }

  /** The errors in this one, also the suppressed ones. A WriteFailed stands for each error that it has caused. */
  private static List<Throwable> split(Throwable error, List<Throwable> outer) {
    if (error == null || outer.contains(error)) return List.of();
    List<Throwable> path = Stream.concat(outer.stream(), Stream.of(error)).toList();
    Throwable cause = error;
    for (int depth = 0; depth < 100 && cause != null && !(cause instanceof WriteFailed); depth++) cause = cause.getCause();
    boolean isOnlyWrapper = cause instanceof WriteFailed && cause != error;
    List<Throwable> parts = new ArrayList<>(isOnlyWrapper ? split(error.getCause(), path) : List.of(error));
    for (Throwable suppressed : error.getSuppressed()) parts.addAll(split(suppressed, path));
    return parts;
  }

  /**
   * Joins a run from the process of one server. An uncaught error of this process then fails the test.
   *
   * @param address what {@link Run#address} has returned for this start
   */
  public static Server join(String address, long electionTimeoutMs) throws IOException {
    if (!address.matches("\\d{1,5}:\\S+")) throw new IllegalArgumentException("\"" + address + "\" is not an address. Pass on what run.address returns.");
    String[] portAndKey = address.split(":", 2);
    Socket socket = new Socket("127.0.0.1", Integer.parseInt(portAndKey[0]));
    socket.setTcpNoDelay(true);
    FaultyNetwork.Plan plan = new FaultyNetwork.Plan(socket.getInputStream(), socket.getOutputStream());
    String[] reply = plan.ask("join\t" + portAndKey[1]);
    if (reply == null || reply.length < 4) {
      socket.close();
      throw new IOException("The chaos test has rejected this address. Each start needs a new one.");
    }
    var faults = new FaultyNetwork.Faults(plan, Integer.parseInt(reply[0]), List.of(Arrays.copyOfRange(reply, 3, reply.length)));
    faults.ask("state");
    List<String> voters = faults.names.subList(0, Integer.parseInt(plan.ask("begin\t" + reply[0])[0]));
    Server server = new Server(faults, voters, faults.names.get(Integer.parseInt(reply[1])), electionTimeoutMs, reply[2].equals("1"));
    Thread.setDefaultUncaughtExceptionHandler((thread, error) -> server.report(error, server.name));
    return server;
  }

  /** The calls that a run and the process of a server both have. Any thread may make them. */
  public abstract static class Reporter {
    public final int seed;
    /** The servers of this run. */
    public final List<String> servers;
    /** Those of the servers that are in the first configuration. */
    public final List<String> voters;
    final FaultyNetwork.Faults faults;
    private final long waitNanos;

    private Reporter(FaultyNetwork.Faults faults, List<String> voters, long electionTimeoutMs) {
      this.faults = faults;
      seed = faults.seed;
      servers = faults.names;
      this.voters = voters;
      waitNanos = FaultyNetwork.toWaitNanos(electionTimeoutMs);
    }

    /** Reports that a client has seen this proposed command succeed. */
    public void answered(String command) {
      faults.tell("answered", RaftTrace.toJson(Map.of("id", command)));
    }

    /**
     * Reports the result of a step "read" or "inspect".
     *
     * @param state the proposed commands that the state machine has applied, in order
     */
    public void answered(String command, List<String> state) {
      faults.tell("answered", RaftTrace.toJson(Map.of("id", command, "state", state)));
    }

    /** Reports that the command of a step "propose", "add" or "remove" will never run. */
    public void refused(String command) {
      faults.tell("answered", RaftTrace.toJson(Map.of("id", command, "refused", true)));
    }

    /** Reports that a proposal or a read has ended with an error, such as a timeout. It may still run. */
    public void unknown(String command) {
      faults.tell("answered", RaftTrace.toJson(Map.of("id", command, "unknown", true)));
    }

    /** Writes a text about a server into the trace, such as a line of its own log. The check ignores it. */
    public void note(Object server, String text) {
      faults.tell("log", "{\"server\":" + RaftTrace.toJson(servers.get(faults.indexOf(server))) + ",\"note\":" + RaftTrace.toJson(text) + "}");
    }

    /**
     * Call it before each write to the storage. It may sleep, as a slow disk does. It may throw, and stop the server there.
     *
     * @param mayFail whether it may also fail only this write. Use that if your Raft handles such an error.
     */
    public void beforeWrite(Object server, boolean mayFail) throws WriteFailed {
      int index = faults.indexOf(server), waits = faults.takeWrite(index, mayFail);
      if (waits < 0) throw new WriteFailed(faults, index);
      try {
        TimeUnit.NANOSECONDS.sleep(waits * waitNanos);
      } catch (InterruptedException interrupted) {
        Thread.currentThread().interrupt();
      }
    }

    /** Fails the test with an error that you have caught. A WriteFailed only stops its server, also as a cause. */
    public void report(Throwable error) {
      tellError(error, "");
    }

    /** The same for an error whose server you know. */
    public void report(Throwable error, Object server) {
      tellError(error, String.valueOf(faults.indexOf(server)));
    }

    private void tellError(Throwable error, String place) {
      stopOrTell(error, json -> {
        if (!faults.tell("error", json + "\t" + place)) faults.plan.tell("error\t0\t" + json);
      });
    }
  }

  /** One cluster under the faults of one seed. */
  public static final class Run extends Reporter {
    /** It logs and disturbs the messages. Call its {@code start} at each start of a server. */
    public final FaultyNetwork network;

    private Run(FaultyNetwork.Faults faults, List<String> voters, long electionTimeoutMs, boolean isOrdered) {
      super(faults, voters, electionTimeoutMs);
      network = new FaultyNetwork(new RaftTrace.Wire(faults::log), faults, electionTimeoutMs, isOrdered, this::report);
    }

    /** The steps, in order. Finish each before you ask for the next. */
    public Iterable<Step> steps() {
      return () -> Stream.generate(this::next).takeWhile(Objects::nonNull).iterator();
    }

    /** In the step "start": the text that the server's new process gives to {@link RaftChaos#join}. */
    public String address(Object server) throws IOException {
      String[] reply = faults.ask("address", faults.indexOf(server));
      if (reply == null) throw new IOException("The run has ended.");
      return reply[0];
    }

    private Step next() {
      String[] fields = faults.next();
      network.followPlan();
      if (fields == null || fields[0].equals("end")) return null;
      Step step = new Step(fields, servers);
      try {
        if (step.kind.equals("start")) network.awaitHandlers(step.server);
      } catch (InterruptedException interrupted) {
        Thread.currentThread().interrupt();
      }
      return step;
    }

    private void play(Play play) {
      try (network) {
        play.play(this);
      } catch (Throwable error) {
        report(error);
      } finally {
        faults.end();
      }
    }
  }

  /** One server in a process of its own. Your transport carries its messages, so you log them. */
  public static final class Server extends Reporter {
    public final String name;
    /** Log each message and each applied command to it. If a call returns false, drop the message. */
    public final RaftTrace.Wire.Life trace;
    private final FaultyNetwork.Endpoint endpoint;

    private Server(FaultyNetwork.Faults faults, List<String> voters, String name, long electionTimeoutMs, boolean isOrdered) {
      super(faults, voters, electionTimeoutMs);
      this.name = name;
      trace = new RaftTrace.Wire(faults::log).life(name);
      // This network only makes the faults. Its own lines go nowhere.
      var network = new FaultyNetwork(new RaftTrace.Wire((server, event, line) -> true), faults, electionTimeoutMs, isOrdered, this::report);
      for (String other : servers) if (!other.equals(name)) network.start(other);
      endpoint = network.start(name);
      network.eachWait(() -> {
        faults.ask("state");
        network.followPlan();
      });
    }

    /** Gives a logged message its fate. {@code deliver} runs in another thread: never, once or twice. */
    public void send(Object to, Runnable deliver) {
      endpoint.send(to, Map.of(), deliver);
    }

    /** The same for a call that waits. It throws if no reply arrives. Log the reply that it returns. */
    public <R> R call(Object to, Callable<R> deliver) throws IOException {
      return endpoint.call(to, Map.of(), deliver, reply -> Map.of());
    }
  }
}
