import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import org.apache.ratis.RaftConfigKeys;
import org.apache.ratis.client.ClientFactory;
import org.apache.ratis.client.RaftClientRpc;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.proto.RaftProtos.*;
import org.apache.ratis.protocol.*;
import org.apache.ratis.rpc.RpcFactory;
import org.apache.ratis.rpc.RpcType;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.server.RaftServerRpc;
import org.apache.ratis.server.ServerFactory;
import org.apache.ratis.server.protocol.RaftServerAsynchronousProtocol;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.storage.RaftStorageMetadata;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.com.google.protobuf.CodedInputStream;
import org.apache.ratis.util.function.CheckedFunction;

/**
 * Runs the servers of one Apache Ratis group in one JVM, without sockets, on a {@link FaultyNetwork}.
 * It writes their messages to a trace for {@code lockstep check}.
 *
 * <pre>
 * try (RatisNetwork network = new RatisNetwork(properties, group, "trace.ndjson", seed)) {
 *   // Build your servers and clients with these properties, or with copies of them, and use them.
 * }
 * </pre>
 *
 * To restart a server, close it and build it again with the same storage. Clients get no faults.
 * Copy this file, FaultyNetwork.java and RaftTrace.java. They need Java 25 and ratis-server.
 */
public final class RatisNetwork implements AutoCloseable {
  /** The header for a chaos test. With it, the check also holds each server's disk against its messages. */
  public static final Map<String, ?> HEADER = Map.of("firstIndex", 0, "stores", List.of("term", "vote", "entries"));

  /** Ratis creates an RPC type from its class name, so the properties must say which network they mean. */
  private static final String KEY = "lockstep.network";
  private static final Map<String, RatisNetwork> OPEN = new ConcurrentHashMap<>();

  private final String key = UUID.randomUUID().toString();
  private final RaftGroupId groupId;
  private final FaultyNetwork network;
  private final boolean logsWrites;
  private final Map<String, RaftServer> running = new ConcurrentHashMap<>();
  /** The term of each snapshot that was sent, by its last index. */
  private final Map<Long, Long> snapshotTerms = new ConcurrentHashMap<>();
  /** By server: the highest last index of a snapshot that was sent to it. */
  private final Map<String, Long> snapshotEnds = new ConcurrentHashMap<>();

  /**
   * Opens the trace, and sets the RPC type in the properties. Set the timeouts before: faults scale with them.
   *
   * @param group the first members; their storage must be empty
   * @param laterServers the ids of servers that may join later
   */
  public RatisNetwork(RaftProperties properties, RaftGroup group, String path, long seed, String... laterServers) throws IOException {
    this(properties, group, path, seed, List.of(laterServers), false);
  }

  /**
   * The same for a test that removes voters. Its leader may use a change that it never has to send.
   * The header then has {@code votersChange}, which makes the check weaker.
   */
  public static RatisNetwork withChangingVoters(
      RaftProperties properties, RaftGroup group, String path, long seed, String... laterServers) throws IOException {
    return new RatisNetwork(properties, group, path, seed, List.of(laterServers), true);
  }

  private RatisNetwork(RaftProperties properties, RaftGroup group, String path, long seed, List<String> laterServers,
      boolean doVotersChange) throws IOException {
    this(properties, group, openNetwork(properties, group, path, seed, laterServers, doVotersChange), false);
  }

  /** Runs the group on a network that you have, such as that of a chaos test, and logs the writes. It sets the RPC type in the properties. */
  public RatisNetwork(RaftProperties properties, RaftGroup group, FaultyNetwork network) {
    this(properties, group, network, true);
  }

  private RatisNetwork(RaftProperties properties, RaftGroup group, FaultyNetwork network, boolean logsWrites) {
    this.network = network;
    this.logsWrites = logsWrites;
    groupId = group.getGroupId();
    network.isThreadOf = (thread, server) -> thread.getName().startsWith(server + "@" + group.getGroupId());
    RaftConfigKeys.Rpc.setType(properties, new Type());
    properties.set(KEY, key);
    OPEN.put(key, this);
  }

  private static FaultyNetwork openNetwork(RaftProperties properties, RaftGroup group, String path, long seed,
      List<String> laterServers, boolean doVotersChange) throws IOException {
    List<String> servers = new ArrayList<>();
    List<String> voters = new ArrayList<>();
    for (RaftPeer peer : group.getPeers()) {
      servers.add(peer.getId().toString());
      if (peer.getStartupRole() == RaftPeerRole.FOLLOWER) voters.add(peer.getId().toString());
    }
    servers.addAll(laterServers);
    servers.sort(null);
    voters.sort(null);
    long timeout = RaftServerConfigKeys.Rpc.timeoutMax(properties).toLong(TimeUnit.MILLISECONDS);
    Map<String, ?> header = doVotersChange ? Map.of("voters", voters, "votersChange", true) : Map.of("voters", voters);
    return new FaultyNetwork(new RaftTrace.Wire(path, servers, null, header), seed, timeout);
  }

  /** Call it first in {@code applyTransaction}, to have it checked too. With another RPC type it does nothing. */
  public static void applied(BaseStateMachine machine, TransactionContext transaction) {
    LogEntryProto entry = transaction.getLogEntry();
    findRpc(machine).ifPresent(rpc -> rpc.logApplied(entry.getIndex(), command(entry)));
  }

  /** Call it in {@code notifyTermIndexUpdated}, if one voter may lead alone. Its snapshot may end with empty entries. */
  public static void appliedEmpty(BaseStateMachine machine, long index) {
    findRpc(machine).ifPresent(rpc -> rpc.logApplied(index, null));
  }

  private static Optional<ServerRpc> findRpc(BaseStateMachine machine) {
    // A server also starts each older group that it finds in its storage.
    return machine.getServer().join().getServerRpc() instanceof ServerRpc rpc && rpc.carries(machine.getGroupId())
        ? Optional.of(rpc) : Optional.empty();
  }

  /** Closes a server as a loss of power would: its log loses the entries that Ratis has not flushed by now. */
  public void unplug(RaftServer server) throws IOException {
    RaftServer.Division division = server.getDivision(groupId);
    long flushed = division.getRaftLog().getFlushIndex();
    server.close();
    Path folder = division.getRaftStorage().getStorageDir().getCurrentDir().toPath();
    // Ratis flushes a segment before it opens the next one.
    try (DirectoryStream<Path> open = Files.newDirectoryStream(folder, "log_inprogress_*")) {
      for (Path segment : open) cutAfter(flushed, segment);
    }
  }

  /** A segment has a header of 8 bytes. Each entry has its size before it, and a checksum of 4 bytes after it. */
  private static void cutAfter(long index, Path segment) throws IOException {
    byte[] bytes = Files.readAllBytes(segment);
    CodedInputStream input = CodedInputStream.newInstance(bytes);
    input.skipRawBytes(Math.min(8, bytes.length));
    int end = input.getTotalBytesRead();
    // Ratis fills the rest of the file with zeros.
    while (end < bytes.length && bytes[end] != 0 && LogEntryProto.parseFrom(input.readByteArray()).getIndex() <= index) {
      input.skipRawBytes(4);
      end = input.getTotalBytesRead();
    }
    try (FileChannel file = FileChannel.open(segment, StandardOpenOption.WRITE)) {
      file.truncate(end);
    }
  }

  /** The network that makes the faults. A test can end them there. */
  public FaultyNetwork faults() {
    return network;
  }

  /** Ends the trace. The servers can no longer reach each other. */
  @Override
  public void close() throws IOException {
    OPEN.remove(key);
    network.close();
  }

  /** The RPC type. Only Ratis calls it. */
  public static final class Type implements RpcType, ServerFactory, ClientFactory {
    @Override public String name() { return Type.class.getName(); }
    @Override public RpcType getRpcType() { return this; }
    @Override public RpcFactory newFactory(Parameters parameters) { return this; }
    @Override public RaftServerRpc newRaftServerRpc(RaftServer server) { return networkOf(server.getProperties()).new ServerRpc(server); }
    @Override public RaftClientRpc newRaftClientRpc(ClientId id, RaftProperties properties) { return networkOf(properties).new ClientRpc(); }

    private static RatisNetwork networkOf(RaftProperties properties) {
      RatisNetwork network = OPEN.get(properties.get(KEY, ""));
      if (network == null) throw new IllegalStateException("The RatisNetwork of these properties is closed. Open a new one with them.");
      return network;
    }
  }

  private RaftServer server(String id) throws IOException {
    RaftServer server = running.get(id);
    if (server == null) throw new IOException(id + " is not running.");
    return server;
  }

  /** Calls a handler. Ratis answers an error in one of its own threads by closing the server, and only logs it. */
  private <R> R handle(String id, CheckedFunction<RaftServer, R, IOException> handler) throws IOException {
    RaftServer server = server(id);
    try {
      R reply = handler.apply(server);
      ((ServerRpc) server.getServerRpc()).logWrites();
      return reply;
    } catch (IOException | RuntimeException error) {
      RaftServer.Division division = server.getDivision(groupId);
      if (division.getInfo().isAlive()) throw error;
      // Ratis also shuts down a candidate that is only among the old voters of a joint phase.
      boolean isMember = division.getRaftConf().getCurrentPeers().contains(division.getPeer());
      if (!isMember || ((ServerRpc) server.getServerRpc()).isRemoved) throw new IOException(id + " was removed, and has shut down.");
      throw new IllegalStateException(id + " has shut itself down. The log of Ratis has the error.", error);
    }
  }

  /**
   * Ratis has no hook behind a flush. So this logs what has become durable before each message and each applied
   * command. One line may then hold several writes, and the check does not see the disk between them.
   */
  private static final class LoggedDisk {
    /** By index: the term of each entry that the lines show. */
    private final TreeMap<Long, Long> terms = new TreeMap<>();
    private RaftStorageMetadata ballot;
    /** A snapshot has the entries before this index. */
    private long start;

    synchronized void catchUp(RaftLog log, FaultyNetwork.Endpoint endpoint) throws IOException {
      long flushed = log.getFlushIndex();
      List<LogEntryProto> added = new ArrayList<>();
      long kept = flushed;
      for (TermIndex own; kept >= start && (own = log.getTermIndex(kept)) != null && own.getTerm() != terms.getOrDefault(kept, -1L); kept--) {
        added.addFirst(Optional.ofNullable(log.get(kept)).orElseThrow(() -> new IOException("The log has just been truncated.")));
      }
      // Both come after the entries, because a purge or a new term may come in between.
      long newStart = Math.max(log.getStartIndex(), log.getSnapshotIndex() + 1);
      RaftStorageMetadata newBallot = log.loadMetadata();

      List<RaftTrace.Change> changes = new ArrayList<>();
      if (!newBallot.equals(ballot)) changes.addAll(List.of(RaftTrace.Change.term(newBallot.getTerm()), RaftTrace.Change.vote(newBallot.getVotedFor())));
      if (newStart > start) changes.add(RaftTrace.Change.deleteTo(newStart - 1));
      // An earlier incarnation may have logged entries that the disk has lost.
      if (ballot == null || terms.higherKey(kept) != null) changes.add(RaftTrace.Change.deleteFrom(kept + 1));
      ballot = newBallot;
      start = Math.max(start, newStart);
      terms.headMap(start).clear();
      terms.tailMap(kept, false).clear();
      for (LogEntryProto entry : added) {
        terms.put(entry.getIndex(), entry.getTerm());
        changes.add(describe(entry));
      }
      if (!changes.isEmpty()) endpoint.stored(changes.toArray(RaftTrace.Change[]::new));
    }

    private static RaftTrace.Change describe(LogEntryProto entry) {
      RaftTrace.Change change = RaftTrace.Change.entries(entry.getIndex(), entry.getTerm());
      if (!entry.hasConfigurationEntry()) return change;
      RaftConfigurationProto members = entry.getConfigurationEntry();
      List<String> voters = ids(members.getPeersList());
      return members.getOldPeersCount() > 0 ? change.withVoters(ids(members.getOldPeersList()), voters) : change.withVoters(voters);
    }
  }

  private final class ServerRpc implements RaftServerRpc, RaftServerAsynchronousProtocol {
    private final RaftServer self;
    private final LoggedDisk disk = new LoggedDisk();
    private FaultyNetwork.Endpoint endpoint;
    /** The last index that it has logged as applied. Only the thread of the state machine uses it. */
    private long lastApplied = -1;
    /** Whether a leader has told it to shut down, or it has removed itself. Its configuration may still have it. */
    private volatile boolean isRemoved;

    ServerRpc(RaftServer self) {
      // The trace would lack the snapshots, so the check would accuse a correct follower.
      if (!RaftServerConfigKeys.Log.Appender.installSnapshotEnabled(self.getProperties())) {
        throw new IllegalArgumentException("A RatisNetwork must carry the snapshots. Set "
            + RaftServerConfigKeys.Log.Appender.INSTALL_SNAPSHOT_ENABLED_KEY + " to true.");
      }
      this.self = self;
    }

    boolean carries(RaftGroupId group) {
      return groupId.equals(group);
    }

    /** A server has no id yet when it creates its RPC, and it may apply entries before it starts that. */
    synchronized FaultyNetwork.Endpoint endpoint() {
      if (endpoint == null) endpoint = network.start(self.getId());
      return endpoint;
    }

    /** @throws IOException if the log cannot be read. The message that would follow must then be lost. */
    void logWrites() throws IOException {
      try {
        if (logsWrites) disk.catchUp(self.getDivision(groupId).getRaftLog(), endpoint());
      } catch (IllegalArgumentException | IllegalStateException closed) {
        throw new IOException("The log of " + self.getId() + " is not open.", closed);
      }
    }

    private <R> R call(String to, Map<String, Object> request, CheckedFunction<RaftServer, R, IOException> handler,
        Function<R, Map<String, Object>> describe) throws IOException {
      logWrites();
      return endpoint().call(to, request, () -> handle(to, handler), describe::apply);
    }

    /** @param command null for an entry that has none */
    void logApplied(long index, String command) {
      try {
        logWrites();
        // A change of the voters is logged as its whole entry, because no message may have it.
        for (LogEntryProto empty : listEmptyBefore(command == null ? index + 1 : index))
          endpoint().applied(empty.getIndex(), empty.hasConfigurationEntry() ? entry(empty) : null);
      } catch (IOException error) {
        // The server is closing. The check then names the entries that no line shows.
      }
      if (command != null) endpoint().applied(index, command);
      lastApplied = index;
    }

    /**
     * The entries without a command that come just before this index. Ratis gives a state machine
     * no such entry. If its leader is alone, no message shows it either, and it would look like a skipped command.
     */
    private List<LogEntryProto> listEmptyBefore(long index) throws IOException {
      List<LogEntryProto> entries = new ArrayList<>();
      RaftLog log = self.getDivision(groupId).getRaftLog();
      // Below a received snapshot, the log may have entries that were never committed.
      long passed = Math.max(lastApplied, snapshotEnds.getOrDefault(self.getId().toString(), -1L));
      for (long first = index; first > Math.max(log.getStartIndex(), passed + 1); first--) {
        LogEntryProto before = log.get(first - 1);
        if (before == null || before.hasStateMachineLogEntry()) break;
        entries.addFirst(before);
      }
      return entries;
    }

    @Override
    public void start() {
      endpoint();
      running.put(self.getId().toString(), self);
    }

    @Override
    public synchronized void close() {
      if (endpoint != null) endpoint.cutOff();
      running.remove(self.getId().toString(), self);
    }

    @Override
    public RequestVoteReplyProto requestVote(RequestVoteRequestProto request) throws IOException {
      String to = receiver(request.getServerRequest());
      Map<String, Object> logged = Map.of(
          "type", "RequestVoteRequest",
          "term", request.getCandidateTerm(),
          "preVote", request.getPreVote(),
          "lastLogIndex", request.hasCandidateLastEntry() ? request.getCandidateLastEntry().getIndex() : -1,
          "lastLogTerm", request.getCandidateLastEntry().getTerm());
      RequestVoteReplyProto vote = call(to, logged, server -> server.requestVote(request),
          reply -> Map.of("type", "RequestVoteResponse", "term", reply.getTerm(), "voteGranted", reply.getServerReply().getSuccess()));
      if (vote.getShouldShutdown()) isRemoved = true;
      return vote;
    }

    @Override
    public AppendEntriesReplyProto appendEntries(AppendEntriesRequestProto request) throws IOException {
      String to = receiver(request.getServerRequest());
      TermIndexProto previous = previousOf(request);
      for (LogEntryProto entry : request.getEntriesList()) {
        if (entry.hasConfigurationEntry() && !ids(entry.getConfigurationEntry().getPeersList()).contains(self.getId().toString())) isRemoved = true;
      }
      Map<String, Object> logged = Map.of(
          "type", "AppendEntriesRequest",
          "term", request.getLeaderTerm(),
          "prevLogIndex", previous.getIndex(),
          "prevLogTerm", previous.getTerm(),
          "entries", request.getEntriesList().stream().map(RatisNetwork::entry).toList(),
          "leaderCommit", request.getLeaderCommit());
      return call(to, logged, server -> server.appendEntries(request),
          reply -> Map.of("type", "AppendEntriesResponse", "term", reply.getTerm(), "success", reply.getServerReply().getSuccess()));
    }

    @Override
    public InstallSnapshotReplyProto installSnapshot(InstallSnapshotRequestProto request) throws IOException {
      String to = receiver(request.getServerRequest());
      TermIndexProto last = request.getSnapshotChunk().getTermIndex();
      snapshotTerms.put(last.getIndex(), last.getTerm());
      snapshotEnds.merge(to, last.getIndex(), Math::max);
      Map<String, Object> logged = Map.of(
          "type", "InstallSnapshotRequest",
          "term", request.getLeaderTerm(),
          "lastIncludedIndex", last.getIndex(),
          "lastIncludedTerm", last.getTerm(),
          "done", request.getSnapshotChunk().getDone());
      return call(to, logged, server -> server.installSnapshot(request),
          reply -> Map.of("type", "InstallSnapshotResponse", "term", reply.getTerm(), "success", reply.getServerReply().getSuccess(),
              "result", reply.getResult().name()));
    }

    @Override
    public StartLeaderElectionReplyProto startLeaderElection(StartLeaderElectionRequestProto request) throws IOException {
      String to = receiver(request.getServerRequest());
      return call(to, Map.of("type", "TimeoutNowRequest"), server -> server.startLeaderElection(request),
          reply -> Map.of("type", "TimeoutNowResponse"));
    }

    /** A wire trace has no message for a follower's read, so it gets no faults. */
    @Override
    public CompletableFuture<ReadIndexReplyProto> readIndexAsync(ReadIndexRequestProto request) throws IOException {
      return server(receiver(request.getServerRequest())).readIndexAsync(request);
    }

    @Override
    public CompletableFuture<AppendEntriesReplyProto> appendEntriesAsync(AppendEntriesRequestProto request) throws IOException {
      return CompletableFuture.completedFuture(appendEntries(request));
    }

    @Override public RaftServerAsynchronousProtocol async() { return this; }
    @Override public RpcType getRpcType() { return new Type(); }
    @Override public InetSocketAddress getInetSocketAddress() { return null; }
    @Override public void addRaftPeers(Collection<RaftPeer> peers) {}
    @Override public void handleException(RaftPeerId server, Exception error, boolean reconnect) {}
  }

  /** The terms and indexes of two groups would look like faults of one. */
  private String receiver(RaftRpcRequestProto request) throws IOException {
    if (groupId.toByteString().equals(request.getRaftGroupId().getId())) return request.getReplyId().toStringUtf8();
    throw new IOException("This RatisNetwork carries only " + groupId + ". Give each group its own servers and network.");
  }

  /** Ratis names no previous entry at the start of the log, and behind a snapshot whose last entry it has purged. */
  private TermIndexProto previousOf(AppendEntriesRequestProto request) throws IOException {
    if (request.hasPreviousLog()) return request.getPreviousLog();
    long index = request.getEntriesCount() == 0 ? -1 : request.getEntries(0).getIndex() - 1;
    Long term = index < 0 ? Long.valueOf(0) : snapshotTerms.get(index);
    // A network may lose any message, so it loses one that it cannot log truly.
    if (term == null) throw new IOException("The term of entry " + index + " is unknown.");
    return TermIndexProto.newBuilder().setIndex(index).setTerm(term).build();
  }

  private static Map<String, Object> entry(LogEntryProto entry) {
    Map<String, Object> fields = new HashMap<>();
    fields.put("term", entry.getTerm());
    if (entry.hasConfigurationEntry()) fields.put("configuration", configuration(entry.getConfigurationEntry()));
    fields.put("command", entry.hasStateMachineLogEntry() ? command(entry) : null);
    return fields;
  }

  /** The client's id and call tell two commands with the same data apart. */
  private static String command(LogEntryProto entry) {
    StateMachineLogEntryProto command = entry.getStateMachineLogEntry();
    ByteString data = command.getLogData();
    String text = data.isValidUtf8() ? data.toStringUtf8() : "base64 " + Base64.getEncoder().encodeToString(data.toByteArray());
    return text + " (" + ClientId.valueOf(command.getClientId()) + ", call " + command.getCallId() + ")";
  }

  private static Map<String, Object> configuration(RaftConfigurationProto members) {
    Map<String, Object> fields = new HashMap<>();
    boolean isJoint = members.getOldPeersCount() > 0;
    fields.put("voters", ids(isJoint ? members.getOldPeersList() : members.getPeersList()));
    if (isJoint) fields.put("newVoters", ids(members.getPeersList()));
    if (members.getListenersCount() > 0) fields.put("learners", ids(members.getListenersList()));
    return fields;
  }

  private static List<String> ids(List<RaftPeerProto> peers) {
    return peers.stream().map(peer -> peer.getId().toStringUtf8()).sorted().toList();
  }

  private final class ClientRpc implements RaftClientRpc {
    @Override
    public RaftClientReply sendRequest(RaftClientRequest request) throws IOException {
      // The default client retries without a pause, and would take a whole core while there is no leader.
      LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(5));
      RaftServer server = server(request.getServerId().toString());
      return switch (request) {
        case SetConfigurationRequest each -> server.setConfiguration(each);
        case TransferLeadershipRequest each -> server.transferLeadership(each);
        case SnapshotManagementRequest each -> server.snapshotManagement(each);
        case GroupManagementRequest each -> server.groupManagement(each);
        case GroupListRequest each -> server.getGroupList(each);
        case GroupInfoRequest each -> server.getGroupInfo(each);
        case LeaderElectionManagementRequest each -> server.leaderElectionManagement(each);
        default -> server.submitClientRequest(request);
      };
    }

    @Override
    public CompletableFuture<RaftClientReply> sendRequestAsync(RaftClientRequest request) {
      try {
        return server(request.getServerId().toString()).submitClientRequestAsync(request);
      } catch (IOException error) {
        return CompletableFuture.failedFuture(error);
      }
    }

    @Override
    public CompletableFuture<RaftClientReply> sendRequestAsyncUnordered(RaftClientRequest request) {
      return sendRequestAsync(request);
    }

    /** So that the client tries another server. */
    @Override public boolean shouldReconnect(Throwable error) { return true; }
    @Override public void addRaftPeers(Collection<RaftPeer> peers) {}
    @Override public void close() {}
  }
}
