/** What speaks against an event, and what it comes near to. */
import { ACTION } from "../../src/protocol/index.ts";
import type { TraceAction } from "../../src/trace/format.ts";
import type { Divergence, Finding } from "../judging/engine.ts";
import type { Deviations } from "./deviations.ts";
import { type EventContext, explainValues } from "./facts.ts";
import type { Meaning, Words } from "./meanings.ts";
import { quoteValue } from "./text.ts";

/** A rule, guard or property that speaks against the event, or a variable that is another. */
export interface Reason {
  readonly name: string;
  /** What it said before the event, by the spec; null where that is not asked. */
  readonly holds: boolean | null;
  /** Undefined for a variable, which needs no explaining. */
  readonly meaning: Meaning | undefined;
  /**
   * The values that it looked at, in words; null where its own words say it all. Of a variable, what
   * the spec has and what the trace says.
   */
  readonly facts: string | null;
}

/** Rules that, forgotten together, come nearest to making the event a step of the spec. */
export interface ComesNearest {
  readonly rules: readonly string[];
  /** What a server does that forgets them. */
  readonly sentence: string;
  /** What is another all the same; empty for nothing. */
  readonly left: readonly string[];
}

/** Another action, from which the event differs in no more than from its own. */
export interface NearAction {
  readonly action: TraceAction;
  /** In what it differs; empty where it is a step of that action. */
  readonly because: readonly Reason[];
}

/** What reasons are made of. */
export interface Grounds {
  readonly divergence: Divergence;
  /** The rules of which one explains all. */
  readonly looksLike: readonly string[];
  readonly words: Words;
  readonly circumstances: EventContext | null;
  readonly deviations: Deviations | null;
}

/** The rules that were asked whole come before the parts of them. */
export function mostSpecificFirst(
  rules: readonly string[],
  { decisions }: Divergence,
): readonly string[] {
  const isAsked = (name: string) => decisions.some(({ rule }) => rule === name);
  return [...rules.filter(isAsked), ...rules.filter((name) => !isAsked(name))];
}

/**
 * What speaks against the event; the same facts are told once. Guards and rules come first; where
 * none of them alone says it all, whatever is not as the spec has it follows.
 */
export function reasonsFor(grounds: Grounds): readonly Reason[] {
  const { divergence, words, circumstances } = grounds;
  const told = new Set<string>();
  const rules = forbiddingNames(grounds).map((name): Reason => {
    const own = circumstances === null ? undefined : explainValues(name, circumstances);
    const guard = divergence.findings.find((each) => each.name === name);
    const facts = own ?? (divergence.kind === "notEnabled" && guard ? needed(guard) : undefined);
    const isNew = facts !== undefined && !told.has(facts);
    if (isNew) told.add(facts);
    return {
      name,
      holds: holdsBefore(name, divergence),
      meaning: words.get(name),
      facts: isNew ? facts : null,
    };
  });
  // One rule that is told explains all that differs.
  const isExplained = grounds.looksLike.length > 0 && rules.length > 0;
  const others = isExplained ? [] : (grounds.deviations?.own.differences ?? []);
  return [...rules, ...others.map(({ name, text }) => reasonOf(name, text))];
}

/** Where no rule alone explains the event, the rules that come nearest to that. */
export function comesNearest({ deviations, looksLike, words }: Grounds): readonly ComesNearest[] {
  if (deviations === null || looksLike.length > 0) return [];
  return deviations.combinations.map(({ rules, left }) => ({
    rules,
    sentence: rules.map((rule) => words.get(rule)?.forgotten ?? "").join(" "),
    left: [...new Set(left.map(({ name }) => name))],
  }));
}

export function nearActions({ deviations, words, circumstances }: Grounds): readonly NearAction[] {
  if (deviations === null || circumstances === null) return [];
  return deviations.others.map(({ event, guards, differences }) => {
    const context = { ...circumstances, event: { ...circumstances.event, ...event } };
    const against = guards.map((guard): Reason => {
      const facts = explainValues(guard.name, context) ?? needed(guard) ?? null;
      return { name: guard.name, holds: false, meaning: words.get(guard.name), facts };
    });
    return {
      action: event.action,
      because: [...against, ...differences.map(({ name, text }) => reasonOf(name, text))],
    };
  });
}

/** A reason that is not a rule: a variable, or the logging. */
export function reasonOf(name: string, facts: string): Reason {
  return { name, holds: null, meaning: undefined, facts };
}

/** Of a guard that has no words of its own: what it needs, and what is there. */
function needed({ expected, actual }: Finding): string | undefined {
  if (expected === null && actual === null) return undefined;
  return `It needs ${quoteValue(expected)}, and there is ${quoteValue(actual)}.`;
}

/** The guards and properties that are false; of a mismatch, the rules that would explain it. */
function forbiddingNames({ divergence, looksLike, deviations }: Grounds): readonly string[] {
  const guards =
    divergence.kind === "mismatch"
      ? []
      : divergence.findings.map(({ name }) => name).filter((name) => name !== "enabled");
  if (looksLike.length > 0 && divergence.kind !== "mismatch") return guards;
  const nearest = deviations?.combinations.flatMap(({ rules }) => rules) ?? [];
  const helpful = looksLike.length > 0 ? looksLike : mostSpecificFirst(nearest, divergence);
  const rules = helpful.filter((name) => ruleForbids(name, divergence));
  return [...new Set([...guards, ...rulesLostByRestart(divergence), ...rules])];
}

function holdsBefore(name: string, { kind, decisions, findings }: Divergence): boolean | null {
  if (kind === "notSent") return null;
  const isInTheWay = kind !== "mismatch" && findings.some((finding) => finding.name === name);
  if (isInTheWay) return false;
  return decisions.find(({ rule }) => rule === name)?.holds ?? null;
}

/**
 * The rules of what a restart lost. Each holds whatever there is in place of what was lost: that a
 * forgotten rule gives another value does not make the loss a lesser one.
 */
function rulesLostByRestart({ action, kind, findings }: Divergence): readonly string[] {
  if (action !== "Restart" || kind !== "mismatch") return [];
  const lost = new Set(
    findings.map(({ name }) => `Recovered${name.charAt(0).toUpperCase()}${name.slice(1)}`),
  );
  return ACTION.Restart.rules.filter((rule) => lost.has(rule));
}

/** Those that speak against an event where they are true: to forget one is to take it for false. */
export const FORBIDS_WHERE_TRUE: ReadonlySet<string> = new Set([
  "TermIsLarger",
  "TermIsStale",
  "EntriesAgree",
  "LastTermsDiffer",
  "SnapshotMatchesLog",
]);

/**
 * Whether what a rule said speaks against the event. One that helps to explain it only once another is
 * forgotten too may have allowed it: a vote is free in a larger term, unless that is not adopted.
 */
function ruleForbids(rule: string, { decisions }: Divergence): boolean {
  const decision = decisions.find((each) => each.rule === rule);
  return decision === undefined || decision.holds === FORBIDS_WHERE_TRUE.has(rule);
}
