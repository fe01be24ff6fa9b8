/** Replays for the Raft of asking-raft.ts. */
import { type FuzzRaftOptions, type FuzzReport, fuzzRaft } from "../../../src/check.ts";
import type { AskingRaft } from "./asking-raft.ts";

interface Replay {
  /** With semicolons between them. */
  readonly moves?: string;
  /** The fields of a schedule that ends with a phase without faults. */
  readonly phase?: object;
  readonly dials?: object;
  readonly allow?: readonly string[];
}

/** The report, whether the run passes or fails. */
export async function report(raft: AskingRaft, options: FuzzRaftOptions): Promise<FuzzReport> {
  try {
    return await fuzzRaft(raft, { onFailure() {}, ...options });
  } catch (error) {
    if (error instanceof Error && error.cause) return error.cause as FuzzReport;
    throw error;
  }
}

export function play(raft: AskingRaft, { moves, phase, dials, allow = [] }: Replay) {
  const schedule = {
    format: "lockstep-schedule",
    version: 1,
    forgotten: null,
    adapter: { seed: 1, heals: phase !== undefined, staysDown: true, ...phase },
    dials: { crashEvery: 1, ...dials },
    moves: moves?.split(/;\s+/) ?? [],
  };
  return report(raft, { replay: JSON.stringify(schedule), allow });
}

/** The narrow name of the failure; null for a pass. */
export async function nameFailure(raft: AskingRaft, replay: Replay): Promise<string | null> {
  const [failure] = (await play(raft, replay)).failures;
  return failure ? (failure.narrowName ?? failure.property) : null;
}

export const trip = (from: string, to: string, kind: string) =>
  `deliver ${from} to ${to} ${kind}Request; deliver ${to} to ${from} ${kind}Response`;

/** s1 leads term 1, and has committed its first entry with s2. */
export const ELECTED = `timeout s1; ${trip("s1", "s2", "PreVote")}; ${trip("s1", "s2", "RequestVote")};
  tick s1; ${trip("s1", "s2", "AppendEntries")}`;
