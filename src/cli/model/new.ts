/** `lockstep model --new NAME`: writes a module and its configuration to start from. */

import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { makeFolder } from "../../support/folders.ts";
import { keepWhole } from "../../support/keep-whole.ts";
import { modelsFolder } from "../../tla/model-check/manifest.ts";
import { badInput, type CommandIo, EXIT, type ExitCode } from "../command.ts";
import { cannotWrite } from "../out-folder.ts";

/** The new model copies these bounds. They are small, but expose a missing election rule. */
const TEMPLATE = "MCForgetVoteIsFree.cfg";
const OVERRIDE_LINE = /^ *VoteIsFree <- .*$/m;

/** @throws CommandError if a file already exists, or cannot be written */
export function createModel(path: string, io: CommandIo): ExitCode {
  const name = basename(path);
  if (!/^[A-Za-z]\w*$/.test(name)) {
    throw badInput(
      `--new ${path}: a module's name has letters, digits and _ only, such as MyModel.`,
    );
  }
  const files = { [`${path}.tla`]: moduleText(name), [`${path}.cfg`]: configurationText() };
  const existing = Object.keys(files).find((file) => existsSync(file));
  if (existing !== undefined) throw badInput(`${existing} already exists: choose another name.`);
  for (const [file, text] of Object.entries(files)) {
    try {
      makeFolder(dirname(file));
      writeFileSync(file, text, { flag: "wx" });
    } catch (error) {
      throw cannotWrite(file, error, "choose another place");
    }
  }
  io.stdout(
    `${path}.tla and ${path}.cfg: Raft with one term and no entries. Check it:\n` +
      `  ${keepWhole(`lockstep model ${path}.cfg`)}\n` +
      `It tests only elections. To test any changed rule, see ${keepWhole("lockstep model First")} (docs/models.md).\n`,
  );
  return EXIT.holds;
}

function moduleText(name: string): string {
  const rule = "-".repeat(Math.max(4, Math.floor((69 - name.length) / 2)));
  return `${rule} MODULE ${name} ${rule}
EXTENDS MCRestricted

\\* A rule of Raft.tla as you would have it. ${name}.cfg says whether it is used.
MyVoteIsFree(s, m, vote) == TRUE

\\* An invariant of your own: name it in ${name}.cfg, under INVARIANTS.
AtMostOneCandidate == Cardinality({s \\in Server : role[s] = Candidate}) <= 1

=============================================================================
`;
}

function configurationText(): string {
  const template = readFileSync(join(modelsFolder(), TEMPLATE), "utf8");
  return template.replace(
    OVERRIDE_LINE,
    "  \\* Without the first two characters of the next line, a server votes for whoever asks:\n" +
      "  \\* VoteIsFree <- MyVoteIsFree",
  );
}
