/** Reads what the kernel needs of a line `chaos`. The rules check its form, and all its other kinds. */

import { isObject } from "./json.ts";
import type { Voters } from "./read-entry.ts";
import type { Reader } from "./reader.ts";

/** A chaos test asks a server to add or to remove a voter. */
export interface PlannedChange {
  readonly id: string;
  readonly member: number;
  readonly isAdded: boolean;
}

/** Undefined for any other line, and for a member that is no server of the trace. */
export function readPlannedChange(chaos: unknown, reader: Reader): PlannedChange | undefined {
  if (!isObject(chaos) || typeof chaos.id !== "string") return undefined;
  const member = reader.servers.get((chaos.add ?? chaos.remove) as string);
  return member ? { id: chaos.id, member, isAdded: chaos.add !== undefined } : undefined;
}

/** The id of the request that this line reports as rejected, if it does. */
export function readRejectedId(chaos: unknown): unknown {
  return isObject(chaos) ? chaos.refused : undefined;
}

/** The first set of voters after this change, in ascending order. Undefined if it changes nothing. */
export function votersAfter({ voters }: Voters, { member, isAdded }: PlannedChange) {
  if (voters.includes(member) === isAdded) return undefined;
  return isAdded ? [...voters, member].sort((a, b) => a - b) : voters.filter((it) => it !== member);
}
