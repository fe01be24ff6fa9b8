import type { Socket } from "node:net";
import type { Descriptors } from "./descriptors.ts";

/** So many handshakes of a port may use descriptors of files and peers: each may be a peer's. */
const MAX_SCARCE = 2;

interface Handshake {
  readonly socket: Socket;
  readonly timer: NodeJS.Timeout;
  readonly isScarce: boolean;
}

export interface HandshakesOptions {
  /** The limit of handshakes in progress. A burst of clients waits here for the process. */
  readonly most: number;
  readonly milliseconds: number;
  readonly descriptors: Descriptors;
  /** Called when a connection is dropped. */
  onEnded(socket: Socket, reason: string): void;
}

/**
 * Limits the number and the duration of handshakes. If there are too many, it drops the oldest one
 * from the address that has the most. So a peer that dials without end disturbs the others as
 * little as possible. Fewer are allowed when the process has few descriptors left.
 */
export class Handshakes {
  readonly #options: HandshakesOptions;
  /** By remote address and port, the oldest first. */
  readonly #open = new Map<string, Handshake>();

  constructor(options: HandshakesOptions) {
    this.#options = options;
  }

  /** Tracks a newly accepted connection. With TLS, this is the TCP socket below it. */
  begin(socket: Socket): void {
    const { milliseconds, descriptors } = this.#options;
    // Connections that prove nothing must leave most descriptors to the clients.
    const most = Math.min(this.#options.most, descriptors.limit / 4);
    const timer = setTimeout(() => this.#drop(socket, "its handshake took too long"), milliseconds);
    const isScarce = descriptors.isScarce(socket);
    this.#open.set(keyOf(socket), { socket, timer, isScarce });
    socket.on("close", () => this.end(socket));
    // When descriptors are scarce, any handshake makes room. The second limit below counts only
    // those that hold a scarce one.
    if (this.#open.size > (isScarce ? MAX_SCARCE : most)) this.#dropOneOf([...this.#open.values()]);
    if (!isScarce) return;
    const scarce = [...this.#open.values()].filter((handshake) => handshake.isScarce);
    if (scarce.length > MAX_SCARCE) this.#dropOneOf(scarce);
  }

  /** The handshake has finished, or the peer is gone. `socket` may be the TLS socket. */
  end(socket: Socket): void {
    const key = keyOf(socket);
    clearTimeout(this.#open.get(key)?.timer);
    this.#open.delete(key);
  }

  /** Closes all connections that are still in their handshake. */
  close(): void {
    for (const { socket, timer } of this.#open.values()) {
      clearTimeout(timer);
      socket.destroy();
    }
    this.#open.clear();
  }

  /**
   * Drops the oldest handshake of the address that has the most. So one address cannot push out the
   * others.
   */
  #dropOneOf(handshakes: readonly Handshake[]): void {
    const byAddress = new Map<string | undefined, Socket[]>();
    for (const { socket } of handshakes) {
      const sockets = byAddress.get(socket.remoteAddress) ?? [];
      sockets.push(socket);
      byAddress.set(socket.remoteAddress, sockets);
    }
    const [busiest = []] = [...byAddress.values()].sort((a, b) => b.length - a.length);
    const [oldest] = busiest;
    if (oldest !== undefined) this.#drop(oldest, "too many are in their handshake");
  }

  #drop(socket: Socket, reason: string): void {
    this.#options.onEnded(socket, reason);
    this.end(socket);
    socket.destroy();
  }
}

function keyOf({ remoteAddress, remotePort }: Socket): string {
  return `${remoteAddress}:${remotePort}`;
}
