/** A backup of a cluster that runs, and the cluster that is founded from it. */
import { type ChildProcess, spawn } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterEach, beforeEach, expect, test } from "vitest";
import { StoreClient } from "../../src/index.ts";
import { freePorts } from "../../src/server/cluster/network/ports.ts";
import { until } from "../server/cluster.ts";
import { makeTemporaryFolder } from "../temporary.ts";
import { lockstepAgain, MAIN, type ProgramResult } from "./program.ts";

/** In a folder that the command has to make. */
const BACKUP = join("backups", "a.backup");

let folder: string;
let running: ChildProcess[];
let env: NodeJS.ProcessEnv;
beforeEach(async () => {
  folder = makeTemporaryFolder();
  running = [];
  const ports = await freePorts(3);
  const servers = ports.map((port, index) => `s${index + 1}=127.0.0.1:${port}`);
  env = { ...process.env, LOCKSTEP_SERVERS: servers.join(",") };
});
afterEach(() => {
  for (const child of running) child.kill("SIGKILL");
});

/** @returns what it logs */
function serve(id: string, cluster: string): () => string {
  const args = [MAIN, "serve", "--id", id, "--cluster", cluster, "--folder", `${cluster}-${id}`];
  const child = spawn(process.execPath, [...args, "--founding"], { cwd: folder, env });
  running.push(child);
  let log = "";
  child.stderr.on("data", (piece) => {
    log += piece;
  });
  return () => log;
}

function run(...args: string[]): Promise<ProgramResult> {
  return lockstepAgain(args, { cwd: folder, env });
}

function client(...args: string[]): Promise<ProgramResult> {
  return run("client", ...args, "--timeout", "60");
}

function restore(id: string): Promise<ProgramResult> {
  const flags = ["--id", id, "--cluster", "new", "--folder", `new-${id}`];
  return run("restore", BACKUP, ...flags);
}

test("a cluster is founded from a backup, and rejects a server that was not restored", async () => {
  for (const id of ["s1", "s2"]) serve(id, "old");
  // More than fits into one part.
  const value = "ä😀".repeat(300_000);
  const servers = (env.LOCKSTEP_SERVERS ?? "").split(",").map((one) => one.split("="));
  const store = new StoreClient({
    servers: Object.fromEntries(servers),
    timeoutMilliseconds: 60_000,
  });
  for (const key of ["x", "y"]) await store.put(key, value);
  store.close();
  expect(await client("backup", BACKUP)).toMatchObject({ exitCode: 0, stderr: "" });
  expect(await client("backup", BACKUP)).toMatchObject({ exitCode: 2 });
  for (const child of running.splice(0)) child.kill("SIGKILL");

  for (const id of ["s1", "s2"]) expect(await restore(id)).toMatchObject({ exitCode: 0 });
  expect((await restore("s1")).stderr).toContain("is not empty");
  const logs = [serve("s1", "new"), serve("s3", "new")];
  await until(() => (logs.some((log) => log().includes("other servers")) ? true : null), 60);
  serve("s2", "new");
  expect(await client("get", "x")).toMatchObject({ exitCode: 0, stdout: `${value}\n` });
  expect(await client("put", "x", "after")).toMatchObject({ exitCode: 0 });

  const bytes = readFileSync(join(folder, BACKUP));
  bytes[bytes.length - 5] = 0;
  writeFileSync(join(folder, BACKUP), bytes);
  expect((await restore("s3")).stderr).toContain("its checksum is wrong");
});
