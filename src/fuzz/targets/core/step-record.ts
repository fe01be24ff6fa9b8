import type {
  Action,
  Command,
  Configuration,
  Entry,
  Index,
  Message,
  Role,
  Round,
  Server,
  ServerId,
  SnapshotData,
  Step,
  Term,
} from "../../../core/index.ts";
import type { TraceEvent } from "../../../trace/format.ts";
import { ACTION, ACTIONS } from "../../../trace/protocol/index.ts";
import { serverIndexOf } from "../../moves/cluster.ts";

/**
 * One step of one server, with the server's variables right after it. Once the step is persisted,
 * the disk, the invariants and the trace use this record. Until then a crash may undo the step.
 */
export interface StepRecord {
  /** The server's index in the cluster, from 0. */
  readonly serverIndex: number;
  readonly action: Action;
  readonly received: Message | null;
  readonly sent: readonly Message[];
  readonly command: Command | null;
  readonly currentTerm: Term;
  readonly votedFor: ServerId | null;
  readonly role: Role;
  readonly commitIndex: Index;
  readonly lastApplied: Index;
  readonly lastIndex: Index;
  readonly snapshotIndex: Index;
  readonly snapshotTerm: Term;
  readonly snapshotData: SnapshotData | null;
  readonly snapshotConfiguration: Configuration | null;
  /** What a read waits for; 0 in the other actions. */
  readonly index: Index;
  readonly round: Round;
  /** The log was cut before this index, and newEntries follow; 0 where it did not change. */
  readonly logChangedFrom: Index;
  readonly newEntries: readonly Entry[];
  /** The index of the peer whose progress this step may have changed; -1 for none. */
  readonly peer: number;
  readonly nextIndex: Index;
  readonly matchIndex: Index;
  /** The step's event in the trace; null if the run is not traced. */
  readonly event: TraceEvent | null;
}

const noEntries: readonly Entry[] = [];

/** The record of a step that the server has just taken. */
export function recordStep(
  serverIndex: number,
  server: Server,
  step: Step,
  event: TraceEvent | null,
): StepRecord {
  const peer = server.role === "Leader" ? peerOf(step) : null;
  const { log } = server;
  const { logChangedFrom } = step;
  return {
    serverIndex,
    action: step.action,
    received: step.received,
    sent: step.sent,
    command: step.command,
    currentTerm: server.currentTerm,
    votedFor: server.votedFor,
    role: server.role,
    commitIndex: server.commitIndex,
    lastApplied: server.lastApplied,
    lastIndex: log.lastIndex,
    snapshotIndex: server.snapshotIndex,
    snapshotTerm: log.snapshotTerm,
    snapshotData: server.snapshotData,
    snapshotConfiguration: log.snapshotConfiguration,
    index: step.index,
    round: step.round,
    logChangedFrom,
    // Copied now, because later steps may change the log before this one is persisted.
    newEntries: logChangedFrom === 0 ? noEntries : log.slice(logChangedFrom, log.lastIndex),
    peer: peer === null ? -1 : serverIndexOf(peer),
    nextIndex: peer === null ? 0 : (server.nextIndex.get(peer) ?? 0),
    matchIndex: peer === null ? 0 : (server.matchIndex.get(peer) ?? 0),
    event,
  };
}

/** The actions in which a leader chooses the nextIndex of a peer. */
const CHOOSES_NEXT_INDEX: ReadonlySet<Action> = new Set(
  ACTIONS.filter((action) => ACTION[action].rules.includes("NextIndexChoices")),
);

/** The peer whom a leader's step is about. */
function peerOf({ action, received, sent }: Step): ServerId | null {
  if (!CHOOSES_NEXT_INDEX.has(action)) return null;
  return received?.from ?? sent[0]?.to ?? null;
}
