import { setImmediate as nextTurn } from "node:timers/promises";
import { describe, expect, test, vi } from "vitest";
import {
  changeMembers,
  compactLog,
  createServer,
  electionTimeout,
  type Message,
  propose,
  restart,
  type Server,
  stepDown,
} from "../../../src/core/index.ts";
import { Persistence } from "../../../src/server/host/persistence.ts";
import { HostCounters } from "../../../src/server/monitoring/metrics.ts";
import { WholeSnapshots } from "../../../src/server/storage/snapshots.ts";
import type { Batch } from "../../../src/server/storage/storage.ts";
import { EventText } from "../../../src/server/trace/event-text.ts";
import {
  acknowledge,
  entries,
  follower,
  give,
  HEARTBEAT,
  leader,
  snapshotUpTo,
  VOTE_REQUEST,
} from "../../core/one-server.ts";

const LINES = { firstSeq: 1, lastSeq: 1, lines: Buffer.from("line\n") };
const SNAPSHOT = { type: "InstallSnapshotRequest", ...snapshotUpTo(5) } as const;

/** A disk that the test controls, and a record of all events around it, in order. */
function persisting(core: Server, isTraced = false) {
  const happened: string[] = [];
  const note = (what: string) => async () => void happened.push(what);
  const batches: Batch[] = [];
  let end = (_error?: Error) => {};
  let flushed = () => {};
  const persist = (batch: Batch, onFlushed?: () => void) => {
    batches.push(batch);
    happened.push("write");
    flushed = () => onFlushed?.();
    return new Promise<void>((resolve, reject) => {
      end = (error) => (error === undefined ? resolve() : reject(error));
    });
  };
  const snapshots = new WholeSnapshots({ saveSnapshot: note("snapshot") }, null);
  const counters = new HostCounters();
  const own = { from: 0, entries: [] };
  const trace = {
    take: () => ({ lastSeq: 1, own, text: new EventText(own) }),
    forRecord: () => LINES,
    writable: () => ({ lastSeq: 1, text: "line\n", bytes: 5 }),
    writeRecorded: note("trace recorded"),
    writeVolatile: note("trace volatile"),
  };
  const persistence = new Persistence({
    core,
    snapshots,
    counters,
    storage: { persist },
    trace: isTraced ? trace : null,
    compaction: { cleanUp: note("clean up") },
    onDurable: note("durable"),
    onFailure: note("failure"),
  });
  const send = ({ length }: readonly Message[], traced: Promise<void> | null) => {
    happened.push(`send ${length}${traced === null ? "" : " once traced"}`);
  };
  persistence.start({ send, close: note("close") });
  const finish = async (error?: Error) => {
    await nextTurn();
    end(error);
    await nextTurn();
  };
  const flush = () => flushed();
  return { core, persistence, snapshots, counters, happened, batches, flush, finish };
}

/** A vote that is being persisted. */
function voting(isTraced = false) {
  const host = persisting(follower(), isTraced);
  give(host.core, VOTE_REQUEST);
  host.persistence.flush(false);
  return host;
}

describe("a vote", () => {
  test("is sent once it is durable", async () => {
    const { persistence, happened, batches, finish } = voting();
    const idle = persistence.idle().then(() => happened.push("idle"));
    await nextTurn();
    expect([happened, persistence.isWriting]).toEqual([["write"], true]);
    await finish();
    await idle;
    expect([happened, persistence.isWriting]).toEqual([
      ["write", "send 1", "durable", "idle"],
      false,
    ]);
    expect(batches).toEqual([
      { currentTerm: 1, votedFor: "s2", base: null, logChangedFrom: 0, entries: [], trace: null },
    ]);
  });

  test("is traced after its record, and before later steps", async () => {
    const { persistence, happened, batches, finish } = voting(true);
    await Promise.all([persistence.traceTheRest(), finish()]);
    expect(batches[0]?.trace).toBe(LINES);
    expect(happened).toEqual([
      "write",
      "trace recorded",
      "send 1 once traced",
      "durable",
      "trace volatile",
    ]);
  });

  test("is neither sent nor traced if the disk fails", async () => {
    const { persistence, happened, finish } = voting(true);
    await finish(new Error("EIO"));
    await persistence.traceTheRest();
    expect(happened).toEqual(["write", "failure"]);
  });

  test("is not traced if it was never written", async () => {
    const { core, persistence, happened } = persisting(follower(), true);
    give(core, VOTE_REQUEST);
    await persistence.traceTheRest();
    expect(happened).toEqual([]);
  });

  test("is not sent by a server that was closed meanwhile", async () => {
    const { persistence, happened, finish } = voting();
    persistence.close();
    await finish();
    await persistence.traceTheRest();
    expect(happened).toEqual(["write", "close"]);
  });

  test("records the time that the disk took", async () => {
    const now = vi.spyOn(performance, "now").mockReturnValue(1000);
    const { counters, finish } = voting();
    const observe = vi.spyOn(counters.persistSeconds, "observe");
    now.mockReturnValue(1250);
    await finish();
    now.mockRestore();
    expect(observe.mock.calls).toEqual([[0.25]]);
  });
});

describe("between the flush and the mark", () => {
  function proposing(isTraced = false) {
    const core = leader();
    for (const peer of core.peers) acknowledge(core, core.log.lastIndex, peer);
    const host = persisting(core, isTraced);
    propose(core, ["new"]);
    host.persistence.flush(false);
    return host;
  }

  test("a leader's entries leave, and it executes none of them", async () => {
    const { core, persistence, happened, flush, finish } = proposing();
    flush();
    expect(happened).toEqual(["write", "send 2"]);
    acknowledge(core, core.log.lastIndex);
    expect(persistence.executable).toBe(core.log.lastIndex - 1);
    await finish();
    expect(happened).toEqual(["write", "send 2", "send 0", "durable"]);
    expect(persistence.executable).toBe(core.log.lastIndex);
  });

  test("no vote, acknowledgement or untraced message leaves", () => {
    const acknowledging = persisting(follower());
    give(acknowledging.core, { ...HEARTBEAT, entries: entries(1) });
    acknowledging.persistence.flush(false);
    for (const { happened, flush } of [voting(), acknowledging, proposing(true)]) {
      flush();
      expect(happened).toEqual(["write"]);
    }
  });
});

test("steps that change nothing durable wait for no disk", () => {
  const { core, persistence, happened } = persisting(follower(), true);
  persistence.flush(false);
  expect(happened).toEqual([]);
  persistence.flush(true);
  give(core, HEARTBEAT);
  persistence.flush(false);
  expect(happened).toEqual([
    "trace volatile",
    "send 0 once traced",
    "trace volatile",
    "send 1 once traced",
  ]);
});

describe("a committed entry is executed only when it is durable", () => {
  test.each([0, 1, 3])("if it follows %i of 3 entries on the disk", async (kept) => {
    const { core, persistence, batches, finish } = persisting(follower({}, { log: entries(3) }));
    expect(persistence.executable).toBe(0);
    const added = [{ term: 2, command: "new" }];
    const position = { prevLogIndex: kept, prevLogTerm: Math.min(kept, 1) };
    give(core, { ...HEARTBEAT, term: 2, ...position, entries: added, leaderCommit: kept + 1 });
    expect(persistence.executable).toBe(kept);
    persistence.flush(false);
    expect(persistence.executable).toBe(kept);
    await finish();
    expect(persistence.executable).toBe(kept + 1);
    expect(batches).toMatchObject([{ logChangedFrom: kept + 1, entries: added }]);
  });

  test("if it is the first one, and the term stays", () => {
    const { core, persistence, happened } = persisting(follower());
    give(core, { ...HEARTBEAT, entries: entries(1), leaderCommit: 1 });
    persistence.flush(false);
    expect([happened, persistence.executable]).toEqual([["write"], 0]);
  });
});

describe("a leader executes a durable entry that it has committed", () => {
  const alone = () =>
    restart({ id: "s1", servers: ["s1"] }, { currentTerm: 1, votedFor: null, log: entries(3) });

  /** The leader of s1 and s2, whose log is durable up to 2 and committed up to 1. */
  async function leading() {
    const host = persisting(createServer({ id: "s1", servers: ["s1", "s2"] }));
    const { core, persistence, finish } = host;
    electionTimeout(core);
    persistence.flush(false);
    await finish();
    give(core, { type: "RequestVoteResponse", from: "s2", term: 1, voteGranted: true });
    persistence.noteLeads();
    propose(core, ["first"]);
    persistence.flush(false);
    await finish();
    acknowledge(core, 1);
    expect(persistence.executable).toBe(1);
    return host;
  }

  test("at once, although later commands wait for the disk", async () => {
    const { core, persistence } = await leading();
    propose(core, ["second"]);
    persistence.flush(false);
    acknowledge(core, 2);
    expect([persistence.isWriting, persistence.executable]).toEqual([true, 2]);
  });

  test.each([false, true])(
    "only when the members that it counts are durable (deposed: %s)",
    async (isDeposed) => {
      const { core, persistence, finish } = await leading();
      changeMembers(core, { voters: ["s1"] });
      if (isDeposed) stepDown(core);
      persistence.flush(false);
      expect([core.lastApplied, persistence.executable]).toEqual([3, 1]);
      await finish();
      expect(persistence.executable).toBe(3);
    },
  );

  test("only when its term is durable", async () => {
    const { core, persistence, finish } = persisting(alone());
    electionTimeout(core);
    persistence.flush(false);
    expect([core.lastApplied, persistence.executable]).toEqual([4, 0]);
    await finish();
    expect(persistence.executable).toBe(4);
  });
});

describe("a snapshot", () => {
  test.each([false, true])(
    "of the leader is saved once, before the log begins after it (on arrival: %s)",
    async (isSaved) => {
      const { core, persistence, snapshots, happened, batches, finish } = persisting(follower());
      if (isSaved) await snapshots.save(snapshotUpTo(5), ["state"]);
      give(core, SNAPSHOT);
      persistence.flush(false);
      await finish();
      expect(happened).toEqual(["snapshot", "write", "clean up", "send 1", "durable"]);
      expect(batches[0]?.base).toEqual({ index: 5, term: 1 });
    },
  );

  test("of the server itself is only recorded in the log, and does not delay execution", async () => {
    const { core, persistence, happened, finish } = persisting(follower({}, { log: entries(2) }));
    give(core, { ...HEARTBEAT, prevLogIndex: 2, prevLogTerm: 1, leaderCommit: 2 });
    compactLog(core, 1, "");
    persistence.flush(false);
    expect(persistence.executable).toBe(2);
    await finish();
    expect(happened).toEqual(["write", "clean up", "send 1", "durable"]);
  });
});
