/** The command line of `lockstep check`. */

import { resolve } from "node:path";
import { keepWhole } from "../../support/keep-whole.ts";
import { badInput } from "../command.ts";
import { parseWords } from "../option-table.ts";
import {
  ENGINES,
  given,
  integerOption,
  oneOf,
  requireNonEmpty,
  requireNonEmptyPaths,
} from "../options.ts";
import { type FileReport, reportOptions } from "../report-files.ts";
import { isStandardInput } from "../standard-input.ts";
import { allowOption } from "./allow.ts";
import { readExpectations } from "./expect.ts";
import { MAPPING_OPTIONS, parseMappingOptions, parseReadOption } from "./mapping.ts";

export const FORMATS = [
  "text",
  "json",
  "junit",
  "github",
  "markdown",
  "sarif",
  "html",
  "shiviz",
  "itf",
] as const;
export type Format = (typeof FORMATS)[number];

/** Other projects' trace formats that are read directly. */
const SOURCES = ["etcd-raft"] as const;

export const CHECK_OPTIONS = {
  "engine compiled|tlc|both": `the spec compiled to JavaScript (the default); TLC, the TLA+ model
    checker, which needs Java and is much slower; or both, which must agree`,
  "from etcd-raft": "read the traces that etcd-io/raft writes when it is built with_tla",
  "late-start": `the cluster may have run before the first line of a wire trace or a handler trace. A
    pass names the start that it assumes`,
  strict: "fail also where a handler trace differs safely from the paper",
  "allow NAME...": `accept an assumption, a cause of UNCERTIFIED, or a rule that a wire trace or a
    handler trace breaks. The check counts that rule, and goes on. Harm, such as two leaders, still fails`,
  "mapping FILE": `what the names in your traces mean. A name that is neither in FILE nor a known
    spelling is an error`,
  "write-mapping FILE": `guess which of your names mean Raft's term, prevLogIndex and so on, and
    save the guesses to a new FILE, for --mapping. It tries FILE on the traces. If --mapping names
    the same file, add what it lacks`,
  "read FIELD=PATH...": `say what one of your names means, as a line of --mapping does:
    term=epoch for a field, or sync=AppendEntriesRequest for a type of message`,
  "canonical FILE": "write the traces to FILE as they were understood, in the format's own names",
  "expect FILE": `accept the failures that FILE lists, each as: PATTERN RULE # REASON. It changes the
    exit code, and never a verdict. See docs/ci.md`,
  "certificate FILE": `write the certificate of each certified trace to FILE. A step trace is its
    own certificate`,
  verbose: `also show every trace, failure and note, every kind of unread value, the names that were
    read as the format's own, and the table of actions`,
  "workers N": "number of threads of the compiled engine (one a core, and fewer for small input)",
  "format FORMAT": `the report on standard output: text (the default), json (its schema is
    spec/report.schema.json), junit, github (annotations for GitHub Actions), markdown, sarif, html,
    shiviz (a log for ShiViz, which draws it), itf (the states of one trace, for viewers of TLA+
    behaviors)`,
  json: "the same as --format json",
  "report FORMAT=FILE...": "write another report to a file",
  open: `show the divergence in the browser: in the HTML report. If only one trace diverges and it
    is a step trace, it opens in the explorer`,
  minimise: `shrink each failing trace to the few events that still fail in the same way, and
    write those to a file`,
  "out DIR": "the folder for --minimise (check-minimal)",
  "resume FILE": `remember the results in FILE; the next check continues there, and skips files that
    have not changed`,
  coverage: `also count how often each rule applied: its condition was true, or its value made a
    difference`,
  "require-coverage": `fail unless the traces test the whole spec: each action must occur, and
    each rule's condition must be both true and false somewhere`,
  lint: "check only the form of the traces and likely mistakes of the logger; compare no step",
};

export type CheckArguments = Readonly<ReturnType<typeof parseCheckArguments>>;

/** @throws CommandError for invalid options */
export function parseCheckArguments(args: readonly string[]) {
  const { values, positionals } = parseWords(args, CHECK_OPTIONS);
  requireNonEmptyPaths(positionals);
  if (positionals.length === 0) {
    throw badInput(
      `name a trace or a folder of traces: ${keepWhole("lockstep check PATH")}... (${keepWhole("lockstep fuzz --out DIR")} writes some).`,
    );
  }
  if (values.out !== undefined && !values.minimise) {
    throw badInput(
      "--out names the folder of --minimise: add --minimise, or name a report's file with --report FORMAT=FILE.",
    );
  }
  requireNonEmpty("--out", values.out);
  requireNonEmpty("--resume", values.resume);
  requireNonEmpty("--certificate", values.certificate);
  const from = values.from === undefined ? null : oneOf("--from", values.from, SOURCES);
  const { format, fileReports } = reportOptions(values, FORMATS);
  const [unsupported] = given(values, ["lint", "resume", "late-start", ...MAPPING_OPTIONS]);
  if (from !== null && unsupported !== undefined) {
    throw badInput(
      `--${unsupported} reads only Lockstep's own formats, but --from names another one: leave one out.`,
    );
  }
  const read = parseReadOption(values.read);
  if (values.lint) requireCompatibleWithLint(format, values);
  if (values.resume !== undefined) requireCompatibleWithResume(format, fileReports);
  if (values.certificate !== undefined)
    requireCompatibleWithCertificate(values.certificate, values.resume, fileReports);
  return {
    paths: positionals.map(resolveDash),
    engine: oneOf("--engine", values.engine ?? "compiled", ENGINES),
    strict: values.strict,
    lateStart: values["late-start"],
    allow: allowOption(values.allow),
    read,
    ...parseMappingOptions(values, fileReports),
    /** The other project whose format the traces have. Null for Lockstep's. */
    from,
    /** How many threads check files at once. By default, their size decides. */
    workers: integerOption("--workers", values.workers, 1, 999),
    /** The format of the report on standard output. */
    format,
    isJson: values.json,
    fileReports,
    lint: values.lint,
    countRules: values.coverage || values["require-coverage"],
    requireCoverage: values["require-coverage"],
    expectations: readExpectations(values.expect, [
      ...fileReports.map(({ file }) => file),
      values.certificate,
      values.canonical,
      values.resume,
    ]),
    /** The file for the certificates, or null. */
    certificateFile: values.certificate ?? null,
    isVerbose: values.verbose,
    /** The folder for the minimal trace of each divergence. Null without `--minimise`. */
    minimiseInto: values.minimise ? (values.out ?? "check-minimal") : null,
    open: values.open,
    /** The journal of `--resume`, or null. */
    journal: values.resume ?? null,
  };
}

/** --lint checks no step, so there is nothing to minimise, to open or to count. */
function requireCompatibleWithLint(
  format: Format,
  values: Readonly<Record<string, unknown>>,
): void {
  if (format !== "text" && format !== "json") {
    throw badInput("--lint reports as --format text or json.");
  }
  const others = [
    "minimise",
    "open",
    "resume",
    "report",
    "require-coverage",
    "expect",
    "certificate",
    "coverage",
    "strict",
    "late-start",
    "allow",
    "read",
    ...MAPPING_OPTIONS,
  ];
  const [other] = given(values, others);
  if (other === undefined) return;
  throw badInput(`--lint checks no step, and --${other} needs it: leave one out.`);
}

function requireCompatibleWithCertificate(
  file: string,
  journal: string | undefined,
  fileReports: readonly FileReport<Format>[],
): void {
  if (journal !== undefined)
    throw badInput("--resume keeps no certificates, and --certificate needs them: leave one out.");
  if (fileReports.some((report) => resolve(report.file) === resolve(file)))
    throw badInput(`--certificate and --report both name ${file}: name another file.`);
}

/** The journal does not keep the events, which these reports consist of. */
function requireCompatibleWithResume(
  format: Format,
  fileReports: readonly FileReport<Format>[],
): void {
  for (const each of [format, ...fileReports.map((report) => report.format)]) {
    if (each !== "shiviz" && each !== "itf") continue;
    throw badInput(
      `--resume does not keep the events, which a report in the ${each} format needs: leave one out.`,
    );
  }
}

/** `-` is standard input. On Windows, the command copies it later. */
function resolveDash(path: string): string {
  return isStandardInput(path) && process.platform !== "win32" ? "/dev/stdin" : path;
}
