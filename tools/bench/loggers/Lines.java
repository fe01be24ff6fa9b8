import java.io.FileOutputStream;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import tools.jackson.databind.json.JsonMapper;

/** Times a line of RaftTrace.java beside a plain line of Jackson. See ../loggers.ts. */
final class Lines {
  record Put(String op, String key, int value) {}

  record Entry(long term, Put command) {}

  record AppendEntriesRequest(
      String from, String to, long term, long prevLogIndex, long prevLogTerm, List<Entry> entries, long leaderCommit) {}

  record Line(String server, long seq, Object sent) {}

  interface Write {
    void line(Object message) throws IOException;
  }

  /** The compilers need these turns first. */
  static final int WARM_UP = 40;
  static final int TURNS = 10;

  static long nanosecondsOf(Write write, Object message, int calls) throws IOException {
    long begin = ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime();
    for (int call = 0; call < calls; call++) write.line(message);
    return (ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime() - begin) / calls;
  }

  static final class Case {
    final String form;
    final int count;
    final Object message;
    long logged;
    long plain;

    Case(String form, int count, Object message) {
      this.form = form;
      this.count = count;
      this.message = message;
    }
  }

  static void main() throws IOException {
    JsonMapper mapper = new JsonMapper();
    List<Case> cases = new ArrayList<>();
    for (int count : List.of(0, 1, 64)) {
      List<Entry> entries = new ArrayList<>();
      for (int at = 0; at < count; at++) entries.add(new Entry(3, new Put("put", "k" + at, at)));
      var request = new AppendEntriesRequest("n1", "n2", 3, 4, 3, entries, 4);
      cases.add(new Case("map", count, mapper.convertValue(request, Map.class)));
      cases.add(new Case("class", count, request));
    }
    try (var trace = new RaftTrace.Wire("trace.ndjson", List.of("n1", "n2", "n3"), null);
        var file = new FileOutputStream("plain.ndjson", true)) {
      Write log = message -> trace.sent("n1", message);
      Write writePlain =
          message -> file.write((mapper.writeValueAsString(new Line("n1", 1, message)) + "\n").getBytes(StandardCharsets.UTF_8));
      for (int turn = -WARM_UP; turn < TURNS; turn++) {
        for (Case each : cases) {
          int calls = 4000 / (each.count + 8);
          if (turn == 0) each.logged = each.plain = 0;
          each.logged += nanosecondsOf(log, each.message, calls);
          each.plain += nanosecondsOf(writePlain, each.message, calls);
        }
      }
    }
    for (Case each : cases) IO.println(each.form + " " + each.count + " " + each.logged / TURNS + " " + each.plain / TURNS);
  }
}
