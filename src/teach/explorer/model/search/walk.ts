/** One walk from the start of a search. It ends at a wanted violation, or at its limit of steps. */

import {
  applicableIndex,
  canAnswerRead,
  canBecomeLeader,
  canRead,
  committableIndex,
  type Server,
  type ServerId,
} from "../../../../core/index.ts";
import type { Random } from "../../../../fuzz/sim/random.ts";
import type { TraceMessage } from "../../../../trace/format.ts";
import { type Choice, choice, type Planned } from "../move.ts";
import { Mail } from "./mail.ts";
import type { WalkParameters } from "./parameters.ts";
import type { Trial } from "./trial.ts";

/**
 * A step of a trial. `age` is how many messages of the same type were sent later on the same link.
 */
export interface TrialStep extends Planned {
  readonly age: number;
}

/** Takes the steps that it is given. A subclass chooses further ones. */
export class Walk {
  readonly steps: TrialStep[] = [];
  /** After how many steps the forgotten rule first made a difference; 0 if it never did. */
  firstMistake = 0;
  /** After how many steps a property was violated that is not wanted; 0 if none was. */
  firstOtherViolation = 0;
  /** After how many steps a leader first counted a wrong acknowledgement; 0 if none did. */
  firstFalseMatch = 0;
  protected readonly trial: Trial;
  protected readonly parameters: WalkParameters;
  protected readonly random: Random;
  protected readonly mail: Mail;
  protected readonly highestTerm: number;
  protected readonly longestLog: number;
  readonly #lastStep: number;
  #commands = 0;

  constructor(
    trial: Trial,
    parameters: WalkParameters,
    random: Random,
    prefix: readonly TrialStep[],
  ) {
    this.trial = trial;
    this.parameters = parameters;
    this.random = random;
    this.mail = new Mail(trial.start, parameters, random);
    const { running } = trial;
    this.highestTerm =
      Math.max(...running.map(({ currentTerm }) => currentTerm)) + parameters.terms;
    this.longestLog = Math.max(...running.map(({ log }) => log.lastIndex)) + parameters.entries;
    for (const { choice, message, age } of prefix) {
      if (trial.violated !== null || trial.hasThrown) break;
      const again = message === null ? null : this.mail.named(message, age);
      if (message === null || again !== null) this.#step({ choice, message: again });
    }
    this.#lastStep = this.steps.length + parameters.steps;
  }

  protected get isOver(): boolean {
    const { violated, hasThrown } = this.trial;
    return violated !== null || hasThrown || this.steps.length >= this.#lastStep;
  }

  /** Takes a step, or delivers a message, where that is possible. */
  protected take(next: Choice | TraceMessage | null): void {
    if (next === null || this.isOver) return;
    const planned =
      "action" in next
        ? { choice: next, message: null }
        : { choice: choice(`Handle${next.type}`, next.to), message: next };
    this.#step(planned);
    this.#leadIfElected(planned.choice.server);
  }

  /** A client's next command; null where the log is long enough. */
  protected requestTo({ id, log }: Server): Choice | null {
    if (log.lastIndex >= this.longestLog) return null;
    return choice("ClientRequest", id, { command: `c${++this.#commands}` });
  }

  #step({ choice: chosen, message }: Planned): void {
    if (message !== null && !this.mail.canArrive(message)) return;
    const age = message === null ? 0 : this.mail.ageOf(message);
    const sent = this.trial.take(chosen, message);
    if (sent === null) return;
    this.steps.push({ choice: chosen, message, age });
    if (message !== null) this.mail.received(message);
    this.mail.sent(sent);
    const { mistakes, otherViolations, falseMatches } = this.trial;
    if (mistakes > 0 && this.firstMistake === 0) this.firstMistake = this.steps.length;
    if (otherViolations > 0 && this.firstOtherViolation === 0)
      this.firstOtherViolation = this.steps.length;
    if (falseMatches > 0 && this.firstFalseMatch === 0) this.firstFalseMatch = this.steps.length;
  }

  /** A candidate with enough votes leads at once. Waiting would rarely change the outcome. */
  #leadIfElected(id: ServerId): void {
    const server = this.trial.server(id);
    if (this.trial.hasThrown || server.role !== "Candidate" || !canBecomeLeader(server)) return;
    this.#step({ choice: choice("BecomeLeader", id), message: null });
  }
}

/** The index before the first entry that a peer lacks, according to nextIndex. */
export function missingFrom({ log, nextIndex, snapshotIndex }: Server, peer: ServerId): number {
  return Math.max(Math.min((nextIndex.get(peer) ?? 1) - 1, log.lastIndex), snapshotIndex);
}

/** A leader commits all that it can; null where that is nothing. */
export function commitOf(leader: Server): Choice | null {
  const index = committableIndex(leader);
  return index === 0 ? null : choice("AdvanceCommitIndex", leader.id, { index });
}

/** A server applies all that it can; null where that is nothing. */
export function applyOf(server: Server): Choice | null {
  const index = Math.min(applicableIndex(server), server.log.lastIndex);
  return index <= server.lastApplied ? null : choice("Apply", server.id, { index });
}

/** A leader takes a read; null where it may not. */
export function readOf(leader: Server): Choice | null {
  if (!canRead(leader)) return null;
  const round = leader.rules.roundOfRead(leader);
  return choice("ReadRequest", leader.id, { round, index: leader.rules.indexOfRead(leader) });
}

/** A leader answers the first read that it can; null where there is none. */
export function answerOf(leader: Server): Choice | null {
  const read = leader.reads.find((each) => canAnswerRead(leader, each));
  return read === undefined ? null : choice("AnswerRead", leader.id, read);
}
