/** Test suites give their servers random names, which are too long for a picture. */
import type { Timeline } from "./timeline.ts";

/** So many letters fit above a column. */
const MAX_LETTERS = 11;

/** By each long name in a picture: a short one, which no other server has. Its number is its place in the header. */
export function shortenNames({ cluster, servers, dots }: Timeline): ReadonlyMap<string, string> {
  const short = new Map<string, string>();
  for (const [position, server] of cluster.entries()) {
    if (server.length <= MAX_LETTERS) continue;
    if (!servers.includes(server) && !dots.some(({ text }) => text.includes(server))) continue;
    // No server's own name has that mark.
    const name = `S${position + 1}`;
    short.set(server, cluster.some((it) => it.toUpperCase() === name) ? `${name}'` : name);
  }
  return short;
}

/** The text with the short names. A name may be the beginning of another, so the longest goes first. */
export function withShortNames(text: string, short: ReadonlyMap<string, string>): string {
  const longestFirst = [...short].sort(([a], [b]) => b.length - a.length);
  return longestFirst.reduce((rest, [long, name]) => rest.replaceAll(long, name), text);
}
