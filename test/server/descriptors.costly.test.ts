/** A real process with few descriptors, and more connections than that on each of its ports. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { join } from "node:path";
import { expect, onTestFinished } from "vitest";
import { StoreClient } from "../../src/index.ts";
import { freePorts } from "../../src/server/cluster/network/ports.ts";
import { test } from "../temporary.ts";
import { until } from "./cluster.ts";
import { closeRaw, dialRaw, hello } from "./transport/raw.ts";

const LIMIT = 256;
const IDS = ["s1", "s2", "s3"];

async function freeAddresses(): Promise<Record<string, string>[]> {
  const ports = await freePorts(2 * IDS.length);
  return [0, 3].map((first) =>
    Object.fromEntries(IDS.map((id, at) => [id, `127.0.0.1:${ports[first + at]}`])),
  );
}

/** Dials, and waits for the first answer or the end. */
async function answerTo(address: string, request: Buffer | string): Promise<string> {
  const raw = dialRaw(address, request);
  await Promise.race([raw.ended, once(raw.socket, "data").catch(() => {})]);
  return String(raw.received);
}

const get = (path: string): string => `GET ${path} HTTP/1.1\r\nhost: localhost\r\n\r\n`;

test.runIf(process.platform !== "win32")(
  "a crowd on all ports ends no server",
  async ({ folder }) => {
    const [servers = {}, http = {}] = await freeAddresses();
    const options = IDS.map((id) => ({
      id,
      clusterId: "test",
      servers,
      http,
      health: "127.0.0.1:0",
      folder: join(folder, id),
      segmentBytes: 4096,
      limits: { snapshotBytes: 10_000 },
    }));
    const program = [process.execPath, join(import.meta.dirname, "crowded-servers.mjs")];
    const limited = ["-c", `ulimit -n ${LIMIT} && exec "$@"`, "sh"];
    const child = spawn("/bin/sh", [...limited, ...program, JSON.stringify(options)]);
    const ended = once(child, "close");
    onTestFinished(async () => {
      closeRaw();
      child.kill("SIGKILL");
      await ended;
    });
    let log = "";
    for (const stream of [child.stdout, child.stderr]) stream.on("data", (piece) => (log += piece));
    const logged = (line: RegExp) =>
      until(() => {
        expect(child.exitCode, log).toBe(null);
        return line.exec(log);
      });
    const health: string[] = JSON.parse((await logged(/^ready (.*)\n/m))[1] ?? "");
    const { s1: address = "" } = servers;
    const { s1: api = "" } = http;

    const client = hello({ role: "client", to: "" });
    const answers: string[] = [];
    for (let count = 0; count < LIMIT; count++) answers.push(await answerTo(address, client));
    const rejected = answers.filter((answer) => answer.includes("too many clients")).length;
    expect(rejected).toBeGreaterThan(LIMIT / 2);
    expect(rejected).toBeLessThan(LIMIT - 20);
    await logged(/too many clients .*may open 256 files/);
    expect(log.match(/too many clients/g)?.length).toBeLessThan(5);

    for (const port of [...Object.values(servers), ...Object.values(http), ...health]) {
      const mute = Array.from({ length: LIMIT / 2 }, () => dialRaw(port));
      await until(() => mute.some(({ socket }) => socket.destroyed) || null);
    }
    child.stdin.write("write\n");
    await logged(/^written$/m);
    expect(log).not.toContain("EMFILE");

    expect(await answerTo(health[0] ?? "", get("/live"))).toMatch(/^HTTP\/1.1 200/);
    const metrics = await (await fetch(`http://${api}/metrics`)).text();
    expect(metrics).toContain(`lockstep_clients_refused_total{protocol="tcp"} ${rejected}\n`);
    expect(metrics).toContain(`lockstep_descriptor_limit ${LIMIT}\n`);

    const late = new StoreClient({ servers, timeoutMilliseconds: 20_000 });
    onTestFinished(() => late.close());
    const put = late.put("late", "1");
    closeRaw();
    expect(await put).toBe(null);
  },
);
