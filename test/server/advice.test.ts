/** Health reports are true, and following a message's advice literally gives a working cluster. */
import { existsSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterEach, expect, test } from "vitest";
import { type NodeServer, StoreClient } from "../../src/index.ts";
import { lockstepAgain } from "../cli/program.ts";
import { nightly } from "../nightly.ts";
import { ChangingCluster } from "./changing-cluster.ts";
import { expectValid, until } from "./cluster.ts";

let cluster: ChangingCluster;
afterEach(() => cluster.remove());

const HEALTH = { health: "127.0.0.1:0" };

const at = (id: string) => `${id}=${cluster.addressOf(id)}`;
const eventually = (holds: () => boolean) => until(() => holds() || null);
const wipe = async (id: string) => {
  await cluster.stop(id);
  rmSync(cluster.folderOf(id), { recursive: true });
};

function client(...args: readonly string[]) {
  return lockstepAgain([
    "client",
    ...args,
    ...[...cluster.running.keys()].flatMap((id) => ["--server", at(id)]),
  ]);
}

async function ready({ healthAddress }: NodeServer, path = "/ready") {
  const response = await fetch(`http://${healthAddress}${path}`);
  return { status: response.status, ...(await response.json()) };
}

function remedyOf(server: string, beginning: string): Promise<string> {
  return until(() => {
    const line = cluster.logged.find(
      (one) => one.server === server && one.message.startsWith(beginning),
    );
    return line === undefined ? null : String(line.fields.remedy);
  });
}

async function allApplied(): Promise<void> {
  await cluster.client.put("a", "1");
  const { lastIndex } = (await cluster.leader()).status();
  await eventually(() =>
    [...cluster.running.values()].every((one) => one.status().lastApplied >= lastIndex),
  );
}

test("an emptied server is not ready, and the advised replace ends the alert", async () => {
  cluster = await ChangingCluster.start(3, 4);
  await allApplied();
  await allApplied();
  await wipe("s3");
  await expect(cluster.start("s3", { founding: false })).rejects.toThrow(/must not found.*--join/);
  const emptied = await cluster.start("s3", HEALTH);
  const remedy = await remedyOf("s3", "this server has lost its data");
  expect(await ready(emptied)).toMatchObject({
    status: 503,
    notReady: expect.stringContaining("lost data"),
  });
  const alerts = () => [...cluster.running.values()].flatMap((one) => one.status().lostData ?? []);
  await eventually(() => alerts().includes("s3"));

  const [steps, command = ""] = remedy.split(", and run: lockstep client ");
  expect(steps).toBe("stop s3, start a server with a new name, an empty folder and --join");
  await cluster.stop("s3");
  await cluster.start("s4");
  expect(await client(...command.replace("NEW=HOST:PORT", at("s4")).split(" "))).toMatchObject({
    exitCode: 0,
  });
  expect(alerts()).toEqual([]);
});

// `npm test` follows other advice of this file.
nightly(
  "a server of another history is rejected and reported, and is added as advised",
  async () => {
    cluster = await ChangingCluster.start(1, 2);
    await allApplied();
    const alone = { joins: false, servers: { s2: cluster.addressOf("s2") }, ...HEALTH };
    const add = { type: "add", id: "s2", address: cluster.addressOf("s2") } as const;
    await cluster.start("s2", alone);
    await expect(cluster.client.changeMembers(add)).rejects.toThrow(
      /another history.*empty folder and --join/,
    );
    await cluster.stop("s2");
    await cluster.client.changeMembers({ ...add, learner: true });
    const other = await cluster.start("s2", alone);
    const leader = await cluster.leader();
    expect(await remedyOf("s1", "s2 has another history")).toContain("an empty folder and --join");
    expect(await ready(other)).toMatchObject({ otherHistory: ["s1"] });
    expect((await client("status")).stdout).toContain("s2 has another history");

    await wipe("s2");
    const added = await cluster.start("s2");
    await cluster.client.changeMembers(add);
    expect(added.status().history).toBe(leader.status().history);
    await eventually(() => leader.status().otherHistory === undefined);
  },
);

test("a survivor with a better log is not overwritten, and the advised recover keeps its writes", async () => {
  cluster = await ChangingCluster.start(3, 3);
  await allApplied();
  await cluster.stop("s1");
  await cluster.client.put("paid", "yes");
  const recover = ["recover", "--members", "s1,s2", "--folder"];
  expect((await lockstepAgain([...recover, cluster.folderOf("s2")])).stderr).toContain("is in use");
  await Promise.all([cluster.stop("s2"), cluster.stop("s3")]);
  expect((await lockstepAgain([...recover, cluster.folderOf("s1"), "--yes"])).stdout).toMatch(
    /last term is \d/,
  );
  expect((await cluster.start("s1")).status().notReady).toBe("the recovery waits for s2");
  await cluster.start("s2");

  const remedy = await remedyOf("s1", "s2 has a better log");
  const waiting = cluster.running.get("s1")?.status();
  expect([waiting?.notReady, waiting?.otherHistory]).toEqual([
    expect.stringMatching(/^s2 has a better log.*recover its folder too/),
    undefined,
  ]);
  const [, command = ""] = /^stop s2, run lockstep (.*) on its folder too/.exec(remedy) ?? [];
  await cluster.stop("s2");
  await lockstepAgain(
    command.split(" ").map((word) => (word === "DIR" ? cluster.folderOf("s2") : word)),
  );
  await cluster.start("s2");
  expect(await cluster.client.get("paid")).toBe("yes");
});

test("without a leader a backup fails, and the advised copy says what it is", async () => {
  cluster = await ChangingCluster.start(2, 3);
  await allApplied();
  await cluster.stop("s2");
  const file = join(cluster.folder, "copy");
  const failed = await client("backup", file, "--timeout", "0.3");
  expect(failed).toMatchObject({ exitCode: 3, stderr: expect.stringContaining("--copy-of ID") });
  expect(existsSync(file)).toBe(false);
  expect((await client("backup", file, "--copy-of", "s1")).stdout).toContain(
    "may lack acknowledged writes",
  );

  const flags = [
    "--cluster",
    "changing",
    "--id",
    "s3",
    "--server",
    at("s3"),
    "--segment-bytes",
    "4096",
  ];
  const restore = (from: string) =>
    lockstepAgain(["restore", from, ...flags, "--folder", cluster.folderOf("s3")]);
  for (const index of ["0", '"x"']) {
    writeFileSync(
      `${file}.bad`,
      readFileSync(file, "utf8").replace(/"index":\d+/, `"index":${index}`),
    );
    expect([(await restore(`${file}.bad`)).exitCode, existsSync(cluster.folderOf("s3"))]).toEqual([
      2,
      false,
    ]);
  }
  expect((await restore(file)).stderr).toContain("a copy of what s1 had applied");
  const servers = { s3: cluster.addressOf("s3") };
  await cluster.start("s3", { joins: false, founding: false, servers });
  const restored = new StoreClient({ servers });
  expect(await restored.get("a").finally(() => restored.close())).toBe("1");
});

test("a server whose apply hangs is not ready until it returns, and logs why", async () => {
  cluster = await ChangingCluster.start(1, 1);
  await cluster.stop("s1");
  let release = (_: string) => {};
  const hung = new Promise<string>((resolve) => {
    release = resolve;
  });
  const machine = { apply: () => hung, query: () => "", snapshot: () => [""], restore: () => {} };
  const server = await cluster.start("s1", {
    machine,
    timing: { heartbeatMs: 10, electionTimeoutMs: 20 },
    ...HEALTH,
  });
  await server.waitForLeader();
  const outcome = server.execute("x");
  await eventually(() =>
    cluster.logged.some(({ message }) => /not ready.*apply has not returned/.test(message)),
  );
  expect(await ready(server, "/leading")).toMatchObject({ status: 503 });
  release("");
  await outcome;
  expect(await ready(server, "/leading")).toMatchObject({ status: 200 });
  expect((await server.backup({ latest: true })).index).toBe(server.status().lastIndex);
});

test("a traced leader removes itself over HTTP: 200, then not ready, and the traces pass", async () => {
  cluster = await ChangingCluster.start(0, 2);
  const servers = { s1: cluster.addressOf("s1"), s2: cluster.addressOf("s2") };
  const traces = join(cluster.folder, "traces");
  for (const id of ["s1", "s2"]) {
    // A member that joins later may be named too, as a redirect advises.
    const http = { [id]: "127.0.0.1:0", s9: "127.0.0.1:1" };
    await cluster.start(id, {
      joins: false,
      servers,
      http,
      traceFile: join(traces, `${id}.ndjson`),
      ...HEALTH,
    });
  }
  await allApplied();
  const leader = await cluster.leader();
  const post = async (change: object) => {
    const options = { method: "POST", body: JSON.stringify(change) };
    return (await fetch(`http://${leader.httpAddress}/members`, options)).status;
  };
  const put = async (key: string) => {
    const options = { method: "PUT", body: '{"value":"2"}', headers: { "Idempotency-Key": key } };
    return (await (await fetch(`http://${leader.httpAddress}/kv/a`, options)).json()).previous;
  };
  expect([await put('"o\\"ne"'), await put('o"ne'), await put("two")]).toEqual(["1", "1", "2"]);
  expect(await post({ type: "add", id: "s9", address: "127.0.0.1:1" })).toBe(409);
  expect(await post({ type: "remove", id: leader.status().id })).toBe(200);
  expect(await ready(leader)).toMatchObject({
    status: 503,
    notReady: "it is not a member of the cluster",
  });
  await expect(leader.backup({ latest: true })).rejects.toThrow("ask the leader");
  await Promise.all([cluster.stop("s1"), cluster.stop("s2")]);
  await expectValid(traces);
});

nightly(
  "a folder of an earlier release with another cluster's log is added only when emptied",
  async () => {
    cluster = await ChangingCluster.start(1, 3);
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
      "For the first start of a new cluster give --founding, or the option founding",
    );
    const leader = await cluster.start("s3", { ...alone, founding: true });
    await Promise.all([leader.waitForLeader(), cluster.start("s2")]);
    await expect(leader.changeMembers(add)).rejects.toThrow("an empty folder and --join");
    await wipe("s2");
    await cluster.start("s2");
    expect((await leader.changeMembers(add)).members).toHaveLength(2);
  },
);

nightly(
  "a cluster takes a server that its trace cannot show, and redirects to it, as advised",
  async () => {
    cluster = await ChangingCluster.start(1, 2);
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
  },
);
