import { expect, test, vi } from "vitest";
import { faultFreeParameters } from "../../../src/fuzz/moves/parameters.ts";

/** Loads the fuzzer anew, with more records in its table. */
async function loadWith(records: object) {
  vi.resetModules();
  const { MOVE_KINDS, MOVE_TYPES } = await import("../../../src/fuzz/moves/kinds.ts");
  Object.assign(MOVE_KINDS, records);
  Object.assign(MOVE_TYPES, Object.keys(MOVE_KINDS));

  const { coreRunner } = await import("../../../src/fuzz/targets/core/core-runner.ts");
  const runner = coreRunner({ seed: 0, checkEvery: 1, keepsEvents: false, isGuiding: true });
  const start = { parameters: faultFreeParameters, forgotten: null, moves: [] };
  const { moves } = await runner({ seed: 1, choices: 1, start, newMoves: 200 });
  return { MOVE_KINDS, moves, ...(await import("../../../src/fuzz/moves/move.ts")) };
}

test("a new record is parsed and renamed, and changes no run of a target that lacks it", async () => {
  const before = await loadWith({});
  const { fields } = before.MOVE_KINDS.handover;
  const { moves, parseMove, formatMove, renameServers } = await loadWith({
    poke: { fields, only: "adapter", weight: 5 },
  });
  expect(moves.length).toBeGreaterThan(100);
  expect(moves).toEqual(before.moves);

  expect(parseMove("poke s1 to s3")).toBeNull();
  const move = parseMove("poke s1 to s3", { hasOwnTypes: true }) ?? expect.fail();
  expect(formatMove(renameServers(move, [2, 0]) ?? move)).toBe("poke s2 to s1");
  expect(renameServers(move, [0, 1])).toBeNull();
});
