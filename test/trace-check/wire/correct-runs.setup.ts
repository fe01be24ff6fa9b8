import { expect } from "vitest";
import { checkTraces } from "../assuming.ts";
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
    expect.soft(assumed, name).not.toContain("voteForRival");
    if (assumed.includes("rejectedAfterAck")) {
      count("rejectedAfterAck");
      expect.soft(await rejectsFittingRequest(name, calls), name).toBe(true);
    }
    if (report.basis.servers.length >= 5) count("ofFive");
    for (const [action, times] of Object.entries(report.coverage)) if (times > 0) count(action);
  }
  return counts;
}

/**
 * Whether the logged states show a rejection of a request that fits the log. A follower of raft-rs
 * does that while it waits for a snapshot that it has asked for.
 */
async function rejectsFittingRequest(name: string, lines: readonly Line[]): Promise<boolean> {
  const { differences } = await checkTraces({ name, lines });
  return differences.some(({ kind }) => kind === "NeedlessRefusal");
}
