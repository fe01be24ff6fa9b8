import java.io.IOException;
import java.lang.reflect.Proxy;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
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
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.util.FileUtils;

/**
 * Uses only the public API of Ratis. One real server, n2, runs, and this program plays its peers.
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
  /** The peers that grant each vote. All other calls of n2 fail. */
  private static volatile Set<String> granting = Set.of();
  private static RaftServer server;
  private static RaftServer.Division n2;

  public static void main(String[] args) throws Exception {
    Path storage = Files.createTempDirectory("ratis-findings");
    int exitCode = 2;
    try {
      start(storage);
      exitCode = run(args.length > 0 ? args[0] : "", List.of(args).contains("control")) ? 1 : 0;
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
      default: throw new IllegalArgumentException("Name late-snapshot, members-forgotten or joint-phase.");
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
              .setTermIndex(TermIndexProto.newBuilder().setTerm(1).setIndex(0)).setDone(true))
          .build());
      System.out.println("n2 answers the snapshot of term 1 with " + reply.getResult());
    }
    return winsWithTwoOfFive();
  }

  /** In the control, n2 has no entry to replace. */
  private static boolean membersForgotten(boolean isControl) throws Exception {
    LogEntryProto command = LogEntryProto.newBuilder().setTerm(1).setIndex(1)
        .setStateMachineLogEntry(StateMachineLogEntryProto.newBuilder()
            .setClientId(ClientId.randomId().toByteString()).setLogData(bytes("command")))
        .build();
    if (isControl) append("n1", 1, -1, members(1, 0, THREE));
    else append("n1", 1, -1, members(1, 0, THREE), command);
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
    AppendEntriesRequestProto.Builder request = AppendEntriesRequestProto.newBuilder()
        .setServerRequest(from(leader)).setLeaderTerm(term).setLeaderCommit(commit).addAllEntries(List.of(entries));
    if (entries[0].getIndex() == 1) request.setPreviousLog(TermIndexProto.newBuilder().setTerm(1).setIndex(0));
    AppendEntriesReplyProto.AppendResult result = server.appendEntries(request.build()).getResult();
    if (result != AppendEntriesReplyProto.AppendResult.SUCCESS) throw new IOException("n2 refused entries: " + result);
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

  private static ByteString bytes(String text) {
    return ByteString.copyFromUtf8(text);
  }

  private static void await(Callable<Boolean> condition) throws Exception {
    for (int tries = 0; !condition.call(); tries++) {
      if (tries == 12_000) throw new IOException("n2 did not campaign as expected within two minutes.");
      Thread.sleep(10);
    }
  }

  private static void start(Path storage) throws IOException {
    RaftProperties properties = new RaftProperties();
    properties.set("raft.rpc.type", Peers.class.getName());
    RaftServerConfigKeys.setStorageDir(properties, List.of(storage.toFile()));
    server = RaftServer.newBuilder().setServerId(RaftPeerId.valueOf("n2")).setProperties(properties)
        .setGroup(RaftGroup.valueOf(GROUP, peers(THREE).collect(Collectors.toList())))
        .setStateMachine(new BaseStateMachine()).setOption(RaftStorage.StartupOption.FORMAT).build();
    server.start();
    n2 = server.getDivision(GROUP);
  }

  private static RequestVoteReplyProto vote(RequestVoteRequestProto request) throws IOException {
    ByteString peer = request.getServerRequest().getReplyId();
    if (!granting.contains(peer.toStringUtf8())) throw new IOException("The peer is cut off.");
    if (peer.equals(bytes("n3"))) votesOfN3.incrementAndGet();
    return RequestVoteReplyProto.newBuilder().setTerm(request.getCandidateTerm())
        .setServerReply(RaftRpcReplyProto.newBuilder().setRequestorId(bytes("n2")).setReplyId(peer).setSuccess(true))
        .build();
  }

  /** The RPC of n2. It opens no socket. */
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
          case "appendEntries": throw new IOException("The peer is cut off.");
          default: return method.getReturnType() == InetSocketAddress.class ? new InetSocketAddress(0) : null;
        }
      });
    }
  }
}
