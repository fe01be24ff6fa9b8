/** What a symbolic execution keeps. machine.ts changes it. */
import type { ts } from "ts-morph";
import type { State } from "../prover/states.ts";
import type { Term } from "./logic.ts";
import type { Loop, Ref, Value } from "./values.ts";

/** That `goal` follows from `given`. */
export interface Obligation {
  /** What it claims: a name of `Code.tla`, or words. */
  readonly name: string;
  /** The file and the line. */
  readonly place: string;
  /** It claims that unsupported code is never reached. `prove Code --json` prints this name. */
  readonly isRefusal: boolean;
  readonly given: readonly Term[];
  readonly goal: Term;
  /** Parts of the goal. If it is lost, the first part that is lost too gives it a better name. */
  readonly listParts?: (() => { name: string; goal: Term }[]) | undefined;
}

/** The sets of servers in a configuration, and whether it has `left`. */
export type Members = Readonly<
  Record<"voters" | "newVoters" | "learners" | "hasLeft" | "left", Term>
>;

/** What the commands of configurations mean. `Code.tla` defines it. */
export interface Commands {
  hasMembers(command: Term): Term;
  membersIn(command: Term): Members;
  commandOf(members: Members): Term;
}

/** How a proof takes part in the execution. */
export interface Hooks {
  /** Absent where no code may use a command, as while the files are loaded. */
  readonly commands?: Commands;
  /** Runs a function of the source. `inline` runs its body. */
  call?: (
    node: ts.FunctionLikeDeclaration,
    args: readonly Value[],
    self: Value,
    inline: () => Value,
  ) => Value;
  /** Is called before a change, and may report it as unsupported. */
  write?: ((ref: Ref) => void) | undefined;
  /** Gets the arguments of each call of the server's observer. Only an action may call it. */
  observe?: (args: readonly Value[]) => void;
  /** What ReadRequest returns. No other function makes a read. */
  newReads?: readonly Value[];
  /** It is the execution of a `@step`. */
  takesSteps?: boolean;
  /** A contract is being evaluated. */
  isContract?: boolean;
  /** `old` and `result` are copies in one proof and not in another, so their identity means nothing. */
  hidesIdentity?: boolean;
  /** The class of the error that the function may throw. By default ActionNotEnabled. */
  notEnabledError?: string;
}

/** A point that an execution gets to. */
export interface Mark {
  /** A call of an action or a step function, a loop, the end of its turn, or an end of the function. */
  readonly kind: "call" | "loop" | "turn" | "returns" | "notEnabled";
  /** The name of the function that is called, or the place of the loop. */
  readonly name?: string;
  readonly paths: Term;
  /** How many facts have been assumed before it. */
  readonly given: number;
  /** The arguments of the call, or else the server, as they are there. */
  readonly args: readonly Value[];
  readonly result?: Value;
  /** The unknowns that stand for the server and for the spec's state afterwards. */
  readonly after?: { readonly server: Value; readonly state: State };
}

/** On these paths, a condition of the source has this value. */
export interface Taken {
  readonly node: ts.Node;
  readonly side: boolean;
  readonly paths: Term;
}

export interface Run {
  /** The path condition: on which paths the present statement is reached. */
  paths: Term;
  /** The file and the line of the present statement. */
  place: string;
  /**
   * What has been assumed so far. An obligation may use only what was assumed before it. It keeps
   * this very array, so replace the array and never push to it.
   */
  given: readonly Term[];
  obligations: Obligation[];
  /** The paths that throw ActionNotEnabled, or the error of `hooks.notEnabledError`. */
  notEnabled: Term;
  /**
   * The paths that have ended for good. They throw, end a turn of an induction, belong to another
   * execution, or must be proved unreachable.
   */
  ended: Term;
  /** Those among them that end a turn of an induction. The real loop goes on from there. */
  inTurns: Term;
  /**
   * How many calls of `exit` have taken paths away that `rejoin` has not put back. While it stays
   * the same, `branch` and `rejoin` know that no path has left.
   */
  exits: number;
  /**
   * The loop, or the callback, that is running for all its turns at once. Null if there is none. A
   * loop with an `@invariant` does not set it, and neither does one that is unrolled.
   */
  loop: Loop | null;
  /** A counter that gives each unknown a new name. */
  unknowns: number;
  /** What has a smaller serial was made before the last step. */
  serialOfStep: number;
  /** Each time that a branch is taken: see branches.ts. */
  taken: Taken[];
  /** Only tests read it. They compare it with real runs. */
  trail: Mark[];
  /** The functions of the source whose bodies have run. */
  called: Set<ts.Node>;
  hooks: Hooks;
}
