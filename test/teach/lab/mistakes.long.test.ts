/** The long cases of mistakes.test.ts. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { LANGUAGES } from "../../../src/teach/lab/languages.ts";
import { RAFT_STAGES, STAGES } from "../../../src/teach/lab/stages.ts";
import { medianOf } from "../../../tools/bench/measuring.ts";
import { lockstepAgain } from "../../cli/program.ts";
import { isSoak, thin } from "../../sample.ts";
import { BUGS } from "./bugs.ts";
import { firstFailure, replaced, solution } from "./first-failure.ts";
import { IS_HERE, LONG, labFolders } from "./folders.ts";
import { IN_OTHER_LANGUAGES, REPAIRS } from "./mistakes.edits.ts";
import { MISTAKES, type Mistake } from "./mistakes.ts";
import { HARMLESS, shuffledMutants } from "./mutants/mutants.ts";
import { UNSAFE } from "./unsafe.ts";

const { cwd, lab, folderWith, replay } = labFolders();

describe.runIf(IS_HERE.python)("a usual mistake", LONG, () => {
  const failsItsScenario = async ({ files, stage, test, property }: Mistake) => {
    const stages = STAGES.filter(({ name }) => name === stage);
    expect(await firstFailure(files, { stages })).toEqual({ stage, test, property });
  };
  // One mistake for each of the lab's own checks.
  const QUICK = /rejects a candidate|never calls|every entry/;
  const quick = MISTAKES.filter(({ name }) => QUICK.test(name));
  test.each([...MISTAKES.filter((each) => !quick.includes(each)), ...UNSAFE])(
    "fails a named scenario: $name",
    failsItsScenario,
  );

  const BY_CHANCE = /rejects a candidate|other number|out of the snapshot|for the latest/;
  test.each(MISTAKES.filter(({ name }) => BY_CHANCE.test(name)))(
    "fails in random runs too: $name",
    async ({ files, stage, property }) => {
      const stages = STAGES.filter(({ name }) => name === stage);
      const failure = await firstFailure(files, { stages, hasScenarios: false });
      expect(failure).toMatchObject({ stage, test: "random runs" });
      // By chance, a request that is mistaken for a new one may first show in its reply.
      const rules = property === "RequestsRunOnce" ? [property, "ReplyIsRight"] : [property];
      expect(rules).toContain(failure?.property);
    },
  );
});

// The checks are the same for all languages. These show that each skeleton feeds them.
describe.each(IN_OTHER_LANGUAGES)(
  "a usual mistake in %s, in %s",
  LONG,
  (language, file, part, other, stage, rule) => {
    if (!IS_HERE[language]) return test.skip("needs its compiler");
    test("fails a named scenario", async () => {
      const folder = await folderWith(language, { [file]: replaced(solution(file), part, other) });
      const { stdout } = await lab("test", folder, "--stage", stage);
      expect(stdout).toMatch(new RegExp(`^FAILED .*\\(${rule}`, "m"));
      expect(stdout).not.toContain("random runs");
    });
  },
);

describe.runIf(IS_HERE.python)("a planted bug", LONG, () => {
  const planted = BUGS.map(([name, text, replacement, note]) => ({
    name,
    note,
    files: { "raft.py": replaced(solution("raft.py"), text, replacement) },
  }));

  test.each(planted.filter(({ note }) => note === undefined))(
    "fails a named scenario: $name",
    async ({ files }) => {
      const failure = await firstFailure(files, { stages: RAFT_STAGES, hasRandomRuns: false });
      expect(failure).toMatchObject({ property: expect.stringMatching(/^\w+$/) });
    },
  );

  // The bug is found before the search for its harm.
  const HARM_OPTIONS = isSoak ? [] : ["--harm-moves", "0"];

  test("is found by random runs, and shown in few moves", async () => {
    const moves: number[] = [];
    for (const { name, note, files } of thin(planted, 9)) {
      const { stdout } = await lockstepAgain(
        ["fuzz", "--exec", LANGUAGES.python.command, "--json", ...HARM_OPTIONS],
        { cwd: join(cwd, await folderWith("python", files)) },
      );
      const { failures, notes } = JSON.parse(stdout);
      if (note === undefined) expect.soft(failures, name).toHaveLength(1);
      else expect.soft(notes.join(), name).toContain(note);
      if (failures.length > 0) moves.push(failures[0].moves.length);
    }
    expect(medianOf(moves)).toBeLessThanOrEqual(15);
  });

  // `npm run test:lab-mutants` runs the mutants.
  test("each argument for a harmless mutant belongs to a mutant", () => {
    const names = shuffledMutants(1).map(({ name }) => name);
    expect(Object.keys(HARMLESS).filter((name) => !names.includes(name))).toEqual([]);
  });
});

describe.runIf(IS_HERE.go)("the Raft with four faults", LONG, () => {
  const repairedExcept = async (kept: string) => {
    let text = readFileSync(join(import.meta.dirname, "four-faults", "raft.go"), "utf8");
    for (const [scenario, edits] of Object.entries(REPAIRS))
      for (const [part, other] of scenario === kept ? [] : edits)
        text = replaced(text, part, other);
    const stages = RAFT_STAGES.map(({ name }) => name);
    return await folderWith("go", { "raft.go": text, "lab.json": JSON.stringify({ stages }) });
  };

  test.each(Object.keys(REPAIRS))("one fault alone fails the scenario: %s", async (name) => {
    const { exitCode, stdout } = await lab("test", await repairedExcept(name), "--runs", "1");
    expect(exitCode).toBe(1);
    expect(stdout).toContain(`✗ ${name}\n`);
    const [verdict = "no verdict"] = /^FAILED .*/m.exec(stdout) ?? [];
    expect((await replay(stdout)).stdout).toContain(verdict);
  });

  test("passes with --strict once all four are repaired", async () => {
    const runs = isSoak ? [] : ["--runs", "5"];
    const { exitCode, stdout } = await lab("test", await repairedExcept(""), "--strict", ...runs);
    expect(exitCode, stdout).toBe(0);
  });
});
