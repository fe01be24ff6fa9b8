import type { ServerId } from "../../core/index.ts";

/** The largest size of a simulated cluster. */
export const MAX_SERVERS = 7;

const CODE_OF_1 = "1".charCodeAt(0);

/** The names of the servers of a cluster: s1, s2, ... */
export function serverNames(count: number): readonly ServerId[] {
  return Array.from({ length: count }, (_, index) => `s${index + 1}`);
}

/** The index of a server, from 0: s1 has index 0. */
export function serverIndexOf(server: ServerId): number {
  return server.charCodeAt(1) - CODE_OF_1;
}
