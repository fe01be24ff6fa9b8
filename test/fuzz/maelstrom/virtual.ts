/** Runs of mock nodes in virtual time. A seed repeats them. */
import { setImmediate as nextTurn } from "node:timers/promises";
import * as raft from "../../../src/core/index.ts";
import { FAULTS } from "../../../src/fuzz/maelstrom/network.ts";
import type { StartNode } from "../../../src/fuzz/maelstrom/nodes.ts";
import { Dialect } from "../../../src/fuzz/maelstrom/reading/dialect.ts";
import { type LoggedLine, writeWireTrace } from "../../../src/fuzz/maelstrom/reading/wire-trace.ts";
import { type RunOptions, runNodes } from "../../../src/fuzz/maelstrom/run.ts";
import type { Clock } from "../../../src/fuzz/maelstrom/timers.ts";
import { EventQueue } from "../../../src/fuzz/targets/core/event-queue.ts";
import { Random } from "../../../src/support/random.ts";

// biome-ignore lint/suspicious/noExplicitAny: a mock takes any JSON
export type Json = any;

export const TIMEOUT = 200;

export class VirtualClock implements Clock {
  readonly #queue = new EventQueue<{ call: (() => void) | null }>();
  readonly now = () => this.#queue.now;

  after(milliseconds: number, call: () => void) {
    const timer: { call: (() => void) | null } = { call };
    this.#queue.schedule(milliseconds, timer);
    return () => {
      timer.call = null;
    };
  }

  async until<Result>(promise: Promise<Result>): Promise<Result> {
    let isSettled = false;
    const result = promise.finally(() => {
      isSettled = true;
    });
    for (await nextTurn(); !isSettled;) {
      const timer = this.#queue.take();
      if (timer === null) throw new Error("the run waits for nothing");
      if (timer.call === null) continue;
      timer.call();
      await nextTurn();
    }
    return await result;
  }
}

export interface MockOptions {
  readonly rules?: raft.Rules;
  /** Changes a message to another node. It arrives unchanged, as `original`. */
  readonly respell?: (body: Json) => Json;
  /** Changes what it reads from a client. */
  readonly misread?: (request: Json, client: string) => Json;
  /** Changes a whole message to a client. */
  readonly misanswer?: (message: Json) => Json;
  /** It takes a snapshot after so many commands. */
  readonly snapshotEvery?: number;
  /** Whether it answers reads from its own state, without the log. */
  readonly readsLocally?: boolean;
  /** Whether it handles no message of Raft once it has seen this term. */
  readonly deafFromTerm?: number;
  /** The milliseconds that it needs for a message. */
  readonly slowness?: number;
  /** Whether it looks at its timers only when a message arrives. */
  readonly sleepsWhenIdle?: boolean;
  /** Whether it writes two messages on one line once it has seen this term. */
  readonly garblesFromTerm?: number;
}

/** Our core as a node. A follower forwards requests to the leader, as Maelstrom's demos do. */
export function mockNodes(clock: Clock, seed: number, options: MockOptions): StartNode {
  const { rules = raft.raftRules, respell = (body) => body } = options;
  const random = new Random(seed);
  const disks = new Map<string, raft.PersistentState>();
  const originals = new Map<string, Json>();
  return (id, events) => {
    let store = new Map<number, number>();
    let server: raft.Server;
    let state: "running" | "paused" | "killed" = "running";
    let electionAt = 0;
    let lastId = 0;
    let applied = 0;
    let isIdle = false;
    const send = (dest: string, body: Json, src = id) => {
      const garbles = server.currentTerm >= (options.garblesFromTerm ?? Number.POSITIVE_INFINITY);
      const message = { src, dest, body };
      const changed = dest.startsWith("c") ? options.misanswer?.(message) : undefined;
      events.onLine(JSON.stringify(changed ?? message).repeat(garbles ? 2 : 1));
    };
    const apply = ({ type, key, value, from, to }: Json) => {
      if (type !== "write" && !store.has(key)) return { type: "error", code: 20 };
      if (type === "read") return { type: "read_ok", value: store.get(key) };
      if (type === "cas" && store.get(key) !== from) return { type: "error", code: 22 };
      store.set(key, type === "cas" ? to : value);
      return { type: `${type}_ok` };
    };
    const resetTimer = () => {
      electionAt = clock.now() + TIMEOUT + random.below(TIMEOUT);
    };
    // biome-ignore lint/complexity/noExcessiveCognitiveComplexity: split it before it grows
    const flush = (request?: Json) => {
      const output = raft.takeOutput(server);
      const { currentTerm, votedFor, log } = server;
      const snapshot =
        server.snapshotIndex === 0
          ? null
          : {
              lastIncludedIndex: server.snapshotIndex,
              lastIncludedTerm: log.termAt(server.snapshotIndex),
              data: `${server.snapshotData}`,
            };
      disks.set(id, {
        currentTerm,
        votedFor,
        snapshot,
        log: log.slice(server.snapshotIndex + 1, log.lastIndex),
      });
      if (snapshot && server.snapshotIndex > applied) store = new Map(JSON.parse(snapshot.data));
      if (output.electionTimerReset) resetTimer();
      for (const message of output.messages) {
        const reply = message.type.endsWith("Response") ? { in_reply_to: request.msg_id } : {};
        const body = { ...message, msg_id: ++lastId, ...reply };
        const node_id = `m${originals.size}`;
        originals.set(node_id, body);
        send(message.to, { ...respell(body), node_id });
      }
      for (let index = output.appliedFrom; index > 0 && index <= server.lastApplied; index++) {
        const operation = JSON.parse(log.entryAt(index).command ?? "");
        const answer = { ...apply(operation), in_reply_to: operation.msg_id };
        if (operation.via === id) send(operation.client, answer);
      }
      applied = server.lastApplied;
      if (options.snapshotEvery && applied - server.snapshotIndex >= options.snapshotEvery)
        raft.compactLog(server, applied, JSON.stringify([...store]));
    };
    const tick = () => {
      if (state === "killed") return;
      clock.after(TIMEOUT / 5 + random.below(5), tick);
      if (state === "paused" || isIdle) return;
      isIdle = options.sleepsWhenIdle === true;
      if (clock.now() >= electionAt) raft.electionTimeout(server);
      raft.heartbeat(server);
      flush();
    };
    // biome-ignore lint/complexity/noExcessiveCognitiveComplexity: split it before it grows
    const handle = ({ src, body }: Json) => {
      isIdle = false;
      if (body.type === "init") {
        const settings = { id, servers: body.node_ids, rules, appendsNoOp: false };
        const stored = disks.get(id);
        server = stored ? raft.restart(settings, stored) : raft.createServer(settings);
        resetTimer();
        tick();
        send(src, { type: "init_ok", in_reply_to: body.msg_id });
      } else if (src.startsWith("n")) {
        if (server.currentTerm >= (options.deafFromTerm ?? Number.POSITIVE_INFINITY)) return;
        const original = originals.get(body.node_id);
        raft.receive(server, original);
        flush(original);
      } else if (body.type === "read" && options.readsLocally) {
        send(src, { ...apply(body), in_reply_to: body.msg_id });
      } else if (
        raft.propose(server, [
          JSON.stringify({ ...(options.misread?.(body, src) ?? body), client: src, via: id }),
        ])
      )
        flush();
      else if (server.knownLeader && !body.isForwarded)
        send(server.knownLeader, { ...body, isForwarded: true }, src);
      else send(src, { type: "error", code: 11, in_reply_to: body.msg_id });
    };
    const become = (next: typeof state) => () => {
      state = next;
    };
    return {
      isFull: () => false,
      write: (line) =>
        void clock.after(options.slowness ?? 0, () => {
          try {
            if (state !== "killed") handle(JSON.parse(line));
          } catch (error) {
            events.onExit(`by ${error}`);
          }
        }),
      pause: become("paused"),
      resume: become("running"),
      kill: async () => become("killed")(),
    };
  };
}

/** One whole run, with its logged lines and its wire trace. */
export async function virtualRun(
  seed: number,
  mock: MockOptions = {},
  options: Partial<RunOptions> = {},
) {
  const clock = new VirtualClock();
  const logged: LoggedLine[] = [];
  const settings: RunOptions = {
    servers: 3,
    start: mockNodes(clock, seed, mock),
    clock,
    seed,
    faults: new Set([...FAULTS, "restart"]),
    dialect: new Dialect([]),
    electionTimeout: null,
    initSeconds: 30,
    deadline: Number.POSITIVE_INFINITY,
    log: (line) => logged.push(line),
    ...options,
  };
  const outcome = await clock.until(runNodes(settings));
  const trace: Json[] = [{ format: "lockstep-raft-wire", version: 1, servers: outcome.servers }];
  const reading = await writeWireTrace(
    settings.dialect,
    () => logged,
    (line) => trace.push(line),
  );
  return { ...outcome, logged, trace, reading };
}
