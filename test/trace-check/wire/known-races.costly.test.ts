/** One known race needs one expectation, and that expectation accepts no harm. */
import { join } from "node:path";
import { expect, test } from "vitest";
import { checkTraces } from "../../../src/check.ts";
import type { Line } from "../damage/correct-runs.ts";
import { EMPTY, entry, Script } from "./script.ts";
import { replaceEntry, withLostEntry } from "./twins-of-claims.ts";

const expecting = (name: string) => ({ expect: `* ${name} # a known race` });

async function listCauses({ lines }: Script) {
  const { rows, accepted } = await checkTraces({ lines }, expecting("replacedLeaderSends"));
  return { accepted, causes: rows.flatMap(({ causes }) => causes.map(({ name }) => name)) };
}

test("the commit index of a later term is no evidence for the old log", async () => {
  const script = replaceEntry(withLostEntry(), "1").commit(1, 1, [1, 1], 2);
  expect(await listCauses(script)).toEqual({ accepted: true, causes: ["IsCommitted"] });
});

test("a follower that believes such a request does harm", async () => {
  const script = new Script("12345").elect(1, "23", 1).copy(1, "5", 1, EMPTY, [entry(1, "lost")]);
  script
    .elect(2, "34", 2)
    .copy(2, "13", 2, EMPTY, [entry(2, "kept")])
    .apply(2, 1, "kept");
  script.copy(1, "5", 1, [1, 1], [], 1).apply(5, 1, "lost");
  const { accepted, causes } = await listCauses(script);
  expect(accepted).toBe(false);
  expect(causes).toContain("OneEntryPerIndex");
});

test("a leader loses what it has wrongly committed, and the next leader is not accused", async () => {
  const script = replaceEntry(withLostEntry().commit(1, 1, [2, 1]), "3");
  expect(await listCauses(script)).toEqual({
    accepted: false,
    causes: ["IsCommitted", "OneEntryPerIndex"],
  });
});

/** A single voter leads term 1 and then term 2, and sends one more request in term 1. */
function leadsAgain(commitBefore: number, lateCommit: number): Script {
  return new Script("12", { voters: ["n1"] })
    .copy(1, "2", 1, EMPTY, [entry(1)])
    .commit(1, 1, [1, 1], commitBefore)
    .copy(1, "2", 2, [1, 1], [entry(2)], 2)
    .commit(1, 1, [1, 1], lateCommit);
}

test.each([
  ["has the commit index of its next term", leadsAgain(1, 2), true],
  ["is harmless, after the loss of a committed entry", leadsAgain(2, 1), false],
  ["repeats the commit of an entry that is lost", leadsAgain(2, 2), false],
])("the late request of a single voter %s", async (_, script, accepted) => {
  expect(await listCauses(script)).toMatchObject({ accepted, causes: [expect.any(String)] });
});

test.each([
  ["late-commit-alone", "replacedLeaderSends", "UNCERTIFIED"],
  ["own-next-term", "replacedLeaderSends", "UNCERTIFIED"],
  ["late-request", "replacedLeaderSends", "UNCERTIFIED"],
  ["late-snapshot-sent", "replacedLeaderSends", "FAILED"],
  ["tail-claimed", "keepsConflictingTail", "UNCERTIFIED"],
  ["tail-votes", "keepsConflictingTail", "UNCERTIFIED"],
  ["old-members", "lateSnapshotResetsMembers", "FAILED"],
])("hashicorp/raft, %s: the proposed line is that of %s", async (name, fault, verdict) => {
  const file = join(import.meta.dirname, `../../peers/recorded/hashicorp-suite-${name}.ndjson.gz`);
  const [row] = (await checkTraces(file, expecting("acknowledgesStaleLog"))).rows;
  expect(row).toMatchObject({ verdict, accepted: false, entry: `*  ${fault}  # TODO: say why` });
});

/** n1 and n2 vote. n1 removes n2, sends that to nobody, and commits a command alone. */
function shrinkUnsent(applied: Line | null): Script {
  const script = new Script("12", { votersChange: true }).elect(1, "2", 1);
  script.copy(1, "2", 1, EMPTY, [entry(1)]).apply(1, 1, "set 1");
  script.lines.push({ server: "n1", applied: { index: 2, command: applied } });
  return script.apply(1, 3, "alone");
}

test.each([
  ["only as an empty entry", null, "hiddenChange"],
  ["as a whole entry", ["n1"], "accepted"],
  ["with voters that it cannot commit alone", ["n1", "n2"], "not accepted"],
])("a change that no message carries is applied %s", async (_, voters, result) => {
  const { lines } = shrinkUnsent(voters && { term: 1, command: null, configuration: { voters } });
  const { accepted, assumptions = [] } = await checkTraces({ lines });
  expect(accepted).toBe(result === "accepted");
  if (result === "hiddenChange") expect(assumptions.map(({ name }) => name)).toEqual([result]);
});

test.each([
  [null, "PASSED"],
  ["set x", "FAILED"],
])("a change whose entry has no field command is applied as %s", async (command, verdict) => {
  const script = new Script().elect(1, "2", 1);
  script.copy(1, "2", 1, EMPTY, [
    entry(1),
    { term: 1, configuration: { voters: ["n1", "n2", "n3"] } },
  ]);
  script.apply(1, 1, "set 1").lines.push({ server: "n1", applied: { index: 2, command } });
  const { rows } = await checkTraces({ lines: script.lines });
  expect(rows).toMatchObject([{ verdict }]);
});
