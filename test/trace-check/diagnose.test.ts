/**
 * If an implementation lacks a rule, the spec without that rule allows its first wrong step. So the
 * explanation names the rule.
 */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { ActionNotEnabled, type Rules } from "../../src/core/index.ts";
import { forgetRule } from "../../src/fuzz/moves/forgotten-rules.ts";
import { packageFolder } from "../../src/support/environment.ts";
import { explain } from "../../trace-check/browser.ts";
import {
  createCompiledEngine,
  type Divergence,
  diagnose,
  readWords,
  type TraceToCheck,
} from "../../trace-check/index.ts";
import { rulesIn } from "../../trace-check/report/explain/meanings.ts";
import { emptyRuleCounts } from "../../trace-check/search/steps/coverage.ts";
import { checkLoadedTrace } from "../../trace-check/search/steps/watch.ts";
import { isLong, sampled } from "../sample.ts";
import { IS_IT_REDUNDANT, REDUNDANT_RULES } from "../spec/rule-names.ts";
import { record, workloadOf } from "./record.ts";

const words = readWords();
const rules = rulesIn(words);
const engine = createCompiledEngine();
/** A few wrong steps are checked for each rule. For a rare one, only the first. */
const ENOUGH = isLong ? 3 : 1;
const SEEDS_FOR_A_FEW = 40;
const MOST_SEEDS = 300;

/** The implementation and the spec go wrong differently without it: no guard reads nextIndex. */
const ANOTHER_MISTAKE: readonly string[] = ["NextIndexChoices"];

/**
 * The entry of the server's configuration may be gone from its log, so not all steps show the
 * mistake.
 */
const SEEN_AT_TIMES: readonly string[] = ["ConfigurationOf"];

/** Wrong steps of these come once in dozens of executions, or never. */
const RARE: readonly string[] = [
  ...REDUNDANT_RULES,
  "ConfirmationIsOfThisTerm",
  "CommitIndexWithin",
  "SnapshotMatchesLog",
  "SnapshotIsNews",
  "ResponseIsOfThisTerm",
  "MatchIndexAfter",
];

sampled(rules, (rule) => !RARE.includes(rule))(
  "a step that forgets %s is diagnosed as that",
  async (rule) => {
    const wrongSteps = await divergencesWithout(rule);
    const named = wrongSteps.map(({ trace, divergence }) => {
      return diagnose(trace, divergence, rules).looksLike.includes(rule);
    });
    if (REDUNDANT_RULES.includes(rule)) return expect(named).toEqual([]);
    expect(named, IS_IT_REDUNDANT).not.toEqual([]);
    expect(named).toContain(!ANOTHER_MISTAKE.includes(rule));
    if (SEEN_AT_TIMES.includes(rule)) return;
    expect(named).not.toContain(ANOTHER_MISTAKE.includes(rule));
  },
);

test("a step that Raft allows gets no diagnosis, and the guard's location is reported", async () => {
  const [wrong] = await divergencesWithout("EntryIsOfThisTerm");
  if (wrong === undefined) throw new Error("nothing diverged");
  const { looksLike, conjunct } = diagnose(wrong.trace, wrong.divergence, rules);
  expect(looksLike).toEqual(["EntryIsOfThisTerm"]);
  expect(conjunct?.place).toBe(locationInSpec("EntryIsOfThisTerm(s, index)\n"));
});

test("a report explains a rule that Guards in TraceRaft.tla lacks, as it lacks a new one", async () => {
  const [wrong] = await divergencesWithout("EntryIsOfThisTerm");
  if (wrong === undefined) throw new Error("nothing diverged");
  const findings = [{ name: "enabled", expected: null, actual: null }];
  const located = { trace: wrong.trace, locationOf: (line: number) => ({ file: "a", line }) };
  const { because } = explain(located, { ...wrong.divergence, findings }, words);
  expect(because).toMatchObject([{ name: "EntryIsOfThisTerm", meaning: { section: "5.4.2" } }]);
});

/** The location of a guard in an action of spec/Raft.tla. */
function locationInSpec(guard: string): string {
  const text = readFileSync(join(packageFolder(), "spec", "Raft.tla"), "utf8");
  const before = text.slice(0, text.indexOf(`  /\\ ${guard}`));
  return `spec/Raft.tla:${before.split("\n").length}`;
}

test("each result of a rule is counted as often as the rule was evaluated", () => {
  const trace = record({ seed: 1, events: 300, timeouts: 60 });
  const counts = emptyRuleCounts(rules);
  checkLoadedTrace(trace, { rules: counts });
  const requests = trace.events.filter(({ action }) => action === "HandleRequestVoteRequest");
  const granting = requests.filter(({ sent }) => {
    return sent?.some((message) => "voteGranted" in message && message.voteGranted);
  });
  const free = counts.VoteIsFree;
  const upToDate = counts.LogIsUpToDate;
  expect(free?.granted).toBeGreaterThanOrEqual(granting.length);
  expect(upToDate?.granted).toBeGreaterThanOrEqual(granting.length);
  expect((upToDate?.granted ?? 0) + (upToDate?.refused ?? 0)).toBeLessThanOrEqual(requests.length);
  expect(counts.TakesCommands).toEqual({
    granted: trace.events.filter(({ action }) => action === "ClientRequest").length,
    refused: 0,
  });
});

interface WrongStep {
  readonly trace: TraceToCheck;
  readonly divergence: Divergence;
}

/** Some first wrong steps of servers that forget the rule, in random executions. */
async function divergencesWithout(rule: string): Promise<readonly WrongStep[]> {
  const forgetful = forgetRule(rule);
  if (forgetful === null) throw new Error(`the simulator cannot forget ${rule}`);
  const found: WrongStep[] = [];
  const limit = REDUNDANT_RULES.includes(rule) ? SEEDS_FOR_A_FEW : MOST_SEEDS;
  for (let seed = 1; seed <= limit; seed++) {
    if (found.length >= (seed > SEEDS_FOR_A_FEW ? 1 : ENOUGH)) break;
    const [trace] = recorded(seed, rule, forgetful);
    if (trace === undefined) continue;
    const [verdict] = await engine.check([trace]);
    const divergence = verdict?.divergence ?? null;
    if (divergence !== null) found.push({ trace, divergence });
  }
  return found;
}

/** Returns nothing if the core itself rejects an impossible step. */
function recorded(seed: number, rule: string, forgetful: Rules): readonly TraceToCheck[] {
  try {
    return [record({ seed, events: 300, timeouts: 60, rules: forgetful, ...workloadOf(rule) })];
  } catch (error) {
    if (error instanceof ActionNotEnabled) return [];
    throw error;
  }
}
