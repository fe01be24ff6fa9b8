/** Green means proved, or accepted by name. Each name covers only itself. */
import { join } from "node:path";
import { expect, test } from "vitest";
import { assertCertified, checkTraces, HandlerChecker } from "../../../src/check.ts";
import { verifyCommand } from "../../../src/cli/verify.ts";
import { certifyRun, isAccepted } from "../../../src/fuzz/targets/adapter/search/certified-runs.ts";
import { readDocument } from "../../docs/documents.ts";
import { runWithStreams } from "../../support/run-with-streams.ts";
import { check } from "../reports/run-check.ts";
import { EMPTY, entry, Script } from "../wire/script.ts";
import { good, saveFiles, voteTwice } from "./traces.ts";

const LOSS = "rejectedAfterAck";

/** n3 acknowledges an entry, restarts, and then rejects a request behind it. */
function losesEntry(header = {}): Script {
  const script = new Script("123", header).elect(1, "2", 1).copy(1, "23", 1, EMPTY, [entry(1)]);
  script.reject(script.receive(script.restart(3).append(1, 3, 1, [1, 1])));
  return script;
}

async function verify(file: string, ...options: string[]): Promise<number> {
  const certificate = join(saveFiles({}), "certificate");
  await check("--certificate", certificate, file);
  let json = "";
  const stdout = (text: string) => {
    json += text;
  };
  const io = { stdout, stderr() {}, env: process.env, color: false };
  const exitCode = await runWithStreams(
    verifyCommand,
    [...options, "--json", file, certificate],
    io,
  );
  // A stored certificate stays valid in any case.
  expect(JSON.parse(json)).toMatchObject({ accepted: exitCode === 0, certified: true });
  return exitCode;
}

const toOptions = (names: readonly string[]) => names.map((name) => `--allow=${name}`);

/** Each says whether it is green for a file, with these names allowed. */
const INTERFACES: Record<string, (file: string, allow: string[]) => Promise<boolean>> = {
  check: async (file, allow) => (await check(...toOptions(allow), file)).exitCode === 0,
  verify: async (file, allow) => (await verify(file, ...toOptions(allow))) === 0,
  checkTraces: async (file, allow) => (await checkTraces(file, { allow })).passed,
  "the fuzzers": async (file, allow) =>
    isAccepted({ runs: 1, allowed: [], certificates: await certifyRun({ file }, allow) }),
};

test.for(Object.entries(INTERFACES))("%s needs the name of an assumption", async ([, isGreen]) => {
  const folder = saveFiles({
    good: good(),
    lost: losesEntry(),
    own: losesEntry({ allow: [LOSS] }),
  });
  expect(await isGreen(join(folder, "good"), [])).toBe(true);
  expect(await isGreen(join(folder, "lost"), [])).toBe(false);
  expect(await isGreen(join(folder, "lost"), ["fallenTerm"])).toBe(false);
  expect(await isGreen(join(folder, "lost"), [LOSS])).toBe(true);
  expect(await isGreen(join(folder, "own"), [])).toBe(true);
});

test("assertCertified rejects an assumption", async () => {
  await expect(assertCertified(losesEntry())).rejects.toThrow(`--allow ${LOSS}`);
});

test("HandlerChecker certifies only what is allowed", () => {
  const text = readDocument("test/trace-check/assumptions/samples/cutOffApplied.ndjson");
  const [header, ...lines] = text
    .trim()
    .split("\n")
    .map((line) => JSON.parse(line));
  const isCertified = (allow: string[]) => {
    const checker = new HandlerChecker(header, { allow });
    for (const line of lines) checker.take(line);
    expect(checker.finish()).toBeNull();
    return checker.certified;
  };
  expect([isCertified([]), isCertified(["cutOffApplied"])]).toEqual([false, true]);
});

test("a header accepts an assumption only in its own trace", async () => {
  const { rows } = await checkTraces([losesEntry({ allow: [LOSS] }), losesEntry()]);
  expect(rows.map(({ accepted }) => accepted)).toEqual([true, false]);
});

test("a missing certificate is red until its own cause is allowed", async () => {
  const file = "docs/examples/wire-behind-its-end.ndjson";
  expect((await check("--allow=unexplainedLine", file)).exitCode).toBe(1);
  const { exitCode, stdout } = await check("--allow=shortenedLog", file);
  expect(exitCode).toBe(0);
  expect(stdout).toContain("not certified: 3 of 17 lines of 1 accepted trace");
});

/** After the second vote, n1 leads term 8 and copies an entry to n2. */
const goOn = (script: Script) =>
  script.elect(1, "2", 8, [1, 1]).copy(1, "2", 8, [1, 1], [entry(8)]);

const ACCEPTS = {
  "an expectation": { expect: "* VoteIsFree # known" },
  "--allow": { allow: ["VoteIsFree"] },
};

test.for(Object.entries(ACCEPTS))("%s of a rule hides no assumption", async ([, options]) => {
  const twin = await checkTraces(goOn(voteTwice()), options);
  expect(twin).toMatchObject({ accepted: true, rows: [{ certifiedLines: { count: 15 } }] });

  const after = goOn(voteTwice());
  after.reject(after.receive(after.append(1, 2, 8, [2, 0])));

  for (const [trace, name] of [
    [voteTwice(losesEntry()), LOSS],
    [after, "zeroPrevLogTerm"],
  ] as const) {
    const report = await checkTraces(trace, options);
    expect(report).toMatchObject({ accepted: false, assumptions: [{ name }] });
    const allow = [...("allow" in options ? options.allow : []), name];
    expect(await checkTraces(trace, { ...options, allow })).toMatchObject({ accepted: true });
  }
});
