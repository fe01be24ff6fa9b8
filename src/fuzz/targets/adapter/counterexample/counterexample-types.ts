/**
 * What a counterexample of another Raft has. It is a failed run, described for its reader. For
 * example, s2 votes for s1, restarts, and has no vote. The counterexample has these moves with
 * their results, the broken rule, and the texts of a schedule and a trace that repeat it.
 */
import type { Explanation, WrongValue } from "../../../../../trace-check/index.ts";
import type { MoveText } from "./counterexample-moves.ts";
import type { Drawing } from "./counterexample-recording.ts";

/** One move of a counterexample. */
export interface CounterexampleMove extends MoveText {
  /** Its position in the run, from 1. */
  readonly number: number;
  /** For a delivery: the number of the move that sent the message; 0 for the first start. */
  readonly sentIn?: number;
  /** In a counterexample with harm: whether it breaks the rule, or shows the harm. */
  readonly mark?: string;
}

/** One server at one moment. */
export interface ServerPicture {
  readonly text: string;
  readonly acts: boolean;
  readonly commitIndex: number;
  readonly log: readonly {
    readonly index: number;
    readonly term: number;
    readonly command: string;
  }[];
}

/** What the invariant check has found after the broken rule. */
export interface Harm {
  readonly property: string;
  readonly explanation: string;
  /** The numbers of the move that breaks the rule, and of the move that shows the harm. */
  readonly causeMove: number;
  readonly move: number;
  /** Other rules that are broken up to the harm. Null if the moves in between cannot be checked. */
  readonly alsoBroken?: readonly string[] | null;
  /** The text of a file for `--replay`. The counterexample has the same text. */
  readonly schedule: string;
}

/** A failure, with all that is needed to understand and repeat it. */
export interface Counterexample {
  readonly seed: number;
  readonly servers: number;
  readonly property: string;
  /**
   * The wrong part of a state, if the explanation is about one.
   *
   * @internal
   */
  readonly wrongValue?: WrongValue;
  readonly explanation: string;
  /** A name for `allow` that takes fewer failures than `property`, if there is one, such as `VoteIsFree@RequestVoteRequest`. */
  readonly narrowName?: string;
  /** How to correct a failure that the lab has found. */
  readonly advice?: string;
  /** The first voters, if the adapter can change its members. */
  readonly voters: readonly string[] | null;
  /** What the seed has chosen, as the adapter reports it; null if it reports nothing. */
  readonly settings: unknown;
  /** Null if none is known. */
  readonly harm: Harm | null;
  /** If no harm is known: how many moves its search has made. With 0, none was made. */
  readonly movesWithoutHarm?: number;
  /** The work that a time limit has ended; absent if there is none. */
  readonly cutShort?: readonly ("shrinking" | "harm")[];
  readonly moves: readonly CounterexampleMove[];
  /** For a lack of progress: what happened after the faults ended, and each server's last state. */
  readonly ending: {
    /** The moves that lead into the loop, and then one round of it. */
    readonly moves: readonly CounterexampleMove[];
    /** How many of `moves` come before the loop. */
    readonly loopStart: number;
    /** False if the failure is one event, and nothing repeats. */
    readonly hasLoop: boolean;
    /** The one fault that goes on in these moves, as a sentence. Absent if there is none. */
    readonly fault?: string;
    /** How many moves before the loop, and of its round, are only in the trace. */
    readonly leftOut: { readonly leadIn: number; readonly round: number };
    readonly states: readonly string[];
  } | null;
  /** What goes wrong again and again in the last moves; null if nothing stands out. */
  readonly diagnosis: string | null;
  /** The checker's explanation, if the specification forbids the last move. */
  readonly firstWrongStep: Explanation | null;
  /** All servers after each move, those of the ending included. */
  readonly pictures: readonly (readonly ServerPicture[])[];
  /** The same for the explorer, with every move up to the last one that is shown. */
  readonly drawing: Drawing;
  readonly warning: string | null;
  /** The text of a file for `--replay`. */
  readonly schedule: string;
  /** The text of a file for `lockstep check`. */
  readonly trace: string;
}
