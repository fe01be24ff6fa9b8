/** `--keep-going` for `--maelstrom` and `--labrpc`: the rows, each with a short schedule. */
import { faultInAllowed } from "../../../trace-check/index.ts";
import { Deadline } from "../../fuzz/engine/deadline.ts";
import type { CampaignOptions, CheckedRun } from "../../fuzz/maelstrom/campaign.ts";
import {
  groupFailures,
  listRunFailures,
  type NodeCause,
  type NodeFailure,
} from "../../fuzz/maelstrom/causes.ts";
import type { CommandIo } from "../command.ts";
import type { BuiltSolution } from "./labrpc.ts";
import { findReplay, type Replay } from "./maelstrom-replay.ts";

export interface ReplayedCause extends NodeCause {
  readonly replay: Replay;
}

interface Search {
  readonly lab: BuiltSolution | null;
  readonly campaign: CampaignOptions;
  /** The arguments of the command, without its name. */
  readonly args: readonly string[];
  readonly deadline: Deadline;
}

/** The causes of all failures of these runs. They share the time that is left. */
export async function listNodeCauses(
  runs: readonly CheckedRun[],
  { lab, campaign, args, deadline }: Search,
  io: CommandIo,
): Promise<readonly ReplayedCause[]> {
  const failures: NodeFailure[] = [];
  for (const run of runs) failures.push(...(await listRunFailures(run, campaign.allow)));
  const causes = groupFailures(failures, runs.length);

  const replayed: ReplayedCause[] = [];
  for (const cause of causes) {
    const { run, property: failure, after } = cause.example;
    // With --scenarios, the user has a schedule already. Each flood costs much time and disk.
    const searches = campaign.scenarios === null && failure !== "NeverFloods" && !deadline.isOver();
    if (searches) io.stderr(`Looking for a short schedule for ${failure}. Ctrl-C skips that.\n`);
    const time = searches ? deadline.share(1 / (causes.length - replayed.length)) : new Deadline(0);

    // A plain run reports only its first broken rule.
    const hiding = after.filter((rule) => faultInAllowed([rule]) === null);
    const allowing = { ...campaign, allow: [...campaign.allow, ...hiding] };
    const words = [
      ...args.filter((word) => word !== "--keep-going"),
      ...hiding.flatMap((rule) => ["--allow", rule]),
    ];
    replayed.push({
      ...cause,
      replay: await findReplay({ run, failure }, lab, allowing, words, time),
    });
  }
  return replayed;
}
