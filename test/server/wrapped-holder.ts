/** A state machine that holds one value, inside wrappers. */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { onTestFinished } from "vitest";
import { type AnyStateMachine, BytesMachine, SessionMachine } from "../../src/index.ts";
import { snapshotOf } from "../../src/server/host/machine-calls.ts";
import { loadRelease } from "./released/releases.ts";

type Wrappers = { BytesMachine: typeof BytesMachine; SessionMachine: typeof SessionMachine };
const CURRENT: Wrappers = { BytesMachine, SessionMachine };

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
  sessions: (inner: never, of = CURRENT) => new of.SessionMachine(inner),
  bytes: (inner: never, of = CURRENT) => new of.BytesMachine(inner),
  "sessions of bytes": (inner: never, of = CURRENT) =>
    new of.SessionMachine(new of.BytesMachine(inner)),
  "decorated sessions": (inner: never, of = CURRENT) => decorated(new of.SessionMachine(inner)),
  "decorated bytes": (inner: never, of = CURRENT) => decorated(new of.BytesMachine(inner)),
} satisfies Record<string, (inner: never, of?: Wrappers) => AnyStateMachine>;
export type Stack = keyof typeof STACKS;
export const NAMES = Object.keys(STACKS) as Stack[];
export const WRAPPED = NAMES.filter((name) => name !== "plain");

/** A state machine that holds one value, inside these wrappers. */
export function holder(stack: Stack, state: string, methods = {}, of = CURRENT) {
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
  const machine: AnyStateMachine = STACKS[stack](inner as never, of);
  return { machine, held };
}

export const snapshotText = async (machine: AnyStateMachine, index = 7) =>
  [...(await snapshotOf(machine, index))].join("");
export const CONTEXT = { time: 0, isReplayed: false };

let released: Wrappers | undefined;

/** The wrappers of release 0.5.0. They are unpacked once, and need no file after that. */
export async function releasedWrappers(): Promise<Wrappers> {
  if (released !== undefined) return released;
  const folder = mkdtempSync(join(tmpdir(), "lockstep-wrappers-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  released = (await loadRelease("b7a5161", folder)) as unknown as Wrappers;
  return released;
}
