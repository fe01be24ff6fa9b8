/** Open connections end when TLS would no longer accept their certificate. */
import { once } from "node:events";
import { connect } from "node:tls";
import { afterEach, expect, onTestFinished, test, vi } from "vitest";
import { ServerConnection } from "../../../src/server/client/server-connection.ts";
import type { TlsOptions } from "../../../src/server/settings/options.ts";
import { parseAddress } from "../../../src/server/transport/address.ts";
import { checkConnections } from "../../../src/server/transport/certificate-watch.ts";
import { RenewableTls } from "../../../src/server/transport/renewable-tls.ts";
import { type Authority, makeAuthority, makeCertificate } from "../certificates.ts";
import { FakeCluster, openListeners } from "../client/fake-cluster.ts";
import { openApi } from "../endpoints/http.ts";
import { closeNodes, type Node, startNode, until } from "./pair.ts";

const [kept, removed] = [await makeAuthority("kept"), await makeAuthority("removed")];
const BOTH = `${kept.certificate}\n${removed.certificate}`;
const HOUR = 3_600_000;
const IN_AN_HOUR = new Date(Date.now() + HOUR);

afterEach(async () => {
  vi.restoreAllMocks();
  await closeNodes();
});

async function tlsOf(signer: Authority, name?: string, notAfter?: Date): Promise<TlsOptions> {
  const names = name === undefined ? [] : [name];
  const own = await makeCertificate(signer, notAfter ? { names, notAfter } : { names });
  return { ...own, authority: BOTH };
}

function letTwoHoursPass(): void {
  vi.spyOn(Date, "now").mockReturnValue(Date.now() + 2 * HOUR);
}

function trustOnly(tls: RenewableTls, authority: string): void {
  tls.renew({ certificate: tls.certificate, key: tls.key, authority });
}

const logOf = (node?: Node): string => node?.logged.map(({ message }) => message).join("\n") ?? "";

/** A server, and a way to connect to it over TCP and HTTPS. */
async function serve(own: TlsOptions) {
  const tls = new RenewableTls("s1", own);
  const cluster = new FakeCluster();
  const { addresses, nodes } = await openListeners(cluster, ["s1"], {}, tls);
  const api = await openApi(cluster, "s1", { tls });
  const visit = async (client: TlsOptions) => {
    const tcp = await ServerConnection.open({
      id: "s1",
      address: addresses.s1 ?? "",
      clusterId: null,
      name: "test",
      tls: client,
      connectMilliseconds: 10_000,
    });
    const { authority: ca, certificate: cert, key } = client;
    const https = connect({ ...parseAddress(api), servername: "s1", ca, cert, key });
    https.on("error", () => {});
    onTestFinished(() => void https.destroy());
    const expectServed = async (): Promise<void> => {
      https.write("GET /live HTTP/1.1\r\nhost: s1\r\n\r\n");
      expect(String(await once(https, "data"))).toContain("200 OK");
      expect((await tcp.request("status", "", 10_000)).status).toBe("executed");
    };
    await expectServed();
    // A connection that is in use does not end for being idle.
    const ended = () =>
      until(() => {
        https.write("GET /live HTTP/1.1\r\nhost: s1\r\n\r\n");
        https.resume();
        return tcp.isEnded && https.destroyed;
      });
    return { tcp, expectServed, ended };
  };
  return { tls, visit, node: nodes[0] };
}

test("clients end when their certificate expires, and others stay", async () => {
  const { visit, node } = await serve(await tlsOf(kept, "s1"));
  const expiring = await visit(await tlsOf(kept, undefined, IN_AN_HOUR));
  const other = await visit(await tlsOf(kept));
  letTwoHoursPass();
  await expiring.ended();
  await other.expectServed();
  expect(logOf(node)).toContain("has expired");
});

test("clients end when their authority is removed, also behind an intermediate", async () => {
  const { tls, visit, node } = await serve(await tlsOf(kept, "s1"));
  const behind = async (root: Authority): Promise<TlsOptions> => {
    const intermediate = await makeAuthority("intermediate", root);
    const own = await tlsOf(intermediate);
    return { ...own, certificate: `${own.certificate}\n${intermediate.certificate}` };
  };
  const leaving = [await visit(await tlsOf(removed)), await visit(await behind(removed))];
  const staying = [await visit(await tlsOf(kept)), await visit(await behind(kept))];
  trustOnly(tls, kept.certificate);
  for (const { ended } of leaving) await ended();
  for (const { expectServed } of staying) await expectServed();
  expect(logOf(node)).toContain("authority of its certificate was removed");
});

test("a client ends when its intermediate is removed from the file", async () => {
  const intermediate = await makeAuthority("intermediate", kept);
  const own = await tlsOf(kept, "s1");
  const { tls, visit } = await serve({ ...own, authority: `${BOTH}\n${intermediate.certificate}` });
  const client = await visit(await tlsOf(intermediate));
  trustOnly(tls, BOTH);
  await client.ended();
});

test("an intermediate may move from the authority's file to the certificate's", async () => {
  const intermediate = await makeAuthority("intermediate", kept);
  const own = await tlsOf(kept, "s1");
  const { tls, visit } = await serve({ ...own, authority: `${BOTH}\n${intermediate.certificate}` });
  const signed = await tlsOf(intermediate);
  const client = { ...signed, certificate: `${signed.certificate}\n${intermediate.certificate}` };
  const before = await visit(client);
  trustOnly(tls, BOTH);
  await visit(client);
  await before.expectServed();
});

test("a server keeps a peer that it has dialled, if that shows the removed intermediate", async () => {
  const intermediate = await makeAuthority("intermediate", kept);
  const authority = `${BOTH}\n${intermediate.certificate}`;
  const watching = new RenewableTls("s1", { ...(await tlsOf(kept, "s1")), authority });
  const signed = await tlsOf(intermediate, "s2");
  const tls = { ...signed, certificate: `${signed.certificate}\n${intermediate.certificate}` };
  const s2 = await startNode({ id: "s2", servers: { s1: "127.0.0.1:1" }, tls });
  const s1 = await startNode({ id: "s1", servers: { s2: s2.transport.address }, tls: watching });
  await until(() => s1.transport.counters().connectedTo.length === 1);
  trustOnly(watching, BOTH);
  expect(logOf(s1)).not.toContain("was removed");
  expect(s1.transport.counters().connectedTo).toEqual(["s2"]);
});

test("our client leaves a server whose certificate has expired", async () => {
  const { visit } = await serve(await tlsOf(kept, "s1", IN_AN_HOUR));
  const client = await tlsOf(kept);
  const { tcp } = await visit(client);
  letTwoHoursPass();
  checkConnections(client);
  expect(tcp.isEnded).toBe(true);
});

test.each([
  ["dialled", "has expired"],
  ["dialled", "was removed"],
  ["accepted", "has expired"],
  ["accepted", "was removed"],
])(
  "a server ends a connection that it has %s if the peer's certificate or authority %s",
  async (how, why) => {
    const [own, other] = how === "dialled" ? ["s1", "s2"] : ["s2", "s1"];
    const watching = new RenewableTls(own, await tlsOf(kept, own));
    const tls = { [own]: watching, [other]: await tlsOf(removed, other, IN_AN_HOUR) };
    const s2 = await startNode({ id: "s2", servers: { s1: "127.0.0.1:1" }, tls: tls.s2 ?? null });
    const servers = { s2: s2.transport.address };
    const s1 = await startNode({ id: "s1", servers, tls: tls.s1 ?? null });
    await until(() => s1.transport.counters().connectedTo.length === 1);
    if (why === "was removed") trustOnly(watching, kept.certificate);
    else letTwoHoursPass();
    checkConnections(watching);
    expect(logOf(how === "dialled" ? s1 : s2)).toContain(why);
    await until(() => logOf(s1).includes("no connection to s2"));
  },
);
