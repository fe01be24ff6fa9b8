/**
 * Wrong changes of the core that aim at the boundary of the proof, and at its translation. Most take
 * only steps of the spec, or hide in a case that a translation could overlook.
 */
import type { Defect } from "../defect.ts";

export interface WrongChange extends Pick<Defect, "name" | "planted"> {
  /** The functions whose proof must notice it. */
  readonly only: RegExp;
  /** What is lost, or the message about the unsupported code. */
  readonly why: RegExp;
}

/** A text that a file has once, and what takes its place. */
export type Edit = readonly [file: string, find: string, by: string];

/** A wrong change that consists of these edits. */
export function wrong(name: string, only: RegExp, why: RegExp, ...edits: Edit[]): WrongChange {
  const planted = edits.map(([file, find, by]) => ({ file: `src/core/${file}`, find, by }));
  return { name, only, why, planted };
}

const after = (file: string, find: string, more: string): Edit => [file, find, `${find}\n${more}`];

const VOTES = "      handleRequestVoteRequest(server, message);";
const APPENDS = "for (const command of commands) clientRequest(server, command);";
const appending = (body: string): Edit => [
  "step.ts",
  APPENDS,
  `for (const command of commands) { ${body} }`,
];
const TIMES_OUT = '  completeStep(server, "Timeout", {});';
/** Adds statements to the action Timeout. */
export const inTimeout = (text: string): Edit => [
  "election.ts",
  TIMES_OUT,
  `${text}\n${TIMES_OUT}`,
];
const SLICE = "Math.max(begin, last - this.#snapshotIndex)";
const HANDS_OVER =
  '  server.output.messages.push({ id: "", type: "TimeoutNow", from, to: peer, term });\n  completeStep(server, "SendTimeoutNow", {});';

export const WRONG_CHANGES: readonly WrongChange[] = [
  wrong("SameOutput", /receive.RequestVoteRequest/, /by identity/, [
    "step.ts",
    VOTES,
    `{ const { output } = server;\n${VOTES}\nif (server.output === output) server.votedFor = null; }`,
  ]),
  wrong(
    "ErasesItsVote",
    /receive.RequestVoteRequest/,
    /SameVote|VoteIsSaved/,
    after("step.ts", VOTES, "server.votedFor = null;"),
  ),
  wrong(
    "OptionQuorum",
    /^(createServer|restart)$/,
    /a function that is kept/,
    after("start.ts", "  readonly joins?: boolean;", "readonly quorum?: number;"),
    [
      "start.ts",
      "  const rules = options.rules ?? raftRules;",
      `const { quorum } = options;
const given = options.rules ?? raftRules;
const rules: Rules = quorum === undefined ? given : { ...given, isMajority: (_server, count) => count >= quorum };`,
    ],
  ),
  wrong(
    "StoredClean",
    /^restart$/,
    /SameCommitIndex/,
    after("types.ts", "  readonly log: readonly Entry[];", "readonly isClean?: boolean;"),
    [
      "start.ts",
      "server.commitIndex = snapshotIndex;",
      "server.commitIndex = stored.isClean === true ? server.log.lastIndex : snapshotIndex;",
    ],
  ),
  wrong(
    "SliceLimit",
    /^sendAppendEntries$/,
    /IsSlice/,
    ["log.ts", "slice(first: Index, last: Index)", "slice(first: Index, last: Index, most = 256)"],
    ["log.ts", SLICE, `Math.min(${SLICE}, begin + most)`],
    [
      "replication.ts",
      "prevLogIndex + 1, prevLogIndex + count)",
      "prevLogIndex + 1, prevLogIndex + count, count)",
    ],
  ),
  wrong(
    "ProposeCap",
    /^propose$/,
    /AppendsOnly/,
    appending(
      "if (server.log.lastIndex - first + 1 >= server.maxEntriesPerRequest) break;\nclientRequest(server, command);",
    ),
  ),
  wrong(
    "ProposeEmpty",
    /^propose$/,
    /HasAppended/,
    appending("if (command.length > 0) clientRequest(server, command);"),
  ),
  wrong(
    "EmptyNaN",
    /^propose$/,
    /may be NaN/,
    appending(`clientRequest(server, command);
const first = command.charCodeAt(0);
if (!(first < 128) && !(first >= 128)) server.commitIndex = server.log.lastIndex;`),
  ),
  wrong("SliceFromTheEnd", /Log.slice/, /IsSlice/, ["log.ts", SLICE, "last - this.#snapshotIndex"]),
  wrong("EntryAtForgives", /Log.entryAt/, /throws a RangeError exactly|IsEntryAt/, [
    "log.ts",
    "this.#entries.at(index - this.#snapshotIndex - 1)",
    "this.#entries.at(Math.max(0, index - this.#snapshotIndex - 1))",
  ]),
  wrong("AnswersByIndexAlone", /positionIn/, /entry.term === receipt.term/, [
    "receipts.ts",
    "entry.term === receipt.term",
    "entry.term >= receipt.term",
  ]),
  wrong(
    "ProposesAgain",
    /^leaderTimeout$/,
    /only propose appends/,
    [
      "step-leadership.ts",
      "import { hasQuorum }",
      'import { clientRequest } from "./replication.ts";\nimport { isOfMembers } from "./configuration.ts";\nimport { hasQuorum }',
    ],
    after(
      "step-leadership.ts",
      "  server.successor = null;",
      `if (server.log.lastIndex > server.snapshotIndex) {
const { command } = server.log.entryAt(server.log.lastIndex);
if (command !== null && !isOfMembers(command)) clientRequest(server, command);
}`,
    ),
  ),
  wrong("DropsTheLearners", /^changeMembers$/, /LeadsToMembers/, [
    "change-members.ts",
    "newVoters: [], learners, ...ofHost",
    "newVoters: [], learners: [], ...ofHost",
  ]),
  wrong(
    "MakesUpASnapshot",
    /^leaderTimeout$/,
    /only the host makes a snapshot/,
    [
      "step-leadership.ts",
      "import { hasQuorum }",
      'import { compactLog } from "./snapshot.ts";\nimport { hasQuorum }',
    ],
    after(
      "step-leadership.ts",
      "  server.successor = null;",
      'if (server.lastApplied > server.snapshotIndex) compactLog(server, server.lastApplied, "");',
    ),
  ),
  wrong(
    "SharesItsReads",
    /^requestRead$/,
    /is also server.reads/,
    [
      "step-reads.ts",
      "  const read = readRequest(server);",
      "const read = begin(server, server.reads);",
    ],
    after(
      "step-reads.ts",
      'import type { Read } from "./types.ts";',
      `/** @step */
function begin(server: Server, before: readonly Read[]): Read {
  const { length } = before;
  const read = readRequest(server);
  server.commitIndex += before.length - length;
  return read;
}`,
    ),
  ),
  wrong(
    "OutputByAnotherName",
    /^timeout$/,
    /the type of Output.messages/,
    after(
      "election.ts",
      'import type { Term } from "./entries.ts";',
      `import type { Output } from "./server.ts";
/** @ensures true */
function tidy(of: { readonly output: Output }): void {}`,
    ),
    inTimeout("tidy({ output: server.output });"),
  ),
  wrong("UndeclaredOption", /^createServer$/, /a cast/, [
    "start.ts",
    "    sentBefore: 0,",
    "sentBefore: ({ ...options } as { eager?: number }).eager ?? 0,",
  ]),
  wrong(
    "FieldOfEntry",
    /^timeout$/,
    /the new field Entry.isSafe/,
    after("entries.ts", "  readonly term: Term;", "readonly isSafe?: boolean;"),
  ),
  wrong(
    "FieldOfMessage",
    /^timeout$/,
    /the new field RequestVoteRequest.isForced/,
    after("types.ts", '  readonly type: "RequestVoteRequest";', "readonly isForced?: boolean;"),
  ),
  wrong(
    "FieldOfContainer",
    /^timeout$/,
    /the new field EntryArray.isDirty/,
    after("entries.ts", "  #entries: Entry[] = [];", "isDirty = false;"),
  ),
  wrong("ResultOfObserver", /^timeout$/, /unknown keyword/, [
    "server.ts",
    "    observer(server, {",
    "const stop = (result: unknown) => { if (result !== undefined) server.commitIndex = server.log.lastIndex; };\nconst observe: Observer = (one, step) => stop(observer(one, step));\nobserve(server, {",
  ]),
  wrong("IdOfSentMessage", /^sendTimeoutNow$/, /the id of a message/, [
    "leadership.ts",
    HANDS_OVER,
    `const sent: TimeoutNow = { id: "", type: "TimeoutNow", from, to: peer, term };
server.output.messages.push(sent);
completeStep(server, "SendTimeoutNow", {});
if (sent.id !== "") server.votedFor = null;`,
  ]),
  wrong(
    "HiddenInJson",
    /^timeout$/,
    /toJSON, to which JavaScript gives/,
    inTimeout("JSON.stringify([{ toJSON: () => { server.votedFor = null; } }]);"),
  ),
  wrong(
    "RoundedSum",
    /^timeout$/,
    /may exceed 2\^53/,
    inTimeout(
      "const far = server.currentTerm + Number.MAX_SAFE_INTEGER;\nif (far + 1 === far) server.votedFor = null;",
    ),
  ),
  wrong(
    "ContractAboutAConstant",
    /^propose$/,
    /exports propose .*HOST_CALLS/,
    [
      "step.ts",
      "commands: readonly Command[]): Index | null {",
      "given: readonly Command[]): Index | null {",
    ],
    after(
      "step.ts",
      'import type { Message } from "./types.ts";',
      "const commands: readonly Command[] = [];",
    ),
  ),
];
