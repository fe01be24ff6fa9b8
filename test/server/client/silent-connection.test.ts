import { once } from "node:events";
import { type AddressInfo, connect, createServer, type Socket } from "node:net";
import { setImmediate as nextTurn } from "node:timers/promises";
import { afterEach, expect, test, vi } from "vitest";
import { ClusterClient } from "../../../src/server/client/index.ts";
import { parseAddress } from "../../../src/server/transport/address.ts";
import { closeNodes } from "../transport/pair.ts";
import { FakeCluster, openListeners } from "./fake-cluster.ts";

const ATTEMPT = 60_000;
const cleanups: (() => void)[] = [];

afterEach(async () => {
  for (const cleanup of cleanups.splice(0)) cleanup();
  vi.useRealTimers();
  await closeNodes();
});

/** A client that is connected through a relay. From then on, only the test moves the time. */
async function connected() {
  const cluster = new FakeCluster();
  const { addresses } = await openListeners(cluster, ["s1"]);
  const dials: { readonly near: Socket; readonly far: Socket }[] = [];
  const relay = createServer((near) => {
    const far = connect(parseAddress(Object.values(addresses)[0] ?? ""));
    for (const socket of [near, far]) {
      socket.on("error", () => {});
      cleanups.push(() => socket.destroy());
    }
    near.pipe(far).pipe(near);
    dials.push({ near, far });
  });
  await once(relay.listen(0, "127.0.0.1"), "listening");
  const client = new ClusterClient({
    servers: { s1: `127.0.0.1:${(relay.address() as AddressInfo).port}` },
    attemptMilliseconds: ATTEMPT,
    timeoutMilliseconds: 5 * ATTEMPT,
  });
  cleanups.push(
    () => client.close(),
    () => relay.close(),
  );
  vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout", "performance"] });
  await client.status("s1");
  const silence = (): void => {
    for (const { near, far } of dials) near.unpipe(far).resume();
  };
  return { cluster, client, dials, silence };
}

/** Lets time pass, and lets the client act on its timeouts. */
async function pass(milliseconds: number): Promise<void> {
  await nextTurn();
  vi.advanceTimersByTime(milliseconds);
  await nextTurn();
}

test("a client drops a silent connection, and dials again", async () => {
  const { client, dials, silence } = await connected();
  silence();
  const failed = expect(client.status("s1")).rejects.toThrow(/no answer within/);
  await pass(ATTEMPT);
  await failed;
  await pass(ATTEMPT);
  expect(await client.status("s1")).toMatchObject({ id: "s1" });
  expect(dials).toHaveLength(2);
});

test("a client keeps the connection to a leader that is slow with one request", async () => {
  const { cluster, client, dials } = await connected();
  cluster.behaviour = () => "isSilent";
  const failed = expect(client.propose("slow")).rejects.toMatchObject({ code: "unknown" });
  await pass(ATTEMPT);
  await failed;
  // The probe's timer is cleared when its answer arrives.
  while (vi.getTimerCount() > 0) await nextTurn();
  await pass(10 * ATTEMPT);
  expect(await client.status("s1")).toMatchObject({ id: "s1" });
  expect(dials).toHaveLength(1);
});

test("a request with a longer time limit gets all of it", async () => {
  const { client, silence } = await connected();
  silence();
  const backup = expect(client.backup("s1")).rejects.toThrow(`no answer within ${5 * ATTEMPT} ms`);
  const status = expect(client.status("s1")).rejects.toThrow(/no answer within/);
  for (let attempts = 0; attempts < 5; attempts++) await pass(ATTEMPT);
  await Promise.all([backup, status]);
});
