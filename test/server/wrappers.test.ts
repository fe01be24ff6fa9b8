/** A wrapper keeps every check of the server, and a snapshot says which wrappers wrote it. */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, afterEach, beforeAll, describe, expect, onTestFinished, test } from "vitest";
import {
  type AnyStateMachine,
  BytesMachine,
  SessionMachine,
  SettingError,
  StateMachineFault,
} from "../../src/index.ts";
import { textOf } from "../../src/server/codec/index.ts";
import { answerOf, applyTo, restoreTo, snapshotOf } from "../../src/server/host/machine-calls.ts";
import { encodeSessionCommand } from "../../src/server/session-commands.ts";
import { ChangingCluster } from "./changing-cluster.ts";
import { until } from "./cluster.ts";
import { loadRelease } from "./released/releases.ts";
import { type Threaded, threaded } from "./threaded-machine.ts";

type Wrappers = { BytesMachine: typeof BytesMachine; SessionMachine: typeof SessionMachine };
const CURRENT: Wrappers = { BytesMachine, SessionMachine };

/** An object of a program's own around a state machine, as for logging. */
function decorated(machine: AnyStateMachine): AnyStateMachine {
  return {
    apply: (...args) => machine.apply(...args),
    query: (query) => machine.query(query),
    snapshot: () => machine.snapshot(),
    restore: (text) => machine.restore(text),
  };
}

const STACKS = {
  plain: (inner: never) => inner,
  sessions: (inner: never, of = CURRENT) => new of.SessionMachine(inner),
  bytes: (inner: never, of = CURRENT) => new of.BytesMachine(inner),
  "sessions of bytes": (inner: never, of = CURRENT) =>
    new of.SessionMachine(new of.BytesMachine(inner)),
  "decorated sessions": (inner: never, of = CURRENT) => decorated(new of.SessionMachine(inner)),
  "decorated bytes": (inner: never, of = CURRENT) => decorated(new of.BytesMachine(inner)),
} satisfies Record<string, (inner: never, of?: Wrappers) => AnyStateMachine>;
type Stack = keyof typeof STACKS;
const NAMES = Object.keys(STACKS) as Stack[];
const WRAPPED = NAMES.filter((name) => name !== "plain");

/** A state machine that holds one value, inside these wrappers. */
function holder(stack: Stack, state: string, methods = {}, of = CURRENT) {
  const data = (text: string) => (stack.includes("bytes") ? Buffer.from(text) : text);
  const held = { state };
  const inner = {
    apply: () => data(""),
    query: () => data(""),
    snapshot: () => [data(held.state)],
    restore: (snapshot: string | Buffer) => (held.state = snapshot.toString()),
    ...methods,
  };
  const machine: AnyStateMachine = STACKS[stack](inner as never, of);
  return { machine, held };
}

const snapshotText = async (machine: AnyStateMachine) =>
  [...(await snapshotOf(machine, 7))].join("");
const CONTEXT = { time: 0, isReplayed: false };

async function releasedWrappers(): Promise<Wrappers> {
  const folder = mkdtempSync(join(tmpdir(), "lockstep-wrappers-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  return (await loadRelease("b7a5161", folder)) as unknown as Wrappers;
}

describe.each(WRAPPED)("inside %s", (stack) => {
  test.each([
    ["a missing method", { query: undefined }, "has no method query"],
    ["a restoreParts that is no method", { restoreParts: "yes" }, "a method is expected"],
    ["a generator with snapshotIsCopy", { snapshotIsCopy: true, *snapshot() {} }, "a generator"],
  ])("%s is refused", (_, methods, message) => {
    expect(() => holder(stack, "", methods)).toThrow(SettingError);
    expect(() => holder(stack, "", methods)).toThrow(message);
  });

  test("a result of the wrong type is a fault, at once or in a promise", async () => {
    const otherForm = stack.includes("bytes") ? "text" : Buffer.from("bytes");
    const command = encodeSessionCommand({ type: "keyed", key: "k", command: "" });
    for (const wrong of [undefined, 5, otherForm]) {
      for (const method of [() => wrong, async () => wrong]) {
        const { machine } = holder(stack, "", { apply: method, query: method, snapshot: method });
        await expect(async () => applyTo(machine, command, 7, true, CONTEXT)).rejects.toThrow(
          /apply returned .* for the command at index 7: a .* is expected/,
        );
        expect(answerOf(machine, "", 7)).toBeInstanceOf(StateMachineFault);
        await expect(snapshotText(machine)).rejects.toThrow(/snapshot (returned|gave) .* index 7/);
      }
      const { machine } = holder(stack, "", { snapshot: () => [wrong] });
      await expect(snapshotText(machine)).rejects.toThrow(/snapshot gave .* at index 7/);
    }
  });

  test("a replayed command may have an answer that release 0.5.0 accepted", async () => {
    const methods = { apply: () => (stack.includes("sessions") ? undefined : "") };
    const command = encodeSessionCommand({ type: "keyed", key: "k", command: "x".repeat(300) });
    const context = { time: 0, isReplayed: true };
    const earlier = holder(stack, "", methods, await releasedWrappers()).machine;
    expect(applyTo(holder(stack, "", methods).machine, command, 7, false, context)).toBe(
      earlier.apply(command, 7, false, context),
    );
  });

  test("a wrapper in another process keeps its snapshots, also with release 0.5.0", async () => {
    const released = await releasedWrappers();
    // The server sees only texts, and no call of a wrapper.
    async function remote(state: string) {
      const { machine, held } = holder(stack, state);
      const pieces = [...(await machine.snapshot())];
      const proxy = { ...decorated(machine), snapshot: () => pieces };
      return { machine: proxy, held };
    }
    const ofNow = await snapshotText((await remote("of now")).machine);
    const earlier = holder(stack, "of then", {}, released);
    const ofThen = [...(await earlier.machine.snapshot())].join("");
    earlier.machine.restore(ofNow);
    expect(earlier.held.state).toBe("of now");
    for (const [text, state] of [
      [ofNow, "of now"],
      [ofThen, "of then"],
    ] as const) {
      const { machine, held } = await remote("before");
      await restoreTo(machine, textOf(text), 7);
      expect(held.state).toBe(state);
    }
  });

  test("an object around the wrapper may return the same snapshot twice", async () => {
    const { machine } = holder(stack, "state");
    let kept: string[] | undefined;
    const snapshot = () => (kept ??= [...(machine.snapshot() as Iterable<string>)]);
    const keeping = { ...decorated(machine), snapshot };
    const first = await snapshotText(keeping);
    expect(await snapshotText(keeping)).toBe(first);
  });

  test("a snapshot of one value, and not of a list, is restored unchanged", async () => {
    const state = stack.includes("bytes") ? Buffer.from("hello") : "hello";
    const text = await snapshotText(holder(stack, "", { snapshot: () => state }).machine);
    const { machine, held } = holder(stack, "");
    await restoreTo(machine, textOf(text), 7);
    expect(held.state).toBe("hello");
  });

  test("release 0.5.0 and this one read each other's snapshots", async () => {
    const earlier = holder(stack, "of then", {}, await releasedWrappers());
    const current = holder(stack, "of now");
    const ofThen = [...(await earlier.machine.snapshot())].join("");
    earlier.machine.restore(await snapshotText(current.machine));
    await restoreTo(current.machine, textOf(ofThen), 7);
    expect([earlier.held.state, current.held.state]).toEqual(["of now", "of then"]);
  });
});

test("the numbers that earlier releases wrote for a single Uint8Array open as its bytes", async () => {
  const { machine, held } = holder("bytes", "");
  await restoreTo(machine, textOf("104,105,"), 7);
  expect(held.state).toBe("hi");
});

test.each(["1234", "null", "1,2"])("a BytesMachine refuses the plain snapshot %s", async (text) => {
  const restoring = restoreTo(holder("bytes", "").machine, textOf(text), 7);
  await expect(restoring).rejects.toThrow("no BytesMachine has written");
});

test("a restoreParts of null does not keep a SessionMachine from restoring", async () => {
  const { machine, held } = holder("sessions", "", { restoreParts: null });
  await restoreTo(machine, textOf("state"), 7);
  expect(held.state).toBe("state");
});

/** A usual state, and those that a user's state machine has if it stores snapshots. */
async function statesWithMarks(): Promise<string[]> {
  const ofSessions = await snapshotText(holder("sessions", "x").machine);
  const ofBytes = await snapshotText(holder("bytes", "x").machine);
  const escaped = await snapshotText(holder("plain", ofSessions).machine);
  const escapedBytes = await snapshotText(holder("plain", ofBytes).machine);
  return ["a state!", ofSessions, ofBytes, escaped, escapedBytes];
}

/** Sessions may be added, and nothing else may change. */
function fits(writer: Stack, reader: Stack): boolean {
  return (
    writer.includes("bytes") === reader.includes("bytes") &&
    (reader.includes("sessions") || !writer.includes("sessions"))
  );
}

test.each(NAMES)("a snapshot of %s is restored unchanged, or not at all", async (writer) => {
  for (const state of await statesWithMarks()) {
    const text = await snapshotText(holder(writer, state).machine);
    for (const reader of NAMES) {
      const { machine, held } = holder(reader, "before");
      const restoring = restoreTo(machine, textOf(text), 7);
      if (fits(writer, reader)) await restoring;
      else await expect(restoring, reader).rejects.toThrow(StateMachineFault);
      expect(held.state, reader).toBe(fits(writer, reader) ? state : "before");
    }
  }
});

describe.each(["a message", "Atomics.wait"] as const)("in a thread that answers by %s", (way) => {
  const STACKS_IN_THREAD = ["plain", "sessions", "bytes", "sessions of bytes"] as const;
  let thread: Threaded;
  beforeAll(() => {
    thread = threaded(way);
  });
  afterAll(() => thread.stop());

  test.each(STACKS_IN_THREAD)("%s writes the same snapshot as in this thread", async (stack) => {
    for (const state of await statesWithMarks()) {
      expect(await snapshotText(await thread.holder(stack, state))).toBe(
        await snapshotText(holder(stack, state).machine),
      );
    }
  });

  test.each(STACKS_IN_THREAD)("%s restores a snapshot unchanged, or not at all", async (reader) => {
    for (const state of await statesWithMarks()) {
      for (const writer of STACKS_IN_THREAD) {
        const text = await snapshotText(holder(writer, state).machine);
        const restoring = restoreTo(await thread.holder(reader, "before"), textOf(text), 7);
        if (fits(writer, reader)) await restoring;
        else await expect(restoring, writer).rejects.toThrow(StateMachineFault);
        expect(await thread.state(), writer).toBe(fits(writer, reader) ? state : "before");
      }
    }
  });

  test("a BytesMachine is seen by a SessionMachine in this thread", async () => {
    expect(await snapshotText(new SessionMachine(await thread.holder("bytes", "x")))).toBe(
      await snapshotText(holder("sessions of bytes", "x").machine),
    );
  });
});

test("a user's text is escaped, even if its snapshot calls a wrapper of the other kind", async () => {
  const state = await snapshotText(holder("sessions", "x").machine);
  const snapshot = () => {
    holder("bytes", "").machine.snapshot();
    return [state];
  };
  expect(await snapshotText(holder("plain", "", { snapshot }).machine)).toBe(
    await snapshotText(holder("plain", state).machine),
  );
});

describe.each(["this thread", "a worker thread"])(
  "in a rolling switch to sessions in %s",
  (place) => {
    let cluster: ChangingCluster;
    afterEach(() => cluster.remove());

    async function placed(stack: Stack, state: string) {
      if (place === "this thread") {
        const { machine, held } = holder(stack, state);
        return { machine, state: async () => held.state };
      }
      const thread = threaded("a message");
      onTestFinished(() => thread.stop());
      return { machine: await thread.holder(stack, state), state: thread.state };
    }

    test("a plain server stops at a snapshot with sessions, and continues once it is wrapped", async () => {
      const { machine } = await placed("sessions", "of the leader");
      cluster = await ChangingCluster.start(1, 2, false, { machine });
      const leader = cluster.running.get("s1");
      await leader?.waitForLeader();
      await leader?.execute("first");
      await leader?.takeSnapshot();
      const plain = await placed("plain", "before");
      const late = await cluster.start("s2", { machine: plain.machine });
      await leader?.changeMembers({
        type: "add",
        id: "s2",
        address: cluster.addressOf("s2"),
        learner: true,
      });
      expect((await late.stopped)?.message).toContain("Wrap the state machine in a SessionMachine");
      expect(await plain.state()).toBe("before");
      const wrapped = await placed("sessions", "before");
      const again = await cluster.start("s2", { machine: wrapped.machine });
      await until(() => again.status().lastApplied > 0 || null);
      expect(await wrapped.state()).toBe("of the leader");
    });
  },
);
