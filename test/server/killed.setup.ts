/** What killed.test.ts and its long cases share. */
import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { join } from "node:path";
import { afterEach, beforeEach, expect } from "vitest";
import { StoreClient } from "../../src/server/client/index.ts";
import { freePorts } from "../../src/server/cluster/network/ports.ts";
import { lockstepAgain } from "../cli/program.ts";
import { makeTemporaryFolder } from "../temporary.ts";

const PROGRAM = join(import.meta.dirname, "killed-server.mjs");
const NAMES = ["s1", "s2", "s3"] as const;

let folder: string;
let running: Map<string, ChildProcess>;
let kills: number;
let isEnding: boolean;

beforeEach(() => {
  folder = makeTemporaryFolder();
  running = new Map();
  kills = 0;
  isEnding = false;
});

afterEach(() => {
  for (const child of running.values()) child.kill("SIGKILL");
});

/** Starts a server, and again whenever it has killed itself. */
function run(id: string, servers: Readonly<Record<string, string>>, forgetsTrace: boolean): void {
  const options = {
    id,
    clusterId: "killed",
    servers,
    folder: join(folder, id),
    traceFile: join(folder, `${id}.ndjson`),
    timing: { heartbeatMs: 50, electionTimeoutMs: 300 },
    segmentBytes: 32 * 1024,
    limits: { snapshotBytes: 512 },
    killsOneIn: isEnding ? 1e9 : 60,
    forgetsTrace,
  };
  const child = spawn(process.execPath, [PROGRAM, JSON.stringify(options)], {
    stdio: ["ignore", "ignore", "inherit"],
  });
  running.set(id, child);
  child.on("exit", (_, signal) => {
    running.delete(id);
    if (signal !== "SIGKILL") return;
    kills++;
    run(id, servers, forgetsTrace);
  });
}

/** Writes to three servers until so many were killed, stops them, and checks their traces. */
export async function checkAfterKills(wanted: number, forgetsTrace: boolean) {
  const servers: Record<string, string> = {};
  const ports = await freePorts(NAMES.length);
  for (const [position, id] of NAMES.entries()) servers[id] = `127.0.0.1:${ports[position]}`;
  for (const id of NAMES) run(id, servers, forgetsTrace);
  const client = new StoreClient({ servers, clusterId: "killed", timeoutMilliseconds: 60_000 });
  let puts = 0;
  // After so many commands each has compacted its log.
  for (; kills < wanted || puts < 40; puts++) {
    await client.put(`key ${puts % 7}`, String(puts));
    // A kill may take the latest read out of the trace, because the log has no record of it.
    if (puts % 5 === 0) expect(await client.get(`key ${puts % 7}`)).toBe(String(puts));
  }
  isEnding = true;
  expect(await client.get(`key ${(puts - 1) % 7}`)).toBe(String(puts - 1));
  client.close();
  while (running.size > 0) {
    const ended = [...running.values()].map((child) => once(child, "exit"));
    for (const child of running.values()) child.kill("SIGTERM");
    await Promise.all(ended);
  }
  return await lockstepAgain(["check", folder, "--engine", "compiled", "--verbose"]);
}
