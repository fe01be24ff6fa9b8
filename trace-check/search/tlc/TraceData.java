import com.sun.management.OperatingSystemMXBean;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import tlc2.value.impl.BoolValue;
import tlc2.value.impl.IntValue;
import tlc2.value.impl.RecordValue;
import tlc2.value.impl.SetEnumValue;
import tlc2.value.impl.StringValue;
import tlc2.value.impl.TupleValue;
import tlc2.value.impl.Value;
import util.ToolIO;
import util.UniqueString;

/**
 * The operators of spec/traces/TraceData.tla, for TLC, from the file traces.txt of the folder that
 * it runs in. Each line is a value of TLA+. The first is the names of an event's fields. Then each
 * trace is a record [logged, initial], and for each event the sequence of its fields.
 * An event becomes a value when TLC asks for it; until then it is a range of bytes.
 */
public class TraceData {
  private static volatile TraceData latest;

  /** As TLC has it: another object for each run, and null where it runs once. */
  private final String folder;
  private final byte[] bytes;
  private final UniqueString[] fields;
  private final List<RecordValue> headers = new ArrayList<>();
  private final List<int[]> eventStarts = new ArrayList<>();
  private final ThreadLocal<Latest> latestEvent = ThreadLocal.withInitial(Latest::new);
  private final ThreadLocal<Map<ByteBuffer, UniqueString>> names =
      ThreadLocal.withInitial(HashMap::new);

  /** The event that a worker asked for last: it asks for it several times in a step. */
  private static final class Latest {
    int trace;
    int position;
    Value event;
  }

  static {
    if (Boolean.getBoolean("lockstep.cpuTime")) tellCpuTimeAtTheEnd();
  }

  /** For measurements: the CPU time of the whole process, in milliseconds. */
  private static void tellCpuTimeAtTheEnd() {
    OperatingSystemMXBean system =
        (OperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean();
    Runtime.getRuntime()
        .addShutdownHook(
            new Thread(
                () -> System.out.println("CPU time " + system.getProcessCpuTime() / 1_000_000)));
  }

  private TraceData(String folder) {
    this.folder = folder;
    try {
      bytes = Files.readAllBytes(Path.of(folder == null ? "" : folder, "traces.txt"));
    } catch (IOException error) {
      throw new IllegalStateException("cannot read the prepared traces", error);
    }
    TupleValue all = (TupleValue) new Parser(0).value();
    fields = new UniqueString[all.elems.length];
    for (int k = 0; k < fields.length; k++) fields[k] = ((StringValue) all.elems[k]).getVal();
    index(lineAfter(0));
  }

  /** The traces of this run: one process may check others after these. */
  private static TraceData traces() {
    TraceData known = latest;
    return known != null && known.folder == ToolIO.getUserDir() ? known : read();
  }

  private static synchronized TraceData read() {
    if (latest == null || latest.folder != ToolIO.getUserDir()) {
      latest = new TraceData(ToolIO.getUserDir());
    }
    return latest;
  }

  private int lineAfter(int start) {
    int end = start;
    while (bytes[end] != '\n') end++;
    return end + 1;
  }

  private void index(int firstLine) {
    List<Integer> starts = new ArrayList<>();
    for (int line = firstLine; line < bytes.length; line = lineAfter(line)) {
      if (bytes[line] == '[') {
        if (!headers.isEmpty()) endTrace(starts);
        headers.add((RecordValue) new Parser(line).value());
      } else {
        starts.add(line);
      }
    }
    if (!headers.isEmpty()) endTrace(starts);
  }

  private void endTrace(List<Integer> starts) {
    eventStarts.add(starts.stream().mapToInt(Integer::intValue).toArray());
    starts.clear();
  }

  public static Value TraceCount() {
    return IntValue.gen(traces().headers.size());
  }

  public static Value TraceLength(Value trace) {
    return IntValue.gen(traces().eventStarts.get(((IntValue) trace).val - 1).length);
  }

  public static Value LoggedVariables(Value trace, Value server) {
    return ((RecordValue) traces().headerField(trace, "logged")).select(server);
  }

  public static Value InitialVariables(Value trace) {
    return traces().headerField(trace, "initial");
  }

  public static Value EventAt(Value trace, Value position) {
    return traces().event(((IntValue) trace).val, ((IntValue) position).val);
  }

  private Value headerField(Value trace, String name) {
    return headers.get(((IntValue) trace).val - 1).select(new StringValue(name));
  }

  private Value event(int trace, int position) {
    Latest mine = latestEvent.get();
    if (mine.trace != trace || mine.position != position) {
      mine.event = parseEvent(eventStarts.get(trace - 1)[position - 1]);
      mine.trace = trace;
      mine.position = position;
    }
    return mine.event;
  }

  private Value parseEvent(int start) {
    TupleValue values = (TupleValue) new Parser(start).value();
    RecordValue event = new RecordValue(fields.clone(), values.elems, false);
    event.deepNormalize();
    return event;
  }

  /** Reads a value as src/tla/engine/show.ts writes it. */
  private final class Parser {
    private int at;

    Parser(int start) {
      at = start;
    }

    Value value() {
      switch (bytes[at]) {
        case '[':
          return record();
        case '{':
          return new SetEnumValue(values(1, '}'), false);
        case '<':
          return new TupleValue(values(2, '>'));
        case '"':
          at++;
          return new StringValue(textUpTo('"', 1));
        case 'T':
          at += 4;
          return BoolValue.ValTrue;
        case 'F':
          at += 5;
          return BoolValue.ValFalse;
        default:
          return number();
      }
    }

    private Value number() {
      int number = 0;
      int start = at;
      for (; bytes[at] >= '0' && bytes[at] <= '9'; at++) number = 10 * number + bytes[at] - '0';
      if (at == start) throw new IllegalStateException("no value at byte " + at);
      return IntValue.gen(number);
    }

    /** The text before a character; so many bytes from that one on are skipped. */
    private UniqueString textUpTo(char end, int skipped) {
      int start = at;
      while (bytes[at] != end) at++;
      at += skipped;
      return nameOf(ByteBuffer.wrap(bytes, start, at - skipped - start));
    }

    /** The values between brackets of so many characters. */
    private Value[] values(int bracket, char end) {
      List<Value> values = new ArrayList<>();
      for (at += bracket; bytes[at] != end; ) {
        values.add(value());
        if (bytes[at] == ',') at += 2;
      }
      at += bracket;
      return values.toArray(new Value[0]);
    }

    private Value record() {
      List<UniqueString> fieldNames = new ArrayList<>();
      List<Value> values = new ArrayList<>();
      for (at++; bytes[at] != ']'; ) {
        fieldNames.add(textUpTo(' ', " |-> ".length()));
        values.add(value());
        if (bytes[at] == ',') at += 2;
      }
      at++;
      return new RecordValue(
          fieldNames.toArray(new UniqueString[0]), values.toArray(new Value[0]), false);
    }
  }

  /** Of the few strings that traces hold, each is made once. */
  private UniqueString nameOf(ByteBuffer range) {
    UniqueString known = names.get().get(range);
    if (known != null) return known;
    UniqueString name = UniqueString.of(StandardCharsets.UTF_8.decode(range.duplicate()).toString());
    names.get().put(range, name);
    return name;
  }
}
