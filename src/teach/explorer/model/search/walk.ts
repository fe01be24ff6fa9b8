/** One walk from the start of a search. It ends at a wanted violation. */
import { serverIndexOf } from "../../../../fuzz/moves/cluster.ts";
import { SentMessages } from "../../../../fuzz/moves/network.ts";
import type { TraceMessage } from "../../../../trace/format.ts";
import type { Choice, Planned } from "../move.ts";
import type { Trial } from "./trial.ts";

/**
 * A step of a trial. `age` is how many messages of the same type were sent later on the same link.
 * It finds the message again in a replay that lacks some steps, where its contents may differ.
 */
export interface TrialStep extends Planned {
  readonly age: number;
}

/** Takes steps, and remembers them. */
export class Walk {
  readonly steps: TrialStep[] = [];
  /** After how many steps the forgotten rule first made a difference; 0 if it never did. */
  firstMistake = 0;
  /** After how many steps a property was violated that is not wanted; 0 if none was. */
  firstOtherViolation = 0;
  /** After how many steps a leader first counted a wrong acknowledgement; 0 if none did. */
  firstFalseMatch = 0;
  readonly trial: Trial;
  readonly messages: TraceMessage[] = [];
  /** The messages that have not arrived yet. */
  readonly inFlight = new Set<TraceMessage>();
  readonly #byLink: SentMessages<TraceMessage>;

  /** Takes those steps of `prefix` that are possible. */
  constructor(trial: Trial, prefix: readonly TrialStep[]) {
    this.trial = trial;
    this.#byLink = new SentMessages(trial.start.servers.length);
    this.#send(trial.start.inFlight);
    for (const { choice, message, age } of prefix) {
      const found =
        message &&
        this.#byLink.find(
          serverIndexOf(message.from),
          serverIndexOf(message.to),
          message.type,
          age,
        );
      if (message === null || found !== null) this.take(choice, found);
    }
  }

  get isOver(): boolean {
    return this.trial.violated !== null || this.trial.hasThrown;
  }

  /** Takes a step. @returns the sent messages; null if the step is not possible */
  take(choice: Choice, message: TraceMessage | null): readonly TraceMessage[] | null {
    if (this.isOver || (message && this.trial.start.isCut(message.from, message.to))) return null;
    // A replay finds the message again by its link, type and age. The age must be that before the
    // step's own sends.
    const age = message === null ? 0 : this.#byLink.ageOf(message);
    const sent = this.trial.take(choice, message);
    if (sent === null) return null;
    const stepCount = this.steps.push({ choice, message, age });
    if (message !== null) this.inFlight.delete(message);
    this.#send(sent);
    const { mistakes, otherViolations, falseMatches } = this.trial;
    if (mistakes > 0) this.firstMistake ||= stepCount;
    if (otherViolations > 0) this.firstOtherViolation ||= stepCount;
    if (falseMatches > 0) this.firstFalseMatch ||= stepCount;
    return sent;
  }

  #send(messages: readonly TraceMessage[]): void {
    for (const message of messages) {
      this.#byLink.add(message);
      this.messages.push(message);
      this.inFlight.add(message);
    }
  }
}
