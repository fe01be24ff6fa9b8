import { describe, expect, it } from "vitest";
import {
  Acknowledged,
  type Disks,
  findDifference,
} from "../../../src/server/cluster/disk/check-disks.ts";
import { causeIn } from "../../../src/server/cluster/processes/server-process.ts";
import { History } from "../../../src/server/cluster/workload/history.ts";
import type { StoredState } from "../../../src/server/storage/storage.ts";
import { encodeCommand, KeyValueStore, type Operation } from "../../../src/store/index.ts";

const put = (value: string): Operation => ({ type: "put", key: "x", value });

/** A disk whose log begins after `base` and has these puts. */
function disk(base: number, ...values: readonly string[]): StoredState {
  const entries = values.map((value) => ({
    term: 1,
    command: encodeCommand({ operation: put(value) }),
  }));
  return {
    currentTerm: 1,
    votedFor: null,
    snapshot:
      base === 0 ? null : { lastIncludedIndex: base, lastIncludedTerm: 1, data: snapshotOf(base) },
    entries,
    isTraced: true,
  };
}

/** Gives the last entry of a disk this term. */
const inTerm = (term: number, state: StoredState): StoredState => ({
  ...state,
  currentTerm: term,
  entries: state.entries.map((entry, position) =>
    position === state.entries.length - 1 ? { ...entry, term } : entry,
  ),
});

/** The state of a store that has executed `count` puts of "a". */
function snapshotOf(count: number): string {
  const store = new KeyValueStore();
  for (let index = 1; index <= count; index++) {
    store.apply(index, encodeCommand({ operation: put("a") }));
  }
  return [...store.snapshot()].join("");
}

const disks = (...states: readonly (StoredState | null)[]): Disks =>
  new Map(states.map((state, position) => [`s${position + 1}`, state]));

describe("rejected writes", () => {
  it("are on no disk", () => {
    const reported = new Acknowledged();
    reported.reject(put("b"));
    expect(reported.findRejected(disks(disk(0, "a"), null))).toBe(null);
    expect(reported.findRejected(disks(disk(0, "a"), disk(2, "a", "b")))).toContain(
      "is not executed, and s2 has it at index 4",
    );
  });

  it("are seen by nobody", () => {
    const history = new History(() => {});
    history.reject(history.invoke(1, put("b")));
    expect(history.finish().fault).toBe(null);
    const read = history.invoke(2, { type: "get", key: "x" });
    history.answer(read, { status: "done", value: "b" });
    expect(history.finish().fault).toMatchObject({ key: "x" });
  });
});

describe("why a server ended", () => {
  it("is the error and not the end of its stack", () => {
    const stack = Array.from({ length: 9 }, (_, line) => `    at run (file.js:${line}:1)`);
    const thrown = ["file.js:1", "  throw new Error();", "  ^", "", "Error: the disk is full"];
    const log = [...thrown, ...stack, "", "Node.js v22.12.0", ""].join("\n");
    expect(causeIn(log).split("\n").at(-1)).toBe("Error: the disk is full");
  });
});

describe("acknowledged writes on the disks", () => {
  const acknowledged = new Acknowledged();
  acknowledged.add(1, put("a"));
  acknowledged.add(2, put("b"));

  it("are found on a majority", () => {
    expect(acknowledged.findLost(disks(disk(0, "a", "b"), disk(0, "a", "b"), disk(0)))).toBe(null);
  });

  it("are reported as lost if only a minority has them, or another entry is there", () => {
    const lost = acknowledged.findLost(disks(disk(0, "a", "b"), disk(0, "a"), disk(0, "a", "c")));
    expect(lost?.index).toBe(2);
    expect(lost?.explanation).toContain("only s1 holds it");
  });

  it("are reported as lost if only two of five disks have them", () => {
    const held = [disk(0, "a", "b"), disk(0, "a", "b"), disk(0, "a"), disk(0), disk(0)];
    const lost = new Acknowledged();
    lost.add(2, put("b"));
    expect(lost.findLost(disks(...held))?.explanation).toContain("only s1, s2 hold it");
  });

  it("may be in a snapshot", () => {
    expect(acknowledged.findLost(disks(disk(2), disk(1, "b"), disk(0)))).toBe(null);
  });

  it("do not count on a disk that cannot be read", () => {
    expect(acknowledged.findLost(disks(disk(0, "a", "b"), null, null))?.index).toBe(1);
  });

  it("are reported as lost if two have the same index", () => {
    const twice = new Acknowledged();
    twice.add(1, put("a"));
    twice.add(1, put("b"));
    expect(twice.findLost(disks(disk(0, "b")))?.explanation).toContain("two different");
  });
});

describe("the state machines of the disks", () => {
  it("are equal if the logs are, with or without a snapshot", () => {
    expect(findDifference(disks(disk(0, "a", "a", "b"), disk(2, "b"), disk(0, "a")), 3)).toBe(null);
  });

  it("differ if one has executed another command", () => {
    const difference = findDifference(disks(disk(0, "a", "b"), disk(0, "a", "c"), null), 2);
    expect(difference).toContain("s1 and s2");
  });

  it("ignore the entry of a deposed leader, even if most disks have it", () => {
    const committed = inTerm(2, disk(0, "a", "b"));
    const stale = disk(0, "a", "stale", "stale too");
    expect(findDifference(disks(stale, committed, committed), 2)).toBe(null);
    // The other disks have the committed entry only inside later snapshots.
    expect(findDifference(disks(stale, stale, committed, disk(3), disk(3)), 2)).toBe(null);
    const wrong = inTerm(2, disk(0, "a", "c"));
    expect(findDifference(disks(stale, committed, wrong), 2)).toContain("s2 and s3");
  });

  it("are also compared if one has everything in its snapshot", () => {
    expect(findDifference(disks(disk(2), disk(0, "a", "b")), 2)).toContain("s1 and s2");
  });
});
