/**
 * Wrong changes of the core that aim at what the proof takes for granted: the layouts that no type
 * gives, the hypotheses of one proof that another must prove, and code that JavaScript never sees.
 */
import { type WrongChange, wrong } from "./boundary.ts";

export const WRONG_DEFAULTS: readonly WrongChange[] = [
  wrong("FreesTheSnapshot", /^takeOutput$/, /snapshotData === old/, [
    "server.ts",
    "  server.sentBefore = 0;",
    '  server.sentBefore = 0;\n  if (output.snapshot !== null && server.snapshotData !== null) server.snapshotData = "";',
  ]),
  wrong(
    "RangeCheckInContainer",
    /PackedEntries.slice/,
    /check the range in Log/,
    ["log.ts", "if (begin < 0) {", "if (begin < 0 && last < 0) {"],
    [
      "entries.ts",
      "  slice(begin: number, end: number): Entry[] {",
      '  slice(begin: number, end: number): Entry[] {\n    if (begin < 0) throw new RangeError("a snapshot stands for that entry");',
    ],
  ),
  wrong(
    "CallbackOfEntries",
    /^createServer$/,
    /this call/,
    [
      "start.ts",
      "  readonly makeEntries?: () => Entries;",
      "  readonly makeEntries?: () => Entries;\n  readonly savedEntries?: () => Entries;",
    ],
    [
      "start.ts",
      "new Log([], 0, 0, options.makeEntries?.())",
      "new Log([], 0, 0, (options.savedEntries ?? options.makeEntries)?.())",
    ],
  ),
  wrong(
    "SpareOutput",
    /^takeOutput$/,
    /the host gets other messages/,
    ["server.ts", "  sentBefore: number;", "  sentBefore: number;\n  spare: Output;"],
    ["start.ts", "    sentBefore: 0,", "    sentBefore: 0,\n    spare: emptyOutput(),"],
    [
      "server.ts",
      "  server.output = emptyOutput();",
      "  server.output = emptyOutput();\n  const { messages } = server.spare;\n  server.spare = emptyOutput();\n  if (messages.length === output.messages.length) output.messages = messages;",
    ],
    [
      "election.ts",
      '  completeStep(server, "Timeout", {});',
      '  server.spare.messages.push({ id: "", type: "RequestVoteResponse", from: server.id, to: server.id, term: 9, voteGranted: true });\n  completeStep(server, "Timeout", {});',
    ],
  ),
  wrong(
    "NullInJson",
    /query.commandOf/,
    /JSON of null as left/,
    [
      "configuration.ts",
      "learners, addresses, left });",
      "learners, addresses, left: left ?? null });",
    ],
    [
      "configuration.ts",
      "  return JSON.parse(command.slice(PREFIX.length)) as Configuration;",
      '  const parsed = JSON.parse(command.slice(PREFIX.length)) as Configuration;\n  if (parsed.left === null) throw new Error("no list");\n  return parsed;',
    ],
  ),
  wrong(
    "HookChangesItsArgument",
    /^handleRequestVoteRequest$/,
    /an object given to a function of the host/,
    [
      "server.ts",
      "  sentBefore: number;",
      "  sentBefore: number;\n  readonly onVote: ((decision: { granted: boolean }) => void) | null;",
    ],
    ["start.ts", "    sentBefore: 0,", "    sentBefore: 0,\n    onVote: options.onVote ?? null,"],
    [
      "start.ts",
      "  readonly joins?: boolean;",
      "  readonly joins?: boolean;\n  readonly onVote?: (decision: { granted: boolean }) => void;",
    ],
    ["election.ts", "  const voteGranted =\n", "  const granted =\n"],
    [
      "election.ts",
      "    rules.logIsUpToDate(server, message);",
      "    rules.logIsUpToDate(server, message);\n  const decision = { granted };\n  server.onVote?.(decision);\n  const voteGranted = decision.granted;",
    ],
  ),
  wrong("WiderCommand", /^propose$/, /the name Uint8Array/, [
    "entries.ts",
    "export type Command = string;",
    "export type Command = string | Uint8Array;",
  ]),
  wrong(
    "NarrowVote",
    /^restart$/,
    /this type of PersistentState.votedFor/,
    ["types.ts", "  readonly votedFor: ServerId | null;", "  readonly votedFor: ServerId;"],
    [
      "start.ts",
      "  const { rules } = server;",
      '  const { rules } = server;\n  if (stored.votedFor === null) throw new Error("no vote");',
    ],
  ),
  wrong(
    "DeclaredConstant",
    /^commitAndApply$/,
    /declare keyword/,
    [
      "commitment.ts",
      "/** Whether a majority has the entry,",
      "declare const NONE = 0;\n\n/** Whether a majority has the entry,",
    ],
    [
      "commitment.ts",
      'if (server.role !== "Leader") return 0;',
      'if (server.role !== "Leader") return NONE;',
    ],
  ),
  wrong(
    "MethodWithoutBody",
    /^compactLog$/,
    /a function without a body/,
    [
      "log.ts",
      "  append(entry: Entry): void {",
      "  /** @trusted */\n  flush?(): void;\n\n  append(entry: Entry): void {",
    ],
    [
      "log.ts",
      "  compactTo(index: Index): void {",
      '  compactTo(index: Index): void {\n    if (this.flush === undefined) throw new Error("no flush");',
    ],
  ),
  wrong("ForeignPrivateField", /^appendNoOp$/, /unknown keyword/, [
    "log.ts",
    "    if (kept >= this.#entries.length) return;",
    "    if (kept >= (this.#entries as unknown as Log).#entries.length) return;",
  ]),
  wrong(
    "ExportOfAType",
    /positionIn/,
    /a second positionIn/,
    [
      "receipts.ts",
      "export function positionIn(receipt: Receipt, index: Index, entry: Entry): number | null {",
      "export const positionIn = (receipt: Receipt, index: Index, entry: Entry): number | null => {",
    ],
    [
      "index.ts",
      'export * from "./receipts.ts";',
      'export type { positionIn, Receipt } from "./receipts.ts";',
    ],
    [
      "configuration.ts",
      "export type ServerId = string;",
      "export type ServerId = string;\nexport const positionIn = isOfMembers;",
    ],
  ),
  wrong(
    "ScratchEntry",
    /Log.entryAt/,
    /result is also server.log/,
    [
      "log.ts",
      "  #snapshotTerm: Term;",
      "  #snapshotTerm: Term;\n  readonly #empty: { term: Term; command: Command | null } = { term: 0, command: null };",
    ],
    ["log.ts", "import { type Entries,", "import { type Command, type Entries,"],
    [
      "log.ts",
      "    return entry;",
      "    const empty = this.#empty;\n    return entry.command === null && empty.command === null && empty.term === entry.term ? empty : entry;",
    ],
    [
      "log.ts",
      "    this.#snapshotTerm = term;",
      "    this.#snapshotTerm = term;\n    this.#empty.term = term;",
    ],
  ),
  wrong("RoundedLimit", /^apply$/, /may exceed 2\^53/, [
    "commitment.ts",
    "  server.lastApplied = index;",
    "  const far = server.maxEntriesPerApply * 1000;\n  server.lastApplied = far + index - far;",
  ]),
  wrong(
    "SureReceipt",
    /positionIn/,
    /entry.term === receipt.term/,
    [
      "receipts.ts",
      "  readonly count: number;",
      "  readonly count: number;\n  readonly isSure?: boolean;",
    ],
    [
      "receipts.ts",
      "entry.term === receipt.term ?",
      "receipt.isSure === true || entry.term === receipt.term ?",
    ],
  ),
  wrong(
    "GetterWithCache",
    /Log.lastTerm/,
    /a change of the server/,
    ["log.ts", "  #snapshotTerm: Term;", "  #snapshotTerm: Term;\n  #cachedTerm = 0;"],
    [
      "log.ts",
      "    return this.termAt(this.lastIndex);",
      "    if (this.#cachedTerm === 0) this.#cachedTerm = this.termAt(this.lastIndex);\n    return this.#cachedTerm;",
    ],
  ),
  wrong("OnlyTheLatestConfiguration", /Log.configurations/, /ArePlaced/, [
    "log.ts",
    "    return this.#configurations;",
    "    return this.#configurations.slice(-1);",
  ]),
  wrong("NaNByDivision", /^timeout$/, /a division by this number/, [
    "election.ts",
    '  completeStep(server, "Timeout", {});',
    '  const share = Math.floor(0 / server.peers.length);\n  if (share !== share) server.votedFor = null;\n  completeStep(server, "Timeout", {});',
  ]),
  wrong("CallbackAskedTwice", /^timeout$/, /SameVote|VoteIsSaved/, [
    "election.ts",
    '  completeStep(server, "Timeout", {});',
    '  if (server.getsSnapshot(server.id) !== server.getsSnapshot(server.id)) server.votedFor = null;\n  completeStep(server, "Timeout", {});',
  ]),
  wrong(
    "OneMapForTwo",
    /^createServer$/,
    /is also server/,
    [
      "types.ts",
      "  return {\n    votesGranted: new Set",
      "  const zeros = new Map(peers.map((peer) => [peer, 0]));\n  return {\n    votesGranted: new Set",
    ],
    ["types.ts", "matchIndex: new Map(peers.map((peer) => [peer, 0]))", "matchIndex: zeros"],
    [
      "types.ts",
      "confirmedRound: new Map(peers.map((peer) => [peer, 0]))",
      "confirmedRound: zeros",
    ],
  ),
];
