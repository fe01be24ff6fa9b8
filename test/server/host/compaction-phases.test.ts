/** One snapshot from its beginning to the removal of the entries. compaction.test.ts has long runs. */
import { setImmediate as nextTurn } from "node:timers/promises";
import { afterEach, describe, expect, test, vi } from "vitest";
import { changeMembers, compactLog, type Server } from "../../../src/core/index.ts";
import { textOf } from "../../../src/server/codec/index.ts";
import { Compaction, type CompactionOptions } from "../../../src/server/host/compaction.ts";
import { MachineTurns } from "../../../src/server/host/machine-turns.ts";
import { systemError } from "../../../src/server/storage/files.ts";
import {
  SnapshotDamage,
  type Snapshots,
  StateTooLong,
} from "../../../src/server/storage/snapshots.ts";
import {
  acknowledge,
  entries,
  follower,
  give,
  HEARTBEAT,
  leader,
  snapshotUpTo,
} from "../../core/one-server.ts";

const BOUND = 1000;
const BASE = { index: 3, term: 1 };

afterEach(() => vi.restoreAllMocks());

/** It has applied five entries. */
function applied(): Server {
  const core = follower();
  give(core, { ...HEARTBEAT, entries: entries(5), leaderCommit: 5 });
  return core;
}

/** @param state.bytes the length of the snapshot that the log begins after */
function compacting(more: Partial<CompactionOptions> = {}, state = { bytes: 0 }) {
  const { core = applied() } = more;
  const calls = { log: vi.fn(), onProgress: vi.fn(), onFailure: vi.fn() };
  const save = vi.fn<Snapshots["save"]>(async () => {});
  const remove = vi.fn(async () => {});
  const turns = new MachineTurns({ ...calls, slowMilliseconds: Infinity, onIdle: () => {} });
  const compaction = new Compaction({
    ...calls,
    core,
    turns,
    snapshotBytes: BOUND,
    trace: null,
    guard: { suspectsStub: () => false },
    snapshots: { save, textOf: () => textOf("s".repeat(state.bytes)) },
    storage: { compact: remove },
    heard: { hears: () => true },
    machine: { apply: () => "", query: () => "", snapshot: () => ["state"], restore: () => {} },
    ...more,
  });
  /** Does what a host does after an entry of `bytes` bytes, 64 of which are overhead. */
  const execute = async (bytes: number, index = 3) => {
    compaction.noteExecuted(index, { term: 1, command: "c".repeat(bytes - 64) });
    compaction.compact();
    compaction.begin(index);
    await nextTurn();
  };
  return { ...calls, core, compaction, turns, save, remove, execute };
}

/** Work that ends when the test says so. */
function slow() {
  let end = () => {};
  const work = new Promise<void>((resolve) => {
    end = resolve;
  });
  return { work, end };
}

test.each([
  [BOUND / 4 - 1, 0, BOUND + BOUND / 4 - 1],
  [BOUND / 4, 3, BOUND / 4],
])(
  "%i bytes after a snapshot, the log begins after %i and takes %i",
  async (more, index, bytes) => {
    const { core, compaction, onProgress, execute } = compacting();
    await execute(BOUND);
    expect(onProgress).toHaveBeenCalledOnce();
    await execute(more);
    expect([core.snapshotIndex, compaction.bytes]).toEqual([index, bytes]);
  },
);

test.each([
  [0, 0, false],
  [2, 1, false],
  [2, 2, true],
  [2, 3, false],
])(
  "a leader whose log begins after %i waits for a follower at %i: %s",
  async (base, match, waits) => {
    const core = leader({}, { log: entries(4) });
    acknowledge(core, 5);
    acknowledge(core, match, "s3");
    if (base > 0) compactLog(core, base, "");
    const { execute } = compacting({ core });
    await execute(BOUND);
    await execute(BOUND / 4);
    expect(core.snapshotIndex).toBe(waits ? base : 3);
  },
);

test("a former leader does not wait for a follower that still receives its snapshot", async () => {
  const { core, execute } = compacting();
  core.getsSnapshot = () => true;
  await execute(BOUND);
  await execute(BOUND / 4);
  expect(core.snapshotIndex).toBe(3);
});

test("a snapshot has the configuration that is its last entry", async () => {
  const { core, save, execute } = compacting({ core: leader({ servers: ["s1"] }) });
  changeMembers(core, { voters: ["s1"], learners: ["s2"] });
  await execute(BOUND, 2);
  expect(save.mock.calls[0]?.[0].configuration?.learners).toEqual(["s2"]);
});

describe("no snapshot begins", () => {
  test("while the state machine is busy", async () => {
    const { turns, save, execute } = compacting();
    turns.run(
      "restore",
      4,
      () => slow().work,
      () => {},
    );
    await execute(BOUND);
    expect(save).not.toHaveBeenCalled();
  });

  test("while one is written, and the end of the server waits for that one", async () => {
    const { compaction, save, onProgress, execute } = compacting();
    const { work, end } = slow();
    save.mockReturnValue(work);
    await execute(BOUND);
    await execute(BOUND, 4);
    expect(save).toHaveBeenCalledOnce();
    const closed = compaction.close();
    expect(await Promise.race([closed, nextTurn("waits")])).toBe("waits");
    end();
    await closed;
    expect(onProgress).not.toHaveBeenCalled();
  });

  test("before the log is as long as the state that the server began with, unless it is traced", async () => {
    const trace = { bytesOf: () => BOUND, sync: async () => {} };
    const both = [{}, { trace }].map((more) => compacting(more, { bytes: 2 * BOUND }));
    for (const { execute } of both) await execute(BOUND);
    expect(both.map(({ save }) => save.mock.calls.length)).toEqual([0, 1]);
  });
});

test("the leader's snapshot replaces the server's own, and resets the counted sizes", async () => {
  const state = { bytes: 0 };
  const { core, compaction, save, execute } = compacting({}, state);
  await execute(BOUND);
  await execute(100);
  give(core, { type: "InstallSnapshotRequest", ...snapshotUpTo(9) });
  compaction.replaced();
  expect(compaction.bytes).toBe(0);
  await execute(BOUND, 9);
  state.bytes = 2 * BOUND;
  compaction.replaced();
  give(core, { ...HEARTBEAT, prevLogIndex: 9, prevLogTerm: 1, entries: entries(1) });
  await execute(BOUND, 10);
  expect([core.snapshotIndex, save.mock.calls.length]).toEqual([9, 1]);
});

describe("a snapshot that fails", () => {
  test("on a full disk is reported, and tried again after ten seconds", async () => {
    const now = vi.spyOn(performance, "now").mockReturnValue(0);
    const { compaction, save, log, execute } = compacting();
    save.mockRejectedValueOnce(systemError("ENOSPC", "write"));
    await execute(BOUND);
    expect(log).toHaveBeenCalledWith("warn", expect.stringContaining("no room"), {
      reason: "ENOSPC: write",
    });
    expect(compaction.bytes).toBe(BOUND);
    const tries = [9999, 10_000].map((time) => {
      now.mockReturnValue(time);
      compaction.begin(3);
      return save.mock.calls.length;
    });
    expect(tries).toEqual([1, 2]);
  });

  test("because of its length is reported, and tried again after as many entries", async () => {
    const { save, log, execute } = compacting();
    save.mockRejectedValueOnce(new StateTooLong("long"));
    await execute(BOUND);
    expect(log).toHaveBeenCalledWith("error", expect.stringContaining("too large"), {
      reason: "long",
    });
    await execute(BOUND);
    expect(save).toHaveBeenCalledTimes(2);
  });

  test("in another way ends the server", async () => {
    const { save, onFailure, execute } = compacting();
    save.mockRejectedValue(systemError("EIO", "write"));
    await execute(BOUND);
    expect(onFailure).toHaveBeenCalledWith(expect.objectContaining({ code: "EIO" }));
  });
});

describe("old files are removed", () => {
  test("after the trace is durable, and not after the end of the server", async () => {
    const { work, end } = slow();
    const { compaction, remove } = compacting({ trace: { bytesOf: () => 0, sync: () => work } });
    compaction.cleanUp(BASE);
    compaction.cleanUp({ index: 4, term: 1 });
    await nextTurn();
    const closed = compaction.close();
    expect(await Promise.race([closed, nextTurn("waits")])).toBe("waits");
    expect(remove).not.toHaveBeenCalled();
    end();
    await closed;
    expect(remove.mock.calls).toEqual([[BASE]]);
  });

  test("or the server ends", async () => {
    const { compaction, remove, onFailure } = compacting();
    remove.mockRejectedValue(systemError("EIO", "remove"));
    compaction.cleanUp(BASE);
    await nextTurn();
    expect(onFailure).toHaveBeenCalledOnce();
  });
});

describe("a damaged snapshot", () => {
  /** A server whose log begins after BASE, and whose snapshot was just found damaged. */
  function damaged(save: Snapshots["save"]) {
    const core = applied();
    compactLog(core, BASE.index, "");
    const onDamage = vi.fn<NonNullable<Snapshots["onDamage"]>>();
    const onRepairFailed = vi.fn();
    const snapshots = { save, textOf: () => textOf(""), onDamage };
    const { compaction } = compacting({ core, snapshots, onRepairFailed });
    onDamage.mock.calls[0]?.[0](BASE, new SnapshotDamage("file", "a bit"));
    return { core, compaction, onRepairFailed };
  }

  test.each([3, 5])("is replaced once by the state at index %i", async (executed) => {
    const save = vi.fn<Snapshots["save"]>(async (_, pieces) => {
      for await (const piece of pieces) expect(piece).toBe("state");
    });
    const { core, compaction, onRepairFailed } = damaged(save);
    for (let turn = 0; turn < 3; turn++) {
      compaction.compact();
      compaction.begin(executed);
      await nextTurn();
    }
    expect(save.mock.calls.map(([info]) => info.lastIncludedIndex)).toEqual([executed]);
    expect(core.snapshotIndex).toBe(executed);
    expect(onRepairFailed).not.toHaveBeenCalled();
  });

  test("makes the leader hand over if the disk has no room for a new one", async () => {
    const { compaction, onRepairFailed } = damaged(() => Promise.reject(systemError("ENOSPC", "")));
    compaction.begin(5);
    await nextTurn();
    expect(onRepairFailed).toHaveBeenCalledOnce();
  });
});
