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

/** Lets a call wait for so many attempts. Each probe gets its answer before more time passes. */
async function passWithProbes(cluster: FakeCluster, attempts: number): Promise<void> {
  for (let half = 0; half < 2 * attempts; half++) {
    const before = cluster.statusRequests;
    await pass(ATTEMPT / 2);
    while (cluster.statusRequests === before) await nextTurn();
    for (let turns = 0; turns < 20; turns++) await nextTurn();
  }
}

test("a client waits for a leader that is only slow, and sends no copy", async () => {
  const { cluster, client, dials } = await connected();
  cluster.behaviour = () => "isSlow";
  const executed = client.propose("slow", { mayRepeat: true });
  while (cluster.held.length === 0) await nextTurn();
  await passWithProbes(cluster, 3);
  cluster.held[0]?.();
  expect(await executed).toMatchObject({ index: 1, wasRepeated: false });
  expect([cluster.requests, dials.length]).toEqual([{ s1: 1 }, 1]);
});

test.each([false, true])(
  "the answer of a server that was silent for a while counts; may repeat: %s",
  async (mayRepeat) => {
    const { cluster, client, dials } = await connected();
    const [{ near, far } = expect.fail("no connection")] = dials;
    far.unpipe(near);
    const executed = client.propose("late", { mayRepeat });
    while (cluster.lastIndex === 0) await nextTurn();
    cluster.behaviour = () => "isSilent";
    for (let half = 0; half < 4; half++) await pass(ATTEMPT / 2);
    far.pipe(near);
    expect(await executed).toMatchObject({ index: 1, wasRepeated: mayRepeat });
  },
);

test("a call gets the whole of its time limit", async () => {
  const { client, silence } = await connected();
  silence();
  const failed = client.propose("lost").catch((error: unknown) => error);
  for (let half = 0; half < 9; half++) await pass(ATTEMPT / 2);
  expect(await Promise.race([failed, nextTurn("waits")])).toBe("waits");
  await pass(ATTEMPT / 2);
  expect(await failed).toMatchObject({ code: "unknown", mayHaveBeenExecuted: true });
});
