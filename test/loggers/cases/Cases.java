import java.nio.ByteBuffer;
import java.util.*;
import java.util.concurrent.atomic.AtomicReference;

/** Follower b stores another command than the one it was sent: every "corrupt" trace should fail. */
public class Cases {
  record Put(String key) {}
  record Delete(String key) {}
  record Entry(int term, Object command) {}
  static Map<String, Object> state(Object role, Object vote, Entry... log) {
    return Map.of("currentTerm", 1, "votedFor", vote, "role", role, "log", List.of(log), "commitIndex", 0);
  }
  static void corrupt(String name, Object sent, Object stored) throws Exception {
    var ask = Map.of("type", "RequestVote", "from", "a", "to", "b", "term", 1, "lastLogIndex", 0, "lastLogTerm", 0);
    var yes = Map.of("type", "RequestVoteReply", "from", "b", "to", "a", "term", 1, "voteGranted", true);
    var append = Map.of("type", "AppendEntries", "from", "a", "to", "b", "term", 1, "prevLogIndex", 0,
        "prevLogTerm", 0, "leaderCommit", 0, "entries", List.of(new Entry(1, sent)));
    var ok = Map.of("type", "AppendEntriesReply", "from", "b", "to", "a", "term", 1, "success", true);
    try (var trace = new RaftTrace("java-corrupt-" + name + ".ndjson", List.of("a", "b"), null)) {
      trace.call("a", state("Candidate", "a"), null, List.of(ask));
      trace.call("b", state("Follower", "a"), ask, List.of(yes));
      trace.call("a", state("Leader", "a"), yes, List.of());
      trace.call("a", state("Leader", "a", new Entry(1, sent)), null, List.of(append));
      trace.call("b", state("Follower", "a", new Entry(1, stored)), append, List.of(ok));
    }
  }
  static void single(String name, Object role, Object vote) throws Exception {
    try (var trace = new RaftTrace("java-" + name + ".ndjson", List.of("a"), null)) {
      trace.call("a", state(role, vote), null, List.of());
    }
  }
  static void serve(String name, int applied) throws Exception {
    var state = new java.util.HashMap<String, Object>(state("Leader", "a", new Entry(1, new Put("k"))));
    state.put("commitIndex", 1);
    try (var trace = new RaftTrace("java-" + name + ".ndjson", List.of("a"), null)) {
      var commands = new RaftTrace.Clients().asked("c1", new Put("k")).asked("c2", new Put("l"));
      trace.call("a", state, null, List.of(), null, commands.answered("c1", 1).refused("c2"));
      trace.call("a", state, null, List.of(), null, new RaftTrace.Clients().askedToRead("r1").answered("r1", applied));
    }
  }
  static void changeLong(String name, java.util.function.Consumer<List<Entry>> change) throws Exception {
    List<Entry> log = new ArrayList<>();
    for (int i = 0; i < 500; i++) log.add(new Entry(1, new int[] {i}));
    var state = Map.of("currentTerm", 1, "votedFor", "a", "role", "Leader", "log", log);
    try (var trace = new RaftTrace("java-" + name + ".ndjson", List.of("a"), null)) {
      trace.call("a", state, null, List.of());
      change.accept(log);
      trace.call("a", state, null, List.of());
    }
  }
  static int readsFor(int count) throws Exception {
    int[] reads = {0};
    Iterable<Object> counted = () -> { reads[0]++; return Collections.emptyIterator(); };
    var trace = new RaftTrace("grow.txt", List.of("a"), null);
    for (List<Entry> log = new ArrayList<>(); log.size() < count; ) {
      log.add(new Entry(1, counted));
      trace.call("a", Map.of("log", log), null, List.of());
    }
    return reads[0];
  }
  public static void main(String[] none) throws Exception {
    changeLong("long", log -> log.set(5, new Entry(1, new int[] {5})));
    changeLong("corrupt-long-replaced", log -> log.set(5, new Entry(1, "x")));
    changeLong("corrupt-long-field", log -> ((int[]) log.get(5).command())[0]++);
    changeLong("corrupt-long-cut", log -> log.remove(499));
    if (readsFor(600) > 12 * readsFor(60)) throw new AssertionError("the work of a call grows with the log");
    serve("clients", 1);
    serve("corrupt-stale-read", 0);
    corrupt("string", "x", "y");
    corrupt("bytebuffer", ByteBuffer.wrap(new byte[] {1}), ByteBuffer.wrap(new byte[] {2}));
    corrupt("uuid", new UUID(0, 1), new UUID(0, 2));
    corrupt("record", new Put("k"), new Delete("k"));
    single("optional", "Leader", Optional.of("a"));
    single("atomic", new AtomicReference<>("Leader"), "a");
    try (var trace = new RaftTrace("rejected.txt", List.of("a"), null)) {
      trace.call("a", state("Leader", "a", new Entry(1, new Random())), null, List.of());
      throw new AssertionError("a value with hidden fields was logged");
    } catch (IllegalArgumentException expected) {
      // The logger has rejected it.
    }
    var a = new RaftTrace("java-shared.ndjson", List.of("a", "b"), "run");
    var b = new RaftTrace("java-shared.ndjson", List.of("a", "b"), "run");
    a.call("a", state("Candidate", "a"), null, List.of());
    b.call("b", state("Candidate", "b"), null, List.of());
  }
}
