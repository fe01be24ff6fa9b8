/**
 * A leader hands over while no peer answers. It must not wait forever, and must be able to stop.
 */
import { afterEach, beforeEach, expect, test } from "vitest";
import type { NodeServer } from "../../../src/server/node-server.ts";
import { LocalCluster } from "../cluster.ts";

let cluster: LocalCluster;
let leader: NodeServer;
beforeEach(async () => {
  cluster = new LocalCluster(3);
  await cluster.startAll();
  leader = await cluster.leader();
  // It has just heard a majority, so it remains the leader at its next election timeout.
  await leader.execute("anything");
  cluster.passes = () => false;
  await expect(leader.transferLeadership()).rejects.toThrow("within an election timeout");
});
afterEach(() => cluster.remove());

// The leader has heard nobody since its last election timeout: at the next one it steps down.

test("a transfer ends if the leader steps down and nobody takes over", async () => {
  await expect(leader.transferLeadership()).rejects.toThrow("no other server has taken over");
  expect(leader.status().role).not.toBe("Leader");
});

test("a leader that is stopped meanwhile ends", async () => {
  await leader.stop();
  expect(await leader.stopped).toBeNull();
});
