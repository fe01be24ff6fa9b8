/**
 * Wrong changes of the core that aim at the shortcuts of the translation: the container that stands
 * for another, the classes of errors, and the loops that run once for all turns or are unrolled.
 */
import { type Edit, inTimeout, type WrongChange, wrong } from "./boundary.ts";

/** Adds statements to the step function `leaderTimeout`. */
export const inLeaderTimeout = (text: string): Edit => [
  "step-leadership.ts",
  "  server.successor = null;",
  `  server.successor = null;\n${text}`,
];

/** Adds declarations to a file that imports the type of a server or of a term. */
export function top(file: "election.ts" | "step-leadership.ts", text: string): Edit {
  const find = file === "election.ts" ? "import type { Term }" : "import type { ServerId }";
  return [file, find, `${text}\n${find}`];
}

/** Adds a field to the server, with its first value. */
export const field = (declaration: string, first: string): Edit[] => [
  ["server.ts", "  sentBefore: number;", `  sentBefore: number;\n  ${declaration}`],
  ["start.ts", "    sentBefore: 0,", `    sentBefore: 0,\n    ${first}`],
];

export const WRONG_SHORTCUTS: readonly WrongChange[] = [
  wrong("LateTermInABatch", /^restart$/, /a change of a constant, an argument or an element/, [
    "log.ts",
    "    for (const entry of entries) this.append(entry);",
    "    const [head] = entries;\n    if (head === undefined) return;\n    const first = { term: 0, command: head.command };\n    this.append(first);\n    for (const entry of entries.slice(1)) this.append(entry);\n    first.term = head.term;",
  ]),
  wrong("SameEntryAgain", /^clientRequest$/, /by identity/, [
    "replication.ts",
    "  writeLog(server, server.log.lastIndex, [{ term: server.currentTerm, command }]);",
    'const entry = { term: server.currentTerm, command };\nwriteLog(server, server.log.lastIndex, [entry]);\nif (server.log.entryAt(server.log.lastIndex) !== entry) throw new Error("not appended");',
  ]),
  wrong(
    "NoSuper",
    /^timeout$/,
    /void expression/,
    ["server.ts", "    super(\n", "    void (\n"],
    ["server.ts", "}`,\n    );", "}`\n    );"],
  ),
  wrong("GetterOfName", /^timeout$/, /Cannot assign to 'name'/, [
    "server.ts",
    "export class ActionNotEnabled extends Error {",
    'export class ActionNotEnabled extends Error {\n  /** @trusted */\n  get name(): string { return "ActionNotEnabled"; }',
  ]),
  wrong(
    "SecondActionNotEnabled",
    /^timeout$/,
    /a second ActionNotEnabled/,
    ["election.ts", "  ActionNotEnabled,\n", ""],
    top("election.ts", "class ActionNotEnabled {}"),
  ),
  wrong(
    "OtherMath",
    /^timeout$/,
    /a constant that runs code/,
    [
      "a-file-that-nothing-imports.ts",
      "",
      "export const PATCHED = Object.assign(Math, { max: Math.min });",
    ],
    inTimeout("server.currentTerm += Math.max(-1, 1) + 1;"),
  ),
  wrong(
    "BoxOfNumbers",
    /^leaderTimeout$|^note$/,
    /is also server.todo/,
    ...field("todo: number[];", "todo: [],"),
    inLeaderTimeout('note(server, boxOf(server));\nif (server.role !== "Leader") return;'),
    top(
      "step-leadership.ts",
      `interface Box { readonly todo: readonly number[] }
function boxOf(server: Server): Box {
  for (let i = 0; i < 1; i++) return { todo: server.todo };
  throw new Error("no box");
}
/** @step */
function note(server: Server, box: Box): void {
  const { length } = box.todo;
  server.todo.push(1);
  server.commitIndex += box.todo.length - length;
}`,
    ),
  ),
  wrong(
    "GrowsWhileUnrolled",
    /^leaderTimeout$|^grow$/,
    /a loop that changes its array/,
    ...field("later: number[];", "later: [],"),
    inLeaderTimeout(
      'server.later = [0];\nfor (const each of server.later) { server.commitIndex += each; grow(server); }\nif (server.role !== "Leader") return;',
    ),
    top(
      "step-leadership.ts",
      `/** @step */
function grow(server: Server): void {
  if (server.later.length < 2) server.later.push(1);
}`,
    ),
  ),
  wrong(
    "ClosureForTheHost",
    /^timeout$/,
    /given to a function of the host/,
    ...field(
      "readonly onElection: ((cancel: () => void) => void) | null;",
      "onElection: options.onElection ?? null,",
    ),
    [
      "start.ts",
      "  readonly joins?: boolean;",
      "  readonly joins?: boolean;\n  readonly onElection?: (cancel: () => void) => void;",
    ],
    inTimeout("server.onElection?.(() => { server.votedFor = null; });"),
  ),
  wrong(
    "StepFreesTheSnapshot",
    /^leaderTimeout$/,
    /SnapshotIsSaved/,
    inLeaderTimeout('if (server.snapshotData !== null) server.snapshotData = "";'),
  ),
  wrong(
    "EmptiesPendingSnapshot",
    /^timeout$/,
    /SnapshotIsSaved/,
    inTimeout(
      'if (server.output.snapshot !== null) server.output.snapshot = { ...server.output.snapshot, data: "" };',
    ),
  ),
  wrong(
    "ForgetsInstalled",
    /^leaderTimeout$/,
    /EachIsExecutedOnce/,
    inLeaderTimeout("server.output.snapshotInstalled = false;"),
  ),
  wrong("SendsNoData", /^sendInstallSnapshot$/, /it sends only what the spec sends/, [
    "snapshot.ts",
    "    lastIncludedTerm: log.snapshotTerm,\n    data,\n    ...withConfiguration(log.snapshotConfiguration),\n  });",
    '    lastIncludedTerm: log.snapshotTerm,\n    data: "",\n    ...withConfiguration(log.snapshotConfiguration),\n  });',
  ]),
  wrong("OldestRead", /^requestRead$/, /ensures result === null/, [
    "step-reads.ts",
    "  const read = readRequest(server);",
    "  const fresh = readRequest(server);\n  const read = server.reads[0] ?? fresh;",
  ]),
  wrong(
    "CountsOne",
    /countWithin/,
    /does more than call countWithin/,
    [
      "entries.ts",
      "    return countWithin(this.#entries, begin, end, characters);",
      "    return Math.min(1, countWithin(this.#entries, begin, end, characters));",
    ],
    [
      "log.ts",
      "    return this.#entries.countWithin?.(begin, begin + most, characters) ?? most;",
      "    return 2 * (this.#entries.countWithin?.(begin, begin + most, characters) ?? most) - 1;",
    ],
  ),
  wrong(
    "NewGetterOfContainer",
    /PackedEntries.size/,
    /a cast/,
    [
      "entries.ts",
      "  get length(): number {",
      "  get size(): number {\n    return this.#entries.length;\n  }\n\n  get length(): number {",
    ],
    [
      "log.ts",
      "this.#snapshotIndex + this.#entries.length",
      "this.#snapshotIndex + (this.#entries as EntryArray).size",
    ],
  ),
  wrong(
    "ChangesInAClosure",
    /^timeout$/,
    /changes an object/,
    inTimeout(
      "let turnsSoFar = 0;\nconst next = () => { turnsSoFar = turnsSoFar + 1; };\n// @invariant true\nfor (const _peer of server.peers) next();\nserver.commitIndex += turnsSoFar;",
    ),
  ),
  wrong(
    "LocalSetInInvariantLoop",
    /^timeout$/,
    /changes an object/,
    inTimeout(
      "const seen = { count: 0 };\n// @invariant true\nfor (const _peer of server.peers) seen.count = 1;\nserver.commitIndex += seen.count;",
    ),
  ),
  wrong("EntryWithAMark", /^appendNoOp$/, /type query/, [
    "replication.ts",
    '  completeStep(server, "AppendNoOp", {});',
    "const marked = { term: server.currentTerm, command: null, mark: 0 };\nserver.log.append(marked);\nserver.commitIndex += (server.log.entryAt(server.log.lastIndex) as typeof marked).mark;\nserver.log.truncateAfter(server.log.lastIndex - 1);\n" +
      '  completeStep(server, "AppendNoOp", {});',
  ]),
  wrong(
    "ArrayOfAnElement",
    /^timeout$/,
    /that leaves a loop/,
    ...field(
      "history: readonly { readonly terms: readonly number[] }[];",
      "history: [{ terms: [] }, { terms: [1] }],",
    ),
    inTimeout(
      "const all: (readonly number[])[] = [];\nfor (const each of server.history) all.push(each.terms);\nserver.commitIndex += (all.at(-1)?.length ?? 0) - (all[0]?.length ?? 0);",
    ),
  ),
];
