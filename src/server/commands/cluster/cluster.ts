/** `lockstep cluster`: runs real processes on this machine under faults, and checks the run. */

import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { checkPaths, readWords } from "../../../../trace-check/index.ts";
import { engineNamed } from "../../../cli/check/engine.ts";
import type { Command } from "../../../cli/command.ts";
import type { Help } from "../../../cli/help.ts";
import { outFolder } from "../../../cli/out-folder.ts";
import { counted } from "../../../cli/progress.ts";
import { interruption } from "../../../cli/signals.ts";
import { keepWhole } from "../../../support/keep-whole.ts";
import { type ClusterProgress, runCluster } from "../../cluster/run-cluster.ts";
import { parseClusterArguments, RUN_OPTIONS } from "./arguments.ts";
import { type CheckedRun, documentOf, exitCodeOf, summaryText } from "./summary.ts";

const HELP: Help = {
  summary: [
    `Runs a cluster on this machine, each server a process with its own folder, and clients that use it.
With --chaos it adds faults: kill -9, power loss (data that was not fsynced is gone), SIGSTOP,
partitions (also one-way), delays, cut connections, full and failing disks. Meanwhile it adds,
removes, replaces and moves servers. At the end it checks every step of every server against the
spec, the clients' view for linearizability, and the disks for all that was acknowledged. Ctrl-C or
SIGTERM ends the run early, and what was recorded is checked. A later one ends it unchecked, unless
that check is running.`,
  ],
  usages: ["lockstep cluster [OPTIONS]"],
  sections: [{ table: RUN_OPTIONS }],
  examples: [
    "lockstep cluster --seconds 5",
    "lockstep cluster --servers 5 --seconds 60 --chaos",
    "lockstep cluster --chaos --seed 42 --out run && lockstep check run",
  ],
  exitCodes: `0 everything holds; 1 a step diverges from the spec, the history is not linearizable,
acknowledged data was lost, or the cluster did not serve; 2 bad usage; 3 the machine lacks
something, or a history is too large to check for linearizability (--json: "verdict": "undecided";
fewer --clients help).`,
};

const INTERRUPTED =
  "interrupted: what was recorded is checked; a second signal ends the run at once";

export const clusterCommand: Command = {
  name: "cluster",
  help: HELP,
  options: RUN_OPTIONS,
  run: async (args, io) => {
    const begin = performance.now();
    const options = parseClusterArguments(args);
    const { folder, engine, json } = options;
    outFolder(folder);
    const report = (line: string) => io.stderr(`${line}\n`);
    const { servers, seconds, seed } = options;
    report(
      `running ${counted(servers, "server")} for ${seconds} s, seed ${seed}; everything is written to ${folder}`,
    );
    const checkCommand = keepWhole(`lockstep check ${folder}`);
    const announceFolder = (): void =>
      report(
        `the run was not finished; ${folder} has what was recorded, and ${checkCommand} checks its steps`,
      );
    process.once("exit", announceFolder);
    const interrupted = interruption(() => report(INTERRUPTED));
    const result = await runCluster({
      ...options,
      onProgress: (progress) => report(progressLine(progress, options.seconds)),
      signal: interrupted.signal,
    });
    interrupted.end();
    report("checking every step");
    const check = await checkPaths([join(folder, "traces")], {
      engine: engineNamed(engine, 1, io),
      words: readWords(),
    });
    const run: CheckedRun = { options, result, check, seconds: (performance.now() - begin) / 1000 };
    process.removeListener("exit", announceFolder);
    writeFileSync(join(folder, "result.json"), documentOf(run));
    io.stdout(json ? documentOf(run) : summaryText(run, io));
    return exitCodeOf(run);
  },
};

function progressLine({ seconds, answered, faults, up }: ClusterProgress, of: number): string {
  const parts = [
    counted(answered, "operation"),
    counted(faults, "fault"),
    `${counted(up, "server")} up`,
  ];
  return `${seconds.toFixed(0).padStart(4)} s of ${of}: ${parts.join(", ")}`;
}
