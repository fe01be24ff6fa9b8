import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;

/** Calls from n1 to n2 on an ordered link, with no Raft. It prints what has happened to them. */
public final class Callbacks {
  private final Map<String, FaultyNetwork.Endpoint> ends = new ConcurrentHashMap<>();
  private final AtomicInteger answered = new AtomicInteger(), failed = new AtomicInteger(), fetched = new AtomicInteger();
  private final AtomicInteger overtaken = new AtomicInteger(), wrong = new AtomicInteger();
  private final List<CompletableFuture<?>> calls = new ArrayList<>();
  private int latest;
  private Runnable replyToLast = () -> {};

  public static void main(String[] args) throws Exception {
    // A call that hears nothing ends only after two minutes, and then counts as wrong.
    new RaftChaos(RaftChaos.Links.ORDERED, 10_000).runs(1).test(new Callbacks()::play);
  }

  private void play(RaftChaos.Run run) throws Exception {
    Idleness deliveries = new Idleness(run.network);
    for (RaftChaos.Step step : run.steps()) {
      if (step.kind.equals("start")) ends.put(step.server, run.network.start(step.server));
      if (!step.kind.equals("wait")) continue;
      if (fetched.get() == 0) ends.get("n1").callAsync("n2", Map.of("type", "Pull"), this::fetch, it -> it, _ -> {});
      for (int count = 0; count < 3; count++) call(calls.size());
      deliveries.await();
    }
    calls.forEach(CompletableFuture::join);
    System.out.printf("answered: %b, failed: %b, fetched: %b, open: %d, overtaken: %s, wrong: %s%n", answered.get() > 0, failed.get() > 0,
        fetched.get() > 0, calls.size() - answered.get() - failed.get(), overtaken, wrong);
  }

  private void call(int number) {
    CompletableFuture<Integer> call = ends.get("n1").callAsync("n2", Map.of("type", "Ping"), () -> handle(number), _ -> Map.of("type", "Pong"));
    calls.add(call.handle((reply, error) -> {
      if (error == null ? reply != number : !(error instanceof IOException) || error.getCause() != null) wrong.incrementAndGet();
      return (error == null ? answered : failed).incrementAndGet();
    }));
  }

  /** It replies only when the next handler has begun, as in a group commit. */
  private synchronized CompletableFuture<Integer> handle(int number) {
    CompletableFuture<Integer> reply = new CompletableFuture<>();
    if (number < latest) overtaken.incrementAndGet();
    replyToLast.run();
    latest = number;
    replyToLast = () -> reply.complete(number);
    return reply;
  }

  /** A blocking handler that needs a reply from its caller, as a follower that fetches a snapshot does. */
  private Map<String, String> fetch() throws IOException {
    ends.get("n2").call("n1", Map.of("type", "GetFile"), () -> Map.of("type", "File"));
    fetched.incrementAndGet();
    return Map.of("type", "Done");
  }
}
