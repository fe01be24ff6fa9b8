/** Lets `lab test` run the same files as `lab grade` does. */
import { existsSync } from "node:fs";
import { join } from "node:path";
import { withScratchFolder } from "../../support/scratch.ts";
import { badInput, type CommandIo } from "../command.ts";
import type { TestOptions } from "./arguments.ts";
import { linkPackages } from "./packages.ts";
import { GETS_TODAYS_TESTS } from "./settings.ts";
import { writeWith } from "./skeleton.ts";
import { leftOutText, readLabFolder, readSubmission } from "./submissions.ts";

/** Gives `use` the folder to run. That is the student's, unless grading would leave a part of it out. */
export async function withGradedFiles<Result>(
  { folder, language, exec, namesEarlierEdition }: TestOptions,
  io: CommandIo,
  use: (folder: string) => Promise<Result>,
): Promise<Result> {
  const noteEdition = () => io.stderr(`note: The folder ${folder} ${GETS_TODAYS_TESTS}\n`);
  if (namesEarlierEdition) noteEdition();
  if (exec !== undefined) return await use(folder);
  const warn = (text: string) => io.stderr(`warning: ${text}\n`);
  const solution = readLabFolder(folder, language.file);
  // Grading also finds a second solution, in a subfolder or in another language.
  const graded = "problem" in solution ? solution : readSubmission(folder);
  if ("problem" in graded) warn(`Grading gives this folder no points. ${graded.problem}`);
  if ("problem" in solution) return await use(folder);
  const { internals, isOfEarlierRelease, files } = solution;
  // The oldest folders name no edition, but their skeleton shows it.
  if (isOfEarlierRelease && !namesEarlierEdition) noteEdition();
  if (internals !== null) throw badInput(internals);
  const leftOut = leftOutText(solution);
  const needsPackages = solution.language === "typescript";
  // Without its packages, the folder itself must fail, so that the advice names it.
  const canCopy = !needsPackages || existsSync(join(folder, "node_modules"));
  if (leftOut !== null) warn(`${leftOut}${canCopy ? " These tests leave the same out." : ""}`);
  // Only a file in UTF-16 is a string here. Grading converts it.
  const isConverted = files.values().some((content) => typeof content === "string");
  if (!canCopy || (leftOut === null && !isOfEarlierRelease && !isConverted))
    return await use(folder);
  return await withScratchFolder("lockstep-graded-", (copy) => {
    writeWith(copy, solution.language, files);
    if (needsPackages) linkPackages(copy, folder, io);
    return use(copy);
  });
}
