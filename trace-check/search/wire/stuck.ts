import type { UncertifiedCause } from "../../verdict/uncertified.ts";
import type { Entry } from "./log-tree.ts";

/** The search cannot explain a line. It is not an Error: a stack trace would only cost time. */
export class Stuck {
  /** The position of the line. */
  readonly position: number;
  readonly reason: string;
  readonly cause: UncertifiedCause;
  /** An entry that the server must give up here, although it has promised to keep it. */
  readonly promised: Entry | undefined;

  constructor(
    position: number,
    reason: string,
    cause: UncertifiedCause = "unexplainedLine",
    promised?: Entry,
  ) {
    this.position = position;
    this.reason = reason;
    this.cause = cause;
    this.promised = promised;
  }

  /** At a receipt whose send is not logged. */
  static withoutSend(position: number): Stuck {
    return new Stuck(position, "no earlier line sends this message", "unloggedSend");
  }

  /** At a guard of the specification. */
  static atGuard(position: number, action: string, guard: string, promised?: Entry): Stuck {
    const reason = `the spec does not enable ${action}: ${guard} is false`;
    return new Stuck(position, reason, nameCause(action, guard), promised);
  }
}

function nameCause(action: string, guard: string): UncertifiedCause {
  if (guard === "MayApply" || guard.endsWith("IsCommitted")) return "unexplainedCommit";
  return action === "Lead" || action.endsWith("Vote") ? "unexplainedElection" : "unexplainedLine";
}
