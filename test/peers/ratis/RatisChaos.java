import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.stream.Collectors;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.protocol.*;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.server.storage.RaftStorage.StartupOption;
import org.apache.ratis.util.FileUtils;

/** The chaos test of loggers/java.md. */
public final class RatisChaos {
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

  static void test(Path storage) throws Exception {
new RaftChaos(RaftChaos.Links.UNORDERED, 300).test(run -> {
  var peers = run.servers.stream().map(id -> RaftPeer.newBuilder().setId(id).build());
  var group = RaftGroup.valueOf(RaftGroupId.randomId(), peers.collect(Collectors.toList()));
  var properties = new RaftProperties();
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
      if (step.kind.equals("propose")) servers.get(step.server).submitClientRequestAsync(RaftClientRequest.newBuilder()
          .setClientId(ClientId.randomId()).setServerId(RaftPeerId.valueOf(step.server)).setGroupId(group.getGroupId())
          .setMessage(Message.valueOf(step.command)).setType(RaftClientRequest.writeRequestType()).build());
      if (step.kind.equals("wait")) Thread.sleep(30);
    }
  }
});
  }
}
