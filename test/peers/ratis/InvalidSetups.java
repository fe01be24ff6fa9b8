import java.util.List;
import java.util.concurrent.Callable;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.protocol.*;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys;

/** Prints the error for each set-up that is invalid for a RatisNetwork. */
public final class InvalidSetups {
  public static void main(String[] args) throws Exception {
    RaftPeer peer = RaftPeer.newBuilder().setId("n1").build();
    RaftGroup group = RaftGroup.valueOf(RaftGroupId.randomId(), List.of(peer));
    RaftProperties properties = new RaftProperties();
    Callable<RaftServer> build = () -> RaftServer.newBuilder().setServerId(peer.getId()).setGroup(group)
        .setProperties(properties).setStateMachine(new Counter()).build();
    try (RatisNetwork network = new RatisNetwork(properties, group, "trace.ndjson", 1)) {
      RaftServerConfigKeys.Log.Appender.setInstallSnapshotEnabled(properties, false);
      printError(build);
    }
    printError(build);
    System.exit(0);
  }

  private static void printError(Callable<?> action) {
    try {
      action.call();
    } catch (Exception error) {
      System.out.println(error.getMessage());
    }
  }
}
