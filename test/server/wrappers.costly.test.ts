/** A wrapper keeps every check of the server, and reads the snapshots of earlier releases. */
import { describe, expect, test } from "vitest";
import { SettingError, StateMachineFault } from "../../src/index.ts";
import { textOf } from "../../src/server/codec/index.ts";
import { answerOf, applyTo, restoreTo } from "../../src/server/host/machine-calls.ts";
import { encodeSessionCommand } from "../../src/server/session-commands.ts";
import { CONTEXT, decorated, holder, snapshotText, WRAPPED } from "./wrapped-holder.ts";

describe.each(WRAPPED)("inside %s", (stack) => {
  test.each([
    ["a missing method", { query: undefined }, "has no method query"],
    ["a restoreParts that is not a method", { restoreParts: "yes" }, "a method is expected"],
    ["an unknown wrapper", { snapshotWrappers: ["Sessions"] }, "as snapshotWrappers: a list"],
    ["a generator with snapshotIsCopy", { snapshotIsCopy: true, *snapshot() {} }, "a generator"],
  ])("%s is rejected", (_, methods, message) => {
    expect(() => holder(stack, "", methods)).toThrow(SettingError);
    expect(() => holder(stack, "", methods)).toThrow(message);
  });

  test("a query or snapshot of the wrong type is a fault, at once or in a promise", async () => {
    const otherForm = stack.includes("bytes") ? "text" : Buffer.from("bytes");
    for (const wrong of [undefined, 5, otherForm]) {
      for (const method of [() => wrong, async () => wrong]) {
        const { machine } = holder(stack, "", { query: method, snapshot: method });
        expect(answerOf(machine, "", 7)).toBeInstanceOf(StateMachineFault);
        await expect(snapshotText(machine)).rejects.toThrow(/snapshot (returned|gave) .* index 7/);
      }
      const { machine } = holder(stack, "", { snapshot: () => [wrong] });
      await expect(snapshotText(machine)).rejects.toThrow(/snapshot gave .* at index 7/);
    }
  });

  test("an answer of the wrong type is a fault", () => {
    const { machine } = holder(stack, "", { apply: () => undefined });
    const command = encodeSessionCommand({ type: "keyed", key: "k", command: "x".repeat(300) });
    expect(() => applyTo(machine, command, 7, false, CONTEXT)).toThrow(
      /apply returned undefined .* index 7/,
    );
  });

  test("a wrapper in another process keeps its snapshots", async () => {
    // The server sees only texts, and no call of a wrapper.
    async function remote(state: string) {
      const { machine, held } = holder(stack, state);
      const pieces = [...(await machine.snapshot())];
      const proxy = { ...decorated(machine), snapshot: () => pieces };
      return { machine: proxy, held };
    }
    const text = await snapshotText((await remote("of now")).machine);
    const { machine, held } = await remote("before");
    await restoreTo(machine, textOf(text), 7);
    expect(held.state).toBe("of now");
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
});

test("the numbers that earlier releases wrote for a single Uint8Array open as its bytes", async () => {
  const { machine, held } = holder("bytes", "");
  await restoreTo(machine, textOf("104,105,"), 7);
  expect(held.state).toBe("hi");
});

test.each(["1234", "null", "1,2"])("a BytesMachine rejects the plain snapshot %s", async (text) => {
  const restoring = restoreTo(holder("bytes", "").machine, textOf(text), 7);
  await expect(restoring).rejects.toThrow("no BytesMachine has written");
});

test("a restoreParts of null does not keep a SessionMachine from restoring", async () => {
  const { machine, held } = holder("sessions", "", { restoreParts: null });
  await restoreTo(machine, textOf("state"), 7);
  expect(held.state).toBe("state");
});
