/** What all clients together can make a server remember has a limit. */
import { once } from "node:events";
import { get } from "node:http";
import { afterEach, expect, test, vi } from "vitest";
import { ClusterClient, StoreClient } from "../../../src/index.ts";
import { writeRequest } from "../../../src/server/codec/index.ts";
import { BackupParts } from "../../../src/server/endpoints/backup-parts.ts";
import { askOverTcp } from "../../../src/server/members/ask-server.ts";
import type { NodeServerOptions } from "../../../src/server/settings/options.ts";
import { FakeCluster, openListeners } from "../client/fake-cluster.ts";
import { closeNodes, until } from "../transport/pair.ts";
import { closeRaw, dialRaw, frame, hello } from "../transport/raw.ts";
import { ask, openApi } from "./http.ts";

const MI = 1024 * 1024;
const HELLO = hello({ role: "client", to: "s1" });
const LONG = "x".repeat(MI / 2);

afterEach(async () => {
  vi.restoreAllMocks();
  closeRaw();
  await closeNodes();
});

function withLongValue(): FakeCluster {
  const cluster = new FakeCluster();
  cluster.apply(JSON.stringify({ operation: { type: "put", key: "long", value: LONG } }));
  return cluster;
}

const request = (kind: "propose" | "read", text: string): Buffer =>
  frame((writer) => writeRequest(writer, { number: 1, kind, text }));

test.each([
  ["half a request", request("propose", LONG + LONG).subarray(0, MI / 2)],
  [
    "answers that are not read",
    Buffer.concat(Array(30).fill(request("read", '{"type":"get","key":"long"}'))),
  ],
])("clients that each leave %s are dropped, and others are served", async (_, bytes) => {
  const { addresses, nodes, listeners } = await openListeners(withLongValue(), ["s1"], {
    maxBufferBytes: 4 * MI,
    slowMilliseconds: 1_000_000,
  });
  const client = new ClusterClient({ servers: addresses });
  await client.status("s1");
  for (let count = 0; count < 10; count++) dialRaw(addresses.s1 ?? "", HELLO, bytes).socket.pause();
  await until(() => JSON.stringify(nodes[0]?.logged).includes("buffers for clients are full"));
  await until(() => (listeners[0]?.counters().connections ?? 99) <= 5);
  expect((await client.status("s1")).id).toBe("s1");
  client.close();
});

test("clients that once sent a long request are not dropped for it", async () => {
  const { addresses, nodes } = await openListeners(withLongValue(), ["s1"], {
    maxBufferBytes: 4 * MI,
  });
  const clients = Array.from({ length: 12 }, () => new StoreClient({ servers: addresses }));
  for (const client of clients) expect((await client.put("long", LONG))?.length).toBe(LONG.length);
  expect(nodes[0]?.logged).toEqual([]);
  for (const client of clients) client.close();
});

test("over HTTP, answers count until they are read", async () => {
  const logged: string[] = [];
  const log = (_: string, message: string) => logged.push(message);
  const address = await openApi(withLongValue(), "s1", { maxBufferBytes: 4 * MI, log });
  for (let count = 0; count < 12; count++) {
    expect((await ask(`${address}/kv/long`)).status).toBe(200);
  }
  expect(logged).toEqual([]);
  dialRaw(address, "GET /kv/long HTTP/1.1\r\nhost: localhost\r\n\r\n".repeat(60)).socket.pause();
  await until(() => logged.length > 0);
  expect(logged[0]).toContain("buffers for clients are full");
  // A new connection: the server may be closing the idle one of `ask` at this very moment.
  const [response] = await once(get(`http://${address}/kv/long`, { agent: false }), "response");
  await once(response.resume(), "end");
  expect(response.statusCode).toBe(200);
});

test("over HTTP, a client too many gets 503, and a probe gets its answer", async () => {
  const address = await openApi(new FakeCluster(), "s1", { maxClients: 0 });
  const { status, headers, body } = await ask(`${address}/kv/k`, "PUT", { value: "1" });
  expect([status, headers.get("retry-after"), headers.get("connection")]).toEqual([
    503,
    "1",
    "close",
  ]);
  expect(body).toMatchObject({ mayHaveBeenExecuted: false });
  for (const path of ["live", "ready", "leading", "status", "metrics"]) {
    expect((await ask(`${address}/${path}`)).status).toBe(200);
  }
});

test("a backup keeps its place until it is read, closed, or idle while no place is free", async () => {
  const backup = async () => ({ index: 1, term: 1, texts: ["state"] });
  const server = { ...new FakeCluster().server("s1"), backup };
  const inProgress = { count: 0 };
  const connect = () => new BackupParts(server, inProgress);
  const [read, closed, idle, again, late] = [connect(), connect(), connect(), connect(), connect()];
  const begun = await Promise.all([read, closed, idle, again, late].map((one) => one.answer("")));
  expect(begun.at(-1)).toEqual({
    status: "refused",
    reason: "4 backups are in progress: try again",
  });
  expect((await again.answer("")).status).toBe("executed");
  expect(await read.answer("next")).toMatchObject({ answer: "state" });
  expect(await read.answer("next")).toMatchObject({ answer: "" });
  closed.close();
  vi.spyOn(performance, "now").mockReturnValue(performance.now() + 61_000);
  idle.sweep();
  expect(inProgress.count).toBe(2);
  for (const one of [read, connect()]) await one.answer("");
  for (const one of [read, idle, again]) one.sweep();
  expect(inProgress.count).toBe(3);
  // An empty part would say that the backup is complete.
  expect((await idle.answer("next")).status).toBe("refused");
  expect((await late.answer("")).status).toBe("executed");
});

test("changes of the members open few connections at a time", async () => {
  const { addresses } = await openListeners(new FakeCluster(), ["s2"]);
  const askServer = askOverTcp({ id: "s1", clusterId: "test" } as NodeServerOptions);
  const askS2 = () => askServer("s2", addresses.s2 ?? "");
  const answers = await Promise.all(Array.from({ length: 20 }, askS2));
  expect(answers.filter((answer) => answer === "busy")).toHaveLength(12);
  expect(await askS2()).not.toBe("busy");
});
