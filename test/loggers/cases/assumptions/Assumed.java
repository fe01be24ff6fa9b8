public final class Assumed {
  public static void main(String[] args) throws Exception {
    if (args[0].equals("reject")) RaftTrace.checkWithoutAssumptions("trace.ndjson");
    else RaftTrace.checkCertified("trace.ndjson");
  }
}
