/** How much a set of traces tried: which actions, and which answers of the rules. */
import { MODULE } from "../../src/protocol/index.ts";
import { noActions, type TraceAction } from "../../src/trace/format.ts";
import type { TraceToCheck } from "../reading/traces.ts";
import type { RuleCount } from "./engine.ts";
import { Events } from "./events.ts";
import { Names } from "./names.ts";
import { TraceWalk } from "./walk.ts";

/**
 * What an implementation may have and need not: the actions and rules of these modules count once
 * one of the actions was taken.
 */
const EXTENSIONS = Object.values(MODULE).filter((module) => module !== MODULE.Raft);

/** How many events of each action there were. */
export type Coverage = Record<TraceAction, number>;

/** What a set of traces tried. */
export interface Tried {
  /** How many events of each action were held against the spec. */
  readonly coverage: Readonly<Coverage>;
  /** How often each rule granted and refused; null where that was not asked for. */
  readonly rules: Readonly<Record<string, RuleCount>> | null;
}

/** No event yet. */
export function noCoverage(): Coverage {
  return noActions();
}

/** The actions of Raft itself, and of the extensions that the traces use, with their counts. */
export function actionCounts(
  coverage: Tried["coverage"],
): readonly (readonly [TraceAction, number])[] {
  const used = EXTENSIONS.filter((extension) => isUsed(extension.actions, coverage));
  const actions = [...MODULE.Raft.actions, ...used.flatMap((extension) => extension.actions)];
  return actions.map((action) => [action, coverage[action]] as const);
}

/** The rules of Raft itself, and of the extensions that the traces use, with their counts. */
export function ruleCounts({ rules, coverage }: Tried): readonly (readonly [string, RuleCount])[] {
  const unused = EXTENSIONS.filter((extension) => !isUsed(extension.actions, coverage));
  const leftOut = new Set<string>(unused.flatMap((extension) => extension.rules));
  return Object.entries(rules ?? {}).filter(([rule]) => !leftOut.has(rule));
}

function isUsed(actions: readonly TraceAction[], coverage: Tried["coverage"]): boolean {
  return actions.some((action) => coverage[action] > 0);
}

/**
 * Rules that no valid trace shows refusing: where they refuse nothing happens, and nothing is
 * logged (TakesCommands, NextIndexChoices), another property has to fall before
 * (MayBeOverwritten: Election Safety), or the action says nothing else (TermOfElection).
 */
const NEVER_SEEN_REFUSING: ReadonlySet<string> = new Set([
  "TermOfElection",
  "TakesCommands",
  "MayBeOverwritten",
  "NextIndexChoices",
]);

export interface UnseenRules {
  readonly granting: readonly string[];
  readonly refusing: readonly string[];
}

/** The rules that were not seen granting, or not refusing, though a valid trace can show it. */
export function unseenRules(result: Tried): UnseenRules {
  const all = ruleCounts(result);
  return {
    granting: all.filter(([, { granted }]) => granted === 0).map(([rule]) => rule),
    refusing: all
      .filter(([rule, { refused }]) => refused === 0 && !NEVER_SEEN_REFUSING.has(rule))
      .map(([rule]) => rule),
  };
}

/** What a set of traces did not try, a line each: actions, and answers of rules. */
export function coverageGaps(result: Tried): readonly string[] {
  const { granting, refusing } = unseenRules(result);
  return [
    ...actionCounts(result.coverage)
      .filter(([, count]) => count === 0)
      .map(([action]) => `no trace has the action ${action}`),
    ...granting.map((rule) => `the rule ${rule} was never seen granting`),
    ...refusing.map((rule) => `the rule ${rule} was never seen refusing`),
  ];
}

/** No answers yet, of these rules. */
export function noAnswers(rules: readonly string[]): Record<string, RuleCount> {
  return Object.fromEntries(rules.map((rule) => [rule, { granted: 0, refused: 0 }]));
}

/** Adds rows of a rule's name and what it answered. */
export function addAnswers(
  counts: Readonly<Record<string, RuleCount>>,
  rows: readonly (readonly unknown[])[],
): void {
  for (const [rule, answer] of rows) {
    const count = counts[String(rule)];
    if (count === undefined) throw new RangeError(`the spec answers for ${rule}, no rule`);
    if (answer === true) count.granted++;
    else count.refused++;
  }
}

/** Adds what the rules answered on the first `length` steps of a trace, which the spec allows. */
export function countRules(
  trace: TraceToCheck,
  length: number,
  counts: Readonly<Record<string, RuleCount>>,
): void {
  const names = new Names(trace.header.servers);
  const events = new Events(trace.events, names);
  const walk = new TraceWalk(trace, names, events);
  let now = walk.initial();
  for (let place = 0; place < length; place++) {
    const step = walk.step(now, place);
    if ("kind" in step) return;
    addAnswers(counts, walk.ruleAnswers(now, step.after, place));
    now = step.after;
  }
}
