/** Connections to the HTTP API that never send a request are closed, and others are served. */
import { connect, type Socket } from "node:net";
import { connect as connectTls } from "node:tls";
import { afterEach, beforeAll, describe, expect, onTestFinished, test, vi } from "vitest";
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
afterEach(async () => {
  for (const socket of sockets) socket.destroy();
  sockets.clear();
  await Promise.all(apis.splice(0).map((api) => api.close()));
});

async function openApi(options: Partial<HttpApiOptions>): Promise<HttpApi> {
  const api = await HttpApi.open({
    server: new FakeCluster().server("s1"),
    listen: "127.0.0.1:0",
    tls: own,
    addresses: {},
    log: () => {},
    requestMilliseconds: 1000,
    ...options,
  });
  apis.push(api);
  return api;
}

function dial({ address }: HttpApi, bytes: Buffer | string = ""): Promise<number> {
  const [host = "", port] = address.split(":");
  const begin = performance.now();
  const socket = connect({ host, port: Number(port) });
  sockets.add(socket);
  socket.on("error", () => {});
  if (bytes.length > 0) socket.write(bytes);
  socket.resume();
  return new Promise((resolve) => socket.on("close", () => resolve(performance.now() - begin)));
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
    const api = await openApi({ requestMilliseconds: 60_000 });
    // A quarter of these may be in their handshake.
    vi.spyOn(Descriptors.prototype, "limit", "get").mockReturnValue(256);
    vi.spyOn(Descriptors.prototype, "isReserved").mockReturnValue(false);
    vi.spyOn(Descriptors.prototype, "isScarce").mockReturnValue(false);
    onTestFinished(() => void vi.restoreAllMocks());
    const begin = performance.now();
    const ends = Array.from({ length: 200 }, () => dial(api));
    await Promise.all(ends.slice(0, 130));
    expect(await ask(api)).toMatch(/^HTTP\/1.1 200 /);
    await api.close();
    await Promise.all(ends);
    expect(performance.now() - begin).toBeLessThan(5000);
  });

  test("a burst of 200 clients waits for its handshakes, and none is reset", async () => {
    const api = await openApi({ requestMilliseconds: 60_000 });
    // On a busy machine the burst may take longer than one handshake may.
    vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout"] });
    onTestFinished(() => void vi.useRealTimers());
    const answers = await Promise.all(Array.from({ length: 200 }, () => ask(api)));
    expect(answers.filter((answer) => !answer.startsWith("HTTP/1.1 200 "))).toEqual([]);
  });

  test.each([
    ["says nothing", ""],
    ["begins a handshake and no more", BEGUN],
    ["does not speak TLS", "GET /status HTTP/1.1\r\nhost: s1\r\n\r\n"],
  ])("a connection that %s is ended", async (_, bytes) => {
    const api = await openApi({});
    expect(await dial(api, bytes)).toBeLessThan(5000);
    expect(await ask(api)).toMatch(/^HTTP\/1.1 200 /);
  });
});

test("without TLS, a silent connection is closed", async () => {
  const api = await openApi({ tls: null });
  expect(await dial(api)).toBeLessThan(5000);
});
