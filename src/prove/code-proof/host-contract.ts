/** The theorem about the code, and all that it assumes. This is the one place that states them. */

/** What `lockstep prove Code` proves of the core in a folder, together with `lockstep prove RaftComplete`. */
export function theoremAbout(folder: string): string {
  return [
    `Every cluster of servers of ${folder}, under hosts that keep the contract, is safe.`,
    "It takes only steps of RaftAddresses.tla, for any number of servers, terms, entries and changes of the members and their addresses.",
    "So a term has at most one leader, a committed entry is never lost, no two servers execute different commands at one index, and a read sees all that was committed before it was requested.",
    "A command that is reported as executed is the committed command at its index.",
  ].join(" ");
}

/** The fields of a server that a host may write. Nothing that is proved depends on their values. */
export const HOST_WRITES: readonly string[] = [
  "knownLeader",
  "observer",
  "getsSnapshot",
  "output.electionTimerReset",
  "output.answeredReads",
  "output.droppedReads",
];

/** The fields that it may only set to null. */
export const HOST_CLEARS: readonly string[] = ["successor"];

const listed = (names: readonly string[]) => names.map((name) => `\`${name}\``).join(", ");

/**
 * What a host must do. The rules are cited by their numbers, from 1. The simulator of whole servers
 * checks our own host against them: src/server/simulator/contract.
 */
export const HOST_CONTRACT: readonly string[] = [
  "It creates a server once for each name, and later only restarts it. A restart from the empty state may be the first call. At most one runs at a time. At each start, all first voters get the same `servers`, and each other server `joins`. It gives no `rules`.",
  `It changes a server only by the calls that are listed below, one at a time. It asks only the queries that are listed below. It calls no other export or method, such as \`setRole\`, \`writeLog\` or \`Log.append\`: these are proved only inside their callers. Each call meets all the function's \`@requires\`, which are listed below. For example, no client's command begins with \`§members \`. Otherwise it writes only ${listed(HOST_WRITES)} and the \`id\` of a message, and it may set ${listed(HOST_CLEARS)} to null.`,
  "It gives `receive` and each `handle…` function only messages that a server of this cluster has sent, unchanged except for the `data` of a snapshot. It may lose, repeat, delay and reorder them. A `handle…` function gets only messages of its type whose `to` is that server. A function that takes a read gets only an object from that server's present `reads`.",
  "It sends a message only when the step that made it is durable. A step is durable when the term, the vote, the snapshot and the log are stored as they were after that step, or after a later one with no restart between them.",
  "It gives `restart` the term, the vote, the snapshot and the log as they were after one and the same step of that server. That step is not before any that had to be durable for rule 4 or 6. The restart takes all later steps back: they never become durable, and no later restart gets their state. The host never calls the old server again, and discards all its output that is still pending: what it has not yet stored, sent, executed or answered.",
  "It executes the entries up to `lastApplied`, once and in order. If the server's own AdvanceCommitIndex has committed an entry, it first waits until that step is durable, or an earlier step of that term whose log has the new commit index and the latest configuration. After `restart`, and when an output says so, it gives its state machine the state after exactly the snapshot's index. The core only passes `data` on, so the host may keep that state elsewhere. It reports a command as executed only if `positionIn` gives its position for the executed entry. The receipt for that has the result of `propose`, the number of its commands, and the term at that call.",
  "It answers a query only with a read that it requested after the query arrived, and after the last restart. It waits until the core has put that very object into `answeredReads`. It takes the answer from a state of its state machine that has the entries up to the read's `index`.",
  "Its arguments have their types: objects are plain and have no other fields, numbers are whole and between -2^50 and 2^50, and no array names a server twice. It does not change them later, nor anything that a query returns, except the array of `Log.slice`. A text that begins with `§members ` is one that `commandOf` has made. Its callbacks throw nothing. They change nothing of a server or of their arguments, except the `id` of a message. `makeEntries` gives a new `EntryArray` or `PackedEntries`, which only the server uses.",
];

/**
 * The functions that a host may call, each with its action or `@step`, and its contract with the
 * parameters that it names. The proof rejects a core that has other ones.
 */
export const HOST_CALLS: Readonly<Record<string, readonly string[]>> = {
  changeMembers: [
    "@step",
    "(server, members)",
    "@requires AreMembers(members)",
    "@ensures result === null ? EndOf(server) === EndOf(old) : result === EndOf(old) + 1",
    "@ensures result === null || LeadsToMembers(server.log.entryAt(result ?? 0).command, members)",
  ],
  advanceCommitIndex: ["AdvanceCommitIndex"],
  apply: ["Apply"],
  timeout: ["Timeout", "(server)", "@requires KnowsMembers(server)"],
  handleRequestVoteRequest: ["HandleRequestVoteRequest"],
  handleRequestVoteResponse: [
    "HandleRequestVoteResponse",
    "(server, message)",
    "@requires server.matchIndex.has(message.from)",
  ],
  becomeLeader: ["BecomeLeader"],
  sendTimeoutNow: ["SendTimeoutNow", "(server, peer)", "@requires peer !== server.id"],
  handleTimeoutNow: ["HandleTimeoutNow", "(server)", "@requires KnowsMembers(server)"],
  stepDown: ["StepDown"],
  changeConfiguration: ["ChangeConfiguration", "(server, next)", "@requires IsWellFormed(next)"],
  readRequest: [
    "ReadRequest",
    "@ensures result.round === old.round + 1 && result.index === old.commitIndex",
  ],
  confirmLeadership: ["ConfirmLeadership"],
  handleConfirmLeadershipRequest: ["HandleConfirmLeadershipRequest"],
  handleConfirmLeadershipResponse: [
    "HandleConfirmLeadershipResponse",
    "(server, message)",
    "@requires server.matchIndex.has(message.from)",
  ],
  answerRead: ["AnswerRead"],
  clientRequest: [
    "ClientRequest",
    "(server, command)",
    "@requires !HasMembers(command) || RepeatsMembers(server, command)",
    "@ensures result === server.log.lastIndex",
  ],
  appendNoOp: ["AppendNoOp"],
  sendAppendEntries: [
    "SendAppendEntries",
    "(server, peer, prevLogIndex, count)",
    "@requires server.matchIndex.has(peer)",
    "@requires count >= 0 && prevLogIndex + count <= server.log.lastIndex",
  ],
  handleAppendEntriesRequest: ["HandleAppendEntriesRequest"],
  handleAppendEntriesResponse: [
    "HandleAppendEntriesResponse",
    "(server, message)",
    "@requires server.matchIndex.has(message.from)",
  ],
  takeOutput: [
    "Stuttering",
    "(server)",
    "@ensures IsOutputOf(old, result) && OutputIsEmpty(server)",
    "@ensures server.snapshotData === old.snapshotData",
  ],
  hasOutput: ["Stuttering", "(server)", "@ensures result || HasNoWork(server)"],
  compactLog: ["CompactLog", "(server, index, data)", "@ensures server.snapshotData === data"],
  sendInstallSnapshot: [
    "SendInstallSnapshot",
    "(server, peer)",
    "@requires server.matchIndex.has(peer)",
  ],
  handleInstallSnapshotRequest: [
    "HandleInstallSnapshotRequest",
    "(server, message)",
    "@ensures server.snapshotIndex === old.snapshotIndex || server.snapshotData === message.data",
  ],
  createServer: ["Init", "(options)", "@requires AreOptionsOf(options)"],
  restart: [
    "Restart",
    "(options, stored)",
    "@requires AreOptionsOf(options) && WasStored(stored)",
    "@ensures result.snapshotData === (stored.snapshot?.data ?? null)",
  ],
  leaderTimeout: ["@step"],
  transferLeadership: ["@step"],
  requestRead: [
    "@step",
    "@ensures result === null || (result.round === old.round + 1 && result.index === old.commitIndex)",
  ],
  electionTimeout: ["@step"],
  heartbeat: ["@step"],
  propose: [
    "@step",
    "(server, commands)",
    "@requires commands.every((command) => !HasMembers(command))",
    "@ensures result === null || result === old.log.lastIndex + 1",
    "@ensures result === null ? KeepsLog(old, server) : AppendsOnly(old, server, commands)",
  ],
  receive: ["@step"],
};

/** The `@requires` of rule 2, one line for each. Code.tla defines the names with a capital letter. */
export const HOST_REQUIRES: readonly string[] = Object.entries(HOST_CALLS).flatMap(([name, tags]) =>
  tags.filter((tag) => tag.startsWith("@requires ")).map((tag) => `${name} ${tag.slice(1)}`),
);

/** What the proof relies on, and does not prove. */
export const TRUSTED: readonly string[] = [
  "the translations of TypeScript and of TLA+, which are tested and not verified, their parsers, z3 and Node",
  "terms, indexes, rounds and lengths stay below 2^32, and no number grows to 2^53 over many calls or turns of a loop",
  "memory and the depth of the stack suffice, and JSON.parse undoes JSON.stringify",
  "the layouts that no type gives, in special-layouts.ts, and the reasons in dead-branches.ts why no call takes a branch",
  "the five facts at the end of Code.tla, about sizes of sets and about Configurations",
  "that the proofs of the spec also hold of commands with the further field `left`: see LeftIn in Code.tla",
  "that functions end: a call that never returns, or that overflows the stack, is not covered",
  "the induction from single calls to whole runs of a cluster, also over the steps that a crash takes back",
  "the four functions of src/server/host/pages.ts: a page of bytes gives back the entries that were last packed into it, and `pack` changes no page but the spare one that it gets",
];
