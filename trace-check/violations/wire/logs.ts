/**
 * The leaders' logs, as far as messages show them: `Log` of spec/checker/Wire.tla.
 *
 * One leader writes all entries of a term, in one stretch, behind one entry of an earlier term. So
 * the terms form a tree, and a log is a path in it. No log is kept entry by entry.
 */

import { byKey, firstPosition } from "../../../src/support/collections.ts";
import type { LoggedEntry } from "../../read/handlers/call.ts";
import { agrees, hasMore } from "../../read/handlers/entries.ts";
import type { At } from "../../read/wire/format.ts";
import { contrastEntries } from "./contrast.ts";
import type { Findings } from "./findings.ts";

/** An entry, named by its index and its term. */
export interface LogPoint {
  readonly index: number;
  readonly term: number;
}

export interface CarriedEntry {
  entry: LoggedEntry;
  at: At;
  /** Where its own leader first sent it. */
  firstSent: At | undefined;
}

/** The entries of one term. */
export interface Stretch {
  readonly term: number;
  /** The lowest index at which a message shows this term. */
  low: number;
  lowAt: At;
  /** The entry before the stretch, if a message shows both. */
  base: (LogPoint & { readonly at: At }) | undefined;
  readonly entries: Map<number, CarriedEntry>;
  /** The stretch of `base`. `close` sets this field and the next two. */
  parent?: Stretch | undefined;
  /** A distant ancestor, so that a search takes a logarithmic number of steps. */
  jump?: Stretch;
  depth: number;
}

/** The highest index at which the messages of one leader show a term. */
interface Tip {
  readonly stretch: Stretch;
  index: number;
  at: At;
}

export const nameOf = ({ index, term }: LogPoint) => `entry ${index} of term ${term}`;

/** Whether a log that ends with one entry is more up to date than one that ends with the other. */
export const isLater = (one: LogPoint, other: LogPoint) =>
  one.term > other.term || (one.term === other.term && one.index > other.index);

export class Logs {
  readonly stretches = new Map<number, Stretch>();
  readonly #findings: Findings;
  /** By the term of the messages, and then by the term of the entries. */
  readonly #tips = new Map<number, Map<number, Tip>>();
  /** The same, by rising term. It is empty until `close`, so a query before that finds no log. */
  readonly #sortedTips = new Map<number, readonly Tip[]>();

  constructor(findings: Findings) {
    this.#findings = findings;
  }

  /**
   * Records one entry of the log that the leader of `inTerm` has. Returns the stretch of its term.
   * A message of `inTerm` shows that the log has `term` at `index`. A term of 0 shows nothing.
   *
   * @param before the term at the index before, or 0 if the message does not show it
   */
  show(inTerm: number, at: At, index: number, term: number, before = 0): Stretch | undefined {
    if (term === 0) return undefined;
    if (term > inTerm) {
      const text = `a request of term ${inTerm} has ${nameOf({ index, term })}`;
      this.#findings.add({
        rule: "IsLeader",
        term: inTerm,
        at,
        evidence: [],
        text,
        indexes: [index],
      });
      return undefined;
    }
    const stretch = this.stretches.getOrInsertComputed(term, () => {
      return { term, low: index, lowAt: at, base: undefined, entries: new Map(), depth: 0 };
    });
    if (index < stretch.low) {
      stretch.low = index;
      stretch.lowAt = at;
    }
    // A stretch is shared by all logs. How far it reaches in this leader's log is kept in a tip.
    const tips = this.#tips.getOrInsertComputed(inTerm, () => new Map<number, Tip>());
    const tip = tips.getOrInsertComputed(term, () => ({ stretch, index, at }));
    if (index > tip.index) {
      tip.index = index;
      tip.at = at;
    }
    // The term changes here, so this is the first entry of its stretch. The first base that is
    // shown stays, and `#requireOneBase` compares later ones with it.
    if (before !== 0 && before < term) stretch.base ??= { index: index - 1, term: before, at };
    this.#requireOneBase(stretch, at, { index: index - 1, term: before });
    return stretch;
  }

  /**
   * Checks LogMatching: the entries of a term begin behind one entry, and no message shows one of
   * them at that index or before.
   *
   * @param previous the entry before the one that the message shows. Its term is 0 if that is not
   * shown.
   */
  #requireOneBase(stretch: Stretch, at: At, previous: LogPoint): void {
    const { base, low, lowAt, term } = stretch;
    if (base === undefined) return;
    const isBase = previous.term !== 0 && previous.term < term;
    const isOtherBase = isBase && (previous.index !== base.index || previous.term !== base.term);
    // Two things can be wrong: this message shows another base, or the stretch reaches down to its
    // base.
    if (!isOtherBase && low > base.index) return;
    // The stretch reaches down to its base. Only the messages that showed that get a finding.
    if (!isOtherBase && at !== lowAt && at !== base.at) return;
    const other = isOtherBase ? `behind ${nameOf(previous)}` : `at index ${low} or before`;
    const text = `the entries of term ${term} begin behind ${nameOf(base)}, and also ${other}`;
    const evidence = isOtherBase ? [base.at] : [base.at, lowAt];
    this.#findings.add({
      rule: "LogMatching",
      term,
      at,
      evidence,
      text,
      indexes: [base.index, low],
    });
  }

  /**
   * A message of `inTerm` carries this entry. Checks LogMatching against earlier messages, and
   * keeps what it shows in addition.
   */
  carry(stretch: Stretch, inTerm: number, at: At, index: number, entry: LoggedEntry): CarriedEntry {
    const known = stretch.entries.get(index);
    if (known === undefined) {
      const shown = { entry, at, firstSent: undefined };
      stretch.entries.set(index, shown);
      return shown;
    }
    if (!agrees(known.entry, entry)) {
      const text = `two messages have different contents for ${nameOf({ index, term: stretch.term })}: ${contrastEntries(known.entry, entry)}`;
      this.#findings.add({
        rule: "LogMatching",
        term: inTerm,
        at,
        evidence: [known.at],
        text,
        indexes: [index],
      });
    } else if (hasMore(entry, known.entry) || (entry.configuration && !known.entry.configuration)) {
      const configuration = entry.configuration ?? known.entry.configuration;
      const fields = entry.fields && new Map([...(known.entry.fields ?? []), ...entry.fields]);
      const command = entry.command ?? known.entry.command;
      known.entry = { ...entry, command, configuration, fields: fields ?? known.entry.fields };
      // A later finding cites the message that has added the most recent part.
      known.at = at;
    }
    return known;
  }

  /**
   * Builds the tree, and checks that each term's messages show one log. Call it once, at the end.
   */
  close(): void {
    // By rising term: a parent has a lower term, so its depth and its jump are set already.
    for (const [, stretch] of byKey(this.stretches)) {
      const parent = stretch.base && this.stretches.get(stretch.base.term);
      stretch.parent = parent;
      if (parent === undefined) continue;
      stretch.depth = parent.depth + 1;
      // The jumps of a skew-binary list (Myers, "An applicative random-access stack", 1983).
      const near = parent.jump ?? parent;
      const far = near.jump ?? near;
      stretch.jump = parent.depth - near.depth === near.depth - far.depth ? far : parent;
    }
    for (const [term, tips] of this.#tips) {
      const sorted = byKey(tips).map(([, tip]) => tip);
      this.#sortedTips.set(term, sorted);
      for (const [position, tip] of sorted.entries()) {
        const earlier = sorted[position - 1];
        if (earlier !== undefined) this.#requireOneLog(term, earlier, tip);
      }
    }
  }

  /**
   * Checks LeaderAppendOnly: the path down from `later` must lead through `earlier`, unless it
   * breaks off above it.
   */
  #requireOneLog(term: number, earlier: Tip, later: Tip): void {
    const above = climb(later.stretch, (it) => it.term > earlier.stretch.term);
    const { base, low } = above;
    const isOnPath = base === undefined || base.term === earlier.stretch.term;
    if (earlier.index < low && isOnPath) return;
    const shown = nameOf({ index: earlier.index, term: earlier.stretch.term });
    const other =
      nameOf({ index: low, term: above.term }) + (base ? ` behind ${nameOf(base)}` : "");
    const text = `the requests of term ${term} show a log with ${shown}, and one with ${other}`;
    const at = Math.max(earlier.at, later.at);
    const evidence = [earlier.at, later.at, base?.at ?? above.lowAt];
    this.#findings.add({
      rule: "LeaderAppendOnly",
      term,
      at,
      evidence,
      text,
      indexes: [earlier.index, low],
    });
  }

  /** The terms that have a log. */
  get terms(): readonly number[] {
    return [...this.#tips.keys()];
  }

  /** The entry at an index in the log of a term's leader; undefined if no message shows it. */
  pointAt(term: number, index: number): LogPoint | undefined {
    const tips = this.#sortedTips.get(term) ?? [];
    const tip = tips[firstPosition(tips, (it) => it.index >= index)];
    return tip && this.pointBelow({ index: tip.index, term: tip.stretch.term }, index);
  }

  /** The entry at an index in the log that ends with `end`. */
  pointBelow(end: LogPoint, index: number): LogPoint | undefined {
    let stretch = this.stretches.get(end.term);
    if (stretch !== undefined && stretch.low > index)
      stretch = climb(stretch, (it) => it.low > index).parent;
    return stretch && { index, term: stretch.term };
  }

  /** The last entry that messages show of a term's leader, and where. */
  endOf(term: number): (LogPoint & { readonly at: At }) | undefined {
    const tip = this.#sortedTips.get(term)?.at(-1);
    return tip && { index: tip.index, term: tip.stretch.term, at: tip.at };
  }

  /** The last known entry of the leader's log whose term is at most `most`. */
  lastUpTo(term: number, most: number): LogPoint | undefined {
    const tips = this.#sortedTips.get(term) ?? [];
    const position = firstPosition(tips, (it) => it.stretch.term > most);
    const later = tips[position];
    const base = later && climb(later.stretch, (it) => it.term > most).base;
    const tip = tips[position - 1];
    return base ?? (tip && { index: tip.index, term: tip.stretch.term });
  }

  /** The last entry that the log up to `end` is known to share with the log of a term's leader. */
  shared(end: LogPoint, term: number): LogPoint | undefined {
    let own: LogPoint | undefined = end;
    while (own !== undefined) {
      const other = this.lastUpTo(term, own.term);
      if (other === undefined) return undefined;
      if (other.term === own.term) return other.index < own.index ? other : own;
      own = climb(this.stretches.get(own.term) as Stretch, (it) => it.term > other.term).base;
    }
    return undefined;
  }

  entryAt({ index, term }: LogPoint): CarriedEntry | undefined {
    return this.stretches.get(term)?.entries.get(index);
  }
}

/** The last stretch on the way to the root that passes a test. `from` passes it. */
function climb(from: Stretch, passes: (stretch: Stretch) => boolean): Stretch {
  let stretch = from;
  for (;;) {
    const { jump, parent } = stretch;
    if (jump !== undefined && passes(jump)) stretch = jump;
    else if (parent !== undefined && passes(parent)) stretch = parent;
    else return stretch;
  }
}
