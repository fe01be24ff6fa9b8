/** What a certificate takes for granted, in words. */
import { counted } from "../../src/support/counted.ts";
import { joined } from "../../src/support/text.ts";
import type { Assumed } from "../kernel/verdict.ts";

/** One clause for each thing that no line shows. */
export function describeAssumed(assumed: Assumed): readonly AssumedPart[] {
  const { lostLines, countsFromZero } = assumed;
  return [
    ...describePast(assumed),
    ...(lostLines > 0
      ? [part("steps", `safe steps that fit into ${counted(lostLines, "lost line")}`)]
      : []),
    ...(countsFromZero ? [part("indexes", "indexes that count from 0")] : []),
  ];
}

function describePast({
  start,
  lateServers,
  acknowledgements = [],
}: Assumed): readonly AssumedPart[] {
  if (start === undefined) return [];

  const leaders = start.leaders.map(([server, term]) => `${server} leads term ${term}`);
  const parts = [
    leaders.length === 0 ? "no leader" : joined(leaders),
    counted(start.committed, "committed entry", "committed entries"),
    `voters ${start.voters.join(" ")}${start.hasOtherVoters ? " by a logged configuration, not by the header" : ""}`,
    ...(start.hasUnloggedChange ? ["other voters before entries that no line has"] : []),
  ];
  const late =
    lateServers.length === 0
      ? []
      : [part("steps", `safe steps before the first line of ${joined(lateServers)}`)];
  const acks = acknowledgements.map(([server, index]) => `${server} up to entry ${index}`);
  const old =
    acks.length === 0
      ? []
      : [
          part(
            "acknowledgements",
            `unlogged acknowledgements (${acks.join(", ")}) behind a commit`,
          ),
        ];
  return [part("start", `a safe start (${parts.join(", ")})`), ...old, ...late];
}

/** One thing that a certificate assumes. A short report shows one of each kind. */
interface AssumedPart {
  readonly kind: "start" | "acknowledgements" | "steps" | "indexes";
  readonly text: string;
}

function part(kind: AssumedPart["kind"], text: string): AssumedPart {
  return { kind, text };
}
