/**
 * A single server sends no entries. Without `log`, no line then shows a batch. Several commands at
 * one index look like harm, and may only be one entry.
 */
import type { Call } from "../read/handlers/call.ts";
import type { Doubted } from "../verdict/doubt.ts";
import type { Unknown } from "../verdict/findings.ts";
import { Question } from "../verdict/question.ts";

const DOUBTS = ["appliedOrder", "appliedIndex", "appliedCommand", "answer"] as const;

export class UnsentBatches implements Unknown {
  /** The first call with several commands at one index. */
  #first: Call | undefined;
  #showsLog = false;
  #showsEnd = false;
  /** By id, the line that first requests a command. A read may share its index with any command. */
  readonly #waiting = new Map<string, number>();
  /** The index of the last answer, and the line that first has it. */
  #lastAnswer: { index: number; line: number } | undefined;
  #lastApplied = 0;

  get isAny(): boolean {
    return this.#first !== undefined && !this.#showsLog;
  }

  /** Without the end of the log, nothing shows that the server has stored what it commits. */
  get doubts(): Doubted {
    return this.#showsEnd ? DOUBTS : [...DOUBTS, "acknowledgements"];
  }

  /** Takes the calls of the single server, in their order. */
  take(call: Call): void {
    if (call.isRestart) this.#lastApplied = call.state.snapshotIndex ?? 0;
    this.#showsLog ||= call.state.log !== undefined && !call.isInitial;
    this.#showsEnd ||= call.state.lastLogIndex !== undefined && !call.isInitial;
    this.#takeList(call);
    this.#takeAnswers(call);
  }

  /** Leaves out of a call the commands, because their indexes are unknown. */
  keepKnown(call: Call): Call {
    const reads = call.asked?.filter(({ command }) => command === null);
    return { ...call, applied: undefined, asked: reads };
  }

  askAbout(): Question | null {
    if (this.#first === undefined) return null;
    return new Question(this.#first, {
      field: "state",
      problem: `${this.#first.server} has several commands at one index, and no line shows whether that entry is a batch`,
      remedy: "Add `log` to the state",
    });
  }

  #takeList(call: Call): void {
    const rise = (call.state.lastApplied ?? this.#lastApplied) - this.#lastApplied;
    if (rise > 0 && (call.applied?.length ?? 0) > rise) this.#first ??= call;
    this.#lastApplied += rise;
  }

  /** A command that is requested after the answer for an entry cannot be in that entry. */
  #takeAnswers(call: Call): void {
    const { asked = [], answered = [], line } = call;
    for (const { id, command } of asked)
      if (command !== null && !this.#waiting.has(id)) this.#waiting.set(id, line);

    for (const { id, index } of answered) {
      const askedAt = this.#waiting.get(id);
      this.#waiting.delete(id);
      if (askedAt === undefined || index === null) continue;
      if (index !== this.#lastAnswer?.index) this.#lastAnswer = { index, line };
      else if (askedAt <= this.#lastAnswer.line) this.#first ??= call;
    }
  }
}
