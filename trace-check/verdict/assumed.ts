/** What a certificate takes for granted, in words. */
import { counted } from "../../src/support/counted.ts";
import { joined } from "../../src/support/text.ts";
import type { Assumed } from "../kernel/verdict.ts";

/** One clause for each thing that no line shows. */
export function describeAssumed(assumed: Assumed): readonly string[] {
  const { lostLines, countsFromZero } = assumed;
  return [
    ...describePast(assumed),
    ...(lostLines > 0 ? [`safe steps that fit into ${counted(lostLines, "lost line")}`] : []),
    ...(countsFromZero ? ["indexes that count from 0"] : []),
  ];
}

function describePast({ start, lateServers, acknowledgements = [] }: Assumed): readonly string[] {
  if (start === undefined) return [];

  const leaders = start.leaders.map(([server, term]) => `${server} leads term ${term}`);
  const parts = [
    leaders.length === 0 ? "no leader" : joined(leaders),
    counted(start.committed, "committed entry", "committed entries"),
    `voters ${start.voters.join(" ")}${start.hasOtherVoters ? " by a logged configuration, not by the header" : ""}`,
    ...(start.hasUnloggedChange ? ["other voters before entries that no line has"] : []),
  ];
  const late =
    lateServers.length === 0 ? [] : [`safe steps before the first line of ${joined(lateServers)}`];
  const acks = acknowledgements.map(([server, index]) => `${server} up to entry ${index}`);
  const old =
    acks.length === 0 ? [] : [`unlogged acknowledgements (${acks.join(", ")}) behind a commit`];
  return [`a safe start (${parts.join(", ")})`, ...old, ...late];
}
