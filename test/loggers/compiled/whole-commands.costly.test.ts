/**
 * The loggers for Go, Java and Rust never log two commands alike, and see a change before a
 * compaction. A program in each language writes these files:
 *
 * - commands.txt: a generated command in each line. The id of its request is its recipe.
 * - end-of-log.txt: a state with the end of its log, and without the log.
 * - traces whose names say their verdicts.
 */
import { spawnSync } from "node:child_process";
import { cpSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { beforeAll, describe, expect, test } from "vitest";
import { canonicalJson, parseJson } from "../../../trace-check/read/files/json.ts";
import { lockstepAgain } from "../../cli/program.ts";
import { makeTemporaryFolder } from "../../temporary.ts";

const LOGGERS = resolve(import.meta.dirname, "../../../loggers");
const QUICK_START = "-XX:TieredStopAtLevel=1 -XX:+UseSerialGC";

interface Language {
  /** A command that succeeds if the compiler is installed. */
  readonly probe: string;
  readonly commands: readonly string[];
  readonly traces: number;
  /** The error that the trace has for a rejected call. */
  readonly error: string;
}

const LANGUAGES: Readonly<Record<string, Language>> = {
  go: {
    probe: "go version",
    commands: ["go run -trimpath whole.go"],
    traces: 37,
    error: "log.3.Command.Key: a chan int",
  },
  java: {
    probe: "javac -version",
    commands: [
      `javac ${QUICK_START.replace(/-X/g, "-J-X")} Whole.java RaftTrace.java`,
      `java ${QUICK_START} Whole`,
      `env LOCKSTEP_TYPES=ignore java ${QUICK_START} Whole`,
    ],
    traces: 34,
    error: "log.2.command.key: A java.util.Random",
  },
  rust: {
    probe: "rustc --version",
    commands: ["rustc --edition 2024 whole.rs", "./whole"],
    traces: 6,
    error: "snapshot_index has changed",
  },
};

/** A batch lacks a request. That accuses nobody, and proves nothing. */
const UNCERTIFIED = ["batch.ndjson"];

/** These get a question that has this word. */
const QUESTIONS: Readonly<Record<string, string>> = {
  // Without `log`, a shorter log is only at stake.
  "corrupt-end-shrinks.ndjson": "LeaderAppendOnly",
  // A state machine may rightly get a decoded form of its entry.
  "other-class-applied.ndjson": "decodedCommand",
};

function run(command: string, cwd?: string) {
  const [program = "", ...args] = command.split(" ");
  return spawnSync(program, args, { cwd, encoding: "utf8" });
}

/** The value at a path, whatever the case of its names. */
function at(value: unknown, ...path: readonly string[]): unknown {
  return path.reduce(
    (outer, name) => Object.entries(outer ?? {}).find(([key]) => key.toLowerCase() === name)?.[1],
    value,
  );
}

describe.for(Object.entries(LANGUAGES))("the logger for %s", ([name, language]) => {
  const define = run(language.probe).status === 0 ? test : test.skip;
  let home = "";
  const callsOf = (file: string) =>
    readFileSync(join(home, file), "utf8").trimEnd().split("\n").slice(1).map(parseJson);

  beforeAll(() => {
    home = makeTemporaryFolder();
    for (const source of [import.meta.dirname, LOGGERS]) cpSync(source, home, { recursive: true });
    cpSync(join(LOGGERS, "rafttrace.go"), join(home, "rafttrace", "rafttrace.go"));
    writeFileSync(join(home, "go.mod"), "module cases\n\ngo 1.15\n");
    for (const command of language.commands) {
      const { status, stderr } = run(command, home);
      expect(status, `${command}: ${stderr}`).toBe(0);
    }
  }, 300_000);

  define("logs equal commands alike in every place, and different ones never", () => {
    const recipeOfText = new Map<string, unknown>();
    const textOfRecipe = new Map<unknown, string>();
    for (const call of callsOf("commands.txt")) {
      const recipe = at(call, "asked", "0", "id");
      const text = canonicalJson(at(call, "state", "log", "1", "0", "command"));
      const elsewhere = [
        at(call, "asked", "0", "command"),
        at(call, "sent", "0", "entries", "0", "command"),
        at(call, "applied", "0"),
        parseJson(textOfRecipe.get(recipe) ?? text),
      ];
      expect(elsewhere.map((each) => canonicalJson(each))).toEqual([text, text, text, text]);
      expect(recipeOfText.get(text) ?? recipe, text).toBe(recipe);
      recipeOfText.set(text, recipe);
      textOfRecipe.set(recipe, text);
    }
    expect(recipeOfText.size).toBeGreaterThan(1000);
  });

  define("shows a changed entry, and accuses no correct compaction", async () => {
    const traces = readdirSync(home).filter((file) => file.endsWith(".ndjson"));
    expect(traces).toHaveLength(language.traces);
    for (const trace of traces) {
      const file = join(home, trace);
      const { exitCode, stdout } = await lockstepAgain(["check", "--engine", "compiled", file]);
      // The check sees the change. But their only applied command may just have another form.
      if (
        trace === "corrupt-applied.ndjson" ||
        (name === "java" && trace === "corrupt-types-ignored.ndjson")
      ) {
        expect.soft([exitCode, stdout]).toEqual([2, expect.stringContaining("equals any entry")]);
        continue;
      }

      const question = QUESTIONS[trace];
      if (question !== undefined) {
        expect.soft([exitCode, stdout]).toEqual([2, expect.stringContaining(question)]);
        continue;
      }

      if (UNCERTIFIED.includes(trace)) {
        expect.soft([exitCode, stdout]).toEqual([1, expect.stringMatching(/^UNCERTIFIED/)]);
        continue;
      }

      const expected = trace.includes("corrupt") ? 1 : trace.includes("rejected") ? 2 : 0;
      expect.soft(exitCode, `${trace}: ${stdout}`).toBe(expected);
      if (expected === 2) expect(readFileSync(file, "utf8")).toContain(language.error);
    }
  });

  define("passes on the end of the log", () => {
    const state = at(callsOf("end-of-log.txt")[0], "state");
    expect(state).toMatchObject({ lastLogIndex: 1, lastLogTerm: 0 });
    expect(state).not.toHaveProperty("log");
  });
});
