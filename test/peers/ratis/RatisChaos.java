import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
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

/** The chaos test of docs/chaos-libraries.md. */
public final class RatisChaos {
  /** A removed server shuts itself down, and may then block a call for ever. */
  static final ExecutorService CLIENTS = Executors.newCachedThreadPool();

  public static void main(String[] args) throws Exception {
    var storage = Files.createTempDirectory("ratis");
    int status = 0;
    try {
      test(storage);
    } catch (AssertionError error) {
      error.printStackTrace(System.out);
      status = 1;
    }
    FileUtils.deleteFully(storage);
    // Threads of Ratis would keep the JVM alive.
    System.exit(status);
  }

  /** With the defaults, a short test would never send a snapshot. */
  static RaftProperties withSmallLogs() {
    var properties = new RaftProperties();
    RaftServerConfigKeys.Snapshot.setAutoTriggerEnabled(properties, true);
    RaftServerConfigKeys.Snapshot.setAutoTriggerThreshold(properties, 16);
    RaftServerConfigKeys.Log.setPurgeUptoSnapshotIndex(properties, true);
    RaftServerConfigKeys.Log.setPurgeGap(properties, 1);
    RaftServerConfigKeys.Log.setSegmentSizeMax(properties, SizeInBytes.valueOf(512));
    RaftServerConfigKeys.Log.setPreallocatedSize(properties, SizeInBytes.valueOf(512));
    return properties;
  }

  static void propose(RaftServer server, RaftGroup group, String command) {
    CLIENTS.submit(() -> server.submitClientRequestAsync(RaftClientRequest.newBuilder()
        .setClientId(ClientId.randomId()).setServerId(server.getId()).setGroupId(group.getGroupId())
        .setMessage(Message.valueOf(command)).setType(RaftClientRequest.writeRequestType()).build()));
  }

  static void setVoter(RaftServer server, RaftGroup group, String member, boolean votes) {
    CLIENTS.submit(() -> {
      var peer = group.getPeer(RaftPeerId.valueOf(member));
      var voters = new ArrayList<>(server.getDivision(group.getGroupId()).getRaftConf().getCurrentPeers());
      voters.remove(peer);
      if (votes) voters.add(peer);
      return server.setConfigurationAsync(new SetConfigurationRequest(ClientId.randomId(), server.getId(), group.getGroupId(), 0, voters));
    });
  }

  static void test(Path storage) throws Exception {
new RaftChaos(RaftChaos.Links.UNORDERED, 300).offers("members").test(run -> {
  var peers = run.servers.stream().map(id -> RaftPeer.newBuilder().setId(id).build());
  var group = RaftGroup.valueOf(RaftGroupId.randomId(), peers.collect(Collectors.toList()));
  var properties = withSmallLogs();
  var servers = new HashMap<String, RaftServer>();
  try (var network = new RatisNetwork(properties, group, run.network)) {
    for (var step : run.steps()) {
      if (step.kind.equals("start")) {
        var own = new RaftProperties(properties);
        RaftServerConfigKeys.setStorageDir(own, List.of(storage.resolve(run.seed + step.server).toFile()));
        servers.put(step.server, RaftServer.newBuilder().setServerId(RaftPeerId.valueOf(step.server)).setGroup(group)
            .setOption(StartupOption.RECOVER).setProperties(own).setStateMachine(new Counter()).build());
        servers.get(step.server).start();
      }
      if (step.kind.equals("stop")) servers.get(step.server).close();
      if (step.kind.equals("propose")) propose(servers.get(step.server), group, step.command);
      if (!step.member.isEmpty()) setVoter(servers.get(step.server), group, step.member, step.kind.equals("add"));
      if (step.kind.equals("wait")) Thread.sleep(30);
    }
  }
});
  }
}
