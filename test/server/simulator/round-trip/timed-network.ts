import { Network } from "../../../../src/server/simulator/network.ts";
import type { Address } from "../../../../src/server/transport/address.ts";

type Socket = ReturnType<Network["connect"]>;

/** The buffers of the two kernels. While more than this is unread, a write does not end. */
const WINDOW_BYTES = 64 * 1024;

/** A network in which each packet takes exactly its delay, and a slow reader holds the writer up. */
export class TimedNetwork extends Network {
  /** The servers whose packets take longer than `delay`, in both directions. */
  readonly slowDelays = new Map<string, number>();

  override connect(address: Address): Socket {
    const socket = super.connect(address);
    if (socket.other === null) return socket;

    this.#timeLink(socket, socket.other);
    this.#timeLink(socket.other, socket);
    return socket;
  }

  #timeLink(from: Socket, to: Socket): void {
    const { clock } = this;
    from.transmit = (arrive) => {
      const delays = [from, to].map(
        ({ process }) => this.slowDelays.get(process.name) ?? this.delay,
      );
      clock.after(Math.max(...delays), () => to.destroyed || arrive(), to.process);
    };

    let unread = 0;
    from.write = (given, done = () => {}) => {
      const bytes = Buffer.from(given);
      unread += bytes.length;
      const fits = unread <= WINDOW_BYTES;
      if (fits) clock.after(0, done);
      from.transmit(() => {
        unread -= bytes.length;
        to.emit("data", bytes);
        if (!fits) clock.after(0, done, from.process);
      });
    };
  }
}
