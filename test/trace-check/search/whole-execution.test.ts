/** The kernel finds the executions of a file by itself. A pass needs all lines that the rules have read. */

import { expect, test } from "vitest";
import { breaksNoRule, checkTraces } from "../assuming.ts";
import { wire } from "../kernel/run.ts";

const { header, lines: elected } = wire().elected();
/** The rules cannot accuse this line, and no step explains it. */
const UNEXPLAINED = {
  server: "n3",
  received: { type: "Ping", from: "n1", commit: 1, commitTerm: 1 },
};

async function certifiedOf(...lines: readonly unknown[]) {
  const text = lines.map((line) => (typeof line === "string" ? line : JSON.stringify(line)));
  const report = await checkTraces({ lines: text });
  const { traces, certifiedTraces } = report;
  expect(breaksNoRule(report)).toBe(true);
  return `${certifiedTraces} of ${traces}`;
}

test("the last line alone costs the certificate", async () => {
  expect(await certifiedOf(header, ...elected)).toBe("1 of 1");
  expect(await certifiedOf(header, ...elected, UNEXPLAINED)).toBe("0 of 1");
});

test("also behind a repeated header that names no execution", async () => {
  const unnamed = { ...header, execution: null };
  expect(await certifiedOf(unnamed, ...elected, unnamed, UNEXPLAINED)).toBe("0 of 1");
});

test("also behind a prefix with braces", async () => {
  expect(await certifiedOf(header, ...elected, `node{id=3}: ${JSON.stringify(UNEXPLAINED)}`)).toBe(
    "0 of 1",
  );
});

test("a header without lines does not get the certificate of another execution", async () => {
  const named = { ...header, execution: "e" };
  expect(await certifiedOf(named, header, ...elected, named, ...elected, UNEXPLAINED)).toBe(
    "1 of 2",
  );
});
