/** Chooses loopback ports for servers that stop and start again. */
import { randomInt } from "node:crypto";
import { createSocket, type Socket } from "node:dgram";
import { once } from "node:events";
import { createServer } from "node:net";
import { codeOf } from "../../../support/system-error.ts";

/**
 * The range for the servers' ports. It is below the ephemeral ports: while a server is down, an
 * outgoing connection could take one of those, even a connection to that same port.
 */
const LOWEST = 10_000;
const HIGHEST = 32_000;

const HOST = "127.0.0.1";

/** Each reservation costs a descriptor, so a process keeps only its latest. */
const MAX_RESERVATIONS = 128;
const reservations: Socket[] = [];

/** Different ports that are free now, and reserved. A program other than Lockstep may still take them. */
export async function freePorts(count: number): Promise<readonly number[]> {
  const found = new Set<number>();
  while (found.size < count) {
    const port = randomInt(LOWEST, HIGHEST + 1);
    if (await takePort(port)) found.add(port);
  }
  return [...found];
}

/** Reserves a port. False if it is in use, or if this process or another has reserved it. */
export async function takePort(port: number): Promise<boolean> {
  // The reservation comes first, because the trial could disturb the start of the port's owner.
  return (await reserve(port)) && (await isFree(port));
}

/**
 * A port looks free while its server is down. So the UDP port of the same number stands for it:
 * only one process can hold that, it does not hinder TCP, and it is free when the process ends.
 */
async function reserve(port: number): Promise<boolean> {
  const socket = createSocket("udp4").unref();
  try {
    await once(socket.bind(port, HOST), "listening");
  } catch (error) {
    socket.close();
    // A system that forbids UDP gets its ports without a reservation.
    return codeOf(error) !== "EADDRINUSE";
  }

  reservations.push(socket);
  if (reservations.length > MAX_RESERVATIONS) reservations.shift()?.close();
  return true;
}

async function isFree(port: number): Promise<boolean> {
  const listener = createServer();
  listener.listen(port, HOST);
  try {
    await once(listener, "listening");
  } catch {
    return false;
  }
  await new Promise((resolve) => listener.close(resolve));
  return true;
}
