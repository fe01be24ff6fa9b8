/** The situations that FirstComplete must still reach after an edit: see WatchedSpec in its module. */
import type { Model } from "../manifest.ts";

/** For each, what to raise, and the comment above that budget. */
export const SITUATIONS: Readonly<Record<string, readonly [kinds: string, budget: string]>> = {
  SnapshotMeetsShorterLog: ["commands", "a snapshot meets a longer log"],
  SnapshotMeetsMatchingLog: ["commands", "a snapshot meets a longer log"],
  SnapshotMeetsLongerConflict: ["commands", "a snapshot meets a longer log"],
  ChangeMeetsNewerLeader: ["replications or timeouts", "a whole joint change, and a new leader"],
  ChangeFollowsChange: ["replications", "a whole joint change, and a new leader"],
  ReadMeetsNewerLeader: ["replications or timeouts", "a late confirmation"],
};

/** Its companions and its repetitions have other budgets or fixed members, and count no actions. */
export function hasSituations({ module, actionsCountedBy }: Model): boolean {
  return module === "MCFirstComplete" && actionsCountedBy === undefined;
}

/** The search counts each situation as an action. */
export function isSituation(action: string): boolean {
  return Object.hasOwn(SITUATIONS, action);
}
