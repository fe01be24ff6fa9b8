/** One spelling means the same in each command. */
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { COMMANDS } from "../../src/cli/commands.ts";
import { optionsIn } from "../../src/cli/option-table.ts";
import { respell } from "../../src/cli/spellings.ts";
import { withScratchFolder } from "../../src/support/scratch.ts";
import { lockstepAgain, MAIN, runProgram } from "./program.ts";

test.each([
  ["fuzz", "--timeout 1m30s --seconds 2 --list", "--timeout=90 --for 2 --list-rules"],
  ["fuzz", "--election-timeout-ms=1.1s", "--election-timeout=1100"],
  ["cluster", "--for 2m --pause 20", "--seconds=120 --pause 20"],
  ["cluster", "--faults --seed 1", "--chaos --seed 1"],
  ["serve", "--heartbeat 50ms --id 5s", "--heartbeat-ms=50 --id 5s"],
  ["model", "--every 2h --format itf", "--every=120 --format itf"],
  ["verify", "--format json a b", "--json a b"],
  ["lab", "test --report junit=a.xml", "test --junit=a.xml"],
  [
    "check",
    "--minimize --report junit=- --report html=a",
    "--minimise --format=junit --report html=a",
  ],
  ["client", "put --timeout 5x -- --format json", "put --timeout 5x -- --format json"],
])("%s %s", async (name, given, meant) => {
  const command = await COMMANDS.find((each) => each.name === name)?.load();
  expect(respell(given.split(" "), command?.options ?? {}).join(" ")).toBe(meant);
});

test("each option for a time names its unit, and each common option exists", async () => {
  for (const { load, common = [] } of COMMANDS) {
    const options = optionsIn((await load()).options);
    expect(options.map(({ name }) => name)).toEqual(expect.arrayContaining([...common]));
    for (const { name, value } of options.filter((each) =>
      /timeout|seconds|minutes|-ms$/.test(each.name),
    ))
      expect(["MS", "SECONDS", "MINUTES"], name).toContain(value);
  }
});

const OPTION = /^ {2}--([\w-]+)/gm;

test.each(COMMANDS)(
  "the help of $name has each option once, the common ones first",
  async (listed) => {
    const { name, load, common = [] } = listed;
    const { stdout } = await lockstepAgain([name, "--help", "--verbose"]);
    const shown = [...stdout.matchAll(OPTION)].map(([, option]) => option);

    const { sections = [] } = (await load()).help;
    const own = sections.flatMap(
      ({ table, only }) => only ?? optionsIn(table).map((it) => it.name),
    );
    expect(shown.toSorted()).toEqual([...new Set([...common, ...own])].toSorted());
    expect(shown.slice(0, common.length).toSorted()).toEqual(common.toSorted());
    expect(stdout, "a heading without options").not.toMatch(/:\n\n\S/);
  },
);

test.each([
  ["check", 10],
  ["fuzz", 12],
])("the help of %s has %i options, and says where the others are", async (name, count) => {
  const { stdout } = await lockstepAgain([name, "--help"]);
  const shown = [...stdout.matchAll(OPTION)].map(([, option]) => option);
  const examples = stdout.slice(stdout.indexOf("Examples:"), stdout.indexOf("Exit codes"));

  expect(shown).toHaveLength(count);
  for (const [, option] of examples.matchAll(/ --([\w-]+)/g)) expect(shown).toContain(option);
  expect(stdout).toContain(`lockstep ${name} --help --verbose`);
});

test("fuzz prints JSON for --format json", async () => {
  const { stdout } = await lockstepAgain(["fuzz", "--runs", "1", "--format", "json"]);
  expect(JSON.parse(stdout)).toMatchObject({ runs: 1 });
});

test("check reads - from standard input, and writes a report for - to standard output", async () => {
  const script = 'cat docs/examples/votes-twice.ndjson | "$0" "$1" check - --report junit=-';
  const { exitCode, stdout } = await runProgram("sh", ["-c", script, process.execPath, MAIN]);
  expect([exitCode, stdout]).toEqual([1, expect.stringMatching(/^<\?xml.*VoteIsFree/s)]);
});

test("--out writes a source file, and replaces no edited one", () =>
  withScratchFolder("lockstep-test-", async (folder) => {
    const write = () => lockstepAgain(["adapter", "python", "--out", folder]);
    const file = join(folder, "adapter.py");
    expect(await write()).toMatchObject({ exitCode: 0, stdout: "" });
    expect(readFileSync(file, "utf8")).toBe((await lockstepAgain(["adapter", "python"])).stdout);
    writeFileSync(file, "mine");
    expect([(await write()).exitCode, readFileSync(file, "utf8")]).toEqual([2, "mine"]);
  }));

test.each([
  ["check", "docs/examples/votes-twice.ndjson"],
  ["replay", "spec/counterexamples/ForgetVoteIsFree.ndjson"],
])("%s - reads standard input, even beside a correct trace named -", (command, faulty) =>
  withScratchFolder("lockstep-test-", async (cwd) => {
    writeFileSync(join(cwd, "-"), readFileSync("spec/examples/election.ndjson"));
    writeFileSync(join(cwd, "faulty"), readFileSync(faulty));
    const args = ["-c", `"$0" "$1" ${command} - < faulty`, process.execPath, MAIN];
    expect((await runProgram("sh", args, { cwd })).exitCode).toBe(1);
    expect((await lockstepAgain([command, "./-"], { cwd })).exitCode).toBe(0);
  }),
);

test.each([
  ["model VoteIsFree", "Did you mean ForgetVoteIsFree?"],
  ["model --forget VoteIsFree", "lockstep model ForgetVoteIsFree"],
  ["fuzz --exec node adapter.mjs", "in quotes"],
  ["--json check", "before a command"],
])("%s gets advice", async (given, advice) => {
  const { exitCode, stderr } = await lockstepAgain(given.split(" "));
  expect([exitCode, stderr]).toEqual([2, expect.stringContaining(advice)]);
});
