import { HistoryKeeper } from "../history/keeper.ts";
import { MeaningCheck } from "../meaning/meaning-check.ts";
import { OwnWrappers } from "../meaning/own-wrappers.ts";
import { PeerLimits } from "../meaning/peer-limits.ts";
import { Recorder } from "../meaning/recorder.ts";
import { SessionSupport } from "../meaning/session-support.ts";
import { UpgradeSnapshot } from "../meaning/upgrade-snapshot.ts";
import { HostCounters } from "../monitoring/metrics.ts";
import { DiskClock } from "../storage/disk-clock.ts";
import { tracedSize } from "../trace/entry-text.ts";
import { PeerTraces } from "../trace/peer-traces.ts";
import { Backlog, RESTORE_BACKLOG_BYTES } from "./backlog.ts";
import { Backups } from "./backup.ts";
import { BatchPace } from "./batch-pace.ts";
import { Compaction } from "./compaction.ts";
import { calls } from "./core-calls.ts";
import { DiskCost } from "./disk-cost.ts";
import { stallMilliseconds } from "./disk-stall.ts";
import { ElectionTimer } from "./election-timer.ts";
import { Execution } from "./execution.ts";
import { Handover } from "./handover.ts";
import { HeardPeers } from "./heard-peers.ts";
import type { HostOptions } from "./host-options.ts";
import { HungMachine } from "./hung-machine.ts";
import { LeadershipWatch } from "./leadership.ts";
import { LogIntake } from "./log-intake.ts";
import { MachineTurns } from "./machine-turns.ts";
import { Members } from "./members.ts";
import { Persistence } from "./persistence.ts";
import { PreVote } from "./pre-vote.ts";
import { Proposals } from "./proposals.ts";
import { Reads } from "./reads.ts";
import { type Rejection, toRejection } from "./rejection.ts";
import { Replay } from "./replay.ts";
import { Requests } from "./requests.ts";
import { SlowDisk } from "./slow-disk.ts";
import { computeMaxLogGrowth, StoreLimit } from "./store-limit.ts";

/** The host's methods that its parts call. */
export interface HostCalls {
  /** `schedule` runs a turn of the host soon, and `turn` runs one at once. */
  schedule(): void;
  turn(): void;
  /** Runs steps of the core, and schedules the handling of their output. */
  step(action: () => unknown): void;
  /** Runs other work. An error in it stops the server. */
  guarded(act: () => void): void;
  fail(error: unknown): void;
  /**
   * Whether the server accepts requests. While it is stopping, this and `hasEnded` are both false.
   */
  isOpen(): boolean;
  hasEnded(): boolean;
  isLogFull(): boolean;
}

export type HostParts = ReturnType<typeof createParts>;

/** Creates the parts of a host, and connects them. */
export function createParts(options: HostOptions, host: HostCalls) {
  const { core, storage, snapshots, machine, guard, trace, log, limits, timing } = options;
  const { electionTimeoutMs } = timing;
  const onFailure = (error: unknown): void => host.fail(error);
  const counters = new HostCounters();
  const proposals = new Proposals(limits, trace === null ? ({ length }) => length : tracedSize);
  const reads = new Reads(core, limits);
  // The longest time that a follower waits for its leader.
  const heard = new HeardPeers(core, 2 * electionTimeoutMs);
  const { addresses: configured, listen, traceable } = options;
  const members = new Members({
    core,
    configured,
    listen,
    heard,
    electionTimeoutMs,
    traceable,
    log,
    describeOwnHang: (): string | null => hungMachine.whyUnfitToLead,
  });
  const history =
    options.history &&
    new HistoryKeeper({
      ...options.history,
      core,
      log,
      onFailure,
      lostData: () => members.lost,
      onEmptied: (peer) => members.noteLost(peer),
      onProgress: () => host.schedule(),
    });
  const handover = new Handover({ core, members, electionTimeoutMs, onTimeout: host.schedule });
  const leadership = new LeadershipWatch(core, options.onEvent);
  const turns = new MachineTurns({
    slowMilliseconds: timing.heartbeatMs,
    log,
    onIdle: () => host.schedule(),
    onFailure,
  });
  const backlog = new Backlog(core, (): number => {
    // With a trace the log has to fit into a line.
    if (trace !== null) return limits.maxCharacters;
    const least = turns.restoresSince === null ? 0 : RESTORE_BACKLOG_BYTES;
    return Math.max(limits.maxCharacters, compaction.bound, least);
  });
  const hungMachine = new HungMachine({
    core,
    turns,
    backlog,
    members,
    handover,
    proposals,
    reads,
    timing,
    log,
    step: (action) => host.step(action),
  });
  const snapshotsEarly = options.snapshotsEarly === true;
  const compaction = new Compaction({
    core,
    storage,
    snapshots,
    heard,
    machine,
    guard,
    turns,
    log,
    trace,
    onFailure,
    snapshotBytes: limits.snapshotBytes,
    snapshotsEarly,
    // A `snapshotBytes` that the user has set counts as it is.
    maxBound: snapshotsEarly ? computeMaxLogGrowth(machine) : Infinity,
    isPaused: (peer): boolean => members.isPaused(peer) || upgrade.holdsBack(peer),
    onRepairFailed: () => host.step(() => handover.begin(null)),
    onProgress: () => host.schedule(),
  });
  const diskCost = new DiskCost(options.diskClock ?? new DiskClock());
  const persistence = new Persistence({
    diskCost,
    core,
    storage,
    snapshots,
    trace,
    counters,
    compaction,
    onFailure,
    // The batch's messages are written at the end of this tick. Their receivers wait for them, so
    // the next turn comes after that.
    onDurable: () => process.nextTick(host.turn),
    onFlushed(milliseconds) {
      if (milliseconds <= stallMilliseconds(timing)) return;
      const fields = { milliseconds: Math.round(milliseconds) };
      log("warn", "the disk had stalled, and has flushed the write now: check it", fields);
    },
  });
  const preVote = new PreVote({
    core,
    heard,
    counters,
    electionTimeoutMs,
    firstRound: Math.floor(Math.random() * 2 ** 30),
    onWinnable: () => host.step(() => calls.electionTimeout(core)),
  });
  const electionTimer = new ElectionTimer(timing, () => {
    if (core.role === "Leader") host.step(() => calls.leaderTimeout(core));
    else {
      host.guarded(() => {
        // A stopping server would reject all commands as a leader, and its last repair may be long.
        const mayLead = host.isOpen() && !members.checkLeftOut() && history?.mayLead !== false;
        // A server that does not campaign still forgets its silent leader, as `preVote.begin` does.
        if (!mayLead || hungMachine.skipsElection()) core.knownLeader = null;
        else preVote.begin();
        leadership.follow();
      });
    }
  });
  const requests = new Requests({
    core,
    proposals,
    reads,
    counters,
    maxCommandCharacters: limits.maxCommandCharacters,
    maxBarriers: limits.maxCommands,
    isOpen: () => host.isOpen(),
    hasEnded: () => host.hasEnded(),
    isLogFull: () => host.isLogFull(),
    whyNoRoom: (command): Rejection | null =>
      storeLimit?.whyRejected(command) ??
      toRejection(compaction.keptLog.whyRejected(compaction.bytes)),
    whyBlocked: () => hungMachine.whyBlocked,
    isHandingOver: () => handover.isInProgress,
    onAccepted: () => host.schedule(),
  });
  const batchPace = new BatchPace(() => host.schedule());
  const wrappers = new OwnWrappers(machine);
  const findPeer = (id: string) => members.findPeer(id);
  const sessionSupport = new SessionSupport({ core, own: wrappers, turns, findPeer });
  const recorder = new Recorder({ core, machine, own: wrappers, findPeer });
  const meaning = new MeaningCheck(wrappers, {
    own: machine.sessionLimits ?? {},
    known: options.knownLimits ?? {},
    peers: new PeerLimits(core, findPeer),
    base: core.snapshotIndex,
    readCommand: (index) =>
      index <= core.commitIndex ? core.log.entryAt(index).command : undefined,
    log,
  });
  const execution = new Execution({
    meaning,
    guard,
    wrappers,
    log,
    core,
    machine,
    snapshots,
    turns,
    proposals,
    compaction,
    backlog,
  });
  const storeLimit = StoreLimit.of({ core, machine, proposals, execution, findPeer });
  const upgrade: UpgradeSnapshot = new UpgradeSnapshot({
    core,
    limits: meaning.limits,
    execution,
    guard,
    log,
    takeSnapshot() {
      host.schedule();
      return compaction.request(execution.executed);
    },
  });
  return {
    meaning,
    upgrade,
    storeLimit,
    sessionSupport,
    diskCost,
    slowDisk: new SlowDisk({ core, diskCost, members, handover, counters, log, step: host.step }),
    counters,
    proposals,
    reads,
    heard,
    members,
    handover,
    leadership,
    turns,
    compaction,
    persistence,
    preVote,
    electionTimer,
    requests,
    history,
    hungMachine,
    backlog,
    batchPace,
    intake: new LogIntake({
      core,
      recorder,
      sessionSupport,
      wrappers,
      turns,
      proposals,
      batchPace,
      handover,
      counters,
    }),
    peerTraces: new PeerTraces(trace !== null, log),
    backups: new Backups({ core, machine, turns, guard }),
    execution,
    replay: new Replay(core, execution),
  };
}
