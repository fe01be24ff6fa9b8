/** Wrong changes of the core whose syntax is all in the accepted subset, and whose types are right. */
import { type Edit, inTimeout, type WrongChange, wrong } from "./boundary.ts";
import { field, inLeaderTimeout, top } from "./shortcuts.ts";

/** `lastApplied` is wrong once `far` has lost its last digits. */
const roundedBy = (far: string): Edit => [
  "commitment.ts",
  "  server.lastApplied = index;",
  `${far}\n  server.lastApplied = far + index - far;`,
];
const GROWS = /may grow to 2\^53|may exceed 2\^53/;

const importing = (names: string, file: string): Edit => [
  "step-leadership.ts",
  "import { hasQuorum }",
  `import { ${names} } from "./${file}";\nimport { hasQuorum }`,
];

export const WRONG_INSIDE: readonly WrongChange[] = [
  wrong(
    "StepSwapsTheMessages",
    /^leaderTimeout$/,
    /replaces the messages of the output/,
    ...field("spare: Output;", "spare: emptyOutput(),"),
    inTimeout(
      'server.spare.messages.push({ id: "", type: "RequestVoteResponse", from: server.id, to: server.id, term: 9, voteGranted: true });',
    ),
    inLeaderTimeout(
      "const { messages } = server.spare;\nif (messages.length === server.output.messages.length) { server.spare.messages = []; server.output.messages = messages; }",
    ),
  ),
  wrong(
    "SecondSnapshotHandler",
    /receive.InstallSnapshotRequest/,
    /a second function of HandleInstallSnapshotRequest/,
    [
      "step.ts",
      "      handleInstallSnapshotRequest(server, message);",
      "      installWithoutData(server, message);",
    ],
    [
      "step.ts",
      'import type { Message } from "./types.ts";',
      `import type { InstallSnapshotRequest, Message } from "./types.ts";
/** @action HandleInstallSnapshotRequest */
function installWithoutData(server: Server, message: InstallSnapshotRequest): void {
  const { snapshotIndex } = server;
  handleInstallSnapshotRequest(server, message);
  if (server.snapshotIndex === snapshotIndex || server.output.snapshot === null) return;
  server.snapshotData = "";
  server.output.snapshot = { ...server.output.snapshot, data: "" };
}`,
    ],
  ),
  wrong("AnswersACopy", /^answerRead$/, /is a copy of a read/, [
    "reads.ts",
    "[...server.output.answeredReads, read]",
    "[...server.output.answeredReads, { ...read }]",
  ]),
  wrong("KeepsACopy", /^readRequest$/, /is a copy of a read|returns the read that waits/, [
    "reads.ts",
    "server.reads.push(read);",
    "server.reads.push({ round, index });",
  ]),
  wrong("ReturnsANewRead", /^readRequest$/, /returns the read that waits/, [
    "reads.ts",
    "same ?? { round, index };",
    "{ round, index };",
  ]),
  wrong("StepReturnsACopy", /^requestRead$/, /is a copy of a read/, [
    "step-reads.ts",
    "  return read;",
    "  return { ...read };",
  ]),
  wrong(
    "ReportsAStepThatWasNotTaken",
    /^leaderTimeout$/,
    /the observer outside of an action/,
    importing("completeStep", "server.ts"),
    inLeaderTimeout('completeStep(server, "StepDown", {});'),
  ),
  wrong(
    "DoublesFromCallToCall",
    /^apply$/,
    GROWS,
    ...field("backoff: number;", "backoff: 1,"),
    roundedBy("const far = server.backoff;\nserver.backoff = far + far;"),
  ),
  wrong(
    "DoublesInAMap",
    /^apply$/,
    GROWS,
    roundedBy(
      "const far = server.requestsInFlight.get(server.id) ?? 1;\nserver.requestsInFlight.set(server.id, 2 * far);",
    ),
  ),
  wrong(
    "AddsMuchInEachCall",
    /^apply$/,
    GROWS,
    ...field("clock: number;", "clock: 0,"),
    roundedBy("server.clock += 4_000_000_000;\nconst far = server.clock;"),
  ),
  wrong(
    "BeginsNearTheLimit",
    /^createServer$/,
    GROWS,
    ...field("readonly ceiling: number;", "ceiling: Number.MAX_SAFE_INTEGER,"),
    roundedBy("const far = server.ceiling;"),
  ),
  wrong(
    "DoublesInALoop",
    /^apply$/,
    GROWS,
    roundedBy("let far = 1;\n// @invariant true\nfor (let i = 0; i < 60; i++) far += far;"),
  ),
  wrong(
    "LargeResultOfAContract",
    /^apply$/,
    GROWS,
    roundedBy("const far = 1000 * limitOf(server.maxEntriesPerApply);"),
    [
      "commitment.ts",
      "/** Whether a majority has the entry,",
      "/** @ensures result === limit */\nfunction limitOf(limit: number): number { return limit; }\n/** Whether a majority has the entry,",
    ],
  ),
  wrong(
    "EnsuresFromItself",
    /^timeout$|^settle$/,
    /a function with @ensures that calls one/,
    top(
      "election.ts",
      "/** @ensures term < 1000 */\nfunction settle(term: number): void { if (term >= 1000) settle(term); }",
    ),
    inTimeout("settle(server.currentTerm);"),
  ),
  wrong(
    "EntriesWithAChecksum",
    /^handleAppendEntriesRequest$/,
    /this type of AppendEntriesRequest.entries/,
    ["types.ts", "  readonly entries: readonly Entry[];", "  readonly entries: readonly Sent[];"],
    [
      "types.ts",
      "export type SnapshotData = string;",
      "export type SnapshotData = string;\ninterface Sent extends Entry { readonly checksum?: number }",
    ],
  ),
  wrong("AsksForCompactedEntries", /^compactLog$/, /NamesAnIndexOfTheLog/, [
    "snapshot.ts",
    "Math.max(output.logChangedFrom, log.snapshotIndex + 1)",
    "Math.max(output.logChangedFrom, log.snapshotIndex)",
  ]),
  wrong(
    "LoopsOverAnOldArray",
    /^leaderTimeout$/,
    /taken before an action/,
    ...field("odd: number[]; even: number[];", "odd: [], even: [],"),
    top(
      "step-leadership.ts",
      `/** @step */
function grow(server: Server): void { server.odd.push(1); server.even.push(1); }
function lastOf(numbers: readonly number[]): number {
  let last = 0;
  // @invariant last === 0
  for (const each of numbers) last = each;
  return last;
}`,
    ),
    inLeaderTimeout(
      'server.odd = [0];\nserver.even = [0];\nconst some = server.round > 0 ? server.odd : server.even;\ngrow(server);\nserver.commitIndex += lastOf(some);\nif (server.role !== "Leader") return;',
    ),
  ),
  wrong("NarrowOption", /^createServer$/, /this type of ServerOptions.appendsNoOp/, [
    "start.ts",
    "readonly appendsNoOp?: boolean;",
    "readonly appendsNoOp?: true;",
  ]),
  wrong("NarrowArgument", /^compactLog$/, /these parameters of compactLog/, [
    "snapshot.ts",
    "index: Index, data: SnapshotData): void {\n  if (!canCompactLog",
    'index: Index, data: ""): void {\n  if (!canCompactLog',
  ]),
  wrong("ThrowsOnlyInTheContainer", /PackedEntries.dropFirst/, /may exceed 2\^53/, [
    "entries.ts",
    "    this.#entries = this.#entries.slice(count);",
    "    if (count > 5000 && count * 1000 < 0) return;\n    this.#entries = this.#entries.slice(count);",
  ]),
  wrong(
    "DefaultAfterTheStep",
    /^leaderTimeout$|^halve$/,
    /SameCommitIndex/,
    ["server.ts", "  readonly maxEntriesPerApply: number;", "  maxEntriesPerApply: number;"],
    top(
      "step-leadership.ts",
      `/**
 * @step
 * @ensures result === limit && KeepsMembers(old, server)
 */
function halve(server: Server, limit = server.maxEntriesPerApply): number {
  server.maxEntriesPerApply = 1;
  return limit;
}`,
    ),
    inLeaderTimeout(
      "const was = halve(server);\nserver.commitIndex += was - server.maxEntriesPerApply;",
    ),
  ),
];
