import { cpSync, readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { afterEach, expect, test } from "vitest";
import { type ClusterMembers, type Member, MembersError } from "../../src/index.ts";
import { lockstepAgain } from "../cli/program.ts";
import { ChangingCluster } from "./changing-cluster.ts";
import { expectValid, until } from "./cluster.ts";

let cluster: ChangingCluster;
afterEach(() => cluster.remove());

const rolesOf = (members: readonly Member[]) =>
  Object.fromEntries(members.map(({ id, role }) => [id, role]));

/** The versions of the files that hold a server's state: segments, then snapshots. */
function versionsIn(folder: string): readonly number[] {
  const versions = (name: string, at: number) =>
    readdirSync(join(folder, name))
      .filter((file) => !file.endsWith(".draft"))
      .map((file) => readFileSync(join(folder, name, file))[at] ?? 0);
  return [...versions("wal", 8), ...versions("snapshots", 8)];
}

test("servers join, replace a dead one, move and leave, and every step is a step of the spec", async () => {
  cluster = await ChangingCluster.start(3, 5, true);
  const { client } = cluster;
  for (let from = 0; from < 200; from += 40) {
    const keys = Array.from({ length: 40 }, (_, key) => key);
    await Promise.all(keys.map((key) => client.put(`key ${key}`, `${from + key}`)));
  }
  // No file has members before a change: segments have version 1, and snapshots version 3.
  expect([1, 3]).toEqual(expect.arrayContaining([...new Set(versionsIn(cluster.folderOf("s1")))]));

  await cluster.start("s4");
  const texts: string[] = [];
  const address = cluster.addressOf("s4");
  const onProgress = ({ text }: { readonly text: string }) => texts.push(text);
  const four = await client.changeMembers({ type: "add", id: "s4", address }, { onProgress });
  expect(rolesOf(four.members)).toEqual({ s1: "voter", s2: "voter", s3: "voter", s4: "voter" });
  expect(texts).toContain("s4 joins as a learner");
  expect(texts.findLast((text) => text.startsWith("s4"))).toBe("s4 becomes a voter");
  expect(cluster.logged).toContainEqual(
    expect.objectContaining({ server: "s4", message: "snapshot installed" }),
  );

  const dead = (await cluster.leader()).status().id;
  await cluster.stop(dead);
  await cluster.start("s5");
  const replace = {
    type: "replace",
    old: dead,
    id: "s5",
    address: cluster.addressOf("s5"),
  } as const;
  const after = await client.changeMembers(replace);
  expect(after.members.map(({ id }) => id).sort()).toEqual(
    ["s1", "s2", "s3", "s4", "s5"].filter((id) => id !== dead),
  );
  // Repeating the change does nothing. A new server with that name could vote twice.
  expect((await client.changeMembers(replace)).index).toBe(after.index);
  const back = { type: "add", id: dead, address: cluster.addressOf(dead) } as const;
  await expect(client.changeMembers(back)).rejects.toThrow(MembersError);

  // A removed server reports that, and begins no elections that would reach the others.
  await cluster.start(dead);
  const removed = cluster.running.get(dead);
  await until(() => (removed?.status().standing === "removed" ? true : null));
  expect(await client.get("key 39")).toBe("199");
  const versions = versionsIn(cluster.folderOf("s4"));
  expect(versions).toContain(2);

  await Promise.all([...cluster.running.keys()].map((id) => cluster.stop(id)));
  await expectValid(join(cluster.folder, "traces"));
});

test("a follower on an old copy of its folder is reported, is not ready, and has no vote", async () => {
  cluster = await ChangingCluster.start(3, 3);
  await cluster.client.put("a", "1");
  const leader = await cluster.leader();
  const id = ["s1", "s2", "s3"].find((one) => one !== leader.status().id) ?? "";
  const [folder, copy] = [cluster.folderOf(id), cluster.folderOf("copy")];
  const stopWithAll = async () => {
    const hasAll = ({ members, lastIndex }: ClusterMembers) =>
      members.every((one) => one.lastIndex === lastIndex);
    await until(() => hasAll(leader.members()) || null);
    await cluster.stop(id);
  };
  await stopWithAll();
  cpSync(folder, copy, { recursive: true });
  await cluster.start(id);
  await cluster.client.put("a", "2");
  await stopWithAll();
  const old = await cluster.start(id, { folder: copy });
  await until(() => rolesOf(leader.members().members)[id] === "learner" || null);
  // Until it learns of its loss, it only says that it has not caught up.
  await until(() => old.status().notReady?.includes("lost data") || null);
  const reported = cluster.logged.find(({ message }) =>
    message.startsWith(`${id} has lost entries`),
  );
  expect(reported?.fields.remedy).toContain(`lockstep client replace ${id}`);
  const metric = leader.metrics().find(({ name }) => name === "lockstep_members_without_data");
  expect(metric?.samples[0]?.value).toBe(1);
});

test("a server moves, and clients that knew only those that left follow", async () => {
  cluster = await ChangingCluster.start(1, 3);
  const { client } = cluster;
  await client.put("a", "1");
  await cluster.start("s2");
  await client.changeMembers({ type: "add", id: "s2", address: cluster.addressOf("s2") });
  await cluster.stop("s2");
  const address = cluster.addressOf("s3");
  await cluster.start("s2", { listen: address });
  await client.changeMembers({ type: "move", id: "s2", address });
  const { members } = await client.changeMembers({ type: "remove", id: "s1" });
  expect(members).toEqual([expect.objectContaining({ id: "s2", address, role: "voter" })]);
  await cluster.stop("s1");
  expect(await client.get("a")).toBe("1");
  await expect(client.changeMembers({ type: "remove", id: "s2" })).rejects.toThrow(/only voter/);
  await expect(client.changeMembers({ type: "remove", id: "s9" })).rejects.toThrow(/not a member/);
});

test("members change over HTTP, and by lockstep client", async () => {
  cluster = await ChangingCluster.start(1, 3);
  await cluster.stop("s1");
  const { httpAddress } = await cluster.start("s1", { http: { s1: "127.0.0.1:0" } });
  await cluster.client.put("a", "1");
  const ask = async (body?: object) => {
    const post = { method: "POST", body: JSON.stringify(body) };
    const response = await fetch(`http://${httpAddress}/members`, body === undefined ? {} : post);
    return { status: response.status, body: await response.json() };
  };
  await cluster.start("s2");
  const add = { type: "add", id: "s2", address: cluster.addressOf("s2") };
  expect(await ask(add)).toMatchObject({ status: 200, body: { isChanging: false } });
  expect(rolesOf((await ask()).body.members)).toEqual({ s1: "voter", s2: "voter" });
  expect(await ask({ type: "remove", id: "s9" })).toMatchObject({
    status: 409,
    body: { error: expect.stringContaining("s9 is not a member") },
  });
  expect((await ask({ type: "add", id: "s3" })).status).toBe(400);

  const client = (...args: readonly string[]) =>
    lockstepAgain(["client", ...args, "--server", `s1=${cluster.addressOf("s1")}`]);
  await cluster.start("s3");
  const added = await client("add", `s3=${cluster.addressOf("s3")}`, "--learner");
  expect(added).toMatchObject({ exitCode: 0, stderr: expect.stringContaining("s3 joins") });
  expect(added.stdout).toMatch(/^s3 .* learner /m);
  expect(await client("remove", "s2")).toMatchObject({ exitCode: 0 });
  const listed = JSON.parse((await client("members", "--json")).stdout);
  expect(rolesOf(listed.members)).toEqual({ s1: "voter", s3: "learner" });
  expect(await client("remove", "s1")).toMatchObject({ exitCode: 2 });
});
