/** `lockstep recover`: lets a cluster continue without the servers that are lost for good. */

import { badInput, type Command, CommandError, EXIT } from "../../../cli/command.ts";
import { jsonText } from "../../../cli/io.ts";
import { JSON_OPTION, parseFlags } from "../../../cli/option-table.ts";
import { areMembers, recoverCluster } from "../../backup/recover.ts";
import { SettingError } from "../../settings/settings.ts";
import { FolderInUse } from "../../storage/folder-lock.ts";
import type { Recovery } from "../../storage/recover-folder.ts";
import { LogDamage } from "../../storage/storage.ts";
import { Unfinished } from "../../storage/unfinished.ts";

const OPTIONS = {
  "folder DIR": "the folder of a server that is left, and stopped",
  "members IDS": "who votes from now on, with commas: this server, and others that are left",
  yes: "do it; without this option, only print what would be lost",
  ...JSON_OPTION,
};

import type { Help } from "../../../cli/help.ts";
import { explainFolderError } from "../serve/folder-errors.ts";

const HELP: Help = {
  summary: [
    `Brings a cluster back when more than half of its voters are lost for good. Stop the servers that
are left, and run this command on the folder of each, with the same members. They continue with the
best of their logs. If a majority can come back, start it instead: then nothing is lost. For a
single lost server use lockstep client replace.`,
  ],
  usages: ["lockstep recover --folder DIR --members ID,... --yes"],
  sections: [{ table: OPTIONS }],
  details: [
    `Then start all members as before. They reject the servers that are gone. Terms grow by 1,000,000.
Add new servers with lockstep client add.`,
    "",
    `A folder that has lost the end of its log can be recovered too; the command reports it. With other
damage, leave that server out. If no folder is left, use lockstep restore.`,
  ],
  examples: [
    "lockstep recover --folder s1 --members s1",
    "lockstep recover --folder s1 --members s1,s4 --yes",
  ],
  exitCodes: `0 done; 2 bad usage, --yes is missing, or the folder is not a server's or is in
use; 3 the disk failed or is full. Then nothing was changed, unless the message says to run the
command again.`,
};

export const recoverCommand: Command = {
  name: "recover",
  help: HELP,
  options: OPTIONS,
  run: async (args, io) => {
    const { folder, members, yes, json } = parse(args);
    try {
      const recovery = await recoverCluster({ folder, members, dryRun: !yes });
      const { id, before, lastIndex, lastTerm, damage } = recovery;
      const document = {
        id,
        before,
        members,
        lastIndex,
        lastTerm,
        isDone: yes,
        ...(damage === null ? {} : { damage }),
      };
      if (!yes) {
        io.stderr(`${textOf(recovery)}\n`);
        throw badInput("nothing was changed: give --yes to do it.");
      }
      const when = members.length > 1 ? "when all folders are recovered, " : "";
      const text = `${textOf(recovery)}\ndone: ${when}start ${members.join(", ")}\n`;
      io.stdout(json ? jsonText(document) : text);
      return EXIT.holds;
    } catch (error) {
      if (error instanceof Unfinished) throw new CommandError(EXIT.environment, error.message);
      const isInput =
        error instanceof SettingError || error instanceof FolderInUse || error instanceof LogDamage;
      throw isInput ? badInput(error.message) : explainFolderError(error, folder);
    }
  },
};

function textOf({ id, before, members, lastIndex, lastTerm, damage }: Recovery): string {
  const gone = before.filter((voter) => !members.includes(voter));
  const others = members.filter((member) => member !== id);
  return [
    ...(damage === null
      ? []
      : [
          `This folder is damaged, and may have lost entries. ${damage}.`,
          "If a majority of undamaged servers can run, do not recover: replace this server, and nothing is lost.",
        ]),
    `${id} has entries up to ${lastIndex}; the last term is ${lastTerm}. The voters were ${before.join(", ")}.`,
    ...(others.length === 0
      ? [`Writes that ${id} lacks are lost, even if they were acknowledged.`]
      : [
          `Run this command for ${others.join(", ")} too. The best log wins: the larger last term, then the larger index.`,
          "Writes that this best log lacks are lost, even if they were acknowledged.",
        ]),
    "Writes that it has take effect, even if they were not acknowledged.",
    ...(gone.length === 0 ? [] : [`${gone.join(", ")} must never be started again.`]),
  ].join("\n");
}

function parse(args: readonly string[]) {
  const values = parseFlags(args, OPTIONS);
  const { folder, yes, json } = values;
  if (folder === undefined)
    throw badInput("--folder is missing: name that of a server that is left.");
  const members = (values.members ?? "").split(",");
  if (!areMembers(members)) {
    throw badInput(
      "--members ID,... is expected: who votes from now on, each once, such as s1,s4.",
    );
  }
  return { folder, members, yes, json };
}
