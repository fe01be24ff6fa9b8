/** Shared by the commands that print a source file in the user's language. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { readPackageFile } from "../support/environment.ts";
import { statsOf } from "../support/folders.ts";
import { suggestion } from "../support/suggest.ts";
import { badInput, type Command, EXIT } from "./command.ts";
import { jsonText, withoutLayout } from "./io.ts";
import { JSON_OPTION, parseWords } from "./option-table.ts";
import { requireNonEmpty } from "./options.ts";
import { writeOut } from "./out-folder.ts";
import { LOCKSTEP } from "./quoted.ts";

/** Windows PowerShell writes UTF-16 after `>`, which compilers do not read. */
export const SOURCE_OPTIONS = {
  "out FILE": "write it to this new file, or into this folder; - is standard output",
  ...JSON_OPTION,
};

/** One file for each language. */
export interface SourceFiles {
  /** The folder of the package that holds them. */
  readonly folder: string;
  /** By language. The file for TypeScript is made from the `.mjs` file of the same name. */
  readonly files: Readonly<Record<string, string>>;
  /** What to do for a language that has no file. */
  readonly otherwise: string;
}

/** The `run` of a command that takes a language, and prints its file. */
export function printSourceFile({ folder, files, otherwise }: SourceFiles): Command["run"] {
  return async (args, io) => {
    const { values, positionals } = parseWords(args, SOURCE_OPTIONS);
    const [language = "", ...others] = positionals;
    const languages = Object.keys(files);
    const name = language.toLowerCase();
    const file = languages.includes(name) ? files[name] : undefined;
    if (file === undefined || others.length > 0) {
      throw badInput(
        `Name one language${suggestion(language, languages)}: ${languages.join(", ")}. ${otherwise}`,
      );
    }
    // The TypeScript version is not stored. It is made from the JavaScript file and its type
    // comments.
    const storedFile = file.replace(/\.ts$/, ".mjs");
    const source = readPackageFile(`${folder}/${storedFile}`).replaceAll(
      "npx lockstep",
      // A function, so that a `$` in the command is not read as a replacement pattern.
      () => LOCKSTEP,
    );
    const text =
      storedFile === file
        ? source
        : asTypeScript(source).replace(`node ${storedFile}`, `npx tsx ${file}`);
    const { out = "-" } = values;
    const saved = out === "-" ? undefined : saveSource(out, file, text);
    if (saved !== undefined) io.stderr(`Wrote ${saved}.\n`);
    if (values.json) io.stdout(jsonText({ language, file: saved ?? file, text }));
    else if (out === "-") withoutLayout(io).stdout(text);
    return EXIT.holds;
  };
}

/** Returns the path. It replaces no other text, because users edit their copy. */
function saveSource(out: string, name: string, text: string): string {
  requireNonEmpty("--out", out);
  const file = /[/\\]$/.test(out) || statsOf(out)?.isDirectory() ? join(out, name) : out;
  if (statsOf(file)?.isFile() && readFileSync(file, "utf8") !== text)
    throw badInput(`${file} exists, and differs. Remove it, or give --out another file.`);
  writeOut(file, text, "give --out another file");
  return file;
}

function asObjectType(_: string, name: string, properties: string): string {
  const fields = properties.replace(
    / \* @property \{(.+?)\} (\[?)(\w+)\]?(.*)/g,
    (_, type, isOptional, field, text) =>
      `${text && `  /**${text} */\n`}  ${field}${isOptional && "?"}: ${type};`,
  );
  return ` */\ntype ${name} = {\n${fields}};`;
}

/** Moves the types of a JavaScript file out of its comments. */
function asTypeScript(source: string): string {
  return source
    .replace(/\/\*\* @type \{(.+?)\} \*\/\s+(#?\w+)/g, "$2: $1")
    .replace(/\/\*\* @typedef \{(.+)\} (\w+) \*\//g, "type $2 = $1;")
    .replace(/ \* @typedef \{object\} (\w+)\n((?: \* @property .*\n)+) \*\//g, asObjectType)
    .replace(/ +\* @template (\w+)\n( +\*\/\n +(?:async )?\w+)/g, "$2<$1>")
    .replace(/^(import .* from "\.\/.+)\.mjs";$/gm, '$1.js";');
}
