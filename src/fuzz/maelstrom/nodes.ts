/** The nodes of a run: it starts, pauses and restarts them, and checks what they write. */

import { type Body, isBody } from "../../../trace-check/index.ts";
import { excerpt } from "../adapter/protocol.ts";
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

/** What a node did that ends the run. The last three kinds are bad input, and the others bugs. */
export interface NodeFault {
  readonly kind:
    | "NeverExits"
    | "NeverFloods"
    | "NeverRaces"
    | "KeepsInterface"
    | "KeepsProtocol"
    | "endsAtStart"
    | "unsupported"
    | "protocol";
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
interface Life {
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
  readonly #lives = new Map<string, Life>();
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
    const isFirstLife = !this.#lives.has(server);
    const fail = (kind: NodeFault["kind"], what: string) => {
      if (life.state !== "killed") this.#fail(kind, server, what);
    };
    const process = start(server, {
      onLine: (line) => this.#read(server, life, line),
      onEndlessLine: (line) =>
        fail("protocol", `wrote more than 16 MiB without a newline: ${excerpt(line)}`),
      onExit: (how) => {
        if (life.state !== "starting") fail("NeverExits", `ended ${how}`);
        else if (isFirstLife) fail("endsAtStart", `ended ${how} before it answered init`);
        else fail("NeverExits", `ended ${how} when it was restarted`);
      },
    });
    const life: Life = { process, state: "starting", onReady() {}, second: 0, linesInSecond: 0 };
    this.#lives.set(server, life);
    const body = { type: "init", msg_id: INIT_ID, node_id: server, node_ids: this.names };
    this.#write(life, { src: INIT_CLIENT, dest: server, body });
    timers.after(1000 * initSeconds, () => {
      const remedy =
        "Answer with init_ok on one line, and flush standard output. If it starts slowly, raise --timeout";
      if (life.state === "starting")
        fail("protocol", `did not answer init within ${initSeconds} s. ${remedy}`);
    });
    return new Promise((resolve) => {
      life.onReady = resolve;
    });
  }

  /**
   * Gives a node a message, now or when it runs again. It calls `before` just before that. The
   * message is lost, without that call, if the node's input is full or MAX_WAITING messages wait.
   */
  deliver(envelope: Envelope, before: () => void = () => {}): void {
    const life = this.#lives.get(envelope.dest);
    if (life?.state !== "running") {
      const waiting = this.#waiting.get(envelope.dest) ?? [];
      this.#waiting.set(envelope.dest, waiting);
      if (waiting.length < MAX_WAITING) waiting.push(() => this.deliver(envelope, before));
    } else if (!life.process.isFull()) {
      before();
      this.#write(life, envelope);
    }
  }

  pause(server: string): void {
    const life = this.#lives.get(server);
    if (life?.state !== "running") return;
    life.state = "paused";
    life.process.pause();
  }

  resumeAll(): void {
    for (const [server, life] of this.#lives) {
      if (life.state !== "paused") continue;
      life.process.resume();
      this.#run(server, life);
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
    const life = this.#lives.get(server);
    if (life === undefined) return;
    life.state = "killed";
    await life.process.kill();
  }

  #run(server: string, life: Life): void {
    life.state = "running";
    for (const deliver of this.#waiting.get(server)?.splice(0) ?? []) deliver();
  }

  #write(life: Life, { src, dest, body }: Envelope): void {
    life.process.write(JSON.stringify({ id: ++this.#ids, src, dest, body }));
  }

  #read(server: string, life: Life, line: string): void {
    // Lines of a killed process may still be in the pipe. They count as lost in the crash.
    if (life.state === "killed") return;
    const second = Math.floor(this.#options.timers.now / 1000);
    life.linesInSecond = second === life.second ? life.linesInSecond + 1 : 1;
    life.second = second;
    if (life.linesInSecond > MAX_LINES_A_SECOND) {
      const what = `wrote more than ${MAX_LINES_A_SECOND} lines in a second`;
      this.#fail("NeverFloods", server, `${what}. The last one: ${excerpt(line)}`);
    } else if (line.trim() !== "") {
      const envelope = parseEnvelope(line);
      if (typeof envelope === "string") this.#fail("protocol", server, envelope);
      else this.#take(server, life, envelope, line.length);
    }
  }

  /**
   * Passes a message on. One for INIT_CLIENT is the answer to `init`, and only the first counts.
   */
  #take(server: string, life: Life, envelope: Envelope, size: number): void {
    const { src, dest, body } = envelope;
    const unknown = [src, dest].find((name) => !this.#isKnown(name));
    if (SERVICES.includes(dest)) {
      const what = `uses Maelstrom's service ${dest}. Maelstrom allows that, but Lockstep has no services, and cannot test this node`;
      this.#fail("unsupported", server, what);
    } else if (unknown !== undefined) {
      const what = `sent a message ${unknown === dest ? "to" : "from"} ${excerpt(JSON.stringify(unknown))}, which is no node and no client`;
      this.#fail("protocol", server, `${what}: ${excerpt(JSON.stringify(envelope))}`);
    } else if (dest !== INIT_CLIENT) this.#options.onMessage(server, envelope, size);
    else if (life.state !== "starting") return;
    else if (body.type !== "init_ok" || body.in_reply_to !== INIT_ID) {
      const remedy = `The answer must be init_ok, with the number ${INIT_ID} in in_reply_to`;
      this.#fail(
        "protocol",
        server,
        `answered init with ${excerpt(JSON.stringify(body))}\n${remedy}`,
      );
    } else {
      this.#run(server, life);
      life.onReady();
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
  if (!isBody(value) || typeof value.dest !== "string" || !isBody(value.body))
    return `wrote a line without "dest" or "body": ${excerpt(line)}\nWrite all other text to standard error`;
  if (typeof value.src !== "string")
    return `wrote a message without "src": ${excerpt(line)}\nEvery message needs the node_id of its sender there`;
  const other = Object.keys(value).find((name) => !ENVELOPE_FIELDS.includes(name));
  if (other !== undefined)
    return `wrote a message with ${excerpt(JSON.stringify(other))} beside its body: ${excerpt(line)}\nMove that field into the body`;
  return { src: value.src, dest: value.dest, body: value.body };
}
