import type { Server, Term } from "../../core/index.ts";
import type { OwnWrappers } from "../meaning/own-wrappers.ts";
import type { Recorder } from "../meaning/recorder.ts";
import type { SessionSupport } from "../meaning/session-support.ts";
import type { HostCounters } from "../monitoring/metrics.ts";
import { isSessionCommand } from "../session-commands.ts";
import type { BatchPace } from "./batch-pace.ts";
import { calls } from "./core-calls.ts";
import type { Handover } from "./handover.ts";
import type { MachineTurns } from "./machine-turns.ts";
import type { Proposals } from "./proposals.ts";

interface LogIntakeOptions {
  readonly core: Server;
  readonly recorder: Recorder;
  readonly sessionSupport: SessionSupport;
  readonly turns: MachineTurns;
  readonly wrappers: OwnWrappers;
  readonly proposals: Proposals;
  readonly batchPace: BatchPace;
  readonly handover: Handover;
  readonly counters: HostCounters;
}

/** Appends the queued commands to the leader's log, and abandons them when leadership is lost. */
export class LogIntake {
  readonly #options: LogIntakeOptions;
  /** The term in which this server appended the waiting commands. */
  #term: Term = 0;

  constructor(options: LogIntakeOptions) {
    this.#options = options;
  }

  /** For a server that does not lead. After a handover, the commands wait until a leader is known. */
  redirectQueued(): void {
    const { core, proposals, handover } = this.#options;
    if (proposals.queued > 0 && !handover.holdsLog) proposals.redirect(core.knownLeader);
  }

  /** For a leader. */
  appendQueued(): void {
    const { core, recorder, proposals, batchPace, handover, counters } = this.#options;
    // During a handover the commands stay queued, so that the successor can catch up with the log.
    if (proposals.queued === 0 || handover.holdsLog) return;
    if (!batchPace.allows(proposals.batchesAfter(core.commitIndex))) return;

    if (!this.#prepareRecords()) return;
    const commands = recorder.record(proposals.queuedCommands(), Date.now());

    const first = calls.propose(core, commands);
    // The core takes no commands now. Nothing was appended, so the clients can safely retry.
    if (first === null) {
      proposals.redirect(core.knownLeader);
      return;
    }
    counters.batchCommands.observe(commands.length);
    proposals.enterLog(first, core.currentTerm);
    batchPace.begun();
    // `roleChanged` compares this to learn whether the waiting commands are of the current term.
    this.#term = core.currentTerm;
  }

  /** Returns whether commands remain in the queue, and the leader knows what to record with them. */
  #prepareRecords(): boolean {
    const { core, recorder, wrappers, turns, proposals } = this.#options;
    const unknown = recorder.findUnknown(proposals.queuedCommands());
    if (unknown !== null) {
      // The end of each async call schedules another turn.
      if (turns.isBusy) return false;
      turns.inspect(core.lastApplied, () => wrappers.search(unknown));
      return false;
    }

    const { whyNoSessions } = this.#options.sessionSupport;
    if (whyNoSessions !== null) proposals.rejectQueue(whyNoSessions, isSessionCommand);
    return proposals.queued > 0;
  }

  /** Called when the server's role or term has changed. */
  roleChanged(): void {
    const { core, proposals } = this.#options;
    const isSameTerm = core.currentTerm === this.#term;
    if ((core.role === "Leader" && isSameTerm) || proposals.inLog === 0) return;
    const reason = isSameTerm
      ? "the leader lost its majority before the command was known to be committed"
      : "another leader took over before the command was known to be committed";
    // The commands up to `lastApplied` are committed, so their clients still get the answers.
    proposals.abandonAfter(core.lastApplied, reason);
  }
}
