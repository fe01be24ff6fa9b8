import java.io.BufferedReader;
import java.io.BufferedWriter;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import tla2sany.semantic.FormalParamNode;
import tla2sany.semantic.OpDefNode;
import tlc2.tool.Action;
import tlc2.tool.EvalControl;
import tlc2.tool.StateVec;
import tlc2.tool.TLCState;
import tlc2.tool.coverage.CostModel;
import tlc2.tool.impl.FastTool;
import tlc2.util.Context;
import tlc2.util.FP64;
import tlc2.value.impl.Applicable;
import tlc2.value.impl.Enumerable;
import tlc2.value.impl.FcnRcdValue;
import tlc2.value.impl.IntValue;
import tlc2.value.impl.LazyValue;
import tlc2.value.impl.Value;
import tlc2.value.impl.ValueEnumeration;
import util.SimpleFilenameToStream;
import util.ToolIO;
import util.UniqueString;

/**
 * Asks TLC's evaluator many questions about the module Constructs in the current folder. A normal
 * run of TLC ends at its first error, and most of these questions have an error as their answer.
 *
 * A line of questions.txt has four parts, separated by tabs: "value" or "step"; a term, as names of
 * definitions in prefix order; the values of a, b and c; and their next values. Its line in
 * answers.txt has the value, or each value of y' that the step generates, or "error".
 */
final class TlcEvaluates {
  private static final Map<String, OpDefNode> definitions = new HashMap<>();
  private static FastTool tool;

  /** A term's operands are not cached, so it is evaluated as if they were written inline. */
  private static LazyValue term(Iterator<String> names) {
    OpDefNode definition = definitions.get(names.next());
    Context context = Context.Empty;
    for (FormalParamNode parameter : definition.getParams()) context = context.cons(parameter, term(names));
    return new LazyValue(definition.getBody(), context, false, CostModel.DO_NOT_RECORD);
  }

  private static LazyValue term(String names) {
    return term(Arrays.asList(names.split(" ")).iterator());
  }

  /** The value as a variable would store it. */
  private static Value stored(LazyValue term, TLCState now, TLCState next) {
    Value value = tool.eval(term.expr, term.con, now, next, EvalControl.Clear, CostModel.DO_NOT_RECORD);
    value.deepNormalize();
    value.fingerPrint(0);
    return value;
  }

  private static TLCState state(String operands) {
    TLCState state = TLCState.Empty.createEmpty().bind(UniqueString.uniqueStringOf("y"), IntValue.gen(0));
    String[] names = operands.split(" ");
    for (int i = 0; i < names.length; i++) {
      Value value = stored(term(names[i]), TLCState.Empty, TLCState.Empty);
      state = state.bind(UniqueString.uniqueStringOf("abc".substring(i, i + 1)), value);
    }
    return state;
  }

  /** The same text for equal values, however TLC stores and orders them. */
  private static String text(Value value) {
    TreeSet<String> parts = new TreeSet<>();
    if (value instanceof Enumerable) {
      ValueEnumeration elements = ((Enumerable) value).elements();
      for (Value each; (each = elements.nextElement()) != null; ) parts.add(text(each));
      return "{" + String.join(",", parts) + "}";
    }
    if (!(value instanceof Applicable)) return value.toString();
    FcnRcdValue function = (FcnRcdValue) value.toFcnRcd();
    Value[] keys = function.getDomainAsValues();
    for (int i = 0; i < keys.length; i++) parts.add(text(keys[i]) + ":" + text(function.values[i]));
    return "(" + String.join(",", parts) + ")";
  }

  private static String answer(String[] question) {
    LazyValue term = term(question[1]);
    TLCState now = state(question[2]);
    if (question[0].equals("value")) return text(stored(term, now, state(question[3])));
    StateVec states = tool.getNextStates(new Action(term.expr, term.con), now);
    List<String> values = new ArrayList<>();
    for (int i = 0; i < states.size(); i++) {
      states.elementAt(i).fingerPrint();
      values.add(text((Value) states.elementAt(i).lookup("y")));
    }
    values.sort(null);
    return String.join(" ", values);
  }

  public static void main(String[] none) throws Exception {
    FP64.Init();
    tool = new FastTool("Constructs", "Constructs", new SimpleFilenameToStream());
    for (OpDefNode each : tool.getRootModule().getOpDefs()) definitions.put(each.getName().toString(), each);
    ToolIO.out = new PrintStream(OutputStream.nullOutputStream());
    try (BufferedReader questions = Files.newBufferedReader(Path.of("questions.txt"));
        BufferedWriter answers = Files.newBufferedWriter(Path.of("answers.txt"))) {
      for (String line; (line = questions.readLine()) != null; ) {
        try {
          answers.write(answer(line.split("\t")) + "\n");
        } catch (RuntimeException | StackOverflowError error) {
          answers.write("error " + String.valueOf(error.getMessage()).replace('\n', ' ') + "\n");
        }
      }
    }
  }
}
