import java.io.FileOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.IntPredicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A chaos test: it runs your Raft under faults, and gives the traces to {@code lockstep check}.
 *
 * <pre>
 * new RaftChaos(RaftChaos.Links.UNORDERED, electionTimeoutMs).test(run -&gt; {
 *   for (RaftChaos.Step step : run.steps()) {
 *     if (step.kind.equals("start")) cluster.start(step.server, run.network.start(step.server));
 *     if (step.kind.equals("stop")) cluster.stop(step.server);
 *     if (step.kind.equals("propose")) cluster.propose(step.server, step.command);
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

  /** Takes all steps of a run. */
  public interface Play {
    void play(Run run) throws Exception;
  }

  /** What the test does next. "propose" has a command. "add" and "remove" have a member. All else is empty. */
  public static final class Step {
    public final String kind, server, command, member;

    private Step(String kind, String server, String command, String member) {
      this.kind = kind;
      this.server = server;
      this.command = command;
      this.member = member;
    }
  }

  /** The error of {@link Run#beforeWrite}. If nothing handles it, its server has crashed. */
  public static final class WriteFailed extends IOException {
    private static final long serialVersionUID = 1;
    private final String server;

    private WriteFailed(String server) {
      super("The chaos test has failed a write of " + server + ".");
      this.server = server;
    }
  }

  private final boolean isOrdered;
  private final long timeout;
  private int runs = 12;
  private List<String> offers = List.of();
  private List<String> names = List.of("n1", "n2", "n3", "n4", "n5");
  private Map<String, ?> header = Map.of();
  private List<String> check = List.of();

  /** @param electionTimeoutMs a wait is a tenth of it, and the delays of the network scale with it */
  public RaftChaos(Links links, long electionTimeoutMs) {
    if (electionTimeoutMs < 1) throw new IllegalArgumentException("The election timeout must be at least 1 ms, not " + electionTimeoutMs + ".");
    isOrdered = Objects.requireNonNull(links) == Links.ORDERED;
    timeout = electionTimeoutMs;
  }

  /** The seeds are 1 to this number, or to 12. LOCKSTEP_SEEDS=7 or LOCKSTEP_SEEDS=1-500 replaces them. */
  public RaftChaos runs(int count) {
    runs = count;
    return this;
  }

  /** The further steps that the test can take: "compact", "read" and "members". */
  public RaftChaos offers(String... some) {
    offers = List.of(some);
    if (List.of("compact", "read", "members").containsAll(offers)) return this;
    throw new IllegalArgumentException("The offers are " + offers + ". Give some of compact, read and members.");
  }

  /** The names of five servers, in place of n1 to n5. A run uses the first three, four or five. */
  public RaftChaos names(String... five) {
    names = List.of(five);
    if (five.length == 5 && Set.copyOf(names).size() == 5) return this;
    throw new IllegalArgumentException("The names are " + names + ". Give five different names.");
  }

  /** More fields for the header of each trace. */
  public RaftChaos header(Map<String, ?> fields) {
    header = fields;
    return this;
  }

  /** More arguments for {@code lockstep check}, such as "--expect", "known.txt". */
  public RaftChaos check(String... arguments) {
    check = List.of(arguments);
    return this;
  }

  /** Plays each seed, and checks the traces. It throws an AssertionError unless all is well. */
  public void test(Play play) throws IOException, InterruptedException {
    String text = readVariable("LOCKSTEP_SEEDS", "1-" + runs);
    Matcher seeds = Pattern.compile("([1-9]\\d{0,8})(?:-([1-9]\\d{0,8}))?").matcher(text);
    int first = seeds.matches() ? Integer.parseInt(seeds.group(1)) : 0;
    int last = first > 0 && seeds.group(2) != null ? Integer.parseInt(seeds.group(2)) : first;
    if (first == 0 || last < first) {
      throw new IllegalArgumentException("The seeds are " + text + ". Ask for at least one run, or set LOCKSTEP_SEEDS to 7 or 1-500.");
    }
    List<String> command = new ArrayList<>(List.of("node", RaftTrace.findLockstep(), "check"));
    Path traces = Files.createDirectories(Path.of(readVariable("LOCKSTEP_TRACES", "traces")).toAbsolutePath());
    Path folder = Files.createTempDirectory(traces, "chaos-");

    int commits = 0, redSeed = first, count = last - first + 1;
    boolean hasNetwork = false, hasStorage = false;
    Throwable error = null;
    for (int seed = first; seed <= last && error == null; seed++) {
      Run run = new Run(this, folder, seed);
      error = run.play(play);
      if (error != null) redSeed = seed;
      if (run.plan.hasCommitted) commits++;
      hasNetwork |= run.plan.hasNetwork;
      hasStorage |= run.plan.hasStorage;
    }
    String problem = error != null ? "The run with seed " + redSeed + " had an error: " + error + "\n"
        : describeIdleness(commits, count, hasNetwork);

    command.addAll(check);
    Path json = Files.createTempFile("lockstep-", ".json");
    command.addAll(List.of("--report=json=" + json, folder.toString()));
    // Standard error has the check's progress. It matters only if there is no report.
    Path errors = Files.createTempFile("lockstep-", ".txt");
    Process process = new ProcessBuilder(command).redirectError(errors.toFile()).start();
    process.getOutputStream().close();
    String report = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    boolean holds = process.waitFor() == 0;
    if (report.isEmpty()) report = Files.readString(errors);
    Files.delete(errors);
    Matcher named = Pattern.compile("/seed-(\\d+)[^/]*$").matcher(takeFirstRed(json));
    if (error == null && named.find()) redSeed = Integer.parseInt(named.group(1));
    if (!holds || !problem.isEmpty()) {
      throw new AssertionError("The chaos test failed.\n" + problem + report + "\nThe traces and their steps are in " + folder
          + "\nA seed fixes the plan, but not the threads, so a failure may need several tries."
          + "\nTo run this seed again: LOCKSTEP_SEEDS=" + redSeed + " " + describeCommand(), error);
    }
    System.out.println(report + "chaos: " + commits + " of " + count + " runs committed after the healing");
    if (isOrdered) System.out.println("chaos: no message was repeated or overtaken, because the links are ordered");
    if (!hasStorage) System.out.println("chaos: no write could fail, because nothing calls beforeWrite");
    if (!readVariable("LOCKSTEP_TRACES", "").isEmpty()) return;
    try (Stream<Path> files = Files.list(folder)) {
      for (Path file : files.collect(Collectors.toList())) Files.delete(file);
    }
    Files.delete(folder);
  }

  /** Removes a JSON report, and gives the name of the trace that the text report explains first. */
  private static String takeFirstRed(Path json) throws IOException, InterruptedException {
    // Java's library reads no JSON, and Node.js is there anyway.
    String script = "JSON.parse(fs.readFileSync(process.argv[1], 'utf8') || '{}').firstRed ?? ''";
    Process process = new ProcessBuilder("node", "-p", script, json.toString()).start();
    String name = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    process.waitFor();
    Files.delete(json);
    return name.strip();
  }

  /** Why a pass would say too little. Empty if it would not. */
  private static String describeIdleness(int commits, int count, boolean hasNetwork) {
    if (commits == 0) return "No run committed after the healing. Log the applied commands, and let a wait be long enough.\n";
    if (4L * commits < count) {
      return "Only " + commits + " of " + count + " runs committed after the healing. Your Raft may get stuck, or a wait is too short for this machine.\n";
    }
    return hasNetwork ? "" : "No message has met the network's faults. Send each one with the endpoint that run.network.start gives.\n";
  }

  private static String readVariable(String name, String otherwise) {
    String value = System.getenv(name);
    return value == null || value.isEmpty() ? otherwise : value;
  }

  private static String describeCommand() {
    StackTraceElement caller = Stream.of(new Throwable().getStackTrace())
        .filter(frame -> !frame.getClassName().equals(RaftChaos.class.getName())).findFirst().orElseThrow();
    String name = caller.getClassName(), method = caller.getMethodName();
    if (System.getProperty("org.gradle.test.worker") != null) return "gradle cleanTest test --tests " + name + "." + method;
    return method.equals("main") ? "java " + name : "mvn test -Dtest=" + name + "#" + method;
  }

  /** One cluster under the faults of one seed. Any thread may call it. */
  public static final class Run {
    public final int seed;
    public final List<String> servers;
    /** It logs and disturbs the messages. Call its {@code start} at each start of a server. */
    public final FaultyNetwork network;

    /** Its lock guards the other fields too. */
    private final Plan plan;
    private Throwable failure;
    private boolean hasTakenAll;

    private Run(RaftChaos options, Path folder, int seed) throws IOException {
      Path trace = folder.resolve("seed-" + seed + ".ndjson");
      Path steps = Files.writeString(folder.resolve("seed-" + seed + ".steps"), "lockstep chaos steps\n");
      this.seed = seed;
      plan = new Plan(seed, options.names, options.isOrdered, options.offers, text -> {
        // The size of the trace lets `lockstep check` put the step between the right lines.
        try (var file = new FileOutputStream(steps.toFile(), true)) {
          file.write((trace.toFile().length() + " " + text + "\n").getBytes(StandardCharsets.UTF_8));
        } catch (IOException error) {
          throw new UncheckedIOException(error);
        }
      });
      servers = plan.names;
      Map<String, Object> header = new HashMap<>(options.header);
      if (options.offers.contains("members")) header.putIfAbsent("votersChange", true);
      network = new FaultyNetwork(new RaftTrace.Wire(trace.toString(), servers, null, header), seed, options.timeout, new Director());
    }

    /** The steps, in order. Finish each before you ask for the next. */
    public Iterable<Step> steps() {
      return () -> Stream.generate(this::next).takeWhile(Objects::nonNull).iterator();
    }

    /**
     * Call it before each write to the storage. It may throw, and stop the server there.
     *
     * @param mayFail whether it may also fail only this write. Use that if your Raft handles such an error.
     */
    public void beforeWrite(Object server, boolean mayFail) throws WriteFailed {
      synchronized (plan) {
        if (!plan.allowsWrite(indexOf(server), mayFail)) throw new WriteFailed(String.valueOf(server));
      }
    }

    /** Fails the test with an error that you have caught. A WriteFailed only stops its server. */
    public void report(Throwable error) {
      Throwable cause = error;
      while (cause != null && !(cause instanceof WriteFailed)) cause = cause.getCause();
      synchronized (plan) {
        if (cause != null) plan.crash(indexOf(((WriteFailed) cause).server));
        else if (failure == null) failure = error;
      }
    }

    private Step next() {
      synchronized (plan) {
        Step step = plan.next();
        hasTakenAll = step == null;
        return step;
      }
    }

    /** Returns the first error, or null. */
    private Throwable play(Play play) {
      Thread.UncaughtExceptionHandler handler = Thread.getDefaultUncaughtExceptionHandler();
      Thread.setDefaultUncaughtExceptionHandler((thread, error) -> report(error));
      try (network) {
        play.play(this);
      } catch (Exception | AssertionError error) {
        report(error);
      } finally {
        Thread.setDefaultUncaughtExceptionHandler(handler);
      }
      synchronized (plan) {
        String advice = "If a step can throw WriteFailed, catch that, and give it to run.report.";
        return failure != null || hasTakenAll ? failure : new IllegalStateException("The test has not taken all steps. " + advice);
      }
    }

    private int indexOf(Object server) {
      int index = servers.indexOf(String.valueOf(server));
      if (index >= 0) return index;
      throw new IllegalArgumentException(server + " is not among the servers of this run, " + servers + ". See the option names.");
    }

    private final class Director implements FaultyNetwork.Director {
      @Override
      public boolean isOrdered() {
        return plan.isOrdered;
      }

      @Override
      public boolean noteSent(String server, Map<String, Object> message) {
        Map<String, String> fields = new HashMap<>();
        message.forEach((name, value) -> fields.put(plain(name), value instanceof Iterable ? "" : String.valueOf(value)));
        String term = fields.getOrDefault("term", fields.getOrDefault("currentterm", ""));
        // A pre-vote has a term that nobody is in.
        boolean isPreVote = "true".equals(fields.get("prevote")) || plain(fields.getOrDefault("type", "")).contains("prevote");
        synchronized (plan) {
          if (plan.hasCrashed[indexOf(server)]) return false;
          if ("false".equals(fields.get("success")) && !plan.allowsRejection(indexOf(server))) return false;
          boolean isLeader = fields.containsKey("entries") || fields.containsKey("prevlogindex");
          if (term.matches("\\d{1,18}") && !isPreVote) plan.noteSent(indexOf(server), Long.parseLong(term), isLeader);
          return true;
        }
      }

      @Override
      public void noteApplied(long index) {
        synchronized (plan) {
          plan.noteApplied(index);
        }
      }

      @Override
      public void noteError(String server, RuntimeException error) {
        synchronized (plan) {
          // A server that is stopping may reject a call in any way.
          if (plan.isReachable(indexOf(server))) report(error);
        }
      }

      @Override
      public List<Integer> chooseDelays(String from, String to) {
        synchronized (plan) {
          return plan.chooseDelays(indexOf(from), indexOf(to));
        }
      }

      private String plain(String name) {
        return name.replace("_", "").toLowerCase(Locale.ROOT);
      }
    }
  }

  /**
   * Chooses all faults, as a pure function of the seed and the calls. It is the same in each language.
   * Servers are numbers from 0, and rates are percentages. Time is counted in waits.
   */
  static final class Plan {
    private static final int HEALING = 400, LAST_PROPOSALS = 440, GIVING_UP = 700;
    private static final int[] DELAYS = {1, 1, 2, 4, 8, 15, 25, 40};
    private static final List<String> FAULTS = List.of("none", "none", "isolate", "isolate", "deafen", "split", "stop", "restartAll");

    final List<String> names;
    int now;
    boolean hasCommitted, hasNetwork, hasStorage;
    private final List<String> offers;
    private final List<Integer> all;
    private final boolean isOrdered;
    private final Consumer<String> log;
    /** Threads decide the order of messages and writes. With one generator, that would change all steps. */
    private final Random steps, network, disk;
    /** Some runs spare the leader, because only a long term has late messages of the same term. */
    private final boolean sparesLeader;
    private final int proposeRate, bounceRate, ambushRate, contestRate, lossRate, copyRate, lateRate, writeRate, offerRate;

    private final Deque<Step> queue = new ArrayDeque<>();
    /** The first is as the queued steps leave it. The second is as the test has it now. */
    private final boolean[] willRun = new boolean[5], runs = new boolean[5];
    private final boolean[] hasCrashed = new boolean[5], hasWritten = new boolean[5], hasFailedWrite = new boolean[5];
    private final boolean[] isRemoved = new boolean[5], hasNewTerm = new boolean[5];
    private final int[] silentUntil = new int[5];
    private final long[] terms = new long[5];
    private final Set<List<Integer>> cut = new HashSet<>();
    private final int[][] lastDue = new int[5][5];
    private int phaseEnd = 20, starting = -1, leader, burst, commands;
    private long highestTerm, leaderTerm = -1, applied = -1, appliedBefore = Long.MAX_VALUE;
    private boolean isOver;

    Plan(int seed, List<String> names, boolean isOrdered, List<String> offers, Consumer<String> log) {
      this.names = names.subList(0, 3 + (seed - 1) % 3);
      this.isOrdered = isOrdered;
      this.offers = offers;
      this.log = log;
      all = filter(server -> true);
      steps = new Random(3 * seed);
      network = new Random(3 * seed + 1);
      disk = new Random(3 * seed + 2);
      sparesLeader = steps.happens(25);
      proposeRate = steps.pick(5, 15, 40);
      bounceRate = steps.pick(0, 10, 40);
      ambushRate = steps.pick(0, 30, 60);
      contestRate = steps.pick(0, 20, 50);
      lossRate = steps.pick(0, 0, 3, 10);
      copyRate = steps.pick(3, 10, 20);
      lateRate = isOrdered ? steps.pick(0, 1, 3) : steps.pick(0, 3, 10, 20);
      writeRate = steps.pick(0, 1, 1, 4);
      offerRate = steps.pick(2, 5, 15);
    }

    /** The next step. Null after the last. */
    Step next() {
      starting = -1;
      if (queue.isEmpty() && !isOver) planUntilWait();
      Step step = queue.poll();
      if (step == null) return null;
      if (step.kind.equals("wait")) {
        now++;
        return step;
      }
      int server = names.indexOf(step.server);
      if (step.kind.equals("start")) {
        runs[server] = true;
        hasCrashed[server] = false;
        starting = server;
      }
      if (step.kind.equals("stop")) runs[server] = false;
      String what = step.command + step.member;
      log.accept(step.kind + " " + (what.isEmpty() ? "" : what + " at ") + step.server);
      return step;
    }

    boolean isReachable(int server) {
      return runs[server] && !hasCrashed[server] && server != starting;
    }

    /** A new leader is often cut off at once. So is a new candidate, so that a rival gets the same term. */
    void noteSent(int server, long term, boolean isLeader) {
      boolean isNewCandidate = term > highestTerm, isNewLeader = isLeader && term > leaderTerm;
      hasWritten[server] = false;
      highestTerm = Math.max(highestTerm, term);
      hasNewTerm[server] |= term > terms[server];
      terms[server] = Math.max(terms[server], term);
      if (isNewLeader) {
        leader = server;
        leaderTerm = term;
      }
      if (now >= HEALING || sparesLeader || !(isNewLeader || isNewCandidate)) return;
      if (!network.happens(isNewLeader ? ambushRate : contestRate)) return;
      int other = chooseOther(server, network);
      int shape = isNewLeader ? network.below(3) : 0;
      split(shape == 1 && all.size() > 3 ? List.of(server, other) : List.of(server), false);
      if (shape == 0) {
        cut.remove(List.of(server, other));
        log.accept("let " + names.get(server) + " reach " + names.get(other));
      }
      phaseEnd = now + 15 + network.below(20);
      burst = isNewLeader ? network.below(5) : 0;
    }

    void noteApplied(long index) {
      applied = Math.max(applied, index);
      hasCommitted = applied > appliedBefore;
    }

    /** For each copy of a message that arrives: after how many waits. */
    List<Integer> chooseDelays(int sender, int receiver) {
      hasNetwork = true;
      boolean isFaulty = now < HEALING;
      if (!runs[sender] || hasCrashed[sender] || !isReachable(receiver)) return List.of();
      if (sender == receiver) return List.of(0);
      if (isFaulty && (cut.contains(List.of(sender, receiver)) || network.happens(lossRate))) return List.of();
      int delay = isFaulty && network.happens(lateRate) ? network.pick(DELAYS) : 0;
      if (!isOrdered) return isFaulty && network.happens(copyRate) ? List.of(delay, network.pick(DELAYS)) : List.of(delay);
      lastDue[sender][receiver] = Math.max(lastDue[sender][receiver], now + delay);
      return List.of(lastDue[sender][receiver] - now);
    }

    /** A write fails more often if it follows another one, with no message between them. */
    boolean allowsWrite(int server, boolean mayFail) {
      hasStorage = true;
      if (!isReachable(server) || now >= HEALING) return !hasCrashed[server];
      int rate = writeRate * (hasWritten[server] ? 5 : 1);
      hasWritten[server] = true;
      if (!disk.happens(rate)) return true;
      log.accept("fail a write of " + names.get(server));
      if (!mayFail || disk.happens(30)) {
        crash(server);
        return false;
      }
      hasFailedWrite[server] = true;
      silentUntil[server] = now + 10;
      // The leader's next request would repair what the failure has left.
      if (server != leader && !sparesLeader && disk.happens(70)) {
        split(List.of(leader), false);
        phaseEnd = now + 35;
      }
      return false;
    }

    /**
     * A rejection after a failed write would look like lost entries. So the first one is lost, and all
     * within an election timeout. A server that has really lost entries rejects later requests too.
     */
    boolean allowsRejection(int server) {
      boolean isAllowed = !hasFailedWrite[server] && now >= silentUntil[server];
      hasFailedWrite[server] = false;
      return isAllowed;
    }

    void crash(int server) {
      if (!isReachable(server)) return;
      hasCrashed[server] = true;
      log.accept("crash " + names.get(server));
    }

    private void planUntilWait() {
      restart(filter(server -> hasCrashed[server]));
      if (now == HEALING) split(List.of(), false);
      if (now == 0 || now == HEALING) setRunning(all, true);
      else if (now < HEALING) planFaults();
      else if (hasCommitted && now % 20 == 0 || now == GIVING_UP) {
        setRunning(all, false);
        isOver = true;
        return;
      } else if (now >= LAST_PROPOSALS && now % 20 == 0) {
        if (now == LAST_PROPOSALS) appliedBefore = applied;
        all.forEach(this::propose);
      }
      queue.add(new Step("wait", "", "", ""));
    }

    private void planFaults() {
      if (now >= phaseEnd) beginPhase();
      // A server that has just shown a new term may just have voted.
      for (int server : all) {
        if (hasNewTerm[server] && willRun[server] && steps.happens(bounceRate)) restart(List.of(server));
        hasNewTerm[server] = false;
      }
      if (burst > 0) {
        burst--;
        propose(leader);
      }
      if (steps.happens(proposeRate)) propose(chooseServer());
      for (String kind : List.of("compact", "read")) {
        if (offers.contains(kind) && steps.happens(offerRate)) ask(kind, chooseServer(), "", "");
      }
      if (offers.contains("members") && steps.happens(3)) {
        // The first two servers stay, because a single voter sends no messages that could be checked.
        int member = 2 + steps.below(all.size() - 2);
        isRemoved[member] = !isRemoved[member];
        ask(isRemoved[member] ? "remove" : "add", leader, "", names.get(member));
      }
    }

    private void beginPhase() {
      phaseEnd = now + 5 + steps.below(30);
      setRunning(filter(server -> steps.happens(80)), true);
      split(List.of(), false);
      List<String> faults = sparesLeader ? List.of("none", "stopFollower") : FAULTS;
      String fault = faults.get(steps.below(faults.size()));
      if (fault.equals("isolate") || fault.equals("deafen")) {
        split(List.of(chooseServer()), fault.equals("deafen"));
        burst = steps.below(5);
      }
      if (fault.equals("split")) split(filter(server -> steps.happens(50)), false);
      if (fault.equals("stop")) setRunning(List.of(chooseServer()), false);
      if (fault.equals("stopFollower")) setRunning(List.of(chooseOther(leader, steps)), false);
      if (fault.equals("restartAll")) restart(all);
    }

    /** Cuts the links between this side and the others, or only those that lead to it. All others heal. */
    private void split(List<Integer> side, boolean isOneWay) {
      boolean wasCut = !cut.isEmpty();
      cut.clear();
      for (int outer : filter(server -> !side.contains(server))) {
        for (int inner : side) {
          cut.add(List.of(outer, inner));
          if (!isOneWay) cut.add(List.of(inner, outer));
        }
      }
      String inside = side.stream().map(names::get).collect(Collectors.joining(" "));
      if (!cut.isEmpty()) log.accept((isOneWay ? "let nothing reach " : "cut off ") + inside);
      else if (wasCut) log.accept("heal the network");
    }

    private List<Integer> filter(IntPredicate fits) {
      return IntStream.range(0, names.size()).filter(fits).boxed().collect(Collectors.toList());
    }

    private int chooseServer() {
      return steps.happens(50) ? leader : steps.below(all.size());
    }

    private int chooseOther(int server, Random random) {
      return (server + 1 + random.below(all.size() - 1)) % all.size();
    }

    private void restart(List<Integer> servers) {
      setRunning(servers, false);
      setRunning(servers, true);
    }

    private void setRunning(List<Integer> servers, boolean isToRun) {
      for (int server : servers) {
        if (willRun[server] != isToRun) queue.add(new Step(isToRun ? "start" : "stop", names.get(server), "", ""));
        willRun[server] = isToRun;
      }
    }

    private void propose(int server) {
      ask("propose", server, "c" + ++commands, "");
    }

    private void ask(String kind, int server, String command, String member) {
      if (willRun[server]) queue.add(new Step(kind, names.get(server), command, member));
    }
  }

  /** SplitMix with 32 bits, which each language can compute exactly. */
  private static final class Random {
    private int state;

    Random(int seed) {
      state = seed;
    }

    int below(int count) {
      state += 0x9e3779b9;
      int bits = (state ^ state >>> 16) * 0x21f0aaad;
      bits = (bits ^ bits >>> 15) * 0x735a2d97;
      return Integer.remainderUnsigned(bits ^ bits >>> 15, count);
    }

    boolean happens(int percent) {
      return below(100) < percent;
    }

    int pick(int... choices) {
      return choices[below(choices.length)];
    }
  }
}
