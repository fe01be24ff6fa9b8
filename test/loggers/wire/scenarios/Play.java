import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** Makes the calls that script.txt lists. scenarios.costly.test.ts describes them. */
public class Play {
  static class Put {
    String key = "k";
  }

  static class Position {
    int epoch = 1;
    int offset = 2;
  }

  static class Entry {
    int term = 1;
    Object operation = new Put();
  }

  static List<String> names(String text) {
    return text.isEmpty() ? null : List.of(text.split(","));
  }

  static Map<String, Object> buildMessage(String[] words) {
    int term = Integer.parseInt(words[4]);
    int index = Integer.parseInt(words[5]);
    switch (words[3]) {
      case "ask": return Map.of("type", "RequestVoteRequest", "term", term, "lastLogIndex", 0, "lastLogTerm", 0);
      case "vote": return Map.of("type", "RequestVoteResponse", "term", term, "voteGranted", true);
      case "ack": return Map.of("type", "AppendEntriesResponse", "term", term, "success", true, "matchIndex", index);
      default: return Map.of("type", "AppendEntriesRequest", "term", term, "prevLogIndex", index, "prevLogTerm", index > 0 ? term : 0,
          "leaderCommit", 0, "entries", List.of(Map.of("term", term, "command", words[6])));
    }
  }

  static void logWrites(String file) throws Exception {
    List<String> both = List.of("a", "b");
    try (var own = new RaftTrace.Wire(file, both, null, Map.of("stores", List.of("term", "vote", "entries", "snapshots")))) {
      own.stored("a", RaftTrace.Change.term(2), RaftTrace.Change.vote("a"), RaftTrace.Change.voteTerm(2));
      own.stored("a", RaftTrace.Change.entries(1, 1, 1), RaftTrace.Change.deleteFrom(2));
      own.stored("a", RaftTrace.Change.entries(2, 2).withVoters(both));
      own.stored("a", RaftTrace.Change.snapshot(2, 2).withVoters(both));
    }
  }

  public static void main(String[] arguments) throws Exception {
    RaftTrace.Wire wire = null;
    RaftTrace handlers = null;
    for (String line : Files.readAllLines(Path.of("script.txt"))) {
      String[] words = line.split("\t", -1);
      String a = words[1], b = words[2], c = words[3], d = words[4], e = words[5];
      switch (words[0]) {
        case "wire":
        case "handlers":
          Map<String, ?> more = d.isEmpty() ? Map.of() : Map.of("firstIndex", Integer.parseInt(d));
          String execution = c.isEmpty() ? null : c;
          wire = words[0].equals("wire") ? new RaftTrace.Wire(a, names(b), execution, more) : null;
          if (wire == null) handlers = new RaftTrace(a, names(b), execution, more);
          break;
        case "sent": wire.sent(a, RaftTrace.to(b, buildMessage(words))); break;
        case "received": wire.received(a, RaftTrace.from(b, buildMessage(words))); break;
        case "applied": wire.applied(a, Long.parseLong(b), c); break;
        case "writes": logWrites(a); break;
        case "restarted": wire.restarted(a); break;
        case "endSetUp":
          if (wire != null) wire.endSetUp(names(a));
          else handlers.endSetUp(names(a));
          break;
        case "beginForced": wire.beginForced(); break;
        case "endForced": wire.endForced(names(a)); break;
        case "call":
          List<?> log = e.isEmpty() ? List.of() : List.of(Map.of("term", 1, "command", e));
          handlers.call(a, Map.of("currentTerm", Integer.parseInt(b), "role", c, "votedFor", d, "log", log), null, List.of());
          break;
        case "object":
          Entry entry = new Entry();
          for (Object message : List.of(Map.of("entries", List.of(entry)), Map.of("records", new Entry[] {entry}), Map.of("entry", entry))) {
            wire.sent("a", RaftTrace.to("b", message));
          }
          wire.applied("a", 1, entry.operation);
          wire.sent("a", RaftTrace.to("b", Map.of("lastEntry", new Position())));
          break;
        default: throw new IllegalArgumentException(line);
      }
    }
  }
}
