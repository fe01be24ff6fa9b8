/** The situations in which Rafts go wrong. A run records which of them it has reached. */
import type { Summary } from "../protocol/answer.ts";
import type { Offer } from "../protocol/offers.ts";
import type { AdapterHost } from "./host.ts";
import type { Members } from "./members.ts";
import type { MoveRecord } from "./move-record.ts";
import { SlowWriteObserver } from "./slow-write-situations.ts";

const situation = (text: string, ...needs: (Offer | "disk")[]) => ({ text, needs });

/** Each situation in words, with what the adapter must offer for it. */
export const SITUATIONS = {
  secondLeader: situation("a change of leader"),
  twoLeaders: situation("two leaders at once, in different terms"),
  splitVote: situation("two candidates in one term"),
  lateMessage: situation("a message from an earlier term"),
  overwrite: situation("a server that replaces or removes entries"),
  oldEntryCommitted: situation("a leader that commits an entry of an earlier term"),
  leaderCrash: situation("a crash of a leader", "disk"),
  snapshotInstalled: situation("a follower that installs a snapshot", "snapshots"),
  restartFromSnapshot: situation("a restart from a snapshot", "snapshots", "disk"),
  changeCommitted: situation("a committed change of members", "members"),
  leaderRemoved: situation("a leader that removes itself", "members"),
  electionDuringChange: situation("an election during a change of members", "members"),
  snapshotDuringChange: situation("a snapshot during a change of members", "members", "snapshots"),
  transfer: situation("a completed transfer of leadership", "handover"),
  transferDuringChange: situation("a transfer during a change of members", "handover", "members"),
  transferToLearner: situation("a request for a transfer to a learner", "handover", "members"),
  transferAtFollower: situation("a request for a transfer at a follower", "handoverAnywhere"),
  storageFault: situation("a fault of the storage", "storageFails", "disk"),
  commandAnswered: situation("an acknowledged command", "answers"),
  commandAtOldLeader: situation("a command for a leader that has been replaced", "answers"),
  readServed: situation("a read that is served", "reads"),
  readServedByFollower: situation("a read that a follower serves", "reads"),
  readAtOldLeader: situation("a read at a leader that has been replaced", "reads"),
  readAtNewLeader: situation("a read at a leader that has not committed in its term", "reads"),
  readRepeated: situation("a read that is repeated", "reads"),
  writeLost: situation("a crash that loses a write", "writesLater", "disk"),
  crashBetweenWrites: situation("a crash between two writes", "writesLater", "disk"),
  electionBeforeWrite: situation("an election timeout while a write is pending", "writesLater"),
  termDuringEntries: situation("entries and then a new term during one write", "writesLater"),
  twoLeadersDuringWrite: situation("entries of two leaders during one write", "writesLater"),
  termDuringSnapshot: situation(
    "a snapshot and then a new term during one write",
    "writesLater",
    "snapshots",
  ),
  termAndSnapshotDuringWrite: situation(
    "a new term and its snapshot during one write",
    "writesLater",
    "snapshots",
  ),
  twoSnapshotsDuringWrite: situation("two snapshots during one write", "writesLater", "snapshots"),
  electionBeforeApply: situation(
    "an election timeout while entries wait to be applied",
    "appliesLater",
  ),
  snapshotBeforeApply: situation(
    "a snapshot that arrives while entries wait to be applied",
    "appliesLater",
    "snapshots",
  ),
  preVoteGranted: situation('a reply to a pre-vote with "voteGranted":true', "preVotes"),
  preVoteWithOldLog: situation('a pre-vote with an outdated "lastLogTerm"', "preVotes"),
  preVoteUnderLeader: situation("a pre-vote at a server that hears its leader", "stickyLeader"),
  serverReturns: situation("a server that returns to a working leader", "stickyLeader"),
  stalledLeader: situation("commands for a leader whose disk stalls", "stalledDisks"),
  stalledFollowers: situation("commands while the disks of followers stall", "stalledDisks"),
  changeAnswered: situation("an acknowledged change of members", "answersChanges"),
  seriesEnds: situation("a whole long series of commands", "longSeries"),
  witnessDecides: situation("a phase without faults that needs a witness", "witnesses"),
} as const;

/**
 * A hard case that a run may reach. It is no failure, and a report counts the runs with each one.
 * For example, `leaderCrash` needs an adapter that gives a `disk`. If that adapter passes, but no
 * leader has crashed, the report lists this situation as never reached.
 */
export type Situation = keyof typeof SITUATIONS;

/** By the first letter of the request's id. */
const ANSWERS: Readonly<Record<string, Situation>> = { r: "readServed", m: "changeAnswered" };

type Pending = Pick<AdapterHost, "pendingWrites" | "pendingApplies">;

/** What the observer remembers of one server. */
interface ServerHistory {
  /** The term of the last entry that its last change of the log has shown; undefined for none. */
  lastTerm: number | undefined;
  /** The length of its log before it won its last election. */
  lastIndexAtElection: number;
  /** Whether its last write left another one pending. */
  isBetweenWrites: boolean;
  /** The term in which a leader was last asked to hand over to it. */
  transferTargetInTerm: number | null;
  /** The reads that it received since it was last the leader. */
  readonly reads: Set<string>;
}

/** Observes each move, and collects the situations that occur. */
export class SituationObserver {
  readonly reached = new Set<Situation>();
  readonly #hosts: readonly AdapterHost[];
  readonly #members: Members;
  readonly #histories: readonly ServerHistory[];
  readonly #slowWrites = new SlowWriteObserver();
  #latestLeaderTerm = 0;

  constructor(hosts: readonly AdapterHost[], members: Members) {
    this.#hosts = hosts;
    this.#members = members;
    this.#histories = hosts.map(() => ({
      lastTerm: undefined,
      lastIndexAtElection: 0,
      isBetweenWrites: false,
      transferTargetInTerm: null,
      reads: new Set(),
    }));
  }

  /** Call it before the adapter is asked, while the host has its old state. */
  beforeMove({ move, host, received, asked }: MoveRecord): void {
    const { state, pendingWrites } = host;
    const history = this.#historyOf(host.serverIndex);
    const leads = state.role === "Leader";
    const isReplaced = leads && state.term < this.#latestLeaderTerm;
    switch (move?.type) {
      // A restart of a server that is up is a crash too.
      case "crash":
      case "restart":
        this.#note("leaderCrash", leads);
        this.#note("writeLost", pendingWrites > 0);
        this.#note("crashBetweenWrites", pendingWrites > 0 && history.isBetweenWrites);
        break;
      case "timeout":
        this.#noteTimeout(host);
        break;
      case "deliver":
        // Only a leader's message has `leaderTerm`, so no other message counts.
        this.#note("lateMessage", (received?.leaderTerm ?? Infinity) < state.term);
        break;
      case "handover":
        this.#historyOf(move.to).transferTargetInTerm = state.term;
        this.#note("transferDuringChange", this.#members.isChanging(host));
        this.#note("transferAtFollower", !leads);
        this.#note(
          "transferToLearner",
          leads && this.#members.inUse(host).learners.includes(`s${move.to + 1}`),
        );
        break;
      case "failStorage":
        this.reached.add("storageFault");
        break;
      case "ask":
        this.#note("commandAtOldLeader", isReplaced);
        break;
      case "read":
        this.#note("readRepeated", move.again);
        this.#note("readAtOldLeader", isReplaced);
        this.#note("readAtNewLeader", leads && state.commitIndex <= history.lastIndexAtElection);
        if (asked !== undefined) history.reads.add(asked.id);
        break;
    }
  }

  /** Call it once the host has the state of the answer. */
  afterMove(record: MoveRecord, before: Summary, pendingBefore: Pending): void {
    const { move, host } = record;
    const { state } = host;
    const history = this.#historyOf(host.serverIndex);
    const hasStarted = move === null || move.type === "restart";
    history.isBetweenWrites =
      host.pendingWrites > 0 && (move?.type === "flush" || history.isBetweenWrites);
    this.#note("restartFromSnapshot", move?.type === "restart" && state.snapshotIndex > 0);
    // A start is compared with itself, so that entries lost in a crash are not an overwrite.
    this.#noteLog(record, hasStarted ? state : before);
    for (const each of this.#slowWrites.observe(record, before)) {
      this.reached.add(each);
      record.isInSlowWrite = true;
    }
    if (hasStarted) return;
    if (state.role !== before.role || state.term !== before.term) {
      this.#noteRole(host, before);
      // With ticks, a timeout shows only in its result.
      if (move.type === "tick" && state.role === "Candidate") this.#noteTimeout(pendingBefore);
    }
    if (state.snapshotIndex > before.snapshotIndex) {
      // A server's own snapshot covers only what it had committed.
      const isInstalled = state.snapshotIndex > before.commitIndex;
      this.#note("snapshotInstalled", isInstalled);
      this.#note("snapshotBeforeApply", isInstalled && pendingBefore.pendingApplies > 0);
      this.#note("snapshotDuringChange", isInstalled && this.#isAnyLeaderChanging());
    }
    if (state.role === "Leader") history.reads.clear();
    // A leader that commits its own removal may step down in the same call.
    const hasLed =
      state.role === "Leader" || (before.role === "Leader" && before.term === state.term);
    if (hasLed && state.commitIndex > before.commitIndex) this.#noteCommit(host, before);
    for (const { id, index } of record.answered ?? []) {
      if (index === undefined) continue;
      this.reached.add(ANSWERS[id.charAt(0)] ?? "commandAnswered");
      this.#note("readServedByFollower", history.reads.has(id));
    }
  }

  #noteTimeout({ pendingWrites, pendingApplies }: Pending): void {
    this.#note("electionBeforeWrite", pendingWrites > 0);
    this.#note("electionBeforeApply", pendingApplies > 0);
  }

  /** Notes the situations of a server that has just become a candidate or a leader. */
  #noteRole(host: AdapterHost, before: Summary): void {
    const { role, term } = host.state;
    const history = this.#historyOf(host.serverIndex);
    const others = this.#hosts.filter((other) => other !== host && other.isUp);
    if (role === "Candidate") {
      const isRival = ({ state }: AdapterHost) => state.role === "Candidate" && state.term === term;
      // A pre-candidate keeps its term.
      this.#note("splitVote", term > before.term && others.some(isRival));
      this.#note("electionDuringChange", this.#members.isChanging(host));
    }
    if (role !== "Leader") return;
    this.#note("secondLeader", this.#latestLeaderTerm > 0);
    this.#note(
      "twoLeaders",
      others.some(({ leads }) => leads),
    );
    this.#note("transfer", history.transferTargetInTerm === term - 1);
    this.#latestLeaderTerm = Math.max(this.#latestLeaderTerm, term);
    history.lastIndexAtElection = before.lastIndex;
  }

  #noteCommit(leader: AdapterHost, before: Summary): void {
    this.#note(
      "oldEntryCommitted",
      before.commitIndex < this.#historyOf(leader.serverIndex).lastIndexAtElection,
    );
    const { index, voterSets } = this.#members.committed;
    if (index <= before.commitIndex || index > leader.state.commitIndex) return;
    this.reached.add("changeCommitted");
    this.#note("leaderRemoved", !voterSets.flat().includes(leader.id));
  }

  /** Notes whether a move has replaced or removed entries. */
  #noteLog({ host, log }: MoveRecord, before: Summary): void {
    const history = this.#historyOf(host.serverIndex);
    // The term that is now at the old last index, if this move has written that index.
    const termNow = log?.entries[before.lastIndex - log.from]?.term;
    const isReplaced =
      host.state !== before && termNow !== undefined && termNow !== (history.lastTerm ?? termNow);
    this.#note("overwrite", isReplaced || host.state.lastIndex < before.lastIndex);
    if (log !== undefined) history.lastTerm = log.entries.at(-1)?.term;
  }

  #isAnyLeaderChanging(): boolean {
    return this.#hosts.some((host) => host.leads && this.#members.isChanging(host));
  }

  #historyOf(server: number): ServerHistory {
    const history = this.#histories[server];
    if (history === undefined) throw new RangeError(`there is no server ${server + 1}`);
    return history;
  }

  #note(situation: Situation, isReached: boolean): void {
    if (isReached) this.reached.add(situation);
  }
}
