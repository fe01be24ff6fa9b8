/** Runs of hashicorp/raft rarely have these failures, so they are written by hand or recorded. */
import { join } from "node:path";
import { expect, test } from "vitest";
import { checkTraces, type Explanation } from "../../trace-check/index.ts";
import type { Line } from "../trace-check/damage/correct-runs.ts";
import {
  acknowledge,
  append,
  ask,
  committed,
  HEADER,
  LOG,
  linesOf,
  reportOn,
  verdictOf,
  vote,
} from "../trace-check/handlers/lines.ts";
import { EMPTY, entry, Script } from "../trace-check/wire/script.ts";
import { isKnownFault } from "./hashicorp-faults.ts";

const ENTRY = { term: 2, command: "set y 1" };
const FROM_N2 = { from: "n2", to: "n1", term: 2 };
const ASK = { ...ask("n1"), ...FROM_N2, lastLogIndex: 3, lastLogTerm: 1 };
const VOTE = { ...vote("n1"), to: "n2", term: 2 };
const APPEND = { ...append("n1", 3, [ENTRY]), ...FROM_N2 };
const ACKNOWLEDGEMENT = { ...acknowledge("n1", 4), to: "n2", term: 2 };
const HEARTBEAT = { ...append("n1", 4, [], 4), ...FROM_N2, prevLogTerm: 2 };

/** n2 replaces n1 as the leader, and n1 learns that entry 4 of term 2 is committed. */
const REPLACED = [
  ...committed,
  { server: "n2", sent: [ASK], state: { currentTerm: 2, votedFor: "n2", role: "Candidate" } },
  {
    server: "n1",
    received: ASK,
    sent: [VOTE],
    state: { currentTerm: 2, votedFor: "n2", role: "Follower" },
  },
  { server: "n2", received: VOTE, sent: [APPEND], state: { role: "Leader", log: [...LOG, ENTRY] } },
  { server: "n1", received: APPEND, sent: [ACKNOWLEDGEMENT], state: { log: [...LOG, ENTRY] } },
  { server: "n2", received: ACKNOWLEDGEMENT, sent: [HEARTBEAT], state: { commitIndex: 4 } },
  { server: "n1", received: HEARTBEAT, state: { commitIndex: 4 } },
];

/** Then n1 sends a snapshot with this term, and n3 adopts that term and installs the snapshot. */
function installs(term: number, lastIncludedIndex: number) {
  const lastIncludedTerm = lastIncludedIndex === 4 ? 2 : 1;
  const fields = { id: 7, from: "n1", to: "n3", term, lastIncludedIndex, lastIncludedTerm };
  const snapshot = { type: "InstallSnapshotRequest", ...fields };
  const state = {
    currentTerm: term,
    role: "Follower",
    snapshotIndex: lastIncludedIndex,
    log: [lastIncludedIndex + 1, []],
  };
  return [
    ...REPLACED,
    { server: "n1", sent: [snapshot], state: { currentTerm: 2 } },
    { server: "n3", received: snapshot, state },
  ];
}

test("a snapshot passes if its term is not before its commit", async () => {
  expect(verdictOf(await reportOn(installs(2, 4)))).toBe("passes");
  expect(verdictOf(await reportOn(installs(1, 3)))).toBe("passes");
});

test("a later snapshot under an old term fails at its receiver, and names its sender", async () => {
  const calls = installs(1, 4);
  const failure = (await reportOn(calls)).divergences[0] as Explanation;
  expect(failure).toMatchObject({ server: "n3", property: "CommitIsNotAhead" });
  expect(failure.because[0]?.facts).toContain(
    "n1 was in term 2, and sent this snapshot with term 1.",
  );
  expect(failure.instead).toContain("The mistake is at n1.");
  expect(isKnownFault(failure, [HEADER, ...calls])).toBe(true);
  // The name of the rule is not enough: the sender's line must show the old term.
  expect(isKnownFault(failure, [HEADER, ...installs(2, 4)])).toBe(false);
});

test("a change that starts from the members of a late snapshot is a known fault", async () => {
  const file = join(import.meta.dirname, "recorded", "hashicorp-changes-old-members.ndjson.gz");
  const failure = (await checkTraces(file)).divergences[0] as Explanation;
  expect(failure).toMatchObject({ server: "n1", property: "IsOneVoterApart" });
  const lines: Line[] = linesOf(file);
  expect(isKnownFault(failure, lines)).toBe(true);
  // The name of the rule is not enough: the server must have received such a snapshot.
  const withoutSnapshots = lines.map((line) => ({ ...line, received: undefined }));
  expect(isKnownFault(failure, withoutSnapshots)).toBe(false);
});

test.each([true, false])(
  "a wrong commit index is the known fault only after a later term: %s",
  async (isReplaced) => {
    const script = new Script().elect(1, "2", 1).copy(1, "2", 1, EMPTY, [entry(1)]);
    if (isReplaced) script.elect(2, "1", 2, [1, 1]).copy(2, "1", 2, [1, 1], [entry(2)]);
    script.append(1, 3, 1, EMPTY, [entry(1)], 2);
    const [failure] = (await checkTraces({ lines: script.lines })).divergences;
    expect([failure?.property, /old term/.test(`${failure?.known}`)]).toEqual([
      "IsCommitted",
      isReplaced,
    ]);
  },
);
