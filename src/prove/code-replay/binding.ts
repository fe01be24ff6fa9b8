/**
 * Gives the unknowns of the proof the values of a real server, and those of the spec's state too.
 * The top of world.ts says how a world finds them.
 */
import type { Entry, Read, Server } from "../../core/index.ts";
import { int, variable } from "../code-proof/logic.ts";
import type { ArrayRef, Value } from "../code-proof/values.ts";
import { argument } from "../prover/terms.ts";
import { readAdded } from "./declared-values.ts";
import { logOf, type Scene } from "./scenes.ts";
import type { World } from "./world.ts";

const ANY_SERVER = variable("Node");

/** Makes a value that `Contracts.any` has made equal to a real one. */
// biome-ignore lint/complexity/noExcessiveCognitiveComplexity: split it before it grows
export function bind(world: World, value: Value, real: unknown): void {
  if (value.kind === "term") {
    // Only an unknown can be given a value. A string is a symbol too, but has its own value.
    if (value.facts && value.literal === undefined) world.set(value, real);
  } else if (value.kind === "either") {
    // The condition is an unknown too. It is set so that it selects the alternative that fits.
    const isFirst = fits(value.whenTrue, real);
    world.set(value.condition, isFirst);
    bind(world, isFirst ? value.whenTrue : value.whenFalse, real);
  } else if (value.kind === "list" && value.term) world.set(value.term, real);
  else if (value.kind === "table") {
    const table = real as Map<string, number>;
    // `has` gives `member(server, keys)`, so its second argument is the unknown for the keys.
    world.set(argument(value.has(ANY_SERVER), 1), table.keys());
    const at = value.get?.(ANY_SERVER);
    if (at) for (const [key, number] of table) world.set(at, number, key);
  } else if (value.kind === "array" || value.kind === "bag") {
    const parts = real as unknown[];
    bind(world, value.length, parts.length);
    // Of the messages that a bag had before the call, only their number is an unknown.
    if (value.kind === "array")
      parts.forEach((part, index) => void bind(world, elementOf(value, index), part));
  } else if (value.kind === "object") {
    // Terms come first: the unknowns of a log's entries are named by its snapshot's index.
    const rank = ([, part]: readonly [string, Value]) => (part.kind === "term" ? 0 : 1);
    const fields = [...value.fields].sort((a, b) => rank(a) - rank(b));
    for (const [name, part] of fields) {
      const field = fieldOf(real, name);
      // A state is built by hand, so it may lack a field that the types have gained since.
      const isMissing = field === undefined && part.kind === "term";
      if (isMissing) throw new Error(`no state has a value for the field ${name}`);
      bind(world, part, field);
    }
  }
}

const elements = new WeakMap<ArrayRef, Value[]>();

/** It takes long to make the terms of an element, so they are kept. */
export function elementOf(array: ArrayRef, index: number): Value {
  const made = elements.getOrInsertComputed(array, () => []);
  made[index] ??= array.at(int(index));
  return made[index];
}

/** The field of a real object that has this name in the source. `RealCore` renames `#x` to `$x`. */
export function fieldOf(real: unknown, name: string): unknown {
  return (real as Record<string, unknown>)[name[0] === "#" ? `$${name.slice(1)}` : name];
}

/** Whether a real value is this alternative of a layout. */
function fits(value: Value, real: unknown): boolean {
  if (value.kind === "null") return real === null;
  if (value.kind === "undefined") return real === undefined;
  if (real === null || real === undefined) return false;
  if (value.kind === "either") return fits(value.whenTrue, real) || fits(value.whenFalse, real);
  // An array of a fixed length, such as `[]`, fits only a real one of that length.
  if (value.kind === "array" && value.length.literal !== undefined) {
    return (real as unknown[]).length === value.length.literal;
  }
  // A field `success` is a constant in each alternative, so it tells them apart.
  const success = value.kind === "object" && value.fields.get("success");
  // Nothing else is compared. A layout with a new kind of alternatives needs a test of its own
  // here.
  return !success || (success.kind === "term" && success.op === `${fieldOf(real, "success")}`);
}

/** The variables of the spec for one server. */
export type Variables = ReturnType<typeof variablesOf>;

/** The state of the spec for which a server stands. */
export function variablesOf(
  server: Server,
  compacted: readonly Entry[],
  all: readonly string[],
  added: Scene["added"] = [],
) {
  const { currentTerm, votedFor, role, commitIndex, lastApplied, snapshotIndex, round } = server;
  const byPeer = (table: ReadonlyMap<string, number>, first: number): Record<string, number> =>
    Object.fromEntries(all.map((peer) => [peer, table.get(peer) ?? first]));
  const { $snapshotIndex, $entries } = logOf(server);
  return {
    role,
    currentTerm,
    votedFor,
    log: [...compacted.slice(0, $snapshotIndex), ...$entries.$entries],
    snapshotIndex,
    commitIndex,
    lastApplied,
    votesGranted: [...server.votesGranted],
    nextIndex: byPeer(server.nextIndex, role === "Leader" ? server.nextIndexAtElection : 1),
    matchIndex: byPeer(server.matchIndex, 0),
    round,
    confirmedRound: byPeer(server.confirmedRound, 0),
    reads: server.reads.map((read) => ({ ...read, committedBefore: read.index })),
    ...readAdded(server, added, all),
  };
}

/**
 * Makes the spec's state with this name that of a server.
 *
 * @param name as it was given to `Spec.anyState`: "v" before the call, and "w" after it
 */
export function bindState(world: World, name: string, id: string, variables: Variables): void {
  // The other servers are in their first state. What is not given here is 0 or empty.
  const nextIndex = Object.fromEntries(world.servers.map((peer) => [peer, 1]));
  const first: Record<string, unknown> = { role: "Follower", votedFor: null, nextIndex };
  const ofOthers = (each: string) =>
    each in first && Object.fromEntries(world.servers.map((other) => [other, first[each]]));
  for (const [each, value] of Object.entries(variables)) {
    world.roots.set(`${name}-${each}`, { ...ofOthers(each), [id]: value });
  }
  world.records.push(...variables.reads);
}

/** Gives a scene to the unknowns for the constants, the spec's state and the arguments. */
export function bindScene(world: World, scene: Scene, args: readonly Value[]): void {
  const { server, compacted, servers } = scene;
  // These names must be those of the symbols: SELF, the constant InitialVoters, and the field
  // `included` that code-proof/messages.ts adds to the received message.
  world.roots.set("self", server.id);
  world.roots.set("c-InitialVoters", scene.initialVoters);
  world.roots.set("received-included", scene.included);
  bindState(world, "v", server.id, variablesOf(server, compacted, servers, scene.added));
  for (const [index, value] of args.entries()) {
    bind(world, value, scene.args[index]);
    const generation = value.kind === "object" && value.key?.[0];
    // The generation says whether a read is one of the server's own objects: see `generationOf`.
    // The server's generation is never set, so it has the default 0.
    if (generation) world.set(generation, server.reads.includes(scene.args[index] as Read) ? 0 : 1);
  }
}

/** The entries that the snapshot of a server stands for, after some steps from a scene. */
export function compactedOf(server: Server, scene: Scene): Entry[] {
  const { log } = variablesOf(scene.server, scene.compacted, []);
  const { $snapshotIndex } = logOf(server);
  // A snapshot that has grown is the one in the message, if the call has received one.
  const isInstalled = $snapshotIndex > scene.compacted.length && scene.args.some(isSnapshot);
  return (isInstalled ? scene.included : log).slice(0, $snapshotIndex);
}

function isSnapshot(argument: unknown): boolean {
  return fieldOf(argument, "type") === "InstallSnapshotRequest";
}
