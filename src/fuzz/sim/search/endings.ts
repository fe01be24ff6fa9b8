/**
 * The states in which faults end. Whether a cluster recovers often depends on one server: how far it
 * is behind, what it believes, and whether the others can do without it.
 */
import type { ServerView } from "./cluster.ts";
import { bits, combine, hashOf } from "./hash.ts";

const ENDING = hashOf("ending");

/** One class for each server that stays up. */
export function endingClasses(views: readonly ServerView[], down: readonly number[]): number[] {
  const up = views.filter((_, server) => !down.includes(server));
  const { voters } = views.reduce((one, other) => (other.applied > one.applied ? other : one));
  const maxOf = (field: "term" | "lastIndex" | "snapshotIndex") =>
    Math.max(...up.map((view) => view[field]));
  const [term, lastIndex, snapshotIndex] = [
    maxOf("term"),
    maxOf("lastIndex"),
    maxOf("snapshotIndex"),
  ];
  const hasLeader = up.some(({ role }) => role === "Leader");
  const isVoter = (server: number) => voters.includes(`s${server + 1}`);
  const spareVoters =
    voters.length - down.filter(isVoter).length - Math.floor(voters.length / 2) - 1;
  if (spareVoters < 0) return [];
  return views.flatMap((view, server) => {
    if (down.includes(server)) return [];
    const position = bits(
      hasLeader,
      spareVoters === 0,
      isVoter(server),
      view.term < term,
      view.term < term - 1,
      view.lastIndex < lastIndex,
      view.lastIndex < snapshotIndex,
      view.role === "Candidate",
    );
    return combine(combine(ENDING, position), hashOf(view.membership));
  });
}
