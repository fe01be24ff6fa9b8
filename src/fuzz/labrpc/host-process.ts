/** The process of host.go for one server. It stays when its Raft crashes, so a restart takes no time. */
import type { NodeEvents, RunningNode, StartNode } from "../maelstrom/nodes.ts";
import { type HostEvent, MARK, type Order } from "./events.ts";

/** Who hears what the process does. */
export interface HostListener extends Omit<NodeEvents, "onLine"> {
  onEvent(event: HostEvent): void;
}

export class HostProcess {
  readonly process: RunningNode;
  hasMadeRaft = false;
  #listener: HostListener | null = null;
  /** How many Rafts were ordered, and are not ready yet. Until then, events are of a crashed one. */
  #awaited = 0;
  /** How the process has ended; null while it runs. */
  #exit: string | null = null;

  constructor(server: string, start: StartNode) {
    this.process = start(server, {
      onLine: (line) => this.#read(line),
      onEndlessLine: (line) => this.#listener?.onEndlessLine(line),
      onExit: (how) => {
        this.#exit = how;
        this.#listener?.onExit(how);
      },
    });
  }

  /** Makes a new Raft. From now on, only this listener gets events. */
  make(order: Extract<Order, { order: "make" }>, listener: HostListener): void {
    this.#listener = listener;
    this.hasMadeRaft = true;
    this.#awaited++;
    if (this.#exit === null) this.order(order);
    else listener.onExit(this.#exit);
  }

  crash(): void {
    if (this.#listener !== null) this.order({ order: "crash" });
    this.#listener = null;
  }

  order(order: Order): void {
    this.process.write(JSON.stringify(order));
  }

  #read(line: string): void {
    const mark = line.indexOf(MARK);
    const event = mark < 0 ? null : parseEvent(line.slice(mark + 1));
    if (event?.event === "ready") this.#awaited--;
    if (event !== null && this.#awaited === 0) this.#listener?.onEvent(event);
  }
}

/** @returns null if the mark was a part of what the Raft has printed */
function parseEvent(text: string): HostEvent | null {
  try {
    return JSON.parse(text);
  } catch {
    return null;
  }
}
