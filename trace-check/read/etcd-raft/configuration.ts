/** The voters after a change, by the rules of etcd's raft. */

import type { TraceConfiguration } from "../../../src/trace/format.ts";
import { applyChanges, type EtcdEvent } from "../../kernel/read/etcd-event.ts";

/**
 * The configuration of an entry with these changes. Several voters change by a joint configuration.
 * For one voter, the trace does not say whether the change is joint. It is read as a simple one: a
 * joint quorum is also a quorum of each of its sets.
 */
export function configurationAfter(
  voters: readonly string[],
  changes: EtcdEvent["changes"],
): TraceConfiguration {
  const next = applyChanges(voters, changes);
  const changed = [...voters, ...next].filter(
    (name) => voters.includes(name) !== next.includes(name),
  );
  return changed.length <= 1
    ? { voters: next, newVoters: [], learners: [] }
    : { voters, newVoters: next, learners: [] };
}
