/** Whether lastApplied counts from 0, and commitIndex from 1. */
import type { DecodedCall } from "../kernel/decode.ts";
import type { Mapping } from "../kernel/mapping.ts";
import type { FileLocation } from "../read/files/traces.ts";
import type { Doubted } from "../verdict/doubt.ts";
import type { Unknown } from "../verdict/findings.ts";
import { Question } from "../verdict/question.ts";

/** The reader shifts both after a -1 in either. Each commit then looks one too high. */
export class LowLastApplied implements Unknown {
  readonly doubts: Doubted = ["log", "sentLog", "logEnd", "voters"];
  readonly #path: string;
  #first: FileLocation | null = null;
  #countAlike = false;

  constructor(mapping: Mapping | undefined) {
    const rules = [...(mapping?.stated ?? []), ...(mapping?.known.values() ?? [])];
    this.#path = rules.find(({ field }) => field === "lastApplied")?.right ?? "lastApplied";
  }

  /** Whether the two seem to count from different starts. */
  get isLow(): boolean {
    return this.#first !== null && !this.#countAlike;
  }

  /** Takes a canonical line of a handler trace. */
  takeCall({ state }: DecodedCall, place: FileLocation): void {
    this.#countAlike ||= state?.commitIndex === -1;
    const isEmpty = state?.log?.length === 0 || state?.lastLogTerm === 0;
    if (isEmpty && state?.lastApplied === -1 && state.commitIndex === 0) this.#first ??= place;
  }

  askAbout(): Question | null {
    if (this.#first === null || this.#countAlike) return null;

    return new Question(this.#first, {
      field: "state.lastApplied",
      problem: "with an empty log, lastApplied is -1 and commitIndex is 0",
      remedy:
        "Count both from the same start. If the first entry has index 0, commitIndex must begin at -1",
      options: ["--read", `state.lastApplied=${this.#path}+1`],
    });
  }
}
