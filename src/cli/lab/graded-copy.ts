/** Lets `lab test` run the same files as `lab grade` does. */
import { existsSync } from "node:fs";
import { join } from "node:path";
import { withScratchFolder } from "../../support/scratch.ts";
import { badInput, type CommandIo } from "../command.ts";
import type { TestOptions } from "./arguments.ts";
import { linkPackages } from "./packages.ts";
import { writeWith } from "./skeleton.ts";
import { leftOutText, readLabFolder } from "./submissions.ts";

/**
 * Gives `use` the folder to run. That is the student's, unless grading would leave a part of it out.
 * A folder of an earlier edition keeps its verdicts, and gets only the warnings.
 */
export async function withGradedFiles<Result>(
  { folder, language, exec, edition }: TestOptions,
  io: CommandIo,
  use: (folder: string) => Promise<Result>,
): Promise<Result> {
  if (exec !== undefined) return await use(folder);
  const warn = (text: string) => io.stderr(`warning: ${text}\n`);
  const solution = readLabFolder(folder, language.file);
  if ("problem" in solution) {
    warn(`Grading gives this folder no points. ${solution.problem}`);
    return await use(folder);
  }
  const { internals, isOfEarlierRelease, files } = solution;
  if (internals !== null && edition >= 3) throw badInput(internals);
  if (internals !== null) warn(internals);
  const leftOut = leftOutText(solution);
  const needsPackages = solution.language === "typescript";
  // Without its packages, the folder itself must fail, so that the advice names it.
  const canCopy = edition >= 3 && (!needsPackages || existsSync(join(folder, "node_modules")));
  if (leftOut !== null) warn(`${leftOut}${canCopy ? " These tests leave the same out." : ""}`);
  if (!canCopy || (leftOut === null && !isOfEarlierRelease)) return await use(folder);
  return await withScratchFolder("lockstep-graded-", (copy) => {
    writeWith(copy, solution.language, files);
    if (needsPackages) linkPackages(copy, folder, io);
    return use(copy);
  });
}
