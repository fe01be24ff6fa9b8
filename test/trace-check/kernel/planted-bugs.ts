/** Bugs for the code outside the kernel. Each changes one expression of the real source. */
import type { Edit } from "./changed-copy.ts";

export type Bug = readonly [name: string, ...Edit];

const CALL = "read/handlers/read-call.ts";
const MESSAGE = "read/handlers/read-message.ts";
const ETCD = "read/etcd-raft/calls.ts";

/** In the rules, and in what they make of a line. Each should let an unsafe trace pass the rules. */
// biome-ignore format: one bug a line
export const BEFORE_THE_VERDICT: readonly Bug[] = [
  ["a leader is read as a follower", CALL, 'role: «fields.role»', 'fields.role === "Leader" ? "Follower" : fields.role'],
  ["a broadcast loses its last message", CALL, 'of «toList(fields.sent)»', "toList(fields.sent).filter((_, at, all) => at === 0 || at < all.length - 1)"],
  ["the term is not read", CALL, 'currentTerm: «fields.currentTerm»', "undefined"],
  ["the vote is not read", CALL, '«fields.votedFor»', "undefined"],
  ["the role is not read", CALL, 'role: «fields.role»', "undefined"],
  ["the log is not read", CALL, 'matchIndex } = «fields»', "{ ...fields, log: undefined }"],
  ["commitIndex is read as 0", CALL, 'commitIndex: «fields.commitIndex»', "0"],
  ["lastApplied is not read", CALL, 'lastApplied: «fields.lastApplied»', "undefined"],
  ["snapshotTerm is not read", CALL, 'snapshotTerm: «fields.snapshotTerm»', "undefined"],
  ["matchIndex of a state is not read", CALL, 'matchIndex: «matchIndex» &&', "undefined"],
  ["applied commands are dropped", CALL, '«fields.applied»?.', "undefined"],
  ["answers are dropped", CALL, '«fields.answered»?.', "undefined"],
  ["each call is a restart", CALL, '«fields.restarted === true»', "true"],
  ["a sent vote is dropped", CALL, 'if («!("isOther" in message)») sent.push(message)', '!("isOther" in message) && !(message.voteGranted && message.to !== "n1")'],
  ["matchIndex of a reply is one too low", MESSAGE, ': «fields.matchIndex»', "fields.matchIndex && fields.matchIndex - 1"],
  ["leaderCommit is read as 0", MESSAGE, 'leaderCommit: «fields.leaderCommit»', "fields.leaderCommit && 0"],
  ["each acknowledgement is a rejection", MESSAGE, 'success } = «fields»', "{ ...fields, success: fields.success && false }"],
  ["each vote is granted", MESSAGE, 'voteGranted: «fields.voteGranted»', "fields.voteGranted === undefined ? undefined : true"],
  ["a request's entries are not read", MESSAGE, '«fields.entries»?.', "undefined"],
  ["all commands are equal", "read/handlers/read-entry.ts", "? undefined : «canonicalJson(object.command)»", `'"x"'`],
  ["other fields of an entry are dropped", "read/handlers/read-entry.ts", "«fields.set(name, canonicalJson(value))»", "null"],
  ["each answer is a rejection", CALL, '? null : «index»', "null"],
  ["etcd's commit is read as the start's", ETCD, "commitIndex: «event.commit»", "Math.min(event.commit, start.commit)"],
  ["etcd's vote is not read", ETCD, "votedFor: «event.vote»", "undefined"],
  ["etcd's large index is read as 0", ETCD, "return «own as unknown as LoggedMessage»", "own.matchIndex > 50 ? { ...own, matchIndex: 0 } : own"],
  ["etcd's last line is dropped", ETCD, "«line > surveyed.last.line») return null", "line >= surveyed.last.line"],
  ["the wire rules miss a sent vote", "read/wire/read.ts", 'if («fields[kind]»)', 'fields[kind] && !(fields[kind].voteGranted && fields[kind].to !== "n1")'],
  ["the wire rules miss applied commands", "read/wire/read.ts", 'toList(«fields.applied»)', "undefined"],
  ["the wire rules miss restarts", "read/wire/read.ts", 'if («restarted»)', "false"],
  ["a line without messages takes no step", "search/safe-raft/call-steps.ts", "«repeatsOnly(server, logged)»", "logged.received === null && logged.sent.length === 0"],
  ["sent messages are not compared", "search/safe-raft/matching.ts", "if («difference !== null») mismatch", "false"],
  ["entries are not compared", "search/safe-raft/logs.ts", 'if («server.isLoggedAs(server.entryAt(index), entry, "log")») return', "true"],
  ["commits are not claimed", "search/safe-raft/phases/decide.ts", "«claimCommit(server, call)»;", "null"],
  ["any majority will do", "search/safe-raft/allowed.ts", "const rule = «this.#ruleFor(last)»", skipping("MayElect|MayCommit")],
  ["a promise may be broken", "search/safe-raft/allowed.ts", "const rule = «this.#ruleFor(last)»", skipping("KeepsPromise")],
  ["a server may vote twice", "search/safe-raft/allowed.ts", "const rule = «this.#ruleFor(last)»", skipping("VoteIsFree|VoteIsRecorded")],
  ["a read needs no quorum", "search/safe-raft/allowed.ts", "const rule = «this.#ruleFor(last)»", skipping("LeaderIsConfirmed")],
  ["answers are not mapped to steps", "search/safe-clients/clients.ts", "«this.#answer(line, each)»", "null"],
  ["appended commands are not noted", "search/safe-clients/clients.ts", "«this.#writes.append(line, index)»", "null"],
  ["the invariant check is ignored", "search/calls/checker.ts", "if («violation !== null») throw", "false"],
  ["a failure at the end is forgotten", "search/calls/checker.ts", "if («!pending») return", "true"],
  ["a failure is not recorded", "search/calls/checker.ts", "this.failure = «blamed»", "null"],
  ["a read may come before its entry is applied", "violations/invariants/answers.ts", "«this.#reads.requireApplied(answer, machine, call)»", "null"],
];

/** These guards are waived, and the waiver is recorded under no rule. */
function skipping(guards: string): string {
  const waive = '(this.#inCurrentLine.add = () => {}, "")';
  return `/^(${guards})$/.test(guard.name) ? ${waive} : this.#ruleFor(last)`;
}

/** In the search, which runs only after the rules. So these are tried while the rules are blind. */
// biome-ignore format: one bug a line
export const IN_THE_SEARCH: readonly Bug[] = [
  ["the certificate ends before the last line", "search/from-calls.ts", "skipUpTo(Number.POSITIVE_INFINITY);\n    return «moves»", 'moves.slice(0, moves.findLastIndex(([name]) => name === "begin"))'],
  ["the last line is skipped", "search/from-calls.ts", "skipUpTo(Number.POSITIVE_INFINITY);\n    return «moves»", '((at) => [...moves.slice(0, at), ["skip", moves[at][1]]])(moves.findLastIndex(([name]) => name === "begin"))'],
  ["no reply promises anything", "search/from-calls.ts", '«message?.type === "Ack" && message.index === 0» ? 0', 'message?.type === "Ack" || message?.type === "Vote"'],
  ["each handler trace is a wire trace", "search/from-calls.ts", "isWire: «false»", "true"],
  ["the servers are read in another numbering", "search/from-calls.ts", "numbering: «indexing.shifts»", "{ ...indexing.shifts, logFrom: 1 }"],
  ["the wire search sends no vote", "search/wire/decisions.ts", 'if (kind === "Vote") return «this.#vote(send, position)»', "undefined"],
  ["the wire search acknowledges what a server lacks", "search/wire/follower.ts", "if («known() < lowest») server.fail", "false"],
  ["the wire search drops promised entries to vote", "search/wire/election.ts", "if («kept.index < state.promised»)", "false"],
  ["the wire search commits with any acknowledgements", "search/wire/commits.ts", "if («!mayCommit(server.counting, own, holds)» ||", "false"],
  ["the wire search ignores what is applied", "search/wire/explain-line.ts", "if («!isWitness» &&", "false"],
  ["the wire search takes each positive reply as optional", "search/wire/decisions.ts", "const isOptional = «mayPromiseNothing(message, named, this.#sentNoEntries)»", "true"],
  ["the wire search leads without a quorum", "search/wire/election.ts", "if («!mayElect(server.counting, (voter) => byVoter.has(voter))»)", "false"],
  ["the wire search makes up changes of the voters", "search/wire/leader.ts", "if («!history.header.votersChange») return suggested", "false"],
];
