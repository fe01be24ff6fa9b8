/** Compares the verdicts on the layouts of one run with the verdict on its one file. */

import type { CheckReport } from "../../../src/check.ts";
import { breaksNoRule, checkTraces } from "../assuming.ts";
import type { Line, Random } from "../damage/correct-runs.ts";
import { filesOf, verdictOf } from "../handlers/lines.ts";
import { concatenated, reordered, withIdleLines } from "./layouts.ts";

const OPTIONS = { engine: "compiled" } as const;

const summaryOf = (report: CheckReport) =>
  `${breaksNoRule(report) ? "passes" : "fails"}, ${report.basis.undecided ?? 0} not decided`;

export class LayoutTrial {
  /** How many runs had each pair of verdicts: in one file, and in separate files. */
  readonly counts: Record<string, number> = {};
  readonly faults: string[] = [];

  async add(name: string, lines: readonly Line[], idleLines: number, random: Random) {
    const one = await checkTraces({ lines }, OPTIONS);
    const files = await checkTraces(filesOf(lines), OPTIONS);
    const idle = withIdleLines(lines, idleLines, random);
    const fault = (layout: string, report: CheckReport) =>
      this.faults.push(
        `${name}, ${layout}: ${verdictOf(report)} (${summaryOf(report)}); one file: ${verdictOf(one)}`,
      );
    const others = {
      files,
      reordered: await checkTraces({ lines: reordered(lines, random) }, OPTIONS),
      concatenated: await checkTraces({ lines: concatenated(lines) }, OPTIONS),
    };
    for (const [layout, other] of Object.entries(others)) {
      // Of two verdicts that differ, the pass must count a request, and have no certificate.
      const pass = breaksNoRule(one) ? one : other;
      const isSilent =
        breaksNoRule(one) !== breaksNoRule(other) && (pass.certified || !pass.basis.undecided);
      const isAccusation = breaksNoRule(one) && !breaksNoRule(other) && layout !== "reordered";
      if (isSilent || isAccusation) fault(layout, other);
    }
    const oneIdle = await checkTraces({ lines: idle }, OPTIONS);
    if (breaksNoRule(oneIdle) !== breaksNoRule(one)) fault("one file with idle lines", oneIdle);
    const filesIdle = await checkTraces(filesOf(idle).reverse(), OPTIONS);
    if (summaryOf(filesIdle) !== summaryOf(files)) fault("files with idle lines", filesIdle);
    const wordOf = (report: CheckReport) =>
      breaksNoRule(report) ? (report.basis.undecided ? "not decided" : "passes") : "fails";
    const pair = `${wordOf(one)}, ${wordOf(files)}`;
    this.counts[pair] = (this.counts[pair] ?? 0) + 1;
  }
}
