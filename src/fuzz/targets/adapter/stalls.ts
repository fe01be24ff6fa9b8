/** Decides which stalls have the same cause. One bug may stall a cluster in several ways. */
import { maskValues } from "../../engine/groups.ts";
import type { Violation } from "../../moves/violation.ts";
import { diagnoseReplication } from "./counterexample-loops.ts";
import type { AdapterWorld } from "./world.ts";

/** If a follower gets no entries, chance decides which of these is missed first. */
const NEED_REPLICATION = [
  "LastEntryCommits",
  "CommandsCommit",
  "FollowersCatchUp",
  "ChangesComplete",
];

/** A stall is known by what repeats at its end, or else by what is missing. */
export function identifyStall(
  { records, healedAt }: AdapterWorld,
  { property, explanation }: Violation,
): string {
  const ending = records.slice(Math.ceil(((healedAt ?? 0) + records.length) / 2));
  const needsReplication = NEED_REPLICATION.includes(property);
  // Any other demand can do without one follower, but not without all.
  const isCutOff = !ending.some(({ lines }) => lines?.[0]?.received?.success);
  const loop = needsReplication || isCutOff ? diagnoseReplication(ending) : null;
  if (loop !== null) return maskValues(loop);

  // The last clause says what is missing. The others say how long it took, and who was down.
  if (!needsReplication) return `${property}: ${maskValues(explanation.split(", ").at(-1) ?? "")}`;
  if (property === "FollowersCatchUp") return property;

  const leader = ending.findLast(({ state }) => state?.role === "Leader");
  const [first, last] = [ending.find(({ host }) => host === leader?.host)?.state, leader?.state];
  if (property === "LastEntryCommits")
    return explanation.includes(" has not learned ")
      ? "FollowersCatchUp"
      : "the leader commits nothing";
  if (first?.commitIndex !== last?.commitIndex) return property;
  return first?.lastIndex === last?.lastIndex
    ? "the leader appends nothing"
    : "the leader commits nothing";
}
