/** Resumed TLS sessions must not admit a client without a certificate. */
import { connect as connectTls, type SecureVersion, type TLSSocket } from "node:tls";
import { afterEach, beforeAll, describe, expect, test } from "vitest";
import {
  FrameReader,
  type Hello,
  type HelloAnswer,
  readHelloAnswer,
} from "../../../src/server/codec/index.ts";
import { HttpApi } from "../../../src/server/endpoints/http-api.ts";
import type { TlsOptions } from "../../../src/server/settings/options.ts";
import { certificateFault } from "../../../src/server/transport/tls.ts";
import { makeAuthority, makeCertificate } from "../certificates.ts";
import { FakeCluster, openListeners } from "../client/fake-cluster.ts";
import { closeNodes, startNode } from "./pair.ts";
import { hello } from "./raw.ts";

let s1: TlsOptions;
let s2: TlsOptions;
let client: TlsOptions;
/** Signed by another authority. */
let stranger: TlsOptions;

beforeAll(async () => {
  const [authority, another] = await Promise.all([makeAuthority(), makeAuthority("another")]);
  [s1, s2, client, stranger] = await Promise.all([
    makeCertificate(authority, { names: ["s1"] }),
    makeCertificate(authority, { names: ["s2"] }),
    makeCertificate(authority, {}),
    makeCertificate(another, { names: ["s1"] }),
  ]);
});

afterEach(closeNodes);

interface Visit {
  readonly received: Buffer;
  /** The session from the server, for resumption. */
  readonly session: Buffer | null;
  readonly isTakenUpAgain: boolean;
}

/** Connects with a certificate or none, and says something. It ends at the first reply, or if the server closes. */
function visit(
  address: string,
  tls: TlsOptions | null,
  session: Buffer | null,
  bytes: Buffer | string,
  maxVersion: SecureVersion = "TLSv1.3",
): Promise<Visit> {
  const [host = "", port] = address.split(":");
  return new Promise((resolve) => {
    const socket: TLSSocket = connectTls({
      host,
      port: Number(port),
      rejectUnauthorized: false,
      maxVersion,
      ...(tls === null ? {} : { cert: tls.certificate, key: tls.key }),
      ...(session === null ? {} : { session }),
    });
    let received = Buffer.alloc(0);
    let given: Buffer | null = null;
    let isTakenUpAgain = false;
    socket.on("secureConnect", () => {
      isTakenUpAgain = socket.isSessionReused();
      socket.write(bytes);
    });
    socket.on("session", (last: Buffer) => {
      given = last;
    });
    socket.on("data", (piece: Buffer) => {
      received = Buffer.concat([received, piece]);
      socket.destroy();
    });
    socket.on("error", () => {});
    socket.on("close", () => resolve({ received, session: given, isTakenUpAgain }));
  });
}

/** Visits, and then again with the session of the first visit, if there was one. */
async function visitTwice(address: string, tls: TlsOptions | null, bytes: Buffer | string) {
  const first = await visit(address, tls, null, bytes);
  const second = await visit(address, tls, first.session, bytes);
  return { first, second };
}

function answerIn({ received }: Visit): HelloAnswer | null {
  const reader = new FrameReader(4096);
  reader.push(received);
  const body = reader.next();
  return body === null ? null : readHelloAnswer(body);
}

const ROLES: readonly [string, Partial<Hello>][] = [
  ["a client", { role: "client", clusterId: "", from: "mallory", to: "" }],
  ["a server", { role: "server", from: "s1" }],
];

describe.each(ROLES)("as %s", (_, fields) => {
  test.each(["no", "another authority's"])(
    "nobody with %s certificate is welcomed, nor with the session of an earlier visit",
    async (which) => {
      const { addresses } = await openListeners(new FakeCluster(), ["s2"], {}, s2);
      const tls = which === "no" ? null : stranger;
      const { first, second } = await visitTwice(addresses.s2 ?? "", tls, hello(fields));
      expect([answerIn(first), answerIn(second)]).toEqual([null, null]);
    },
  );

  test("a client must show its certificate each time", async () => {
    const to = await startNode({
      id: "s2",
      servers: { s1: "127.0.0.1:1", s3: "127.0.0.1:2" },
      tls: s2,
    });
    to.transport.acceptClients(() => {});
    const own = fields.role === "server" ? s1 : client;
    const { first, second } = await visitTwice(to.transport.address, own, hello(fields));
    expect([answerIn(first)?.status, answerIn(second)?.status]).toEqual(["welcome", "welcome"]);
    expect(second.isTakenUpAgain).toBe(false);
  });
});

test("over HTTPS nobody is served without a certificate, nor with an earlier session", async () => {
  const api = await HttpApi.open({
    server: new FakeCluster().server("s2"),
    listen: "127.0.0.1:0",
    tls: s2,
    addresses: {},
    log: () => {},
  });
  const request = "GET /status HTTP/1.1\r\nhost: s2\r\nconnection: close\r\n\r\n";
  for (const tls of [null, stranger]) {
    const { first, second } = await visitTwice(api.address, tls, request);
    expect([String(first.received), String(second.received)]).toEqual(["", ""]);
  }
  const { first, second } = await visitTwice(api.address, client, request);
  expect(String(first.received)).toMatch(/^HTTP\/1.1 200 /);
  expect(String(second.received)).toMatch(/^HTTP\/1.1 200 /);
  expect(second.isTakenUpAgain).toBe(false);
  await api.close();
});

test("older TLS versions, which allow renegotiation, are rejected over TCP and HTTPS", async () => {
  const { addresses } = await openListeners(new FakeCluster(), ["s2"], {}, s2);
  const server = new FakeCluster().server("s2");
  const listen = "127.0.0.1:0";
  const api = await HttpApi.open({ server, listen, tls: s2, addresses: {}, log: () => {} });
  for (const address of [addresses.s2 ?? "", api.address]) {
    const { received } = await visit(address, client, null, hello(), "TLSv1.2");
    expect(received.length).toBe(0);
  }
  await api.close();
});

test("authorized is not enough if no certificate was shown", () => {
  const shown = { authorized: true, authorizationError: new Error("none") } as const;
  const none = { ...shown, getPeerX509Certificate: () => undefined };
  expect(certificateFault(none)).toBe("no certificate was shown");
});
