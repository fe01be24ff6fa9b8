/** Files in a server's folder that another cluster, history or server has written. */
import { cpSync, mkdtempSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { beforeAll, describe, expect, test } from "vitest";
import * as current from "../../../src/index.ts";
import { freePorts } from "../../../src/server/cluster/network/ports.ts";
import { nodeFiles } from "../../../src/server/storage/node-files.ts";
import { planRecovery, recoverFolder } from "../../../src/server/storage/recover-folder.ts";
import { sample } from "../../sample.ts";
import { makeTemporaryFolder } from "../../temporary.ts";
import { Register, until } from "../cluster.ts";
import { unpackFolder } from "../released/releases.ts";

const ALL = ["wal", "snapshots", "flushed"];

const root = makeTemporaryFolder();
/** Folders with equal names and sizes, but other commands. Each has a snapshot, and a log after it. */
const made = { own: "", twin: "", old: "", oldTwin: "" };

interface Run {
  readonly clusterId?: string;
  readonly letter?: string;
  /** It runs until it has taken this many snapshots. */
  readonly snapshots?: number;
  readonly commands?: number;
}

/** Starts the server of a folder, executes commands and stops. @returns all its commands */
async function run(folder: string, options: Run = {}): Promise<readonly string[]> {
  const { clusterId = "shop", letter = "a", snapshots = 0 } = options;
  const machine = new Register();
  const [port] = await freePorts(1);
  const server = await current.startServer({
    founding: true,
    id: "s1",
    clusterId,
    servers: { s1: `127.0.0.1:${port}` },
    folder,
    machine,
    segmentBytes: 4096,
    limits: { snapshotBytes: snapshots > 0 ? 4000 : 1e9 },
    timing: { heartbeatMs: 10, electionTimeoutMs: 30 },
  });
  const execute = () => server.execute(letter.repeat(900));
  try {
    await until(() => server.status().role === "Leader" || null);
    for (let count = 0; count < snapshots; count++) {
      const before = server.status().snapshotIndex;
      while (server.status().snapshotIndex === before) await execute();
    }
    for (let count = 0; count < (options.commands ?? 0); count++) await execute();
    // An answer shows that the server has applied its whole log.
    await server.execute("end");
  } finally {
    await server.stop();
  }
  return machine.commands;
}

const newFolder = (): string => mkdtempSync(join(root, "folder-"));

function copyOf(source: string): string {
  const folder = newFolder();
  cpSync(source, folder, { recursive: true });
  return folder;
}

function replace(folder: string, donor: string, names: readonly string[]): void {
  for (const name of names) {
    rmSync(join(folder, name), { recursive: true, force: true });
    cpSync(join(donor, name), join(folder, name), { recursive: true });
  }
}

function namesIn(folder: string, inner: "wal" | "snapshots"): string[] {
  return readdirSync(join(folder, inner))
    .sort()
    .map((name) => `${inner}/${name}`);
}

function contentsOf(folder: string): readonly string[] {
  const names = [...namesIn(folder, "wal"), ...namesIn(folder, "snapshots"), "flushed"];
  return [...names, "server.json"].map((name) => name + readFileSync(join(folder, name), "hex"));
}

/** A start and `recover` fail with the same words, and change nothing. @returns these words */
async function expectRejected(folder: string, name: string | undefined): Promise<string> {
  const before = contentsOf(folder);
  const error = await run(folder).catch((error) => error);
  expect(error).toBeInstanceOf(current.LogDamage);
  expect(error.message).toContain(`${join(folder, `${name}`)} is not a file of this server`);
  expect(error.message).toContain("lockstep client replace");
  await expect(planRecovery(nodeFiles, folder, ["s1"])).rejects.toThrow(error.message);
  await expect(recoverFolder(nodeFiles, folder, ["s1"])).rejects.toThrow(error.message);
  expect(contentsOf(folder)).toEqual(before);
  return error.message;
}

/** Gives a folder a snapshot with this very index, so that its name is the same in all folders. */
async function make(letter: string): Promise<string> {
  const folder = newFolder();
  await run(folder, { letter, commands: 12 });
  const where = { files: nodeFiles, folder, segmentBytes: 4096, onTrace: () => {} };
  const { storage, state } = await current.openStorage(where);
  const { currentTerm, votedFor, entries } = state;
  const machine = new Register();
  for (const { command } of entries.slice(0, 2)) {
    if (command !== null) machine.apply(command);
  }
  const data = [...machine.snapshot()].join("");
  await storage.saveSnapshot({ lastIncludedIndex: 2, lastIncludedTerm: 1, data });
  const change = { base: { index: 2, term: 1 }, logChangedFrom: 0, entries: [], trace: null };
  await storage.persist({ currentTerm, votedFor, ...change });
  await storage.close();
  return folder;
}

beforeAll(async () => {
  [made.own, made.twin] = await Promise.all([make("a"), make("b")]);
  made.old = unpackFolder("0.4.0, twin a", newFolder());
  made.oldTwin = unpackFolder("0.4.0, twin b", newFolder());
});

const PARTS: Readonly<Record<string, (donor: string) => readonly string[]>> = {
  "all data": () => ALL,
  "the first segment": (donor) => namesIn(donor, "wal").slice(0, 1),
  "the last segment": (donor) => namesIn(donor, "wal").slice(-1),
  "the snapshot": (donor) => namesIn(donor, "snapshots"),
  "the file flushed": () => ["flushed"],
};

const PAIRS = [
  ["a stamped folder", "own", "twin"],
  ["a stamped folder, from release 0.4.0", "own", "oldTwin"],
  ["an upgraded folder", "old", "twin"],
  ["an upgraded folder, from release 0.4.0", "old", "oldTwin"],
] as const;
const TRIED = sample(PAIRS, ([, own, donor]) => (own === "old") === (donor === "oldTwin"));

describe.each(TRIED)("of another cluster with the same names, in %s", (_, own, donor) => {
  test.each(Object.entries(PARTS))("%s: rejected until the own is back", async (_, partOf) => {
    const intact = copyOf(made[own]);
    const commands = [...(await run(intact))];
    const folder = copyOf(intact);
    const names = partOf(made[donor]);
    replace(folder, made[donor], names);
    await expectRejected(folder, names === ALL ? namesIn(folder, "wal")[0] : names[0]);
    replace(folder, intact, ALL);
    expect(await run(folder)).toEqual([...commands, "end"]);
  });
});

test("the message names both clusters, and a stray file only has to be moved out", async () => {
  const [folder, other] = [copyOf(made.own), newFolder()];
  await run(other, { clusterId: "test", snapshots: 1 });
  const [name = ""] = namesIn(other, "snapshots");
  replace(folder, other, [name]);
  expect(await expectRejected(folder, name)).toMatch(/cluster "test", but .* cluster "shop"/);
  rmSync(join(folder, name));
  expect(await run(folder)).toHaveLength(14);
});

test("a foreign server.json is named as a possible cause", async () => {
  const folder = copyOf(made.own);
  replace(folder, made.twin, ["server.json"]);
  const message = await expectRejected(folder, namesIn(folder, "wal")[0]);
  expect(message).toContain("If server.json is the file that came from elsewhere");
  replace(folder, made.own, ["server.json"]);
  expect(await run(folder)).toHaveLength(14);
});

describe("a copy into the old folder of another cluster", () => {
  test.each(["twin", "oldTwin"] as const)(
    "is rejected for what that has left (%s)",
    async (old) => {
      const [folder, source] = [copyOf(made[old]), newFolder()];
      await run(source);
      cpSync(source, folder, { recursive: true });
      const own = namesIn(source, "wal");
      const left = namesIn(folder, "wal").filter((name) => !own.includes(name));
      await expectRejected(folder, left[0]);
      for (const name of [...left, ...namesIn(folder, "snapshots")]) rmSync(join(folder, name));
      expect(await run(folder)).toEqual(["end", "end"]);
    },
  );

  test("never makes the server remove a log, if no file has a stamp", async () => {
    const [folder, donor] = [copyOf(made.old), unpackFolder("0.4.0, twin b, later", newFolder())];
    cpSync(donor, folder, { recursive: true, filter: (path) => !path.endsWith("server.json") });
    const before = contentsOf(folder);
    await expect(run(folder)).rejects.toThrow(/record \d+ is missing|the segment before it/);
    expect(contentsOf(folder)).toEqual(before);
  });
});

test("a folder of release 0.4.0 rejects a stamped file at its first start", async () => {
  const folder = copyOf(made.old);
  replace(folder, made.twin, ["snapshots"]);
  await expectRejected(folder, namesIn(folder, "snapshots")[0]);
});

test("a damaged folder of release 0.4.0 adopts nothing", async () => {
  const folder = copyOf(made.old);
  replace(folder, made.oldTwin, namesIn(folder, "wal").slice(-1));
  await expect(run(folder)).rejects.toBeInstanceOf(current.LogDamage);
  replace(folder, made.old, ["wal"]);
  expect(await run(folder)).toHaveLength(14);
});

test("a copy that was recovered and its original reject each other's later files", async () => {
  const [original, copy] = [copyOf(made.own), copyOf(made.own)];
  await recoverFolder(nodeFiles, copy, ["s1"]);
  await Promise.all([original, copy].map((folder) => run(folder, { snapshots: 1 })));
  for (const [own, donor] of [
    [original, copy],
    [copy, original],
  ] as const) {
    const folder = copyOf(own);
    replace(folder, donor, ["wal", "snapshots"]);
    const error = await run(folder).catch((error) => error);
    expect(error.message).toContain("is not a file of this server");
  }
});

test("a start without server.json leaves the other files as they were", async () => {
  const folder = copyOf(made.own);
  rmSync(join(folder, "server.json"));
  await expect(run(folder)).rejects.toThrow("has a log, but no server.json");
  replace(folder, made.own, ["server.json"]);
  expect(contentsOf(folder)).toEqual(contentsOf(made.own));
});

test("a first start does not remove a snapshot that is alone in the folder", async () => {
  const folder = newFolder();
  replace(folder, made.own, ["snapshots"]);
  await expect(run(folder)).rejects.toThrow("has a snapshot, but no server.json");
  expect(namesIn(folder, "snapshots")).toEqual(namesIn(made.own, "snapshots"));
});

test("a mark that a power loss has left behind does not explain a foreign snapshot", async () => {
  const folder = copyOf(made.own);
  await run(folder);
  const earlier = copyOf(folder);
  await run(folder);
  replace(folder, earlier, ["flushed"]);
  replace(folder, made.oldTwin, ["snapshots"]);
  await expectRejected(folder, namesIn(folder, "snapshots")[0]);
});

describe("after a roll-back to 0.4.0", () => {
  const unpackRolledBack = () =>
    unpackFolder("rolled back to 0.4.0, with new snapshots", newFolder());

  test("only the first start adopts files without a stamp", async () => {
    const folder = unpackRolledBack();
    await run(folder);
    replace(folder, made.oldTwin, ALL);
    await expectRejected(folder, namesIn(folder, "wal")[0]);
  });

  test("a stamped file of another cluster is still rejected", async () => {
    const folder = unpackRolledBack();
    replace(folder, made.twin, ["flushed"]);
    await expectRejected(folder, "flushed");
  });
});

describe.each(["own", "old"] as const)("a second copy that keeps old files (%s)", (first) => {
  async function copiedTwice() {
    const [source, folder] = [copyOf(made[first]), copyOf(made[first])];
    const commands = [...(await run(source, { snapshots: 3 }))];
    cpSync(source, folder, { recursive: true });
    expect(namesIn(folder, "wal").length).toBeGreaterThan(namesIn(source, "wal").length);
    return { source, folder, commands };
  }

  test("starts with all commands, and removes those files", async () => {
    const { folder, commands } = await copiedTwice();
    const [oldest] = namesIn(folder, "wal");
    expect(await run(folder)).toEqual([...commands, "end"]);
    expect(namesIn(folder, "wal")).not.toContain(oldest);
  });

  test("is rejected, and keeps them, if it lacks its snapshot", async () => {
    const { source, folder } = await copiedTwice();
    for (const name of namesIn(source, "snapshots")) rmSync(join(folder, name));
    const before = namesIn(folder, "wal");
    await expect(run(folder)).rejects.toBeInstanceOf(current.LogDamage);
    expect(namesIn(folder, "wal")).toEqual(before);
  });
});

test("a gap is damage if the log needs what was in it", async () => {
  const folder = copyOf(made.own);
  rmSync(join(folder, namesIn(folder, "wal")[1] ?? ""));
  await expect(run(folder)).rejects.toThrow("the segment before it, 2, is missing");
});
