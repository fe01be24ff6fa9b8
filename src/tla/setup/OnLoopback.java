import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.rmi.server.RMISocketFactory;

/**
 * Runs the class in the property lockstep.main, and lets it listen only on loopback. TLC's server
 * and workers use Java's RMI, which listens on every address and has no property to change that.
 */
public final class OnLoopback extends RMISocketFactory {
  @Override
  public ServerSocket createServerSocket(int port) throws IOException {
    String host = System.getProperty("java.rmi.server.hostname");
    return new ServerSocket(port, 0, InetAddress.getByName(host));
  }

  @Override
  public Socket createSocket(String host, int port) throws IOException {
    return new Socket(host, port);
  }

  public static void main(String[] args) throws Exception {
    RMISocketFactory.setSocketFactory(new OnLoopback());
    Class.forName(System.getProperty("lockstep.main"))
        .getMethod("main", String[].class)
        .invoke(null, (Object) args);
  }
}
