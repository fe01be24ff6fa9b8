/** Gives a failure of nodes a short schedule of faults, and the command that runs it. */

import { join } from "node:path";
import { Deadline } from "../../fuzz/engine/deadline.ts";
import { RUNS_TO_COUNT, shortenSchedule, type Trial } from "../../fuzz/labrpc/shorten.ts";
import {
  type CampaignOptions,
  type CheckedRun,
  listFailures,
  runCampaign,
} from "../../fuzz/maelstrom/campaign.ts";
import {
  findUnmetNeed,
  MAX_SNAPSHOT_INTERVAL,
  SCENARIOS,
  type ScenarioName,
} from "../../fuzz/maelstrom/fault-scenarios.ts";
import { keepWhole } from "../../support/keep-whole.ts";
import { outFolder } from "../out-folder.ts";
import { counted } from "../progress.ts";
import { LOCKSTEP, quotedAll } from "../quoted.ts";
import type { BuiltSolution } from "./labrpc.ts";

/** How to see one failure again. */
export interface Replay extends Trial {
  /** The rule, or the kind of the failure. */
  readonly failure: string;
  readonly command: string;
}

/** No further candidate is tried after so many seconds. The runs that count get as many again. */
const SECONDS = 20;
const MAX_TIMER = 2 ** 31 - 1;
/** The command gives these options anew, or must not have them. Each takes a value. */
const REPLACED = /^--(servers|scenarios|snapshot-every|election-timeout|runs|for|report)(=|$)/;

/**
 * @param failure one of the run's
 * @param args the arguments of the command, without its name
 * @param time when it is over, the best schedule so far is given, even if it was not tried
 */
export async function findReplay(
  { run, failure }: { run: CheckedRun; failure: string },
  lab: BuiltSolution | null,
  campaign: CampaignOptions,
  args: readonly string[],
  time = new Deadline(),
): Promise<Replay> {
  const { servers, electionTimeout, snapshotEvery = chooseSnapshotInterval(run, campaign) } = run;
  const out = join(run.folder, "replays");
  const attempt = async (scenarios: readonly ScenarioName[], count: number): Promise<Trial> => {
    if (time.isOver()) return { scenarios, runs: 0, failed: 0 };
    outFolder(out);
    const ending = new AbortController();
    const timer = setTimeout(() => ending.abort(), Math.min(time.millisecondsLeft, MAX_TIMER));
    const signal = AbortSignal.any([campaign.signal, ending.signal]);
    const trial = { scenarios, runs: 0, failed: 0 };
    await runCampaign({
      ...campaign,
      signal,
      out,
      scenarios,
      electionTimeout,
      sizes: [servers],
      runs: count,
      leastRuns: 0,
      duration: SECONDS,
      snapshotEvery,
      ...(lab && {
        prepare: () =>
          lab.prepare({ snapshotEvery: snapshotEvery ?? 0, findsRaces: failure === "NeverRaces" }),
      }),
      isLast: () => false,
      onRun(each) {
        const hasFailed = listFailures(each).includes(failure);
        if (hasFailed) trial.failed++;
        // A run that was cut short might still have failed.
        if (hasFailed || !signal.aborted) trial.runs++;
      },
    }).finally(() => clearTimeout(timer));
    return trial;
  };
  const failedAt = (failure === run.messages.rule && run.ruleBrokenAt) || Number.POSITIVE_INFINITY;
  const played = run.schedule.filter(({ t }) => t <= failedAt).map(({ scenario }) => scenario);
  const choosing = new Deadline(
    Math.min(1000 * SECONDS, time.millisecondsLeft / 2),
    campaign.signal,
  );
  const hasTime = () => !choosing.isOver();
  const trial = await shortenSchedule(played, attempt, hasTime);
  const isValue = (index: number) => REPLACED.exec(args[index - 1] ?? "")?.[2] === "";
  const settings = {
    scenarios: trial.scenarios.join() || "none",
    servers,
    "snapshot-every": snapshotEvery,
    "election-timeout": electionTimeout,
    runs: RUNS_TO_COUNT,
  };
  const words = [
    ...args.filter((word, index) => !REPLACED.test(word) && !isValue(index)),
    ...Object.entries(settings).flatMap(([name, value]) =>
      value === null ? [] : [`--${name}`, String(value)],
    ),
  ];
  return { failure, ...trial, command: keepWhole(`${LOCKSTEP} fuzz ${quotedAll(words)}`) };
}

/** A node for Maelstrom shows its snapshots during a run. But `--scenarios` must know of them before. */
function chooseSnapshotInterval(
  { schedule, servers }: CheckedRun,
  { faults, snapshotEvery }: CampaignOptions,
): number | null {
  const without = { faults, servers, takesSnapshots: false };
  const needsSnapshots = schedule.some(
    ({ scenario }) => findUnmetNeed(scenario, without) === "snapshots",
  );
  return snapshotEvery ?? (needsSnapshots ? MAX_SNAPSHOT_INTERVAL : null);
}

/** How well a schedule shows its failure. */
export function describeTrial({ runs, failed }: Trial): string {
  if (runs === 0) return "It was not counted how often this schedule fails.";
  return `The failure came back in ${failed} of ${counted(runs, "run")} with this schedule.`;
}

/** The lines that follow the report of the failure. */
export function describeReplay(replay: Replay): string {
  const { scenarios, command } = replay;
  const steps = scenarios.map((name) => `${name}: ${SCENARIOS[name].text}`);
  return [
    `schedule  ${steps.join("\n          ") || "It failed before the first fault."}`,
    `replay    ${command}`,
    `          ${describeTrial(replay)}`,
  ].join("\n");
}
