/** What operators need: renewal of certificates, health routes and metrics. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { afterEach, describe, expect, test, vi } from "vitest";
import { KeyValueMachine, type NodeServer, StoreClient, startServer } from "../../src/index.ts";
import { ExpiryWatch } from "../../src/server/monitoring/expiry-watch.ts";
import { metricsText } from "../../src/server/monitoring/metrics.ts";
import type { NodeServerOptions } from "../../src/server/settings/options.ts";
import { ROOT } from "../cli/program.ts";
import { makeTemporaryFolder } from "../temporary.ts";
import { makeAuthority, makeCertificate } from "./certificates.ts";
import { LocalCluster, until } from "./cluster.ts";

const PACKAGE = JSON.parse(readFileSync(join(ROOT, "package.json"), "utf8"));

let folder: string | null = null;
let server: NodeServer | null = null;
let cluster: LocalCluster | null = null;
afterEach(async () => {
  await server?.stop();
  await cluster?.remove();
  [folder, server, cluster] = [null, null, null];
  vi.unstubAllEnvs();
});

async function start(options: Partial<NodeServerOptions> = {}): Promise<NodeServer> {
  folder = makeTemporaryFolder();
  server = await startServer({
    founding: true,
    id: "s1",
    clusterId: "test",
    servers: { s1: "127.0.0.1:0" },
    folder: join(folder, "s1"),
    machine: new KeyValueMachine(),
    timing: { heartbeatMs: 20, electionTimeoutMs: 50 },
    ...options,
  });
  await server.waitForLeader();
  return server;
}

test("a certificate is renewed without a restart, also to another authority", async () => {
  const [first, second] = await Promise.all([makeAuthority("first"), makeAuthority("second")]);
  const running = await start({ tls: await makeCertificate(first, { names: ["s1"] }) });
  const put = async (authority: typeof first): Promise<string> => {
    const tls = await makeCertificate(authority, {});
    const servers = { s1: running.address ?? "" };
    const client = new StoreClient({ servers, tls, timeoutMilliseconds: 1000 });
    return await client
      .put("x", "1")
      .then(
        () => "done",
        () => "rejected",
      )
      .finally(() => client.close());
  };
  expect([await put(first), await put(second)]).toEqual(["done", "rejected"]);
  const ofAnother = await makeCertificate(second, { names: ["s2"] });
  expect(() => running.renewCertificate(ofAnother)).toThrow(/not that of server s1/);
  expect(await put(first)).toBe("done");
  running.renewCertificate(await makeCertificate(second, { names: ["s1"] }));
  expect([await put(first), await put(second)]).toEqual(["rejected", "done"]);
  expect(metricsText(running.metrics())).toMatch(/certificate_expiry_timestamp_seconds [\d.]+\n/);
});

test("NODE_TLS_REJECT_UNAUTHORIZED=0 does not disable the check of the server's certificate", async () => {
  const [authority, stranger] = await Promise.all([makeAuthority(), makeAuthority("stranger")]);
  // The server trusts the client's authority, and shows a certificate of another.
  const shown = await makeCertificate(stranger, { names: ["s1"] });
  const running = await start({ tls: { ...shown, authority: authority.certificate } });
  vi.stubEnv("NODE_TLS_REJECT_UNAUTHORIZED", "0");
  const client = new StoreClient({
    servers: { s1: running.address ?? "" },
    tls: await makeCertificate(authority, {}),
    timeoutMilliseconds: 1000,
  });
  await expect(client.get("x")).rejects.toThrow();
  client.close();
});

test("a certificate that expires within two weeks causes a warning", () => {
  const reported: string[] = [];
  const inDays = (days: number) => () => Date.now() + days * 24 * 60 * 60 * 1000;
  for (const days of [15, 13, -1]) {
    new ExpiryWatch(inDays(days), (_, message) => reported.push(message)).close();
  }
  expect(reported).toEqual([
    "the certificate, or its authority's, expires soon: renew it",
    "the certificate, or its authority's, has expired: renew it",
  ]);
});

describe("health", () => {
  test("is served without a certificate, at a separate address", async () => {
    const tls = await makeCertificate(await makeAuthority(), { names: ["s1"] });
    const { healthAddress } = await start({ tls, health: "127.0.0.1:0" });
    const ask = async (path: string) => {
      const response = await fetch(`http://${healthAddress}${path}`);
      return [response.status, await response.json()];
    };
    expect(await ask("/live")).toEqual([200, { isLive: true }]);
    expect(await ask("/ready")).toEqual([200, { isReady: true }]);
    expect(await ask("/leading")).toEqual([200, { isLeading: true }]);
    expect((await ask("/kv/x"))[0]).toBe(404);
  });

  test("a leader that hears no majority is not ready", async () => {
    cluster = new LocalCluster(3);
    await cluster.startAll();
    const leader = await cluster.leader();
    expect(leader.status()).toMatchObject({ hearsMajority: true });
    expect(metricsText(leader.metrics())).toMatch(/lockstep_follower_lag\{peer="s\d"\} \d+\n/);
    cluster.passes = () => false;
    await until(() => (leader.status().role === "Leader" ? null : true));
    expect(leader.status()).toMatchObject({ knownLeader: null, hearsMajority: false });
    const text = metricsText(leader.metrics());
    expect(text).toContain("lockstep_majority_heard 0\n");
    expect(text).toMatch(/lockstep_disk_free_bytes [1-9]\d+\n/);
  });
});

test("the alerts use only metrics that exist", async () => {
  const tls = await makeCertificate(await makeAuthority(), { names: ["s1"] });
  const running = await start({ tls });
  const alerts = readFileSync(join(ROOT, "docs/examples/alerts.yml"), "utf8");
  const asked = [...alerts.matchAll(/lockstep_\w+/g)].map(([name]) => name.replace("_bucket", ""));
  expect(asked.length).toBeGreaterThan(8);
  const metrics = running.metrics().map(({ name }) => name);
  expect(new Set(metrics)).toEqual(new Set([...metrics, ...asked]));
  const info = running.metrics().find(({ name }) => name === "lockstep_info");
  expect(info?.samples[0]?.labels?.version).toBe(PACKAGE.version);
});

test("the time of requests is measured", async () => {
  const running = await start();
  await running.execute('{"operation":{"type":"get","key":"x"}}');
  await running.query('{"type":"get","key":"x"}');
  const text = metricsText(running.metrics());
  expect(text).toContain('lockstep_request_seconds_count{kind="command"} 1\n');
  expect(text).toContain('lockstep_request_seconds_bucket{kind="read",le="+Inf"} 1\n');
});

test("an unknown option of an operator's call is an error", async () => {
  const running = await start();
  const client = new StoreClient({ servers: { s1: running.address ?? "" } });
  const options: object = { label: "nightly" };
  const change = { type: "move", id: "s1", address: running.address ?? "" } as const;
  const calls = [running, client].flatMap((caller) => [
    () => caller.changeMembers(change, options),
    () => caller.transferLeadership("s1", options),
  ]);
  calls.push(() => client.members(options));
  for (const call of [...calls, () => running.backup(options), () => client.backup("s1", options)])
    await expect(call()).rejects.toThrow("there is no setting label");
  client.close();
});
