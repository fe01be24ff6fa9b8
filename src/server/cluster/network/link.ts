import { once } from "node:events";
import { connect, createServer, type Server, type Socket } from "node:net";

/** A connection that goes through a link. */
interface Connection {
  readonly sockets: readonly [Socket, Socket];
  readonly pipes: readonly [Pipe, Pipe];
}

/**
 * A TCP proxy from one server to another. It can hold or delay the bytes of each direction, and cut
 * the connections, without the servers' knowledge.
 */
export class Link {
  /** From the one that dials to the other. */
  readonly forward: Passage = { isHeld: false, delayMilliseconds: 0 };
  /** The answers, on the same connections. */
  readonly backward: Passage = { isHeld: false, delayMilliseconds: 0 };
  readonly #listener: Server;
  readonly #connections = new Set<Connection>();
  readonly #target: number;

  private constructor(target: number) {
    this.#target = target;
    this.#listener = createServer((dialled) => this.#accept(dialled));
  }

  /** @param target the port of the other server, on loopback; it need not listen yet */
  static async open(target: number): Promise<Link> {
    const link = new Link(target);
    link.#listener.listen(0, "127.0.0.1");
    await once(link.#listener, "listening");
    return link;
  }

  /** The port to dial. */
  get port(): number {
    const address = this.#listener.address();
    if (address === null || typeof address === "string") throw new Error("the link is closed");
    return address.port;
  }

  /** Call this after a passage has changed, so that waiting bytes are delivered. */
  update(): void {
    for (const { pipes } of this.#connections) for (const pipe of pipes) pipe.pump();
  }

  /** Ends all connections, as when a cable is pulled and the other side resets. */
  cut(): void {
    for (const connection of this.#connections) this.#end(connection);
  }

  async close(): Promise<void> {
    this.cut();
    await new Promise((resolve) => this.#listener.close(resolve));
  }

  #accept(dialled: Socket): void {
    const onward = connect({ port: this.#target, host: "127.0.0.1", noDelay: true });
    dialled.setNoDelay(true);
    const connection: Connection = {
      sockets: [dialled, onward],
      pipes: [new Pipe(dialled, onward, this.forward), new Pipe(onward, dialled, this.backward)],
    };
    this.#connections.add(connection);
    for (const socket of connection.sockets) {
      socket.on("error", () => this.#end(connection));
      socket.on("close", () => this.#end(connection));
    }
  }

  #end(connection: Connection): void {
    if (!this.#connections.delete(connection)) return;
    for (const pipe of connection.pipes) pipe.close();
    for (const socket of connection.sockets) socket.destroy();
  }
}

/** A pipe stops reading after this many held bytes, so that the sender's queue fills. */
const MAX_HELD_BYTES = 1024 * 1024;

interface Piece {
  readonly due: number;
  readonly bytes: Buffer;
}

/** The conditions of one direction. All its pipes share them, and they may change at any time. */
export interface Passage {
  /** No bytes are delivered. They wait, as if TCP were resending lost packets. */
  isHeld: boolean;
  delayMilliseconds: number;
}

/** Carries bytes from one socket to another, in order, as its passage allows. */
export class Pipe {
  readonly #from: Socket;
  readonly #to: Socket;
  readonly #passage: Passage;
  readonly #queue: Piece[] = [];
  #bytes = 0;
  #timer: NodeJS.Timeout | null = null;

  constructor(from: Socket, to: Socket, passage: Passage) {
    this.#from = from;
    this.#to = to;
    this.#passage = passage;
    from.on("data", (bytes: Buffer) => this.#take(bytes));
    to.on("drain", () => this.#setReading());
  }

  /** Delivers the bytes that are due. Call it after the passage has changed. */
  pump(): void {
    const now = performance.now();
    for (let next = this.#queue[0]; next !== undefined; next = this.#queue[0]) {
      if (this.#passage.isHeld || this.#to.destroyed) break;
      if (next.due > now) {
        this.#pumpLater(next.due - now);
        break;
      }
      this.#queue.shift();
      this.#bytes -= next.bytes.length;
      this.#to.write(next.bytes);
    }
    this.#setReading();
  }

  /** Discards all waiting bytes. */
  close(): void {
    if (this.#timer !== null) clearTimeout(this.#timer);
    this.#timer = null;
    this.#queue.length = 0;
  }

  #take(bytes: Buffer): void {
    this.#queue.push({ due: performance.now() + this.#passage.delayMilliseconds, bytes });
    this.#bytes += bytes.length;
    this.pump();
  }

  #pumpLater(milliseconds: number): void {
    this.#timer ??= setTimeout(() => {
      this.#timer = null;
      this.pump();
    }, Math.ceil(milliseconds));
  }

  #setReading(): void {
    if (this.#bytes > MAX_HELD_BYTES || this.#to.writableNeedDrain) this.#from.pause();
    else this.#from.resume();
  }
}
