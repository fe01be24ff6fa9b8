/** Shared by the commands that take `--format` and `--report FORMAT=FILE`. */
import { closeSync, openSync, writeFileSync } from "node:fs";
import { dirname, resolve } from "node:path";
import { makeFolder } from "../support/folders.ts";
import { withoutMarks } from "../support/keep-whole.ts";
import { chooseColumns, layOut } from "../support/layout.ts";
import { withoutRunnerCommands } from "../support/runner-commands.ts";
import { badInput, type CommandError, type CommandIo } from "./command.ts";
import { withoutLayout } from "./io.ts";
import { oneOf } from "./options.ts";
import { cannotWrite } from "./out-folder.ts";

/** One more report, into a file. */
export interface FileReport<Format extends string> {
  readonly format: Format;
  readonly file: string;
}

/** Where a report goes, piece by piece. */
export type Write = (text: string) => void;

/** The format of standard output, and the reports into files. @throws CommandError */
export function reportOptions<Format extends string>(
  values: { json: boolean; format?: string | undefined; report?: readonly string[] | undefined },
  formats: readonly Format[],
) {
  const { json, format = json ? "json" : "text", report = [] } = values;
  if (json && format !== "json")
    throw badInput(`use either --json or --format ${format}, not both.`);
  const named = new Set<string>();
  const fileReports = report.map((text): FileReport<Format> => {
    const [, name = "", file = ""] = /^([a-z]+)=(.+)$/.exec(text) ?? [];
    if (file === "")
      throw badInput(`--report ${text} is not FORMAT=FILE, as in --report junit=results.xml.`);
    if (file === "-" && named.has(resolve(file)))
      throw badInput(`--report ${text}: standard output takes only one report. Name a file.`);
    if (named.has(resolve(file)))
      throw badInput(`--report names ${file} twice: name another file.`);
    named.add(resolve(file));
    return { format: oneOf("--report", name, formats), file };
  });
  return { format: oneOf("--format", format, formats), fileReports };
}

/** What a shell offers for `--format` and `--report`. */
export function reportChoices(formats: readonly string[]) {
  return { format: formats, report: formats.map((format) => `${format}=`) };
}

/** Standard output for a report. Only the format `github` may give commands to a CI runner. */
export function printerOf(format: string, io: CommandIo): Write {
  if (format === "github") return io.verbatim ?? io.stdout;
  return format === "text" ? io.stdout : withoutLayout(io).stdout;
}

/** The files that a command writes besides its output. If one fails, the others are still written. */
export class ReportFiles {
  /** The first failure to write. The command must not exit with 0 after it. */
  error: CommandError | null = null;
  readonly #command: string;
  readonly #io: CommandIo;
  readonly #descriptors: number[] = [];

  constructor(command: string, io: CommandIo) {
    this.#command = command;
    this.#io = io;
  }

  /** Creates the file now, so that a wrong path fails before the work. @throws CommandError */
  open({ file, format }: FileReport<string>, option = `--report ${format}`): Write {
    let descriptor: number;
    try {
      makeFolder(dirname(file));
      descriptor = openSync(file, "w");
    } catch (error) {
      throw cannotWrite(`${file} of ${option}`, error, "name another file");
    }
    this.#descriptors.push(descriptor);
    let hasFailed = false;
    const columns = chooseColumns(this.#io.env.LOCKSTEP_COLUMNS, undefined);
    return (piece) => {
      if (hasFailed) return;
      const text = format === "text" ? layOut(piece, columns) : withoutMarks(piece);
      try {
        // A later step of a job may print the file.
        writeFileSync(descriptor, format === "github" ? text : withoutRunnerCommands(text));
      } catch (error) {
        hasFailed = true;
        this.fail(file, error);
      }
    };
  }

  /** Reports that something cannot be written. */
  fail(what: string, cause: unknown): void {
    const error = cannotWrite(what, cause, "name another file");
    this.#io.stderr(`lockstep ${this.#command}: ${error.message}\n`);
    this.error ??= error;
  }

  close(): void {
    for (const descriptor of this.#descriptors.splice(0)) closeSync(descriptor);
  }

  [Symbol.dispose](): void {
    this.close();
  }
}
