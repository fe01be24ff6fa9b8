/** `lockstep fuzz --maelstrom`: an unchanged node of Maelstrom's `lin-kv` under faults. */

import { Deadline } from "../../fuzz/engine/deadline.ts";
import {
  type CheckedRun,
  isBadInput,
  listFailures,
  runCampaign,
} from "../../fuzz/maelstrom/campaign.ts";
import {
  certifyRun,
  joinCertificates,
  NONE_TRIED,
} from "../../fuzz/targets/adapter/search/certified-runs.ts";
import { withScratchFolder } from "../../support/scratch.ts";
import { badInput, type CommandIo } from "../command.ts";
import { outFolder } from "../out-folder.ts";
import { interruption } from "../signals.ts";
import { type BuiltSolution, buildSolution } from "./labrpc.ts";
import { listNodeCauses, type ReplayedCause } from "./maelstrom-causes.ts";
import { nodeFaultText } from "./maelstrom-failures.ts";
import type { MaelstromOptions } from "./maelstrom-options.ts";
import { findReplay, type Replay } from "./maelstrom-replay.ts";
import {
  makeNodeResult,
  type NodeRuns,
  runLine,
  verdictOf,
  verdictOfRun,
} from "./maelstrom-reports.ts";
import type { FuzzOptions } from "./options.ts";
import type { FuzzResult } from "./result.ts";

/** The search goes on after these failures, which would otherwise hide worse ones. */
const LESSER_FAILURES = ["NeverRaces", "SnapshotMatchesLog"];
/** At most so many failures get a short schedule. */
const MAX_REPLAYS = 3;
/** With --keep-going and a failure, the search leaves the rest of --for to the short schedules. */
const SHARE_FOR_SEARCH = 0.6;

/** Runs a node for Maelstrom, or an MIT lab solution. */
export async function fuzzMaelstrom(
  settings: MaelstromOptions,
  options: FuzzOptions,
  io: CommandIo,
): Promise<FuzzResult> {
  const ended = await buildAndRun(settings, options, io);
  return makeNodeResult({ ...ended, isVerbose: options.isVerbose });
}

function buildAndRun(
  settings: MaelstromOptions,
  options: FuzzOptions,
  io: CommandIo,
): Promise<NodeRuns> {
  const { labrpc } = settings;
  if (labrpc === null) return runAll(settings, null, options, io);
  return withScratchFolder("lockstep-labrpc-", async (scratch) =>
    runAll(settings, await buildSolution(labrpc, settings, scratch, io), options, io),
  );
}

async function runAll(
  settings: MaelstromOptions,
  lab: BuiltSolution | null,
  { allow, args, keepsGoing, duration }: FuzzOptions,
  io: CommandIo,
): Promise<NodeRuns> {
  outFolder(settings.out);
  const { signal, end } = interruption(() => io.stderr("Stopping the nodes, to check the run.\n"));
  const deadline = new Deadline(1000 * (duration ?? Infinity), signal);
  const searchTime = deadline.share(SHARE_FOR_SEARCH);
  let hasFailed = false;
  const onRun = (run: CheckedRun) => {
    if (!isBadInput(run)) io.stderr(`${runLine(run)}\n`);
  };
  const time = lab?.whyRealTime === null ? "simulated" : "real";
  io.stderr(`Running the nodes in ${time} time. The files of each run go to ${settings.out}.\n`);
  if (time === "simulated" && lab?.findsRaces)
    io.stderr("The first run looks for data races, in real time.\n");
  const isLast = (run: CheckedRun) => {
    const failures = listFailures(run);
    hasFailed ||= failures.length > 0;
    if (keepsGoing) return hasFailed && searchTime.isOver();
    return settings.endsAtFailure && failures.some((each) => !LESSER_FAILURES.includes(each));
  };
  const campaign = {
    ...settings,
    env: io.env,
    ...lab?.campaign,
    allow,
    keepsGoing,
    signal,
    isLast,
    onRun,
  };
  const replays: Replay[] = [];
  let runs: readonly CheckedRun[];
  let causes: readonly ReplayedCause[] | null = null;
  try {
    runs = await runCampaign(campaign);
    if (keepsGoing) causes = await listNodeCauses(runs, { lab, campaign, args, deadline }, io);
    // With --scenarios, the user has a schedule already.
    for (const failed of settings.scenarios === null ? listFirstFailures(runs) : []) {
      if (lab === null || keepsGoing || signal.aborted) break;
      io.stderr(`Looking for a short schedule for ${failed.failure}. Ctrl-C skips that.\n`);
      const replay = await findReplay(failed, lab, campaign, args);
      if (!signal.aborted) replays.push(replay);
    }
  } finally {
    end();
  }
  const fault = runs.find(isBadInput)?.nodeFault;
  // A run that does not start must not hide the failure of an earlier one.
  if (fault && !runs.some((run) => !isBadInput(run) && verdictOfRun(run) === "violated"))
    throw badInput(nodeFaultText(fault));
  const isInterrupted = signal.aborted;
  const result = {
    runs,
    lab,
    replays: causes?.map(({ replay }) => replay) ?? replays,
    causes,
    hasOwnSchedule: settings.scenarios !== null,
    allow,
    args,
    isInterrupted,
    certificates: NONE_TRIED,
  };
  if (verdictOf(result) !== "holds") return result;
  // Only now, because a search would hold up the messages of nodes that run in real time.
  io.stderr("Certifying each run.\n");
  for (const { traceFile: file } of runs)
    result.certificates = joinCertificates(result.certificates, await certifyRun({ file }, allow));
  return result;
}

/** The first run with each failure. A run's further failures mostly follow from its first. */
function listFirstFailures(runs: readonly CheckedRun[]) {
  const first = new Map<string, CheckedRun>();
  for (const run of runs) {
    const [failure] = listFailures(run);
    // Each flood costs much time and disk.
    if (isBadInput(run) || run.nodeFault?.kind === "NeverFloods") continue;
    if (failure !== undefined && !first.has(failure)) first.set(failure, run);
  }
  return [...first].slice(0, MAX_REPLAYS).map(([failure, run]) => ({ failure, run }));
}
