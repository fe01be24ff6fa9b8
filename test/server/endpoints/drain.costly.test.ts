/** What the clients of a server learn when it stops. */
import { once } from "node:events";
import { type AddressInfo, createServer } from "node:net";
import { afterEach, expect, onTestFinished, test } from "vitest";
import { startServer } from "../../../src/index.ts";
import { ServerConnection } from "../../../src/server/client/server-connection.ts";
import {
  FRAME,
  FrameReader,
  READS_GOODBYE,
  STOPPING,
  writeRequest,
} from "../../../src/server/codec/index.ts";
import { redirectIfStopping } from "../../../src/server/endpoints/drain.ts";
import { makeTemporaryFolder } from "../../temporary.ts";
import { Register, until } from "../cluster.ts";
import { closeRaw, dialRaw, frame, hello, type Raw } from "../transport/raw.ts";

afterEach(closeRaw);

async function start() {
  const folder = makeTemporaryFolder("lockstep-drain-");
  const machine = new Register();
  const server = await startServer({
    founding: true,
    id: "s2",
    clusterId: "test",
    servers: { s2: "127.0.0.1:0" },
    http: { s2: "127.0.0.1:0" },
    timing: { heartbeatMs: 10, electionTimeoutMs: 60 },
    segmentBytes: 64 * 1024,
    folder,
    machine,
  });
  onTestFinished(() => server.stop());
  await server.waitForLeader();
  return { server, machine, address: server.address ?? "", http: server.httpAddress ?? "" };
}

const propose = (number: number) =>
  frame((writer) => writeRequest(writer, { number, kind: "propose", text: "x" }));

function listKinds({ received }: Raw): number[] {
  const reader = new FrameReader(1024);
  reader.push(received);
  const kinds: number[] = [];
  for (let body = reader.next(); body !== null; body = reader.next()) kinds.push(body[0] ?? 0);
  return kinds;
}

test("a command that crosses the stop on its way is known not to have run", async () => {
  const { server, machine, address } = await start();
  let isHeld = false;
  const proxy = createServer((client) => {
    const { socket } = dialRaw(address);
    socket.pipe(client.on("error", () => {}));
    client.on("data", (bytes) => isHeld || socket.write(bytes)).on("close", () => socket.end());
  });
  await once(proxy.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => void proxy.close());
  const connection = await ServerConnection.open({
    id: "s2",
    address: `127.0.0.1:${(proxy.address() as AddressInfo).port}`,
    clusterId: null,
    name: "rare",
    tls: null,
    connectMilliseconds: 20_000,
  });

  isHeld = true;
  const answer = connection.request("propose", "late", 20_000);
  await server.stop();
  expect(await answer).toEqual({ status: "refused", reason: STOPPING, code: "stopping" });
  expect(machine.commands).toEqual([]);
});

test("the goodbye follows all answers, and a client that stays does not hold the stop", async () => {
  const { server, machine, address } = await start();
  const raw = dialRaw(address, hello({ role: "client", servers: READS_GOODBYE }), propose(1));
  await until(() => (machine.commands.length === 1 ? true : null));

  const stopped = server.stop();
  await until(() => (listKinds(raw).includes(FRAME.goodbye) ? true : null));
  raw.socket.write(propose(2));
  await Promise.all([stopped, raw.ended]);
  expect(listKinds(raw)).toEqual([FRAME.helloAnswer, FRAME.response, FRAME.goodbye]);
  expect(await server.stopped).toBeNull();
});

test("a client of an earlier release gets no goodbye", async () => {
  const { server, machine, address } = await start();
  const raw = dialRaw(address, hello({ role: "client" }), propose(1));
  await until(() => (machine.commands.length === 1 ? true : null));
  await Promise.all([server.stop(), raw.ended]);
  expect(listKinds(raw)).toEqual([FRAME.helloAnswer, FRAME.response]);
});

test("an idle HTTP connection gets a last 503, for a request that may be on its way", async () => {
  const { server, http } = await start();
  const raw = dialRaw(http, "GET /live HTTP/1.1\r\nHost: 127.0.0.1\r\n\r\n");
  await until(() => (raw.received.includes("isLive") ? true : null));
  await Promise.all([server.stop(), raw.ended]);
  const last = `${raw.received}`.split("HTTP/1.1 ").at(-1);
  expect(last).toMatch(/^503 .*connection: close.*"mayHaveBeenExecuted":false/s);
});

test("an HTTP request whose body is still arriving is answered", async () => {
  const { server, machine, http } = await start();
  const head = "PUT /kv/a HTTP/1.1\r\nHost: 127.0.0.1\r\nContent-Length: 13\r\n";
  const raw = dialRaw(http, `${head}Expect: 100-continue\r\n\r\n`);
  await until(() => (raw.received.includes("100 Continue") ? true : null));

  const stopped = server.stop();
  await until(() => (server.status().notReady === "it has stopped" ? true : null));
  raw.socket.write('{"value":"b"}');
  await Promise.all([stopped, raw.ended]);
  expect(`${raw.received}`).toContain(`{"error":"${STOPPING}","mayHaveBeenExecuted":false}`);
  expect(machine.commands).toEqual([]);
});

test("a stopping server redirects only if it knows another leader", () => {
  const stopping = { status: "refused", reason: STOPPING, code: "stopping" } as const;
  const unknown = { status: "unknown", reason: STOPPING } as const;
  const knows = { otherLeader: () => "s1" };
  expect(redirectIfStopping(stopping, knows)).toEqual({ status: "notLeader", leader: "s1" });
  expect(redirectIfStopping(stopping, { otherLeader: () => null })).toBe(stopping);
  expect(redirectIfStopping(unknown, knows)).toBe(unknown);
});
