import { type ChildProcess, execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import {
  closeSync,
  constants,
  existsSync,
  mkdirSync,
  openSync,
  readdirSync,
  readFileSync,
  writeFileSync,
  writeSync,
} from "node:fs";
import { createServer } from "node:net";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, onTestFinished, test } from "vitest";
import { freePorts } from "../../src/server/cluster/network/ports.ts";
import { makeTemporaryFolder } from "../temporary.ts";
import { lockstepAgain, MAIN, type ProgramResult } from "./program.ts";

let folder: string;
let running: ChildProcess[];
beforeEach(() => {
  folder = makeTemporaryFolder();
  running = [];
});
afterEach(() => {
  for (const child of running) child.kill("SIGKILL");
});

/** Writes the configuration of a single server, and returns its path. */
async function configure(more: Readonly<Record<string, unknown>> = {}): Promise<string> {
  const path = join(folder, "s1.json");
  const [port, httpPort] = await freePorts(2);
  const configuration = {
    id: "s1",
    clusterId: "test",
    founding: true,
    servers: { s1: `127.0.0.1:${port}` },
    folder: join(folder, "s1"),
    http: { s1: `127.0.0.1:${httpPort}` },
    heartbeatMs: 20,
    electionTimeoutMs: 50,
    ...more,
  };
  writeFileSync(path, JSON.stringify(configuration));
  return path;
}

interface Serving {
  readonly child: ChildProcess;
  /** The document that --json prints once the server takes part. */
  readonly ready: Readonly<Record<string, unknown>>;
  stop(signal: NodeJS.Signals): Promise<ProgramResult>;
}

async function serve(config: string): Promise<Serving> {
  const child = spawn(process.execPath, [MAIN, "serve", "--config", config, "--json"]);
  running.push(child);
  let stdout = "";
  let stderr = "";
  child.stderr.setEncoding("utf8").on("data", (text) => {
    stderr += text;
  });
  const ready = await new Promise<Record<string, unknown>>((resolve, reject) => {
    child.stdout.setEncoding("utf8").on("data", (text) => {
      stdout += text;
      if (stdout.endsWith("}\n")) resolve(JSON.parse(stdout));
    });
    child.on("exit", () => reject(new Error(stderr)));
  });
  const exit = once(child, "exit");
  return {
    child,
    ready,
    stop: async (signal) => {
      child.kill(signal);
      const [exitCode] = await exit;
      return { exitCode, stdout, stderr };
    },
  };
}

/** Asks until the server leads. */
async function ask(url: string, options: RequestInit = {}): Promise<unknown> {
  for (;;) {
    const response = await fetch(url, options);
    if (response.status !== 503) return await response.json();
    await new Promise((resolve) => setTimeout(resolve, 20));
  }
}

describe("lockstep serve", () => {
  test("serves by its configuration, prints its status, and exits with 0 at SIGTERM", async () => {
    const { ready, stop } = await serve(await configure());
    expect(ready).toMatchObject({ id: "s1", clusterId: "test", currentTerm: 0 });
    const base = `http://${ready.httpAddress}`;
    const put = { method: "PUT", body: JSON.stringify({ value: "green" }) };
    await ask(`${base}/kv/colour`, put);
    expect(await ask(`${base}/kv/colour`)).toMatchObject({ value: "green" });
    expect(await ask(`${base}/status`)).toMatchObject({ role: "Leader", commitIndex: 2 });
    const metrics = await (await fetch(`${base}/metrics`)).text();
    expect(metrics).toContain('lockstep_role{role="Leader"} 1');
    expect(metrics).toMatch(/lockstep_persist_seconds_count [1-9]/);
    expect(metrics).toMatch(/lockstep_heap_used_bytes [1-9]\d{6,}\n/);
    expect(metrics).toMatch(/lockstep_heap_alive_bytes \d+\n/);
    const { exitCode, stderr } = await stop("SIGTERM");
    expect(exitCode).toBe(0);
    const lines = stderr
      .trim()
      .split("\n")
      .map((line) => JSON.parse(line));
    expect(lines.map(({ message }) => message)).toEqual(["started", "role", "history", "stopped"]);
    expect(lines[0]).toMatchObject({ level: "info", server: "s1", pid: expect.any(Number) });
  });

  test.skipIf(process.platform !== "linux")("serves on when its log has no room", async () => {
    const config = await configure();
    const full = openSync("/dev/full", "w");
    const args = [MAIN, "serve", "--config", config, "--json"];
    const child = spawn(process.execPath, args, { stdio: ["ignore", "pipe", full] });
    closeSync(full);
    running.push(child);
    const exited = once(child, "exit");
    const first = await Promise.race([once(child.stdout ?? child, "data"), exited]);
    expect(String(first[0])).toContain('"clusterId": "test"');
    child.kill("SIGTERM");
    expect(await exited).toEqual([0, null]);
  });

  test.skipIf(process.platform !== "linux")("ends although nobody reads its log", async () => {
    const path = join(folder, "log");
    execFileSync("mkfifo", [path]);
    const pipe = openSync(path, constants.O_RDWR | constants.O_NONBLOCK);
    onTestFinished(() => closeSync(pipe));
    expect(() => {
      for (;;) writeSync(pipe, Buffer.alloc(4096));
    }).toThrow("EAGAIN");
    const args = [MAIN, "serve", "--config", await configure(), "--json"];
    const child = spawn(process.execPath, args, { stdio: ["ignore", "pipe", pipe] });
    running.push(child);
    await once(child.stdout ?? child, "data");
    child.kill("SIGTERM");
    expect(await once(child, "exit")).toEqual([0, null]);
  });

  test("comes back from kill -9 with all that it has acknowledged", async () => {
    const config = await configure({ trace: join(folder, "traces", "s1.ndjson") });
    const first = await serve(config);
    const put = { method: "PUT", body: JSON.stringify({ value: "kept" }) };
    await ask(`http://${first.ready.httpAddress}/kv/key`, put);
    await first.stop("SIGKILL");
    const second = await serve(config);
    expect(await ask(`http://${second.ready.httpAddress}/kv/key`)).toMatchObject({ value: "kept" });
    expect((await second.stop("SIGINT")).exitCode).toBe(0);
  });

  test("does not start with a damaged log, names file and offset, and leaves the log as it is", async () => {
    const config = await configure();
    const serving = await serve(config);
    const base = `http://${serving.ready.httpAddress}`;
    for (let i = 0; i < 3; i++) {
      await ask(`${base}/kv/key`, { method: "PUT", body: JSON.stringify({ value: String(i) }) });
    }
    await serving.stop("SIGTERM");
    const path = join(folder, "s1", "wal", "000000000001.wal");
    const bytes = readFileSync(path);
    bytes[100] = (bytes[100] ?? 0) ^ 1;
    writeFileSync(path, bytes);
    const { exitCode, stderr } = await lockstepAgain(["serve", "--config", config]);
    expect(exitCode).toBe(2);
    expect(stderr).toMatch(/000000000001\.wal is damaged at offset \d+: .*a valid one follows/);
    expect(stderr.trim().split("\n").length).toBe(1);
    expect(readFileSync(path).equals(bytes)).toBe(true);
  });

  test.each([
    ["no setting", {}, [], "id is missing: give --id NAME"],
    [
      "a misspelt one",
      { clusterID: "x" },
      [],
      'there is no setting clusterID (did you mean "clusterId"?)',
    ],
    ["a wrong value", { heartbeatMs: "soon" }, [], 'heartbeatMs is "soon": a positive integer'],
    ["a server that is none", { id: "s9" }, [], "server s9 is not in the cluster: s1"],
    [
      "an HTTP API of a server that is none",
      { http: { S1: "127.0.0.1:1" } },
      [],
      "http names server S1, which is not in the cluster: s1",
    ],
    ["an address without TLS", { listen: "0.0.0.0:1" }, [], "TLS is required"],
    [
      "a part of TLS",
      { tls: { key: "k" } },
      [],
      "s1.json: tls.authority is missing: the path of a",
    ],
    ["a place of no server", { servers: { s1: "here" } }, [], 'servers.s1 is "here": HOST:PORT is'],
    ["segments too small", {}, ["--segment-bytes", "100"], "segmentBytes is 100: an integer is"],
    [
      "segments too large",
      {},
      ["--segment-bytes", "99999999999999"],
      "segmentBytes is 99999999999999: an integer is expected, 4096 at the least and 1073741824 at the most",
    ],
    [
      "an invalid number",
      {},
      ["--segment-bytes", "16MiB"],
      "--segment-bytes 16MiB is not a positive integer",
    ],
    [
      "several HTTP APIs in one flag",
      {},
      ["--http", "s1=127.0.0.1:1,s2=127.0.0.1:2"],
      "once for each server: --http s1=127.0.0.1:1 --http s2=127.0.0.1:2.",
    ],
    ["an unknown level", {}, ["--log-level", "loud"], "info, warn, error is expected"],
    ["a timeout too short", { heartbeatMs: 40 }, [], "elects leaders all the time"],
  ])("%s is bad usage, reported in one line", async (what, more, flags, message) => {
    const config = what === "no setting" ? [] : ["--config", await configure(more)];
    const { exitCode, stderr } = await lockstepAgain(["serve", ...config, ...flags], {
      env: { PATH: process.env.PATH },
    });
    expect(exitCode).toBe(2);
    expect(stderr).toContain(message);
    expect(stderr.trim().split("\n").length).toBe(1);
  });

  test.each([
    ["folder", "a-file/s1", /folder \S+s1 cannot be used: \S+a-file is a file\. Correct the path/],
    ["folder", "a-file", /folder \S+a-file cannot be used: it is a file\. Correct the path/],
    [
      "trace",
      "a-file/s1.ndjson",
      /trace \S+ cannot be written: \S+a-file is a file\. Name a file in a/,
    ],
    ["trace", "a-folder", /trace \S+a-folder cannot be written: it is a folder\. Name a file/],
    ["trace", "not-there/", /trace \S+not-there\/ cannot be written: it is a folder\. Name a file/],
  ])(
    "a %s that is of the wrong kind (%s) is bad input, reported in one line",
    async (setting, path, words) => {
      writeFileSync(join(folder, "a-file"), "");
      mkdirSync(join(folder, "a-folder"));
      const config = await configure({ [setting]: `${folder}/${path}` });
      const before = readdirSync(folder);
      const { exitCode, stderr } = await lockstepAgain(["serve", "--config", config]);
      expect({ exitCode, stderr }).toEqual({ exitCode: 2, stderr: expect.stringMatching(words) });
      expect(stderr.trim().split("\n").length).toBe(1);
      expect(readdirSync(folder)).toEqual(before);
    },
  );

  test.skipIf(process.platform !== "linux").each([
    ["folder", "/sys/s1"],
    ["trace", "/sys/traces/s1.ndjson"],
  ])(
    "a %s that the machine does not allow (%s) is a problem of the environment",
    async (setting, path) => {
      const { exitCode, stderr } = await lockstepAgain([
        "serve",
        "--config",
        await configure({ [setting]: path }),
      ]);
      expect({ exitCode, stderr }).toEqual({
        exitCode: 3,
        stderr: expect.stringMatching(/^lockstep serve: E\w+: .*: .+\n$/),
      });
    },
  );

  test("an address that is in use is reported, and nothing is left locked", async () => {
    const config = await configure();
    const first = await serve(config);
    const other = join(folder, "other.json");
    const settings = JSON.parse(readFileSync(config, "utf8"));
    writeFileSync(other, JSON.stringify({ ...settings, folder: join(folder, "other") }));
    const { exitCode, stderr } = await lockstepAgain(["serve", "--config", other]);
    expect(exitCode).toBe(3);
    expect(stderr).toContain("is in use by another program");
    expect(existsSync(join(folder, "other"))).toBe(false);
    const again = await lockstepAgain(["serve", "--config", config]);
    expect(again.stderr).toContain(`is in use by process ${first.child.pid}`);
    await first.stop("SIGTERM");
    const free = await serve(other);
    expect((await free.stop("SIGTERM")).exitCode).toBe(0);
  });

  test.each(["servers", "http"] as const)(
    "a first start whose address (%s) is in use leaves nothing behind",
    async (setting) => {
      const taken = createServer().listen(0, "127.0.0.1");
      await once(taken, "listening");
      const address = taken.address();
      const port = typeof address === "object" ? address?.port : 0;
      const trace = join(folder, "traces", "s1.ndjson");
      const config = await configure({ trace, [setting]: { s1: `127.0.0.1:${port}` } });
      const { exitCode, stderr } = await lockstepAgain(["serve", "--config", config]);
      expect({ exitCode, stderr }).toMatchObject({
        exitCode: 3,
        stderr: expect.stringContaining("is in use by another program"),
      });
      expect(readdirSync(folder)).toEqual(["s1.json"]);
      taken.close();
      const served = await serve(config);
      expect((await served.stop("SIGTERM")).exitCode).toBe(0);
    },
  );
});
