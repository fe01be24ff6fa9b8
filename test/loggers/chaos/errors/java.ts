/** Each place of docs/chaos.md in which a Raft in Java can have an error. */
import { BLOCKED, type ErrorRow, ONLY_STOPS } from "./row.ts";

/** The code runs in each wait, because the network may lose a message. `n1` is the endpoint of that server. */
const program = (code: string, together: number) => `
import java.io.IOException;
import java.util.Map;
import java.util.concurrent.*;

public class It {
  static final Map<String, Object> PING = Map.of("type", "Ping");

  static <R> R crash() {
    throw new IllegalStateException("the planted bug", new Throwable("a cause that is checked"));
  }

  static void call(FaultyNetwork.Endpoint from, Callable<Object> deliver) {
    try {
      from.call("n2", PING, deliver);
    } catch (IOException noReply) {
      // A Raft takes this for a lost message.
    }
  }

  public static void main(String[] args) throws Exception {
    new RaftChaos(RaftChaos.Links.UNORDERED, ${code.includes("beforeWrite") ? 1 : 500}).together(${together}).test(run -> {
      FaultyNetwork.Endpoint n1 = null;
      for (RaftChaos.Step step : run.steps()) {
        FaultyNetwork.Endpoint started = step.kind.equals("start") ? run.network.start(step.server) : null;
        if (started != null && step.server.equals("n1")) n1 = started;
        if (!step.kind.equals("wait")) continue;
        ${code}
        Thread.sleep(${code.includes("beforeWrite") ? 0 : 50});
      }
    });
  }
}`;

const IN_THREAD = "new Thread(It::crash).start();";

const afterFailedWrite = (handler: string) =>
  `try { run.beforeWrite("n1", false); } catch (IOException error) { System.out.println("a write has failed"); ${handler} }`;

const WRAPPED_WRITE = afterFailedWrite(
  "var wrapper = new ExecutionException(new IllegalStateException(error)); wrapper.addSuppressed(error); run.report(wrapper);",
);

const PLACES = {
  "the test's own step": "crash();",
  "a thread": IN_THREAD,
  "a called server": "call(n1, It::crash);",
  "a called server that wraps its error":
    "call(n1, () -> { try { return crash(); } catch (RuntimeException e) { throw new IOException(e); } });",
  "an assertion of a called server":
    'call(n1, () -> { throw new AssertionError("the planted bug"); });',
  "the receiver of a message": 'n1.send("n2", PING, It::crash);',
  "the callback of a call": 'n1.callAsync("n2", PING, () -> PING, it -> it, reply -> crash());',
  "the future of a called server":
    'n1.callAsync("n2", PING, () -> CompletableFuture.supplyAsync(It::crash), it -> it);',
  "an error that a failed write has suppressed": afterFailedWrite(
    'error.addSuppressed(new AssertionError("the planted bug")); run.report(new ExecutionException(error));',
  ),
  "an error that has suppressed a failed write": afterFailedWrite(
    'var bug = new AssertionError("the planted bug"); bug.addSuppressed(error); run.report(bug, "n1");',
  ),
  "an executor, reported":
    "CompletableFuture.runAsync(It::crash).whenComplete((nothing, error) -> run.report(error));",
};

function toRow(name: string, code: string, together = 1): ErrorRow {
  return {
    name: `Java: ${name}`,
    needs: ["javac", "-version"],
    files: { "It.java": program(code, together) },
    commands: [
      "javac -J-XX:TieredStopAtLevel=1 -J-XX:+UseSerialGC -d classes It.java",
      "java -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -cp classes It",
    ],
    env: { LOCKSTEP_SEEDS: `1-${together}` },
  };
}

export const JAVA: readonly ErrorRow[] = [
  ...Object.entries(PLACES).map(([place, code]) => toRow(place, code)),
  { ...toRow("an exit with 0", "System.exit(0);"), says: /ended before the last run/ },
  { ...toRow("no Raft, and a wrapped failed write", WRAPPED_WRITE), says: ONLY_STOPS },
  toRow("a thread, with two runs together", IN_THREAD, 2),
  {
    ...toRow("a step that blocks", "new CompletableFuture<Void>().join();"),
    ...BLOCKED,
  },
];
