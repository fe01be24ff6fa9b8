import type { Index } from "../../core/index.ts";
import type { KeptText } from "../../store/kept-answers.ts";

/** An answer, and the entry that it belongs to. The leader's time tells two clusters apart. */
export interface FirstAnswer {
  readonly answer: KeptText;
  readonly index: Index;
  readonly time: number;
}

/** For each reusable object: those of the SessionMachine that has used it last. */
const latest = new WeakMap<object, FirstAnswers>();

/**
 * A reusable object may skip a replayed command, and return anything for it. So its new
 * SessionMachine takes over the answers that the previous one still remembered.
 */
export class FirstAnswers {
  readonly #machine: object;
  readonly #listRemembered: () => readonly FirstAnswer[];
  #inherited: ReadonlyMap<Index, FirstAnswer> | null = null;
  #lastIndex: Index = 0;

  constructor(machine: object, listRemembered: () => readonly FirstAnswer[]) {
    this.#machine = machine;
    this.#listRemembered = listRemembered;
  }

  /** The answer to keep: an earlier one to the same entry, or else the present one. */
  choose(present: FirstAnswer): FirstAnswer {
    this.#inherited ??= this.#inherit();
    const earlier = this.#inherited.get(present.index);
    const first = earlier?.time === present.time && present.time > 0 ? earlier : present;
    this.#lastIndex = present.index;
    return first;
  }

  #inherit(): ReadonlyMap<Index, FirstAnswer> {
    const previous = latest.get(this.#machine);
    latest.set(this.#machine, this);
    const answers = previous === undefined ? [] : previous.#list();
    return new Map(answers.map((answer) => [answer.index, answer]));
  }

  #list(): readonly FirstAnswer[] {
    // A server may have stopped in the middle of its replay.
    const ahead = [...(this.#inherited?.values() ?? [])].filter(
      ({ index }) => index > this.#lastIndex,
    );
    return [...ahead, ...this.#listRemembered()];
  }
}
