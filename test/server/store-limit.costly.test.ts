/** The key-value store stays usable at its limit. */
import { afterEach, expect, test } from "vitest";
import { KeyValueMachine, type NodeServer, type Operation } from "../../src/index.ts";
import { encodeCommand, encodeQuery } from "../../src/store/index.ts";
import { LocalCluster, type Register, until } from "./cluster.ts";

let cluster: LocalCluster;
afterEach(() => cluster.remove());

const VALUE = "v".repeat(1000);
/** Room for four such values. */
const LIMIT = 10_000;
const FULL = /store is full.*the limit is 10000.*--max-store-bytes/;

async function start(id: string, maxStoreBytes: number): Promise<KeyValueMachine> {
  await cluster.stop(id);
  const machine = new KeyValueMachine({ maxStoreBytes });
  await cluster.start(id, {}, machine as unknown as Register);
  return machine;
}

const run = (server: NodeServer, operation: Operation) =>
  server.execute(encodeCommand({ operation }));
const put = (server: NodeServer, key: string, value = VALUE) =>
  run(server, { type: "put", key, value });

/** The status or the reason of the first outcome that does not ask for another try. */
function settle(operation: Operation): Promise<string> {
  return until(async () => {
    const outcome = await run(await cluster.leader(), operation);
    if (outcome.status === "executed") return outcome.status;
    return outcome.status === "refused" && !/try again/.test(outcome.reason)
      ? outcome.reason
      : null;
  });
}
const settlePut = (key: string, value = VALUE) => settle({ type: "put", key, value });

test("a full store rejects only writes that grow, and a delete makes room", async () => {
  cluster = new LocalCluster(1, { traceFile: null });
  await start("s1", LIMIT);
  for (const key of "abcd") expect(await settlePut(key)).toBe("executed");
  expect(await settlePut("e")).toMatch(FULL);
  expect(await settle({ type: "compareAndSet", key: "e", expected: null, value: VALUE })).toMatch(
    FULL,
  );
  expect(await settlePut("a", "w".repeat(1000))).toBe("executed");
  expect(await settle({ type: "delete", key: "a" })).toBe("executed");
  expect(await settlePut("e")).toBe("executed");
});

test("a full store answers a repeated write, and a compareAndSet that sets nothing", async () => {
  cluster = new LocalCluster(1, { traceFile: null });
  await start("s1", LIMIT);
  const server = await cluster.leader();
  const keyed = encodeCommand({ once: "k1", operation: { type: "put", key: "e", value: VALUE } });
  await server.execute(keyed);
  await settle({ type: "delete", key: "e" });
  for (const key of "abcd") await settlePut(key);

  expect(await server.execute(keyed)).toMatchObject({ answer: '{"status":"done","value":null}' });
  const operation = { type: "compareAndSet", key: "e", expected: "other", value: VALUE } as const;
  expect(await run(server, operation)).toMatchObject({
    answer: expect.stringMatching("different"),
  });
  expect(await settlePut("e")).toMatch(FULL);
});

test("a leader keeps to the room of a follower with a smaller heap", async () => {
  cluster = new LocalCluster(3, { traceFile: null });
  const diskCosts = { recent: null, lasting: null };
  cluster.report = { diskCosts, hasSessions: null, unrecordedLimits: {}, storeBytes: LIMIT };
  for (const id of cluster.names) await start(id, 100 * LIMIT);
  for (const key of "abcd") expect(await settlePut(key)).toBe("executed");
  expect(await settlePut("e")).toMatch(/the limit is 10000, by the heap of s\d/);
  expect(await settle({ type: "delete", key: "a" })).toBe("executed");
});

test("a limit that the heap cannot hold stops the start", async () => {
  cluster = new LocalCluster(1, { traceFile: null });
  await expect(start("s1", 2 ** 50)).rejects.toThrow("--max-old-space-size");
});

test("writes that wait together do not pass the limit", async () => {
  cluster = new LocalCluster(1, { traceFile: null });
  await start("s1", LIMIT);
  const server = await cluster.leader();
  const outcomes = await Promise.all([..."abcdefghij"].map((key) => put(server, key)));
  expect(outcomes.filter(({ status }) => status === "executed")).toHaveLength(4);
});

test.each([false, true])(
  "a larger store opens whole, and takes no write during its replay; a snapshot: %s",
  async (hasSnapshot) => {
    cluster = new LocalCluster(1, { traceFile: null });
    await start("s1", 10 * LIMIT);
    for (const key of "abcdefghij") await settlePut(key);
    if (hasSnapshot) await (await cluster.leader()).takeSnapshot();

    await cluster.stop("s1");
    let early: Promise<unknown> | undefined;
    const onEvent = () => {
      const server = cluster.running.get("s1");
      if (server?.status().role === "Leader") early ??= put(server, "early");
    };
    const machine = new KeyValueMachine({ maxStoreBytes: LIMIT });
    const server = await cluster.start("s1", { onEvent }, machine as unknown as Register);
    expect(await settlePut("k")).toMatch(FULL);
    expect(await early).toMatchObject({ status: "refused" });
    expect(await server.query(encodeQuery({ type: "get", key: "j" }))).toMatchObject({
      answer: expect.stringContaining(VALUE),
    });
    expect(await settle({ type: "delete", key: "j" })).toBe("executed");
  },
);

test("servers with unequal limits keep equal data", async () => {
  cluster = new LocalCluster(3, { traceFile: null });
  const limits = { s1: LIMIT, s2: 3 * LIMIT, s3: 100 * LIMIT };
  const machines = await Promise.all(Object.entries(limits).map(([id, max]) => start(id, max)));
  for (const id of ["s3", "s1", "s2"]) {
    await until(async () => (await cluster.leader()).transferLeadership(id).catch(() => null));
    for (const key of "abcdefgh") await settlePut(id + key);
  }
  const { commitIndex } = (await cluster.leader()).status();
  const servers = [...cluster.running.values()];
  await until(() => servers.every((server) => server.status().lastApplied >= commitIndex) || null);
  const states = machines.map((machine) => [...machine.snapshot()].join(""));
  expect(states[0]?.length).toBeGreaterThan(8 * VALUE.length);
  expect(new Set(states).size).toBe(1);
});

test("a command or a query that is costly to parse gets no entry", async () => {
  cluster = new LocalCluster(1, { traceFile: null });
  await start("s1", 100 * LIMIT);
  expect(await settlePut("brackets", '[{,"\\'.repeat(10_000))).toBe("executed");
  const server = await cluster.leader();
  const { lastIndex } = server.status();
  const nested = "[".repeat(100_000);
  const reason = expect.stringContaining("fields or items");
  expect(await server.execute(nested)).toEqual({ status: "refused", reason });
  expect(await server.query(nested)).toMatchObject({ answer: reason });
  expect(server.status().lastIndex).toBe(lastIndex);
});
