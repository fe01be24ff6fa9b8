import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Wraps the transport of Raft servers that run in one JVM. It logs their messages for {@code lockstep
 * check}. It also loses, repeats and delays them, and splits the network.
 *
 * <pre>
 * RaftTrace.Wire wire = new RaftTrace.Wire("trace.ndjson", List.of("n1", "n2", "n3"), null);
 * FaultyNetwork network = new FaultyNetwork(wire, seed, electionTimeoutMs);
 * FaultyNetwork.Endpoint endpoint = network.start("n1"); // at each start of n1
 *
 * AppendEntriesReply appendEntries(String to, AppendEntriesRequest request) throws IOException {
 *   return endpoint.call(to, request, () -&gt; transport.appendEntries(to, request));
 * }
 * </pre>
 *
 * A request may be delivered twice, or long after its call has failed. So do not change it afterwards.
 * The seed chooses the faults. Threads choose the order of messages, so a run does not repeat.
 * Copy this file and RaftTrace.java; they need nothing but Java 11.
 */
public final class FaultyNetwork implements AutoCloseable {
  /** In election timeouts. Many bugs need a message that outlives a whole term. */
  private static final int LONGEST_DELAY = 4;

  private final RaftTrace.Wire wire;
  private final long timeout;
  /** Null unless a chaos test has made the network. */
  private final Director director;
  private final SplittableRandom phases;
  private final SplittableRandom fates;
  private final ScheduledExecutorService clock = Executors.newSingleThreadScheduledExecutor(FaultyNetwork::daemon);
  /** A handler may block, so each delivery has its own thread. */
  private final ExecutorService deliveries = Executors.newCachedThreadPool(FaultyNetwork::daemon);

  private final Map<String, Endpoint> endpoints = new HashMap<>();
  private final Map<String, Long> counts = new TreeMap<>();
  /** Pairs of a sender and a receiver. */
  private final Set<List<String>> cutLinks = new HashSet<>();
  /** By sender and receiver: the last delivery on an ordered link. */
  private final Map<List<String>, CompletableFuture<Void>> lastDeliveries = new HashMap<>();
  /** The chance of each fault, for each message of this phase. */
  private double faultRate;
  /** The last server that sent entries or a heartbeat. */
  private String leader;
  private long lastId;
  private boolean isHealed;
  private boolean isClosed;
  /** The first error of the logger. It may happen in a thread that the user does not see. */
  private RuntimeException loggerError;

  /** @param electionTimeoutMs the longest election timeout of the servers; all faults scale with it */
  public FaultyNetwork(RaftTrace.Wire wire, long seed, long electionTimeoutMs) {
    this(wire, seed, electionTimeoutMs, null);
    after(2 * timeout, this::nextPhase);
  }

  FaultyNetwork(RaftTrace.Wire wire, long seed, long electionTimeoutMs, Director director) {
    if (electionTimeoutMs < 1) throw new IllegalArgumentException("The election timeout must be at least 1 ms, not " + electionTimeoutMs + ".");
    this.wire = wire;
    timeout = electionTimeoutMs;
    phases = new SplittableRandom(seed);
    fates = phases.split();
    this.director = director;
  }

  /** Chooses the faults in place of the network. The chaos test is one. */
  interface Director {
    boolean isOrdered();

    /** Gets each message before it is logged. Returns false if its sender has crashed. */
    boolean noteSent(String server, Map<String, Object> message);

    void noteApplied(long index);

    /** Gets what a server has thrown when it was called. */
    void noteError(String server, RuntimeException error);

    /** For each copy of a message that arrives: after how many tenths of an election timeout. */
    List<Integer> chooseDelays(String from, String to);
  }

  /** Connects a server. Call it at each start, after the old server has stopped. It logs the restart. */
  public synchronized Endpoint start(Object server) {
    String name = String.valueOf(server);
    Endpoint old = endpoints.get(name);
    if (old != null) old.stop();
    Endpoint endpoint = new Endpoint(name, old == null ? wire.life(name) : wire.restarted(name));
    endpoints.put(name, endpoint);
    return endpoint;
  }

  /** Ends the faults, so that a test can expect progress. Delayed messages still arrive. */
  public synchronized void heal() {
    isHealed = true;
    faultRate = 0;
    cutLinks.clear();
  }

  /** How many messages were carried, lost, repeated, delayed and cut off, and how many splits there were. */
  public synchronized Map<String, Long> counts() {
    return new TreeMap<>(counts);
  }

  /** Drops all messages, and closes the trace. It throws if a message could not be logged. */
  @Override
  public synchronized void close() throws IOException {
    isClosed = true;
    // Threads of the Raft may outlive a run. Their errors must not fail the next one.
    if (director != null) endpoints.values().forEach(Endpoint::stop);
    clock.shutdownNow();
    deliveries.shutdown();
    wire.close();
    if (loggerError != null) throw new IOException("The trace is not whole: " + loggerError.getMessage(), loggerError);
  }

  /** One server's end of the network, until it stops. */
  public final class Endpoint {
    private final String server;
    private final RaftTrace.Wire.Life life;
    private volatile boolean isStopped, isCutOff;

    private Endpoint(String server, RaftTrace.Wire.Life life) {
      this.server = server;
      this.life = life;
    }

    /** Cuts the server off, as in a crash. Its threads may go on, but nobody hears them. */
    public void stop() {
      isStopped = isCutOff = true;
    }

    /** Cuts off a server that shuts down in order. It may still apply commands, and keep them in a snapshot. */
    void cutOff() {
      isCutOff = true;
    }

    /** Logs a command that the state machine gets, in the same form as in its entry. */
    public void applied(long index, Object command) {
      if (logUnless(isStopped, () -> life.applied(index, command)) && director != null) director.noteApplied(index);
    }

    /** Logs a digest of the state machine after this index. Equal states need equal digests. */
    public void digest(long index, String digest) {
      log(() -> life.digest(index, digest));
    }

    /**
     * Makes a blocking call.
     *
     * @param request is logged, with an id and both ends
     * @param deliver gives the request to the other server, and returns its reply
     * @throws IOException if no reply arrives in time, or if {@code deliver} throws
     */
    public <R> R call(Object to, Object request, Callable<R> deliver) throws IOException {
      return call(to, request, deliver, reply -> reply);
    }

    /** The same, and {@code describe} turns the reply into what is logged, such as a map. */
    public <R> R call(Object to, Object request, Callable<R> deliver, Function<R, ?> describe) throws IOException {
      CompletableFuture<Map.Entry<R, Object>> first = new CompletableFuture<>();
      exchange(to, request, deliver, describe, (reply, logged) -> first.complete(Map.entry(reply, logged)), first::completeExceptionally);
      try {
        Map.Entry<R, Object> reply = first.get((2 * LONGEST_DELAY + 2) * timeout, TimeUnit.MILLISECONDS);
        // Logged only here, because a reply that comes after the call has failed never reaches the Raft.
        if (log(() -> life.received(reply.getValue()))) return reply.getKey();
        throw new IOException(server + " has stopped.");
      } catch (InterruptedException interrupted) {
        Thread.currentThread().interrupt();
        throw new InterruptedIOException(server + " no longer waits for " + to + ".");
      } catch (ExecutionException failed) {
        throw failed.getCause() instanceof IOException ? (IOException) failed.getCause() : new IOException(failed.getCause());
      } catch (TimeoutException late) {
        throw new IOException("No reply from " + to + ".");
      }
    }

    /** Makes a call without waiting. {@code onReply} gets each reply that arrives: none, one or several. */
    public <R> void callAsync(Object to, Object request, Callable<R> deliver, Function<R, ?> describe, Consumer<R> onReply) {
      BiConsumer<R, Object> receive = (reply, logged) -> {
        if (log(() -> life.received(logged))) onReply.accept(reply);
      };
      exchange(to, request, deliver, describe, receive, error -> {});
    }

    /** Sends a message one way, for a Raft whose replies are messages of their own. It adds no id. */
    public void send(Object to, Object message, Runnable deliver) {
      post(String.valueOf(to), message, Map.of(), () -> {}, (receiver, logged) -> {
        if (receiver.log(() -> receiver.life.received(logged))) deliver.run();
      });
    }

    private <R> void exchange(
        Object to, Object request, Callable<R> deliver, Function<R, ?> describe, BiConsumer<R, Object> onReply, Consumer<Exception> onError) {
      long id = nextId();
      Runnable giveUp = () -> onError.accept(new IOException("No reply from " + to + "."));
      post(String.valueOf(to), request, Map.of("id", id), giveUp, (receiver, logged) -> {
        try {
          if (!receiver.log(() -> receiver.life.received(logged))) throw new IOException(to + " has stopped.");
          R reply = deliver.call();
          if (reply == null) throw new IOException("No reply from " + to + ".");
          boolean isPreVote = Boolean.TRUE.equals(logged.get("preVote"));
          Map<String, Object> marks = isPreVote ? Map.of("id", id, "preVote", true) : Map.of("id", id);
          receiver.post(server, describe.apply(reply), marks, giveUp, (caller, loggedReply) -> onReply.accept(reply, loggedReply));
        } catch (Exception error) {
          if (director != null && error instanceof RuntimeException && !receiver.isCutOff) {
            director.noteError(receiver.server, (RuntimeException) error);
          }
          onError.accept(error);
        }
      });
    }

    /** Logs a message as sent, and carries it. {@code arrive} gets the receiver, and the fields to log there. */
    private void post(String to, Object message, Map<String, Object> marks, Runnable giveUp, BiConsumer<Endpoint, Map<String, Object>> arrive) {
      Map<String, Object> fields = new TreeMap<>();
      boolean isSent = log(() -> {
        fields.putAll(marks.containsKey("id") ? RaftTrace.to(to, message, marks.get("id")) : RaftTrace.to(to, message));
        fields.putAll(marks);
        fields.put("from", server);
        return (director == null || director.noteSent(server, fields)) && life.sent(fields);
      });
      if (!isSent) giveUp.run();
      else carry(server, to, fields, giveUp, receiver -> arrive.accept(receiver, fields));
    }

    private boolean log(BooleanSupplier write) {
      return logUnless(isCutOff, write);
    }

    private boolean logUnless(boolean isSilent, BooleanSupplier write) {
      try {
        return !isSilent && write.getAsBoolean();
      } catch (RuntimeException error) {
        remember(error);
        throw error;
      }
    }
  }

  /** Chooses the fate of one message. {@code giveUp} runs if a caller should stop waiting for it. */
  private synchronized void carry(String from, String to, Map<String, Object> fields, Runnable giveUp, Consumer<Endpoint> arrive) {
    if (fields.keySet().stream().anyMatch("entries"::equalsIgnoreCase)) leader = from;
    Runnable delivery = () -> {
      Endpoint receiver = endpointOf(to);
      if (receiver == null) giveUp.run();
      else arrive.accept(receiver);
    };
    count("messages");
    if (director != null) {
      carryAsDirected(from, to, giveUp, delivery);
      return;
    }
    boolean isCut = cutLinks.contains(List.of(from, to));
    if (isCut) count("cut off");
    if (isCut || happens("lost")) {
      after(fates.nextLong(timeout / 2 + 1), giveUp);
      return;
    }
    if (happens("repeated")) after(longDelay(), delivery);
    if (happens("delayed")) {
      after(longDelay(), delivery);
      if (fates.nextBoolean()) after(fates.nextLong(timeout / 2 + 1), giveUp);
    } else after(fates.nextLong(timeout / 20 + 1), delivery);
  }

  private void carryAsDirected(String from, String to, Runnable giveUp, Runnable delivery) {
    List<Integer> delays = isClosed ? List.of() : director.chooseDelays(from, to);
    if (delays.isEmpty()) after(timeout / 10, giveUp);
    else if (director.isOrdered()) deliverInOrder(List.of(from, to), delivery);
    else {
      for (int delay : delays) after(delay * timeout / 10, delivery);
      if (delays.get(0) > 5 && fates.nextBoolean()) after(timeout / 2, giveUp);
    }
  }

  private void deliverInOrder(List<String> link, Runnable delivery) {
    CompletableFuture<Void> done = new CompletableFuture<>();
    CompletableFuture<Void> previous = lastDeliveries.put(link, done);
    Runnable task = () -> {
      try {
        delivery.run();
      } finally {
        done.complete(null);
      }
    };
    if (previous == null) after(0, task);
    else previous.thenRun(() -> after(0, task));
  }

  private long longDelay() {
    return fates.nextLong(fates.nextBoolean() ? timeout : LONGEST_DELAY * timeout);
  }

  private boolean happens(String fault) {
    boolean happens = fates.nextDouble() < faultRate;
    if (happens) count(fault);
    return happens;
  }

  /** Calm phases let the cluster commit something that the next faults can put at risk. */
  private synchronized void nextPhase() {
    if (isHealed) return;
    cutLinks.clear();
    faultRate = new double[] {0, 0.02, 0.05, 0.15}[phases.nextInt(4)];
    if (phases.nextBoolean()) split();
    after(timeout + phases.nextLong(3 * timeout), this::nextPhase);
  }

  /** Cuts off up to half of the servers, often with the leader, and sometimes in one direction only. */
  private void split() {
    List<String> servers = new ArrayList<>(wire.servers());
    if (servers.size() < 2) return;
    for (int last = servers.size() - 1; last > 0; last--) Collections.swap(servers, last, phases.nextInt(last + 1));
    if (phases.nextInt(3) > 0 && leader != null) Collections.swap(servers, 0, servers.indexOf(leader));
    int size = 1 + phases.nextInt(servers.size() / 2);
    int direction = phases.nextInt(6);
    for (String inside : servers.subList(0, size)) {
      for (String outside : servers.subList(size, servers.size())) {
        if (direction != 0) cutLinks.add(List.of(inside, outside));
        if (direction != 1) cutLinks.add(List.of(outside, inside));
      }
    }
    count("splits");
  }

  private synchronized void after(long delayMs, Runnable task) {
    if (isClosed) return;
    if (delayMs == 0) deliveries.execute(task);
    else clock.schedule(() -> after(0, task), delayMs, TimeUnit.MILLISECONDS);
  }

  private synchronized Endpoint endpointOf(String server) {
    return endpoints.get(server);
  }

  private synchronized long nextId() {
    return ++lastId;
  }

  private synchronized void remember(RuntimeException error) {
    if (loggerError == null) loggerError = error;
  }

  private void count(String what) {
    counts.merge(what, 1L, Long::sum);
  }

  private static Thread daemon(Runnable task) {
    Thread thread = new Thread(task, "FaultyNetwork");
    thread.setDaemon(true);
    return thread;
  }
}
