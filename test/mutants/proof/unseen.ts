/**
 * Wrong changes of the core that hide from the proof: behind lost paths, in comments, in a read that
 * is not noted, or under the name of another unknown.
 */
import { type Edit, type WrongChange, wrong } from "./boundary.ts";
import { field, inLeaderTimeout, top } from "./shortcuts.ts";

const PROBE = /^probe$/;

/** A new step function with this body, which `leaderTimeout` calls. */
const probe = (body: string, helpers = ""): Edit[] => [
  inLeaderTimeout("probe(server);"),
  top(
    "step-leadership.ts",
    `${helpers}\n/** @step */\nfunction probe(server: Server): void {\n${body}\n}`,
  ),
];

/** Adds a declaration before one that a file has. */
const above = (file: string, find: string, text: string): Edit => [file, find, `${text}\n${find}`];

const FORGETS_VOTE = "server.votedFor = null;";
const STRIDE = "(server.appendsNoOp ? 65536 : 65535) * 65536";
const TWO_FORMS =
  "{ readonly ok: true; readonly by: ServerId } | { readonly ok: false; readonly by: ServerId | null }";
const TIMES_OUT_NOW = 'completeStep(server, "HandleTimeoutNow", { received: message });';

const IN_COMMENTS: readonly WrongChange[] = [
  wrong(
    "ContractThatThrows",
    /^becomeLeader$/,
    /in a contract/,
    [
      "election.ts",
      'throw new ActionNotEnabled("BecomeLeader", server, "it needs the votes of a majority");',
      "neverLead(server);",
    ],
    top(
      "election.ts",
      '/** @requires (() => { throw new ActionNotEnabled ("BecomeLeader", _server, "no"); })() */\nfunction neverLead(_server: Server): void {}',
    ),
  ),
  // The same with a contract that is in the subset.
  wrong(
    "ContractThatCallsAThrower",
    /^becomeLeader$/,
    /a contract that throws/,
    [
      "election.ts",
      'throw new ActionNotEnabled("BecomeLeader", server, "it needs the votes of a majority");',
      "neverLead(server);",
    ],
    top(
      "election.ts",
      'function no(server: Server): boolean { throw new ActionNotEnabled("BecomeLeader", server, "no"); }\n/** @requires no(_server) */\nfunction neverLead(_server: Server): void {}',
    ),
  ),
  wrong(
    "ContractThatChecksARange",
    /Log.slice/,
    /in a contract/,
    [
      "log.ts",
      // biome-ignore lint/suspicious/noTemplateCurlyInString: it is the source of a template
      "throw new RangeError(`no entry at index ${first}: a snapshot stands for it`);",
      "failRange();",
    ],
    above(
      "log.ts",
      "export class Log",
      '/** @requires (() => { throw new RangeError ("compacted"); })() */\nfunction failRange(): void {}',
    ),
  ),
  wrong(
    "ContractThatNeverEnds",
    PROBE,
    /a loop with an @invariant in a contract/,
    ...probe(
      `waitFor(false);\nif (server.role !== "Candidate") return;\nnote();\n${FORGETS_VOTE}`,
      "function waitFor(isForever: boolean): boolean {\nlet n = 0;\n// @invariant n >= 0\nwhile (n < 1 || isForever) n++;\nreturn true;\n}\n/** @requires waitFor(true) */\nfunction note(): void {}",
    ),
  ),
  wrong("ContractThatReports", /^stepDown$/, /a call of the observer outside of an action/, [
    "leadership.ts",
    '  completeStep(server, "StepDown", {});\n}',
    `endQuietly(server);\n}
function report(server: Server): boolean {
  server.observer?.(server, { action: "StepDown", received: null, sent: [], command: null, index: 0, round: 0, configuration: null, logChangedFrom: 0 });
  return true;
}
/** @requires report(server) */
function endQuietly(server: Server): void {
  server.sentBefore = server.output.messages.length;
  server.logChangedFrom = 0;
}`,
  ]),
  wrong("StepOnAConstant", /^restart$/, /@step here/, [
    "start.ts",
    '  completeStep(server, "Restart", {});\n  return server;\n}',
    `  completeStep(server, "Restart", {});\n  return server;\n}\n/** @step */\nexport const clearVote = (server: Server): void => { ${FORGETS_VOTE} };`,
  ]),
  wrong("StepAtTheEndOfALine", /^timeout$/, /@step here/, [
    "server.ts",
    "which are persisted together. */",
    "which are persisted together. @step */",
  ]),
];

const BEHIND_LOST_PATHS: readonly WrongChange[] = [
  wrong(
    "ThrowInTheHead",
    PROBE,
    /the head of this loop/,
    ...probe(
      `// @invariant tries >= 0\nfor (let tries = 0; ; tries = giveUp() + 1) { if (tries >= 0) break; }\n${FORGETS_VOTE}`,
      'function giveUp(): number { throw new RangeError("too many tries"); }',
    ),
  ),
  wrong(
    "StepInTheHead",
    PROBE,
    /the head of this loop/,
    ...probe(
      `// @invariant state >= 0\nfor (let state = 0; ; state = attempt(server) > 0 ? 1 : 2) { if (state > 0) break; }\n${FORGETS_VOTE}`,
      "/** @step */\nfunction attempt(server: Server): number { server.knownLeader = null; return 1; }",
    ),
  ),
  wrong(
    "EntryArrayThatNeverEnds",
    /dropFirst/,
    /an @invariant or @ensures in EntryArray/,
    [
      "entries.ts",
      "this.#entries = this.#entries.slice(count);",
      "// @invariant true\nwhile (count < 0) {}\nthis.#entries = this.#entries.slice(count);",
    ],
    above(
      "log.ts",
      "  append(entry: Entry): void {",
      "trim(): void { this.#entries.dropFirst(-1); }",
    ),
    ...probe("server.log.trim();"),
  ),
  // The same, with the loop behind a contract.
  wrong(
    "EntryArrayWithAContract",
    /dropFirst/,
    /an @invariant or @ensures in EntryArray/,
    [
      "entries.ts",
      "this.#entries = this.#entries.slice(count);",
      "wait(count);\nthis.#entries = this.#entries.slice(count);",
    ],
    [
      "entries.ts",
      "/** Entries as plain objects. */",
      "/** @ensures count >= 0 */\nfunction wait(count: number): void {\n// @invariant true\nwhile (count < 0) {}\n}",
    ],
  ),
];

const OF_VALUES: readonly WrongChange[] = [
  wrong(
    "SearchInAGrowingArray",
    PROBE,
    /a loop that reads what it changes/,
    ...probe(
      "const found: number[] = [];\nfor (let i = 0; i < 2; i++) found.push(found.findLastIndex(() => true));\nif (found.includes(0)) server.commitIndex++;",
    ),
  ),
  wrong(
    "SearchInAnArrayOfAStep",
    PROBE,
    /taken before an action/,
    ...field("marks: number[];", "marks: [],"),
    ...probe(
      "const mine: number[] = [];\nserver.marks = mine;\nmark(server);\nserver.commitIndex += mine.findLastIndex(() => true) + 1;",
      "/** @step */\nfunction mark(server: Server): void { server.marks.push(1); }",
    ),
  ),
  wrong(
    "FieldOfTwoTypes",
    PROBE,
    /two types of server.lastAnswer.by/,
    ...field(`lastAnswer: ${TWO_FORMS};`, "lastAnswer: { ok: false, by: null },"),
    ...probe(`if (server.lastAnswer.by === null) ${FORGETS_VOTE}`),
  ),
  wrong(
    "ReceiptOfTwoTypes",
    /positionIn/,
    /two types of the-receipt.via.by/,
    above("receipts.ts", "import type { Entry,", 'import type { ServerId } from "./types.ts";'),
    above("receipts.ts", "  readonly count: number;", `readonly via?: ${TWO_FORMS};`),
    ["receipts.ts", "=== receipt.term ?", "=== receipt.term || receipt.via?.by === null ?"],
  ),
  wrong(
    "CountThatIsRounded",
    PROBE,
    /may exceed 2\^53/,
    ...probe(
      `let one = 9007199254740991;\nlet other = 9007199254740990;\nfor (const _peer of server.peers) { one++; other++; }\nif (one === other) ${FORGETS_VOTE}`,
    ),
  ),
  wrong(
    "SumOfManyTurns",
    PROBE,
    /2\^53/,
    ...probe(
      `const sum = total(${STRIDE} * 8);\nserver.commitIndex += 1 - (sum + 1 - sum);`,
      "function total(stride: number): number {\nlet sum = 0;\n// @invariant n >= 0\nfor (let n = 0; n < 300000; n++) sum += stride;\nreturn sum;\n}",
    ),
  ),
  wrong(
    "SumOfManyCalls",
    /^climb$/,
    /2\^53/,
    ...probe(
      "climb(server, 0, 2100);",
      `/** @step */\nfunction climb(server: Server, height: number, left: number): void {\nif (left > 0) climb(server, height + ${STRIDE} * 1024, left - 1);\nelse server.commitIndex += 1 - (height + 1 - height);\n}`,
    ),
  ),
  wrong("IdInAPattern", /^handleTimeoutNow$/, /SameVote|VoteIsSaved/, [
    "leadership.ts",
    TIMES_OUT_NOW,
    `const { id: before } = message;\n${TIMES_OUT_NOW}\nconst { id: after } = message;\nif (before !== after) ${FORGETS_VOTE}`,
  ]),
  wrong(
    "DefaultWithALaterName",
    PROBE,
    /this default in a pattern/,
    ...probe(
      "const high = 0;\nconst rows: { low?: number; high: number }[] = [{ high }];\nfor (const { low = valueNow(() => high), high } of rows) server.commitIndex += low;",
      "function valueNow(get: () => number): number { return get(); }",
    ),
  ),
  wrong(
    "DefaultThatFillsItsArray",
    PROBE,
    /this default in a pattern/,
    ...probe(
      "const pair: number[] = [];\nconst [first = fill(pair), second = 1] = pair;\nserver.commitIndex += first + second;",
      "function fill(pair: number[]): number { pair.push(0); pair.push(0); return 0; }",
    ),
  ),
  wrong(
    "NoOpInPlaceOfMembers",
    /^changeMembers$/,
    /LeadsToMembers/,
    ["change-members.ts", "import { clientRequest }", "import { appendNoOp, clientRequest }"],
    above(
      "change-members.ts",
      "  const ofHost =",
      "if (server.log.lastTerm !== server.currentTerm) { appendNoOp(server); return server.log.lastIndex; }",
    ),
  ),
];

export const WRONG_UNSEEN: readonly WrongChange[] = [
  ...IN_COMMENTS,
  ...BEHIND_LOST_PATHS,
  ...OF_VALUES,
];
