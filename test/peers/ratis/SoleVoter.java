import java.io.File;
import java.util.List;
import org.apache.ratis.client.RaftClient;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.protocol.*;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys;

/**
 * A leader removes the only other server, a LISTENER or a FOLLOWER. No message shows the entries without a
 * command that it then writes.
 */
public final class SoleVoter {
  public static void main(String[] args) {
    try {
      run(RaftPeerRole.valueOf(args[0]));
      RaftTrace.check("trace.ndjson");
      // Threads of Ratis would keep the JVM alive.
      System.exit(0);
    } catch (Exception | AssertionError error) {
      error.printStackTrace();
      System.exit(1);
    }
  }

  private static void run(RaftPeerRole role) throws Exception {
    var peers = List.of(
        RaftPeer.newBuilder().setId("n1").build(), RaftPeer.newBuilder().setId("n2").setStartupRole(role).build());
    var group = RaftGroup.valueOf(RaftGroupId.randomId(), peers);
    var properties = new RaftProperties();
    try (var network = role == RaftPeerRole.LISTENER
            ? new RatisNetwork(properties, group, "trace.ndjson", 1)
            : RatisNetwork.withChangingVoters(properties, group, "trace.ndjson", 1);
        var client = RaftClient.newBuilder().setRaftGroup(group).setProperties(properties).build()) {
      network.faults().heal();
      for (RaftPeer peer : peers) {
        var own = new RaftProperties(properties);
        RaftServerConfigKeys.setStorageDir(own, List.of(new File(peer.getId().toString())));
        RaftServer.newBuilder().setServerId(peer.getId()).setGroup(group)
            .setProperties(own).setStateMachine(new Counter()).build().start();
      }
      RaftPeerId leader = client.io().send(Message.valueOf("add")).getServerId();
      client.admin().setConfiguration(List.of(group.getPeer(leader)), List.of());
      for (int i = 0; i < 5; i++) client.io().send(Message.valueOf("add"));
    }
  }
}
