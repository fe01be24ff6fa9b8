/** A user who runs each command that the report prints, and thinks about none. */
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { makeTemporaryFolder } from "../../temporary.ts";
import type { Line } from "../damage/correct-runs.ts";
import { check } from "../reports/run-check.ts";
import { toText } from "./folders.ts";

const MAX_COMMANDS = 6;

export type Ending =
  "PASSED" | "UNCERTIFIED" | "FAILED" | "line to fill in" | "question" | "circle" | "empty check";

/** The words of the last command in a report. */
export function findNextCommand(report: string): readonly string[] | undefined {
  const command = [...report.matchAll(/then run:? +(?:npx )?lockstep check (.*)/g)].at(-1)?.[1];
  return command?.match(/'[^']*'|"[^"]*"|\S+/g)?.map((it) => it.replace(/^['"]|['"]$/g, ""));
}

/** How it ends, and after how many printed commands. */
export async function followAdvice(traces: readonly (readonly Line[])[]) {
  const home = makeTemporaryFolder("lockstep-advice-");
  const folder = join(home, "traces");
  mkdirSync(folder);
  for (const [at, lines] of traces.entries())
    writeFileSync(join(folder, `${at}.ndjson`), toText(lines));

  const seen = new Set<string>();
  let words: readonly string[] = [folder];
  for (let commands = 0; ; commands++) {
    seen.add(`${words}`);
    const { exitCode, stdout } = await check(...words);
    const end = (ending: Ending) => ({ ending, commands, stdout });
    const next = findNextCommand(stdout)?.map((it) =>
      it === "raft.mapping" ? join(home, it) : it,
    );

    if (exitCode === 1 && !stdout.startsWith("UNCERTIFIED")) return end("FAILED");
    if (/^ {2}fill in /m.test(stdout)) return end("line to fill in");
    if (next === undefined) {
      if (/nothing to check/i.test(stdout)) return end("empty check");
      if (exitCode > 1) return end("question");
      return end(stdout.startsWith("PASSED") ? "PASSED" : "UNCERTIFIED");
    }
    if (seen.has(`${next}`) || commands === MAX_COMMANDS) return end("circle");
    words = next;
  }
}
