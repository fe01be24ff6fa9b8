/**
 * The kinds of moves. A move is one thing that happens to a simulated cluster. A list of moves is a
 * schedule. With the parameters, it defines a whole execution without any randomness.
 *
 * As in the spec, the network is the set of all messages ever sent. So loss, delay, duplication,
 * reordering and partitions need no moves: a message is delivered never, later, or again. A move
 * names a message by its link, its type, and its age among those. That name survives when earlier
 * moves are removed.
 *
 * To add a kind, add its record. The compiler then names each target that needs a handler.
 */
import {
  AGAIN,
  AGE,
  after,
  CLIENT,
  CLIENTS,
  ENTRIES,
  type Field,
  LEARNERS,
  MESSAGE,
  SERVER,
  SERVERS,
  SURVIVING_STEPS,
} from "./fields.ts";

/** All that the parser, the shrinker and the scheduler know of a kind. Rates are in thousandths. */
export interface MoveKind {
  /** Its text has the name of the kind, and then these in their order. */
  readonly fields: Readonly<Record<string, Field<unknown>>>;
  /** A step is persisted at once, unless its move is `held`. It then waits for a `persist` move. */
  readonly mayBeHeld?: true;
  /** The one target that has it. By default both do. */
  readonly only?: "core" | "adapter";
  /** What an adapter must offer for it. */
  readonly offer?: string;
  /** How often the scheduler decides on it, compared with the others. By default it never does. */
  readonly weight?: number;
  /** How often that decision goes to a leader. */
  readonly leaderRate?: number;
  /** How many fault profiles have it, unless they mix it with others. */
  readonly profileRate?: number;
  /** A calm network makes it by itself. */
  readonly isFlow?: true;
  /** It does not depend on its server's state, so several can be in one round. */
  readonly isIndependent?: true;
  /** A failure often needs none, so the shrinker tries to remove them all at once. */
  readonly isOftenNeedless?: true;
  /** A saved schedule may have more words after it. */
  readonly ignoresRest?: true;
}

const AT_A_SERVER = { server: SERVER };

export const MOVE_KINDS = {
  timeout: { fields: AT_A_SERVER, mayBeHeld: true, weight: 2 },
  heartbeat: { fields: AT_A_SERVER, mayBeHeld: true, weight: 5, leaderRate: 1000 },
  deliver: {
    fields: { from: SERVER, to: after("to", SERVER), message: MESSAGE, age: AGE },
    mayBeHeld: true,
    isFlow: true,
    ignoresRest: true,
  },
  /** A client asks for a read. In our own core, an `ask` may be a read. */
  read: {
    fields: { client: CLIENT, server: SERVER, again: AGAIN },
    only: "adapter",
    offer: "reads",
    weight: 4,
    leaderRate: 750,
    isIndependent: true,
    isOftenNeedless: true,
  },
  /** Clients send their next request to a server, or repeat their last one. */
  ask: {
    fields: { clients: CLIENTS, server: SERVER },
    mayBeHeld: true,
    weight: 8,
    leaderRate: 900,
    isIndependent: true,
    isOftenNeedless: true,
  },
  /** An answer reaches its client. */
  answer: { fields: { client: CLIENT }, ignoresRest: true },
  /** A server takes a snapshot of what it has applied, and compacts its log. */
  compact: {
    fields: AT_A_SERVER,
    mayBeHeld: true,
    offer: "snapshots",
    weight: 2,
    leaderRate: 500,
    isOftenNeedless: true,
  },
  /** A leader is asked to hand over. With an adapter, another server may be asked too. */
  handover: {
    fields: { server: SERVER, to: after("to", SERVER) },
    mayBeHeld: true,
    offer: "handover",
    weight: 2.5,
    isOftenNeedless: true,
  },
  /** A leader is asked to change the members, to these voters and learners. */
  change: {
    fields: { server: SERVER, voters: after("to", SERVERS), learners: LEARNERS },
    mayBeHeld: true,
    offer: "members",
    weight: 1.5,
    isOftenNeedless: true,
  },
  crash: {
    fields: { server: SERVER, survive: SURVIVING_STEPS },
    weight: 1,
    leaderRate: 200,
    ignoresRest: true,
  },
  restart: { fields: AT_A_SERVER, weight: 1.5, leaderRate: 200, ignoresRest: true },
  /** An orderly stop. The server is then down, as after a crash. */
  stop: { fields: AT_A_SERVER, only: "adapter", offer: "stop" },
  /** The steps that were held reach the disk. */
  persist: { fields: AT_A_SERVER, only: "core", isFlow: true, ignoresRest: true },
  /** A state machine executes waiting entries. This is a move only if execution is delayed. */
  execute: { fields: { server: SERVER, entries: ENTRIES }, only: "core", isFlow: true },
  /** A server's oldest write ends. */
  flush: { fields: AT_A_SERVER, only: "adapter", offer: "writesLater", isFlow: true },
  /** A state machine does its next piece of work. */
  apply: { fields: AT_A_SERVER, only: "adapter", offer: "appliesLater", isFlow: true },
  tick: { fields: AT_A_SERVER, only: "adapter", offer: "ticks", isIndependent: true },
  /** A server's next write or load fails. That is slow to simulate, so most profiles lack it. */
  failStorage: {
    fields: AT_A_SERVER,
    only: "adapter",
    offer: "storageFails",
    weight: 1.5,
    profileRate: 200,
    isIndependent: true,
  },
} as const satisfies Record<string, MoveKind>;

type Kinds = typeof MOVE_KINDS;

export type MoveType = keyof Kinds;
export const MOVE_TYPES = Object.keys(MOVE_KINDS) as readonly MoveType[];

/** The kinds whose record has these properties. */
export type TypeWith<Part> = {
  [Type in MoveType]: Kinds[Type] extends Part ? Type : never;
}[MoveType];

type Values<Fields> = {
  readonly [Name in keyof Fields]: Fields[Name] extends Field<infer Value> ? Value : never;
};
type Held<Kind> = Kind extends { mayBeHeld: true } ? { readonly held: boolean } : unknown;

/** Such as `{ type: "handover", server: 0, to: 1, held: false }`. */
export type Move<Types extends MoveType = MoveType> = {
  [Type in Types]: { readonly type: Type } & Values<Kinds[Type]["fields"]> & Held<Kinds[Type]>;
}[Types];

/** The record of a kind. */
export function findKind(type: MoveType): MoveKind {
  return MOVE_KINDS[type];
}

/** Whether no other target has this move. */
export function isOnlyFor<Target extends "core" | "adapter">(
  target: Target,
  move: Move,
): move is Extract<Move, { type: TypeWith<{ only: Target }> }> {
  return findKind(move.type).only === target;
}

/** Whether our own core has this kind. */
export function isOfCore(type: MoveType): boolean {
  return findKind(type).only !== "adapter";
}
