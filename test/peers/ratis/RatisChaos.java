import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.Collectors;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.protocol.*;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.server.storage.RaftStorage.StartupOption;
import org.apache.ratis.util.FileUtils;
import org.apache.ratis.util.SizeInBytes;

/** The chaos test of loggers/java.md. Its arguments go to the check, such as `--expect known.txt`. */
public final class RatisChaos {
  /** A removed server shuts itself down, and may then block a call for ever. */
  static final ExecutorService CLIENTS = Executors.newCachedThreadPool();
  private static final long REQUEST_TIMEOUT_MS = 1000;

  public static void main(String[] args) throws Exception {
    var storage = Files.createTempDirectory("ratis");
    int status = 0;
    try {
      test(storage, args);
    } catch (AssertionError error) {
      System.out.println(error.getMessage());
      status = 1;
    }
    FileUtils.deleteFully(storage);
    // Threads of Ratis would keep the JVM alive.
    System.exit(status);
  }

  /** With the defaults, a short test would never send a snapshot, and a read may be stale. */
  static RaftProperties createProperties() {
    var properties = new RaftProperties();
    RaftServerConfigKeys.Read.setOption(properties, RaftServerConfigKeys.Read.Option.LINEARIZABLE);
    RaftServerConfigKeys.Log.setPurgeUptoSnapshotIndex(properties, true);
    RaftServerConfigKeys.Log.setPurgeGap(properties, 1);
    RaftServerConfigKeys.Log.setSegmentSizeMax(properties, SizeInBytes.valueOf(512));
    RaftServerConfigKeys.Log.setPreallocatedSize(properties, SizeInBytes.valueOf(512));
    return properties;
  }

  /** Gives a server the request of a step, and reports how it has ended. */
  static void ask(RaftChaos.Run run, RaftServer server, RaftGroupId id, RaftChaos.Step step) {
    CompletableFuture<RaftClientReply> result;
    try {
      result = submit(server, id, step);
    } catch (IOException error) {
      result = CompletableFuture.failedFuture(error);
    }
    if (step.command.isEmpty()) return;
    boolean hasState = step.kind.equals("read") || step.kind.equals("inspect");
    result.whenComplete((reply, error) -> {
      if (error != null) run.unknown(step.command);
      else if (reply.isSuccess() && hasState) run.answered(step.command, reply.getMessage().getContent().toStringUtf8().lines().toList());
      else if (reply.isSuccess()) run.answered(step.command);
      // A NotLeaderException says less: a leader that steps down gives it for entries that may still commit.
      else if (reply.getLeaderNotReadyException() != null || reply.getLeaderSteppingDownException() != null) run.refused(step.command);
      else run.unknown(step.command);
    });
  }

  static CompletableFuture<RaftClientReply> submit(RaftServer server, RaftGroupId id, RaftChaos.Step step) throws IOException {
    ClientId client = ClientId.randomId();
    var request = RaftClientRequest.newBuilder().setClientId(client).setServerId(server.getId()).setGroupId(id)
        .setMessage(Message.valueOf(step.command));
    switch (step.kind) {
      case "propose":
        return server.submitClientRequestAsync(request.setType(RaftClientRequest.writeRequestType()).build());
      case "read":
        return server.submitClientRequestAsync(request.setType(RaftClientRequest.readRequestType()).build());
      case "inspect":
        return server.submitClientRequestAsync(request.setType(RaftClientRequest.staleReadRequestType(0)).build());
      case "compact":
        return server.snapshotManagementAsync(SnapshotManagementRequest.newCreate(client, server.getId(), id, 0, REQUEST_TIMEOUT_MS, 1));
      case "transfer":
        return server.transferLeadershipAsync(
            new TransferLeadershipRequest(client, server.getId(), id, 0, RaftPeerId.valueOf(step.member), REQUEST_TIMEOUT_MS));
      default:
        var peer = RaftPeer.newBuilder().setId(step.member).build();
        var voters = new ArrayList<>(server.getDivision(id).getRaftConf().getCurrentPeers());
        voters.remove(peer);
        if (step.kind.equals("add")) voters.add(peer);
        return server.setConfigurationAsync(new SetConfigurationRequest(client, server.getId(), id, 0, voters));
    }
  }

  static void test(Path storage, String... arguments) throws Exception {
var chaos = new RaftChaos(RaftChaos.Links.UNORDERED, 300).together(3).header(RatisNetwork.HEADER).check(arguments);
chaos.offers("read", "inspect", "compact", "members", "transfer", "unplug", "alone").test(run -> {
  var peers = run.voters.stream().map(id -> RaftPeer.newBuilder().setId(id).build());
  var group = RaftGroup.valueOf(RaftGroupId.randomId(), peers.collect(Collectors.toList()));
  var properties = createProperties();
  var folder = Files.createTempDirectory(storage, "run");
  var servers = new HashMap<String, RaftServer>();
  try (var network = new RatisNetwork(properties, group, run.network)) {
    for (var step : run.steps()) {
      var server = servers.get(step.server);
      if (step.kind.equals("start")) {
        var own = new RaftProperties(properties);
        RaftServerConfigKeys.setStorageDir(own, List.of(folder.resolve(step.server).toFile()));
        var first = run.voters.contains(step.server) ? group : RaftGroup.valueOf(group.getGroupId());
        servers.put(step.server, RaftServer.newBuilder().setServerId(RaftPeerId.valueOf(step.server)).setGroup(first)
            .setOption(StartupOption.RECOVER).setProperties(own).setStateMachine(new CommandList(run)).build());
        servers.get(step.server).start();
      } else if (step.kind.equals("stop")) server.close();
      else if (step.kind.equals("unplug")) network.unplug(server);
      else if (step.kind.equals("wait")) Thread.sleep(30);
      else CLIENTS.submit(() -> ask(run, server, group.getGroupId(), step));
    }
  }
});
  }
}
