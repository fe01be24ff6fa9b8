/** Writes down the faults of a run, in the order in which a replay needs them. */
import { FATES_PER_LINK, isAtOnce, type Network } from "./network.ts";
import type { Item, Link, StepItem } from "./tape.ts";

/** A step, with all that has taken effect in it. */
interface Part {
  readonly items: readonly Item[];
  /** How many lines the trace had when the step began. */
  readonly lines: number;
}

export class Recorder {
  /** How many lines the trace had when the faults ended. */
  calmAt: number | undefined;
  readonly #network: Network;
  readonly #parts: Part[] = [];
  /** Of the present step. */
  #items: Item[] = [];
  #step: { readonly item: StepItem; readonly lines: number } | undefined;
  readonly #sent = new Map<Link, number>();

  constructor(network: Network) {
    this.#network = network;
  }

  /** Takes what happens before the next step, or in the present one. */
  add(...items: readonly Item[]): void {
    if (this.calmAt === undefined) this.#items.push(...items);
  }

  beginStep(item: StepItem, lines: number): void {
    if (this.calmAt === undefined) this.#step = { item, lines };
  }

  noteSent(link: Link): void {
    if (this.#network.takesFates(link)) this.#sent.set(link, (this.#sent.get(link) ?? 0) + 1);
  }

  /** Call it before the network forgets the fates of this step. */
  endStep(): void {
    if (this.#step === undefined) return;
    for (const [link, count] of this.#sent) {
      const fates = this.#network.fates.get(link)?.slice(0, Math.min(count, FATES_PER_LINK)) ?? [];
      if (!fates.every(isAtOnce)) this.#items.push({ kind: "fates", link, fates });
    }
    this.#parts.push({ items: [...this.#items, this.#step.item], lines: this.#step.lines });
    [this.#items, this.#step] = [[], undefined];
    this.#sent.clear();
  }

  endFaults(lines: number): void {
    this.#parts.push({ items: [{ kind: "calm" }], lines });
    this.calmAt = lines;
  }

  /** The items up to the step in which the trace got this line. */
  listUpTo(line: number): readonly Item[] {
    return this.#parts.filter(({ lines }) => lines < line).flatMap(({ items }) => items);
  }
}
