import { setTimeout as wait } from "node:timers/promises";
import { StoreClient } from "../../../../src/server/client/index.ts";
import type { Cluster } from "./processes.ts";

/** How long a follower is paused: longer than a log takes to be compacted under load. */
const AWAY_SECONDS = 10;
const BETWEEN_SECONDS = 3;

/**
 * Pauses the followers one after another. Each pause is so long that the leader compacts its log,
 * and must send its snapshot.
 */
export async function pauseFollowers(cluster: Cluster, seconds: number): Promise<void> {
  const { servers, founders } = cluster;
  const client = new StoreClient({ servers });
  const end = performance.now() + 1000 * seconds;
  const hasTimeFor = (more: number): boolean => performance.now() + 1000 * more < end;
  try {
    await wait(1000 * BETWEEN_SECONDS);
    for (let turn = 0; hasTimeFor(AWAY_SECONDS + BETWEEN_SECONDS); turn++) {
      const statuses = await Promise.all(founders.map(({ id }) => client.status(id)));
      const followers = statuses.filter(({ role }) => role === "Follower");
      const away = followers[turn % followers.length];
      if (away !== undefined) cluster.signal(away.id, "SIGSTOP");
      await wait(1000 * AWAY_SECONDS);
      if (away !== undefined) cluster.signal(away.id, "SIGCONT");
      await wait(1000 * BETWEEN_SECONDS);
    }
  } finally {
    client.close();
  }
}
