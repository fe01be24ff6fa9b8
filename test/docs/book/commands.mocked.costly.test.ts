/**
 * Runs the commands of the book: the designs, the proofs, the figures, and the answers to the exercises.
 * With UPDATE_README=1, outputs and figures are written instead of compared.
 */
import { createHash } from "node:crypto";
import { mkdtempSync, readFileSync, writeFileSync } from "node:fs";
import { basename, join } from "node:path";
import { afterAll, describe, expect, test, vi } from "vitest";
import type { TlcRun } from "../../../src/tla/model-check/run-tlc.ts";
import type { TlcReport } from "../../../src/tla/model-check/tlc-report.ts";
import { TlcPool } from "../../../src/tla/setup/tlc-pool.ts";
import { BOOK } from "../../../tools/build/page.ts";
import { lockstepAgain } from "../../cli/program.ts";
import { makeTemporaryFolder } from "../../temporary.ts";
import {
  consoleBlocks,
  ELLIPSIS,
  firstNotPrinted,
  replaceOutput,
  withoutTimes,
} from "../documents.ts";
import {
  answerTo,
  argumentsOf,
  blocksIn,
  FILES,
  filesOf,
  PAGES_WITH_MODELS,
  SPECS,
} from "./book.ts";

const IS_UPDATING = process.env.UPDATE_README === "1";

const shared = vi.hoisted(() => ({
  jvm: undefined as TlcPool | undefined,
  reports: new Map<string, Promise<TlcReport>>(),
}));

// The commands run as they are, but TLC stays in one JVM, and searches each model once.
vi.mock("../../../src/tla/model-check/run-tlc.ts", async (importOriginal) => {
  const real = await importOriginal<typeof import("../../../src/tla/model-check/run-tlc.ts")>();
  const runTlc = (run: TlcRun): Promise<TlcReport> => {
    shared.jvm ??= new TlcPool({ java: run.java, jar: run.jar });
    const key = join(run.folder, run.model.config);
    const report = shared.reports.get(key) ?? real.runTlc({ ...run, pool: shared.jvm });
    shared.reports.set(key, report);
    return report;
  };
  return { ...real, runTlc };
});

const scratch = makeTemporaryFolder();

afterAll(async () => {
  await shared.jvm?.close();
});

const hashOf = (value: unknown) => createHash("sha256").update(JSON.stringify(value)).digest("hex");

const folders = new Map<string, string>();

/** A command on a model runs in this process, in a folder with its files. Others need no Java. */
async function run(command: string, definition?: string) {
  const files = filesOf(command, definition);
  const args = argumentsOf(command);
  const env = { ...process.env, LOCKSTEP_COLUMNS: "100" };
  if (Object.keys(files).length === 0) return await lockstepAgain(args, { cwd: SPECS, env });
  const folder = folders.get(hashOf(files)) ?? mkdtempSync(join(scratch, "model-"));
  folders.set(hashOf(files), folder);
  for (const [name, text] of Object.entries(files)) writeFileSync(join(folder, name), text);
  // The prover starts processes of the built program.
  if (args[0] === "prove") return await lockstepAgain(args, { cwd: folder });
  const { dispatch } = await import("../../../src/cli/dispatch.ts");
  const { COMMANDS } = await import("../../../src/cli/commands.ts");
  const printed = { stdout: "", stderr: "" };
  const printTo = (stream: keyof typeof printed) => (text: string) => {
    printed[stream] += text;
  };
  const io = {
    stdout: printTo("stdout"),
    stderr: printTo("stderr"),
    env: process.env,
    color: false,
  };
  const before = process.cwd();
  process.chdir(folder);
  const exitCode = await dispatch(args, COMMANDS, io).finally(() => process.chdir(before));
  return { ...printed, exitCode };
}

/** The lines to show in the book: the same kind of part as it shows now. */
function partOf(printed: readonly string[], shown: readonly string[]): readonly string[] {
  if (!shown.includes(ELLIPSIS)) return printed;
  if (shown.some((line) => line.includes("PROVED"))) return shown;
  const lineWith = (pattern: RegExp) => printed.findIndex((line) => pattern.test(line));
  const from = Math.max(0, lineWith(/^(✓|✗|PASSED|FAILED)/));
  const head = printed.slice(from, Math.max(from, lineWith(/^ {2}instead/)) + 1);
  const steps = shown.includes("  The steps:")
    ? [ELLIPSIS, ...printed.slice(lineWith(/The steps:/), lineWith(/No action|To keep/))]
    : [];
  return [...(from > 0 ? [ELLIPSIS] : []), ...head, ...steps, ELLIPSIS];
}

describe.each([...PAGES_WITH_MODELS, "answers.md"])("%s", (page) => {
  const blocks = consoleBlocks(FILES[page] ?? "");

  test.each(blocks.map((block) => [block.command, block] as const))(
    "%s",
    async (command, block) => {
      const definition = answerTo(command);
      let shown = block.output;
      if (IS_UPDATING) {
        const printed = partOf((await run(command, definition)).stdout.trim().split("\n"), shown);
        // A time alone is no reason to change a page.
        if (printed.map(withoutTimes).join() !== shown.map(withoutTimes).join()) shown = printed;
        replaceOutput(`docs/book/${page}`, command, shown);
      }
      const { exitCode, stdout, stderr } = await run(command, definition);
      const fails = page !== "answers.md" && shown.some((line) => /^(✗|FAILED)/.test(line));
      expect(exitCode, stdout + stderr).toBe(fails ? 1 : 0);
      expect(firstNotPrinted(shown, stdout.trim().split("\n")), stdout).toBeNull();
    },
  );
});

/** A figure shows what the command above it has found. */
const FIGURES = PAGES_WITH_MODELS.flatMap((page) =>
  blocksIn(page).flatMap((block, index, blocks) => {
    const above = blocks
      .slice(0, index)
      .findLast((each) => each.kind === "code" && each.language === "console");
    if (block.kind !== "figure" || above?.kind !== "code") return [];
    // No model draws this one. test/fuzz/sim/elections compares it with its experiment.
    if (block.file === "figures/elections.svg") return [];
    const files = above.text.split("\n", 1)[0]?.match(/\S+\.(tla|cfg|ndjson)/g) ?? [];
    return [[block.file, `npx lockstep explore ${files.join(" ")}`] as const];
  }),
);

test.each(FIGURES)("%s is drawn by %s", async (figure, command) => {
  const draw = async (): Promise<string> => {
    const file = join(scratch, basename(figure));
    const { exitCode, stderr } = await run(`${command} --out ${file}`);
    expect(exitCode, stderr).toBe(0);
    return readFileSync(file, "utf8");
  };
  if (IS_UPDATING) writeFileSync(join(BOOK, figure), await draw());
  const shown = readFileSync(join(BOOK, figure), "utf8");
  expect(await draw()).toBe(shown);
});
