public final class Assumed {
  public static void main(String[] args) throws Exception {
    RaftTrace.check("trace.ndjson");
  }
}
