import java.io.BufferedReader;
import java.io.File;
import java.io.InputStreamReader;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import tlc2.TLC;
import tlc2.TLCGlobals;
import tlc2.output.EC;
import util.InternTable;
import util.SimpleFilenameToStream;
import util.ToolIO;
import util.UniqueString;

/**
 * Runs TLC on one model after another, in one warm JVM. TLC keeps state in static fields, because
 * it expects to run once in a process. Before each run, the fields that matter are restored to the
 * values that they had when TLC was loaded.
 *
 * Each line of standard input is a run: the folder of the model, the folder of further modules, and
 * TLC's arguments, separated by tabs. A line of standard output, "@!@!@ENDRUN code @!@!@", ends what
 * the run prints.
 */
final class TlcLoop {
  /** The classes whose static fields a run leaves changed. */
  private static final String[] STATEFUL = {
    "tlc2.TLCGlobals", "tlc2.tool.liveness.LiveWorker", "tlc2.tool.TLCState", "tlc2.tool.TLCStateMut",
    "tlc2.value.impl.ModelValue", "util.UniqueString",
    // It pools buffers. TLC closes some files twice, and then gives one buffer to two files.
    "tlc2.util.BufferedRandomAccessFile",
  };

  /** The classes that keep strings of TLC's table in static fields: these strings stay the same objects. */
  private static final String[] STRING_HOLDERS = {
    "tlc2.tool.ToolGlobals", "tla2sany.semantic.ASTConstants", "tla2sany.semantic.Generator",
    "tla2sany.semantic.OpDefNode", "tla2sany.semantic.ExternalModuleTable", "tla2sany.st.Location",
    "tlc2.tool.BuiltInOPs", "tlc2.tool.Action", "tlc2.tool.impl.Tool", "tlc2.value.impl.RecordValue",
    "tlc2.module.TLC",
  };

  /** The saved value of a field. The owner is null for a static field. */
  private record SavedField(Field field, Object owner, Object value) {
    static SavedField of(Field field, Object owner) throws ReflectiveOperationException {
      field.setAccessible(true);
      return new SavedField(field, owner, field.get(owner));
    }

    void restore() throws ReflectiveOperationException {
      // The table of strings is changed in place.
      field.set(owner, value instanceof UniqueString[] table ? table.clone() : value);
    }
  }

  /**
   * With -coverage, TLC counts actions and also expressions, which takes up to twice the time. Each
   * class reads the flag when it is loaded. So the class that counts actions is loaded with the
   * flag set, and the classes that evaluate expressions without it.
   */
  private static void countOnlyActions() throws ReflectiveOperationException {
    TLCGlobals.coverageInterval = 1;
    Class.forName("tlc2.tool.Worker");
    TLCGlobals.coverageInterval = -1;
  }

  private static List<SavedField> save() throws ReflectiveOperationException {
    countOnlyActions();
    for (String name : STRING_HOLDERS) Class.forName(name);
    List<SavedField> saved = new ArrayList<>();
    for (String name : STATEFUL) {
      for (Field field : Class.forName(name).getDeclaredFields()) {
        int modifiers = field.getModifiers();
        if (Modifier.isStatic(modifiers) && !Modifier.isFinal(modifiers)) saved.add(SavedField.of(field, null));
      }
    }
    for (Field field : InternTable.class.getDeclaredFields()) {
      if (!Modifier.isStatic(field.getModifiers())) saved.add(SavedField.of(field, UniqueString.internTbl));
    }
    return saved;
  }

  private static void restore(List<SavedField> saved) throws ReflectiveOperationException {
    for (SavedField each : saved) each.restore();
    for (SavedField each : saved) {
      if (!(each.value instanceof UniqueString[] table)) continue;
      for (UniqueString name : table) if (name != null) name.setLoc(-1);
    }
  }

  private static int run(String[] words) {
    ToolIO.setUserDir(words[0] + File.separator);
    System.setProperty("TLA-Library", words[1]);
    TLC tlc = new TLC();
    if (!tlc.handleParameters(Arrays.copyOfRange(words, 2, words.length))) return 1;
    tlc.setResolver(new SimpleFilenameToStream());
    return EC.ExitStatus.errorConstantToExitStatus(tlc.process());
  }

  private static void runAll() throws Exception {
    List<SavedField> saved = save();
    System.out.println("@!@!@READY @!@!@");
    BufferedReader input = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
    for (String line = input.readLine(); line != null; line = input.readLine()) {
      restore(saved);
      int code = run(line.split("\t"));
      System.out.println("\n@!@!@ENDRUN " + code + " @!@!@");
    }
  }

  public static void main(String[] args) {
    int code = 0;
    try {
      runAll();
    } catch (Throwable failure) {
      failure.printStackTrace();
      code = 1;
    }
    // TLC leaves threads behind, which would keep the JVM alive.
    Runtime.getRuntime().halt(code);
  }
}
