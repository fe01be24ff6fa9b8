/** What a certificate takes for granted, in words. */
import { counted } from "../../src/support/counted.ts";
import { joined } from "../../src/support/text.ts";
import type { Assumed } from "../kernel/verdict.ts";

/** One clause each for a late start, for servers whose lines begin even later, and for the gaps. */
export function describeAssumed({ start, lostLines, lateServers }: Assumed): readonly string[] {
  const gaps =
    lostLines === 0 ? [] : [`safe steps that fit into ${counted(lostLines, "lost line")}`];
  if (start === undefined) return gaps;

  const leaders = start.leaders.map(([server, term]) => `${server} leads term ${term}`);
  const parts = [
    leaders.length === 0 ? "no leader" : joined(leaders),
    counted(start.committed, "committed entry", "committed entries"),
    `voters ${start.voters.join(" ")}${start.hasOtherVoters ? " by a logged configuration, not by the header" : ""}`,
    ...(start.hasUnloggedChange ? ["other voters before entries that no line has"] : []),
  ];
  const late =
    lateServers.length === 0 ? [] : [`safe steps before the first line of ${joined(lateServers)}`];
  return [`a safe start (${parts.join(", ")})`, ...late, ...gaps];
}
