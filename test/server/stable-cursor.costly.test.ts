/** A cursor that is read while commands go on. */
import { setTimeout } from "node:timers/promises";
import { afterEach, beforeEach, expect, test } from "vitest";
import {
  type AnyStateMachine,
  BytesMachine,
  type CursorStateMachine,
  SessionMachine,
} from "../../src/index.ts";
import { LocalCluster, type Register, until } from "./cluster.ts";

let cluster: LocalCluster;
beforeEach(() => {
  cluster = new LocalCluster(1, { traceFile: null });
});
afterEach(() => cluster.remove());

/** Its cursor opens late, and then waits after the first row until the test lets it go on. */
class Table {
  cursorIsStable = true;
  /** Without it, the server reads a cursor after the first command, which a test may hold. */
  mayBeEmpty = true;
  rows: string[] = [];
  cursors = 0;
  mostCursors = 0;
  goOn: () => void = () => {};
  held: Promise<void> = Promise.resolve();
  /** The cursor throws this when it goes on. */
  failure: Error | null = null;

  hold(): void {
    this.held = new Promise((resolve) => {
      this.goOn = resolve;
    });
  }
  apply = (command: string) => String(this.rows.push(command));
  query = () => String(this.rows.length);
  snapshot(): AsyncIterable<string> {
    return this.#read();
  }
  async *#read() {
    this.mostCursors = Math.max(this.mostCursors, this.cursors + 1);
    await setTimeout(20);
    this.cursors++;
    try {
      for (const row of [...this.rows]) {
        yield `${row}\n`;
        await this.held;
        if (this.failure !== null) throw this.failure;
      }
    } finally {
      this.cursors--;
    }
  }
  restore(text: string) {
    this.rows = text.split("\n").slice(0, -1);
  }
}

function asBytes(table: Table) {
  return new BytesMachine({
    cursorIsStable: true,
    mayBeEmpty: true,
    apply: (command) => Buffer.from(table.apply(`${command}`)),
    query: () => Buffer.from(table.query()),
    async *snapshot() {
      for await (const row of table.snapshot()) yield Buffer.from(row);
    },
    restore: (bytes) => table.restore(`${bytes}`),
  });
}

async function restart(machine: AnyStateMachine | CursorStateMachine) {
  await cluster.stop("s1");
  const server = await cluster.start("s1", {}, machine as Register);
  await server.waitForLeader();
  await server.barrier();
  return server;
}

/** A copy begins in the next turn, without a confirmation. */
const COPY = { latest: false };

const untilOpen = (table: Table) => until(() => table.cursors === 1 || null);

test.each([
  ["alone", (table: Table) => table, String],
  ["in a SessionMachine", (table: Table) => new SessionMachine(table), String],
  ["in both wrappers", (table: Table) => new SessionMachine(asBytes(table)), Buffer.from],
])("commands go on, and the snapshot has the state of its call: %s", async (_, wrap, encode) => {
  const [first, second] = [new Table(), new Table()];
  const server = await restart(wrap(first));
  for (const row of "abc") await server.execute(encode(row));

  first.hold();
  const snapshot = server.takeSnapshot();
  for (const row of "def") await server.execute(encode(row));
  expect(await server.query(encode(""))).toMatchObject({ status: "executed" });
  expect(first.cursors).toBe(1);
  first.goOn();
  expect(await snapshot).toBe(4);

  await restart(wrap(second));
  expect(second.rows).toEqual([..."abcdef"]);
});

test("snapshotIsCopy alone lets no command pass a cursor", async () => {
  const table = Object.assign(new Table(), { cursorIsStable: false, snapshotIsCopy: true });
  const server = await restart(table);
  await server.execute("a");
  table.hold();
  const snapshot = server.takeSnapshot();
  await untilOpen(table);
  const executed = server.execute("b");
  await until(() => server.status().commitIndex === 3 || null);
  expect(table.rows).toEqual(["a"]);
  table.goOn();
  await Promise.all([snapshot, executed]);
});

test("backups get their cursors one after the other, while commands go on", async () => {
  const table = new Table();
  const server = await restart(table);
  await server.execute("a");
  table.hold();
  const first = server.backup(COPY);
  await server.execute("b");
  const second = server.backup(COPY);
  await server.execute("c");
  expect(table.cursors).toBe(1);
  table.goOn();
  const backups = await Promise.all([first, second]);
  expect(backups.map(({ texts }) => [...texts].join(""))).toEqual(["a\n", "a\nb\nc\n"]);
});

test.each(["snapshot", "backup"])(
  "a %s is the only open cursor, and the other waits",
  async (kind) => {
    const [table, restored] = [new Table(), new Table()];
    const server = await restart(table);
    const backups: string[] = [];
    const takeBackup = async () => backups.push([...(await server.backup(COPY)).texts].join(""));
    const takeSnapshot = () => server.takeSnapshot();
    const [first, second] =
      kind === "backup" ? [takeBackup, takeSnapshot] : [takeSnapshot, takeBackup];
    await server.execute("a");
    table.hold();
    const firstDone = first();
    await untilOpen(table);
    await server.execute("b");
    const secondDone = second();
    await server.execute("c");
    table.goOn();
    await Promise.all([firstDone, secondDone]);

    expect(table.mostCursors).toBe(1);
    expect(backups).toEqual([kind === "backup" ? "a\n" : "a\nb\nc\n"]);
    await restart(restored);
    expect(restored.rows).toEqual([..."abc"]);
  },
);

test("the look at a snapshot before the first command waits for a backup's cursor", async () => {
  const table = Object.assign(new Table(), { rows: ["given"] });
  const server = await restart(table);
  table.hold();
  const backup = server.backup(COPY);
  await untilOpen(table);
  const executed = server.execute("a");
  await until(() => server.status().commitIndex === 2 || null);
  table.goOn();
  await Promise.all([backup, executed]);
  expect(table.mostCursors).toBe(1);
});

test("the cursor of a backup that was given up is closed, and delays no other", async () => {
  const table = new Table();
  const server = await restart(table);
  await server.execute("a");
  const { snapshot } = Table.prototype;
  table.snapshot = async function* () {
    table.snapshot = snapshot;
    table.cursors++;
    try {
      for (;;) yield await setTimeout(1, "row");
    } finally {
      table.cursors--;
    }
  };
  const abort = new AbortController();
  const givenUp = expect(server.backup({ signal: abort.signal })).rejects.toThrow("aborted");
  await untilOpen(table);
  abort.abort();
  await givenUp;
  expect([...(await server.backup()).texts]).toEqual(["a\n"]);
  expect(table.mostCursors).toBe(1);
});

test("a stop closes an endless cursor, and waits for that", async () => {
  const table = new Table();
  const server = await restart(table);
  await server.execute("a");
  table.snapshot = async function* () {
    table.cursors++;
    try {
      for (;;) yield await setTimeout(1, "row");
    } finally {
      await setTimeout(20);
      table.cursors--;
    }
  };
  const rejected = expect(server.takeSnapshot()).rejects.toThrow("no snapshot was taken");
  await untilOpen(table);
  await Promise.all([server.stop(), rejected]);
  expect(await server.stopped).toBeNull();
  expect(table.cursors).toBe(0);
});

test("a cursor that fails after further commands stops the server, and loses nothing", async () => {
  const [first, second] = [new Table(), new Table()];
  const server = await restart(first);
  await server.execute("a");
  first.hold();
  first.failure = new Error("a bad page");
  server.takeSnapshot().catch(() => {});
  await server.execute("b");
  first.goOn();
  expect((await server.stopped)?.message).toMatch(/snapshot threw at index 2: a bad page/);
  await restart(second);
  expect(second.rows).toEqual(["a", "b"]);
});

test("the leader's snapshot is restored only after the cursor has ended", async () => {
  await cluster.remove();
  cluster = new LocalCluster(3, { traceFile: null });
  const table = new Table();
  const timing = { heartbeatMs: 30, electionTimeoutMs: 600_000 };
  const follower = await cluster.start("s3", { timing }, table as unknown as Register);
  for (const id of ["s1", "s2"]) {
    await cluster.start(id, {}, new Table() as unknown as Register);
  }
  await cluster.execute("a");
  await until(() => table.rows.length > 0 || null);
  table.hold();
  const before = follower.backup(COPY);
  await untilOpen(table);

  cluster.passes = (...ends) => !ends.includes("s3");
  const { index } = await cluster.execute("b");
  await (await cluster.leader()).takeSnapshot();
  cluster.passes = () => true;
  await until(() => follower.status().snapshotIndex >= index || null);
  const after = follower.backup(COPY);
  await setTimeout(0);
  expect(table.rows).not.toContain("b");

  table.goOn();
  expect([...(await before).texts].join("")).not.toContain("b");
  expect([...(await after).texts].join("")).toContain("b");
});
