/**
 * A release before 0.8.0 has opened sessions without a record of `maxSessions`. A replay uses the
 * server's own value for them. So that must not change until a snapshot has replaced those entries.
 */
import { StateMachineFault } from "../host/machine-calls.ts";
import { timeOf } from "../host/timestamps.ts";
import type { SessionLimits } from "../state-machine.ts";
import { readOpening } from "./session-limit.ts";
import type { StoredLog } from "./stored-log.ts";

const OWNERS = ["SessionMachine", "KeyValueMachine"] as const;

/**
 * Returns the limits that later starts must keep.
 *
 * @param kept the result at the previous start
 * @throws StateMachineFault if the replay could give other data than before
 */
export function verifyUnrecordedLimits(
  limits: SessionLimits | undefined,
  kept: SessionLimits,
  { entries, base }: StoredLog,
): SessionLimits {
  if (limits === undefined) return kept;
  const all = entries.flatMap(({ command }) => readOpening(timeOf(command ?? "")[0]) ?? []);
  const toKeep: { -readonly [Owner in keyof SessionLimits]: number } = {};

  for (const name of OWNERS) {
    const own = limits[name];
    const openings = all.filter(({ owner }) => owner === name);
    const count = openings.findLastIndex(({ limit }) => limit === null) + 1;
    if (own === undefined || count === 0) continue;

    // Nothing is kept if the entries came after the previous start. The next record helps then.
    const earlier = kept[name] ?? openings[count]?.limit?.maxSessions ?? own;
    const endsNoSession = base === 0 && count <= Math.min(own, earlier);
    if (earlier !== own && !endsNoSession) throw describeChange(earlier, own);
    toKeep[name] = earlier;
  }
  return toKeep;
}

function describeChange(earlier: number, own: number): StateMachineFault {
  return new StateMachineFault(
    `maxSessions has changed from ${earlier} to ${own}, but the log has sessions that were opened without a record of it, as before release 0.8.0. ` +
      "They need the value that the cluster had then. " +
      `If that was ${earlier}, start with it, call takeSnapshot on all servers, and then change it. ` +
      `If it was ${own}, set the state machine's sessionLimits to {} until it has a snapshot`,
  );
}
