/** Collects the reasons why the spec rejects an event, and the closest valid alternatives. */

import { joined } from "../../../src/support/text.ts";
import type { TraceAction } from "../../../src/trace/format.ts";
import { ACTION } from "../../../src/trace/protocol/index.ts";
import type { Divergence, Finding, Value } from "../../search/steps/engine.ts";
import { list } from "../../search/steps/plain-values.ts";
import type { StepContext } from "./context.ts";
import type { Deviations } from "./deviations.ts";
import type { Meaning, Words } from "./meanings.ts";
import { EXPLAINED_RULES, forbidsWhereTrue } from "./rules/index.ts";
import type { SpecialCase } from "./special-cases.ts";
import { quoteBoth } from "./text.ts";

/** A rule, guard or property that rejects the event, or a variable that differs. */
export interface Reason {
  readonly name: string;
  /** Its value in the spec before the event. Null if it was not evaluated. */
  readonly holds: boolean | null;
  /** Undefined for a variable, which needs no explaining. */
  readonly meaning: Meaning | undefined;
  /** The values that it read, in words. Null if its own sentence is enough. */
  readonly facts: string | null;
}

/** Why the spec rejects an event. Each `sentence` says what a server does if it lacks a rule. */
export interface Reasons {
  readonly because: readonly Reason[];
  /**
   * False if a false guard left the action without a result, so that more differences may exist.
   */
  readonly becauseIsAll: boolean;
  /** The rules whose removal alone would make the event a step of the spec. */
  readonly looksLike: readonly { readonly rule: string; readonly sentence: string }[];
  /**
   * If no single rule explains the event: the best sets of rules, and the differences that remain.
   */
  readonly comesNearest: readonly { rules: readonly string[]; sentence: string; left: string[] }[];
  /** Other actions that match the event at least as well as its own, with their differences. */
  readonly nearActions: readonly { action: TraceAction; because: readonly Reason[] }[];
}

interface ReasonInputs {
  readonly looksLike: readonly string[];
  readonly words: Words;
  readonly context: StepContext | null;
  readonly deviations: Deviations | null;
  readonly specialCase: SpecialCase | null;
}

/**
 * Puts together what a report says under "why not", "perhaps" and "nearest". Guards and rules
 * come first. If none of them explains everything, the other differences follow.
 */
export function reasonsFor(divergence: Divergence, evidence: ReasonInputs): Reasons {
  const { words, deviations, specialCase } = evidence;
  const looksLike = askedFirst(evidence.looksLike, divergence);
  const combinations = looksLike.length > 0 ? [] : (deviations?.combinations ?? []);
  const nearest = askedFirst(
    combinations.flatMap(({ rules }) => rules),
    divergence,
  );
  // The false guards of an action that is not enabled are named already, unless `Guards` lacks them.
  const isNamed = divergence.kind !== "mismatch" && divergence.findings[0]?.name !== "enabled";
  const helpful = isNamed ? nearest : [...looksLike, ...nearest];
  const rules = rulesAgainst(divergence, helpful, evidence);
  const isExplained = looksLike.length > 0 && rules.length > 0;
  const others = isExplained ? [] : (deviations?.own.differences ?? []);
  const because = [...rules, ...others.map(({ name, text }) => reasonOf(name, text))];
  const forgotten = (rule: string) => words.get(rule)?.forgotten ?? "";
  const reasons: Reasons = {
    because: because.map((reason) => withSpecialCase(reason, specialCase)),
    looksLike: looksLike.map((rule) => ({ rule, sentence: forgotten(rule) })),
    becauseIsAll: divergence.kind === "violated" || deviations?.own.isComplete === true,
    comesNearest: combinations.map(({ rules, left }) => ({
      rules,
      sentence: rules.map(forgotten).join(" "),
      left: [...new Set(left.map(({ name }) => name))],
    })),
    nearActions: nearActions(evidence),
  };
  if (!specialCase?.isOnlyReason || looksLike.length > 0) return reasons;
  const onlyReason = [reasonOf(specialCase.name, specialCase.text)];
  return { ...reasons, because: onlyReason, comesNearest: [], becauseIsAll: true };
}

/** Puts the rules that the action evaluates directly before their sub-rules. */
function askedFirst(rules: readonly string[], { decisions }: Divergence): readonly string[] {
  const isAsked = (name: string) => decisions.some(({ rule }) => rule === name);
  return [...rules.filter(isAsked), ...rules.filter((name) => !isAsked(name))];
}

/** The false guards or properties, and those of the helpful rules that forbid the event. */
function rulesAgainst(
  divergence: Divergence,
  helpful: readonly string[],
  { words, context }: ReasonInputs,
) {
  const { kind, findings, decisions } = divergence;
  const answerOf = (name: string) => decisions.find(({ rule }) => rule === name)?.holds ?? null;
  // `falseGuards` gives the name "enabled" if the event is not enabled, and no named guard is
  // false.
  const guards = kind === "mismatch" ? [] : findings.filter(({ name }) => name !== "enabled");
  // A rule in a set may have allowed the event by itself. For example, a vote is free in a larger
  // term.
  const forbids = (rule: string) => {
    const answer = answerOf(rule);
    return answer === null || answer === forbidsWhereTrue(rule);
  };
  const others = [...lostByRestart(divergence), ...helpful.filter(forbids)];
  const reportedFacts = new Set<string | null>();
  return [...new Set([...guards.map(({ name }) => name), ...others])].map((name): Reason => {
    const guard = guards.find((each) => each.name === name);
    const own = context && EXPLAINED_RULES.get(name)?.facts?.(context);
    const facts = own ?? (kind === "notEnabled" ? requirementText(guard) : null);
    const answer = guard === undefined ? answerOf(name) : false;
    const holds = kind === "notSent" ? null : answer;
    // Several rules may read the same values. They are shown once.
    const isRepeated = reportedFacts.has(facts);
    reportedFacts.add(facts);
    return { name, holds, meaning: words.get(name), facts: isRepeated ? null : facts };
  });
}

/** The other actions that match the event, each with its false guards and its differences. */
function nearActions({ deviations, words, context }: ReasonInputs): Reasons["nearActions"] {
  if (deviations === null || context === null) return [];
  return deviations.others.map(({ event, guards, differences }) => {
    const renamed = { ...context, event: { ...context.event, ...event } };
    const against = guards.map(({ name, ...sides }): Reason => {
      const facts = EXPLAINED_RULES.get(name)?.facts?.(renamed) ?? requirementText(sides);
      return { name, holds: false, meaning: words.get(name), facts };
    });
    const rest = differences.map(({ name, text }) => reasonOf(name, text));
    return { action: event.action, because: [...against, ...rest] };
  });
}

/** A reason that is not a rule: a variable, or the logging. */
export function reasonOf(name: string, facts: string): Reason {
  return { name, holds: null, meaning: undefined, facts };
}

/**
 * Appends the special case to the facts of a variable or a majority. It replaces any other facts.
 */
function withSpecialCase(reason: Reason, specialCase: SpecialCase | null): Reason {
  const { name, meaning, facts } = reason;
  if (name !== specialCase?.name) return reason;
  // Only rules have a meaning. "sent" has none either, but is a field of the event.
  const isVariable = meaning === undefined && name !== "sent";
  const adds = facts && (isVariable || name === "IsMajority");
  return { ...reason, facts: adds ? `${facts} ${specialCase.text}` : specialCase.text };
}

/** For a guard without a function for its facts: the expected and the actual value. */
function requirementText({
  name,
  expected = null,
  actual = null,
}: Partial<Finding> = {}): string | null {
  if (expected === null && actual === null) return null;
  if (name === "VoterSets")
    return list(expected)
      .map((voters) => quorumText(voters, actual))
      .join(" ");
  const [needed, found] = quoteBoth(expected, actual);
  return `It needs ${needed}, and there is ${found}.`;
}

/** How many of a set of voters agree, and how many must. */
function quorumText(set: Value, agreeing: Value): string {
  const voters = list(set).map(String);
  const count = voters.filter((voter) => list(agreeing).includes(voter)).length;
  const majority = Math.floor(voters.length / 2) + 1;
  return `It has ${count} of the voters ${joined(voters)}, and it takes ${majority}.`;
}

/** The rule of each variable that a restart lost, whatever value replaced it. */
function lostByRestart({ action, kind, findings }: Divergence): readonly string[] {
  const lost = findings.map(({ name }) => name);
  const rules = action === "Restart" && kind === "mismatch" ? ACTION.Restart.rules : [];
  return rules.filter((rule) => lost.includes(EXPLAINED_RULES.get(rule)?.recovers ?? ""));
}
