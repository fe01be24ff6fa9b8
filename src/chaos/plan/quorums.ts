/** Who the members are, and which of them a cluster must be able to do without. */
import type { Cluster } from "./cluster.ts";
import type { Members } from "./message.ts";
import { happens } from "./rates.ts";
import type { Server } from "./server.ts";

/** The chance that the minority has the last leader, so that the others must elect too. */
const LEADER_RATE = 60;

/** The servers of the latest configuration, with its learners. */
export function listMembers(cluster: Cluster): Server[] {
  return cluster.named(findMembers(cluster).all);
}

/** As many members as the quorums can spare. It is empty for two voters. */
export function chooseMinority(cluster: Cluster): Server[] {
  const { random, leader } = cluster;
  const members = random.shuffled(listMembers(cluster));
  const rank = happens(random, LEADER_RATE) ? -1 : 1;
  members.sort((one, other) => rank * (Number(one === leader) - Number(other === leader)));

  const minority: Server[] = [];
  for (const server of members)
    if (canDoWithout(cluster, findMembers(cluster), [...minority, server])) minority.push(server);
  return minority;
}

/**
 * The servers that no quorum needs. A removed server hears no leader, so it may depose each one,
 * even before its removal is committed. An operator would take it away.
 */
export function listRemoved(cluster: Cluster): Server[] {
  const committed = findCommitted(cluster);
  const removed = cluster.others(...listMembers(cluster)).filter(({ wasRemoved }) => wasRemoved);
  const gone = removed.filter(({ name }) => !committed.all.includes(name));
  // A leader must be able to commit its own removal.
  const leaving = removed.filter((it) => it !== cluster.leader && !gone.includes(it));
  return canDoWithout(cluster, committed, leaving) ? [...gone, ...leaving] : gone;
}

function canDoWithout(cluster: Cluster, { sets }: Members, absent: readonly Server[]): boolean {
  const { commitQuorum, witnesses } = cluster.settings;
  return sets.every((voters) => {
    const present = voters.filter((voter) => !absent.some(({ name }) => name === voter));
    const majority = Math.floor(voters.length / 2) + 1;
    const commits = commitQuorum ?? majority;
    // Each quorum that elects must meet each that commits, and each other that elects.
    const elects = Math.max(majority, voters.length - commits + 1);
    const mayLead = present.some((voter) => !witnesses.includes(voter));
    return mayLead && present.length >= Math.max(commits, elects);
  });
}

/** The newest configuration that is known to be committed. */
export function findCommitted({ logs, founders }: Cluster): Members {
  return logs.findConfiguration(logs.everCommitted)?.members ?? founders;
}

/** The newest configuration of the newest leader. */
export function findMembers({ logs, founders }: Cluster): Members {
  return logs.findConfiguration()?.members ?? founders;
}
