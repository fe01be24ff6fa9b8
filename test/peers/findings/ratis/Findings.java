import java.io.IOException;
import java.lang.reflect.Proxy;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.proto.RaftProtos.*;
import org.apache.ratis.protocol.*;
import org.apache.ratis.rpc.RpcFactory;
import org.apache.ratis.rpc.RpcType;
import org.apache.ratis.server.*;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.util.FileUtils;
import org.apache.ratis.util.TimeDuration;

/**
 * Uses only the public API of Ratis. The real server n2 runs, and this program plays its peers.
 * In conflict-kept, n4 is a real server too.
 * The arguments are the name of a finding, and perhaps "control". The exit code is 1 if it sees the fault.
 */
public final class Findings {
  static {
    System.setProperty("org.slf4j.simpleLogger.defaultLogLevel", "off");
  }

  private static final List<String> THREE = List.of("n1", "n2", "n3");
  private static final List<String> FIVE = List.of("n1", "n2", "n3", "n4", "n5");
  private static final RaftGroupId GROUP = RaftGroupId.randomId();
  private static final AtomicInteger votesOfN3 = new AtomicInteger();
  private static final Register stateOfN2 = new Register();
  /** The peers that grant each vote to n2. */
  private static volatile Set<String> granting = Set.of();
  /** Answers the AppendEntries and InstallSnapshot requests of n2. */
  private static volatile Followers followers = request -> { throw new IOException("The peer is cut off."); };
  private static Path storage;
  private static RaftServer server;
  private static RaftServer.Division n2;

  private interface Followers {
    Object answer(Object request) throws IOException;
  }

  public static void main(String[] args) throws Exception {
    storage = Files.createTempDirectory("ratis-findings");
    int exitCode = 2;
    try {
      String name = args.length > 0 ? args[0] : "";
      server = start("n2", name.equals("conflict-kept") ? FIVE : THREE, stateOfN2);
      n2 = server.getDivision(GROUP);
      exitCode = run(name, List.of(args).contains("control")) ? 1 : 0;
    } catch (Exception error) {
      error.printStackTrace();
    }
    try {
      FileUtils.deleteFully(storage);
    } finally {
      System.exit(exitCode);
    }
  }

  private static boolean run(String name, boolean isControl) throws Exception {
    switch (name) {
      case "late-snapshot": return lateSnapshot(isControl);
      case "members-forgotten": return membersForgotten(isControl);
      case "joint-phase": return jointPhase(isControl);
      case "conflict-kept": return conflictKept(isControl);
      case "late-append": return lateAppend(isControl);
      case "heartbeat": return heartbeat(isControl);
      default: throw new IllegalArgumentException(
          "Name late-snapshot, members-forgotten, joint-phase, conflict-kept, late-append or heartbeat.");
    }
  }

  /** In the control, the snapshot never arrives. */
  private static boolean lateSnapshot(boolean isControl) throws Exception {
    append("n1", 1, -1, members(1, 0, THREE));
    growToFive();
    if (!isControl) {
      InstallSnapshotReplyProto reply = server.installSnapshot(InstallSnapshotRequestProto.newBuilder()
          .setServerRequest(from("n1")).setLeaderTerm(1).setLastRaftConfigurationLogEntryProto(members(1, 0, THREE))
          .setSnapshotChunk(InstallSnapshotRequestProto.SnapshotChunkProto.newBuilder()
              .setTermIndex(at(1, 0)).setDone(true))
          .build());
      System.out.println("n2 answers the snapshot of term 1 with " + reply.getResult());
    }
    return winsWithTwoOfFive();
  }

  /** In the control, n2 has no entry to replace. */
  private static boolean membersForgotten(boolean isControl) throws Exception {
    if (isControl) append("n1", 1, -1, members(1, 0, THREE));
    else append("n1", 1, -1, members(1, 0, THREE), command(1, 1, "command"));
    growToFive();
    return winsWithTwoOfFive();
  }

  /** In the control, the old leader has committed the joint entry, so the joint phase may end. */
  private static boolean jointPhase(boolean isControl) throws Exception {
    append("n1", 1, isControl ? 1 : 0, members(1, 0, THREE), joint(1, 1));
    granting = Set.of("n3", "n4");
    await(() -> n2.getRaftLog().getNextIndex() > 2);
    long committed = n2.getRaftLog().getLastCommittedIndex();
    if (committed >= 1 || n2.getRaftLog().get(2).getConfigurationEntry().getOldPeersCount() > 0) return false;
    System.out.println("BROKEN RULE: entry 2 ends the joint phase of entry 1, but the commit index is " + committed);
    return true;
  }

  /** In the control, n2 never gets the commands of term 1. */
  private static boolean conflictKept(boolean isControl) throws Exception {
    Register stateOfN4 = new Register();
    RaftServer n4 = start("n4", FIVE, stateOfN4);
    n4.appendEntries(request("n1", 1, 0, members(1, 0, FIVE)).build());
    append("n1", 1, 0, members(1, 0, FIVE));
    if (!isControl) append("n1", 1, 0, command(1, 1, "abandoned"), command(1, 2, "abandoned"), command(1, 3, "abandoned"));

    // n4 and n5 elect n3 in term 2. It commits its entries 1 to 3 with n1 and n5.
    await(() -> n4.requestVote(candidacyOfN3(at(1, 0))).getServerReply().getSuccess());
    ByteString data = bytes("committed");
    server.installSnapshot(InstallSnapshotRequestProto.newBuilder()
        .setServerRequest(from("n3")).setLeaderTerm(2).setLastRaftConfigurationLogEntryProto(members(2, 1, FIVE))
        .setSnapshotChunk(InstallSnapshotRequestProto.SnapshotChunkProto.newBuilder()
            .setRequestId("first").setTermIndex(at(2, 2)).setDone(true)
            .addFileChunks(FileChunkProto.newBuilder().setFilename("sm/snapshot.2_2").setData(data).setDone(true)
                .setFileDigest(ByteString.copyFrom(MessageDigest.getInstance("MD5").digest(data.toByteArray())))))
        .build());
    await(() -> stateOfN2.value.equals("committed"));
    expectSuccess(server.appendEntries(request("n3", 2, 3, members(2, 3, FIVE)).setPreviousLog(at(2, 2)).build()));

    followers = request -> {
      if (request instanceof InstallSnapshotRequestProto) {
        InstallSnapshotRequestProto snapshot = (InstallSnapshotRequestProto) request;
        if (isFor("n4", snapshot.getServerRequest())) return n4.installSnapshot(snapshot);
      } else {
        AppendEntriesRequestProto entries = (AppendEntriesRequestProto) request;
        if (isFor("n4", entries.getServerRequest())) return n4.appendEntries(entries);
      }
      throw new IOException("The peer is cut off.");
    };
    granting = Set.of("n1", "n5");
    await(() -> stateOfN2.getLastAppliedTermIndex().getIndex() >= 3
        && stateOfN4.getLastAppliedTermIndex().getIndex() >= 3);
    if (stateOfN4.value.equals(stateOfN2.value)) return false;
    System.out.printf("HARM: after entry 3, n2 has the state \"%s\", and n4 has \"%s\"%n", stateOfN2.value, stateOfN4.value);
    return true;
  }

  /** In the control, the slow write ends before the request for a vote arrives. */
  private static boolean lateAppend(boolean isControl) throws Exception {
    append("n1", 1, 0, members(1, 0, THREE));
    stateOfN2.disk = new CompletableFuture<>();
    server.appendEntriesAsync(request("n1", 1, 0, command(1, 1, "first")).build());
    await(() -> n2.getRaftLog().getNextIndex() == 2);
    CompletableFuture<AppendEntriesReplyProto> second =
        server.appendEntriesAsync(request("n1", 1, 0, command(1, 2, "second")).build());
    if (isControl) {
      stateOfN2.disk.complete(null);
      second.get();
    }

    // n2 ignores a candidate until its leader has been silent for an election timeout.
    RequestVoteRequestProto ask = candidacyOfN3(at(1, 1));
    await(() -> server.requestVote(ask).getTerm() == 2);
    boolean hasVoted = server.requestVote(ask).getServerReply().getSuccess();
    stateOfN2.disk.complete(null);
    AppendEntriesReplyProto reply = second.get();
    if (!hasVoted || reply.getResult() != AppendEntriesReplyProto.AppendResult.SUCCESS) return false;
    System.out.println("n2 votes in term 2 for n3, whose log ends with entry 1");
    System.out.printf("n2 then acknowledges entry %d in term %d, so n1 commits it%n", reply.getMatchIndex(), reply.getTerm());
    append("n3", 2, 1, members(2, 2, THREE));
    System.out.println("HARM: n3 has replaced the committed entry 2 by one of term " + n2.getRaftLog().get(2).getTerm());
    return true;
  }

  /** n3 led term 1, and has ten entries that nobody else has. In the control, it has none. */
  private static boolean heartbeat(boolean isControl) throws Exception {
    append("n3", 1, 0, members(1, 0, THREE));
    long nextIndexOfN3 = isControl ? 1 : 11;
    AtomicInteger lost = new AtomicInteger();
    followers = message -> {
      AppendEntriesRequestProto request = (AppendEntriesRequestProto) message;
      if (!isFor("n3", request.getServerRequest())) throw new IOException("The peer is cut off.");
      if (request.getEntriesCount() > 0 || request.getPreviousLog().getTerm() > 1) {
        lost.incrementAndGet();
        throw new IOException("The request is lost.");
      }
      return AppendEntriesReplyProto.newBuilder().setTerm(request.getLeaderTerm()).setIsHearbeat(true)
          .setResult(AppendEntriesReplyProto.AppendResult.SUCCESS).setNextIndex(nextIndexOfN3).setMatchIndex(-1)
          .setServerReply(RaftRpcReplyProto.newBuilder().setRequestorId(bytes("n2")).setReplyId(bytes("n3")).setSuccess(true))
          .build();
    };
    granting = Set.of("n1");
    // A leader whose requests are all lost steps down.
    await(() -> n2.getInfo().isLeaderReady() || (lost.get() > 0 && !n2.getInfo().isLeader()));
    if (n2.getRaftLog().getLastCommittedIndex() == 0) return false;
    RaftClientReply reply = server.submitClientRequest(RaftClientRequest.newBuilder()
        .setClientId(ClientId.randomId()).setServerId(server.getId()).setGroupId(GROUP)
        .setType(RaftClientRequest.writeRequestType()).setMessage(Message.valueOf("write")).build());
    if (!reply.isSuccess()) throw new IOException("n2 has committed an entry alone, but rejected the write: " + reply);
    System.out.println("HARM: n2 acknowledged a write as entry " + reply.getLogIndex() + ", and no follower has received it");
    return true;
  }

  /** n1 leads term 2, and has committed a change to five voters. */
  private static void growToFive() throws IOException {
    append("n1", 2, 3, members(2, 1, THREE), joint(2, 2), members(2, 3, FIVE));
  }

  private static boolean winsWithTwoOfFive() throws Exception {
    granting = Set.of("n3");
    // A won election asks n3 twice: for a pre-vote and for a vote.
    await(() -> n2.getInfo().isLeader() || n2.getRaftLog().getNextIndex() > 4 || votesOfN3.get() > 4);
    if (!n2.getInfo().isLeader() && n2.getRaftLog().getNextIndex() == 4) return false;
    System.out.println("HARM: five voters are committed, and n2 became leader with the votes of n2 and n3");
    return true;
  }

  private static void append(String leader, long term, long commit, LogEntryProto... entries) throws IOException {
    expectSuccess(server.appendEntries(request(leader, term, commit, entries).build()));
  }

  private static void expectSuccess(AppendEntriesReplyProto reply) throws IOException {
    if (reply.getResult() != AppendEntriesReplyProto.AppendResult.SUCCESS) throw new IOException("n2 rejected entries: " + reply);
  }

  /** The entry before the first is of term 1. */
  private static AppendEntriesRequestProto.Builder request(String leader, long term, long commit, LogEntryProto... entries) {
    AppendEntriesRequestProto.Builder request = AppendEntriesRequestProto.newBuilder()
        .setServerRequest(from(leader)).setLeaderTerm(term).setLeaderCommit(commit).addAllEntries(List.of(entries));
    return entries[0].getIndex() == 0 ? request : request.setPreviousLog(at(1, entries[0].getIndex() - 1));
  }

  private static RequestVoteRequestProto candidacyOfN3(TermIndexProto lastEntry) {
    return RequestVoteRequestProto.newBuilder()
        .setServerRequest(from("n3")).setCandidateTerm(2).setCandidateLastEntry(lastEntry).build();
  }

  private static TermIndexProto at(long term, long index) {
    return TermIndexProto.newBuilder().setTerm(term).setIndex(index).build();
  }

  private static LogEntryProto command(long term, long index, String text) {
    return LogEntryProto.newBuilder().setTerm(term).setIndex(index)
        .setStateMachineLogEntry(StateMachineLogEntryProto.newBuilder()
            .setClientId(ClientId.randomId().toByteString()).setLogData(bytes(text))
            .setStateMachineEntry(StateMachineEntryProto.newBuilder().setStateMachineData(bytes(text))))
        .build();
  }

  private static LogEntryProto members(long term, long index, List<String> voters) {
    return LogEntryProto.newBuilder().setTerm(term).setIndex(index)
        .setConfigurationEntry(RaftConfigurationProto.newBuilder().addAllPeers(protos(voters))).build();
  }

  private static LogEntryProto joint(long term, long index) {
    LogEntryProto.Builder entry = members(term, index, FIVE).toBuilder();
    entry.getConfigurationEntryBuilder().addAllOldPeers(protos(THREE));
    return entry.build();
  }

  private static Stream<RaftPeer> peers(List<String> names) {
    return names.stream().map(name -> RaftPeer.newBuilder().setId(name).build());
  }

  private static List<RaftPeerProto> protos(List<String> names) {
    return peers(names).map(RaftPeer::getRaftPeerProto).collect(Collectors.toList());
  }

  private static RaftRpcRequestProto.Builder from(String sender) {
    return RaftRpcRequestProto.newBuilder().setRequestorId(bytes(sender)).setReplyId(bytes("n2"))
        .setRaftGroupId(RaftGroupIdProto.newBuilder().setId(GROUP.toByteString()));
  }

  private static boolean isFor(String receiver, RaftRpcRequestProto request) {
    return request.getReplyId().equals(bytes(receiver));
  }

  private static ByteString bytes(String text) {
    return ByteString.copyFromUtf8(text);
  }

  private static void await(Callable<Boolean> condition) throws Exception {
    for (int tries = 0; !condition.call(); tries++) {
      if (tries == 12_000) throw new IOException("The next step did not happen within two minutes.");
      Thread.sleep(10);
    }
  }

  private static RaftServer start(String name, List<String> voters, Register state) throws IOException {
    RaftProperties properties = new RaftProperties();
    properties.set("raft.rpc.type", Peers.class.getName());
    RaftServerConfigKeys.setStorageDir(properties, List.of(storage.resolve(name).toFile()));
    // With the default of 150 ms, a leader steps down on a busy machine.
    RaftServerConfigKeys.Rpc.setTimeoutMin(properties, TimeDuration.ONE_SECOND);
    RaftServerConfigKeys.Rpc.setTimeoutMax(properties, TimeDuration.ONE_SECOND.multiply(2));
    RaftServer started = RaftServer.newBuilder().setServerId(RaftPeerId.valueOf(name)).setProperties(properties)
        .setGroup(RaftGroup.valueOf(GROUP, peers(voters).collect(Collectors.toList())))
        .setStateMachine(state).setOption(RaftStorage.StartupOption.FORMAT).build();
    started.start();
    return started;
  }

  private static RequestVoteReplyProto vote(RequestVoteRequestProto request) throws IOException {
    ByteString peer = request.getServerRequest().getReplyId();
    boolean isOfN2 = request.getServerRequest().getRequestorId().equals(bytes("n2"));
    if (!isOfN2 || !granting.contains(peer.toStringUtf8())) throw new IOException("The peer is cut off.");
    if (peer.equals(bytes("n3"))) votesOfN3.incrementAndGet();
    return RequestVoteReplyProto.newBuilder().setTerm(request.getCandidateTerm())
        .setServerReply(RaftRpcReplyProto.newBuilder().setRequestorId(bytes("n2")).setReplyId(peer).setSuccess(true))
        .build();
  }

  /** The RPC of a real server. It opens no socket. */
  public static final class Peers implements RpcType, ServerFactory {
    @Override public String name() { return Peers.class.getName(); }
    @Override public RpcType getRpcType() { return this; }
    @Override public RpcFactory newFactory(Parameters parameters) { return this; }

    @Override
    public RaftServerRpc newRaftServerRpc(RaftServer owner) {
      Class<?>[] types = {RaftServerRpc.class};
      return (RaftServerRpc) Proxy.newProxyInstance(Peers.class.getClassLoader(), types, (proxy, method, args) -> {
        switch (method.getName()) {
          case "getRpcType": return this;
          case "requestVote": return vote((RequestVoteRequestProto) args[0]);
          case "appendEntries":
          case "installSnapshot": return followers.answer(args[0]);
          default: return method.getReturnType() == InetSocketAddress.class ? new InetSocketAddress(0) : null;
        }
      });
    }
  }
}
