/** The nodes of a run: it starts, pauses and restarts them, and checks what they write. */

import { excerpt } from "../../support/text.ts";
import { isObject } from "../../support/unknown.ts";
import type { Body } from "./reading/body.ts";
import type { Timers } from "./timers.ts";

/** A process, or a mock of one. */
export interface RunningNode {
  /** Whether it has stopped reading its input. */
  isFull(): boolean;
  write(line: string): void;
  pause(): void;
  resume(): void;
  /** Resolves when it has ended. */
  kill(): Promise<void>;
}

export interface NodeEvents {
  onLine(line: string): void;
  onEndlessLine(start: string): void;
  /** @param how such as "with exit code 1" */
  onExit(how: string): void;
}

export type StartNode = (server: string, events: NodeEvents) => RunningNode;

/** A message of Maelstrom's protocol. */
export interface Envelope {
  readonly src: string;
  readonly dest: string;
  readonly body: Body;
}

/** What is wrong: the index from `Start`, a command or a snapshot on `applyCh`, or the role from `GetState`. */
export type InterfaceCause = "startedIndex" | "applied" | "restored" | "role";

/** What a node did that ends the run. The last three kinds are bad input, and the others bugs. */
export interface NodeFault {
  readonly kind:
    | "NeverExits"
    | "NeverFloods"
    | "NeverRaces"
    | "KeepsInterface"
    | "SnapshotMatchesLog"
    | "KeepsProtocol"
    | "endsAtStart"
    | "unsupported"
    | "protocol";
  /** Only for `KeepsInterface`. */
  readonly cause?: InterfaceCause;
  readonly server: string;
  readonly message: string;
}

export interface NodesOptions {
  readonly start: StartNode;
  readonly timers: Timers;
  /** How long a node may take to answer `init`. */
  readonly initSeconds: number;
  isClient(name: string): boolean;
  onMessage(server: string, envelope: Envelope, size: number): void;
  /** The old process is gone, and the new one has not begun. */
  onRestart(server: string): void;
  onFault(fault: NodeFault): void;
}

/** One process of a node. */
interface Incarnation {
  readonly process: RunningNode;
  state: "starting" | "running" | "paused" | "killed";
  onReady(): void;
  /** The second of the run in which it last wrote a line. */
  second: number;
  linesInSecond: number;
}

const INIT_CLIENT = "c0";
const INIT_ID = 1;
const ENVELOPE_FIELDS = ["src", "dest", "body", "id"];
const MAX_LINES_A_SECOND = 20_000;
const MAX_WAITING = 2000;
const SERVICES = ["lin-kv", "seq-kv", "lww-kv", "lin-tso"];

export class Nodes {
  readonly names: readonly string[];
  readonly #options: NodesOptions;
  readonly #incarnations = new Map<string, Incarnation>();
  /** Deliveries that wait until their node runs again. */
  readonly #waiting = new Map<string, (() => void)[]>();
  #ids = 0;

  constructor(count: number, options: NodesOptions) {
    this.names = Array.from({ length: count }, (_, index) => `n${index}`);
    this.#options = options;
  }

  /** Resolves when the node has answered `init`. */
  start(server: string): Promise<void> {
    const { start, timers, initSeconds } = this.#options;
    const isFirstIncarnation = !this.#incarnations.has(server);
    const fail = (kind: NodeFault["kind"], what: string) => {
      if (incarnation.state !== "killed") this.#fail(kind, server, what);
    };
    const process = start(server, {
      onLine: (line) => this.#read(server, incarnation, line),
      onEndlessLine: (line) =>
        fail("protocol", `wrote more than 16 MiB without a newline: ${excerpt(line)}`),
      onExit: (how) => {
        if (incarnation.state !== "starting") fail("NeverExits", `ended ${how}`);
        else if (isFirstIncarnation) fail("endsAtStart", `ended ${how} before it answered init`);
        else fail("NeverExits", `ended ${how} when it was restarted`);
      },
    });
    const incarnation: Incarnation = {
      process,
      state: "starting",
      onReady() {},
      second: 0,
      linesInSecond: 0,
    };
    this.#incarnations.set(server, incarnation);
    const body = { type: "init", msg_id: INIT_ID, node_id: server, node_ids: this.names };
    this.#write(incarnation, { src: INIT_CLIENT, dest: server, body });
    timers.after(1000 * initSeconds, () => {
      const remedy =
        "Answer with init_ok on one line, and flush standard output. If it starts slowly, raise --timeout";
      if (incarnation.state === "starting")
        fail("protocol", `did not answer init within ${initSeconds} s. ${remedy}`);
    });
    const { promise, resolve } = Promise.withResolvers<void>();
    incarnation.onReady = resolve;
    return promise;
  }

  /**
   * Gives a node a message, now or when it runs again. It calls `before` just before that. The
   * message is lost, without that call, if the node's input is full or MAX_WAITING messages wait.
   */
  deliver(envelope: Envelope, before: () => void = () => {}): void {
    const incarnation = this.#incarnations.get(envelope.dest);
    if (incarnation?.state !== "running") {
      const waiting = this.#waiting.getOrInsertComputed(envelope.dest, () => []);
      if (waiting.length < MAX_WAITING) waiting.push(() => this.deliver(envelope, before));
    } else if (!incarnation.process.isFull()) {
      before();
      this.#write(incarnation, envelope);
    }
  }

  pause(server: string): void {
    const incarnation = this.#incarnations.get(server);
    if (incarnation?.state !== "running") return;
    incarnation.state = "paused";
    incarnation.process.pause();
  }

  resumeAll(): void {
    for (const [server, incarnation] of this.#incarnations) {
      if (incarnation.state !== "paused") continue;
      incarnation.process.resume();
      this.#run(server, incarnation);
    }
  }

  async restart(server: string): Promise<void> {
    await this.#kill(server);
    // The run may have ended meanwhile. Then this never returns.
    await this.#options.timers.sleep(0);
    this.#options.onRestart(server);
    await this.start(server);
  }

  async killAll(): Promise<void> {
    await Promise.all(this.names.map((server) => this.#kill(server)));
  }

  async #kill(server: string): Promise<void> {
    const incarnation = this.#incarnations.get(server);
    if (incarnation === undefined) return;
    incarnation.state = "killed";
    await incarnation.process.kill();
  }

  #run(server: string, incarnation: Incarnation): void {
    incarnation.state = "running";
    for (const deliver of this.#waiting.get(server)?.splice(0) ?? []) deliver();
  }

  #write(incarnation: Incarnation, { src, dest, body }: Envelope): void {
    incarnation.process.write(JSON.stringify({ id: ++this.#ids, src, dest, body }));
  }

  #read(server: string, incarnation: Incarnation, line: string): void {
    // Lines of a killed process may still be in the pipe. They count as lost in the crash.
    if (incarnation.state === "killed") return;
    const second = Math.floor(this.#options.timers.now / 1000);
    incarnation.linesInSecond = second === incarnation.second ? incarnation.linesInSecond + 1 : 1;
    incarnation.second = second;
    if (incarnation.linesInSecond > MAX_LINES_A_SECOND) {
      const what = `wrote more than ${MAX_LINES_A_SECOND} lines in a second`;
      this.#fail("NeverFloods", server, `${what}. The last one: ${excerpt(line)}`);
    } else if (line.trim() !== "") {
      const envelope = parseEnvelope(line);
      if (typeof envelope === "string") this.#fail("protocol", server, envelope);
      else this.#take(server, incarnation, envelope, line.length);
    }
  }

  /**
   * Passes a message on. One for INIT_CLIENT is the answer to `init`, and only the first counts.
   */
  #take(server: string, incarnation: Incarnation, envelope: Envelope, size: number): void {
    const { src, dest, body } = envelope;
    const unknown = [src, dest].find((name) => !this.#isKnown(name));
    if (SERVICES.includes(dest)) {
      const what = `uses Maelstrom's service ${dest}. Maelstrom allows that, but Lockstep has no services, and cannot test this node`;
      this.#fail("unsupported", server, what);
    } else if (unknown !== undefined) {
      const what = `sent a message ${unknown === dest ? "to" : "from"} ${excerpt(JSON.stringify(unknown))}, which is not a node or a client`;
      this.#fail("protocol", server, `${what}: ${excerpt(JSON.stringify(envelope))}`);
    } else if (dest !== INIT_CLIENT) this.#options.onMessage(server, envelope, size);
    else if (incarnation.state !== "starting") return;
    else if (body.type !== "init_ok" || body.in_reply_to !== INIT_ID) {
      const remedy = `The answer must be init_ok, with the number ${INIT_ID} in in_reply_to`;
      this.#fail(
        "protocol",
        server,
        `answered init with ${excerpt(JSON.stringify(body))}\n${remedy}`,
      );
    } else {
      this.#run(server, incarnation);
      incarnation.onReady();
    }
  }

  #isKnown(name: string): boolean {
    return this.names.includes(name) || name === INIT_CLIENT || this.#options.isClient(name);
  }

  #fail(kind: NodeFault["kind"], server: string, what: string): void {
    this.#options.onFault({ kind, server, message: `${server} ${what}` });
  }
}

/** @returns the message, or what is wrong with it */
function parseEnvelope(line: string): Envelope | string {
  let value: unknown;
  try {
    value = JSON.parse(line);
    // Very deep nesting can be parsed, but not written again.
    if (line.length > 2000) JSON.stringify(value);
  } catch {
    const remedy = /"body".*"body"/.test(line)
      ? "It has two messages. Hold a lock while a thread writes a line"
      : "Write one message on each line, and all other text to standard error";
    return `wrote a line that is not JSON: ${excerpt(line)}\n${remedy}`;
  }
  if (!isObject(value) || typeof value.dest !== "string" || !isObject(value.body))
    return `wrote a line without "dest" or "body": ${excerpt(line)}\nWrite all other text to standard error`;
  if (typeof value.src !== "string")
    return `wrote a message without "src": ${excerpt(line)}\nEvery message needs the node_id of its sender there`;
  const other = Object.keys(value).find((name) => !ENVELOPE_FIELDS.includes(name));
  if (other !== undefined)
    return `wrote a message with ${excerpt(JSON.stringify(other))} beside its body: ${excerpt(line)}\nMove that field into the body`;
  return { src: value.src, dest: value.dest, body: value.body };
}
