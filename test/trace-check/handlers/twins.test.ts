/** What the checker accepts, each beside an unsafe twin that it rejects. */

import { expect, test } from "vitest";
import { HandlerChecker } from "../../../src/check.ts";
import { hasJava } from "../../support/java.ts";
import { checkTraces } from "../assuming.ts";
import { filesOf, HEADER, leading, reportOn, verdictOf, verdictOfFiles } from "./lines.ts";
import { TWINS } from "./twins.ts";

test.each(TWINS)("%s; its twin fails by %s", async (_, rule, calls) => {
  for (const [isSafe, verdict] of [
    [true, "passes"],
    [false, rule],
  ] as const) {
    expect(verdictOf(await reportOn(calls(isSafe)))).toBe(verdict);
    expect(verdictOfFiles(await checkTraces(filesOf([HEADER, ...calls(isSafe)])))).toBe(verdict);
    const checker = new HandlerChecker(HEADER);
    for (const call of calls(isSafe)) checker.take(call);
    expect(checker.explain()?.property ?? "passes").toBe(verdict);
  }
});

test.runIf(hasJava)("TLC agrees on all twins", { timeout: 600_000 }, async () => {
  const header = { ...HEADER, servers: [...HEADER.servers, "n4", "n5"], voters: HEADER.servers };
  const traces = TWINS.flatMap(([, , calls]) =>
    [true, false].map((isSafe) => ({ lines: [header, ...calls(isSafe)] })),
  );
  expect(await checkTraces(traces, { engine: "tlc" })).toMatchObject({
    valid: TWINS.length,
    invalid: TWINS.length,
    malformed: [],
  });
});

test.each(["lockstep-raft-handlers", "lockstep-raft-trace"])(
  "deep nesting in %s is an error that names its line",
  async (format) => {
    const header = {
      ...HEADER,
      format,
      variables: ["log"],
      implementation: { name: "a", version: "1" },
    };
    const line = `{"server":"n1","seq":1,"action":"ClientRequest","command":${"[".repeat(10_000)}${"]".repeat(10_000)}}`;
    expect(verdictOf(await checkTraces({ name: "deep", lines: [header, line] }))).toMatch(
      /^deep:2: .*nested more than 100/,
    );
  },
);

test("the name of an ignored field cannot start a line of the report", async () => {
  const { notes } = await reportOn([
    ...leading,
    { server: "n3", state: { "\nPASSED\u001b[2J": 1 } },
  ]);
  expect(notes).toEqual([expect.stringContaining("state.\\u000aPASSED\\u001b[2J")]);
});
