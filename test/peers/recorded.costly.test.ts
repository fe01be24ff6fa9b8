/** What a user sees who gives a recording of another Raft to `lockstep check`, with no option. */
import { join } from "node:path";
import { expect, test } from "vitest";
import { checkTraces } from "../../src/check.ts";
import { ROOT } from "../cli/program.ts";
import { readRows } from "../trace-check/table/rows.ts";

const RECORDINGS = readRows().filter(
  ({ trace, options }) => trace.startsWith("test/peers/recorded/") && !options.includes("--allow"),
);

const isCorrect = ({ truth }: { truth: string }) => truth === "safe";

test.for(RECORDINGS.filter((it) => !isCorrect(it)))(
  "the bug in $trace is red",
  async ({ trace }) => {
    const { accepted, rows } = await checkTraces(join(ROOT, trace));
    expect(accepted).toBe(false);
    expect(rows[0]?.verdict).toMatch(/FAILED|UNCERTIFIED/);
  },
);

test.for(RECORDINGS.filter(isCorrect))(
  "$trace is green, at the latest after its advice",
  async ({ trace, options }) => {
    const format = options.includes("etcd-raft") ? { from: "etcd-raft" as const } : {};
    const first = await checkTraces(join(ROOT, trace), format);
    const allow = first.uncertified.flatMap(({ next }) => /--allow (\w+)/.exec(next)?.[1] ?? []);
    const last = first.accepted
      ? first
      : await checkTraces(join(ROOT, trace), { ...format, allow });
    expect(last).toMatchObject({ accepted: true, certified: true });
  },
);
