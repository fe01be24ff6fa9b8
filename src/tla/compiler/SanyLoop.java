import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import tla2sany.xml.XMLExporter;

/**
 * Runs SANY on one spec after another, in one warm JVM. Each line of standard input has the
 * arguments of SANY's XML exporter, separated by tabs. The output for a spec has SANY's messages
 * and the XML, and ends with the line "@!@!@ENDRUN code @!@!@".
 */
final class SanyLoop {
  public static void main(String[] args) throws Exception {
    BufferedReader input = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
    PrintStream output = System.out;
    // With two streams, the reader could not match an error to its spec.
    System.setErr(output);
    output.println("@!@!@READY @!@!@");
    for (String line = input.readLine(); line != null; line = input.readLine()) {
      int code = 0;
      System.setOut(output);
      try {
        XMLExporter.main(line.split("\t"));
      } catch (Throwable failure) {
        code = 1;
      }
      output.println("\n@!@!@ENDRUN " + code + " @!@!@");
    }
  }
}
