import java.io.BufferedReader;
import java.io.BufferedWriter;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.io.OutputStreamWriter;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BiConsumer;
import java.util.function.BiPredicate;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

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
 * Copy this file and RaftTrace.java. They need Java 25, and Node.js for the plan in lockstep.mjs.
 */
public final class FaultyNetwork implements AutoCloseable {
  /** How many waits a call may take. A wait is a tenth of an election timeout. */
  private static final int LONGEST_CALL = 120;
  /** On a busy machine, a Raft that retries in new threads would otherwise queue messages without end. */
  private static final int LONGEST_QUEUE_SECONDS = 2;

  private final RaftTrace.Wire wire;
  private final long waitNanos;
  private final boolean isOrdered;
  /** Gets each error of a chaos test, with its server. Null in any other test. */
  private final BiConsumer<Throwable, String> report;
  private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor(FaultyNetwork::daemon);
  /** A handler may block, so each delivery has its own thread. */
  private final ExecutorService deliveries = Executors.newCachedThreadPool(FaultyNetwork::daemon);
  private final AtomicLong lastId = new AtomicLong();

  /** A library's wrapper may know whether a thread belongs to the server with this name. */
  volatile BiPredicate<Thread, String> isThreadOf = (thread, server) -> false;

  private volatile Faults faults;
  private long seed;
  private final Map<String, Endpoint> endpoints = new HashMap<>();
  /** The late copies of messages, by the time of the plan's clock at which they are due. */
  private final TreeMap<Long, List<Runnable>> late = new TreeMap<>();
  /** The last delivery on each ordered link. */
  private final Map<Link, CompletableFuture<Void>> lastDeliveries = new HashMap<>();
  private boolean isHealed;
  private boolean isClosed;
  /** The first error of the logger or the plan. It may happen in a thread that the user does not see. */
  private IOException failure;

  /** Replies use the caller's connection. So they do not wait behind a handler, which may need one of them. */
  private record Link(String from, String to, boolean isForReplies) {}

  /**
   * Starts the plan, which chooses the faults. It finds lockstep.mjs as {@link RaftTrace#check} does.
   *
   * @param electionTimeoutMs the longest election timeout of the servers; all faults scale with it
   */
  public FaultyNetwork(RaftTrace.Wire wire, long seed, long electionTimeoutMs) {
    this(wire, null, electionTimeoutMs, false, null);
    this.seed = seed;
    faults = startPlan(wire.servers());
    eachWait(this::takeWait);
  }

  /** The network of a chaos test, which calls {@link #followPlan} after each step. */
  FaultyNetwork(RaftTrace.Wire wire, Faults faults, long electionTimeoutMs, boolean isOrdered, BiConsumer<Throwable, String> report) {
    waitNanos = toWaitNanos(electionTimeoutMs);
    this.wire = wire;
    this.faults = faults;
    this.isOrdered = isOrdered;
    this.report = report;
  }

  static long toWaitNanos(long electionTimeoutMs) {
    if (electionTimeoutMs < 1) throw new IllegalArgumentException("The election timeout must be at least 1 ms, not " + electionTimeoutMs + ".");
    return TimeUnit.MILLISECONDS.toNanos(electionTimeoutMs) / 10;
  }

  private Faults startPlan(List<String> names) {
    try {
      Plan plan = Plan.start(Map.of("ordered", false, "onlyNetwork", seed % Integer.MAX_VALUE, "names", names));
      String[] run = plan.ask("runs");
      Faults started = run == null ? null : new Faults(plan, Integer.parseInt(run[0]), names);
      if (started != null && started.next() != null) return started;
      throw new IOException("The plan of the faults has not started.\n" + plan.finish());
    } catch (IOException error) {
      throw new UncheckedIOException(error.getMessage(), error);
    }
  }

  private void takeWait() {
    Faults asked = faults;
    boolean hasEnded = asked.next() == null;
    synchronized (this) {
      if (isClosed || failure != null || asked != faults) return;
      if (hasEnded) failure = new IOException("The plan of the faults has ended too early.\n" + asked.plan.finish());
      followPlan();
    }
  }

  /** Connects a server. Call it at each start, after the old server has stopped. It logs the restart. */
  public synchronized Endpoint start(Object server) {
    String name = String.valueOf(server);
    if (report != null) faults.indexOf(name);
    else if (!isClosed && !faults.names.contains(name)) addToPlan(name);
    Endpoint old = endpoints.get(name);
    if (old != null) old.stop();
    Endpoint endpoint = new Endpoint(name, old == null ? wire.life(name) : wire.restarted(name));
    endpoints.put(name, endpoint);
    return endpoint;
  }

  /** A plan has fixed servers. So a new server needs a new plan, whose clock begins again. */
  private void addToPlan(String name) {
    Faults old = faults;
    faults = startPlan(Stream.concat(old.names.stream(), Stream.of(name)).toList());
    old.plan.finish();
    release(late);
  }

  /** Ends the faults, so that a test can expect progress. Delayed messages still arrive. */
  public synchronized void heal() {
    if (report != null) throw new IllegalStateException("A chaos test heals its network itself.");
    isHealed = true;
  }

  /** Drops all messages, and closes the trace. It throws if a message could not be logged. */
  @Override
  public synchronized void close() throws IOException {
    isClosed = true;
    // Threads of the Raft may outlive a run. Their errors must not fail the next one.
    endpoints.values().forEach(Endpoint::stop);
    timer.shutdownNow();
    deliveries.shutdown();
    if (report == null) faults.plan.finish();
    wire.close();
    if (failure != null) throw new IOException(failure.getMessage(), failure.getCause());
  }

  /** Delivers the copies that are due, and ends the calls of each server that the plan has stopped. */
  synchronized void followPlan() {
    release(late.headMap(faults.clock(), true));
    for (Endpoint endpoint : endpoints.values()) if (!faults.isReachable(endpoint.server)) endpoint.endCalls();
  }

  private void release(Map<Long, List<Runnable>> due) {
    due.values().forEach(copies -> copies.forEach(this::execute));
    due.clear();
  }

  /**
   * Waits for the handlers that still run in a stopped server. They could write to the storage of its next
   * incarnation, or call that one. A handler may also wait for ever, so it gets only the time of a call.
   */
  synchronized void awaitHandlers(String server) throws InterruptedException {
    Endpoint old = endpoints.get(server);
    long end = System.nanoTime() + LONGEST_CALL * waitNanos;
    while (old != null && old.handlers > 0 && end - System.nanoTime() > 0) TimeUnit.NANOSECONDS.timedWait(this, end - System.nanoTime());
  }

  /** A server that has crashed or is stopping may end its threads in any way. */
  boolean isOfStoppedServer(Thread thread) {
    return faults.names.stream().anyMatch(server -> isThreadOf.test(thread, server) && faults.hasStopped(server));
  }

  void eachWait(Runnable task) {
    timer.scheduleWithFixedDelay(task, waitNanos, waitNanos, TimeUnit.NANOSECONDS);
  }

  /** One server's end of the network, until it stops. */
  public final class Endpoint {
    private final String server;
    private final RaftTrace.Wire.Life life;
    private volatile boolean isStopped, isCutOff;
    /** Held from the line of a message until its link has it, so that an ordered link has the order of the trace. */
    private final Lock sending = new ReentrantLock(true);
    /** The calls that it waits for, and the future replies of its handlers. */
    private final Set<CompletableFuture<?>> calls = ConcurrentHashMap.newKeySet();
    /** How many of its handlers run. The network's lock guards it. */
    private int handlers;

    private Endpoint(String server, RaftTrace.Wire.Life life) {
      this.server = server;
      this.life = life;
    }

    /** Cuts the server off, as in a crash. Its threads may go on, but nobody hears them. */
    public void stop() {
      isStopped = true;
      cutOff();
    }

    /** Cuts off a server that shuts down in order. It may still apply commands, and keep them in a snapshot. */
    void cutOff() {
      isCutOff = true;
      endCalls();
    }

    /** Logs a command that the state machine gets, in the same form as in its entry. */
    public void applied(long index, Object command) {
      logUnless(isStopped, () -> life.applied(index, command));
    }

    /** Logs a digest of the state machine after this index. Equal states need equal digests. */
    public void digest(long index, String digest) {
      log(() -> life.digest(index, digest));
    }

    /** Logs one atomic write, as {@link RaftTrace.Wire#stored} does. In a chaos test, it also logs while the server stops. */
    public void stored(RaftTrace.Change... changes) {
      logUnless(isStopped && report == null, () -> life.stored(changes));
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
      calls.add(first);
      try {
        exchange(to, request, asFuture(deliver), describe, (reply, logged) -> first.complete(Map.entry(reply, logged)), first::completeExceptionally);
        Map.Entry<R, Object> reply = first.get(LONGEST_CALL * waitNanos, TimeUnit.NANOSECONDS);
        // Logged only here, because a reply that comes after the call has failed never reaches the Raft.
        if (log(() -> life.received(reply.getValue()))) return reply.getKey();
        throw new IOException(server + " has stopped.");
      } catch (InterruptedException interrupted) {
        Thread.currentThread().interrupt();
        throw new InterruptedIOException(server + " no longer waits for " + to + ".");
      } catch (ExecutionException failed) {
        throw failed.getCause() instanceof IOException cause ? cause : new IOException(failed.getCause());
      } catch (TimeoutException tooLate) {
        throw new IOException("No reply from " + to + ".");
      } finally {
        calls.remove(first);
      }
    }

    /** Makes a call without waiting. {@code onReply} gets each reply that arrives: none, one or several. */
    public <R> void callAsync(Object to, Object request, Callable<R> deliver, Function<R, ?> describe, Consumer<R> onReply) {
      BiConsumer<R, Object> receive = (reply, logged) -> {
        if (log(() -> life.received(logged))) onReply.accept(reply);
      };
      exchange(to, request, asFuture(deliver), describe, receive, error -> {});
    }

    /**
     * Makes a call to a server that replies by callback. An ordered link is free as soon as {@code deliver} has returned.
     *
     * @param deliver gives the request to the other server, and returns its future reply
     * @return the first reply. It fails with an IOException if none arrives in time, or if either server stops.
     */
    public <R> CompletableFuture<R> callAsync(Object to, Object request, Callable<? extends CompletionStage<R>> deliver, Function<R, ?> describe) {
      CompletableFuture<Map.Entry<R, Object>> first = new CompletableFuture<>();
      CompletableFuture<R> result = new CompletableFuture<>();
      calls.add(first);
      first.orTimeout(LONGEST_CALL * waitNanos, TimeUnit.NANOSECONDS).thenAccept(reply -> {
        if (!log(() -> life.received(reply.getValue()))) throw new CompletionException(new IOException(server + " has stopped."));
        result.complete(reply.getKey());
      }).whenComplete((_, error) -> {
        calls.remove(first);
        if (error == null) return;
        IOException failed = unwrap(error) instanceof IOException own ? own : new IOException("No reply from " + to + ".", unwrap(error));
        // This thread may hold the network's lock, and the caller's callbacks take the Raft's.
        Thread.startVirtualThread(() -> result.completeExceptionally(failed));
      });
      exchange(to, request, deliver, describe, (reply, logged) -> first.complete(Map.entry(reply, logged)), first::completeExceptionally);
      return result;
    }

    /** Sends a message one way, for a Raft whose replies are messages of their own. It adds no id. */
    public void send(Object to, Object message, Runnable deliver) {
      post(new Link(server, String.valueOf(to), false), message, Map.of(), false, () -> {}, (receiver, logged) -> {
        if (receiver.log(() -> receiver.life.received(logged))) deliver.run();
      });
    }

    private <R> void exchange(Object to, Object request, Callable<? extends CompletionStage<R>> deliver, Function<R, ?> describe,
        BiConsumer<R, Object> onReply, Consumer<Throwable> onError) {
      long id = lastId.incrementAndGet();
      Runnable giveUp = () -> onError.accept(new IOException("No reply from " + to + "."));
      boolean isLate = post(new Link(server, String.valueOf(to), false), request, Map.of("id", id), false, giveUp, (receiver, logged) -> {
        Consumer<Throwable> reject = error -> {
          if (report != null && isBug(error)) receiver.fail(error);
          onError.accept(error);
        };
        try {
          if (!receiver.log(() -> receiver.life.received(logged))) throw new IOException(to + " has stopped.");
          // As when a connection breaks: the caller goes on while a slow handler still runs.
          boolean isReplyLost = takeLoss(receiver.server, server);
          if (isReplyLost) afterWait(giveUp);
          boolean isPreVote = Boolean.TRUE.equals(logged.get("preVote"));
          Map<String, Object> marks = isPreVote ? Map.of("id", id, "preVote", true) : Map.of("id", id);
          Link back = new Link(receiver.server, server, true);
          receiver.follow(deliver.call()).thenAccept(reply -> {
            if (reply == null) giveUp.run();
            else receiver.post(back, describe.apply(reply), marks, isReplyLost, giveUp, (_, loggedReply) -> onReply.accept(reply, loggedReply));
          }).whenComplete((_, error) -> {
            if (error != null) reject.accept(unwrap(error));
          });
        } catch (Exception error) {
          reject.accept(error);
        }
      });
      // A caller that waited for its late request would never overtake it.
      if (isLate) afterWait(giveUp);
    }

    /** The reply of one of this server's handlers. It is null if that is cancelled, and fails if the server stops first. */
    private <R> CompletableFuture<R> follow(CompletionStage<R> handler) {
      CompletableFuture<R> reply = new CompletableFuture<>();
      calls.add(reply);
      handler.whenComplete((value, error) -> {
        calls.remove(reply);
        if (error == null || unwrap(error) instanceof CancellationException) reply.complete(value);
        else reply.completeExceptionally(error);
      });
      return reply;
    }

    /**
     * Logs a message as sent, and carries it. {@code arrive} gets the receiver, and the fields to log there.
     * Returns whether it is late.
     */
    private boolean post(Link link, Object message, Map<String, Object> marks, boolean isLost, Runnable giveUp,
        BiConsumer<Endpoint, Map<String, Object>> arrive) {
      String to = link.to();
      Map<String, Object> fields = new TreeMap<>();
      boolean hasTurn = awaitTurn();
      try {
        boolean isSent = hasTurn && log(() -> {
          fields.putAll(marks.containsKey("id") ? RaftTrace.to(to, message, marks.get("id")) : RaftTrace.to(to, message));
          fields.putAll(marks);
          fields.put("from", server);
          return life.sent(fields);
        });
        if (isSent && report == null) faults.tell("log", "{\"server\":" + RaftTrace.toJson(server) + ",\"sent\":" + RaftTrace.toJson(fields) + "}");
        if (isSent && !isLost) return carry(link, giveUp, receiver -> arrive.accept(receiver, fields));
        afterWait(giveUp);
        return false;
      } finally {
        if (hasTurn) sending.unlock();
      }
    }

    /** Returns false if the message is dropped, as from a full buffer. */
    private boolean awaitTurn() {
      boolean wasInterrupted = Thread.interrupted();
      try {
        return sending.tryLock(LONGEST_QUEUE_SECONDS, TimeUnit.SECONDS);
      } catch (InterruptedException interrupted) {
        wasInterrupted = true;
        return false;
      } finally {
        if (wasInterrupted) Thread.currentThread().interrupt();
      }
    }

    /** Runs a handler of this server. Returns false if nothing can reach the server. */
    private boolean handle(Consumer<Endpoint> handler) {
      synchronized (FaultyNetwork.this) {
        if (!faults.isReachable(server)) return false;
        handlers++;
      }
      try {
        handler.accept(this);
      } catch (RuntimeException | Error error) {
        if (report == null) throw error;
        fail(error);
      } finally {
        synchronized (FaultyNetwork.this) {
          if (--handlers == 0) FaultyNetwork.this.notifyAll();
        }
      }
      return true;
    }

    /** A server that is stopping may reject a call in any way. */
    private void fail(Throwable error) {
      if (!isCutOff && faults.isReachable(server)) report.accept(error, server);
    }

    private void endCalls() {
      for (CompletableFuture<?> call : calls) {
        calls.remove(call);
        call.completeExceptionally(new IOException(server + " has stopped."));
      }
    }

    private boolean log(BooleanSupplier write) {
      return logUnless(isCutOff, write);
    }

    private boolean logUnless(boolean isSilent, BooleanSupplier write) {
      try {
        return !isSilent && write.getAsBoolean();
      } catch (RuntimeException error) {
        synchronized (FaultyNetwork.this) {
          if (failure == null) failure = new IOException("The trace is not whole: " + error.getMessage(), error);
        }
        throw error;
      }
    }
  }

  private static <R> Callable<CompletionStage<R>> asFuture(Callable<R> deliver) {
    return () -> CompletableFuture.completedFuture(deliver.call());
  }

  /** The error without the wrappers of futures. */
  static Throwable unwrap(Throwable error) {
    boolean isWrapper = error instanceof CompletionException || error instanceof ExecutionException;
    return isWrapper && error.getCause() != null && error.getSuppressed().length == 0 ? unwrap(error.getCause()) : error;
  }

  /** A checked exception rejects a call. But a library may wrap its own failed assertion in one, or suppress it. */
  private static boolean isBug(Throwable error) {
    List<Throwable> all = new ArrayList<>(List.of(error));
    for (int at = 0; at < Math.min(all.size(), 100); at++) {
      Throwable each = all.get(at);
      boolean isOnlyWrapper = at > 0 && (each instanceof CompletionException || each instanceof UncheckedIOException);
      if (each instanceof RuntimeException && !isOnlyWrapper || each instanceof Error || each instanceof Faults.Crash) return true;
      if (each.getCause() != null) all.add(each.getCause());
      all.addAll(List.of(each.getSuppressed()));
    }
    return false;
  }

  private synchronized boolean takeLoss(String from, String to) {
    return !isHealed && faults.takeLoss(from, to);
  }

  /** Gives a message its fate, and returns whether it is late. {@code giveUp} runs if a caller should stop waiting for it. */
  private synchronized boolean carry(Link link, Runnable giveUp, Consumer<Endpoint> arrive) {
    String from = link.from(), to = link.to();
    int[] delays = !faults.names.contains(to) && report == null ? new int[0] : isHealed ? new int[] {0} : faults.takeDelays(from, to);
    // A broken connection loses what it has carried for the old incarnation.
    Endpoint connected = endpoints.get(to);
    Runnable delivery = () -> {
      Endpoint receiver = isOrdered ? connected : findEndpoint(to);
      if (receiver == null || !receiver.handle(arrive)) afterWait(giveUp);
    };
    if (delays.length == 0) afterWait(giveUp);
    else if (isOrdered) deliverInOrder(link, delivery);
    else {
      for (int delay : delays) {
        if (delay == 0) execute(delivery);
        else late.computeIfAbsent(faults.clock() + delay, due -> new ArrayList<>()).add(delivery);
      }
    }
    return !isOrdered && delays.length > 0 && delays[0] > 0;
  }

  private void deliverInOrder(Link link, Runnable delivery) {
    CompletableFuture<Void> previous = lastDeliveries.getOrDefault(link, CompletableFuture.completedFuture(null));
    lastDeliveries.put(link, previous.thenRunAsync(delivery, this::execute));
  }

  private synchronized void execute(Runnable task) {
    if (!isClosed) deliveries.execute(task);
  }

  /** Without this pause, a caller that retries at once would take a whole core. */
  private synchronized void afterWait(Runnable giveUp) {
    if (isClosed) giveUp.run();
    else timer.schedule(giveUp, waitNanos, TimeUnit.NANOSECONDS);
  }

  private synchronized Endpoint findEndpoint(String server) {
    return endpoints.get(server);
  }

  static Thread daemon(Runnable task) {
    Thread thread = new Thread(task, "Lockstep");
    thread.setDaemon(true);
    return thread;
  }

  /** The lines to and from the plan, as in chaos-protocol.md. */
  static final class Plan {
    private final BufferedReader replies;
    private final Writer lines;
    /** All that the plan has printed for the user. It is complete when the plan has exited. */
    final CompletableFuture<String> report = new CompletableFuture<>();
    /** Null if another process has started the plan. */
    Process process;

    Plan(InputStream input, OutputStream output) {
      replies = new BufferedReader(new InputStreamReader(input, StandardCharsets.UTF_8));
      lines = new BufferedWriter(new OutputStreamWriter(output, StandardCharsets.UTF_8));
    }

    static Plan start(Map<String, ?> options) throws IOException {
      String json = RaftTrace.toJson(options);
      Process process = new ProcessBuilder("node", RaftTrace.findLockstep(), "chaos-plan").start();
      Plan plan = new Plan(process.getInputStream(), process.getOutputStream());
      plan.process = process;
      daemon(() -> {
        try {
          plan.report.complete(new String(process.getErrorStream().readAllBytes(), StandardCharsets.UTF_8));
        } catch (IOException error) {
          plan.report.complete("The report cannot be read: " + error);
        }
      }).start();
      plan.tell(json);
      return plan;
    }

    /** The line waits in a buffer for the next question, unless this process may be killed, or an error may block it. */
    void tell(String line) {
      try {
        // One call, because the writer has its own lock. So a line does not wait for the reply to another run.
        lines.write(line + "\n");
        if (process == null || line.startsWith("error\t")) lines.flush();
      } catch (IOException hasExited) {
        // The next question finds that out.
      }
    }

    /** The fields of the reply. Null if the plan has exited. */
    synchronized String[] ask(String question) {
      try {
        lines.write(question + "\n");
        lines.flush();
        String reply = replies.readLine();
        return reply == null ? null : reply.isEmpty() ? new String[0] : reply.split("\t", -1);
      } catch (IOException hasExited) {
        return null;
      }
    }

    /** Closes the input, and gives the report. */
    String finish() {
      try {
        lines.close();
      } catch (IOException hasExited) {
        // The report says why.
      }
      process.onExit().join();
      return report.join();
    }
  }

  /** The state of one run, as the plan has last sent it. */
  static final class Faults {
    /** A failed write. It is checked, but the chaos test must learn that a handler has not survived it. */
    interface Crash {}

    private static final int ASKS = 0, REACHABLE = 1, WRITE = 2;

    final Plan plan;
    final int seed;
    final List<String> names;
    /** It is read without the lock, which a question holds until its reply. */
    private volatile long[] state;
    /** By link: the place of its next fate. */
    private final AtomicIntegerArray turns;
    /** By server: the received messages that it may still answer, and its writes since its last message. */
    private final int[] unanswered, writes;
    private final Set<String> used = ConcurrentHashMap.newKeySet();
    /** The server whose step "start" the test is in, or -1. */
    private int starting = -1;
    private volatile boolean hasEnded;
    private long toldTime;

    Faults(Plan plan, int seed, List<String> names) {
      this.plan = plan;
      this.seed = seed;
      this.names = names;
      state = new long[1 + 3 * names.size() + 6 * names.size() * names.size()];
      turns = new AtomicIntegerArray(names.size() * names.size());
      unanswered = new int[names.size()];
      writes = new int[names.size()];
    }

    int indexOf(Object server) {
      int index = names.indexOf(String.valueOf(server));
      if (index >= 0) return index;
      throw new IllegalArgumentException(server + " is not among the servers of this run, " + names + ". See the option names.");
    }

    /** Stores the state of the reply, and gives the fields before it. Null if the run has ended. */
    synchronized String[] ask(String kind, Object... fields) {
      String[] reply = hasEnded ? null : plan.ask(kind + "\t" + seed + Stream.of(fields).map(field -> "\t" + field).collect(Collectors.joining()));
      if (reply == null) {
        hasEnded = true;
        return null;
      }
      int start = reply.length - state.length;
      state = Arrays.stream(reply, start, reply.length).mapToLong(Long::parseLong).toArray();
      return Arrays.copyOf(reply, start);
    }

    /** Returns false if the run has ended. */
    synchronized boolean tell(String kind, String text) {
      tellTime();
      if (!hasEnded) plan.tell(kind + "\t" + seed + "\t" + text);
      return !hasEnded;
    }

    private void tellTime() {
      long now = System.currentTimeMillis();
      if (now != toldTime && !hasEnded) plan.tell("at\t" + seed + "\t" + now);
      toldTime = now;
    }

    /** After this, the run writes no line, because the plan no longer knows it. */
    synchronized void end() {
      hasEnded = true;
    }

    /** The four fields of the next step. Null if the run has ended. */
    synchronized String[] next() {
      Arrays.fill(unanswered, 0);
      for (int link = 0; link < turns.length(); link++) turns.set(link, 0);
      String[] step = ask("next");
      starting = step != null && step[0].equals("start") ? Integer.parseInt(step[1]) : -1;
      if (starting >= 0) writes[starting] = 0;
      return step;
    }

    /** Logs a line of the trace. Returns false if its message must be dropped. */
    synchronized boolean log(String name, String event, String line) {
      int server = indexOf(name);
      boolean mustAsk = plan.process == null;
      if (event.equals("received")) unanswered[server]++;
      if (event.equals("sent")) {
        boolean mayBeReply = unanswered[server] > 0;
        if (mayBeReply) unanswered[server]--;
        writes[server] = 0;
        mustAsk |= read(server, ASKS) == 2 || read(server, ASKS) == 1 && !mayBeReply;
      }
      if (!mustAsk) return tell("log", line);
      tellTime();
      String[] reply = ask("send", line);
      return reply != null && reply[0].equals("1");
    }

    /** The number of waits before a write, or -1 if it fails. */
    synchronized int takeWrite(int server, boolean mayFail) {
      noteUse("storage");
      writes[server]++;
      if (read(server, WRITE) == 0 || writes[server] < read(server, WRITE)) return 0;
      String[] reply = ask("write", server, mayFail ? 1 : 0, 1);
      return reply == null ? 0 : Integer.parseInt(reply[0]);
    }

    /** Takes the next fate of a link: the delay of each copy that arrives. */
    int[] takeDelays(String from, String to) {
      noteUse("network");
      int link = findLink(from, to);
      return readDelays(link, turns.getAndUpdate(link, turn -> (turn + 1) % 3));
    }

    /** Takes the next fate of a link only if that is a loss. */
    boolean takeLoss(String from, String to) {
      int link = findLink(from, to), turn = turns.get(link);
      return readDelays(link, turn).length == 0 && turns.compareAndSet(link, turn, (turn + 1) % 3);
    }

    long clock() {
      return state[0];
    }

    boolean isReachable(String server) {
      return !hasEnded && read(indexOf(server), REACHABLE) == 1;
    }

    synchronized boolean hasStopped(String server) {
      return !isReachable(server) && indexOf(server) != starting;
    }

    private int findLink(String from, String to) {
      return indexOf(from) * names.size() + indexOf(to);
    }

    private int[] readDelays(int link, int turn) {
      int start = 1 + 3 * names.size() + 6 * link + 2 * turn;
      return Arrays.stream(state, start, start + 2).filter(delay -> delay >= 0).mapToInt(Math::toIntExact).toArray();
    }

    private long read(int server, int field) {
      return state[1 + 3 * server + field];
    }

    private void noteUse(String part) {
      if (used.add(part)) tell("used", part);
    }
  }
}
