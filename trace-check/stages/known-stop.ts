/**
 * A known race may break no rule in one run, and only stop the search for a certificate. Its name
 * lets one expectation accept both.
 */
import type { Section } from "../read/files/sections.ts";
import type { Work } from "../read/files/work.ts";
import type { WireEvent } from "../read/wire/format.ts";
import { WireReader } from "../read/wire/read.ts";
import type { UncertifiedTrace } from "../report/formats/certification.ts";
import type { KnownFault } from "../verdict/known-faults.ts";
import { WireChecker } from "../violations/wire/checker.ts";
import { commitsLaterEntry, fitKnownFault, OF_LEADER } from "../violations/wire/known-shapes.ts";

/** A request of those faults stops the search with one of these causes. */
const CAUSES = ["unexplainedCommit", "unexplainedElection", "unexplainedLine"];

/** The known fault whose shape the first unexplained line of a wire trace has. */
export function* fitStop(
  sections: readonly Section[],
  { cause, file, line }: Omit<UncertifiedTrace, "next">,
): Work<KnownFault | undefined> {
  if (!CAUSES.includes(cause)) return undefined;

  // The facts of the rules were dropped, to leave the memory to the search.
  const reader = new WireReader(sections);
  const checker = new WireChecker(reader.header);
  const atStop: WireEvent[] = [];
  const lateSends: WireEvent[] = [];
  yield* reader.read((event) => {
    checker.take(event);
    if (event.line === line && event.file === file) atStop.push(event);
    else if (isLateSend(event, atStop[0])) lateSends.push(event);
  });

  // Only the whole check follows the disks.
  if (checker.disks === undefined) checker.facts.logs.close();
  else checker.end();

  const lateSend = lateSends.findLast((late) => {
    const stop = atStop[0] as WireEvent;
    if (cause === "unexplainedLine") return commitsLaterEntry(checker.facts, late, stop);
    return cause === "unexplainedCommit" && !isOfLeader(stop);
  });
  // If the line has several events, the stop may be at any of them.
  const suspects = lateSend === undefined ? atStop : [lateSend];
  const [fault, ...others] = new Set(suspects.map((event) => fitKnownFault(checker.facts, event)));
  return others.length === 0 ? fault : undefined;
}

/**
 * The search explains a request of an old term where its server leaves that term. So a stop at a
 * line that commits nothing may be about such a request in a later line. A single voter can commit
 * anything in its old term. Its search stops only where the new term has another entry.
 */
function isLateSend(event: WireEvent, stop: WireEvent | undefined): boolean {
  if (event.kind !== "sent" || stop?.kind !== "sent" || event.server !== stop.server) return false;
  return isOfLeader(event) && event.message.term < stop.message.term;
}

function isOfLeader(event: WireEvent): boolean {
  return event.kind === "sent" && OF_LEADER.includes(event.message.type);
}
