import { checkLinearizability } from "../../../history/linearizability.ts";
import type { Violation } from "../../../moves/violation.ts";
import type { World } from "../world.ts";
import { type AreLinked, membersUp } from "./liveness.ts";

/** The result of checking the whole history of an execution. */
export interface EndResult {
  readonly violation: Violation | null;
  /** Keys whose history was too large for the linearizability check. */
  readonly undecided: readonly string[];
}

/** Checks that the clients' history so far is linearizable. */
export function checkHistory(world: World): EndResult {
  const { fault, undecided } = checkLinearizability(world.clients.history);
  if (fault === null) return { violation: null, undecided };
  const { explanation } = fault;
  return { violation: { property: "Linearizability", explanation }, undecided };
}

/**
 * Call it after all servers have caught up. Their state machines must be equal, and each must have
 * every acknowledged command.
 */
export function checkServersAlike(world: World, areLinked: AreLinked): Violation | null {
  const up = membersUp(world, areLinked);
  for (const host of up) {
    const lost = world.execution.acknowledged.check(host.id, host.disk.log, host.executed);
    if (lost !== null) return lost;
  }
  const [first, ...others] = up;
  if (first === undefined) return null;
  const state = first.machine.describe();
  for (const other of others) {
    if (other.machine.describe() === state) continue;
    return {
      property: "StateMachinesEqual",
      explanation: `${first.id} and ${other.id} have applied the same and differ in their state`,
    };
  }
  return null;
}
