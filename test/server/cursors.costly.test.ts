/** A snapshot that comes from a cursor, and one of a wrong type. */
import { Readable } from "node:stream";
import { setImmediate } from "node:timers/promises";
import { afterEach, beforeEach, expect, test } from "vitest";
import {
  type AnyStateMachine,
  BytesMachine,
  type CursorStateMachine,
  SessionMachine,
} from "../../src/index.ts";
import { LocalCluster, Register } from "./cluster.ts";

let cluster: LocalCluster;
beforeEach(() => {
  cluster = new LocalCluster(1, { traceFile: null });
});
afterEach(() => cluster.remove());

async function restart(machine: AnyStateMachine | CursorStateMachine) {
  await cluster.stop("s1");
  const server = await cluster.start("s1", {}, machine as Register);
  await server.waitForLeader();
  return server;
}

/** It reads its rows one by one, so a command between two of them would be in the snapshot twice. */
function makeTable() {
  const table = {
    rows: [] as string[],
    apply: (command: string) => String(table.rows.push(command)),
    query: () => "",
    async *snapshot() {
      for (const row of table.rows) yield await setImmediate(`${row}\n`);
    },
    restore(text: string) {
      table.rows = text.split("\n").slice(0, -1);
    },
  };
  return table;
}

test.each([
  ["alone", (table: ReturnType<typeof makeTable>) => table],
  ["in a SessionMachine", (table: ReturnType<typeof makeTable>) => new SessionMachine(table)],
])("an async generator gives the state at its call, %s", async (_, wrap) => {
  const [first, second] = [makeTable(), makeTable()];
  const server = await restart(wrap(first));
  const write = (count: number) =>
    Promise.all(Array.from({ length: count }, (_, row) => server.execute(`row ${row}`)));
  await write(200);
  await Promise.all([server.takeSnapshot(), write(20).then(() => write(20))]);

  await (await restart(wrap(second))).barrier();
  expect(first.rows).toHaveLength(240);
  expect(second.rows).toEqual(first.rows);
});

test("a cursor of bytes may fill one buffer again", async () => {
  const machine = new BytesMachine({
    apply: (command) => command,
    query: (query) => query,
    async *snapshot() {
      const buffer = new Uint8Array(1);
      for (const byte of [1, 2, 3]) yield buffer.fill(byte);
    },
    restore: (bytes) => [...bytes],
  });
  expect(machine.restore([...(await machine.snapshot())].join(""))).toEqual([1, 2, 3]);
});

test("an async generator is no copy", () => {
  expect(() => new SessionMachine({ ...makeTable(), snapshotIsCopy: true })).toThrow(
    "copies nothing when it is called",
  );
});

test.each([
  ["an object", () => ({})],
  ["bytes", () => [Buffer.from("state")]],
  ["rows of a cursor", () => Readable.from([{ id: 1 }])],
])("a snapshot of %s stops the start", async (_, snapshot) => {
  const machine = Object.assign(new Register(), { snapshot });
  await expect(cluster.start("s1", {}, machine as Register)).rejects.toThrow(
    /snapshot .* before the first command/,
  );
  expect(machine.commands).toEqual([]);
});

test.each([[{}], [[Buffer.alloc(0)]]])(
  "the stub %j takes commands if the limit turns snapshots off",
  async (result) => {
    const machine = Object.assign(new Register(), { snapshot: () => result });
    const limits = { snapshotBytes: 2 ** 40 };
    const server = await cluster.start("s1", { limits }, machine as Register);
    await server.waitForLeader();
    expect(await server.execute("first")).toMatchObject({ status: "executed" });
  },
);

test.each([[undefined], [null], [[undefined]]])("the stub %j takes commands", async (result) => {
  const machine = Object.assign(new Register(), { snapshot: () => result });
  const server = await restart(machine as Register);
  expect(await server.execute("first")).toMatchObject({ status: "executed" });
});
