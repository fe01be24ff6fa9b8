/** Which hard situations the runs of another Raft have reached. A pass covers only those. */
import { counted } from "../../support/counted.ts";
import { OFFERS, type Offer } from "./offers.ts";
import type { AdapterOffers } from "./protocol.ts";
import { SITUATIONS, type Situation } from "./situations.ts";
import type { AdapterWorld } from "./world.ts";

/** What some runs have reached. */
export interface Reach {
  /** The offers that the adapter lacks. */
  readonly lacks: readonly Offer[];
  /** For each situation that the offers allow: in how many runs it occurred. */
  readonly situations: Readonly<Partial<Record<Situation, number>>>;
  /** The runs in which progress could not be demanded, and the first of them; null if there is none. */
  readonly notJudged: {
    readonly runs: number;
    readonly seed: number;
    readonly reason: string;
  } | null;
}

type Run = Pick<AdapterWorld, "situations" | "hasDisk" | "progressExcuse" | "seed">;

/** Adds up what runs have reached. */
export class ReachCounter {
  readonly #offers: AdapterOffers;
  readonly #counts = new Map<Situation, number>();
  #hasDisk = false;
  #notJudged: Reach["notJudged"] = null;

  constructor(offers: AdapterOffers) {
    this.#offers = offers;
  }

  add({ situations, hasDisk, progressExcuse: reason, seed }: Run): void {
    this.#hasDisk ||= hasDisk;
    for (const each of situations) this.#counts.set(each, (this.#counts.get(each) ?? 0) + 1);
    if (reason === null) return;
    const first = this.#notJudged ?? { seed, reason, runs: 0 };
    this.#notJudged = { ...first, runs: first.runs + 1 };
  }

  result(): Reach {
    const has = (need: Offer | "disk") => (need === "disk" ? this.#hasDisk : this.#offers[need]);
    const possible = (Object.keys(SITUATIONS) as Situation[]).filter((name) =>
      SITUATIONS[name].needs.every(has),
    );
    return {
      lacks: (Object.keys(OFFERS) as Offer[]).filter((offer) => !has(offer)),
      situations: Object.fromEntries(possible.map((name) => [name, this.#counts.get(name) ?? 0])),
      notJudged: this.#notJudged,
    };
  }
}

const RAREST_SHOWN = 3;

/** The lines of a report that say how far the runs reached. */
export function reachLines({ lacks, situations, notJudged }: Reach): readonly string[] {
  const all = (Object.entries(situations) as [Situation, number][]).map(([name, runs]) => ({
    text: SITUATIONS[name].text,
    runs,
  }));
  const reached = all.filter(({ runs }) => runs > 0).sort((one, other) => one.runs - other.runs);
  const never = all.filter(({ runs }) => runs === 0);
  const list = (label: string, heading: string, items: readonly string[]) =>
    items.length === 0
      ? []
      : [label.padEnd(9) + heading, ...items.map((item) => `           ${item}`)];
  return [
    ...list(
      "reached",
      `${reached.length} of the ${all.length} hard situations that the adapter allows. The rarest:`,
      reached.slice(0, RAREST_SHOWN).map(({ text, runs }) => `${text} (${counted(runs, "run")})`),
    ),
    ...list(
      "never",
      "These situations did not occur:",
      never.map(({ text }) => text),
    ),
    ...list(
      "lacks",
      "These were not tried, because the adapter does not offer them:",
      lacks.map((offer) => `${OFFERS[offer].adds} ("${offer}")`),
    ),
    ...(notJudged === null
      ? []
      : [
          `note     Progress was not demanded in ${counted(notJudged.runs, "run")}, first with seed ${notJudged.seed}: ${notJudged.reason}.`,
        ]),
  ];
}
