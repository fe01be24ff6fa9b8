/** `lockstep fuzz --labrpc`: builds an MIT lab solution, which then runs like Maelstrom's nodes. */
import { buildHost } from "../../fuzz/labrpc/build.ts";
import { RACE_OPTIONS, withGoReports } from "../../fuzz/labrpc/go-reports.ts";
import { LabService } from "../../fuzz/labrpc/lab-service.ts";
import { SimulatedTime } from "../../fuzz/labrpc/simulated-time.ts";
import { findSolution, SolutionError } from "../../fuzz/labrpc/solution.ts";
import type { CampaignOptions, CheckedRun, PreparedRun } from "../../fuzz/maelstrom/campaign.ts";
import { badInput, type CommandIo } from "../command.ts";
import { quoted } from "../quoted.ts";
import type { MaelstromOptions } from "./maelstrom-options.ts";

/**
 * One of so many runs has the race detector, which costs several times the CPU. It runs in real time,
 * because each step of simulated time orders the goroutines, and so hides races.
 */
const RACE_PERIOD = { real: 8, simulated: 13 };

/** What a campaign needs to run a solution. */
export interface BuiltSolution {
  readonly campaign: Pick<CampaignOptions, "env" | "prepare">;
  readonly findsRaces: boolean;
  /** Why all further runs are in real time, as the end of a sentence; null while time is simulated. */
  whyRealTime: string | null;
  prepare(run: { snapshotEvery: number; findsRaces: boolean }): PreparedRun;
}

/** @param scratch an empty folder that stays during the runs @throws CommandError or EnvironmentError */
export async function buildSolution(
  given: string,
  { snapshotIntervals, isRealTime }: MaelstromOptions,
  scratch: string,
  io: CommandIo,
): Promise<BuiltSolution> {
  const { folder, tester, plain, withRaceDetector, simulated } = await build(given, scratch, io);
  const unsupported = "simulated time supports only the usual parts of the package sync";
  let runs = 0;
  const solution: BuiltSolution = {
    findsRaces: withRaceDetector !== null,
    whyRealTime: simulated === null ? unsupported : null,
    campaign: {
      // Idle threads of many servers would spin on the same few cores.
      env: { GOMAXPROCS: "1", ...io.env, GORACE: RACE_OPTIONS },
      prepare: () => {
        const run = runs++;
        const period = solution.whyRealTime === null ? RACE_PERIOD.simulated : RACE_PERIOD.real;
        const snapshotEvery = snapshotIntervals[run % snapshotIntervals.length] ?? 0;
        return solution.prepare({ snapshotEvery, findsRaces: run % period === 0 });
      },
    },
    prepare: ({ snapshotEvery, findsRaces }) => {
      const usual = (solution.whyRealTime === null && simulated) || plain;
      const program = (findsRaces && withRaceDetector) || usual;
      return {
        command: quoted(program),
        ...(program === simulated && { simulation: new SimulatedTime() }),
        service: (tools) => new LabService(tools, tester, snapshotEvery),
        amend: (checked) => {
          const run = { ...withGoReports(checked, folder), snapshotEvery };
          const doubt = run.isSimulated ? findDoubtAboutSimulation(run) : null;
          solution.whyRealTime ??= doubt;
          // Messages that break a rule do so with any clock.
          return doubt === null || run.messages.rule !== null ? run : null;
        },
      };
    },
  };
  if (isRealTime) solution.whyRealTime = "--real-time is given";
  return solution;
}

async function build(given: string, scratch: string, io: CommandIo) {
  try {
    const solution = findSolution(given);
    io.stderr(`Building the Raft in ${solution.folder}. No file there changes.\n`);
    return { ...solution, ...(await buildHost(solution.folder, scratch, io.env)) };
  } catch (error) {
    throw error instanceof SolutionError ? badInput(error.message) : error;
  }
}

/** Why simulated time may have spoilt a run of a correct Raft; null if it has not. */
function findDoubtAboutSimulation({
  hasStalled,
  nodeFault,
  progress,
  served,
}: CheckedRun): string | null {
  // Go ends a program in which nothing can wake up.
  const isAsleep = nodeFault?.stderr.includes("all goroutines are asleep");
  if (hasStalled || isAsleep || nodeFault?.kind === "NeverFloods")
    return "simulated time stood still. A goroutine may loop without a sleep, or wait on a global channel";
  // Some Rafts look into a Mutex by reflection, and those of locks.go have other fields.
  if (/^(panic|fatal error): .*(synctest|bubble|reflect)/m.test(nodeFault?.stderr ?? ""))
    return "the Raft does something that simulated time does not support";
  const hasNotBegun =
    served === 0 &&
    (progress.verdict === "violated" ||
      ["protocol", "endsAtStart"].includes(nodeFault?.kind ?? ""));
  return hasNotBegun ? "the Raft served no command in simulated time" : null;
}
