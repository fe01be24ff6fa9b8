/**
 * Which hard situations the runs of another Raft have reached. A pass covers only those. For
 * example, an adapter without the offer `snapshots` passes. Its reach then says that snapshots were
 * not tried, and that only 3 runs had two leaders at once.
 */
import { counted } from "../../../../support/counted.ts";
import { SLOTS } from "../../../engine/corpus.ts";
import type { SearchedRun } from "../../../moves/planner.ts";
import { EXTENDED_OFFER, makesOffer, OFFERS, type Offer } from "../protocol/offers.ts";
import type { AdapterOffers } from "../protocol/protocol.ts";
import { SITUATIONS, type Situation } from "../world/situations.ts";
import type { AdapterWorld } from "../world/world.ts";

/** What some runs have reached. */
export interface Reach {
  /** The offers that the adapter lacks. */
  readonly lacks: readonly Offer[];
  /** For each situation that the offers allow: in how many runs it occurred. */
  readonly situations: Readonly<Partial<Record<Situation, number>>>;
  /** How many features the runs reached, and how many of them only the last quarter of the runs did. */
  readonly growth: { readonly features: number; readonly late: number; readonly lateRuns: number };
  /** The runs in which progress could not be checked, and the first of them; null if there is none. */
  readonly notJudged: {
    readonly runs: number;
    readonly seed: number;
    readonly reason: string;
  } | null;
  /** The elections against a working leader without faults, and the first of them. Absent if there is none. */
  readonly needlessElections?: {
    readonly count: number;
    readonly runs: number;
    readonly seed: number;
    readonly first: string;
  };
}

type Run = Pick<AdapterWorld, "situations" | "hasDisk" | "progressExcuse" | "seed"> &
  Partial<
    Pick<SearchedRun, "reached"> &
      Pick<AdapterWorld, "needlessElections"> & { ownOffers: readonly Offer[] }
  >;

/** Adds up what runs have reached. */
export class ReachCounter {
  readonly #offers: AdapterOffers;
  readonly #counts = new Map<Situation, number>();
  /** By feature: the number of the first run that reached it, or 0. */
  readonly #firstRuns = new Uint32Array(SLOTS);
  /** The offers that the starts of some run have made. */
  readonly #ownOffers = new Set<Offer>();
  #runs = 0;
  #hasDisk = false;
  #notJudged: Reach["notJudged"] = null;
  #needlessElections: Reach["needlessElections"];

  constructor(offers: AdapterOffers) {
    this.#offers = offers;
  }

  add({
    situations,
    hasDisk,
    progressExcuse: reason,
    seed,
    reached,
    needlessElections = [],
    ownOffers = [],
  }: Run): void {
    this.#runs++;
    for (const offer of ownOffers) this.#ownOffers.add(offer);
    this.#addElections(needlessElections, seed);
    // Runs count from 1 here, because 0 means that no run has reached the slot.
    for (const slot of reached?.slots ?? []) this.#firstRuns[slot] ||= this.#runs;
    this.#hasDisk ||= hasDisk;
    for (const each of situations) this.#counts.set(each, (this.#counts.get(each) ?? 0) + 1);
    if (reason === null) return;
    const first = this.#notJudged ?? { seed, reason, runs: 0 };
    this.#notJudged = { ...first, runs: first.runs + 1 };
  }

  #addElections(elections: readonly string[], seed: number): void {
    const [first] = elections;
    if (first === undefined) return;

    const known = this.#needlessElections ?? { count: 0, runs: 0, seed, first };
    const count = known.count + elections.length;
    this.#needlessElections = { ...known, count, runs: known.runs + 1 };
  }

  result(): Reach {
    const has = (need: Offer | "disk") =>
      need === "disk" ? this.#hasDisk : makesOffer(this.#offers, need) || this.#ownOffers.has(need);
    const possible = (Object.keys(SITUATIONS) as Situation[]).filter((name) =>
      SITUATIONS[name].needs.every(has),
    );
    const isLacking = (offer: Offer) => {
      const extended = EXTENDED_OFFER[offer];
      return !has(offer) && (extended === undefined || has(extended));
    };
    const lateRuns = Math.ceil(this.#runs / 4);
    const firstRuns = this.#firstRuns.filter((run) => run > 0);
    const late = firstRuns.filter((run) => run > this.#runs - lateRuns).length;
    return {
      lacks: (Object.keys(OFFERS) as Offer[]).filter(isLacking),
      growth: { features: firstRuns.length, late, lateRuns },
      situations: Object.fromEntries(possible.map((name) => [name, this.#counts.get(name) ?? 0])),
      notJudged: this.#notJudged,
      ...(this.#needlessElections && { needlessElections: this.#needlessElections }),
    };
  }
}

interface Detail {
  /** Brief lines name each gap too, but leave out the counts and the explanations. */
  readonly isBrief?: boolean;
}

const RAREST_SHOWN = 3;
/** The search is still growing if the last quarter of its runs added more than this share. */
const GROWING_SHARE = 0.02;

function growthLines({ features, late, lateRuns }: Reach["growth"], { isBrief }: Detail) {
  const added = `the last ${counted(lateRuns, "run")} added ${late} of ${counted(features, "feature")}`;
  if (late > GROWING_SHARE * features)
    return [
      `search   It was still reaching new things${isBrief ? "" : `: ${added}`}. Give more --runs.`,
    ];
  return isBrief ? [] : [`search   It was reaching little that is new: ${added}.`];
}

function electionLines({ count, runs, seed, first }: NonNullable<Reach["needlessElections"]>) {
  return [
    `note     ${counted(count, "needless election")} in ${counted(runs, "run")}: a server led, and every message arrived.`,
    `         The first is in the run with seed ${seed}: ${first}. --out DIR writes the traces.`,
    "         Unless that is by design, check that each member gets heartbeats, and that each resets its timer.",
  ];
}

function list(label: string, heading: string, items: readonly string[]): readonly string[] {
  return items.length === 0
    ? []
    : [label.padEnd(9) + heading, ...items.map((item) => `           ${item}`)];
}

function listSituations({ situations }: Reach) {
  return (Object.entries(situations) as [Situation, number][]).map(([name, runs]) => ({
    text: SITUATIONS[name].text,
    runs,
  }));
}

/** The lines of a pass that say how far the runs reached. */
export function reachLines(reach: Reach, detail: Detail = {}): readonly string[] {
  const all = listSituations(reach);
  const reached = all.filter(({ runs }) => runs > 0).sort((one, other) => one.runs - other.runs);
  const share = `${reached.length} of the ${all.length} hard situations that the adapter allows`;
  const rarest = reached
    .slice(0, RAREST_SHOWN)
    .map(({ text, runs }) => `${text} (${counted(runs, "run")})`);
  return [
    ...(detail.isBrief ? [`reached  ${share}`] : list("reached", `${share}. The rarest:`, rarest)),
    ...growthLines(reach.growth, detail),
    ...gapLines(reach, detail),
  ];
}

function lackLines({ lacks }: Reach, { isBrief }: Detail): readonly string[] {
  const heading = "These were not tried, because the adapter does not offer them:";
  if (isBrief && lacks.length > 0)
    return [`lacks    ${heading} ${lacks.join(", ")}. --verbose explains them.`];
  const offers = lacks.map((offer) => `${OFFERS[offer].adds} ("${offer}")`);
  return list("lacks", heading, offers);
}

/** The lines that say where further bugs may be. A failing search has them too. */
export function gapLines(reach: Reach, detail: Detail = {}): readonly string[] {
  const { notJudged, needlessElections } = reach;
  const never = listSituations(reach).filter(({ runs }) => runs === 0);
  return [
    ...list(
      "never",
      "These situations did not occur:",
      never.map(({ text }) => text),
    ),
    ...lackLines(reach, detail),
    ...(needlessElections ? electionLines(needlessElections) : []),
    ...(notJudged === null
      ? []
      : [
          `note     Progress was not demanded in ${counted(notJudged.runs, "run")}, first with seed ${notJudged.seed}: ${notJudged.reason}.`,
        ]),
  ];
}
