import java.io.File;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests of JUnit 5. runners.costly.test.ts describes them. */
class Cases {
  @RegisterExtension static Object traces = RaftTrace.eachTest();
  static RaftTrace.Wire outliving;

  static RaftTrace.Wire record(String server) {
    RaftTrace.Wire wire = RaftTrace.Wire.record(List.of(server));
    wire.restarted(server);
    return wire;
  }

  @BeforeEach
  void firstCluster() {
    record("a");
  }

  @Test
  void twoClusters() {
    outliving = record("b");
  }

  @Test
  void fails() {
    throw new AssertionError("as planned");
  }

  @AfterAll
  static void hasClosed() throws Exception {
    outliving.restarted("b");
    File[] open = new File("/proc/self/fd").listFiles();
    for (File each : open == null ? new File[0] : open) if (each.getCanonicalPath().contains("/Cases/")) return;
    System.out.println("all closed");
  }
}

class WithoutExtension {
  @Test
  void namesItsTraces() {
    RaftTrace.Wire.recordAs("/own/a name", List.of("a")).restarted("a");
    RaftTrace.recordAs("calls", List.of("a"));
  }

  @Test
  void isNamed() {
    Cases.record("a");
  }
}
