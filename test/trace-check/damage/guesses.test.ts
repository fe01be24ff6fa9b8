/** What the check does where a missing field leaves it a choice. */

import { expect, test } from "vitest";
import { checkTraces } from "../assuming.ts";
import {
  acknowledge,
  ask,
  committed,
  FOLLOWS,
  filesOf,
  HEADER,
  verdictOf,
} from "../handlers/lines.ts";

/** The verdicts on one file, and on a file for each server. */
async function expectVerdict(calls: readonly object[], verdict: RegExp): Promise<void> {
  const lines = [HEADER, ...calls];
  expect(verdictOf(await checkTraces({ lines }))).toMatch(verdict);
  expect(verdictOf(await checkTraces(filesOf(lines)))).toMatch(verdict);
}

const PASSES = /^passes$/;
const NEEDS_INDEX = /lastIncludedIndex: a snapshot was sent without this field/;

test.each([
  { before: 1, after: 2, installed: 1, verdict: PASSES },
  { before: 1, after: 2, installed: 2, verdict: NEEDS_INDEX },
  { before: 1, after: 2, installed: 3, verdict: NEEDS_INDEX },
  { before: 1, after: 4, installed: 4, verdict: NEEDS_INDEX },
])(
  "a call compacts from $before to $after, and sends a snapshot without its index, installed as $installed",
  async ({ before, after, installed, verdict }) => {
    const snapshot = { type: "InstallSnapshotRequest", from: "n1", to: "n3", term: 1 };
    const calls = [
      ...committed,
      { server: "n1", state: { commitIndex: 3, snapshotIndex: before } },
      { server: "n1", sent: [snapshot], state: { commitIndex: 3, snapshotIndex: after } },
      {
        server: "n3",
        received: snapshot,
        sent: [acknowledge("n3", installed)],
        state: { ...FOLLOWS, commitIndex: installed, snapshotIndex: installed },
      },
    ];
    await expectVerdict(calls, verdict);
  },
);

// Both would go wrong if the receiver's line chose between the sender's old and new snapshot.
test.each([
  { before: 1, received: { lastIncludedIndex: 1 }, matchIndex: 3, verdict: /^AcknowledgedIndex$/ },
  { before: 0, received: {}, matchIndex: undefined, verdict: PASSES },
])(
  "a call sends its snapshot $before and compacts to 3; the receiver acknowledges $matchIndex",
  async ({ before, received, matchIndex, verdict }) => {
    const snapshot = { type: "InstallSnapshotRequest", from: "n1", to: "n3", term: 1 };
    const calls = [
      ...committed,
      { server: "n1", state: { commitIndex: 3, snapshotIndex: before } },
      { server: "n1", sent: [snapshot], state: { commitIndex: 3, snapshotIndex: 3 } },
      {
        server: "n3",
        received: { ...snapshot, ...received },
        sent: [{ ...acknowledge("n3", 0), matchIndex }],
        state: { ...FOLLOWS, commitIndex: before, snapshotIndex: before },
      },
    ];
    await expectVerdict(calls, verdict);
  },
);

test.each([
  { end: 4, verdict: PASSES },
  { end: 3, verdict: /^ClaimsOwnLog$/ },
  { end: undefined, verdict: /n1 does not always log `log`/ },
])(
  "a former leader asks for votes with an entry 4 that it never sent, after a lastLogIndex of $end",
  async ({ end, verdict }) => {
    const request = { ...ask("n2"), term: 2, lastLogIndex: 4, lastLogTerm: 1 };
    const calls = [
      ...committed,
      { server: "n1", state: { role: "Leader", lastLogIndex: end } },
      { server: "n1", sent: [request], state: { currentTerm: 2, role: "Candidate" } },
    ];
    await expectVerdict(calls, verdict);
  },
);
