import { expect } from "vitest";
import { checkTraces } from "../../../src/check.ts";
import { type Line, randomFrom } from "../damage/correct-runs.ts";
import { verdictOf } from "../handlers/lines.ts";
import { asWire } from "./as-wire.ts";

/** @returns in how many runs each action occurs */
export async function expectToPass(
  runs: Iterable<readonly [name: string, calls: readonly Line[]]>,
) {
  const counts: Record<string, number> = { runs: 0, ofFive: 0 };
  const count = (name: string) => {
    counts[name] = (counts[name] ?? 0) + 1;
  };
  for (const [name, calls] of runs) {
    const lines = asWire(calls, randomFrom(calls.length));
    count("runs");
    // A single server sends nothing, and such a trace is invalid.
    if (!lines.some(({ sent }) => /^(RequestVote|AppendEntries)/.test(sent?.type))) {
      count("withoutMessages");
      continue;
    }
    const report = await checkTraces({ name, lines });
    const why = report.divergences[0]?.did ?? report.malformed[0]?.message;
    expect.soft(verdictOf(report), `${name}: ${why}`).toBe("passes");
    const assumed = report.assumptions?.map((it) => it.name) ?? [];
    for (const bug of ["rejectedAfterAck", "voteForRival"])
      expect.soft(assumed, name).not.toContain(bug);
    if (report.basis.servers.length >= 5) count("ofFive");
    for (const [action, times] of Object.entries(report.coverage)) if (times > 0) count(action);
  }
  return counts;
}
