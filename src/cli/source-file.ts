/** Shared by the commands that print a source file in the user's language. */
import { readPackageFile } from "../support/environment.ts";
import { suggestion } from "../support/suggest.ts";
import { badInput, type Command, EXIT } from "./command.ts";
import { jsonText } from "./io.ts";
import { JSON_OPTION, parseWords } from "./option-table.ts";
import { LOCKSTEP } from "./quoted.ts";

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
    const { values, positionals } = parseWords(args, JSON_OPTION);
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
    io.stdout(values.json ? jsonText({ language, file, text }) : text);
    return EXIT.holds;
  };
}

/** Moves the types of a JavaScript file out of its comments. */
function asTypeScript(source: string): string {
  return source
    .replace(/\/\*\* @type \{(.+?)\} \*\/\s+(#?\w+)/g, "$2: $1")
    .replace(/\/\*\* @typedef \{(.+)\} (\w+) \*\//g, "type $2 = $1;");
}
