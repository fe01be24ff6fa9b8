/** docs/examples/job-queue.mjs, as three processes of which the leader is stopped. */
import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { copyFileSync, mkdirSync, mkdtempSync, rmSync } from "node:fs";
import { join } from "node:path";
import { afterEach, expect, test } from "vitest";
import { ClusterClient } from "../../src/index.ts";
import { freePorts } from "../../src/server/cluster/network/ports.ts";
import { ROOT } from "../cli/program.ts";

let folder = "";
const processes = new Map<string, ChildProcess>();
afterEach(() => {
  for (const child of processes.values()) child.kill("SIGKILL");
  rmSync(folder, { recursive: true, force: true });
});

test("the job queue of the manual runs each job once, while its leader is stopped", async () => {
  // Below the package, so that the example finds it by its name.
  mkdirSync(join(ROOT, ".lockstep"), { recursive: true });
  folder = mkdtempSync(join(ROOT, ".lockstep", "jobs-"));
  copyFileSync(join(ROOT, "docs/examples/job-queue.mjs"), join(folder, "job-queue.mjs"));
  const ports = await freePorts(6);
  const ids = ["a", "b", "c"];
  const servers = Object.fromEntries(ids.map((id, at) => [id, `127.0.0.1:${ports[at]}`]));
  const SERVERS = ids.map((id) => `${id}=${servers[id]}`).join();
  const webOf = (id: string) => ports[3 + ids.indexOf(id)];
  const serve = async (id: string) => {
    const env = { ...process.env, SERVERS, WEB: `${webOf(id)}` };
    const child = spawn(process.execPath, ["job-queue.mjs", id, "--founding"], {
      cwd: folder,
      env,
    });
    processes.set(id, child);
    await once(child.stdout, "data");
  };
  await Promise.all(ids.map(serve));

  const ask = async (id: string, path: string, body: object, key = "") => {
    const headers = key === "" ? {} : { "idempotency-key": key };
    const init = { method: "POST", headers, body: JSON.stringify(body) };
    return await (await fetch(`http://127.0.0.1:${webOf(id)}/${path}`, init)).json();
  };
  expect(await ask("a", "add", { work: "bill" }, "order-17")).toEqual({ id: 1 });
  expect(await ask("b", "add", { work: "bill" }, "order-17")).toEqual({ id: 1 });
  expect(await ask("c", "add", { work: "mail" })).toEqual({ id: 2 });
  expect(await ask("a", "take", { worker: "w1", seconds: 600 })).toMatchObject({ id: 1 });

  const client = new ClusterClient({ servers });
  const { leader } = await client.members();
  client.close();
  const stopped = processes.get(leader ?? "");
  stopped?.kill("SIGTERM");
  expect(await once(stopped as ChildProcess, "exit")).toEqual([0, null]);
  const [one = "", other = ""] = ids.filter((id) => id !== leader);
  expect(await ask(one, "take", { worker: "w2", seconds: 600 })).toMatchObject({ id: 2 });
  expect(await ask(other, "take", { worker: "w3", seconds: 600 })).toBeNull();
  expect(await ask(one, "done", { worker: "w2", id: 1 })).toEqual({ isDone: false });
  expect(await ask(other, "done", { worker: "w1", id: 1 })).toEqual({ isDone: true });
  expect(await ask(one, "jobs", {})).toEqual({ jobs: 1 });
});
