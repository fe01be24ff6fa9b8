import { setImmediate as nextTurn } from "node:timers/promises";
import { expect, test } from "vitest";
import {
  compactLog,
  createServer,
  electionTimeout,
  propose,
  type Server,
} from "../../../src/core/index.ts";
import { Compaction } from "../../../src/server/host/compaction.ts";
import { MachineTurns } from "../../../src/server/host/machine-turns.ts";
import { silentLog } from "../../../src/server/monitoring/log.ts";
import { systemError } from "../../../src/server/storage/files.ts";
import { WholeSnapshots } from "../../../src/server/storage/snapshots.ts";
import { createCluster, deliver, serverOf, without } from "../../core/cluster.ts";

const COMMAND = "c".repeat(64 * 1024);
/** The number of commands in one MiB of log. */
const MIB = 16;
const MIB_BYTES = 1024 * 1024;

function compactionOf(
  core: Server,
  snapshots: WholeSnapshots,
  snapshotBytes: number,
  state: string | (() => Iterable<string>) = "state",
  heard = true,
  retryMilliseconds = 0,
): Compaction {
  const onFailure = (error: unknown): never => {
    throw error;
  };
  const snapshot = typeof state === "string" ? () => [state] : state;
  const turns = { slowMilliseconds: 1000, log: silentLog, onIdle: () => {}, onFailure };
  return new Compaction({
    core,
    snapshots,
    snapshotBytes,
    snapshotsEarly: true,
    log: silentLog,
    trace: null,
    guard: { suspectsStub: () => false },
    onFailure,
    storage: { compact: async () => {} },
    heard: { hears: () => heard },
    machine: { apply: () => "", query: () => "", snapshot, restore: () => {} },
    turns: new MachineTurns(turns),
    retryMilliseconds,
    onProgress: () => {},
  });
}

/**
 * Appends and executes commands on a single server, while its log is compacted.
 *
 * @returns for each snapshot, the number of commands since the previous one
 */
async function commandsAtSnapshots(
  commands: number,
  snapshotBytes: number,
  state = "state",
  fullTimes = 0,
  maxCharacters?: number,
  retryMilliseconds = 0,
): Promise<number[]> {
  const core = createServer({ id: "n1", servers: ["n1"] });
  electionTimeout(core);
  const counts: number[] = [];
  let since = 0;
  let timesLeft = fullTimes;
  const saveSnapshot = async (): Promise<void> => {
    if (timesLeft-- > 0) throw systemError("ENOSPC", "no space left on device, write");
    counts.push(since);
    since = 0;
  };
  const snapshots = new WholeSnapshots({ saveSnapshot }, null, maxCharacters);
  const compaction = compactionOf(core, snapshots, snapshotBytes, state, true, retryMilliseconds);
  for (let command = 0; command < commands; command++) {
    propose(core, [COMMAND]);
    compaction.noteExecuted(core.lastApplied, core.log.entryAt(core.lastApplied));
    since++;
    compaction.compact();
    compaction.begin(core.lastApplied);
    for (let turn = 0; turn < 3; turn++) await nextTurn();
  }
  await compaction.close();
  return counts;
}

test("a new server compacts early, and then later each time, up to the bound", async () => {
  const counts = await commandsAtSnapshots(80 * MIB, 32 * MIB_BYTES);
  expect(counts).toEqual([1 / 8, 2, 32, 32].map((mebibytes) => mebibytes * MIB));
});

test("a smaller bound applies from the beginning", async () => {
  const counts = await commandsAtSnapshots(4, MIB_BYTES / 16);
  expect(counts).toEqual([1, 1, 1, 1]);
});

test("a state that is larger than the bound waits until the log is as large", async () => {
  const counts = await commandsAtSnapshots(30 * MIB, 2 * MIB_BYTES, "s".repeat(8 * MIB_BYTES));
  expect(counts).toEqual([1 / 8, 8, 8, 8].map((mebibytes) => mebibytes * MIB));
});

test("a snapshot is retried after a full disk, and the server keeps running", async () => {
  const counts = await commandsAtSnapshots(6, MIB_BYTES / 16, "state", 2);
  expect(counts).toEqual([3, 1, 1, 1]);
  // Not with each command that comes meanwhile.
  const hour = 3_600_000;
  expect(await commandsAtSnapshots(6, MIB_BYTES / 16, "state", 1, undefined, hour)).toEqual([]);
});

test("a state that is too large for a snapshot is retried, and the server keeps running", async () => {
  expect(await commandsAtSnapshots(6, MIB_BYTES / 16, "state", 0, 4)).toEqual([]);
  expect(await commandsAtSnapshots(6, MIB_BYTES / 16, "state", 0, 5)).toEqual([1, 1, 1, 1, 1, 1]);
});

test.each([
  ["longer for a follower that lacks them", true, 4],
  ["no longer for one that is gone", false, 3],
])("entries are kept %s", async (_, isHeard, expected) => {
  const cluster = createCluster(["n1", "n2", "n3"]);
  const core = serverOf(cluster, "n1");
  electionTimeout(core);
  deliver(cluster);
  const snapshots = new WholeSnapshots({ saveSnapshot: async () => {} }, null);
  const compaction = compactionOf(core, snapshots, 2 * COMMAND.length, "state", isHeard);
  let commands = 0;
  while (core.snapshotIndex === 0) {
    propose(core, [COMMAND]);
    deliver(cluster, without("n3"));
    compaction.noteExecuted(core.lastApplied, core.log.entryAt(core.lastApplied));
    commands++;
    compaction.compact();
    compaction.begin(core.lastApplied);
    for (let turn = 0; turn < 3; turn++) await nextTurn();
  }
  await compaction.close();
  expect(commands).toBe(expected);
});

test("the reported size of the log excludes the entries that a snapshot replaced", async () => {
  const core = createServer({ id: "n1", servers: ["n1"] });
  electionTimeout(core);
  const snapshots = new WholeSnapshots({ saveSnapshot: async () => {} }, null);
  const compaction = compactionOf(core, snapshots, COMMAND.length);
  for (let command = 0; command < 5; command++) {
    propose(core, [COMMAND]);
    compaction.noteExecuted(core.lastApplied, core.log.entryAt(core.lastApplied));
    compaction.compact();
    expect(Math.floor(compaction.bytes / COMMAND.length)).toBe(1);
    compaction.begin(core.lastApplied);
    for (let turn = 0; turn < 3; turn++) await nextTurn();
  }
  await compaction.close();
});

test("a snapshot that a newer one of the leader overtakes is given up, and the next one is taken", async () => {
  const core = createServer({ id: "n1", servers: ["n1"] });
  electionTimeout(core);
  const saved: number[] = [];
  const saveSnapshot = async (info: { readonly lastIncludedIndex: number }): Promise<void> => {
    saved.push(info.lastIncludedIndex);
  };
  let isOvertaken = false;
  function* state(): Generator<string> {
    // As if the leader's had come while this one is written.
    if (!isOvertaken) compactLog(core, core.lastApplied, "");
    isOvertaken = true;
    yield "state";
  }
  const snapshots = new WholeSnapshots({ saveSnapshot }, null);
  const compaction = compactionOf(core, snapshots, COMMAND.length, state);
  for (let command = 0; command < 2; command++) {
    propose(core, [COMMAND]);
    compaction.noteExecuted(core.lastApplied, core.log.entryAt(core.lastApplied));
    compaction.begin(core.lastApplied);
    for (let turn = 0; turn < 3; turn++) await nextTurn();
  }
  await compaction.close();
  expect(saved).toEqual([core.lastApplied]);
});

test("a snapshot that is being written when the server ends is given up", async () => {
  const core = createServer({ id: "n1", servers: ["n1"] });
  electionTimeout(core);
  const saved: number[] = [];
  const saveSnapshot = async (info: { readonly lastIncludedIndex: number }): Promise<void> => {
    saved.push(info.lastIncludedIndex);
  };
  const snapshots = new WholeSnapshots({ saveSnapshot }, null);
  const compaction = compactionOf(core, snapshots, COMMAND.length);
  propose(core, [COMMAND]);
  compaction.noteExecuted(core.lastApplied, core.log.entryAt(core.lastApplied));
  compaction.begin(core.lastApplied);
  await compaction.close();
  expect(saved).toEqual([]);
});
