/** The first pass over a file must find a key in each spelling that the reader of calls accepts. */
import { expect, test } from "vitest";
import { committed, LOG, reportOn, verdictOf } from "./lines.ts";

test.each(["group", "Group", "GROUP"])("%s keeps the calls of two groups apart", async (key) => {
  const inGroup = (group: number) => committed.map((call) => ({ ...call, [key]: group }));
  expect(verdictOf(await reportOn([...inGroup(1), ...inGroup(2)]))).toBe("passes");
  expect(verdictOf(await reportOn([...inGroup(1), ...inGroup(1)]))).not.toBe("passes");
});

test.each(["initial", "Initial", "INITIAL"])("%s counts before an earlier call", async (key) => {
  const state = { currentTerm: 1, log: LOG };
  const callsWith = (log: readonly object[]) => [
    { server: "n1", [key]: true, state },
    { server: "n1", sent: [], state: { ...state, currentTerm: 2 } },
    { server: "n2", [key]: true, state },
    { server: "n2", state: { ...state, log } },
  ];
  expect(verdictOf(await reportOn(callsWith(LOG)))).toBe("passes");
  expect(verdictOf(await reportOn(callsWith([{ term: 1, command: "other" }])))).not.toBe("passes");
});
