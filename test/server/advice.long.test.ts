/** The long cases of advice.costly.test.ts. */
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import type { NodeServer } from "../../src/index.ts";
import {
  allApplied,
  at,
  client,
  cluster,
  eventually,
  HEALTH,
  ready,
  remedyOf,
  useCluster,
  wipe,
} from "./advice.setup.ts";
import { ChangingCluster } from "./changing-cluster.ts";

test("a server of another history is rejected and reported, and is added as advised", async () => {
  useCluster(await ChangingCluster.start(1, 2));
  await allApplied();
  const alone = { joins: false, servers: { s2: cluster.addressOf("s2") }, ...HEALTH };
  const add = { type: "add", id: "s2", address: cluster.addressOf("s2") } as const;
  await cluster.start("s2", alone);
  await expect(cluster.client.changeMembers(add)).rejects.toThrow(
    /another cluster identity.*empty folder and --join/,
  );
  await cluster.stop("s2");
  await cluster.client.changeMembers({ ...add, learner: true });
  const other = await cluster.start("s2", alone);
  const leader = await cluster.leader();
  expect(await remedyOf("s1", "s2 has another history")).toContain("an empty folder and --join");
  expect(await ready(other)).toMatchObject({ otherHistory: ["s1"] });
  expect((await client("status")).stdout).toContain("s2 has another cluster identity");

  await wipe("s2");
  const added = await cluster.start("s2");
  await cluster.client.changeMembers(add);
  expect(added.status().history).toBe(leader.status().history);
  await eventually(() => leader.status().otherHistory === undefined);
});

test("a folder of an earlier release with another cluster's log is added only when emptied", async () => {
  useCluster(await ChangingCluster.start(1, 3));
  const add = { type: "add", id: "s2", address: cluster.addressOf("s2"), learner: true } as const;
  await cluster.start("s2");
  await cluster.client.changeMembers(add);
  await allApplied();
  await Promise.all([cluster.stop("s1"), cluster.stop("s2")]);
  const identity = join(cluster.folderOf("s2"), "server.json");
  const { history: _, ...released } = JSON.parse(readFileSync(identity, "utf8"));
  writeFileSync(identity, JSON.stringify(released));

  const alone = { joins: false, servers: { s3: cluster.addressOf("s3") } };
  await expect(cluster.start("s3", { ...alone, founding: false })).rejects.toThrow(
    "To found a new cluster, start each of its servers once with --founding",
  );
  const leader = await cluster.start("s3", { ...alone, founding: true });
  await Promise.all([leader.waitForLeader(), cluster.start("s2")]);
  await expect(leader.changeMembers(add)).rejects.toThrow("an empty folder and --join");
  await wipe("s2");
  await cluster.start("s2");
  expect((await leader.changeMembers(add)).members).toHaveLength(2);
});

test("a cluster takes a server that its trace cannot show, and redirects to it, as advised", async () => {
  useCluster(await ChangingCluster.start(1, 2));
  await wipe("s1");
  await cluster.start("s1", { traceFile: join(cluster.folder, "s1.ndjson") });
  await cluster.client.put("a", "1");
  const { httpAddress } = await cluster.start("s2", { http: { s2: "127.0.0.1:0" } });
  expect((await client("add", at("s2"))).stderr).toContain(
    "Start the servers again without a trace, and ask again",
  );
  const restart = async (http: Record<string, string>) => {
    await cluster.stop("s1");
    return await cluster.start("s1", { http: { s1: "127.0.0.1:0", ...http } });
  };
  const askFollower = async (follower: NodeServer) => {
    await cluster.client.transferLeadership("s2");
    await eventually(() => follower.status().knownLeader === "s2");
    return await (await fetch(`http://${follower.httpAddress}/kv/a`)).json();
  };
  const untraced = await restart({});
  expect(await client("add", at("s2"))).toMatchObject({ exitCode: 0 });
  expect((await askFollower(untraced)).error).toContain("with --http s2=HOST:PORT");
  expect(await askFollower(await restart({ s2: `${httpAddress}` }))).toMatchObject({
    value: "1",
  });
});
