import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;

/** Prints plan.tsv with the answers of the plan in Java, and then how chaos tests without a Raft end. */
public final class ChaosCases {
  public static void main(String[] args) throws Exception {
    printTable();
    printFailure(ChaosCases::idle);
    printFailure(run -> {});
    printFailure(run -> {
      FaultyNetwork.Endpoint server = run.network.start("n1");
      AtomicInteger number = new AtomicInteger();
      run.steps().forEach(step -> server.applied(number.incrementAndGet(), "c"));
    });
    printFailure(run -> {
      Thread thread = new Thread(() -> System.out.print(run.seed == 2 ? 1 / (run.seed - 2) : ""));
      thread.start();
      thread.join();
      idle(run);
    });
    for (RaftChaos.Links links : RaftChaos.Links.values()) {
      Set<String> seen = new ConcurrentSkipListSet<>();
      new RaftChaos(links, 10).runs(3).test(run -> send(run, seen));
      System.out.println(links + " " + seen);
    }
  }

  private static void idle(RaftChaos.Run run) {
    run.steps().forEach(step -> {});
  }

  private static void printFailure(RaftChaos.Play play) throws Exception {
    try {
      new RaftChaos(RaftChaos.Links.UNORDERED, 10).runs(2).test(play);
    } catch (AssertionError error) {
      System.out.println(error.getMessage());
    }
  }

  /** n1 writes and then sends to n2, in each wait. */
  private static void send(RaftChaos.Run run, Set<String> seen) {
    FaultyNetwork.Endpoint sender = null;
    AtomicInteger last = new AtomicInteger();
    int count = 0;
    for (RaftChaos.Step step : run.steps()) {
      FaultyNetwork.Endpoint started = step.kind.equals("start") ? run.network.start(step.server) : null;
      if (started != null && step.server.equals("n1")) sender = started;
      if (!step.kind.equals("wait")) continue;
      int number = ++count;
      try {
        run.beforeWrite("n1", false);
        sender.send("n2", Map.of("type", "Ping"), () -> seen.add(last.getAndSet(number) < number ? "arrives" : "outOfOrder"));
      } catch (RaftChaos.WriteFailed error) {
        seen.add("crash");
        sender.send("n2", Map.of("type", "Ping"), () -> seen.add("sentAfterCrash"));
      }
      sender.applied(number, "c");
      java.util.concurrent.locks.LockSupport.parkNanos(100_000);
    }
  }

  /** table.ts explains the inputs. */
  private static void printTable() throws Exception {
    List<String> log = new ArrayList<>();
    RaftChaos.Plan plan = null;
    for (String line : Files.readAllLines(Path.of("plan.tsv"))) {
      String input = line.split("\t")[0];
      String[] words = input.split(" ");
      if (words[0].equals("plan")) {
        List<String> names = List.of("a", "b", "c", "d", "e"), offers = List.of(words[3].split(","));
        plan = new RaftChaos.Plan(Integer.parseInt(words[1]), names, words[2].equals("ordered"), offers, log::add);
      }
      log.add(0, answer(plan, words));
      System.out.print(input + "\t" + String.join("; ", log) + "\n");
      log.clear();
    }
  }

  private static String answer(RaftChaos.Plan plan, String[] words) {
    int size = plan.names.size();
    List<String> parts = new ArrayList<>();
    if (words[0].equals("waits")) {
      int end = plan.now + Integer.parseInt(words[1]);
      while (plan.now < end && plan.next() != null) continue;
      return String.valueOf(plan.now);
    }
    if (words[0].equals("delays")) {
      for (int link = 0; link < size * size; link++) {
        List<Integer> delays = plan.chooseDelays(link / size, link % size);
        parts.add(delays.isEmpty() ? "-" : delays.stream().map(String::valueOf).collect(Collectors.joining("+")));
      }
      return String.join(" ", parts);
    }
    if (words[0].equals("writes")) {
      for (int turn = 0; turn < 3 * size; turn++) parts.add(plan.allowsWrite(turn / 3, words[1].equals("mayFail")) ? "1" : "0");
      return String.join("", parts);
    }
    if (words[0].equals("rejections")) {
      for (int turn = 0; turn < 2 * size; turn++) parts.add(plan.allowsRejection(turn / 2) ? "1" : "0");
      return String.join("", parts);
    }
    if (words[0].equals("sent")) plan.noteSent(Integer.parseInt(words[1]), Long.parseLong(words[2]), words[3].equals("leader"));
    if (words[0].equals("applied")) plan.noteApplied(Long.parseLong(words[1]));
    return plan.hasCommitted ? "committed" : "ok";
  }
}
