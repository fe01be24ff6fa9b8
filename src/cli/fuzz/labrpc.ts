/** `lockstep fuzz --labrpc`: builds a solution of MIT's lab, which then runs like Maelstrom's nodes. */
import { buildHost } from "../../fuzz/labrpc/build.ts";
import { RACE_OPTIONS, withGoReports } from "../../fuzz/labrpc/go-reports.ts";
import { LabService } from "../../fuzz/labrpc/lab-service.ts";
import { findSolution, SolutionError } from "../../fuzz/labrpc/solution.ts";
import type { CampaignOptions } from "../../fuzz/maelstrom/campaign.ts";
import { badInput, type CommandIo } from "../command.ts";
import { quoted } from "../quoted.ts";

/** One of so many runs has the race detector. It costs several times the CPU. */
const RACE_PERIOD = 8;

/** What a campaign needs to run a solution. */
export interface BuiltSolution {
  readonly campaign: Pick<CampaignOptions, "env" | "prepare" | "amend">;
  readonly findsRaces: boolean;
}

/** @param scratch an empty folder that stays during the runs @throws CommandError or EnvironmentError */
export async function buildSolution(
  given: string,
  scratch: string,
  io: CommandIo,
): Promise<BuiltSolution> {
  try {
    const { folder, tester } = findSolution(given);
    io.stderr(`Building the Raft in ${folder}. No file there changes.\n`);
    const { plain, withRaceDetector } = await buildHost(folder, scratch, io.env);
    let runs = 0;
    const campaign: BuiltSolution["campaign"] = {
      // Idle threads of many servers would spin on the same few cores.
      env: { GOMAXPROCS: "1", ...io.env, GORACE: RACE_OPTIONS },
      prepare: () => {
        const run = runs++;
        return {
          command: quoted((run % RACE_PERIOD === 0 && withRaceDetector) || plain),
          service: (tools) => new LabService(tools, tester, run),
        };
      },
      amend: (run) => withGoReports(run, folder),
    };
    return { campaign, findsRaces: withRaceDetector !== null };
  } catch (error) {
    throw error instanceof SolutionError ? badInput(error.message) : error;
  }
}
