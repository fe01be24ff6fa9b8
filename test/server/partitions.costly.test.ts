import { expect, test } from "vitest";
import type { NodeServer } from "../../src/index.ts";
import { until } from "./cluster.ts";
import { cluster, expectToLead, held, PartedCluster, useCluster } from "./partitions.setup.ts";

test("a server that is heard by all and hears nobody deposes no leader, and begins no term", async () => {
  useCluster(await PartedCluster.start([100, 2000, 2000]));
  const [deaf, leader, other] = cluster.running as [NodeServer, NodeServer, NodeServer];
  await cluster.letLead("s2");
  cluster.network.set([held(leader, deaf), held(other, deaf)]);
  await expectToLead(leader, [deaf]);
});

test("a leader that is heard by all and hears nobody makes room for another", async () => {
  useCluster(await PartedCluster.start([200, 300, 300]));
  const { leader: id } = await cluster.client.members();
  const leader = cluster.running.find((server) => server.status().id === id) as NodeServer;
  const others = cluster.running.filter((server) => server !== leader);
  cluster.network.set(others.map((other) => held(other, leader)));
  const isLedAnew = () => others.some((server) => server.status().role === "Leader");
  await until(() => (isLedAnew() ? true : null));
  expect(await cluster.client.put("a", "2")).toBe("1");
});
