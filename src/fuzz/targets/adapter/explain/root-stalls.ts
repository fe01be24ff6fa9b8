/**
 * A cluster that commits nothing also serves no read, and completes no change. `CommandsCommit` is
 * then the root of those stalls. The user allows only the root, and the other demands still hold in
 * each cluster that does commit. For example, a run misses `LastEntryCommits`. It is repeated
 * without that demand, and now misses `CommandsCommit`. If the user allows that root, the run has
 * not failed.
 */
import type { Schedule } from "../../../moves/schedule.ts";
import { replay, scheduleOf } from "../faults/replay.ts";
import { SEPARATE_DEMANDS } from "../progress/phase.ts";
import { PROGRESS_LIMITS } from "../progress/progress.ts";
import { BASIC_DEMANDS, listRules } from "../world/checks/skips.ts";
import { nameNarrowDemand } from "../world/checks/stall-causes.ts";
import type { AdapterWorld, Subject } from "../world/world.ts";

const UP_TO_THE_ROOTS = { ...PROGRESS_LIMITS, lastProperty: "FollowersCatchUp" };

/**
 * Repeats a stall without its own demand.
 *
 * @returns the names of the root that is missed then, the narrowest last. None if no root is
 */
export async function nameRoot(
  subject: Subject,
  property: string,
  schedule: Schedule,
): Promise<readonly string[]> {
  if (!SEPARATE_DEMANDS.includes(property) || schedule.adapter === undefined) return [];

  // A closing phase lacks the basic demands, so an ordinary one takes its place.
  const { closingPhase: _, ...adapter } = schedule.adapter;
  const allow = [...listRules(subject.allow), ...SEPARATE_DEMANDS];
  const probing = { ...subject, allow, skips: adapter.skips };
  const { violation } = await replay(probing, { ...schedule, adapter }, undefined, UP_TO_THE_ROOTS);
  if (!violation?.cause || !BASIC_DEMANDS.includes(violation.property)) return [];
  return [violation.property, nameNarrowDemand(violation.property, violation.cause) ?? []].flat();
}

/** A finished run has not failed if the root of its stall is allowed. It has ended early. */
export async function excuseByRoot(subject: Subject, world: AdapterWorld): Promise<void> {
  const { violation, skips } = world;
  const allowsRoot = skips.allow.some((name) => BASIC_DEMANDS.some((it) => name.startsWith(it)));
  if (violation === null || !allowsRoot) return;

  const names = await nameRoot(subject, violation.property, scheduleOf(world));
  const root = names.find((name) => skips.isAllowed(name));
  if (root !== undefined) world.finish(root);
}
