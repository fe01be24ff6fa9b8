/** Replays of given moves, for the tests of this folder. */
import { expect } from "vitest";
import { type AdapterAnswer, type FuzzReport, fuzzRaft } from "../../../src/check.ts";
import type { Counterexample } from "../../../src/fuzz/targets/adapter/counterexample/counterexample.ts";
import type { Request } from "./small-raft.ts";

export type Raft = (request: Request) => AdapterAnswer;

export function play(raft: Raft, moves: readonly string[], heals = false, dials = {}) {
  const file = {
    format: "lockstep-schedule",
    version: 1,
    forgotten: null,
    adapter: { seed: 1, heals, ...(heals && { staysDown: true }) },
    dials: { crashEvery: 1, handoverEvery: 1, ...dials },
    moves,
  };
  return fuzzRaft(raft, { replay: JSON.stringify(file) });
}

export async function failureOf(...run: Parameters<typeof play>) {
  const error = await play(...run).then(
    () => expect.fail("It has passed."),
    (thrown: Error) => thrown,
  );
  return {
    text: error.message,
    counterexample: (error.cause as FuzzReport).failures[0] as Counterexample,
  };
}
