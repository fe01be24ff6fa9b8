/** The theorem about the code, and all that it assumes. This is the one place that states them. */

/** What `lockstep prove Code` proves, together with `lockstep prove RaftComplete`. */
export const THEOREM = `Every cluster of servers of src/core, under hosts that keep the contract, is safe. It takes
only steps of RaftComplete.tla, for any number of servers, terms, entries and changes of the members.
So a term has at most one leader, a committed entry is never lost, no two servers execute different
commands at one index, and a read sees all that was committed before it was requested.`;

/** What a host must do. The rules are cited by their numbers, from 1. */
export const HOST_CONTRACT: readonly string[] = [
  "It creates a server once for each name, and later only restarts it. At most one runs at a time. All first voters get the same `servers`, and each other server `joins`. It gives no `rules`.",
  "It changes a server only by the exported functions with `@action` or `@step`, and by `takeOutput`, one at a time. Each call meets the function's `@requires`: no command begins with `§members `, and `changeMembers` changes the voters or the learners. Otherwise it writes only `knownLeader`, `observer`, `getsSnapshot` and the `id` of a message.",
  "It gives `receive` only messages that a server of this cluster has sent, unchanged. It may lose, repeat, delay and reorder them.",
  "It makes the term, the vote, the snapshot and the log of an output durable before it sends, executes or answers anything of that output or of a later one.",
  "It gives `restart` the term, the vote, the snapshot and the log as they were after one and the same step. That step is not before the last one of which it has sent, executed or answered anything.",
  "It executes the entries that the outputs name, once and in order. It restores its state machine from a snapshot after `restart`, and when an output says so. It gives `compactLog` the state after exactly that index.",
  "It answers a read only when an output has it in `answeredReads`, after it has executed the entries of that output.",
  "Its arguments have their types: numbers are whole, and no array names a server twice. It does not change them later. Its callbacks change nothing of a server and throw nothing. `makeEntries` gives an empty container that behaves as `EntryArray` does.",
];

/** What the proof relies on, and does not prove. */
export const TRUSTED: readonly string[] = [
  "the translations of TypeScript and of TLA+, their parsers, z3 and Node",
  "numbers stay below 2^53, memory suffices, and JSON.parse undoes JSON.stringify",
  "the five facts at the end of Code.tla, about sizes of sets and about Configurations",
  "the induction from single calls to whole runs of a cluster",
  "PackedEntries, the real server's container of entries: tests compare it with EntryArray",
];
