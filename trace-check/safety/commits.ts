/** A leader's commits. Counting itself is a promise, so it commits only as far as a line shows. */
import type { Cluster, Server } from "./cluster.ts";
import { indexOf } from "./state.ts";

/** The steps by which a server knows an index to be committed. @throws LineFails */
export function reachCommit(cluster: Cluster, s: Server, index: number): void {
  if (index <= s.commitIndex) return;
  const { spec } = cluster;
  if (s.role !== "Leader" || index > s.lastIndex) {
    spec.take("ClaimCommit", s.id, index);
    return;
  }
  // An entry of an earlier term is committed together with the first entry of this term.
  let own = index;
  while (own < s.lastIndex && s.termAt(own) !== s.term) own++;
  if (own > index || indexOf(cluster.configurationOf(s)) > s.commitIndex) {
    commitUpTo(cluster, s, own);
  }
  if (index > s.commitIndex) commit(cluster, s, index);
}

/** Commits all that the spec allows, up to a limit. */
export function commitUpTo(cluster: Cluster, s: Server, limit: number): void {
  const end = Math.min(limit, s.lastIndex);
  while (s.role === "Leader" && s.commitIndex < end) {
    const highest = [end, indexOf(cluster.configurationOf(s)), ...s.matches]
      .filter((index) => index > s.commitIndex && index <= end && s.termAt(index) === s.term)
      .sort((a, b) => b - a)
      .find((index) => cluster.spec.couldCommit(s.id, index));
    if (highest === undefined) return;
    commit(cluster, s, highest);
  }
}

function commit(cluster: Cluster, s: Server, index: number): void {
  const { spec, header } = cluster;
  if (!spec.holds("MayCommit", s.id, index)) {
    spec.use("CountAck", s.id, spec.send("Acknowledge", s.id, s.id, index));
  }
  spec.take("Commit", s.id, index);
  const change = indexOf(cluster.configurationOf(s));
  const isInForce = change > 0 && (!header.goesByApplied || change <= s.lastApplied);
  if (isInForce && !spec.holds("LatestCommits", s.id, index)) cluster.notes.add("ConfigurationOf");
}
