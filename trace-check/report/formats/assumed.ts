/** What a certificate takes for granted, in words. */
import { counted } from "../../../src/support/counted.ts";
import { joined } from "../../../src/support/text.ts";
import type { Assumed } from "../../kernel/verdict.ts";

/** One clause for a late start, and one for the gaps. */
export function describeAssumed({ start, lostLines }: Assumed): readonly string[] {
  const gaps = lostLines === 0 ? [] : [`only safe steps in ${counted(lostLines, "lost line")}`];
  if (start === undefined) return gaps;

  const leaders = start.leaders.map(([server, term]) => `${server} leads term ${term}`);
  const parts = [
    leaders.length === 0 ? "no leader" : joined(leaders),
    counted(start.committed, "committed entry", "committed entries"),
    `voters ${start.voters.join(" ")}`,
  ];
  return [`a safe start (${parts.join(", ")})`, ...gaps];
}
