import { test } from "vitest";
import type { NodeServer } from "../../src/index.ts";
import { cluster, expectToLead, held, PartedCluster, useCluster } from "./partitions.setup.ts";

test("a minority that only the leader cannot reach does not depose it", async () => {
  useCluster(await PartedCluster.start([100, 100, 2000, 2000, 2000]));
  const [one, two, leader] = cluster.running as [NodeServer, NodeServer, NodeServer];
  await cluster.letLead("s3");
  cluster.network.set([one, two].flatMap((each) => [held(leader, each), held(each, leader)]));
  await expectToLead(leader, [one, two]);
});
