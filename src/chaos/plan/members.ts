/** Changes the voters while the faults last. */
import type { ChangeKind } from "../../../trace-check/index.ts";
import type { Cluster, Steps } from "./cluster.ts";
import { findCommitted } from "./quorums.ts";
import type { Server } from "./server.ts";
import { REPAIR, waitFor } from "./traffic.ts";

/** A leader may reject a change, as before its first commit. */
const TRIES = 3;

/** Whether the committed configuration has this voter. */
export function isVoter(cluster: Cluster, { name }: Server): boolean {
  return findCommitted(cluster).sets.every((voters) => voters.includes(name));
}

/** Whether a change is committed, and any joint phase of it has ended. */
export function hasTakenEffect(cluster: Cluster, kind: ChangeKind, member: Server): boolean {
  const { sets } = findCommitted(cluster);
  return sets.length === 1 && isVoter(cluster, member) === (kind === "add");
}

/** Adds the servers to a sole voter, one after the other. */
export function* grow(cluster: Cluster): Steps {
  for (const server of cluster.servers.slice(1))
    if (!(yield* commitChange(cluster, "add", server))) return;
}

/** Shrinks the cluster to its two anchors, and then puts two other servers in their place. */
export function* replaceVoters(cluster: Cluster): Steps {
  const old = cluster.anchors;
  const others = cluster.random.shuffled(cluster.others(...old));
  for (const server of others) if (!(yield* commitChange(cluster, "remove", server))) return;
  for (const server of others) if (!(yield* commitChange(cluster, "add", server))) return;
  cluster.anchors = others.slice(0, 2);
  for (const server of old) if (!(yield* commitChange(cluster, "remove", server))) return;
}

function* commitChange(cluster: Cluster, kind: ChangeKind, member: Server): Steps<boolean> {
  const isDone = () => hasTakenEffect(cluster, kind, member);
  if (kind === "add") yield* cluster.start([member]);
  for (let left = TRIES; left > 0 && !isDone() && cluster.hasFaultsLeft; left--) {
    // A new leader may need a command of its own term first.
    yield* cluster.ask("propose", cluster.leader);
    yield* cluster.change(kind, cluster.leader, member);
    yield* waitFor(cluster, REPAIR, isDone);
  }
  // It would disturb each election, and the next change needs a leader.
  if (kind === "remove" && isDone()) yield* cluster.stop([member]);
  return isDone();
}
