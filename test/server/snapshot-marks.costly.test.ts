/** A snapshot says which wrappers wrote it, and no text is changed for that. */
import { afterAll, afterEach, beforeAll, describe, expect, onTestFinished, test } from "vitest";
import { type AnyStateMachine, SessionMachine, StateMachineFault } from "../../src/index.ts";
import { textOf } from "../../src/server/codec/index.ts";
import { restoreTo } from "../../src/server/host/machine-calls.ts";
import { restoreInParts } from "../../src/server/machine/checked-restore.ts";
import { MARKS } from "../../src/server/machine/snapshot-marks.ts";
import { ChangingCluster } from "./changing-cluster.ts";
import { until } from "./cluster.ts";
import { STORED } from "./released/releases.ts";
import { PLACES, type Threaded, threaded } from "./threaded-machine.ts";
import { decorated, holder, NAMES, type Stack, snapshotText, WRAPPED } from "./wrapped-holder.ts";

const DIRECT = ["plain", "sessions", "bytes", "sessions of bytes"] as const;

const restore = (machine: AnyStateMachine, text: string) => restoreTo(machine, textOf(text), 7);
const ownText = async (machine: AnyStateMachine) => [...(await machine.snapshot())].join("");

/** A usual state, and those that a user's state machine has if it stores snapshots or backups. */
async function statesWithMarks(): Promise<string[]> {
  const states = ["a state!", "", "§sessions ", ...Object.values(MARKS)];
  for (const stack of DIRECT.slice(1)) {
    const { machine } = holder(stack, "x");
    states.push(await ownText(machine), await snapshotText(machine, 6));
  }
  return states;
}

/** Sessions may be added, and nothing else may change. */
function fits(writer: Stack, reader: Stack): boolean {
  return (
    writer.includes("bytes") === reader.includes("bytes") &&
    (reader.includes("sessions") || !writer.includes("sessions"))
  );
}

/** Its `restore` makes NaN of any text that it did not write. */
function counter(): AnyStateMachine {
  let count = 0;
  return {
    apply(command) {
      count += Number(command);
      return String(count);
    },
    query: () => String(count),
    snapshot: () => [String(count)],
    restore: (text) => (count = Number(text)),
  };
}

test.each(NAMES)("%s restores its own snapshot of any state", async (stack) => {
  for (const state of await statesWithMarks()) {
    const { machine, held } = holder(stack, "before");
    await restore(machine, await snapshotText(holder(stack, state).machine));
    expect(held.state).toBe(state);
  }
});

test.each(WRAPPED)("%s restores any state that release 0.5.0 has stored", async (stack) => {
  const stored = STORED.snapshots.filter((each) => each.stack === stack.replace("decorated ", ""));
  expect(stored).not.toEqual([]);
  for (const { state, text } of stored) {
    const { machine, held } = holder(stack, "before");
    await restore(machine, text);
    expect(held.state).toBe(state);
  }
});

test.each(DIRECT)("a snapshot of %s is restored unchanged, or not at all", async (writer) => {
  // A wrapper that is added takes a plain state with its mark for its own, as the manual says.
  const states = writer.includes("bytes") ? await statesWithMarks() : ["a state!"];
  for (const state of states) {
    const text = await snapshotText(holder(writer, state).machine);
    for (const reader of NAMES) {
      const { machine, held } = holder(reader, "before");
      if (fits(writer, reader)) await restore(machine, text);
      else await expect(restore(machine, text), reader).rejects.toThrow(StateMachineFault);
      expect(held.state, reader).toBe(fits(writer, reader) ? state : "before");
    }
  }
});

test("a seal is written and read wherever the text is cut", async () => {
  const { machine } = holder("sessions", "x");
  const own = await ownText(machine);
  const text = await snapshotText({
    ...decorated(machine),
    snapshotWrappers: ["SessionMachine"],
    snapshot: () => [...own],
  });
  expect(text).toBe(await snapshotText(machine));
  async function* characters() {
    yield* text;
  }
  let read = "";
  async function restoreParts(parts: AsyncIterable<string>) {
    for await (const part of parts) read += part;
  }
  await restoreInParts(
    { ...decorated(machine), snapshot: () => [...own], restoreParts },
    restoreParts,
    characters(),
    7,
  );
  expect(read).toBe(own);
});

test("a plain state that has the mark further on does not pass for a SessionMachine", async () => {
  const { machine } = holder("plain", `x${MARKS.SessionMachine}`);
  const text = await snapshotText(holder("sessions", "x").machine);
  await expect(restore(machine, text)).rejects.toThrow("restore was not called");
});

test("a state with the seal of the same index is not stored", async () => {
  const { machine } = holder("plain", await snapshotText(holder("sessions", "x").machine));
  await expect(snapshotText(machine)).rejects.toThrow("snapshot was not stored at index 7");
});

test("a subclass that encodes its snapshot gets no seal", async () => {
  class Encoding extends SessionMachine {
    override snapshot = () => ["encoded"];
  }
  expect(await snapshotText(new Encoding(counter()))).toBe("encoded");
});

test("a state machine that loses an unsealed mark stops", async () => {
  const ofRelease = STORED.snapshots.find(({ stack }) => stack === "sessions")?.text ?? "";
  for (const text of [ofRelease, await snapshotText(decorated(new SessionMachine(counter())))]) {
    await expect(restore(counter(), text)).rejects.toThrow(
      /restore lost data .* Wrap the state machine in a SessionMachine/,
    );
  }
});

test.each([
  ["is empty", () => []],
  ["is missing", () => null],
  ["has the mark further on", () => ["first", ...MARKS.SessionMachine]],
])("an unsealed text is accepted if the next snapshot %s", async (_, snapshot) => {
  const { machine, held } = holder("plain", "before", { snapshot });
  await restore(machine, MARKS.SessionMachine);
  expect(held.state).toBe(MARKS.SessionMachine);
});

describe.each(PLACES)("in %s", (place) => {
  let remote: Threaded;
  let cluster: ChangingCluster | undefined;
  beforeAll(() => {
    remote = threaded(place);
  });
  afterEach(() => cluster?.remove().then(() => (cluster = undefined)));
  afterAll(() => remote.stop());

  /** Sends one command, takes a snapshot, and restarts with the second state machine. */
  async function restart(
    command: string,
    first: AnyStateMachine,
    second: () => Promise<AnyStateMachine>,
  ) {
    const timing = { heartbeatMs: 20, electionTimeoutMs: 60 };
    cluster = await ChangingCluster.start(1, 1, false, { machine: first, timing });
    const server = cluster.running.get("s1");
    await server?.waitForLeader();
    await server?.execute(command);
    await server?.takeSnapshot();
    await cluster.stop("s1");
    const again = await cluster.start("s1", { machine: await second(), timing });
    expect(again.status().snapshotIndex).toBeGreaterThan(1);
  }

  test.each(DIRECT)("the server stores the very text of undeclared %s", async (stack) => {
    for (const state of await statesWithMarks()) {
      const text = await snapshotText(await remote.holder(stack, state));
      expect(text).toBe(await ownText(holder(stack, state).machine));
      await restore(await remote.holder(stack, "before"), text);
      expect(await remote.state()).toBe(state);
    }
  });

  test.each(DIRECT)("%s restores a sealed snapshot unchanged, or not at all", async (reader) => {
    for (const writer of DIRECT) {
      const text = await snapshotText(holder(writer, "a state!").machine);
      const restoring = restore(await remote.holder(reader, "before"), text);
      if (fits(writer, reader)) await restoring;
      else await expect(restoring, writer).rejects.toThrow(StateMachineFault);
      expect(await remote.state(), writer).toBe(fits(writer, reader) ? "a state!" : "before");
    }
  });

  test("a declared BytesMachine is sealed by a SessionMachine in this thread", async () => {
    const bytes = {
      ...(await remote.holder("bytes", "x")),
      snapshotWrappers: ["BytesMachine"] as const,
    };
    expect(await snapshotText(new SessionMachine(bytes))).toBe(
      await snapshotText(holder("sessions of bytes", "x").machine),
    );
  });

  test("a wrapper that serialises before it is asked keeps its state at a restart", async () => {
    const program = () => remote.holder("sessions ahead", "0");
    await restart("5", await program(), program);
    expect(await remote.state()).toBe("5");
  });

  test("a plain server restarts although another wrapper ran during its snapshot", async () => {
    const other = await remote.holder("sessions", "x");
    const text = await ownText(other);
    const snapshot = () => ownText(other).then(() => [text]);
    const { machine, held } = holder("plain", "before");
    await restart(text, holder("plain", "", { snapshot }).machine, async () => machine);
    expect(held.state).toBe(text);
  });

  test("a counter that is started without its undeclared wrapper stops", async () => {
    const restarting = restart("5", await remote.holder("sessions ahead", "0"), async () =>
      counter(),
    );
    await expect(restarting).rejects.toThrow("Wrap the state machine in a SessionMachine");
  });
});

describe.each(["this thread", "a thread"] as const)(
  "in a rolling switch to sessions in %s",
  (place) => {
    let cluster: ChangingCluster;
    afterEach(() => cluster.remove());

    async function placed(stack: "plain" | "sessions", state: string) {
      if (place === "this thread") {
        const { machine, held } = holder(stack, state);
        return { machine, state: async () => held.state };
      }
      const thread = threaded(place);
      onTestFinished(() => thread.stop());
      const snapshotWrappers = stack === "plain" ? [] : (["SessionMachine"] as const);
      return {
        machine: { ...(await thread.holder(stack, state)), snapshotWrappers, mayBeEmpty: true },
        state: thread.state,
      };
    }

    test("a plain server stops at a snapshot with sessions, and continues once it is wrapped", async () => {
      const { machine } = await placed("sessions", "of the leader");
      cluster = await ChangingCluster.start(1, 2, false, { machine });
      const leader = cluster.running.get("s1");
      await leader?.waitForLeader();
      await leader?.execute("of the leader");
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
