import java.math.BigDecimal;
import java.sql.Timestamp;
import java.time.Instant;
import java.util.*;
import java.util.function.BiFunction;
import java.util.function.IntFunction;

/** Writes pairs of commands, and runs in which an old entry changes. See whole-commands.costly.test.ts. */
public class Whole {
  record Entry(int term, Object command) {}
  record Put(Object key) {}
  record Delete(Object key) {}
  static class Locks { record Put(Object key) {} }
  record Lease(Object term, Object key) {}
  record Revoke(Object term, Object key) {}
  record Join(Object voters) {}
  record Leave(Object voters) {}
  enum Light { ON, OFF }
  enum Fan { ON { }, OFF }
  static class Base { private final Object key; Base(Object key) { this.key = key; } }
  static class Shadow extends Base { final Object key; Shadow(Object a, Object b) { super(a); key = b; } }
  static class Batch extends ArrayList<Object> { final Object client; Batch(Object a, Object b) { add(a); client = b; } }
  static class Merge extends HashMap<String, Object> { final Object row; Merge(Object a, Object b) { put("key", a); row = b; } }
  record Scan(Object table, Object key) implements Iterable<Object> {
    public Iterator<Object> iterator() { return Collections.singleton(key).iterator(); }
  }
  static class Guarded extends ArrayList<Object> { final Object lock = new Object(); }
  record Name(String text) { public String toString() { return "a name"; } }

  static final List<Object> LEAVES = Arrays.asList(
      null, true, false, 0, 1, 1.5, 1L << 60, (1L << 60) + 1, Double.NaN, "NaN", "", "k", "1", "ON", "\ud800", "\ud801",
      new BigDecimal("0.10000000000000000001"), new BigDecimal("0.10000000000000000002"), new byte[] {1}, new byte[] {2},
      Light.ON, Light.OFF, Fan.ON, new UUID(0, 1), Instant.EPOCH,
      Timestamp.from(Instant.ofEpochSecond(9, 1)), Timestamp.from(Instant.ofEpochSecond(9, 2)),
      Map.of(new Name("a"), 1), Map.of(new Name("b"), 1), Map.of(Light.ON, 1), Map.of(Fan.ON, 1), Map.of("ON", 1));

  static Object map(String first, Object a, String second, Object b) {
    Map<String, Object> map = new HashMap<>();
    map.put(first, a);
    map.put(second, b);
    return map;
  }

  static final List<BiFunction<Object, Object, Object>> SHAPES = List.of(
      (a, b) -> Arrays.asList(a, b),
      (a, b) -> map("key", a, "term", b),
      (a, b) -> map("class", "Whole$Put", "key", Arrays.asList(a, b)),
      (a, b) -> new Put(Arrays.asList(a, b)),
      (a, b) -> new Locks.Put(Arrays.asList(a, b)),
      (a, b) -> new Delete(new Object[] {a, b}),
      (a, b) -> new Join(Arrays.asList(a, b)),
      (a, b) -> new Leave(Arrays.asList(a, b)),
      (a, b) -> new Object() { public String toString() { return "" + a + b; } },
      Lease::new, Revoke::new, Shadow::new, Batch::new, Merge::new, Scan::new);

  /** A command and its recipe. Different recipes give different commands. */
  record Made(Object command, String recipe) {}

  static Made leaf(int number) {
    return new Made(LEAVES.get(number), "" + number);
  }

  static Made build(int shape, Made a, Made b) {
    return new Made(SHAPES.get(shape).apply(a.command, b.command), shape + "(" + a.recipe + "," + b.recipe + ")");
  }

  static Made generate(Random random, int depth) {
    if (depth == 0) return leaf(random.nextInt(LEAVES.size()));
    return build(random.nextInt(SHAPES.size()), generate(random, random.nextInt(depth)), generate(random, random.nextInt(depth)));
  }

  /** Logs each command in all four places. The id of its request is its recipe. */
  static void commands() throws Exception {
    List<Made> all = new ArrayList<>();
    for (int number = 0; number < LEAVES.size(); number++) {
      // Clients.asked takes no null.
      if (number > 0) all.add(leaf(number));
      for (int shape = 0; shape < SHAPES.size(); shape++) {
        all.add(build(shape, leaf(number), leaf(0)));
        all.add(build(shape, leaf(0), leaf(number)));
      }
    }
    Random random = new Random(1);
    for (int i = 0; i < 1000; i++) all.add(generate(random, 1 + i % 3));
    try (var trace = new RaftTrace("commands.txt", List.of("a"), null)) {
      for (Made made : all) {
        var entries = List.of(new Entry(1, made.command));
        trace.restarted("a");
        trace.call("a", Map.of("log", entries), null, List.of(Map.of("entries", entries)), List.of(made.command),
            new RaftTrace.Clients().asked(made.recipe, made.command));
      }
    }
  }

  static class Mutable {
    int term = 1;
    Object command;
    Mutable(Object command) { this.command = command; }
  }

  /** A sole voter that has committed its whole log. */
  static class Server {
    RaftTrace trace;
    List<Mutable> log = new ArrayList<>();
    final int currentTerm = 1;
    final String votedFor = "a", role = "Leader";
    int commitIndex, snapshotIndex, snapshotTerm;

    void call() throws Exception {
      commitIndex = snapshotIndex + log.size();
      trace.call("a", this, null, List.of());
    }
  }

  interface Step { void take(Server server) throws Exception; }

  static void run(String name, int count, IntFunction<Object> command, Step... steps) throws Exception {
    var server = new Server();
    for (int i = 0; i < count; i++) server.log.add(new Mutable(command.apply(i)));
    try (var trace = new RaftTrace(name + ".ndjson", List.of("a"), null)) {
      server.trace = trace;
      server.call();
      for (Step step : steps) step.take(server);
    }
  }

  static void compactions() throws Exception {
    IntFunction<Object> text = i -> "x=" + i;
    Step copy = s -> s.log = new ArrayList<>(s.log.subList(100, 300));
    Step remove = s -> s.log.subList(0, 100).clear();
    Map<String, Step> ways = Map.of(
        "view", s -> s.log = s.log.subList(100, 300),
        "copy", copy,
        "remove", remove,
        "remove-and-copy", s -> { remove.take(s); s.log = new ArrayList<>(s.log); },
        "clear", s -> { s.log.subList(0, 100).forEach(entry -> entry.command = null); copy.take(s); },
        "mark", s -> { s.log.set(99, new Mutable("snapshot")); copy.take(s); });
    Step end = s -> { s.snapshotIndex = 100; s.snapshotTerm = 1; s.call(); };
    Step announce = s -> s.trace.beforeCompaction("a");
    Step replace = s -> s.log.set(4, new Mutable("evil"));
    Step change = s -> s.log.get(4).command = "evil";
    for (String way : ways.keySet()) {
      run(way, 300, text, ways.get(way), end);
      if (!way.equals("clear")) run("corrupt-field-" + way, 300, text, change, Server::call, ways.get(way), end);
      run("corrupt-announced-" + way, 300, text, replace, announce, ways.get(way), end);
    }
    run("placeholder-in-place", 300, text, s -> s.log.get(99).command = "snapshot", copy, end);
    run("batch-with-lock", 1, i -> new Guarded());
    run("corrupt-copy", 300, text, replace, copy, end);
    run("corrupt-view", 300, text, replace, ways.get("view"), end);
    run("announced-reuse", 300, text, announce, change, remove, end);
    run("rejected-hidden-fields", 1, text, s -> {
      s.log.add(new Mutable(new Put(new Random())));
      try {
        s.call();
      } catch (IllegalArgumentException caught) {
        // The trace must not pass all the same.
      }
    });
  }

  record PutEntry(int term, String key) {}
  record DeleteEntry(int term, String key) {}

  static Map<String, Object> state(String role, int commitIndex, Object... log) {
    return Map.of("currentTerm", 1, "votedFor", "a", "role", role, "commitIndex", commitIndex, "log", List.of(log));
  }

  /** A sole voter commits an entry, and applies this. Then its log has the other entry. */
  static void leader(String name, Object entry, Object applied, Object other) throws Exception {
    try (var trace = new RaftTrace(name + ".ndjson", List.of("a"), null)) {
      trace.call("a", state("Leader", 1, entry), null, List.of(), List.of(applied));
      trace.call("a", state("Leader", 1, other), null, List.of());
    }
  }

  /** A leader sends one entry, and its follower stores another one. */
  static void replicate(String name, Object own, Object sent, Object stored) throws Exception {
    var ask = Map.of("type", "RequestVote", "from", "a", "to", "b", "term", 1, "lastLogIndex", 0, "lastLogTerm", 0);
    var yes = Map.of("type", "RequestVoteReply", "from", "b", "to", "a", "term", 1, "voteGranted", true);
    var append = Map.of("type", "AppendEntries", "from", "a", "to", "b", "term", 1, "prevLogIndex", 0,
        "prevLogTerm", 0, "leaderCommit", 0, "entries", List.of(sent));
    var ok = Map.of("type", "AppendEntriesReply", "from", "b", "to", "a", "term", 1, "success", true);
    try (var trace = new RaftTrace(name + ".ndjson", List.of("a", "b"), null)) {
      trace.call("a", state("Candidate", 0), null, List.of(ask));
      trace.call("b", state("Follower", 0), ask, List.of(yes));
      trace.call("a", state("Leader", 0, own), yes, List.of(append));
      trace.call("b", state("Follower", 0, stored), append, List.of(ok));
      trace.call("a", state("Leader", 1, own), ok, List.of());
      trace.call("b", state("Follower", 0, stored), null, List.of());
    }
  }

  static void states() throws Exception {
    Entry lease = new Entry(1, new Lease(2, "k"));
    PutEntry put = new PutEntry(1, "k");
    leader("applies-command", lease, lease.command, lease);
    leader("applies-entry", put, put, put);
    leader("other-class-applied", put, new DeleteEntry(1, "k"), put);
    leader("corrupt-applied", lease, new Revoke(2, "k"), lease);
    leader("corrupt-class-of-entry", put, put, new DeleteEntry(1, "k"));
    replicate("other-class-in-message", put, Map.of("term", 1, "key", "k"), put);
    replicate("same-class-in-message", put, put, put);
    replicate("corrupt-class-in-follower", lease, lease, new Entry(1, new Revoke(2, "k")));
    replicate("corrupt-class-of-stored-entry", put, put, new DeleteEntry(1, "k"));
    try (var trace = new RaftTrace("end-of-log.txt", List.of("a"), null)) {
      trace.call("a", new Object() { long lastLogIndex = 1, last_log_term = 0; }, null, List.of());
    }
  }

  public static void main(String[] none) throws Exception {
    if (System.getenv("LOCKSTEP_TYPES") != null) {
      Entry typed = new Entry(1, new Put(Light.ON));
      leader("types-ignored", typed, Map.of("key", "ON"), typed);
      leader("corrupt-types-ignored", typed, Map.of("key", "OFF"), typed);
      return;
    }
    commands();
    compactions();
    states();
  }
}
