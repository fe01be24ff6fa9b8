/** `--write-mapping`, `--mapping` and `--canonical`, as a user runs them. */
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { checkTraces } from "../../../src/check.ts";
import { makeTemporaryFolder } from "../../temporary.ts";
import { committed, filesOf, HEADER, leading } from "../handlers/lines.ts";
import { check } from "../reports/run-check.ts";

const folder = makeTemporaryFolder();

function write(name: string, content: string | Uint8Array): string {
  writeFileSync(join(folder, name), content);
  return join(folder, name);
}

const toText = (lines: readonly object[], name = "commit") =>
  lines.map((it) => `${JSON.stringify(it).replace("commitIndex", name)}\n`).join("");
const alone = [HEADER, ...leading, { server: "n1", state: { commitIndex: 3 } }];
const safe = write("safe.ndjson", toText([HEADER, ...committed]));
const unsafe = write("unsafe.ndjson", toText(alone));
const RIGHT = "state.commitIndex=commit";

test("a guess gives no verdict on a faulty trace, and the written mapping fails it", async () => {
  const file = join(folder, "proposed");
  const first = await check("--write-mapping", file, unsafe);
  expect(first).toMatchObject({
    exitCode: 2,
    stdout: expect.stringMatching(/:6 would break IsMajority/),
  });
  expect(first.stdout).toMatch(/then run +npx lockstep check --mapping .*proposed/);
  expect(first.stdout).not.toContain("--write-mapping");
  expect(readFileSync(file, "utf8")).toContain(`${RIGHT}  # guess, as in 3\n`);
  expect((await check("--mapping", file, unsafe)).exitCode).toBe(1);
  expect((await check("--mapping", file, safe)).stdout).toMatch(
    /^PASSED.*did not see: applied commands, members\n/s,
  );
  await expect(check("--write-mapping", file, safe)).rejects.toThrow("would overwrite");
});

test("a pass prints its guess, and says that it did not see a commit under an ignored name", async () => {
  expect((await check(safe)).stdout).toMatch(new RegExp(`^PASSED.*${RIGHT}`, "s"));
  const { unseen } = await checkTraces(
    { lines: [toText(alone, "zenith")] },
    { mapping: "state.ignore=zenith" },
  );
  expect(unseen).toEqual(["commits", "applied commands", "members"]);
});

test("a name that the mapping lacks is an error, until the file is extended", async () => {
  const file = write("short", "# mine\nGossip=ignore");
  expect(await check("--mapping", file, safe)).toMatchObject({
    exitCode: 2,
    stdout: expect.stringMatching(/:6\n.*state.commit: the mapping does not say/s),
  });
  await check("--mapping", file, "--write-mapping", file, safe);
  expect(readFileSync(file, "utf8")).toMatch(/^# mine\nGossip=ignore\n/);
  expect((await check("--mapping", file, safe)).exitCode).toBe(0);
});

test("a mapping from Windows is read", async () => {
  for (const encoding of ["utf8", "utf16le"] as const) {
    const file = write(encoding, Buffer.from("\ufeff\r\nstate.commitIndex = commit\r\n", encoding));
    expect((await check("--mapping", file, unsafe)).exitCode).toBe(1);
  }
});

test.each([
  ["state.comitIndex=commit", /wrong:2: .*did you mean "state.commitIndex"/],
  ["commitIndex=commit", /did you mean "state.commitIndex"/],
  ["Sync=ignore\nSync=PreVote", /wrong:3: Sync=PreVote contradicts Sync=ignore/],
  ["state.commitIndex=comit", /state.commitIndex=comit fits nothing.*Did you mean commit\?/s],
  ["state.commitIndex=role", /state.commitIndex=role gives Candidate, which is not a number/],
])("%j is an error that names the entry", async (entry, error) => {
  const outcome = check("--mapping", write("wrong", `\n${entry}`), safe);
  expect(await outcome.then(({ stdout }) => stdout, String)).toMatch(error);
});

test("the canonical trace keeps exact numbers, and the files of an execution stay apart", async () => {
  const large = "12345678901234567890";
  const files = filesOf([HEADER, ...committed]).map(({ lines }, at) =>
    write(`${at}.ndjson`, toText(lines).replaceAll('"set x 1"', large)),
  );
  await check("--read", RIGHT, "--canonical", join(folder, "out.ndjson"), ...files);
  const written = [1, 2].map((it) => join(folder, `out.${it}.ndjson`));
  expect(readFileSync(`${written[0]}`, "utf8")).toContain(`"command":${large}}`);
  expect(await checkTraces(written, { mapping: "" })).toMatchObject({
    certified: true,
    readAs: [],
  });
  await expect(check("--canonical", safe, safe)).rejects.toThrow("would overwrite a trace");
});

test("--canonical replaces its own file, and no other trace", async () => {
  const own = join(folder, "own.ndjson");
  for (const _ of [1, 2]) expect((await check("--canonical", own, safe)).exitCode).toBe(0);
  await expect(check("--canonical", unsafe, safe)).rejects.toThrow("would overwrite a trace");

  const files = filesOf([HEADER, ...committed]).map(({ lines }, at) =>
    write(`part-${at}.ndjson`, toText(lines)),
  );
  const numbered = write("mine.1.ndjson", toText(alone));
  expect((await check("--canonical", join(folder, "mine.ndjson"), ...files)).exitCode).toBe(2);
  expect(readFileSync(numbered, "utf8")).toBe(toText(alone));
});
