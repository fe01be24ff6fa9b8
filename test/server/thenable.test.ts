/** A promise of another class counts as a promise. */
import { expect, test } from "vitest";
import { BytesMachine, SessionMachine } from "../../src/index.ts";
import { applyTo, snapshotOf } from "../../src/server/host/machine-calls.ts";
import { encodeSessionCommand } from "../../src/server/session-commands.ts";

const CONTEXT = { time: 0, isReplayed: false };

describeKind("an object", () => ({}));
describeKind("a function", () => () => {});

function describeKind(kind: string, carrier: () => object): void {
  /** Its `then` returns nothing, so it cannot be chained. */
  function later<Value>(value: Value): Promise<Value> {
    const then = (resolve: (value: Value) => void) => void setImmediate(resolve, value);
    return Object.assign(carrier(), { then }) as unknown as Promise<Value>;
  }
  const machineOf = <Value>(value: Value) => ({
    apply: () => later(value),
    query: () => value,
    snapshot: () => later([value]),
    restore() {},
  });

  test(`the server waits for ${kind} with then`, async () => {
    expect(await applyTo(machineOf("a"), "", 1, true, CONTEXT)).toBe("a");
    expect([...(await snapshotOf(machineOf("a"), 1))]).toEqual(["a"]);
  });

  test(`SessionMachine waits for ${kind} with then`, async () => {
    const machine = new SessionMachine(machineOf("a"));
    const command = encodeSessionCommand({ type: "keyed", key: "k", command: "" });
    const answer = await machine.apply(command, 1, true, CONTEXT);
    expect(JSON.parse(answer)).toEqual({ status: "done", answer: "a" });
    expect([...(await machine.snapshot())].at(-1)).toBe("a");
  });

  test(`BytesMachine waits for ${kind} with then`, async () => {
    const machine = new BytesMachine(machineOf(Uint8Array.of(1)));
    expect(await applyTo(machine, "", 1, true, CONTEXT)).toBe("AQ==");
    expect([...(await machine.snapshot())]).toEqual(["§[#]§,", "AQ==,"]);
  });
}
