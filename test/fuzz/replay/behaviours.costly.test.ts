/**
 * Behaviors that TLC generates go through the core without a difference, and a planted
 * difference is found. LOCKSTEP_BEHAVIOURS says how many.
 */
import { readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import type { CommandIo } from "../../../src/cli/command.ts";
import { replayCommand } from "../../../src/cli/replay.ts";
import { chooseCount, SEED_OFFSET, sampled } from "../../sample.ts";
import { findChecker, TLC_MILLISECONDS } from "../../spec/checker.ts";
import { runWithStreams } from "../../support/run-with-streams.ts";
import { makeTemporaryFolder } from "../../temporary.ts";
import { generateBehaviours } from "./tlc-behaviours.ts";

const WANTED = Number(
  process.env.LOCKSTEP_BEHAVIOURS ?? chooseCount({ daily: 60, long: 500, soak: 10_000 }),
);
/** The behaviors are made in batches of this size, to limit the disk space. */
const BATCH = 1000;
const FIRST_SEED = SEED_OFFSET + 1;

const checker = await findChecker();
const scratch = makeTemporaryFolder();

interface Report {
  readonly behaviours: number;
  readonly steps: number;
  readonly invalid: number;
  readonly coverage: Readonly<Record<string, number>>;
  readonly divergences: readonly {
    readonly behaviour: number;
    readonly step: number;
    readonly line: number;
    readonly action: string;
    readonly kind: string;
    readonly differences: readonly { readonly name: string }[];
  }[];
  readonly malformed: readonly { readonly message: string }[];
}

async function replay(...args: string[]): Promise<{ exitCode: number; reported: Report }> {
  let stdout = "";
  const io: CommandIo = {
    stdout: (text) => {
      stdout += text;
    },
    stderr: () => undefined,
    env: {},
    color: false,
  };
  const exitCode = await runWithStreams(replayCommand, ["--json", ...args], io);
  return { exitCode, reported: JSON.parse(stdout) };
}

describe.skipIf(typeof checker === "string")("what TLC generates", () => {
  test(
    "goes through the core without a difference, every action in it",
    async () => {
      if (typeof checker === "string") return;
      const taken = new Map<string, number>();
      let [behaviours, steps] = [0, 0];
      for (let seed = FIRST_SEED; behaviours < WANTED; seed++) {
        const next = Math.min(BATCH, WANTED - behaviours);
        const folder = await generateBehaviours(checker, scratch, { behaviours: next, seed });
        const { exitCode, reported } = await replay(folder);
        expect(reported.divergences).toEqual([]);
        expect({ exitCode, behaviours: reported.behaviours }).toEqual({
          exitCode: 0,
          behaviours: next,
        });
        behaviours += next;
        steps += reported.steps;
        for (const [action, count] of Object.entries(reported.coverage)) {
          taken.set(action, (taken.get(action) ?? 0) + count);
        }
        if (seed > FIRST_SEED) rmSync(folder, { recursive: true });
      }
      console.info(`${behaviours} behaviours, ${steps} steps, ${JSON.stringify([...taken])}`);
      expect([...taken].filter(([, count]) => count === 0)).toEqual([]);
    },
    TLC_MILLISECONDS * 4,
  );

  const forgotten = ["VoteIsFree", "MayApply", "EntriesAgree", "RecoveredLog", "NextIndexChoices"];
  sampled(forgotten, (_, position) => position === 0)(
    "distinguishes a core without %s from the spec",
    async (rule) => {
      const { exitCode, reported } = await replay(
        "--forget",
        rule,
        join(scratch, `seed-${FIRST_SEED}`),
      );
      const isCaught = rule !== "MayApply";
      // A core that may apply more than the spec agrees with a behavior that applies less.
      expect({ exitCode, isCaught: reported.invalid > 0 }).toEqual({
        exitCode: isCaught ? 1 : 0,
        isCaught,
      });
    },
  );

  test("is found at the line that was altered", async () => {
    const folder = join(scratch, `seed-${FIRST_SEED}`);
    const { line, text } = firstOf(folder, /^\/\\ role = .*"Candidate"/);
    const altered = text.split("\n");
    altered[line - 1] = (altered[line - 1] ?? "").replace('"Candidate"', '"Leader"');
    const file = join(scratch, "altered");
    writeFileSync(file, altered.join("\n"));
    const { exitCode, reported } = await replay(file);
    expect(exitCode).toBe(1);
    const [divergence] = reported.divergences;
    expect(divergence).toMatchObject({ behaviour: 1, kind: "mismatch" });
    expect(divergence?.differences.map(({ name }) => name)).toEqual([
      expect.stringMatching(/^role\[s\d\]$/),
    ]);
    const state = text
      .split("\n")
      .slice(0, line)
      .findLastIndex((it) => it.startsWith("STATE_"));
    expect(divergence?.line).toBe(state + 1);
  });

  test("is invalid if it is cut off", async () => {
    const { text } = firstOf(join(scratch, `seed-${FIRST_SEED}`), /^STATE_3/);
    const file = join(scratch, "cut");
    writeFileSync(file, text.slice(0, text.lastIndexOf("STATE_")));
    const { exitCode, reported } = await replay(file);
    expect(exitCode).toBe(2);
    expect(reported.malformed[0]?.message).toContain("the behavior is cut off");
  });
});

/** The first file that has a matching line, and that line's number from 1. */
function firstOf(folder: string, pattern: RegExp): { line: number; text: string } {
  for (const name of readdirSync(folder)) {
    const text = readFileSync(join(folder, name), "utf8");
    const line = text.split("\n").findIndex((it) => pattern.test(it)) + 1;
    if (line > 0) return { line, text };
  }
  throw new Error(`no line is ${pattern}`);
}
