/**
 * Majorities of the votes that a candidate has, and of the servers that a leader has heard.
 *
 * Any two majorities of one set of voters share a server. That is why a term has one leader.
 */

import { areEnough, type Server, type VoterSet } from "./server.ts";

/**
 * Whether `count` finds a majority of each set of voters: one set, or two in a joint phase (§6).
 *
 * @param count counts among the given voters; without them, among all servers
 */
export function hasQuorum(
  server: Server,
  count: (server: Server, voters?: VoterSet) => number,
): boolean {
  return areEnough(server, (_server, _nothing, voters) => count(server, voters), null);
}
