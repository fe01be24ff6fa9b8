/** Each UNCERTIFIED has a named cause and a next step. An entry with that name accepts no other. */
import { expect, test } from "vitest";
import { checkTraces } from "../../../trace-check/index.ts";
import { NEXT_STEPS } from "../../../trace-check/verdict/uncertified.ts";
import { readDocument } from "../../docs/documents.ts";
import { check } from "../reports/run-check.ts";
import { rewritten } from "../wire/rewrite.ts";
import { change, EMPTY, Script } from "../wire/script.ts";
import { good, saveFiles, toText } from "./traces.ts";

const allowed = () =>
  new Script("123", { allow: ["VoteIsFree"] }).elect(1, "3", 1).elect(2, "3", 1);

/** The leader of two removes its follower, and commits that alone. */
const removesFollower = (header = {}) =>
  new Script("12", header)
    .elect(1, "2", 1)
    .copy(1, "2", 1, EMPTY, [change(1, "12")])
    .commit(1, 1, [1, 1])
    .apply(1, 1, "change")
    .apply(1, 2, "remove n2");

/** A leader inherits an unsent entry as committed. */
function commitsUnsent(): Script {
  const script = new Script("123", { votersChange: true }).elect(1, "23", 1);
  return script.commit(1, 1, [1, 1], 0).elect(1, "23", 2, [1, 1]).commit(1, 2, [1, 1]);
}

const guessed = () => ({
  lines: rewritten(good().lines, ({ voteGranted: ok, ...it }) => ({ ...it, ok })),
});

test.each([
  ["unsentChange", removesFollower()],
  ["unexplainedCommit", commitsUnsent()],
] as const)("%s is printed and accepted", async (cause, script) => {
  const folder = saveFiles({ "a.ndjson": script });
  const { stdout } = await check(folder);
  expect(stdout).toContain(`to do (${cause}): ${NEXT_STEPS[cause]}`);
  // A setting answers unsentChange.
  expect(stdout.includes(`a.ndjson  ${cause}  # TODO`)).toBe(cause !== "unsentChange");

  const accepts = async (name: string) =>
    (await checkTraces(folder, { expect: `a ${name} # why` })).accepted;
  expect(await accepts(cause)).toBe(true);
  expect(await accepts("UNCERTIFIED")).toBe(true);
  expect(await accepts("missingLines")).toBe(false);
  expect(await accepts("FAILED")).toBe(false);
});

test("an allowed rule needs no expectation, and a stored one still matches", async () => {
  expect(await checkTraces(allowed())).toMatchObject({ accepted: true, certified: false });
  expect(await checkTraces(allowed(), { expect: "* allowedRule # why" })).toMatchObject({
    accepted: true,
    expectations: [{ matches: 1 }],
  });
});

test("the advice for unsentChange gives a certificate without an assumption", async () => {
  const { lines } = removesFollower();
  const applied = { index: 2, command: { ...change(1, "1"), command: null } };
  const report = await checkTraces({ lines: lines.with(-1, { server: "n1", applied }) });
  expect(report).toMatchObject({ certified: true, accepted: true });
});

test("votersChange turns unsentChange into an assumption", async () => {
  const trace = removesFollower({ votersChange: true });
  expect((await checkTraces(trace, { allow: ["hiddenChange"] })).certified).toBe(true);
});

test("a trace that needs a mapping gets no entry", async () => {
  const folder = saveFiles({ "a.ndjson": toText(guessed()) });
  const { rows } = await checkTraces(folder);
  expect(rows).toMatchObject([{ accepted: false, causes: [{ cause: "guessedName" }] }]);
  // Programs take `fits` for a known fault or a safe design.
  expect(rows[0]?.causes[0]).not.toHaveProperty("fits");
  expect(rows[0]?.entry).toBeUndefined();
});

test("the manual lists each cause", () => {
  const manual = readDocument("docs/verdicts.md");
  expect(Object.keys(NEXT_STEPS).filter((it) => !manual.includes(`\`${it}\``))).toEqual([]);
});
