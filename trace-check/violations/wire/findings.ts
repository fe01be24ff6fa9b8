/** The rules that a wire trace breaks. */

import type { At } from "../../read/wire/format.ts";
import type { KnownFault } from "../../verdict/known-faults.ts";
import { ALL_WIRE_RULES, type WireRuleName } from "./rules.ts";

/** A few events that no correct Raft logs together. */
export interface WireFinding {
  readonly rule: WireRuleName;
  /**
   * The term in which the rule is broken. Terms order events of different servers; lines do not.
   */
  readonly term: number;
  /** The event that breaks the rule. */
  readonly at: At;
  /** The other events. */
  readonly evidence: readonly At[];
  /** What they show, in one sentence without its full stop. */
  readonly text: string;
  /** The indexes of the entries that it is about. A report shows how its server got them. */
  readonly indexes?: readonly number[];
  /** The fault of a library whose shape it has. */
  readonly fits?: KnownFault | undefined;
  /** The narrow name that a chaos test has given it, for `--expect`. */
  readonly cause?: string | undefined;
  /** Who has broken the rule, if that is not the event's server. */
  readonly subject?: string | undefined;
  /** The index of the entry that the server has promised to keep, and lacks. */
  readonly lost?: number;
  /** Whether an applied command differs from its committed entry. That is harm. */
  readonly isWrongCommand?: boolean;
  /** Whether two lines apply different commands at one index. That rests on no message. */
  readonly isBetweenApplied?: boolean;
  /** Whether the fault is that a leader has decided without a majority. */
  readonly lacksMajority?: boolean;
  /** Whether another fault of its term may have caused it. It then comes after those. */
  readonly isConsequence?: boolean;
}

type Place = Pick<WireFinding, "rule" | "term" | "at" | "isConsequence">;

const ORDER = Object.keys(ALL_WIRE_RULES);

/** The earlier term comes first, and then the rule that may have caused the other. */
function compare(one: Place, other: Place): number {
  return (
    one.term - other.term ||
    Number(one.isConsequence === true) - Number(other.isConsequence === true) ||
    ORDER.indexOf(one.rule) - ORDER.indexOf(other.rule) ||
    one.at - other.at
  );
}

/** So that memory stays bounded if a rule is broken in each term. */
const MAX_TERMS_PER_RULE = 1000;

/** Keeps the first finding of each rule, and counts the others. */
export class Findings {
  readonly #byRule = new Map<string, { first: WireFinding; count: number }>();
  readonly #byRuleAndTerm = new Map<string, Map<number, WireFinding>>();

  /** The first applied command that differs from its entry. An earlier MayApply must not hide it. */
  wrongCommand: WireFinding | undefined;
  /** The same for the first two applied commands that differ. */
  betweenApplied: WireFinding | undefined;

  /** Counts a finding, and keeps it if it is the earliest of its rule. */
  add(finding: WireFinding): void {
    const known = this.#byRule.get(finding.rule) ?? { first: finding, count: 0 };
    if (compare(finding, known.first) < 0) known.first = finding;
    if (finding.isWrongCommand) this.wrongCommand ??= finding;
    if (finding.isBetweenApplied) this.betweenApplied ??= finding;
    known.count++;
    this.#byRule.set(finding.rule, known);

    const byTerm = this.#byRuleAndTerm.getOrInsertComputed(finding.rule, () => new Map());
    const rival = byTerm.get(finding.term);
    if (rival ? compare(finding, rival) < 0 : byTerm.size < MAX_TERMS_PER_RULE)
      byTerm.set(finding.term, finding);
  }

  /** The first finding of each rule in each term. A known fault then hides no bug of another term. */
  get firstsOfTerms(): readonly WireFinding[] {
    return [...this.#byRuleAndTerm.values()]
      .flatMap((byTerm) => [...byTerm.values()])
      .sort(compare);
  }

  /**
   * Whether a finding there would be the first of its rule. Only that one is worth a search for
   * evidence.
   */
  wouldBeFirst(place: Place): boolean {
    const known = this.#byRule.get(place.rule);
    return known === undefined || compare(place, known.first) < 0;
  }

  /** The first finding of each rule, the earliest first. Later ones may be its consequences. */
  get firsts(): readonly WireFinding[] {
    return [...this.#byRule.values()].map(({ first }) => first).sort(compare);
  }

  /**
   * Whether the messages contradict each other about a log. What the logs show is then no evidence.
   */
  get hasBrokenLog(): boolean {
    return this.#byRule.has("LogMatching") || this.#byRule.has("LeaderAppendOnly");
  }

  countOf(rule: string): number {
    return this.#byRule.get(rule)?.count ?? 0;
  }
}
