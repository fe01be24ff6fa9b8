/** A sole voter sends no message. In a chaos test, its commands and its clients are the evidence. */
import { expect, test } from "vitest";
import { checkTraces } from "../../../src/check.ts";
import { change, EMPTY, entry, Script } from "./script.ts";

/** n1 serves two commands, restarts, applies these, and answers a read with that state. */
function serve(again: readonly string[], state = again, voters = ["n1"]): Script {
  const run = new Script("123", { voters, votersChange: true });
  const tell = (chaos: object) => run.lines.push({ server: "n1", chaos });
  for (const [at, command] of ["c1", "c2"].entries()) {
    tell({ propose: command });
    run.apply(1, at + 1, command);
    tell({ answered: command });
  }
  run.restart(1);
  for (const [at, command] of again.entries()) run.apply(1, at + 1, command);
  tell({ read: "r1" });
  tell({ answered: "r1", state });
  return run;
}

const BOTH = ["c1", "c2"];
const withoutClients = ({ lines }: Script) => ({ lines: lines.filter((it) => !it.chaos) });

test.for([
  ["it keeps its commands", serve(BOTH), "PASSED", undefined],
  ["it applies another command", serve(["c1", "c3"], BOTH), "FAILED", "OneEntryPerIndex"],
  ["its read is stale", serve(["c1"]), "FAILED", "ReadIsFresh"],
  ["another server applies too", serve(BOTH).apply(2, 1, "c1"), "FAILED", "MayApply"],
  ["it is one of three voters", serve(BOTH, BOTH, ["n1", "n2", "n3"]), "NO VERDICT", "invalidLine"],
  ["it has no clients", withoutClients(serve(BOTH)), "NOTHING TO CHECK", undefined],
] as const)("a sole voter restarts, and %s", async ([, { lines }, verdict, name]) => {
  const [row] = (await checkTraces({ lines })).rows;
  expect(row?.verdict, JSON.stringify(row)).toBe(verdict);
  if (verdict === "FAILED") expect(row?.causes[0]?.name).toBe(name);
});

/** n1 removes itself, and n2 rejects its entry 4. n2 then leads alone, and applies its own entry 4. */
function takeOver(): Script {
  const entries = [entry(1, "a"), change(1, "2")];
  const run = new Script("12", { votersChange: true }).elect(1, "2", 1);
  run.copy(1, "2", 1, EMPTY, entries.slice(0, 1));
  run.reject(run.receive(run.append(1, 2, 1, [3, 1], [entry(1, "lost")], 1)));
  run.copy(1, "2", 1, [1, 1], [...entries.slice(1), entry(1, "b")], 1);
  for (const [at, command] of ["a", "change", "b", "own"].entries()) run.apply(2, at + 1, command);
  return run;
}

/** The same, but entry 4 never arrives, and n1 leads a second term with it. */
function takeOverSent(own: string): Script {
  const entries = [entry(1, "a"), change(1, "2"), entry(1, "b")];
  const run = new Script("12", { votersChange: true }).elect(1, "2", 1);
  run.copy(1, "2", 1, EMPTY, entries.slice(0, 1)).copy(1, "2", 1, [1, 1], entries.slice(1), 1);
  run.append(1, 2, 1, [3, 1], [entry(1, "lost")], 1);
  run.elect(1, "2", 2, [4, 1]).append(1, 2, 2, [4, 1], [entry(2)], 1);
  for (const [at, command] of ["a", "change", own, "x"].entries()) run.apply(2, at + 1, command);
  return run;
}

test.for([
  ["never sends again", takeOver(), true],
  ["then sends", takeOver().apply(2, 5, "next").commit(2, 2, [5, 2]), true],
  ["replaces an entry that a later leader has", takeOverSent("b"), true],
  ["replaces an entry that it has acknowledged", takeOverSent("z"), false],
  ["applies another command after a restart", takeOver().restart(2).apply(2, 1, "z"), false],
] as const)("a follower becomes the sole voter, and %s", async ([, { lines }, isCertified]) => {
  const { certified, rows } = await checkTraces({ lines });
  expect(certified, JSON.stringify(rows)).toBe(isCertified);
});
