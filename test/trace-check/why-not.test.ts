/**
 * For any damage to an event, the explanation gives a reason, and says nothing false. Each claim is
 * verified with the checker itself.
 */
import { describe, expect, test } from "vitest";
import {
  lineOfEvent,
  parseTrace,
  type Trace,
  type TraceEvent,
  TraceFormatError,
  traceText,
} from "../../src/trace/index.ts";
import { explain } from "../../trace-check/browser.ts";
import {
  type Divergence,
  type Explanation,
  readWords,
  type TraceToCheck,
} from "../../trace-check/index.ts";
import { renameAction } from "../../trace-check/report/explain/as-action.ts";
import { explanationText } from "../../trace-check/report/formats/failure-text.ts";
import { checkLoadedTrace } from "../../trace-check/search/steps/watch.ts";
import { chooseCount } from "../sample.ts";
import { recordRandomExecution } from "../trace/recorded-cluster.ts";
import { workedExamples } from "../trace/worked-examples.ts";
import { mutationsOf } from "./mutations/mutate.ts";
import { sample } from "./mutations/sample.ts";

/** `LOCKSTEP_MUTATIONS=20000 npx vitest run test/trace-check/why-not.test.ts` checks more. */
const MOST_MUTATIONS = Number(
  process.env.LOCKSTEP_MUTATIONS ?? chooseCount({ daily: 250, long: 500, soak: 3000 }),
);

const words = readWords();

function bases(): readonly Trace[] {
  const worked = [...workedExamples()].filter(([name]) => !name.includes("/"));
  const random = [1, 11].map((seed) => {
    const { header, events } = recordRandomExecution(seed, 60, ["s1", "s2", "s3"], seed > 10);
    return parseTrace(traceText(header, events), `seed ${seed}`);
  });
  return [...worked.map(([name, content]) => parseTrace(content, name)), ...random];
}

/** Returns nothing if the damaged trace is malformed. */
function read(base: Trace, events: readonly unknown[]): readonly TraceToCheck[] {
  try {
    const lines = [base.header, ...events].map((line) => JSON.stringify(line));
    const trace = parseTrace(lines.join("\n"), base.file);
    return [{ name: base.file, header: trace.header, events: trace.events }];
  } catch (error) {
    if (error instanceof TraceFormatError) return [];
    throw error;
  }
}

/** Damage to one event, once and twice. */
function damagedTraces(): readonly TraceToCheck[] {
  const all = bases().flatMap((base) =>
    mutationsOf(base.header, base.events).map((mutation) => ({ base, mutation })),
  );
  return sample(all, MOST_MUTATIONS).flatMap(({ base, mutation }, number) => {
    const { events, position, kind } = mutation;
    const once = read(base, events);
    const [trace] = once;
    const event = trace?.events[position];
    if (kind !== "change" || event === undefined) return once;
    const again = mutationsOf(base.header, [event]).filter((each) => each.kind === "change");
    const second = again[(number * 31) % again.length]?.events[0];
    return [...once, ...read(base, events.with(position, second))];
  });
}

interface Reported {
  readonly trace: TraceToCheck;
  readonly divergence: Divergence;
  readonly event: TraceEvent;
  readonly explanation: Explanation;
}

function reportedFor(trace: TraceToCheck): readonly Reported[] {
  const { divergence } = checkLoadedTrace(trace);
  const event = divergence === null ? undefined : trace.events[divergence.event];
  if (divergence === null || event === undefined) return [];
  const locationOf = (position: number) => ({ file: trace.name, line: lineOfEvent(position) });
  const explanation = explain({ trace, locationOf }, divergence, words);
  return [{ trace, divergence, event, explanation }];
}

describe("damage to an event", () => {
  const reported = damagedTraces().flatMap(reportedFor);

  test("always has a why-not, in whole sentences", () => {
    expect(reported.length).toBeGreaterThan(MOST_MUTATIONS / 2);
    for (const { explanation } of reported) {
      expect(explanation.because, explanation.event).not.toEqual([]);
      expect(explanationText(explanation)).not.toMatch(/undefined|NaN|\[object/);
      for (const { meaning, facts } of explanation.because) {
        if (meaning === undefined) expect(facts).toMatch(/^(The|Of|At) .*\.$/);
      }
    }
  });

  test("lists exactly the differing variables if no rule explains it", () => {
    const several = reported.filter(
      ({ divergence, explanation }) =>
        divergence.kind === "mismatch" && explanation.looksLike.length === 0,
    );
    expect(several.length).toBeGreaterThan(20);
    for (const { divergence, explanation } of several) {
      const variables = explanation.because.filter(({ meaning }) => meaning === undefined);
      const names = new Set(variables.map(({ name }) => name));
      expect([...names].sort()).toEqual(divergence.findings.map(({ name }) => name).sort());
    }
  });

  test("has only the reported differences from a spec without those rules", () => {
    const held = reported.filter(({ divergence, explanation, trace }) => {
      const { comesNearest } = explanation;
      for (const { rules, left } of comesNearest) {
        const verdict = checkLoadedTrace(trace, { forgotten: rules }).divergence;
        const isThere = verdict?.event === divergence.event && verdict.kind !== "violated";
        const found = isThere ? verdict.findings.map(({ name }) => name) : [];
        // The operator that names the guards may still use a removed rule in its original form.
        const names = found.filter((name) => !rules.includes(name));
        // A spec without these rules may diverge earlier. Then it says nothing about this event.
        if (verdict !== null && verdict.event < divergence.event) continue;
        // After a false guard, there may be more differences.
        expect(left).toEqual(expect.arrayContaining(names));
        if (verdict?.kind === "mismatch") expect(new Set(left)).toEqual(new Set(names));
        expect(left.length === 0).toBe(names.length === 0);
      }
      return comesNearest.length > 0;
    });
    expect(held.length).toBeGreaterThan(0);
  });

  test("is a step of the action that the explanation suggests", () => {
    const renamed = reported.flatMap(({ trace, divergence, event, explanation }) =>
      explanation.nearActions
        .filter(({ because }) => because.length === 0)
        .map(({ action }) => {
          const other = renameAction(event, action, explanation.received ?? undefined);
          const events = trace.events.with(divergence.event, other?.event ?? event);
          const found = checkLoadedTrace({ ...trace, events }).divergence;
          return { is: found?.kind, isLater: (found?.event ?? Infinity) > divergence.event };
        }),
    );
    expect(renamed.length).toBeGreaterThan(3);
    expect(renamed.filter(({ is, isLater }) => !isLater && is !== "violated")).toEqual([]);
  });
});
