/** A state machine that holds one value, inside wrappers. */
import { type AnyStateMachine, BytesMachine, SessionMachine } from "../../src/index.ts";
import { snapshotOf } from "../../src/server/host/machine-calls.ts";

/** An object of a program's own around a state machine, as for logging. */
export function decorated(machine: AnyStateMachine): AnyStateMachine {
  return {
    apply: (...args) => machine.apply(...args),
    query: (query) => machine.query(query),
    snapshot: () => machine.snapshot(),
    restore: (text) => machine.restore(text),
  };
}

const STACKS = {
  plain: (inner: never) => inner,
  sessions: (inner: never) => new SessionMachine(inner),
  bytes: (inner: never) => new BytesMachine(inner),
  "sessions of bytes": (inner: never) => new SessionMachine(new BytesMachine(inner)),
  "decorated sessions": (inner: never) => decorated(new SessionMachine(inner)),
  "decorated bytes": (inner: never) => decorated(new BytesMachine(inner)),
} satisfies Record<string, (inner: never) => AnyStateMachine>;
export type Stack = keyof typeof STACKS;
export const NAMES = Object.keys(STACKS) as Stack[];
export const WRAPPED = NAMES.filter((name) => name !== "plain");

/** A state machine that holds one value, inside these wrappers. */
export function holder(stack: Stack, state: string, methods = {}) {
  const data = (text: string) => (stack.includes("bytes") ? Buffer.from(text) : text);
  const held = { state };
  const inner = {
    apply: () => data(""),
    query: () => data(""),
    snapshot: () => [data(held.state)],
    mayBeEmpty: true,
    restore: (snapshot: string | Buffer) => (held.state = snapshot.toString()),
    ...methods,
  };
  const machine: AnyStateMachine = STACKS[stack](inner as never);
  return { machine, held };
}

export const snapshotText = async (machine: AnyStateMachine, index = 7) =>
  [...(await snapshotOf(machine, index))].join("");
export const CONTEXT = { time: 0, isReplayed: false };
