/** Defects of `src/server`, each of which the simulator of whole servers must find. */
import type { Replacement } from "../../mutants/defect.ts";

/** A replacement in a file of `src/server`. */
export const at = (file: string, find: string, by: string): Replacement => ({
  file: `src/server/${file}.ts`,
  find,
  by,
});

const NO_HISTORY_IN_GATE = at("members/gate", "if (isOther)", "if (false)");

/** A local setting decides what a command does. */
const OF_SETTINGS: Readonly<Record<string, readonly Replacement[]>> = {
  "settings: a leader does not record maxSessions": [
    at("meaning/recorder", "this.#addLimit(command)", "command"),
    at("meaning/unrecorded-limits", "limit !== own", "false"),
  ],
  "settings: a new server applies an upgraded log with its own maxSessions": [
    at("meaning/unrecorded-limits", "if (limit !== null) return;", "return;"),
    at("meaning/upgrade-snapshot", 'core.role !== "Leader" ||', "true ||"),
  ],
  "settings: a SessionMachine obeys its own maxSessions": [
    at("session-machine", "readLimit(command)", "null"),
  ],
};

/** Planned work fails or pauses writes, or a stable cursor gives a wrong state. */
const OF_PLANNED_WORK: Readonly<Record<string, readonly Replacement[]>> = {
  "planned: a stop closes its connections at once": [
    at("node-server", "endpoints.drain()", "Promise.resolve()"),
  ],
  "planned: a stop waits for quiet clients, and says no goodbye": [
    at("endpoints/client-listener", "hello.servers === READS_GOODBYE", "hello === null"),
  ],
  "planned: a stop does not hand over": [at("host/host", "if (timeoutMs > 0)", "if (false)")],
  "planned: commands wait for a stable cursor": [
    at("machine/read-snapshot", "machine.cursorIsStable === true", "false"),
  ],
  "cursors: a backup and a snapshot are read together": [
    at("host/machine-turns", "assert(this.isFree,", "assert(!this.isBusy,"),
    at("host/compaction", "!turns.isFree", "turns.isBusy"),
    at("host/backup", "!turns.isFree", "turns.isBusy"),
  ],
  "slow: a client drops the answer of a slow attempt": [
    at(
      "client/attempts",
      "kind, text, left())",
      "kind, text, Math.min(left(), attemptMilliseconds))",
    ),
  ],
  "slow: a backup ends at its time limit, although its cursor goes on": [
    at("client/backup-copies", "pieces > before", "false"),
  ],
  "planned: commands do not wait for a cursor to open": [
    at("host/machine-turns", "Promise.race([cursor.opened, ended])", "Promise.resolve()"),
  ],
};

/** Faults beside a slow state machine, and of operations that overlap. */
const OF_OPERATIONS: Readonly<Record<string, readonly Replacement[]>> = {
  "operations: a server with a backlog takes over": [
    at(
      "host/host",
      "return notReady ?? this.#parts.hungMachine.whyUnfitToLead;",
      'return (notReady?.includes("behind") ? null : notReady) ?? this.#parts.turns.overdue(1000);',
    ),
  ],
  "operations: a leader with a backlog keeps leading": [
    at("host/hung-machine", "this.#describeDelay(this.#limit);", "turns.overdue(this.#limit);"),
  ],
  "operations: a server with a backlog is ready": [
    at("host/server-status", "backlog.describeLag(limit)", "null"),
  ],
  "operations: a server is ready during a restore": [
    at("host/server-status", "parts.execution.isRestoring", "false"),
  ],
  "operations: no metric shows a backlog": [
    at("monitoring/server-metrics", "host.backlogMilliseconds", "0"),
  ],
  "operations: a backlog has no bound": [at("host/backlog", "this.#samples.length < 2", "true")],
  "operations: a leader ignores a full backlog": [
    at("host/host", "this.#parts.members.isPaused(peer)", "false"),
  ],
  "operations: takeSnapshot starves a follower": [
    at("host/compaction", "this.#yieldsToFollower(index)", "false"),
  ],
  "operations: backups starve commands": [at("host/loop", "turns.putsCommandsFirst", "false")],
  "operations: transfers starve commands": [
    at("host/handover", "if (!this.#canFollow(successor)) return;", ""),
  ],
  "operations: a timeout leaves out the queue": [
    at(
      "client/command-sessions",
      "encode, limits);",
      "encode, { ...limits, deadline: this.#cluster.computeDeadline() });",
    ),
  ],
  "operations: a demoted leader drops commands": [at("host/handover", "!hasVote", "false")],
  "operations: a demoted leader picks any successor": [
    at("host/handover", "{ ...step, voters }", "step"),
  ],
  "operations: a change does not look at a transfer": [
    at("host/handover", "if (this.#isAsked) return {", "if (false) return {"),
  ],
  "operations: a change ignores its signal": [
    at("members/carry-out", "resultOf(begin, limits)", "begin()"),
  ],
  "operations: a barrier outlives the leadership": [
    at("host/host", "this.#parts.requests.releaseBarriers();", "{}"),
  ],
  "operations: a traced log counts a long command as its hash": [
    at("host/compaction", "Math.max(bytes, entry.command?.length ?? 0)", "bytes"),
  ],
  "operations: a copy is not marked": [at("host/backup", ", copyOf: core.id", "")],
};

/** The server calls a state machine in a way that the reference does not state. */
const OF_CALLS: Readonly<Record<string, readonly Replacement[]>> = {
  "calls: only the beginning of a large snapshot is inspected": [
    at(
      "machine/read-snapshot",
      "for (const piece of pieces) take(piece);",
      "{ let n = 0; for (const piece of pieces) { take(piece); if ((n += piece.length) > 2 ** 20) break; } }",
    ),
  ],
  "calls: the search for a wrapper ends at its mark": [
    at("machine/checked-restore", "if (found !== null) return;", "if (found !== null) throw null;"),
  ],
  "calls: an abandoned backup stays half read": [
    at("endpoints/backup-parts", "dropRest(this.#pieces);", ""),
  ],
  "calls: a snapshot comes before snapshotBytes": [
    at("host/parts", "options.snapshotsEarly === true", "true"),
  ],
};

const OF_PRE_VOTES: Readonly<Record<string, readonly Replacement[]>> = {
  "timers: each late timeout is thrown away": [
    at("host/election-timer", " && !this.#isExtended", ""),
    at(
      "host/election-timer",
      "HEARTBEATS_AFTER_PAUSE * this.#timing.heartbeatMs",
      "this.#timing.electionTimeoutMs * (1 + Math.random())",
    ),
  ],
  "pre-votes: a late yes counts": [at("host/pre-vote", " && round === this.#round", "")],
  "pre-votes: a follower says yes while it hears its leader": [
    at("host/pre-vote", "knownLeader !== null &&", "false &&"),
  ],
};

export const DEFECTS: Readonly<Record<string, readonly Replacement[]>> = {
  ...OF_OPERATIONS,
  ...OF_PLANNED_WORK,
  ...OF_CALLS,
  ...OF_PRE_VOTES,
  ...OF_SETTINGS,
  "a snapshot is sent unverified": [
    at(
      "storage/verified-blocks",
      "crc32(block, running[number - 1] ?? 0) !== running[number]",
      "false",
    ),
  ],
  "a damaged snapshot is not written again": [at("host/compaction", "this.#damaged = index;", "")],
  "a stop does not wait for the repair": [
    at("host/host", "if (checkFolder !== undefined) {", "if (false) {"),
  ],
  "a stop does not read the snapshot": [
    at("host/last-repair", "await parts.compaction.verify();", "{}"),
  ],
  "a stop does not read the log": [
    at("node-server", "storage.verifyAtStop?.()", "Promise.resolve()"),
  ],
  "a stop frees the folder during a call of the state machine": [
    at("host/last-call", "turns.close()", "Promise.resolve()"),
  ],
  "a leader with a hung state machine keeps leading": [
    at("host/host", "this.#parts.hungMachine.check();", ""),
  ],
  // Over TCP, each of the two guards is enough. hung-machine.long.test.ts needs the second one alone.
  "a server with a hung state machine takes over": [
    at("host/handover", " && this.#whyUnfit(voter) === null", ""),
    at("host/host", " && !this.#checkFitness()", " && false"),
  ],
  "a server with a hung state machine campaigns like the others": [
    at("host/parts", " || hungMachine.skipsElection()", ""),
  ],
  "a leader with a slow disk keeps leading": [
    at("host/slow-disk", "faster === null ||", "true ||"),
  ],
  "a server with a hung state machine never campaigns": [
    at("host/hung-machine", " && this.#skippedTimeouts++ < SKIPPED_TIMEOUTS", ""),
  ],
  "a leader asks the same successor again and again": [
    at("host/successors", "Boolean(members.findPeer(voter)?.whyUnfitToLead)", "0"),
    at("host/successors", "failed.indexOf(voter)", "0"),
  ],
  "a lost last log file is not noticed": [
    at("storage/wal/recover", "flushed.segment > (segments.at(-1)?.segment ?? 0)", "false"),
  ],
  "a damaged last record is taken for a torn one": [
    at("storage/wal/recover", "expected !== null && !hasExpected", "false"),
  ],
  "server.json is not verified": [
    at("storage/identity-file", "checksum !== checksumOf(fields)", "false"),
  ],
  "an older server.json is not noticed": [
    at("storage/identity", "mark.revision > revisionOf(found)", "false"),
  ],
  "files are not checked for their owner": [
    at("storage/own-files", "if (first !== undefined) throw", "if (false) throw"),
  ],
  "old log files of an earlier copy are taken for damage": [
    at("storage/wal/recover", "error.before > flushed.segment", "true"),
  ],
  "a lost file flushed is not noticed": [
    at("storage/identity", "found.hasFlushMark === true", "false"),
  ],
  "the lock knows nothing of containers": [
    at("storage/lock-owner", "isLocal = namespace === ownNamespace();", "isLocal = true;"),
    at("storage/lock-owner", 'kernelLock === "1" ?', "false ?"),
  ],
  "a lost lock is not noticed": [
    at("storage/folder-lock", "if (!isFileAt(this.#id, this.#path)) throw", "if (false) throw"),
  ],
  "the log does not check that its file is still there": [
    at("storage/wal/write-ahead-log", "this.#file?.isAt?.(path) === false", "false"),
  ],
  "a stalled disk does not show": [
    at("host/server-status", "performance.now() - since > limit", "false"),
  ],
  "a stalled disk does not show on an idle server": [
    at("host/server-status", "diskWaits?.()", "null"),
  ],
  "recover fails halfway and does not say so": [
    at("storage/recover-folder", 'throw new Unfinished("recover", folder, error);', "throw error;"),
    at("storage/recover-folder", "await assertRoom(locked, folder);", ""),
  ],
  "clients may take all descriptors": [
    at("transport/descriptors", "return Math.floor(Math.min(", "return 0 * Math.floor(Math.min("),
  ],
  "handshakes may take all descriptors": [
    at("transport/handshakes", "descriptors.isScarce(socket)", "false"),
    at("transport/handshakes", "descriptors.limit / 4", "Infinity"),
  ],
  "a client keeps a silent connection": [at("client/server-connection", " || this.#isSilent", "")],
  "a server keeps a silent connection": [
    at("transport/peer-link", "now - connection.heardAt >", "0 >"),
    at("transport/incoming-peer", "now - this.#heardAt >", "0 >"),
  ],
  "histories are not compared": [
    at("history/keeper", "if (conflict !== null) {", "if (false) {"),
    NO_HISTORY_IN_GATE,
  ],
  "the id of a history is not random": [
    at("history/keeper", 'randomBytes(8).toString("hex")', '"same"'),
  ],
  "an emptied server takes part": [at("history/keeper", "!peer.voters.includes(core.id)", "true")],
  "any start founds a cluster": [at("start-server", "options.founding !== true", "false")],
  "recover keeps the history": [
    at("storage/recover-folder", "await save(historyAfter(history, found));", ""),
  ],
  "any server gives a backup": [
    at(
      "endpoints/backup-parts",
      "await this.#server.confirmLatest()",
      '{ status: "executed", index: 1, answer: "" }',
    ),
  ],
  "an empty backup is restored": [
    at("storage/found-folder", "snapshot.lastIncludedIndex === 0", "false"),
  ],
  "recover compares the lengths of logs": [
    at(
      "history/history",
      "one.lastTerm - other.lastTerm || one.lastIndex - other.lastIndex",
      "one.lastIndex - other.lastIndex",
    ),
  ],
  "a recovered folder overwrites a better one": [
    at("history/compare", '> 0 ? "betterLog" : null', "> 0 ? null : null"),
  ],
  "of two recovered folders the name decides": [
    at(
      "storage/recover-folder",
      "lastTerm: (entries.at(-1) ?? base).term",
      "lastTerm: currentTerm + [...members].sort().indexOf(id)",
    ),
  ],
  "recover does not notice a running server": [
    at(
      "storage/recover-folder",
      "whileLocked(files, folder, (locked) => inspect(locked, folder, members))",
      "inspect(files, folder, members)",
    ),
  ],
  "an open connection counts as an answer": [
    at("host/members", "heard.hears(id, electionTimeoutMs)", "true"),
  ],
  "a new address is not tried": [at("members/gate", " && address === gate.addressOf(id)", "")],
  "the rule for TLS is not applied": [
    at("members/gate", 'return { refusal: error.message.replace(/\\.$/, ""), isFinal: true };', ""),
  ],
  "a migration writes the stamp before it adopts the files": [
    at(
      "storage/migrate",
      "await writeIdentity(files, folder, fields);",
      "await writeIdentity(files, folder, { ...fields, adopted: {} }); await writeIdentity(files, folder, fields);",
    ),
  ],
  "the progress of a removed server is kept": [
    at("host/members", "if (returning !== undefined)", "if (false)"),
  ],
  "a change ignores its timeout": [
    at("members/carry-out", "begunAt + (options.timeoutMilliseconds ?? ", "begunAt + ("),
    at("members/carry-out", "unlessLate(limit,", "unlessLate(Infinity,"),
  ],
  "a snapshot has the wrong index": [
    at("host/loop", "compaction.begin(executed)", "compaction.begin(this.#core.lastApplied)"),
  ],
  "a read does not wait for the state machine": [
    at("host/reads", "this.#makeReady(executed)", "this.#makeReady(Infinity)"),
  ],
};
