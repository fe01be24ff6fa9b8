import java.io.File;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.lang.annotation.Annotation;
import java.lang.reflect.Array;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Modifier;
import java.lang.reflect.Proxy;
import java.math.BigDecimal;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.ConcurrentModificationException;
import java.util.Date;
import java.util.HashMap;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.RandomAccess;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Writes what a Raft server does, for {@code lockstep check}: one line for each call of a handler.
 * For a Raft with threads, use {@link Wire} instead: it logs only messages, and needs no lock of yours.
 *
 * <pre>
 * RaftTrace trace = new RaftTrace("n1.ndjson", List.of("n1", "n2", "n3"), "run 1");
 *
 * synchronized void onMessage(Message message) {
 *   List&lt;Message&gt; replies = handle(message);
 *   trace.call("n1", this, message, replies);
 *   send(replies);
 * }
 * </pre>
 *
 * Call it at the end of each handler, under the lock that guards the server's state, and before the
 * messages leave. The state may be any object or map with these fields, however they are spelled:
 * currentTerm, votedFor, role, log, commitIndex, lastApplied; and, if there are any, votesGranted,
 * nextIndex, matchIndex, snapshotIndex, snapshotTerm, stateDigest; and lastLogIndex and
 * lastLogTerm instead of log.
 * A message has from, to and the fields of the paper's Figure 2;
 * if it has no type, that is the name of its class. A log is a list of entries with term and
 * command. If the servers do not begin with an empty log, call {@link
 * #initial} before the first call. A value that cannot be written whole throws an
 * IllegalArgumentException that names its field; transient fields of messages and entries are left out.
 * A protobuf message is logged with all fields of its schema. If a message does not name its other
 * end, wrap it with {@link #from} or {@link #to}. A call does not compare the whole log: see LoggedLog
 * and {@link #beforeCompaction}. Call {@link #close} when the servers have stopped.
 * In a test, {@link #record} and {@link Wire#record} open a file with the test's name.
 * {@link #check} gives the verdict inside the test.
 * Copy this file; it needs nothing but Java 25.
 */
public final class RaftTrace implements AutoCloseable {
  private static final List<String> STATE =
      List.of(
          "currentTerm", "votedFor", "role", "log", "commitIndex", "lastApplied", "votesGranted",
          "nextIndex", "matchIndex", "snapshotIndex", "snapshotTerm", "stateDigest");

  /** What many programs call them. */
  private static final Map<String, String> OTHERS =
      Map.of("currentTerm", "term", "votedFor", "vote", "role", "state");

  /** How many old entries a call compares by identity, and how many by value. */
  private static final int BY_IDENTITY = 200;
  private static final int BY_VALUE = "1".equals(System.getenv("LOCKSTEP_WHOLE_LOG")) ? Integer.MAX_VALUE : 8;

  /** How deeply a value may be nested. */
  private static final int DEEPEST = 100;

  private static final boolean IGNORES_TYPES = "ignore".equals(System.getenv("LOCKSTEP_TYPES"));

  private static final Pattern SERVER_OF_LINE = Pattern.compile("\"server\":\"((?:[^\"\\\\]++|\\\\.)*+)\",");

  private static final Pattern ID = Pattern.compile("(?i)_*id");

  private final FileOutputStream file;
  private final File path;
  /** Whether its test has ended. A cluster may outlive its test, so a later line opens the file again. */
  private boolean isReleased;
  /** Whether the lines since the header may still turn out to be a set-up. */
  private boolean isInSetUp;
  private long headerStart;
  private long headerEnd;
  private final Map<String, Object> header;
  private final List<?> servers;
  private final Map<String, LoggedLog> logs = new HashMap<>();
  private final Set<String> restarted = new HashSet<>();
  /** The classes of commands that have a field `term`, and so look like entries. */
  private final Set<Class<?>> commandsWithTerm = new HashSet<>();

  /**
   * Opens a file. In one that is there a new run begins, or the same execution continues.
   *
   * @param servers the first voters are enough
   * @param execution names the run; may be null. It joins the files of all servers, where each writes
   *     its own, and a process that comes back after a crash continues it. Give each run another one.
   */
  public RaftTrace(String path, List<?> servers, String execution) throws IOException {
    this(path, servers, execution, Map.of());
  }

  /** The same with more fields in the header, such as {@code Map.of("firstIndex", 0)}. */
  public RaftTrace(String path, List<?> servers, String execution, Map<String, ?> more)
      throws IOException {
    this("lockstep-raft-handlers", path, servers, execution, more);
  }

  private RaftTrace(String format, String path, List<?> servers, String execution, Map<String, ?> more)
      throws IOException {
    this.servers = servers;
    String lines = wholeLines(path);
    file = new FileOutputStream(path, true);
    this.path = new File(path).getAbsoluteFile();
    header = new LinkedHashMap<>(more);
    header.put("format", format);
    header.put("version", 1);
    header.put("servers", servers);
    if (execution != null) header.put("execution", execution);
    int start = lines.indexOf(json(header) + "\n");
    isInSetUp = start < 0 || execution == null;
    if (isInSetUp) writeHeader();
    else {
      Matcher names = SERVER_OF_LINE.matcher(lines).region(start, lines.length());
      while (names.find()) restarted.add(names.group(1).replaceAll("\\\\(.)", "$1"));
    }
  }

  /** Has no file, and only turns values into JSON. */
  private RaftTrace() {
    file = null;
    path = null;
    header = Map.of();
    servers = List.of();
  }

  static String toJson(Object value) {
    return new RaftTrace().json(value);
  }

  /** Opens a new file for one cluster of the current test, as {@link Wire#record} does. */
  public static RaftTrace record(Collection<?> voters) {
    return record(voters, Map.of());
  }

  /** The same with more fields in the header. */
  public static RaftTrace record(Collection<?> voters, Map<String, ?> more) {
    RunningTest test = RunningTest.find();
    return record(test, test.parts(), voters, more);
  }

  /** Opens a new file with this name, as {@link Wire#recordAs} does. */
  public static RaftTrace recordAs(String name, Collection<?> voters) {
    return recordAs(name, voters, Map.of());
  }

  /** The same with more fields in the header. */
  public static RaftTrace recordAs(String name, Collection<?> voters, Map<String, ?> more) {
    return record(RunningTest.find(), RunningTest.partsOf(name), voters, more);
  }

  private static RaftTrace record(RunningTest test, List<String> parts, Collection<?> voters, Map<String, ?> more) {
    try {
      RaftTrace trace = new RaftTrace(RunningTest.createFile(parts), names(voters), null, more);
      test.atEnd(trace::release, true);
      return trace;
    } catch (IOException error) {
      throw new UncheckedIOException(error);
    }
  }

  /**
   * An extension of JUnit 5, which tells {@link Wire#record} the name and the end of each test. Write
   * {@code @RegisterExtension static Object traces = RaftTrace.eachTest();} in a test class, or in its base.
   */
  public static Object eachTest() {
    return RunningTest.extension();
  }

  /** Says that the test's set-up is over, as {@link Wire#endSetUp()} does. */
  public void endSetUp() {
    endSetUp(null);
  }

  /** The same, if the set-up has changed the voters. */
  public synchronized void endSetUp(Collection<?> voters) {
    try {
      if (!isInSetUp) logLateChanges();
      logs.clear();
      if (!isInSetUp && path.length() > headerEnd) beginFurther(voters);
      else {
        cut(headerStart);
        beginLate(voters);
      }
    } catch (IOException error) {
      throw new UncheckedIOException(error);
    }
  }

  /** Begins another trace behind the lines so far. */
  private void beginFurther(Collection<?> voters) throws IOException {
    header.computeIfPresent("execution", (key, name) -> name + "+");
    beginLate(voters);
  }

  private void beginLate(Collection<?> voters) throws IOException {
    if (voters != null) {
      List<String> all = names((Collection<?>) header.get("servers"));
      for (String voter : names(voters)) if (!all.contains(voter)) all.add(voter);
      header.put("servers", all);
      header.put("voters", names(voters));
    }
    header.put("lateStart", true);
    isInSetUp = false;
    writeHeader();
  }

  private void writeHeader() throws IOException {
    headerStart = path.length();
    write(header);
    headerEnd = path.length();
  }

  private void cut(long size) throws IOException {
    if (!isReleased && !file.getFD().valid()) throw new IOException("The trace is closed.");
    try (RandomAccessFile whole = new RandomAccessFile(path, "rw")) {
      whole.setLength(size);
    }
  }

  private static List<String> names(Collection<?> servers) {
    List<String> names = new ArrayList<>();
    for (Object server : servers) names.add(String.valueOf(server));
    return names;
  }

  /** The test that calls {@link #record}. */
  private static final class RunningTest {
    private static final ThreadLocal<RunningTest> CURRENT = new InheritableThreadLocal<>();
    /** By the path without its ending: the number of the last file. */
    private static final Map<Path, Integer> NUMBERS = new ConcurrentHashMap<>();

    private final Class<?> type;
    private final String name;
    /** What the test's end closes. Null if that end is not known, or has come. */
    private List<AutoCloseable> traces;

    RunningTest(Class<?> type, String name, List<AutoCloseable> traces) {
      this.type = type;
      this.name = name;
      this.traces = traces;
    }

    /** Without the extension, it is the outermost caller that JUnit has called. */
    static RunningTest find() {
      RunningTest current = CURRENT.get();
      if (current != null && current.isRunning()) return current;
      RunningTest[] found = {new RunningTest(RaftTrace.class, "cluster", null)};
      StackWalker.getInstance(StackWalker.Option.RETAIN_CLASS_REFERENCE).forEach(frame -> {
        if (isCalledByJunit(frame)) found[0] = new RunningTest(frame.getDeclaringClass(), frame.getMethodName(), null);
      });
      return found[0];
    }

    private static boolean isCalledByJunit(StackWalker.StackFrame frame) {
      if (frame.getClassName().matches("(java|jdk|org\\.(junit|gradle|apache\\.maven))\\..*")) return false;
      for (Method method : frame.getDeclaringClass().getDeclaredMethods()) {
        if (!method.getName().equals(frame.getMethodName())) continue;
        for (Annotation each : method.getAnnotations()) if (each.annotationType().getName().startsWith("org.junit.")) return true;
      }
      return false;
    }

    /** A proxy, because this file does not import JUnit. */
    static Object extension() {
      InvocationHandler handler = (proxy, method, arguments) -> switch (method.getName()) {
        case "beforeEach" -> {
          CURRENT.set(ofContext(method.getParameterTypes()[0], arguments[0]));
          yield null;
        }
        case "afterEach" -> {
          if (CURRENT.get() != null) CURRENT.get().end();
          yield null;
        }
        case "equals" -> proxy == arguments[0];
        case "hashCode" -> System.identityHashCode(proxy);
        case "toString" -> "RaftTrace.eachTest()";
        default -> throw new UnsupportedOperationException(method.toString());
      };
      ClassLoader loader = Thread.currentThread().getContextClassLoader();
      try {
        String api = "org.junit.jupiter.api.extension.";
        Class<?>[] callbacks = {loader.loadClass(api + "BeforeEachCallback"), loader.loadClass(api + "AfterEachCallback")};
        return Proxy.newProxyInstance(loader, callbacks, handler);
      } catch (ClassNotFoundException error) {
        throw new IllegalStateException("eachTest needs JUnit 5 or newer. Without that, call only record.", error);
      }
    }

    private static RunningTest ofContext(Class<?> api, Object context) throws ReflectiveOperationException {
      String name = ((Method) api.getMethod("getRequiredTestMethod").invoke(context)).getName();
      // A repeated or parameterized test has the number of its invocation there.
      Matcher number = Pattern.compile("#(\\d+)]$").matcher((String) api.getMethod("getUniqueId").invoke(context));
      Class<?> type = (Class<?>) api.getMethod("getRequiredTestClass").invoke(context);
      return new RunningTest(type, number.find() ? name + "_" + number.group(1) : name, new ArrayList<>());
    }

    private synchronized boolean isRunning() {
      return traces != null;
    }

    /** @param isNeeded whether the end of the JVM must do it otherwise. The collector closes a file by itself. */
    synchronized void atEnd(AutoCloseable action, boolean isNeeded) {
      if (traces != null) traces.add(action);
      else if (isNeeded) Runtime.getRuntime().addShutdownHook(new Thread(() -> closeAll(List.of(action))));
    }

    private synchronized void end() {
      List<AutoCloseable> open = traces;
      traces = null;
      if (open != null) closeAll(open);
    }

    private static void closeAll(List<AutoCloseable> actions) {
      try {
        for (AutoCloseable each : actions) each.close();
      } catch (Exception error) {
        throw new IllegalStateException("A trace cannot be closed.", error);
      }
    }

    /** The folder and the name of its trace. */
    List<String> parts() {
      return List.of(type.getName().substring(type.getName().lastIndexOf('.') + 1), name);
    }

    static List<String> partsOf(String name) {
      List<String> parts = new ArrayList<>(List.of(name == null ? new String[0] : name.split("/")));
      parts.removeIf(String::isEmpty);
      if (parts.isEmpty()) throw new IllegalArgumentException("recordAs needs a name first, such as \"log/election\".");
      return parts;
    }

    /** Creates an empty file. It replaces none, because that may have a fault, or belong to a parallel test. */
    static String createFile(List<String> parts) throws IOException {
      String traces = System.getenv().getOrDefault("LOCKSTEP_TRACES", "");
      Path stem = Path.of(traces.isEmpty() ? "traces" : traces).toAbsolutePath();
      for (String part : parts) stem = stem.resolve(fileName(part));
      Files.createDirectories(stem.getParent());
      while (true) {
        int number = NUMBERS.merge(stem, 1, Integer::sum);
        File file = new File(stem + (number > 1 ? "-" + number : "") + ".ndjson");
        if (file.createNewFile()) return file.getPath();
      }
    }

    /** Only ASCII, because the JVM may be unable to write other letters in a path. */
    private static String fileName(String name) {
      String plain = name.replaceAll("\\W+", "_");
      return plain.substring(0, Math.min(plain.length(), 200));
    }
  }

  /** Logs a server's first state. After a restart of the process it logs nothing. */
  public synchronized void initial(Object server, Object state) throws IOException {
    String name = String.valueOf(server);
    if (restarted.contains(name)) return;
    Map<String, Object> line = new LinkedHashMap<>();
    line.put("server", name);
    line.put("initial", true);
    try {
      line.put("state", stateOf(name, state, Map.of()));
      write(line);
    } catch (NotWhole error) {
      throw refused(name, error);
    }
  }

  /**
   * Throws an AssertionError with Lockstep's report, unless these traces pass. Close them first. It
   * runs Node.js on the file that the variable LOCKSTEP names, or on a lockstep.mjs in the current
   * folder or above it. A pass prints the report too. To accept an assumption,
   * name it in the header's field "allow".
   */
  public static void check(String... paths) throws IOException, InterruptedException {
    List<String> command = new ArrayList<>(List.of("node", findLockstep(), "check", "--engine", "compiled"));
    for (String path : paths) command.add(new File(path).getAbsolutePath());
    Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
    process.getOutputStream().close();
    String report = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    int exitCode = process.waitFor();
    if (exitCode != 0) throw new AssertionError("lockstep check ended with exit code " + exitCode + ":\n" + report);
    System.out.print("lockstep check: " + report);
  }

  static String findLockstep() throws IOException {
    String named = System.getenv("LOCKSTEP");
    if (named != null && !named.isEmpty()) return named;
    for (Path folder = Path.of("").toAbsolutePath(); folder != null; folder = folder.getParent()) {
      for (String name : List.of("lockstep.mjs", ".github/lockstep/lockstep.mjs", "node_modules/lockstep-raft/dist/lockstep.mjs")) {
        if (Files.isRegularFile(folder.resolve(name))) return folder.resolve(name).toString();
      }
    }
    throw new IOException("lockstep.mjs was not found. Put it into your repository, or set LOCKSTEP to its path.");
  }

  /** A received message that does not name its sender. */
  public static Map<String, Object> from(Object peer, Object message) {
    Map<String, Object> fields = message(message);
    fields.put("from", peer);
    return fields;
  }

  /** A sent message that does not name its receiver. */
  public static Map<String, Object> to(Object peer, Object message) {
    Map<String, Object> fields = message(message);
    fields.put("to", peer);
    return fields;
  }

  /** For a wire trace: a request with an id that is unique in the run, or a reply with the id of its request. */
  public static Map<String, Object> from(Object peer, Object message, Object id) {
    return withId(from(peer, message), id);
  }

  /** The same for a sent message. */
  public static Map<String, Object> to(Object peer, Object message, Object id) {
    return withId(to(peer, message), id);
  }

  private static Map<String, Object> withId(Map<String, Object> fields, Object id) {
    fields.keySet().removeIf(ID.asMatchPredicate());
    fields.put("id", id);
    return fields;
  }

  /** Logs one call of a handler: the state afterwards, what came in (or null), and what it sends. */
  public void call(Object server, Object state, Object received, Collection<?> sent)
      throws IOException {
    call(server, state, received, sent, null);
  }

  /**
   * Logs one call of a handler.
   *
   * @param applied the entries, or their commands, that the call gave to the state machine, in order;
   *     null where they are not to be checked
   */
  public void call(
      Object server, Object state, Object received, Collection<?> sent, Collection<?> applied)
      throws IOException {
    call(server, state, received, sent, applied, new Clients());
  }

  /** The requests that one call took from clients, and the answers that it gave. */
  public static final class Clients {
    private final Map<String, List<Object>> lists = new LinkedHashMap<>();

    /** The call took a command. The id names the request in the whole run. */
    public Clients asked(Object id, Object command) {
      return add("asked", Map.of("id", id, "command", command));
    }

    /** The call took a read. An id that comes again is a retry. */
    public Clients askedToRead(Object id) {
      return add("asked", Map.of("id", id, "read", true));
    }

    /** A command is committed at this index, or a read saw a state machine that had applied this much. */
    public Clients answered(Object id, long index) {
      return add("answered", Map.of("id", id, "index", index));
    }

    /** The server replies to the client that its request will never run. */
    public Clients refused(Object id) {
      return add("answered", Map.of("id", id, "refused", true));
    }

    private Clients add(String list, Object item) {
      lists.computeIfAbsent(list, name -> new ArrayList<>()).add(item);
      return this;
    }
  }

  /** Logs one call of a handler, with what it did for clients. */
  public synchronized void call(
      Object server, Object state, Object received, Collection<?> sent, Collection<?> applied, Clients clients)
      throws IOException {
    String name = String.valueOf(server);
    Map<String, Object> line = new LinkedHashMap<>();
    line.put("server", name);
    if (restarted.remove(name)) line.put("restarted", true);
    try {
      Map<String, Object> cameIn = received == null ? Map.of() : message(received);
      if (received != null) line.put("received", new Json(inField("received", () -> json(cameIn))));
      List<Object> messages = new ArrayList<>();
      for (Object each : sent) messages.add(message(each));
      if (!messages.isEmpty()) line.put("sent", new Json(inField("sent", () -> json(messages))));
      clients.lists.forEach((list, items) -> line.put(list, new Json(inField(list, () -> json(items)))));
      line.put("state", stateOf(name, state, cameIn));
      // Last, because the log shows which classes are commands.
      if (applied != null) line.put("applied", new Json(inField("applied", () -> written(out -> list(out, applied, 0, this::applied)))));
      write(line);
    } catch (NotWhole error) {
      throw refused(name, error);
    }
  }

  /**
   * Compares the whole log of the server's last call. Call it, under the server's lock, before you remove
   * entries from the list in place, or reuse them.
   */
  public synchronized void beforeCompaction(Object server) throws IOException {
    LoggedLog logged = logs.get(String.valueOf(server));
    if (logged != null) writeChange(String.valueOf(server), logged::changeBeforeCompaction);
  }

  /** Logs a change that no call has logged, if there is one. */
  private void writeChange(String server, Supplier<Json> change) throws IOException {
    try {
      Json log = change.get();
      if (log != null) write(Map.of("server", server, "state", Map.of("log", log)));
    } catch (NotWhole error) {
      throw refused(server, error);
    }
  }

  /** Writes a line that the check rejects, so that a caught exception cannot end in a pass. */
  private IllegalArgumentException refused(String server, NotWhole error) throws IOException {
    write(Map.of("server", server, "state", error.getMessage()));
    return new IllegalArgumentException(error.getMessage(), error.getCause());
  }

  /** Says that a server restarts from its storage within the same process, as in a test. */
  public synchronized void restarted(Object server) {
    restarted.add(String.valueOf(server));
    logs.remove(String.valueOf(server));
  }

  /** Compares the whole of each server's last log, and ends the file. The servers must have stopped. */
  @Override
  public synchronized void close() throws IOException {
    try (file) {
      logLateChanges();
    } finally {
      isReleased = false;
    }
  }

  private void logLateChanges() throws IOException {
    for (Map.Entry<String, LoggedLog> each : logs.entrySet()) writeChange(each.getKey(), each.getValue()::lateChange);
  }

  private synchronized void release() throws IOException {
    if (!file.getFD().valid()) return;
    close();
    isReleased = true;
  }

  /**
   * Writes a wire trace: the messages of each server. Any thread may call it. Each line is in the file
   * before the call returns. If it cannot be written, the call throws an UncheckedIOException.
   *
   * <pre>
   * RaftTrace.Wire wire = new RaftTrace.Wire("trace.ndjson", List.of("n1", "n2", "n3"), null);
   * wire.sent("n1", RaftTrace.to("n2", request, 7));       // before it leaves
   * wire.received("n2", RaftTrace.from("n1", request, 7)); // before the Raft gets it
   * wire.sent("n2", RaftTrace.to("n1", reply, 7));
   * </pre>
   *
   * A reply has the id of its request. If threads of a stopped server may still run after
   * {@link #restarted}, log through its {@link #life}.
   */
  public static final class Wire implements AutoCloseable {
    private final RaftTrace trace;
    /** Null if the lines go to a file. */
    private final Sink sink;
    private final Map<String, Life> lives = new LinkedHashMap<>();
    private boolean isClosed;
    /** The size of the file before a forced step, or 0. */
    private long pausedAt;

    /** Opens a file, as {@link RaftTrace#RaftTrace(String, List, String)} does. */
    public Wire(String path, List<?> servers, String execution) throws IOException {
      this(path, servers, execution, Map.of());
    }

    /** The same with more fields in the header, such as {@code Map.of("firstIndex", 0)}. */
    public Wire(String path, List<?> servers, String execution, Map<String, ?> more) throws IOException {
      List<String> names = names(servers);
      trace = new RaftTrace("lockstep-raft-wire", path, names, execution, more);
      sink = null;
      for (String name : names) lives.put(name, new Life(name, 0));
    }

    /** Takes the lines in place of a file, as the plan of a chaos test does. */
    interface Sink {
      /** Returns false if the line is not logged. `event` is its one field, such as "sent". */
      boolean take(String server, String event, String line);
    }

    Wire(Sink sink) {
      trace = new RaftTrace();
      this.sink = sink;
    }

    /**
     * Opens a new file for one cluster of the current test. It has the test's name, and is in the folder that
     * LOCKSTEP_TRACES names, or else in "traces". With {@link RaftTrace#eachTest}, it is closed when the test
     * ends, and has that name also in a {@code @BeforeEach} method.
     */
    public static Wire record(Collection<?> voters) {
      return record(voters, Map.of());
    }

    /** The same with more fields in the header. */
    public static Wire record(Collection<?> voters, Map<String, ?> more) {
      RunningTest test = RunningTest.find();
      return record(test, test.parts(), voters, more);
    }

    /**
     * Opens a new file with this name: "log/election" gives "traces/log/election.ndjson". Use it where
     * {@link #record} finds no test, as in the initializer of a field.
     */
    public static Wire recordAs(String name, Collection<?> voters) {
      return recordAs(name, voters, Map.of());
    }

    /** The same with more fields in the header. */
    public static Wire recordAs(String name, Collection<?> voters, Map<String, ?> more) {
      return record(RunningTest.find(), RunningTest.partsOf(name), voters, more);
    }

    private static Wire record(RunningTest test, List<String> parts, Collection<?> voters, Map<String, ?> more) {
      try {
        Wire wire = new Wire(RunningTest.createFile(parts), names(voters), null, more);
        test.atEnd(wire::release, false);
        return wire;
      } catch (IOException error) {
        throw new UncheckedIOException(error);
      }
    }

    private synchronized void release() throws IOException {
      trace.release();
    }

    /**
     * Says that the test's set-up is over, which may have seeded logs or appointed a leader. It removes the
     * lines so far, and the trace gets a late start. A second call removes nothing: it begins a further trace.
     */
    public void endSetUp() {
      endSetUp(null);
    }

    /** The same, if the set-up has changed the voters. */
    public synchronized void endSetUp(Collection<?> voters) {
      if (pausedAt > 0) throw new IllegalStateException("A forced step has begun. Call endForced first.");
      trace.endSetUp(voters);
      for (Life life : lives.values()) life.seq = 0;
    }

    /** The names in the header, and those that have appeared since. */
    public synchronized List<String> servers() {
      return List.copyOf(lives.keySet());
    }

    /** Logs a message before it leaves. It names its receiver, or is wrapped with {@link RaftTrace#to}. */
    public synchronized void sent(Object server, Object message) {
      life(server).sent(message);
    }

    /** Logs a message before the Raft gets it. It names its sender, or is wrapped with {@link RaftTrace#from}. */
    public synchronized void received(Object server, Object message) {
      life(server).received(message);
    }

    /** Logs a command that the state machine gets, in the same form as in its entry. */
    public synchronized void applied(Object server, long index, Object command) {
      life(server).applied(index, command);
    }

    /** Logs a digest of the state machine after this index. Equal states need equal digests. */
    public synchronized void digest(Object server, long index, String digest) {
      life(server).digest(index, digest);
    }

    /**
     * Logs one atomic write. Call it after the flush, and before the Raft hears that the write is done. The
     * header must name the kinds that you log: {@code "stores", List.of("term", "vote", "entries", "snapshots")}.
     */
    public synchronized void stored(Object server, Change... changes) {
      life(server).stored(changes);
    }

    /**
     * Logs that a server starts again from its storage. It ends the old incarnation, and returns
     * the new one.
     */
    public synchronized Life restarted(Object server) {
      Life old = life(server);
      Life next = new Life(old.server, old.seq);
      lives.put(next.server, next);
      trace.restarted.remove(next.server);
      next.log("restarted", () -> "true");
      return next;
    }

    /** The server from its last start to its next restart. Take it when you create the server. */
    public synchronized Life life(Object server) {
      return lives.computeIfAbsent(String.valueOf(server), name -> new Life(name, 0));
    }

    /** Ends the trace before a step outside the protocol, such as a forced restore. Lines are left out from now on. */
    public synchronized void beginForced() throws IOException {
      if (pausedAt == 0) pausedAt = trace.path.length();
      // The check rejects this line, so that a step without its end cannot hide the rest of a test.
      trace.write(Map.of("server", "a forced step has begun, and has no end"));
    }

    /** Begins a trace with a late start after that step, in the same file. Name the voters that it has. */
    public synchronized void endForced(List<?> voters) throws IOException {
      if (pausedAt > 0) trace.cut(pausedAt);
      trace.beginFurther(voters);
      for (Life life : lives.values()) life.seq = 0;
      pausedAt = 0;
    }

    /** Ends the file. Later calls log nothing. */
    @Override
    public synchronized void close() throws IOException {
      isClosed = true;
      if (sink == null) trace.close();
    }

    /**
     * Logs for a server until it restarts or the trace is closed. After that each method logs nothing
     * and returns false. Then drop the message: the trace must have every message that a server gets.
     */
    public final class Life {
      private final String server;
      private long seq;

      private Life(String server, long seq) {
        this.server = server;
        this.seq = seq;
      }

      /** As {@link Wire#sent}. */
      public boolean sent(Object message) {
        return log("sent", () -> trace.json(message(message)));
      }

      /** As {@link Wire#received}. */
      public boolean received(Object message) {
        return log("received", () -> trace.json(message(message)));
      }

      /** As {@link Wire#applied}. */
      public boolean applied(long index, Object command) {
        return log("applied", () -> "{\"index\":" + index + ",\"command\":" + trace.commandText(command, 0) + "}");
      }

      /** As {@link Wire#digest}. */
      public boolean digest(long index, String digest) {
        return log("applied", () -> "{\"index\":" + index + ",\"stateDigest\":" + trace.commandText(digest, 0) + "}");
      }

      /** As {@link Wire#stored}. */
      public boolean stored(Change... changes) {
        return log("stored", () -> Arrays.stream(changes).map(it -> "{" + it.fields + "}").collect(Collectors.joining(",", "[", "]")));
      }

      private boolean log(String field, Supplier<String> json) {
        synchronized (Wire.this) {
          if (isClosed || lives.get(server) != this) return false;
          // An earlier process has written lines of this server.
          if (trace.restarted.remove(server)) writeLine("restarted", "true");
          String value;
          try {
            value = inField(field, json);
          } catch (RuntimeException error) {
            // The check rejects this line, so that a caught exception cannot end in a pass.
            writeLine(field, text(String.valueOf(error.getMessage())));
            throw error;
          }
          return writeLine(field, value);
        }
      }

      /** A write that fails has used up its seq, so the check sees the gap. */
      private boolean writeLine(String field, String json) {
        if (pausedAt > 0) return true;
        String line = "{\"server\":" + text(server) + ",\"seq\":" + ++seq + ",\"" + field + "\":" + json + "}";
        if (sink != null) return sink.take(server, field, line);
        try {
          trace.append(line + "\n");
          return true;
        } catch (IOException error) {
          throw new UncheckedIOException(error);
        }
      }
    }
  }

  /** A part of a write that has become durable, for {@link Wire#stored}. */
  public static final class Change {
    private final String fields;

    private Change(String fields) {
      this.fields = fields;
    }

    /** The current term. */
    public static Change term(long term) {
      return new Change("\"term\":" + term);
    }

    /** The vote, which belongs to the stored term. Null is no vote. */
    public static Change vote(Object candidate) {
      return new Change("\"vote\":" + text(candidate == null ? "" : String.valueOf(candidate)));
    }

    /** The term of the vote, if the store keeps that apart. */
    public static Change voteTerm(long term) {
      return new Change("\"voteTerm\":" + term);
    }

    /** Appended entries: the index of the first, and the term of each. */
    public static Change entries(long first, long... terms) {
      return new Change("\"first\":" + first + ",\"terms\":" + Arrays.toString(terms));
    }

    /** The entry at this index and all later ones are deleted. */
    public static Change deleteFrom(long index) {
      return new Change("\"deleteFrom\":" + index);
    }

    /** The entry at this index and all earlier ones are deleted. */
    public static Change deleteTo(long index) {
      return new Change("\"deleteTo\":" + index);
    }

    /** A finished snapshot, with the index and the term of its last entry. */
    public static Change snapshot(long index, long term) {
      return new Change("\"snapshot\":" + index + ",\"snapshotTerm\":" + term);
    }

    /** Names the voters of the last entry or of the snapshot: one set, or several in a joint phase. */
    public Change withVoters(Collection<?>... sets) {
      List<?> texts = Arrays.stream(sets).map(set -> names(set).stream().map(RaftTrace::text).toList()).toList();
      return new Change(fields + ",\"configuration\":{\"voterSets\":" + texts + "}");
    }
  }

  private Map<String, Object> stateOf(String server, Object state, Map<String, Object> received) throws IOException {
    Map<String, Object> plain = byPlainName(fieldsOf(state, false));
    Map<String, Object> found = new LinkedHashMap<>();
    for (String name : STATE) {
      Object value = plain.getOrDefault(plainName(name), plain.get(OTHERS.get(name)));
      value = unwrapped(value);
      if (value != null || plain.containsKey(plainName(name))) found.put(name, value);
    }
    found.computeIfPresent("nextIndex", (name, indexes) -> byServer(indexes));
    found.computeIfPresent("matchIndex", (name, indexes) -> byServer(indexes));
    // Beside its log, a server's own field of this name may be a cache that it updates late.
    for (String name : List.of("lastLogIndex", "lastLogTerm")) {
      Object value = unwrapped(plain.get(plainName(name)));
      if (value instanceof Number && (state instanceof Map || found.get("log") == null)) found.put(name, value);
    }
    Object log = found.remove("log");
    if (log == null) return found;
    int first = numberOf(found.get("snapshotIndex")) + 1;
    LoggedLog before = logs.get(server);
    if (before != null && before.first < first) writeChange(server, () -> before.changeAtCompaction(first, log));
    if (before == null || before.first != first) logs.put(server, new LoggedLog(first));
    logs.get(server).committed = numberOf(found.get("commitIndex"));
    found.put("log", logs.get(server).change((Iterable<?>) log, byPlainName(received)));
    return found;
  }

  private static int numberOf(Object value) {
    return value instanceof Number number ? number.intValue() : 0;
  }

  private static Map<String, Object> byPlainName(Map<String, Object> fields) {
    Map<String, Object> plain = new HashMap<>();
    fields.forEach((name, value) -> plain.put(plainName(name), value));
    return plain;
  }

  /**
   * A server's log as the trace has it. A call compares the end of the log, the entries that the received
   * message names, and some older ones in turn. So its time does not grow with the log, and a change of
   * an old entry of a long log may be logged some calls late. A compaction and closing compare all.
   * With LOCKSTEP_WHOLE_LOG=1, each call compares all.
   */
  private final class LoggedLog {
    final int first;
    int committed;
    /** By beforeCompaction, since the last call. */
    private boolean isCompared;
    private final List<Object> objects = new ArrayList<>();
    private final List<String> entries = new ArrayList<>();
    private List<?> log = List.of();
    private int identityTurn;
    private int valueTurn;

    LoggedLog(int first) {
      this.first = first;
    }

    /** The index of the first changed entry, and the entries from there on. */
    Json change(Iterable<?> given, Map<String, Object> received) {
      log = given instanceof List<?> list && given instanceof RandomAccess ? list : listOf(given);
      isCompared = false;
      int same = Math.min(log.size(), entries.size());
      while (same > 0 && differs(same - 1)) same--;
      for (int position : suspects(same, received)) if (position < same && differs(position)) same = position;
      return replace(same, log.size());
    }

    /** A change before an unchanged last entry, or null. Any other may belong to a call that has not ended. */
    Json lateChange() {
      int known = entries.size();
      try {
        if (isCompared || known == 0 || known > log.size() || differs(known - 1)) return null;
        for (int position = 0; position < known; position++) if (differs(position)) return replace(position, known);
        return null;
      } catch (ConcurrentModificationException outdated) {
        // The log was a view, such as a subList, of a list that has changed since the last call.
        return null;
      }
    }

    /** The call that compacts may already have replaced entries that are not committed. */
    Json changeBeforeCompaction() {
      if (isCompared) return null;
      isCompared = true;
      return firstChange(entries.size(), log, this::isOverwritten);
    }

    /** A change of an entry that a snapshot has replaced, or null. The new log begins at the index `next`. */
    Json changeAtCompaction(int next, Object newLog) {
      if (isCompared || entries.isEmpty()) return null;
      int last = entries.size() - 1;
      Object end = entryOrNull(log, last);
      // A compaction in place has moved the entries. Then only those that the last call saw are left.
      boolean isIntact = log != newLog && end != null && textOf(end, last).equals(entries.get(last));
      BiPredicate<Integer, Object> counts = (position, entry) -> isOverwritten(position, entry) && !isCleared(position, entry);
      // Many programs make a placeholder of the snapshot's last entry.
      return firstChange(next - first - 1, isIntact ? log : List.of(), counts);
    }

    /** The first change that counts, in an entry that the last call saw or in one that has its place now. */
    private Json firstChange(int count, List<?> now, BiPredicate<Integer, Object> counts) {
      for (int position = 0; position < Math.min(count, entries.size()); position++) {
        Object seen = objects.get(position);
        Object other = entryOrNull(now, position);
        String known = entries.get(position);
        String text = textOf(seen, position);
        if (text.equals(known) || !counts.test(position, seen)) {
          if (other == null || other == seen) continue;
          text = textOf(other, position);
          if (text.equals(known) || !counts.test(position, other)) continue;
        }
        entries.set(position, text);
        return new Json("[" + (first + position) + ",[" + String.join(",", entries.subList(position, entries.size())) + "]]");
      }
      return null;
    }

    private Object entryOrNull(List<?> list, int position) {
      try {
        return position < list.size() ? list.get(position) : null;
      } catch (RuntimeException outdated) {
        // The list is a view of a list or a storage that has changed since the last call.
        return null;
      }
    }

    /** False if the entry was not committed, and one of another term has replaced it, as a follower may do. */
    private boolean isOverwritten(int position, Object entry) {
      if (first + position <= committed || !hasFields(entry)) return true;
      Map<String, String> fields = textsOf(unwrapped(entry));
      return fields.keySet().stream().allMatch(name -> !plainName(name).equals("term") || had(position, name, fields.get(name)));
    }

    /** Whether an entry has only lost its content, as when a compaction frees its memory. */
    private boolean isCleared(int position, Object entry) {
      if (!hasFields(entry)) return ZEROS.contains(textOf(entry, position));
      Map<String, String> fields = textsOf(unwrapped(entry));
      fields.keySet().removeIf(name -> Set.of("term", "index").contains(plainName(name)));
      return fields.keySet().stream().allMatch(name -> ZEROS.contains(fields.get(name)) || had(position, name, fields.get(name)));
    }

    private Map<String, String> textsOf(Object entry) {
      return entryFields(new StringBuilder(), entry, Fields.of(entry), 0, true).texts();
    }

    private boolean had(int position, String name, String value) {
      String field = text(name) + ":" + value;
      return entries.get(position).contains(field + ",") || entries.get(position).endsWith(field + "}");
    }

    private String textOf(Object entry, int position) {
      return inField("log." + (first + position), () -> written(out -> entry(out, entry, 0, true)));
    }

    private List<Integer> suspects(int count, Map<String, Object> received) {
      List<Integer> positions = new ArrayList<>();
      Object previous = received.get("prevlogindex");
      Object sent = unwrapped(received.get("entries"));
      if (previous instanceof Number && sent instanceof Collection) {
        // With room for indexes that count from 0.
        int start = ((Number) previous).intValue() - first;
        int end = Math.min(start + ((Collection<?>) sent).size() + 3, count);
        for (int at = Math.max(start, 0); at < end; at++) positions.add(at);
      }
      int end = count > BY_IDENTITY && identityTurn > 0 && identityTurn <= count ? identityTurn : count;
      identityTurn = Math.max(end - BY_IDENTITY, 0);
      for (int at = identityTurn; at < end; at++) if (log.get(at) != objects.get(at)) positions.add(at);
      for (int left = Math.min(BY_VALUE, count); left > 0; left--) {
        valueTurn = (valueTurn > 0 && valueTurn <= count ? valueTurn : count) - 1;
        positions.add(valueTurn);
      }
      return positions;
    }

    private boolean differs(int position) {
      objects.set(position, log.get(position));
      return !textOf(log.get(position), position).equals(entries.get(position));
    }

    private Json replace(int start, int end) {
      List<String> changed = new ArrayList<>();
      for (Object entry : log.subList(start, end)) changed.add(textOf(entry, start + changed.size()));
      objects.subList(start, objects.size()).clear();
      entries.subList(start, entries.size()).clear();
      objects.addAll(log.subList(start, end));
      entries.addAll(changed);
      return new Json("[" + (first + start) + ",[" + String.join(",", changed) + "]]");
    }

    private List<Object> listOf(Iterable<?> items) {
      List<Object> list = new ArrayList<>();
      items.forEach(list::add);
      return list;
    }
  }

  /** Names the items of a list that has one item for each server. */
  private Object byServer(Object value) {
    if (!(value instanceof List<?> list) || list.size() != servers.size()) return value;
    Map<Object, Object> named = new HashMap<>();
    for (int i = 0; i < servers.size(); i++) named.put(servers.get(i), ((List<?>) value).get(i));
    return named;
  }

  private static Map<String, Object> message(Object message) {
    Map<String, Object> fields = fieldsOf(message, true);
    if (message instanceof Map || fields.containsKey("type")) return fields;
    fields.put("type", message.getClass().getSimpleName());
    return fields;
  }

  private void write(Object line) throws IOException {
    append(json(line) + "\n");
  }

  private void append(String line) throws IOException {
    if (!isReleased) file.write(line.getBytes(StandardCharsets.UTF_8));
    else {
      try (FileOutputStream again = new FileOutputStream(path, true)) {
        again.write(line.getBytes(StandardCharsets.UTF_8));
      }
    }
  }

  /** Text that is JSON already. */
  private record Json(String text) {}

  /** The content of a container of Java's library. An array or a buffer becomes a list. */
  private static Object unwrapped(Object value) {
    if (value instanceof Optional<?> optional) return unwrapped(optional.orElse(null));
    if (value instanceof OptionalInt optional) return unwrapped(optional.stream().boxed().findAny());
    if (value instanceof OptionalLong optional) return unwrapped(optional.stream().boxed().findAny());
    if (value instanceof AtomicReference<?> reference) return unwrapped(reference.get());
    if (value instanceof AtomicBoolean flag) return flag.get();
    if (value instanceof Date date) {
      // A Timestamp of JDBC has nanoseconds too.
      boolean isFiner = value.getClass().getName().equals("java.sql.Timestamp") && date.toInstant().getNano() % 1_000_000 != 0;
      return isFiner ? date.toInstant() : (Object) date.getTime();
    }
    if (value == null || !(value instanceof ByteBuffer || value.getClass().isArray())) return value;
    List<Object> items = new ArrayList<>();
    if (value instanceof ByteBuffer buffer) {
      // From 0, because a state machine that reads the command moves the position.
      for (int i = 0; i < buffer.limit(); i++) items.add(buffer.get(i));
    } else {
      for (int i = 0; i < Array.getLength(value); i++) items.add(Array.get(value, i));
    }
    return items;
  }

  private static boolean isText(Object value) {
    return PLANS.get(value.getClass()).isText;
  }

  /** A field such as lastEntry has only the position of an entry. */
  private static final Pattern ONE_ENTRY = Pattern.compile("(log|new|next)?entry");
  private static final Pattern OF_ENTRIES = Pattern.compile("(log|entry)?term(id|number)?|epoch");
  private static final Pattern OF_MESSAGES = Pattern.compile(".*entries|(prev|last)log.*|success|.*granted");
  private static final Set<String> ZEROS = Set.of("null", "0", "false", "\"\"", "[]", "{}");
  /** The check knows a leader's empty entry by this word. */
  private static final Pattern NO_OP = Pattern.compile("no.?op", Pattern.CASE_INSENSITIVE);
  /** The containers of these packages add nothing to their content. */
  private static final Pattern LIBRARY =
      Pattern.compile(
          "^(javax?|jakarta|jdk|sun|kotlinx?|scala|clojure|groovy|io\\.(vavr|netty)|it\\.unimi|com\\.(google\\.(common|gson)|fasterxml)"
              + "|tools\\.jackson|org\\.(apache\\.commons|eclipse\\.collections|json|agrona|pcollections))\\.|com\\.google\\.protobuf\\.");

  private static final ClassValue<Boolean> IS_OF_LIBRARY =
      new ClassValue<>() {
        @Override
        protected Boolean computeValue(Class<?> type) {
          return LIBRARY.matcher(type.getName()).find();
        }
      };

  /** What is the same for all objects of a class. Reflection is too slow to ask it for each object. */
  private static final class Plan {
    final boolean isText;
    final boolean isJsonTree;
    final boolean hasFields;
    final boolean isProtobuf;
    /** Whether the class is the program's own, and so a part of a command. */
    final boolean isOwn;
    final Class<?> type;
    /** The name of the class as JSON. */
    final String name;
    /** The fields of its objects, with a Field as each value. Null before the first object is read. */
    volatile Fields declared;

    Plan(Class<?> of) {
      isText = isAny(of, CharSequence.class, Character.class, UUID.class, Path.class, URI.class) || of.getName().startsWith("java.time.");
      isJsonTree = Iterable.class.isAssignableFrom(of) && isJsonNode(of);
      hasFields = !(isText || isAny(of, Boolean.class, Number.class, Json.class, Enum.class, Iterable.class)
          || PROTOBUF_TYPES.get(of).contains("EnumValueDescriptor"));
      isProtobuf = PROTOBUF_TYPES.get(of).contains("MessageOrBuilder");
      // A constant with a body has a class of its own.
      type = Enum.class.isAssignableFrom(of) && !of.isEnum() ? of.getSuperclass() : of;
      isOwn = !IGNORES_TYPES && !IS_OF_LIBRARY.get(type) && !type.isAnonymousClass() && !type.isSynthetic();
      name = text(type.getName());
    }

    private static boolean isAny(Class<?> type, Class<?>... others) {
      return Arrays.stream(others).anyMatch(other -> other.isAssignableFrom(type));
    }

    private static boolean isJsonNode(Class<?> type) {
      return type != null && (type.getName().endsWith("jackson.databind.JsonNode") || isJsonNode(type.getSuperclass()));
    }
  }

  private static final ClassValue<Plan> PLANS =
      new ClassValue<>() {
        @Override
        protected Plan computeValue(Class<?> type) {
          return new Plan(type);
        }
      };

  /** The fields of an object, or the entries of a map, in the order of their names. The keys are their plain names. */
  private record Fields(String[] names, String[] keys, Object[] values) {
    static Fields of(Object value) {
      if (value instanceof Map) return ofSorted(fieldsOf(value, true));
      Plan plan = PLANS.get(value.getClass());
      if (plan.isProtobuf) return ofSorted(protobufFields(value));
      if (plan.declared == null) {
        requireReadable(value, true);
        plan.declared = ofSorted(fieldsToRead(value, true, false));
      }
      Fields declared = plan.declared;
      Object[] values = new Object[declared.size()];
      for (int at = 0; at < values.length; at++) values[at] = read((Field) declared.values[at], value);
      return new Fields(declared.names, declared.keys, values);
    }

    static Fields ofSorted(Map<String, ?> map) {
      Fields fields = new Fields(new String[map.size()], new String[map.size()], new Object[map.size()]);
      int at = 0;
      for (Map.Entry<String, ?> each : map.entrySet()) {
        fields.names[at] = each.getKey();
        fields.keys[at] = plainName(each.getKey());
        fields.values[at++] = each.getValue();
      }
      return fields;
    }

    int size() {
      return names.length;
    }

    boolean has(String key) {
      for (String each : keys) if (each.equals(key)) return true;
      return false;
    }

    Map<String, Object> toMap() {
      Map<String, Object> map = new TreeMap<>();
      for (int at = 0; at < size(); at++) map.put(names[at], values[at]);
      return map;
    }
  }

  /** Writes an object with its fields in the order of their names. The last field of a name counts. */
  private static final class Members {
    final StringBuilder out;
    private final int start;
    private String[] names = new String[4];
    /** Where each field begins in `out`. */
    private int[] starts = new int[4];
    private int count;
    private boolean isSorted = true;

    Members(StringBuilder out) {
      this.out = out.append('{');
      start = out.length();
    }

    /** Begins a field. Its value comes next. */
    StringBuilder add(String name) {
      if (count == names.length) {
        names = Arrays.copyOf(names, 2 * count);
        starts = Arrays.copyOf(starts, 2 * count);
      }
      if (count > 0) {
        isSorted &= names[count - 1].compareTo(name) < 0;
        out.append(',');
      }
      names[count] = name;
      starts[count++] = out.length();
      return text(out, name).append(':');
    }

    /** The JSON of each field's value. */
    Map<String, String> texts() {
      Map<String, String> texts = wholeFields();
      texts.replaceAll((name, field) -> field.substring(text(name).length() + 1));
      return texts;
    }

    StringBuilder end() {
      if (!isSorted) {
        Collection<String> fields = wholeFields().values();
        out.setLength(start);
        for (String field : fields) (out.length() == start ? out : out.append(',')).append(field);
      }
      return out.append('}');
    }

    private Map<String, String> wholeFields() {
      Map<String, String> fields = new TreeMap<>();
      for (int at = 0; at < count; at++) fields.put(names[at], out.substring(starts[at], at + 1 < count ? starts[at + 1] - 1 : out.length()));
      return fields;
    }
  }

  private interface Writer {
    void write(StringBuilder out, Object value, int depth);
  }

  private static String written(Consumer<StringBuilder> write) {
    StringBuilder out = new StringBuilder(256);
    write.accept(out);
    return out.toString();
  }

  /** Whether a value is written as its fields. A map's are its entries. */
  private static boolean hasFields(Object wrapped) {
    Object value = unwrapped(wrapped);
    return value != null && PLANS.get(value.getClass()).hasFields;
  }

  private String json(Object value) {
    return written(out -> plain(out, value, 0));
  }

  /** Writes a value of one of the most frequent classes, and says whether it was one. */
  private static boolean wroteSimple(StringBuilder out, Object value) {
    if (value instanceof String string) text(out, string);
    else if (value instanceof Integer number) out.append(number.intValue());
    else if (value instanceof Long number) out.append(number.longValue());
    else return false;
    return true;
  }

  /** A value of Raft itself, such as a message, a role or a configuration. Its class does not matter. */
  private void plain(StringBuilder out, Object wrapped, int depth) {
    if (wroteSimple(out, wrapped)) return;
    Object value = unwrapped(wrapped);
    if (isJsonTree(value)) out.append(value);
    else if (value instanceof Iterable<?> values && !isText(value)) list(out, values, depth, this::plain);
    else if (!hasFields(value)) out.append(scalar(value));
    else plainFields(out, value, depth);
  }

  private void plainFields(StringBuilder out, Object value, int depth) {
    Fields fields = Fields.of(value);
    Members members = new Members(out);
    for (int at = 0; at < fields.size(); at++) {
      try {
        plainField(members.add(fields.names[at]), fields.keys[at], fields.values[at], deeper(value, depth));
      } catch (NotWhole error) {
        throw error.in(fields.names[at]);
      }
    }
    members.end();
  }

  private void plainField(StringBuilder out, String key, Object value, int depth) {
    Object content = unwrapped(value);
    if (key.equals("command")) command(out, content, depth);
    else if (key.endsWith("entry") && ONE_ENTRY.matcher(key).matches() && isEntry(content)) entry(out, content, depth, false);
    else if (!(content instanceof Iterable<?> values) || isJsonTree(content) || isText(content)) plain(out, content, depth);
    else if (key.equals("entries")) list(out, values, depth, (to, item, inner) -> entry(to, item, inner, false));
    else list(out, values, depth, this::entryOrPlain);
  }

  /** A command has one form, whatever the list of its entry is called. */
  private void entryOrPlain(StringBuilder out, Object item, int depth) {
    if (isEntry(item)) entry(out, item, depth, false);
    else plain(out, item, depth);
  }

  /** A message has a term too, and may be in the list of an envelope. */
  private static boolean isEntry(Object value) {
    if (!hasFields(value)) return false;
    List<String> keys = List.of(Fields.of(unwrapped(value)).keys);
    return keys.stream().anyMatch(OF_ENTRIES.asMatchPredicate()) && keys.stream().noneMatch(OF_MESSAGES.asMatchPredicate());
  }

  /** An entry of a log or of a message. */
  private void entry(StringBuilder out, Object wrapped, int depth, boolean hasTypes) {
    Object value = unwrapped(wrapped);
    Fields fields = value instanceof Map || hasFields(value) ? Fields.of(value) : null;
    if (fields != null && (fields.has("term") || value instanceof Map)) entryFields(out, value, fields, depth, hasTypes).end();
    else command(out, value, depth);
  }

  private static boolean hasTerm(Object value) {
    return hasFields(value) && Fields.of(value).has("term");
  }

  private Members entryFields(StringBuilder out, Object entry, Fields fields, int depth, boolean hasTypes) {
    Members members = new Members(out);
    boolean hasContent = false;
    for (int at = 0; at < fields.size(); at++) {
      String key = fields.keys[at];
      Object each = fields.values[at];
      boolean isOfRaft = key.equals("term") || key.equals("index") || key.startsWith("conf") && hasVoters(unwrapped(each));
      boolean isKind = each instanceof Enum && (key.endsWith("type") || key.endsWith("kind"));
      hasContent |= !isOfRaft;
      members.add(fields.names[at]);
      try {
        if (isOfRaft || isKind) plain(out, each, depth + 1);
        else command(out, each, depth + 1);
      } catch (NotWhole error) {
        throw error.in(fields.names[at]);
      }
    }
    // PutEntry(1, "k") and DeleteEntry(1, "k") are different entries. But a message may have other classes than the log.
    if (!hasContent || fields.has("command") || IGNORES_TYPES || entry instanceof Map) return members;
    Plan plan = PLANS.get(entry.getClass());
    if (plan.isProtobuf) return members;
    boolean holdsCommand = fields.has("cmd") || fields.has("data") || fields.has("payload");
    if (hasOwnSupertype(entry.getClass())) members.add("class").append(plan.name);
    // The check compares $types only if both entries have them.
    else if (hasTypes && !holdsCommand) members.add("$types").append("{\"entry\":").append(plan.name).append('}');
    return members;
  }

  private static boolean hasVoters(Object value) {
    if (!hasFields(value)) return false;
    Fields fields = Fields.of(value);
    return fields.has("voters") || fields.has("votersets");
  }

  private static boolean hasOwnSupertype(Class<?> type) {
    for (Class<?> each : type.getInterfaces()) if (!IS_OF_LIBRARY.get(each)) return true;
    return !IS_OF_LIBRARY.get(type.getSuperclass());
  }

  /** An entry, or its command. A command may have a field `term` too. */
  private void applied(StringBuilder out, Object wrapped, int depth) {
    Object value = unwrapped(wrapped);
    boolean isMap = value instanceof Map;
    boolean isCommand = !hasTerm(value)
        || commandsWithTerm.contains(isMap ? Map.class : value.getClass()) && !(isMap && Fields.of(value).has("command"));
    if (isCommand) command(out, value, depth);
    else entry(out, value, depth, true);
  }

  private String commandText(Object value, int depth) {
    return written(out -> command(out, value, depth));
  }

  /** A command, or a part of one. Its classes belong to it: Put("k") and Delete("k") are different commands. */
  private void command(StringBuilder out, Object wrapped, int depth) {
    if (depth < DEEPEST && wroteSimple(out, wrapped)) return;
    Object value = unwrapped(wrapped);
    Plan plan = value == null ? null : PLANS.get(value.getClass());
    if (plan == null || plan.isJsonTree) {
      out.append(value);
      return;
    }
    int inner = deeper(value, depth);
    if (value instanceof Enum<?> constant && (IGNORES_TYPES || NO_OP.matcher(constant.name()).matches())) out.append(scalar(value));
    else if (plan.hasFields && !(value instanceof Map)) classAndFields(out, value, plan, Fields.of(value), inner).end();
    else if (value instanceof Iterable<?> values && !plan.isText) commandList(out, values, plan, depth);
    else if (plan.isOwn || value instanceof Enum) {
      Members own = besideContent(out, value, plan, inner);
      own.add("$value");
      if (value instanceof Number number) text(out, String.valueOf(number.doubleValue()));
      else commandContent(out, value, inner);
      own.end();
    } else commandContent(out, value, inner);
  }

  private Members classAndFields(StringBuilder out, Object value, Plan plan, Fields fields, int depth) {
    Members members = new Members(out);
    if (!IGNORES_TYPES) {
      members.add("class").append(plan.isProtobuf ? text((String) ask(ask(value, "getDescriptorForType"), "getFullName")) : plan.name);
    }
    for (int at = 0; at < fields.size(); at++) {
      try {
        command(members.add(key(fields.names[at], depth)), fields.values[at], depth);
      } catch (NotWhole error) {
        throw error.in(fields.names[at]);
      }
    }
    if (fields.has("term")) commandsWithTerm.add(plan.type);
    return members;
  }

  /** The class of an enum, a number, a text or a container, and the fields that it adds. */
  private Members besideContent(StringBuilder out, Object value, Plan plan, int depth) {
    Map<String, Object> own = value instanceof Enum ? Map.of() : declaredFields(value, true, true);
    return classAndFields(out, value, plan, Fields.ofSorted(own), depth);
  }

  private void commandList(StringBuilder out, Iterable<?> values, Plan plan, int depth) {
    StringBuilder own = plan.isOwn ? besideContent(new StringBuilder(), values, plan, depth + 1).end() : null;
    int count = items(out.append('['), values, depth, this::command);
    // It stays a list, so that the check finds the commands of a batch in it.
    if (own != null) out.append(count > 0 ? "," : "").append("{\"$list\":").append(own).append('}');
    out.append(']');
  }

  private void commandContent(StringBuilder out, Object value, int depth) {
    if (!(value instanceof Map<?, ?> map)) {
      out.append(scalar(value));
      return;
    }
    Members members = new Members(out);
    Set<String> names = new HashSet<>();
    map.forEach((key, each) -> {
      String name = key(key, depth);
      if (plainName(name).equals("term")) commandsWithTerm.add(Map.class);
      try {
        command(members.add(name), each, depth);
      } catch (NotWhole error) {
        throw error.in(name);
      }
      if (!names.add(name)) throw new NotWhole("Two keys of a map have the text " + name + ". Use keys of one class.", null);
    });
    members.end();
  }

  /** A key of a command's map as text. Names that the logger makes are "class", or begin with one "$". */
  private String key(Object key, int depth) {
    if (key instanceof String name) return name.equals("class") || name.startsWith("$") ? "$$" + name : name;
    String json = commandText(key, depth);
    if (json.startsWith("\"")) return key(String.valueOf(unwrapped(key)), depth);
    return json.matches("-?\\d+|true|false") ? json : "$" + json;
  }

  /** A tree of Jackson is iterable, but shows neither its names nor its texts that way. Its own text is JSON. */
  private static boolean isJsonTree(Object value) {
    return value != null && PLANS.get(value.getClass()).isJsonTree;
  }

  private static String scalar(Object value) {
    if (value == null || value instanceof Boolean) return String.valueOf(value);
    if (value instanceof Number number) {
      double near = number.doubleValue();
      // The check would round it.
      boolean isTooFine = value instanceof BigDecimal exact && exact.scale() != 0 && Double.isFinite(near)
          && BigDecimal.valueOf(near).compareTo(exact) != 0;
      return Double.isFinite(near) && !isTooFine ? value.toString() : "{\"$number\":" + text(value.toString()) + "}";
    }
    if (value instanceof Json(String json)) return json;
    if (value instanceof Enum<?> constant) return text(constant.name());
    return text(isText(value) ? value.toString() : (String) ask(value, "getName"));
  }

  private static void list(StringBuilder out, Iterable<?> values, int depth, Writer writer) {
    items(out.append('['), values, depth, writer);
    out.append(']');
  }

  /** Writes the items with commas between them, and gives their number. Those of a set are sorted. */
  private static int items(StringBuilder out, Iterable<?> values, int depth, Writer writer) {
    List<String> ofSet = values instanceof Set ? new ArrayList<>() : null;
    int count = 0;
    for (Object each : values) {
      try {
        int inner = deeper(values, depth);
        if (ofSet != null) ofSet.add(written(item -> writer.write(item, each, inner)));
        else writer.write(count == 0 ? out : out.append(','), each, inner);
      } catch (NotWhole error) {
        throw error.in(String.valueOf(count));
      }
      count++;
    }
    if (ofSet != null) out.append(String.join(",", ofSet.stream().sorted().toList()));
    return count;
  }

  private static int deeper(Object value, int depth) {
    if (depth < DEEPEST) return depth + 1;
    throw new NotWhole("A " + value.getClass().getName() + " contains itself, or is nested too deeply. Make the field transient.", null);
  }

  /** A value that cannot be logged whole, with the fields that lead to it. */
  private static final class NotWhole extends IllegalArgumentException {
    private static final long serialVersionUID = 1;
    private final ArrayList<String> path = new ArrayList<>();

    NotWhole(String problem, Exception cause) {
      super(problem, cause);
    }

    NotWhole in(String name) {
      path.addFirst(name);
      return this;
    }

    @Override
    public String getMessage() {
      return (path.isEmpty() ? "" : String.join(".", path.subList(0, Math.min(path.size(), 8))) + ": ") + super.getMessage();
    }
  }

  private static String inField(String name, Supplier<String> write) {
    try {
      return write.get();
    } catch (NotWhole error) {
      throw error.in(name);
    }
  }

  /**
   * The fields of an object, private ones too, or the entries of a map.
   *
   * @param isWhole false for a server, which may extend a class such as Thread that hides its fields
   */
  private static Map<String, Object> fieldsOf(Object value, boolean isWhole) {
    if (value instanceof Map<?, ?> map) {
      Map<String, Object> fields = new TreeMap<>();
      map.forEach((name, each) -> fields.put(String.valueOf(name), each));
      if (fields.size() < map.size()) throw notWhole(value, null);
      return fields;
    }
    if (isWhole || PLANS.get(value.getClass()).isProtobuf) return Fields.of(value).toMap();
    requireReadable(value, false);
    return declaredFields(value, false, false);
  }

  private static void requireReadable(Object value, boolean isWhole) {
    Class<?> type = value.getClass();
    // The lite runtime of protobuf has no schemas, and its fields hold caches that change.
    boolean isLite = PROTOBUF_TYPES.get(type).contains("MessageLiteOrBuilder");
    if (isLite || isWhole && (type.isSynthetic() || type.getName().startsWith("java."))) throw notWhole(value, null);
  }

  private static Map<String, Object> declaredFields(Object value, boolean isWhole, boolean isContainer) {
    Map<String, Object> fields = new TreeMap<>();
    fieldsToRead(value, isWhole, isContainer).forEach((name, field) -> fields.put(name, read(field, value)));
    return fields;
  }

  /** @param isContainer whether the value extends a container of a library, whose fields are only its content */
  private static Map<String, Field> fieldsToRead(Object value, boolean isWhole, boolean isContainer) {
    Map<String, Field> fields = new TreeMap<>();
    for (Class<?> type = value.getClass(); type != Object.class; type = type.getSuperclass()) {
      if (isContainer && IS_OF_LIBRARY.get(type)) break;
      for (Field field : type.getDeclaredFields()) {
        // The compiler's fields "val$…" hold what a local or an anonymous class has captured.
        boolean isCaptured = isWhole && field.getName().startsWith("val$");
        if (Modifier.isStatic(field.getModifiers()) || field.isSynthetic() && !isCaptured) continue;
        try {
          field.setAccessible(true);
          if (isWhole && Modifier.isTransient(field.getModifiers())) continue;
          // In a container, a bare Object is a lock.
          if (isContainer && field.get(value) != null && field.get(value).getClass() == Object.class) continue;
          boolean isShadowed = fields.containsKey(field.getName());
          fields.put(isShadowed ? type.getName() + "." + field.getName() : field.getName(), field);
        } catch (IllegalAccessException | RuntimeException hidden) {
          if (isWhole) throw notWhole(value, hidden);
        }
      }
    }
    return fields;
  }

  private static Object read(Field field, Object value) {
    try {
      return field.get(value);
    } catch (IllegalAccessException hidden) {
      throw notWhole(value, hidden);
    }
  }

  /** The names of all classes and interfaces of protobuf that a class has, also of a copy in another package. */
  private static final ClassValue<Set<String>> PROTOBUF_TYPES =
      new ClassValue<>() {
        @Override
        protected Set<String> computeValue(Class<?> type) {
          Set<String> names = new HashSet<>();
          if (type.getPackageName().endsWith("com.google.protobuf")) names.add(type.getSimpleName());
          if (type.getSuperclass() != null) names.addAll(get(type.getSuperclass()));
          for (Class<?> each : type.getInterfaces()) names.addAll(get(each));
          return names;
        }
      };

  /** The fields of its schema, zeros too. Left out is only a field that can tell that it is not set. */
  private static Map<String, Object> protobufFields(Object message) {
    Map<String, Object> fields = new TreeMap<>();
    Map<?, ?> present = (Map<?, ?>) ask(message, "getAllFields");
    for (Object field : (List<?>) ask(ask(message, "getDescriptorForType"), "getFields")) {
      Object value = present.get(field);
      if (value == null && (Boolean) ask(field, "hasPresence")) continue;
      if (value == null) value = (Boolean) ask(field, "isRepeated") ? List.of() : ask(field, "getDefaultValue");
      // A set is written in one order, whichever order the map has.
      if ((Boolean) ask(field, "isMapField")) value = new HashSet<>((List<?>) value);
      fields.put((String) ask(field, "getName"), value);
    }
    present.forEach((field, value) -> {
      if ((Boolean) ask(field, "isExtension")) fields.put("[" + ask(field, "getFullName") + "]", value);
    });
    byte[] unknown = (byte[]) ask(ask(message, "getUnknownFields"), "toByteArray");
    if (unknown.length > 0) fields.put("[unknown]", unknown);
    return fields;
  }

  /** Calls a method of protobuf, which this file does not import. */
  private static Object ask(Object value, String name) {
    try {
      Method method = value.getClass().getMethod(name);
      method.setAccessible(true);
      return method.invoke(value);
    } catch (ReflectiveOperationException | RuntimeException hidden) {
      throw notWhole(value, hidden);
    }
  }

  private static NotWhole notWhole(Object value, Exception cause) {
    String advice = " cannot be logged whole. Give the logger text, bytes or a map.";
    return new NotWhole("A " + value.getClass().getName() + advice, cause);
  }

  private static String plainName(String name) {
    int same = 0;
    while (same < name.length() && name.charAt(same) >= 'a' && name.charAt(same) <= 'z') same++;
    if (same == name.length()) return name;
    StringBuilder plain = new StringBuilder();
    for (char letter : name.toCharArray()) {
      if (letter < 128 && Character.isLetter(letter)) plain.append(Character.toLowerCase(letter));
    }
    return plain.toString();
  }

  private static String text(String value) {
    return text(new StringBuilder(), value).toString();
  }

  private static StringBuilder text(StringBuilder out, String value) {
    out.append('"');
    int copied = 0;
    for (int at = 0; at < value.length(); at++) {
      char letter = value.charAt(at);
      boolean isCode = letter < ' ' || Character.isSurrogate(letter);
      if (!isCode && letter != '"' && letter != '\\') continue;
      out.append(value, copied, at).append('\\').append(isCode ? "u" + HexFormat.of().toHexDigits(letter) : letter);
      copied = at + 1;
    }
    return (copied == 0 ? out.append(value) : out.append(value, copied, value.length())).append('"');
  }

  /** What is in the file, without a last line that a killed process did not finish: that is removed. */
  private static String wholeLines(String path) throws IOException {
    try (RandomAccessFile file = new RandomAccessFile(path, "rw")) {
      byte[] content = new byte[Math.toIntExact(file.length())];
      file.readFully(content);
      int end = content.length;
      while (end > 0 && content[end - 1] != '\n') end--;
      if (end < content.length) file.setLength(end);
      return new String(content, 0, end, StandardCharsets.UTF_8);
    }
  }
}
