/** Connections to the HTTP API that never send a request are closed, and others are served. */
import { Server as HttpsServer } from "node:https";
import { connect, Socket } from "node:net";
import { connect as connectTls } from "node:tls";
import { afterEach, beforeAll, beforeEach, describe, expect, test, vi } from "vitest";
import { HttpApi, type HttpApiOptions } from "../../../src/server/endpoints/http-api.ts";
import type { TlsOptions } from "../../../src/server/settings/options.ts";
import { Descriptors } from "../../../src/server/transport/descriptors.ts";
import { makeAuthority, makeCertificate } from "../certificates.ts";
import { FakeCluster } from "../client/fake-cluster.ts";

let own: TlsOptions;
let client: TlsOptions;
beforeAll(async () => {
  const authority = await makeAuthority();
  own = await makeCertificate(authority, { names: ["s1"], addresses: ["127.0.0.1"] });
  client = await makeCertificate(authority, {});
});

const sockets = new Set<Socket>();
const apis: HttpApi[] = [];
// No handshake times out unless a test moves the clock, however busy the machine is.
beforeEach(() => {
  vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout"] });
  // Node's own limit for a handshake uses this method, whose timer cannot be faked.
  vi.spyOn(Socket.prototype, "setTimeout").mockReturnThis();
});
afterEach(async () => {
  vi.useRealTimers();
  vi.restoreAllMocks();
  for (const socket of sockets) socket.destroy();
  sockets.clear();
  await Promise.all(apis.splice(0).map((api) => api.close()));
});

async function openApi(options: Partial<HttpApiOptions>): Promise<HttpApi> {
  const listen = vi.spyOn(HttpsServer.prototype, "listen");
  const api = await HttpApi.open({
    server: new FakeCluster().server("s1"),
    listen: "127.0.0.1:0",
    tls: own,
    addresses: {},
    log: () => {},
    requestMilliseconds: 60_000,
    ...options,
  });
  // Node also limits the real time between a handshake and its request.
  for (const server of listen.mock.contexts as HttpsServer[])
    Object.assign(server, { headersTimeout: 0, requestTimeout: 0 });
  apis.push(api);
  return api;
}

/** Connects, and resolves when the connection is closed. */
function dial({ address }: HttpApi, bytes: Buffer | string = ""): Promise<void> {
  const [host = "", port] = address.split(":");
  const socket = connect({ host, port: Number(port) });
  sockets.add(socket);
  socket.on("error", () => {});
  if (bytes.length > 0) socket.write(bytes);
  socket.resume();
  return new Promise((resolve) => socket.on("close", () => resolve()));
}

/** The API's answer to a client with a valid certificate. */
function ask({ address }: HttpApi): Promise<string> {
  const [host = "", port] = address.split(":");
  const { certificate: cert, key, authority: ca } = client;
  return new Promise((resolve) => {
    const socket = connectTls({ host, port: Number(port), ca, cert, key });
    let received = "";
    socket.on("data", (piece) => {
      received += piece;
    });
    socket.on("error", () => {});
    socket.on("close", () => resolve(received));
    socket.write("GET /status HTTP/1.1\r\nhost: s1\r\nconnection: close\r\n\r\n");
  });
}

/** The beginning of a TLS handshake: a record of 512 bytes that does not come. */
const BEGUN = Buffer.from([0x16, 0x03, 0x01, 0x02, 0x00, 0x01]);

describe("over TLS", () => {
  test("many silent connections do not block other clients, or the closing of the API", async () => {
    const api = await openApi({});
    // A quarter of these may be in their handshake.
    vi.spyOn(Descriptors.prototype, "limit", "get").mockReturnValue(256);
    vi.spyOn(Descriptors.prototype, "isReserved").mockReturnValue(false);
    vi.spyOn(Descriptors.prototype, "isScarce").mockReturnValue(false);
    const ends = Array.from({ length: 200 }, () => dial(api));
    await Promise.all(ends.slice(0, 130));
    expect(await ask(api)).toMatch(/^HTTP\/1.1 200 /);
    await api.close();
    await Promise.all(ends);
  });

  test("a burst of 200 clients waits for its handshakes, and none is reset", async () => {
    const api = await openApi({});
    const answers = await Promise.all(Array.from({ length: 200 }, () => ask(api)));
    expect(answers.filter((answer) => !answer.startsWith("HTTP/1.1 200 "))).toEqual([]);
  });

  test.each([
    ["says nothing", ""],
    ["begins a handshake and no more", BEGUN],
  ])("a connection that %s is ended at its time limit", async (_, bytes) => {
    const api = await openApi({ requestMilliseconds: 1000 });
    const closed = dial(api, bytes);
    // The API accepts connections in order, so it has the silent one once it answers.
    expect(await ask(api)).toMatch(/^HTTP\/1.1 200 /);
    vi.advanceTimersByTime(1000);
    await closed;
    expect(await ask(api)).toMatch(/^HTTP\/1.1 200 /);
  });

  test("a connection that does not speak TLS is ended at once", async () => {
    const api = await openApi({});
    await dial(api, "GET /status HTTP/1.1\r\nhost: s1\r\n\r\n");
    expect(await ask(api)).toMatch(/^HTTP\/1.1 200 /);
  });
});

test("without TLS, a silent connection is closed", async () => {
  const api = await openApi({ tls: null, requestMilliseconds: 1000 });
  await expect(dial(api)).resolves.toBeUndefined();
});
