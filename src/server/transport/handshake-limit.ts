import { isIP, type Socket } from "node:net";
import type { Address } from "./address.ts";

/** Long before a resolver gives up its first name server, which takes five seconds in glibc. */
const SLOW_LOOK_UP_MILLISECONDS = 2000;

interface HandshakeLimit {
  readonly milliseconds: number;
  onLate(): void;
  onSlowLookUp?(): void;
}

/**
 * Limits the time from the look-up of a name to the end of the handshake. The look-up has the
 * resolver's own limit. Node cannot cancel it, so a new attempt would only wait behind it.
 *
 * @returns what stops the timer
 */
export function limitHandshake(
  socket: Socket,
  { host }: Address,
  limit: HandshakeLimit,
): () => void {
  let timer: NodeJS.Timeout | undefined;
  const stop = (): void => {
    clearTimeout(timer);
    socket.off("lookup", begin);
  };
  const begin = (): void => {
    stop();
    timer = setTimeout(limit.onLate, limit.milliseconds);
  };

  if (isIP(host) !== 0) begin();
  else {
    timer = setTimeout(() => limit.onSlowLookUp?.(), SLOW_LOOK_UP_MILLISECONDS);
    socket.on("lookup", begin);
  }
  return stop;
}
