/** What speaks against an event, and what it comes near to. */
import { ACTION } from "../../src/protocol/index.ts";
import type { TraceAction } from "../../src/trace/format.ts";
import type { Divergence, Finding } from "../judging/engine.ts";
import type { Deviations } from "./deviations.ts";
import { explainValues } from "./facts.ts";
import type { Meaning, Words } from "./meanings.ts";
import type { Particular } from "./particulars.ts";
import type { Scene } from "./scene.ts";
import { quoteValue } from "./text.ts";

/** A rule, guard or property that speaks against the event, or a variable that is another. */
export interface Reason {
  readonly name: string;
  /** What it said before the event, by the spec; null where that is not asked. */
  readonly holds: boolean | null;
  /** Undefined for a variable, which needs no explaining. */
  readonly meaning: Meaning | undefined;
  /** The values that it looked at, in words; null where its own words say it all. */
  readonly facts: string | null;
}

/** Why the spec does not have an event. Each `sentence` says what a server does that forgets a rule. */
export interface Reasons {
  readonly because: readonly Reason[];
  /** False where the action has no value behind a false guard, so that the rest is not compared. */
  readonly becauseIsAll: boolean;
  /** The rules of which one, forgotten, would have made the event a step of the spec. */
  readonly looksLike: readonly { readonly rule: string; readonly sentence: string }[];
  /** Where no rule alone does: those that come nearest together, and what differs all the same. */
  readonly comesNearest: readonly { rules: readonly string[]; sentence: string; left: string[] }[];
  /** The other actions from which the event differs in no more than from its own, and in what. */
  readonly nearActions: readonly { action: TraceAction; because: readonly Reason[] }[];
}

interface Grounds {
  readonly looksLike: readonly string[];
  readonly words: Words;
  readonly scene: Scene | null;
  readonly deviations: Deviations | null;
  readonly particular: Particular | null;
}

/** Those that speak against an event where they are true: to forget one is to take it for false. */
export const FORBIDS_WHERE_TRUE: ReadonlySet<string> = new Set(
  "TermIsLarger TermIsStale EntriesAgree LastTermsDiffer SnapshotMatchesLog".split(" "),
);

/** Guards and rules come first. Where none of them says it all, whatever else differs follows. */
export function reasonsFor(divergence: Divergence, grounds: Grounds): Reasons {
  const { kind, findings, decisions } = divergence;
  const { words, scene, deviations, particular } = grounds;
  const answerOf = (name: string) => decisions.find(({ rule }) => rule === name)?.holds;
  // The rules that were asked whole come before the parts of them.
  const askedFirst = (rules: readonly string[]) =>
    rules.toSorted((a, b) => Number(answerOf(a) === undefined) - Number(answerOf(b) === undefined));
  const looksLike = askedFirst(grounds.looksLike);
  const combinations = looksLike.length > 0 ? [] : (deviations?.combinations ?? []);
  const guards = kind === "mismatch" ? [] : findings.filter(({ name }) => name !== "enabled");
  // A rule that helps only with another may have allowed the event: a vote is free in a larger term.
  const helpful = [
    ...(kind === "mismatch" ? looksLike : []),
    ...askedFirst(combinations.flatMap(({ rules }) => rules)),
  ].filter((rule) => answerOf(rule) !== !FORBIDS_WHERE_TRUE.has(rule));
  const names = new Set([
    ...guards.map(({ name }) => name),
    ...lostByRestart(divergence),
    ...helpful,
  ]);
  const told = new Set<string | null>();
  const rules = [...names].map((name): Reason => {
    const guard = guards.find((each) => each.name === name);
    const facts =
      (scene && explainValues(name, scene)) ?? (kind === "notEnabled" ? needed(guard) : null);
    const holds = kind === "notSent" ? null : guard ? false : (answerOf(name) ?? null);
    // The same facts are told once.
    return {
      name,
      holds,
      meaning: words.get(name),
      facts: told.size < told.add(facts).size ? facts : null,
    };
  });
  const others =
    looksLike.length > 0 && rules.length > 0 ? [] : (deviations?.own.differences ?? []);
  const because = [...rules, ...others.map(({ name, text }) => reasonOf(name, text))];
  const forgotten = (rule: string) => words.get(rule)?.forgotten ?? "";
  const reasons: Reasons = {
    because: because.map((reason) =>
      reason.name === particular?.name ? withText(reason, particular.text) : reason,
    ),
    looksLike: looksLike.map((rule) => ({ rule, sentence: forgotten(rule) })),
    becauseIsAll: kind === "violated" || deviations?.own.isWhole === true,
    comesNearest: combinations.map(({ rules, left }) => ({
      rules,
      sentence: rules.map(forgotten).join(" "),
      left: [...new Set(left.map(({ name }) => name))],
    })),
    nearActions: (deviations?.others ?? []).map(({ event, guards, differences }) => {
      const against = guards.map(({ name, ...sides }): Reason => {
        const facts =
          scene && explainValues(name, { ...scene, event: { ...scene.event, ...event } });
        return { name, holds: false, meaning: words.get(name), facts: facts ?? needed(sides) };
      });
      const rest = differences.map(({ name, text }) => reasonOf(name, text));
      return { action: event.action, because: [...against, ...rest] };
    }),
  };
  if (!particular?.isAll || looksLike.length > 0) return reasons;
  return {
    ...reasons,
    because: [reasonOf(particular.name, particular.text)],
    comesNearest: [],
    becauseIsAll: true,
  };
}

/** A reason that is not a rule: a variable, or the logging. */
export function reasonOf(name: string, facts: string): Reason {
  return { name, holds: null, meaning: undefined, facts };
}

/** What leads to the bug stands beside the values of a variable or a count, and in place of other facts. */
function withText(reason: Reason, text: string): Reason {
  const adds =
    (reason.meaning === undefined && reason.name !== "sent") || reason.name === "IsMajority";
  return { ...reason, facts: adds ? `${reason.facts ?? ""} ${text}`.trim() : text };
}

/** Of a guard that has no words of its own: what it needs, and what is there. */
function needed({ expected = null, actual = null }: Partial<Finding> = {}): string | null {
  if (expected === null && actual === null) return null;
  return `It needs ${quoteValue(expected)}, and there is ${quoteValue(actual)}.`;
}

/** The rules of what a restart lost. Each holds whatever there is in place of what was lost. */
function lostByRestart({ action, kind, findings }: Divergence): readonly string[] {
  const lost = findings.map(({ name }) => `recovered${name}`.toLowerCase());
  const rules = action === "Restart" && kind === "mismatch" ? ACTION.Restart.rules : [];
  return rules.filter((rule) => lost.includes(rule.toLowerCase()));
}
