import com.google.protobuf.Message;
import java.util.List;
import java.util.Map;
import raft.Pb;
import tools.jackson.databind.ObjectMapper;

/** An election and one entry, with messages that went through protobuf or Jackson. */
public class Run {
  public record Put(String key, byte[] value, Map<String, Long> versions) {}
  public record Entry(long term, Put put) {}
  public record RequestVoteRequest(long term, long candidateId, long lastLogIndex, long lastLogTerm) {}
  public record RequestVoteResponse(long term, boolean voteGranted) {}
  public record AppendEntriesRequest(long term, long leaderId, long prevLogIndex, long prevLogTerm, List<Entry> entries) {}
  public record AppendEntriesResponse(long term, boolean success) {}

  static final ObjectMapper JACKSON = new ObjectMapper();

  static Object wire(Object message) throws Exception {
    if (message instanceof Message proto) return proto.getParserForType().parseFrom(proto.toByteArray());
    return JACKSON.readValue(JACKSON.writeValueAsBytes(message), message.getClass());
  }

  static Map<String, Object> state(String role, int vote, int commit, Object... log) {
    return Map.of("currentTerm", 1, "votedFor", vote, "role", role, "log", List.of(log), "commitIndex", commit);
  }

  static void run(String name, Object entry, Object stored, Object... messages) throws Exception {
    Object ask = messages[0], rival = messages[1], yes = messages[2], no = messages[3], append = messages[4], ok = messages[5];
    try (var trace = new RaftTrace(name + ".ndjson", List.of(0, 1, 2), null)) {
      trace.call(0, state("Candidate", 0, 0), null, List.of(RaftTrace.to(1, ask)));
      trace.call(2, state("Candidate", 2, 0), null, List.of(RaftTrace.to(1, rival)));
      trace.call(1, state("Follower", 0, 0), wire(ask), List.of(RaftTrace.to(0, yes)));
      trace.call(1, state("Follower", 0, 0), wire(rival), List.of(RaftTrace.to(2, no)));
      trace.call(2, state("Candidate", 2, 0), RaftTrace.from(1, wire(no)), List.of());
      trace.call(0, state("Leader", 0, 0), RaftTrace.from(1, wire(yes)), List.of());
      trace.call(0, state("Leader", 0, 0, entry), null, List.of(RaftTrace.to(1, append)));
      trace.call(1, state("Follower", 0, 0, wire(stored)), wire(append), List.of(RaftTrace.to(0, ok)));
      trace.call(0, state("Leader", 0, 1, entry), RaftTrace.from(1, wire(ok)), List.of());
    }
  }

  static Pb.Entry protobufEntry(String key, String... names) {
    var put = Pb.Put.newBuilder().setKey(key);
    for (String name : names) put.putVersions(name, name.length());
    return Pb.Entry.newBuilder().setTerm(1).setPut(put).build();
  }

  public static void main(String[] none) throws Exception {
    for (String key : List.of("k", "l")) {
      String prefix = key.equals("k") ? "" : "corrupt-";
      var entry = protobufEntry("k", "a", "bb", "");
      run(prefix + "protobuf", entry, protobufEntry(key, "", "bb", "a"),
          Pb.RequestVoteRequest.newBuilder().setTerm(1).build(),
          Pb.RequestVoteRequest.newBuilder().setTerm(1).setCandidateId(2).build(),
          Pb.RequestVoteResponse.newBuilder().setTerm(1).setVoteGranted(true).build(),
          Pb.RequestVoteResponse.newBuilder().setTerm(1).build(),
          Pb.AppendEntriesRequest.newBuilder().setTerm(1).addEntries(entry).build(),
          Pb.AppendEntriesResponse.newBuilder().setTerm(1).setSuccess(true).build());
      var plain = new Entry(1, new Put("k", new byte[] {1}, Map.of("a", 0L, "b", 2L)));
      run(prefix + "jackson", plain, new Entry(1, new Put(key, new byte[] {1}, plain.put().versions())),
          new RequestVoteRequest(1, 0, 0, 0), new RequestVoteRequest(1, 2, 0, 0),
          new RequestVoteResponse(1, true), new RequestVoteResponse(1, false),
          new AppendEntriesRequest(1, 0, 0, 0, List.of(plain)), new AppendEntriesResponse(1, true));
    }
  }
}
