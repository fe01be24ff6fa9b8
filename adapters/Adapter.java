// Connects your Raft to Lockstep: one line of JSON in, one line out. docs/reference/adapters.md has the protocol.
//
// Try it as it is:  npx lockstep fuzz --exec "java Adapter.java" --servers 1
// Then replace the inside of Server with calls of your Raft, and leave out --servers.
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

public final class Adapter {
  // Add the offers of docs/reference/adapters.md one by one: snapshots, members, handover, reads, ticks and more.
  // Turn storageFails on once each write and load of your Raft goes through useStorage.
  // With pre-votes, turn preVotes on, and stickyLeader if a server that hears its leader rejects them.
  // With writesLater, add stalledDisks. With members, add answersChanges. List any witnesses, as in ["s3"].
  static final Map<String, Object> OFFERS =
      Map.of("seed", true, "longSeries", true, "storageFails", false, "preVotes", false, "stickyLeader", false, "witnesses", List.of());

  /** The server stops, because its storage has failed. */
  static final class Stopped extends RuntimeException {
    private static final long serialVersionUID = 1;
  }

  /** A stand-in that works only in a cluster of one. Use no clock, no thread and no random number but from the seed. */
  static final class Server {
    final String name;
    final List<Object> peers;
    final List<Map<?, ?>> log = new ArrayList<>();
    final List<Object> sent = new ArrayList<>();
    String role = "Follower";
    String votedFor = "";
    long currentTerm;
    long commitIndex;
    boolean storageFails;

    /** A first start has no disk. After a crash, keep nothing but the disk. */
    Server(String name, List<?> servers, Map<?, ?> disk, Long seed) {
      this.name = name;
      peers = new ArrayList<>(servers);
      peers.remove(name);
      if (disk == null) return;
      currentTerm = (Long) disk.get("currentTerm");
      votedFor = (String) disk.get("votedFor");
      for (Object entry : (List<?>) disk.get("log")) log.add((Map<?, ?>) entry);
    }

    /** Comes before each write or load. Give your Raft its own error here, and stop only if it does. */
    void useStorage() {
      if (!storageFails) return;
      storageFails = false;
      throw new Stopped();
    }

    void electionTimeout() {
      useStorage();
      currentTerm++;
      votedFor = name;
      role = peers.isEmpty() ? "Leader" : "Candidate";
      Object lastTerm = log.isEmpty() ? 0 : log.getLast().get("term");
      // A message may also have a field "wire" with your own encoding. It comes back unchanged.
      for (Object peer : peers) {
        sent.add(Map.of("type", "RequestVoteRequest", "from", name, "to", peer, "term", currentTerm,
            "lastLogIndex", log.size(), "lastLogTerm", lastTerm));
      }
    }

    void heartbeatTimeout() {
      // Let your leader send its heartbeats.
    }

    void receive(Map<?, ?> message) {
      // Give the message to your Raft.
    }

    void propose(String command) {
      if (!role.equals("Leader")) return;
      useStorage();
      log.add(Map.of("term", currentTerm, "command", command));
      commitIndex = log.size();
    }

    /** The state after a call, what the call sent, and what is durable. */
    Map<String, Object> answer() {
      Map<String, Object> disk = Map.of("currentTerm", currentTerm, "votedFor", votedFor, "log", log);
      Map<String, Object> state = new HashMap<>(disk);
      state.putAll(Map.of("role", role, "commitIndex", commitIndex));
      Map<String, Object> answer = new HashMap<>(Map.of("state", state, "sent", List.copyOf(sent), "disk", disk));
      sent.clear();
      return answer;
    }
  }

  static final Map<String, Server> SERVERS = new HashMap<>();

  static Map<String, Object> handle(Map<?, ?> call) {
    String name = (String) call.get("server");
    String kind = (String) call.get("do");
    if (kind.equals("start")) {
      List<?> servers = (List<?>) call.get("servers");
      SERVERS.put(name, new Server(name, servers, (Map<?, ?>) call.get("disk"), (Long) call.get("seed")));
    }
    Server server = SERVERS.get(name);
    switch (kind) {
      case "start" -> {}
      case "timeout" -> server.electionTimeout();
      case "heartbeat" -> server.heartbeatTimeout();
      case "receive" -> server.receive((Map<?, ?>) call.get("message"));
      case "propose" -> server.propose((String) call.get("command"));
      case "failStorage" -> server.storageFails = true;
      default -> throw new UnsupportedOperationException("the adapter does not handle " + kind + " yet");
    }
    Map<String, Object> answer = server.answer();
    if (kind.equals("start")) answer.put("offers", OFFERS);
    return answer;
  }

  public static void main(String[] arguments) throws IOException {
    // Standard output carries the answers, so System.out goes to standard error.
    PrintStream answers = new PrintStream(System.out, true, StandardCharsets.UTF_8);
    System.setOut(System.err);
    BufferedReader calls = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
    for (String line = calls.readLine(); line != null; line = calls.readLine()) {
      Object answer;
      try {
        answer = handle((Map<?, ?>) new Json(line).read());
      } catch (Stopped stopped) {
        answer = Map.of("stopped", true);
      } catch (RuntimeException | AssertionError error) {
        error.printStackTrace();
        // With --keep-going, each place that throws gets its own row.
        var text = new StringBuilder(error.toString());
        java.util.Arrays.stream(error.getStackTrace()).limit(12).forEach(at -> text.append("\n  at " + at));
        answer = Map.of("error", text.toString());
      }
      answers.println(Json.write(answer));
    }
  }

  /** Enough JSON for Lockstep's calls, which have no spaces. Replace it if your project has a library. */
  static final class Json {
    private final String text;
    private int at;

    Json(String text) {
      this.text = text;
    }

    Object read() {
      if (skip("null")) return null;
      if (skip("true")) return true;
      if (skip("false")) return false;
      if (skip("\"")) return readString();
      if (skip("[")) {
        List<Object> list = new ArrayList<>();
        for (; !skip("]"); skip(",")) list.add(read());
        return list;
      }
      if (skip("{")) {
        Map<Object, Object> map = new LinkedHashMap<>();
        for (; !skip("}"); skip(",")) {
          Object key = read();
          skip(":");
          map.put(key, read());
        }
        return map;
      }
      int start = at;
      while (",]}".indexOf(text.charAt(at)) < 0) at++;
      String number = text.substring(start, at);
      if (number.matches("-?\\d+")) return Long.valueOf(number);
      return Double.valueOf(number);
    }

    private String readString() {
      StringBuilder string = new StringBuilder();
      while (!skip("\"")) {
        if (!skip("\\")) {
          string.append(text.charAt(at++));
        } else if (skip("u")) {
          string.append((char) Integer.parseInt(text.substring(at, at + 4), 16));
          at += 4;
        } else {
          string.append("\"\\/\b\f\n\r\t".charAt("\"\\/bfnrt".indexOf(text.charAt(at++))));
        }
      }
      return string.toString();
    }

    private boolean skip(String word) {
      boolean isNext = text.startsWith(word, at);
      if (isNext) at += word.length();
      return isNext;
    }

    static String write(Object value) {
      if (value instanceof Map<?, ?> map) {
        // Sorted, because the order of Map.of differs from process to process.
        return map.entrySet().stream()
            .map(field -> write(field.getKey().toString()) + ":" + write(field.getValue()))
            .sorted()
            .collect(Collectors.joining(",", "{", "}"));
      }
      if (value instanceof List<?> list) {
        return list.stream().map(Json::write).collect(Collectors.joining(",", "[", "]"));
      }
      if (!(value instanceof String string)) return String.valueOf(value);
      return string.chars()
          .mapToObj(c -> c < ' ' || c == '"' || c == '\\' ? String.format("\\u%04x", c) : String.valueOf((char) c))
          .collect(Collectors.joining("", "\"", "\""));
    }
  }
}
