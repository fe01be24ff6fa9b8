/** `lockstep lab new`: writes a skeleton. */

import { existsSync } from "node:fs";
import { join } from "node:path";
import { keepWhole } from "../../support/keep-whole.ts";
import { LANGUAGES, type Language } from "../../teach/lab/languages.ts";
import { badInput, type CommandIo, EXIT, type ExitCode } from "../command.ts";
import { jsonText } from "../io.ts";
import { JSON_OPTION, parseWords } from "../option-table.ts";
import { oneOf } from "../options.ts";
import { outFolder, writeOut } from "../out-folder.ts";
import { LOCKSTEP, quoted } from "../quoted.ts";
import { HINTS_OPTION } from "./arguments.ts";
import { SETTINGS_FILE, settingsText } from "./settings.ts";
import { readSkeleton } from "./skeleton.ts";

/** Writes the folder that the arguments name. It overwrites no file. */
export function writeSkeleton(args: readonly string[], io: CommandIo): ExitCode {
  const { values, positionals } = parseWords(args, { ...HINTS_OPTION, ...JSON_OPTION });
  const [name = "", folder, ...others] = positionals;
  if (!folder || others.length > 0)
    throw badInput(`Name a language and a folder: ${keepWhole("lockstep lab new python my-raft")}`);
  const language = oneOf("The language", name.toLowerCase(), ["typescript", "python", "go"]);
  const texts = new Map(readSkeleton(language)).set(
    SETTINGS_FILE,
    settingsText(!values["no-hints"]),
  );
  const files = [...texts.keys()];
  const taken = files.find((file) => existsSync(join(folder, file)));
  if (taken !== undefined)
    throw badInput(`${join(folder, taken)} exists already. Name a new folder.`);
  outFolder(folder, "The folder");
  for (const [file, text] of texts) writeOut(join(folder, file), text, "name another folder");
  const commands = [
    ...setUpCommands(LANGUAGES[language], folder),
    keepWhole(`${LOCKSTEP} lab test ${quoted(folder)}`),
  ].map((each) => `  ${each}\n`);
  io.stdout(
    values.json
      ? jsonText({ folder, files })
      : `Write your Raft in ${join(folder, LANGUAGES[language].file)}. The tests say what to write first:\n${commands.join("")}`,
  );
  return EXIT.holds;
}

/** What a new folder needs once, before its first test. */
export function setUpCommands({ setUp }: Language, folder: string): readonly string[] {
  return setUp.map((each) => keepWhole(`${each} --prefix ${quoted(folder)}`));
}
