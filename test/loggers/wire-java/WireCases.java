import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;

/** Writes the traces that wire-java.costly.test.ts reads. It fails if a call gives a wrong result. */
public final class WireCases {
  private static final List<String> SERVERS = List.of("n1", "n2", "n3");

  static final class RequestVoteRequest {
    long term = 1, lastLogIndex, lastLogTerm;
  }

  interface Transport {
    Object call(String to, Object request) throws IOException;
  }

  static final class RequestVoteResponse {
    long term = 1;
    boolean voteGranted = true;
  }

  static final class Put {
    final String key;

    Put(String key) {
      this.key = key;
    }
  }

  public static void main(String[] args) throws Exception {
    commit("passes.ndjson", "k");
    commit("applies-another.ndjson", "j");
    wrapped("votes-once.ndjson", "n1", 1);
    wrapped("votes-twice.ndjson", "n3", 1);
    forced();
    threads();
    incarnations();
    errors();
    // A seed may lack a kind of fault.
    for (long seed = 2; !faults(seed); seed++) Files.delete(Path.of("faults.ndjson"));
    stoppedServers();
  }

  static RaftTrace.Wire open(String name) throws IOException {
    return new RaftTrace.Wire(name, SERVERS, "run 1");
  }

  static void expect(boolean holds, String what) {
    if (!holds) throw new AssertionError(what);
  }

  static Map<String, Object> ping(long number) {
    return Map.of("type", "Ping", "number", number);
  }

  static void commit(String file, String appliedKey) throws IOException {
    try (RaftTrace.Wire wire = open(file)) {
      Object request = new RequestVoteRequest();
      Object reply = new RequestVoteResponse();
      wire.sent("n1", RaftTrace.to("n2", request, 7));       // before it leaves
      wire.received("n2", RaftTrace.from("n1", request, 7)); // before the Raft gets it
      wire.sent("n2", RaftTrace.to("n1", reply, 7));
      wire.received("n1", RaftTrace.from("n2", reply, 7));
      Object entries = List.of(Map.of("term", 1, "command", new Put("k")));
      exchange(wire, 8,
          Map.of("type", "AppendEntriesRequest", "term", 1, "prevLogIndex", 0, "prevLogTerm", 0, "leaderCommit", 0, "entries", entries),
          Map.of("type", "AppendEntriesResponse", "term", 1, "success", true));
      Object command = new Put(appliedKey);
      wire.applied("n1", 1, command);
      wire.digest("n1", 1, "5f");
      wire.restarted("n2");
      expect(Files.readAllLines(Path.of(file)).size() == 12, "each line is written at once");
    }
  }

  /** Only a late start explains the heartbeat. The line in the forced step would be invalid. */
  static void forced() throws IOException {
    commit("unended.ndjson", "k");
    open("unended.ndjson").beginForced();
    try (RaftTrace.Wire wire = open("forced.ndjson")) {
      wire.sent("n1", RaftTrace.to("n2", new RequestVoteRequest(), 1));
      Runnable restore = () -> wire.sent("n1", Map.of("type", "RequestVoteRequest", "term", "x"));
      wire.beginForced();
      restore.run();
      wire.endForced(List.of("n1", "n2", "n3")); // the voters after it
      wire.sent("n1", RaftTrace.to("n2", Map.of("type", "AppendEntriesRequest", "term", 1), 2));
    }
  }

  /** n2 grants every vote. It is asked by n1, restarts, and is asked again. */
  static void wrapped(String file, String secondCandidate, long seed) throws IOException {
    long electionTimeoutMs = 1000;
    Transport transport = (to, request) -> new RequestVoteResponse();
    RaftTrace.Wire wire = new RaftTrace.Wire(file, List.of("n1", "n2", "n3"), null);
    FaultyNetwork network = new FaultyNetwork(wire, seed, electionTimeoutMs);
    network.heal();
    for (String id : List.of("n1", secondCandidate)) {
      network.start("n2");
      // At each start of a server:
      FaultyNetwork.Endpoint endpoint = network.start(id);
      Transport wrapped = (to, request) -> endpoint.call(to, request, () -> transport.call(to, request));
      wrapped.call("n2", new RequestVoteRequest());
    }
    // At the end of the test:
    network.close();
  }

  static void exchange(RaftTrace.Wire wire, int id, Object request, Object reply) {
    wire.sent("n1", RaftTrace.to("n2", request, id));
    wire.received("n2", RaftTrace.from("n1", request, id));
    wire.sent("n2", RaftTrace.to("n1", reply, id));
    wire.received("n1", RaftTrace.from("n2", reply, id));
  }

  static void inThreads(int count, Runnable work) throws InterruptedException {
    List<Thread> threads = new ArrayList<>();
    for (int i = 0; i < count; i++) threads.add(new Thread(work));
    for (Thread thread : threads) thread.start();
    for (Thread thread : threads) thread.join();
  }

  static void threads() throws Exception {
    try (RaftTrace.Wire wire = open("threads.ndjson")) {
      inThreads(8, () -> {
        for (int i = 0; i < 150; i++) wire.sent(SERVERS.get(i % 3), ping(i));
      });
    }
  }

  static void incarnations() throws IOException {
    RaftTrace.Wire.Life next;
    try (RaftTrace.Wire wire = open("incarnations.ndjson")) {
      RaftTrace.Wire.Life old = wire.life("n1");
      expect(old.sent(ping(1)), "an incarnation logs");
      next = wire.restarted("n1");
      expect(!old.sent(ping(2)) && !old.received(ping(3)) && !old.applied(1, "x"), "an old incarnation does not log");
      next.received(ping(4));
    }
    expect(!next.sent(ping(5)), "a closed trace does not log");
    // As a process that comes back after a crash.
    try (RaftTrace.Wire wire = open("incarnations.ndjson")) {
      wire.sent("n1", ping(6));
      wire.sent("n2", ping(7));
    }
  }

  static void errors() throws IOException {
    FaultyNetwork network = new FaultyNetwork(open("not-whole.ndjson"), 1, 10_000);
    network.heal();
    FaultyNetwork.Endpoint n1 = network.start("n1");
    network.start("n2");
    network.start("n9"); // The header need not list it.
    expectError("sent.dice: A java.util.Random", () -> {
      FaultyNetwork other = new FaultyNetwork(open("not-whole-request.ndjson"), 1, 10_000);
      other.start("n1").send("n2", Map.of("type", "Ping", "dice", new Random()), () -> {});
    });
    expectError("java.util.Random", () -> n1.call("n2", ping(1), () -> Map.of("type", "Pong", "dice", new Random())));
    expectError("The trace is not whole", network::close);
  }

  static void expectError(String text, AutoCloseable action) {
    try {
      action.close();
    } catch (Exception error) {
      expect(error.getMessage().contains(text), error.getMessage());
      return;
    }
    throw new AssertionError("no error: " + text);
  }

  /** Calls until each kind of fault has reached a handler or a caller. Returns false if some calls are not enough. */
  static boolean faults(long seed) throws Exception {
    Set<String> seen = ConcurrentHashMap.newKeySet();
    Set<Long> handled = ConcurrentHashMap.newKeySet();
    Set<Long> failed = ConcurrentHashMap.newKeySet();
    AtomicLong numbers = new AtomicLong();
    try (FaultyNetwork network = new FaultyNetwork(open("faults.ndjson"), seed, 100)) {
      List<FaultyNetwork.Endpoint> endpoints = new ArrayList<>();
      for (String server : SERVERS) endpoints.add(network.start(server));
      inThreads(6, () -> {
        while (seen.size() < 5 && numbers.get() < 3000) {
          long number = numbers.incrementAndGet();
          FaultyNetwork.Endpoint from = endpoints.get((int) (number % 3));
          String to = SERVERS.get((int) ((number + 1) % 3));
          AtomicBoolean isAnswered = new AtomicBoolean();
          AtomicBoolean isDelivered = new AtomicBoolean();
          from.callAsync(to, ping(-number), () -> -number, reply -> Map.of("type", "Pong", "number", reply), reply -> {
            if (isAnswered.getAndSet(true)) seen.add("a second reply");
          });
          from.send(to, Map.of("type", "Note"), () -> {
            if (isDelivered.getAndSet(true)) seen.add("a repeated message");
          });
          try {
            from.call(to, ping(number), () -> {
              if (!handled.add(number)) seen.add("a repeated request");
              else if (failed.contains(number)) seen.add("a request after its caller gave up");
              return Map.of("type", "Pong", "number", number);
            });
          } catch (IOException noReply) {
            if (handled.contains(number)) seen.add("a lost reply");
            failed.add(number);
          }
        }
      });
    }
    Files.writeString(Path.of("failed-calls.json"), failed.toString());
    return seen.size() == 5;
  }

  /** A handler of the old incarnation ends after the restart. Its reply must not count. */
  static void stoppedServers() throws Exception {
    try (FaultyNetwork network = new FaultyNetwork(open("stopped.ndjson"), 1, 1000)) {
      network.heal();
      FaultyNetwork.Endpoint n1 = network.start("n1");
      FaultyNetwork.Endpoint old = network.start("n2");
      expectError("No reply from n2", () -> n1.call("n2", ping(1), () -> {
        network.start("n2");
        return ping(2);
      }));
      expectError("No reply from n1", () -> old.call("n1", ping(3), () -> ping(4)));
      old.applied(1, "x");
      CountDownLatch answered = new CountDownLatch(1);
      n1.callAsync("n2", Map.of("type", "Ping", "number", 5, "preVote", true), () -> ping(6), reply -> reply, reply -> answered.countDown());
      answered.await();
    }
  }
}
