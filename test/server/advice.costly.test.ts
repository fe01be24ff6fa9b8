/** Health reports are true, and following a message's advice literally gives a working cluster. */
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { StoreClient } from "../../src/index.ts";
import { lockstepAgain } from "../cli/program.ts";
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
import { expectValid } from "./cluster.ts";

test("an emptied server is not ready, and the advised replace ends the alert", async () => {
  useCluster(await ChangingCluster.start(3, 4));
  await allApplied();
  await allApplied();
  await wipe("s3");
  await expect(cluster.start("s3", { founding: false })).rejects.toThrow(
    /--founding.*--join.*client replace s3/,
  );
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

test("a survivor with a better log is not overwritten, and the advised recover keeps its writes", async () => {
  useCluster(await ChangingCluster.start(3, 3));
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
  useCluster(await ChangingCluster.start(2, 3));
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
  useCluster(await ChangingCluster.start(1, 1));
  await cluster.stop("s1");
  let release = (_: string) => {};
  const hung = new Promise<string>((resolve) => {
    release = resolve;
  });
  const machine = {
    apply: () => hung,
    query: () => "",
    snapshot: () => [""],
    restore: () => {},
    mayBeEmpty: true,
  };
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
  useCluster(await ChangingCluster.start(0, 2));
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
