/** Gives a failure of `fuzz --labrpc` a short schedule of faults, and the command that runs it. */
import { join } from "node:path";
import { RUNS_TO_COUNT, shortenSchedule, type Trial } from "../../fuzz/labrpc/shorten.ts";
import {
  type CampaignOptions,
  type CheckedRun,
  listFailures,
  runCampaign,
} from "../../fuzz/maelstrom/campaign.ts";
import { SCENARIOS, type ScenarioName } from "../../fuzz/maelstrom/fault-scenarios.ts";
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
/** The command gives these options anew, or must not have them. Each takes a value. */
const REPLACED = /^--(servers|scenarios|snapshot-every|election-timeout|runs|for|report)(=|$)/;

/** @param failure one of the run's @param args the arguments of the command, without its name */
export async function findReplay(
  { run, failure }: { run: CheckedRun; failure: string },
  lab: BuiltSolution,
  campaign: CampaignOptions,
  args: readonly string[],
): Promise<Replay> {
  const { servers, electionTimeout, snapshotEvery = 0 } = run;
  const out = join(run.folder, "replays");
  outFolder(out);
  const attempt = async (scenarios: readonly ScenarioName[], count: number): Promise<Trial> => {
    const runs = await runCampaign({
      ...campaign,
      out,
      scenarios,
      electionTimeout,
      sizes: [servers],
      runs: count,
      leastRuns: 0,
      duration: SECONDS,
      prepare: () => lab.prepare({ snapshotEvery, findsRaces: failure === "NeverRaces" }),
      isLast: () => false,
      onRun() {},
    });
    const failed = runs.filter((each) => listFailures(each).includes(failure)).length;
    return { scenarios, runs: runs.length, failed };
  };
  const failedAt = (failure === run.messages.rule && run.ruleBrokenAt) || Number.POSITIVE_INFINITY;
  const played = run.schedule.filter(({ t }) => t <= failedAt).map(({ scenario }) => scenario);
  const deadline = performance.now() + 1000 * SECONDS;
  const hasTime = () => performance.now() < deadline && !campaign.signal.aborted;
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
  return { failure, ...trial, command: `${LOCKSTEP} fuzz ${quotedAll(words)}` };
}

/** The lines that follow the report of the failure. */
export function describeReplay({ scenarios, runs, failed, command }: Replay): string {
  const steps = scenarios.map((name) => `${name}: ${SCENARIOS[name].text}`);
  return [
    `schedule  ${steps.join("\n          ") || "It failed before the first fault."}`,
    `replay    ${command}`,
    `          The failure came back in ${failed} of ${counted(runs, "run")} with this schedule.`,
  ].join("\n");
}
