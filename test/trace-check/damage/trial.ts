/** Gives the checker damaged copies of correct runs, and compares its verdicts with the oracle. */

import { deepEqual, equal } from "node:assert/strict";
import { HandlerChecker } from "../../../src/check.ts";
import { TraceFormatError } from "../../../src/trace/error.ts";
import { allowableRules } from "../../../trace-check/search/calls/allowable.ts";
import { breaksNoRule, checkTraces } from "../assuming.ts";
import { filesOf } from "../handlers/lines.ts";
import { correctRun, type Line, randomFrom } from "./correct-runs.ts";
import { damaged } from "./damage.ts";
import { harmsIn } from "./oracle.ts";

type Verdict = "passes" | "passes with allowed rules" | "fails" | "malformed";

/** Throws every error except that for a malformed trace. */
function checked([header, ...calls]: readonly Line[], allow: readonly string[]): Verdict {
  try {
    const checker = new HandlerChecker(header, { allow, simulated: true });
    for (const call of calls) checker.take(call);
    checker.end();
    if (checker.explain() !== null) return "fails";
    return checker.allowed.some(({ count }) => count > 0) ? "passes with allowed rules" : "passes";
  } catch (error) {
    if (error instanceof TraceFormatError) return "malformed";
    throw error;
  }
}

/** What is wrong with the checker on a damaged trace, or its verdict with every rule allowed. */
async function tried(lines: readonly Line[], copy: number, harms: readonly string[]) {
  const allow = allowableRules();
  // A trace that passes without allowed rules also passes with them. One copy in five checks that.
  const verdict = checked(lines, allow);
  if (harms.length > 0 && verdict.startsWith("passes")) throw new Error(`${verdict}: ${harms}`);
  if (copy % 5 === 1) equal(checked(lines, []) === "passes", verdict === "passes");
  if (copy % 10 !== 0) return verdict;
  // Reading costs more than checking, so only every tenth copy is read from one file or several.
  const isOneFile = copy % 20 === 0;
  const report = await checkTraces(isOneFile ? { lines } : filesOf(lines), {
    allow,
  });
  const { malformed } = report;
  const passed = breaksNoRule(report);
  deepEqual(
    malformed.filter(({ isInternal }) => isInternal),
    [],
  );
  // The oracle has the order in time, and several files do not.
  const visible = harms.filter((harm) => isOneFile || !/read|acknowledged|rejected/.test(harm));
  if (passed && visible.length > 0)
    throw new Error(`passes in ${isOneFile ? "a file" : "files"}: ${visible}`);
  return verdict;
}

export class Trial {
  /** How many traces there were: in all, by each kind of harm, and by their verdict. */
  readonly counts: Record<string, number> = {};
  /** Where the checker was wrong, or broke. */
  readonly faults: string[] = [];

  /** Tries the correct run of a seed, and damaged copies of it. */
  async add(seed: number, copies: number): Promise<void> {
    const correct = correctRun(seed);
    const passed = breaksNoRule(await checkTraces(filesOf(correct)));
    if (!passed || checked(correct, []) !== "passes" || harmsIn(correct).length > 0)
      this.faults.push(`seed ${seed}: the correct run is rejected`);
    for (let copy = 0; copy < copies; copy++) {
      const lines = damaged(correct, randomFrom(1000 * seed + copy));
      const harms = harmsIn(lines);
      for (const name of ["traces", ...harms, ...(harms.length > 0 ? ["harmful"] : [])])
        this.#count(name);
      try {
        this.#count(await tried(lines, copy, harms));
      } catch (error) {
        this.faults.push(`seed ${seed}, copy ${copy}: ${error}`);
      }
    }
  }

  #count(name: string): void {
    this.counts[name] = (this.counts[name] ?? 0) + 1;
  }
}
