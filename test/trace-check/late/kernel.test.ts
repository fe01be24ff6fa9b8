/** A certificate may make up lines only where the trace allows it. */
import { expect, test } from "vitest";
import type { Certificate, Move } from "../../../trace-check/kernel/certificate.ts";
import { runAsync } from "../../../trace-check/read/files/work.ts";
import { mapSections } from "../../../trace-check/read/mapping/canonical.ts";
import { type Execution, findExecutions, verify } from "../../../trace-check/run/verify-files.ts";
import { WireCertifier } from "../../../trace-check/search/wire/certifier.ts";
import type { Line } from "../damage/correct-runs.ts";
import { numberLines } from "./cuts.ts";
import { running, withGap } from "./running.ts";

async function read(lines: readonly Line[]): Promise<Execution> {
  const content = Buffer.from(lines.map((line) => `${JSON.stringify(line)}\n`).join(""));
  return (await findExecutions([{ file: "run", content }]))[0] as Execution;
}

/** Certifies one trace, and gives the kernel's reason for another trace or a changed certificate. */
async function replay(
  lines: readonly Line[],
  other: readonly Line[],
  change: (it: Certificate) => Partial<Certificate> = () => ({}),
) {
  const certifier = new WireCertifier(await runAsync(mapSections((await read(lines)).sections)));
  const certificate = (await runAsync(certifier.certify({ hasGaps: true })))
    .certificate as Certificate;
  const verdict = await verify(await read(other), { ...certificate, ...change(certificate) });
  return verdict.isCertified ? "certified" : verdict.reason;
}

const LATE = running({ lateStart: true }).lines;

test("a past needs the user's word, and a start that satisfies IsStart", async () => {
  expect(await replay(LATE, LATE)).toBe("certified");
  expect(await replay(LATE, running().lines)).toContain("needs --late-start");
  expect(
    await replay(LATE, LATE, ({ start }) => ({ start: { ...start, firstTerm: 0 } })),
  ).toContain("IsStart");
});

test("a made-up line needs a gap, or must come before the first line", async () => {
  const append =
    (...more: Move[]) =>
    ({ moves }: Certificate) => ({ moves: [...moves, ...more] });
  expect(await replay(withGap(), withGap())).toBe("certified");
  expect(await replay(withGap(), numberLines(withGap()))).toContain("where none is lost");
  expect(await replay(LATE, LATE, append(["assume", 1, [], []], ["end"]))).toContain(
    "where none is lost",
  );
  const vote = { kind: "Vote", from: 2, to: 1, term: 7 };
  expect(await replay(LATE, LATE, append(["assume", 1, [], [vote]]))).toContain(
    "of another server",
  );
});

test("a leader's request is never taken for an idle old message", async () => {
  const unsent = LATE.map((line, at) =>
    at === 2 ? { ...line, received: { ...line.received, leaderCommit: 41 } } : line,
  );
  expect(await replay(LATE, unsent)).toBe("no earlier line sends this message");
});
