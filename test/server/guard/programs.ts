/**
 * Programs with a state machine, twelve correct ones and more with a fault. Each counts jobs in its
 * own way. The commands are `add`, `remove` and `idle`, and a query gives the count.
 */
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { DatabaseSync } from "node:sqlite";
import type { CursorStateMachine, ReplicatedStateMachine } from "../../../src/index.ts";

export type Machine = ReplicatedStateMachine | CursorStateMachine;

/** What a start of a program has. */
export interface Start {
  /** A folder for the program's own files. It outlives the process. */
  readonly home: string;
  /** 2 after an upgrade of the program. */
  readonly version: 1 | 2;
}

export type Program = (start: Start) => Machine;

const STEPS: Readonly<Record<string, number>> = { add: 1, remove: -1, idle: 0 };

function makeCounter(cell = { count: 0 }): ReplicatedStateMachine {
  return {
    apply(command) {
      cell.count += STEPS[command] ?? 0;
      return String(cell.count);
    },
    query: () => String(cell.count),
    snapshot: () => [String(cell.count)],
    restore(text) {
      cell.count = Number(text);
    },
  };
}

function makeQueue(): ReplicatedStateMachine {
  let jobs: number[] = [];
  return {
    apply(command, index) {
      if (command === "add") jobs.push(index);
      if (command === "remove") jobs.shift();
      return "done";
    },
    query: () => String(jobs.length),
    snapshot: () => [JSON.stringify(jobs)],
    restore(text) {
      jobs = JSON.parse(text);
    },
  };
}

/** Its holder may take it again. A free lock has an empty snapshot. */
function makeLock(): ReplicatedStateMachine {
  const cell = { count: 0 };
  return {
    ...makeCounter(cell),
    snapshot: () => (cell.count === 0 ? [] : [`held ${cell.count}`]),
    restore(text) {
      cell.count = Number(text.slice("held ".length));
    },
  };
}

/** Equal states have different texts: each `restore` reverses the order, and `idle` rotates it. */
function makeReorderedMap(): ReplicatedStateMachine {
  let jobs = new Map<string, boolean>([
    ["first", false],
    ["second", false],
  ]);
  const listJobs = () => [...jobs].filter(([, isJob]) => isJob).map(([key]) => key);
  return {
    apply(command, index) {
      if (command === "add") jobs.set(`job ${index}`, true);
      if (command === "remove") jobs.delete(listJobs().sort()[0] ?? "");
      if (command === "idle") jobs = new Map([...jobs].slice(1).concat([...jobs].slice(0, 1)));
      return "done";
    },
    query: () => String(listJobs().length),
    snapshot: () => [JSON.stringify([...jobs])],
    restore(text) {
      jobs = new Map(JSON.parse(text).reverse());
    },
  };
}

/** No two snapshots are equal. */
function makeStamped(): ReplicatedStateMachine {
  const queue = makeQueue();
  return {
    ...queue,
    snapshot: () => [`${crypto.randomUUID()} `, ...queue.snapshot()],
    restore: (text) => queue.restore(text.slice(text.indexOf(" ") + 1)),
  };
}

/** Version 2 writes another text for each state, and reads both. */
function makeVersioned({ version }: Start): ReplicatedStateMachine {
  const cell = { count: 0 };
  return {
    ...makeCounter(cell),
    snapshot: () => [JSON.stringify(version === 1 ? cell.count : cell)],
    restore(text) {
      const stored = JSON.parse(text);
      cell.count = stored.count ?? stored;
    },
  };
}

/** It keeps a snapshot ready, and has none before its first command. */
function makeReady(): ReplicatedStateMachine {
  const counter = makeCounter();
  let ready: string | undefined;
  return {
    ...counter,
    apply: (...call) => (ready = counter.apply(...call)),
    snapshot: () => [ready as string],
    restore(text) {
      ready = text;
      counter.restore(text);
    },
  };
}

function makeSqlite({ home }: Start, { clears = true, skips = false } = {}) {
  const db = new DatabaseSync(join(home, "jobs.db"));
  db.exec("PRAGMA synchronous=OFF; CREATE TABLE IF NOT EXISTS jobs (id INTEGER)");
  if (clears) db.exec("DELETE FROM jobs");
  const read = (query: string) => Number(Object.values(db.prepare(query).get() ?? {})[0]);
  const query = () => String(read("SELECT count(*) FROM jobs"));
  const insert = (id: number) => db.prepare("INSERT INTO jobs VALUES (?)").run(id);
  const noteApplied = (index: number) => db.exec(`PRAGMA user_version=${index}`);
  return {
    apply(command: string, index: number) {
      if (skips && index <= read("PRAGMA user_version")) return "done";
      if (command === "add") insert(index);
      if (command === "remove")
        db.exec("DELETE FROM jobs WHERE rowid = (SELECT min(rowid) FROM jobs)");
      noteApplied(index);
      return skips ? "done" : query();
    },
    query,
    *snapshot() {
      for (const { id } of db.prepare("SELECT id FROM jobs").iterate()) yield `${id}\n`;
    },
    restore(text: string) {
      db.exec("DELETE FROM jobs");
      noteApplied(0);
      for (const id of text.split("\n").slice(0, -1)) insert(Number(id));
    },
  } satisfies ReplicatedStateMachine;
}

function makeFileCounter({ home }: Start): ReplicatedStateMachine {
  const file = join(home, "count.txt");
  return makeCounter({
    get count() {
      return existsSync(file) ? Number(readFileSync(file, "utf8")) : 0;
    },
    set count(count) {
      writeFileSync(file, String(count));
    },
  });
}

function makeCursor(): CursorStateMachine {
  const queue = makeQueue();
  return {
    ...queue,
    cursorIsStable: true,
    async *snapshot() {
      yield* [...queue.snapshot()].join("");
    },
  };
}

function makeParts(): ReplicatedStateMachine {
  const queue = makeQueue();
  const restoreParts = async (parts: AsyncIterable<string>) =>
    queue.restore((await Array.fromAsync(parts)).join(""));
  return { ...queue, restoreParts };
}

export const CORRECT = {
  "a queue": makeQueue,
  "a lock": makeLock,
  "a counter that returns to 0": () => makeCounter(),
  "a Map in changing order": makeReorderedMap,
  "SQLite, cleared at each start": (start) => makeSqlite(start),
  "SQLite that skips known indexes": (start) => ({
    ...makeSqlite(start, { clears: false, skips: true }),
    isReusable: true,
  }),
  "a stable cursor": makeCursor,
  "a restore in parts": makeParts,
  "a snapshot that is kept ready": makeReady,
  "a queue that declares mayBeEmpty": () => ({ ...makeQueue(), mayBeEmpty: true }),
  "a new version with another empty state": makeVersioned,
  "a random id in each snapshot": makeStamped,
} satisfies Record<string, Program>;

const doNothing = () => {};

export const FAULTY = {
  "snapshot gives nothing": () => ({ ...makeQueue(), snapshot: () => [], restore: doNothing }),
  "snapshot gives a constant": () => ({ ...makeCounter(), snapshot: () => ["0"] }),
  "snapshot throws": () => ({
    ...makeLock(),
    snapshot() {
      throw new Error("not written yet");
    },
  }),
  "restore of a queue is a stub": () => ({ ...makeQueue(), restore: doNothing }),
  "restore of a lock is an async stub": () => ({ ...makeLock(), restore: async () => {} }),
  "restore fills another object": () => ({ ...makeCounter(), restore: makeCounter().restore }),
  "restore of a Map is a stub": () => ({ ...makeReorderedMap(), restore: doNothing }),
  "restoreParts is a stub": () => ({ ...makeQueue(), restoreParts: async () => {} }),
  "restore of a cursor is a stub": () => ({ ...makeCursor(), restore: doNothing }),
  "restore of a reusable object is a stub": () => ({
    ...makeCounter(),
    isReusable: true,
    restore: doNothing,
  }),
  "restore is a stub, and no two snapshots are equal": () => ({
    ...makeStamped(),
    restore: doNothing,
  }),
  "restore of SQLite is a stub": (start) => ({ ...makeSqlite(start), restore: doNothing }),
  "SQLite is not cleared": (start) => makeSqlite(start, { clears: false }),
  "SQLite is not cleared, and has stubs": (start) => ({
    ...makeSqlite(start, { clears: false }),
    snapshot: () => [],
    restore: doNothing,
  }),
  "a file is not cleared": makeFileCounter,
} satisfies Record<string, Program>;
