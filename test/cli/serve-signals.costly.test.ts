/** No ordinary signal ends a server without its orderly stop, and no flag of V8 changes beside it. */
import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { afterEach, beforeEach, expect, test } from "vitest";
import { freePorts } from "../../src/server/cluster/network/ports.ts";
import { makeTemporaryFolder } from "../temporary.ts";
import { MAIN, runProgram } from "./program.ts";

const PROBES = new URL("./serve-probes.mjs", import.meta.url).href;

let folder: string;
let child: ChildProcess | undefined;
beforeEach(() => {
  folder = makeTemporaryFolder();
});
afterEach(() => {
  child?.kill("SIGKILL");
});

async function makeCommand(): Promise<string[]> {
  const [port] = await freePorts(1);
  const server = `--cluster c --id s1 --segment-bytes 262144 --server s1=127.0.0.1:${port}`;
  return [
    "--import",
    PROBES,
    MAIN,
    "serve",
    "--founding",
    ...server.split(" "),
    "--folder",
    join(folder, "s1"),
  ];
}

/** Resolves when the server leads. See `serve-probes.mjs` for the variables. */
async function serve(variables: Readonly<Record<string, string>>) {
  const server = spawn(process.execPath, await makeCommand(), {
    env: { ...process.env, ...variables },
  });
  child = server;
  const ended = once(server, "close");
  let log = "";
  await new Promise<void>((resolve, reject) => {
    server.stderr.setEncoding("utf8").on("data", (text) => {
      log += text;
      if (log.includes('"history"')) resolve();
    });
    server.on("close", () => reject(new Error(log)));
  });
  const readMessages = () =>
    log.split("\n").flatMap((line) => (line ? JSON.parse(line).message : []));
  return { server, ended, readMessages };
}

test.each([
  ["SIGINT", "SIGINT"],
  ["SIGTERM", "SIGTERM"],
  ["SIGTERM", "SIGHUP"],
  ["SIGHUP", "SIGHUP"],
  ["SIGHUP", "SIGTERM"],
] as const)("stops in order at %s, although %s follows at once", async (first, second) => {
  const { server, ended, readMessages } = await serve({ PROBE_SIGNALS: `${first} ${second}` });
  server.kill(first);
  expect(await ended).toEqual([0, null]);
  expect(readMessages().at(-1)).toBe("stopped");
});

test("a later signal ends a stop that hangs", async () => {
  const { server, ended } = await serve({ PROBE_HANGS: "1" });
  const timer = setInterval(() => server.kill("SIGINT"), 100);
  expect(await ended.finally(() => clearInterval(timer))).toEqual([null, "SIGINT"]);
});

test("sets each flag of V8 before the folder exists", async () => {
  const file = join(folder, "flags");
  const { server, ended } = await serve({ PROBE_FLAGS: file, PROBE_FOLDER: join(folder, "s1") });
  server.kill("SIGTERM");
  await ended;
  const lines = readFileSync(file, "utf8").trim().split("\n");
  expect(lines).toContain("before --heap-growing-percent=100");
  expect(lines.filter((line) => !line.startsWith("before "))).toEqual([]);
});

/** Runs a command in a terminal, and closes that when the server leads. */
const CLOSE_TERMINAL = `
import os, pty, sys
pid, terminal = pty.fork()
if pid == 0: os.execv(sys.argv[1], sys.argv[1:])
text = b""
while b'"history"' not in text: text += os.read(terminal, 4096)
os.close(terminal)
print(os.waitstatus_to_exitcode(os.waitpid(pid, 0)[1]))
`;

test.runIf(process.platform === "linux")("stops in order when its terminal closes", async () => {
  const command = [process.execPath, ...(await makeCommand())];
  const { stdout } = await runProgram("python3", ["-c", CLOSE_TERMINAL, ...command]);
  expect(stdout).toBe("0\n");
});
