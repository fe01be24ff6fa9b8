/** A pass assumes that an unread field, in which state machines seem to differ, is no digest. */
import type { Census } from "../../read/mapping/census.ts";
import { findDifferentDigest } from "../../read/mapping/guess/digest.ts";
import type { Guess } from "../../read/mapping/guess/guess.ts";
import { type Assumption, explainAssumption } from "../../verdict/assumptions.ts";

/** At most one assumption. @param used the guesses with which the trace is read */
export function assumeNoDigest(census: Census, used: readonly Guess[]): readonly Assumption[] {
  if (used.some(({ field }) => field === "stateDigest")) return [];

  const [place] = census.groups.flatMap((group) => findDifferentDigest(group) ?? []);
  return place === undefined ? [] : [explainAssumption({ ...place, name: "unreadDigest" })];
}
