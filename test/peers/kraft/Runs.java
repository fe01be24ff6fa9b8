package org.apache.kafka.raft;

import java.io.*;
import java.net.InetSocketAddress;
import java.util.*;
import java.util.function.Supplier;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.utils.Time;

/**
 * Runs Kafka's Raft on a simulated clock and network, with partitions and crashes. Each run is a wire
 * trace, SEED.ndjson. Arguments: "flushes" or "skips-flushes", and then the seeds.
 */
public final class Runs implements Time {
  private static final long RUN_MILLISECONDS = 40_000;

  private record Event(long at, long order, Runnable action) {}

  final List<Replica> replicas = new ArrayList<>();
  final Map<Integer, InetSocketAddress> voters = new TreeMap<>();
  final Random random;
  final PrintWriter out;
  final boolean skipsFlushes;
  int lastId;

  private final PriorityQueue<Event> events =
      new PriorityQueue<>(Comparator.comparingLong(Event::at).thenComparingLong(Event::order));
  private long now = 1;
  private long order;

  private Runs(long seed, boolean skipsFlushes, PrintWriter out) {
    this.random = new Random(seed * 7919);
    this.skipsFlushes = skipsFlushes;
    this.out = out;
  }

  public static void main(String[] args) throws IOException {
    for (String word : List.of(args).subList(1, args.length)) {
      long seed = Long.parseLong(word);
      try (var out = new PrintWriter(seed + ".ndjson")) {
        new Runs(seed, args[0].equals("skips-flushes"), out).run(seed % 2 == 0 ? 5 : 3);
      } catch (RuntimeException error) {
        // Kafka stops where it finds its state damaged. The trace up to there still counts.
        System.out.println("seed " + seed + " ends early: " + error);
      }
    }
  }

  private void run(int size) {
    for (int id = 0; id < size; id++) {
      // Nothing opens these addresses.
      voters.put(id, InetSocketAddress.createUnresolved("localhost", 9000 + id));
      replicas.add(new Replica(this, id));
    }
    var names = replicas.stream().map(it -> '"' + it.name + '"').toList();
    out.println("{\"format\":\"lockstep-raft-wire\",\"version\":1,\"servers\":" + names + "}");
    replicas.forEach(Replica::start);

    for (; now < RUN_MILLISECONDS; now += 10) {
      while (!events.isEmpty() && events.peek().at <= now) events.poll().action.run();
      replicas.forEach(Replica::work);
      if (random.nextInt(200) == 0) injectFault();
    }
  }

  private void injectFault() {
    switch (random.nextInt(5)) {
      case 0 -> replicas.forEach(it -> it.side = it.leads() ? 1 : 0);
      case 1 -> replicas.forEach(it -> it.side = random.nextInt(2));
      case 2 -> replicas.forEach(it -> it.side = 0);
      default -> replicas.get(random.nextInt(replicas.size())).crash();
    }
  }

  /** Logs a message at both ends, unless it is lost on its way. */
  void carry(
      Replica from, Replica to, ApiMessage message, ApiMessage request, Supplier<Boolean> isAwaited, Runnable deliver) {
    var logged = Recipe.translate(message, request, from.log);
    if (logged != null) from.write("sent", logged.put("from", from.name).put("to", to.name));
    if (from.side != to.side || random.nextInt(100) < 2) return;

    schedule(1 + random.nextInt(random.nextInt(10) == 0 ? 900 : 40), () -> {
      if (!isAwaited.get()) return;
      if (logged != null) to.write("received", logged);
      deliver.run();
    });
  }

  void schedule(long milliseconds, Runnable action) {
    events.add(new Event(now + milliseconds, order++, action));
  }

  @Override
  public long milliseconds() {
    return now;
  }

  @Override
  public long nanoseconds() {
    return now * 1_000_000;
  }

  @Override
  public void sleep(long milliseconds) {}

  @Override
  public void waitObject(Object object, Supplier<Boolean> until, long deadline) {}
}
