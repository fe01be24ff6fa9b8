/**
 * The fields of a server that scenes.ts does not know. It leaves them at their first values while it
 * changes the others. So such a field may not fit its scene, and a call that reads it would differ
 * from the spec through no fault of the code.
 */
import type { Server } from "../../core/index.ts";
import { visitSubterms } from "../code-proof/logic.ts";
import type { Obligation } from "../code-proof/machine.ts";
import type { RealCore } from "./real-core.ts";

const OF_SERVER = `id servers peers rules currentTerm votedFor log role commitIndex lastApplied
  votesGranted nextIndex matchIndex snapshotIndex snapshotData round confirmedRound reads
  firstConfiguration configuration voterSets maxEntriesPerRequest maxCharactersPerRequest
  maxRequestsInFlight maxEntriesPerApply appendsNoOp nextIndexAtElection knownLeader successor
  requestsInFlight probing wentBack heard observer getsSnapshot sentBefore logChangedFrom output`;

const OF_LOG = "snapshotIndex snapshotTerm configurations entries";

/** The new fields, such as `majority` or `log.lastTerm`, on which one of the obligations depends. */
export function newFieldsIn(core: RealCore, obligations: readonly Obligation[]): string[] {
  const made = core.run("createServer", [{ id: "s1", servers: ["s1"] }])?.result as Server;
  const newIn = (object: object, known: string) =>
    Object.keys(object)
      .map((name) => name.replace("$", ""))
      .filter((name) => !known.split(/\s+/).includes(name));
  const fields = [
    ...newIn(made, OF_SERVER),
    ...newIn(made.log, OF_LOG).map((name) => `log.${name}`),
  ];
  // The unknowns of a field are named like `server.majority` or `server3.majority.isSet`.
  const paths = new Set<string>();
  visitSubterms(
    obligations.map(({ goal }) => goal),
    ({ op }) => paths.add(`${/^server\d*\.(.*)/.exec(op)?.[1]}.`),
  );
  return fields.filter((field) => [...paths].some((path) => path.startsWith(`${field}.`)));
}
