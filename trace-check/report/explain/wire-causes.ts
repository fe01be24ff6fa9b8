/** Names the likely cause of a wire failure, and the other rules that the trace breaks. */
import { joined } from "../../../src/support/text.ts";
import type { At, WireEvent } from "../../read/wire/format.ts";
import type { Facts } from "../../violations/wire/facts.ts";
import type { WireFinding } from "../../violations/wire/findings.ts";
import { fitKnownFault, listSnapshotsSinceStart } from "../../violations/wire/known-shapes.ts";
import type { Explanation, RowCause } from "./explain.ts";
import { nameKnownFinding } from "./known-findings.ts";
import { APPOINTED_LEADER } from "./set-up.ts";
import type { Background } from "./wire-background.ts";

const MARK_IT = `If the test does that, mark it as a forced step, or expect the failure. See Lockstep's docs/traces.md.`;

/** What a test may have done outside the protocol, if the trace has the signs of it. */
export function suspectTest(
  facts: Facts,
  finding: WireFinding,
  failing: WireEvent,
  { clusters }: Background,
): readonly string[] {
  if (clusters.length > 1) {
    const sets = joined(clusters.map((servers) => `[${servers.toSorted().join(", ")}]`));
    return [
      `${sets} never send to each other. If they are separate clusters, give each its own trace.`,
    ];
  }
  const isFirstLeader = facts.leaders.keys().every((term) => term >= (finding.term ?? 0));
  const hasRestarted = facts.server(failing.server).restarts.some((at) => at < failing.at);
  if (finding.rule === "IsMajority" && isFirstLeader && !hasRestarted && !facts.header.lateStart)
    return [APPOINTED_LEADER];
  const sendsSnapshot =
    failing.kind === "sent" && failing.message.type === "InstallSnapshotRequest";
  if (finding.rule === "IsCommitted" && sendsSnapshot)
    return [`A forced restore of a snapshot would look the same. ${MARK_IT}`];
  if (finding.lacksMajority && hasRestarted)
    return [
      `A forced recovery with other voters, at the restart of ${failing.server}, would look the same. ${MARK_IT}`,
    ];
  return [];
}

/**
 * The known bug of the first finding, and one further cause for each other rule or bug.
 *
 * @param all the findings that are not allowed
 */
export function nameFaults(
  facts: Facts,
  first: WireFinding,
  all: readonly WireFinding[],
  eventAt: (at: At) => WireEvent,
): Pick<Explanation, "known" | "knownFault" | "further"> {
  const identify = ({ rule, fits, at, cause }: WireFinding) => {
    if (cause !== undefined) return { knownFault: cause };
    const event = eventAt(at);
    const gotSnapshot = listSnapshotsSinceStart(facts.server(event.server), at).length > 0;
    return nameKnownFinding(fitKnownFault(facts, event, rule) ?? fits, { gotSnapshot });
  };

  const known = identify(first);
  const listed = new Set([`${first.rule} ${known.knownFault}`]);
  const further = all.flatMap((finding): RowCause[] => {
    const { rule, text, at } = finding;
    const fits = identify(finding).knownFault;
    if (listed.has(`${rule} ${fits}`)) return [];
    listed.add(`${rule} ${fits}`);
    const { file, line } = eventAt(at);
    return [{ name: rule, ...(fits && { fits }), file, line, text: `${text}.` }];
  });
  return { ...known, ...(further.length > 0 && { further }) };
}
