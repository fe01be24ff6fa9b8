/** One row for each trace of a run. The reports and the exit code are made from the rows. */
import { counted } from "../../../src/support/counted.ts";
import type { MalformedTrace } from "../../read/files/traces.ts";
import type { Assumption } from "../../verdict/assumptions.ts";
import { ACCEPTABLE_CAUSES } from "../../verdict/contract.ts";
import { withCause } from "../../verdict/questions.ts";
import type { Explanation, RowCause } from "../explain/explain.ts";
import type { CertifiedLines, UncertifiedTrace } from "./certification.ts";

/** The verdict of one trace. */
export interface TraceRow {
  /** Its first file. The second trace of a file adds `#2`, and one of several groups `@GROUP`. */
  readonly name: string;
  /** The execution that its header names. */
  readonly execution?: string;
  /** Its files, if it has several. */
  readonly files?: readonly string[];
  readonly verdict: "PASSED" | "UNCERTIFIED" | "FAILED" | "NO VERDICT" | "NOTHING TO CHECK";
  /** The report explains the first one. The others may be its consequences. */
  readonly causes: readonly RowCause[];
  /** What its certificate assumes. Left out if it needs nothing. */
  readonly assumptions?: readonly Assumption[];
  /** The assumptions and causes that `--allow` or its header accepts. Left out if there are none. */
  readonly allow?: readonly string[];
  /** Only if a name may accept it without a certificate: how many of its first lines have one. */
  readonly certifiedLines?: CertifiedLines;
  /** Whether the run can have exit code 0 with this row. */
  readonly accepted: boolean;
  /** The reasons of the expectations, if they expect all its causes. */
  readonly expected?: string;
  /** The line for `--expect` that would accept it. */
  readonly entry?: string;
}

/** A line of `--expect`. */
export interface Expectation {
  readonly line: number;
  readonly pattern: string;
  /** Names of causes, or `FAILED` for any rule. */
  readonly expects: readonly string[];
  readonly reason: string;
  /** How many traces have a cause that it expects. */
  readonly matches: number;
}

export type RowName = Pick<TraceRow, "name" | "execution" | "files">;

/** What the check of one trace has found. */
interface Findings {
  readonly divergence?: Explanation | null;
  readonly questions?: readonly MalformedTrace[] | undefined;
  readonly uncertified?: readonly UncertifiedTrace[] | undefined;
  readonly isCertified?: boolean;
  readonly assumptions?: readonly Assumption[] | undefined;
  readonly certifiedLines?: CertifiedLines | undefined;
  readonly allow?: readonly string[] | undefined;
}

/** `concludeRun` decides later whether a name accepts a row that is not proved. */
export function createRow(name: RowName, findings: Findings): TraceRow {
  const { divergence, questions = [], uncertified = [], assumptions, certifiedLines } = findings;
  const causes = [
    ...(divergence ? listBroken(divergence) : []),
    ...questions.map(toCause),
    ...uncertified.map(({ file, line, reason, kind, cause, assumption, setting, knownFault }) => ({
      name: "UNCERTIFIED",
      cause: assumption ?? cause,
      ...(knownFault && { fits: knownFault }),
      ...(kind && { kind }),
      ...(setting && { setting }),
      file,
      line,
      text: reason,
    })),
  ];
  const verdict = nameVerdict(findings);
  const allow = findings.allow?.filter((it) => ACCEPTABLE_CAUSES.includes(it)) ?? [];
  return {
    ...name,
    verdict,
    causes,
    ...(assumptions && { assumptions }),
    ...(allow.length > 0 && { allow }),
    ...(certifiedLines && { certifiedLines }),
    accepted: verdict === "PASSED",
  };
}

/** The rows of paths that cannot be read. */
export function createPathRows(faults: readonly MalformedTrace[]): readonly TraceRow[] {
  return faults.map((fault) => createRow({ name: fault.file }, { questions: [fault] }));
}

function nameVerdict({ divergence, questions, isCertified }: Findings): TraceRow["verdict"] {
  if (divergence) return "FAILED";
  if (questions?.length)
    return questions.every((it) => it.isQuiet) ? "NOTHING TO CHECK" : "NO VERDICT";
  return isCertified ? "PASSED" : "UNCERTIFIED";
}

function toCause(question: MalformedTrace): RowCause {
  const { cause, kind, file, line, field, problem, message, rulesAtStake } = withCause(question);
  if (problem === undefined) return { name: "ERROR", file, line, text: message };
  const text = field === "" ? problem : `${field}: ${problem}`;
  return {
    name: "NO_VERDICT",
    ...(cause && { cause }),
    ...(kind && { kind }),
    ...(rulesAtStake && { rulesAtStake }),
    file,
    line,
    text,
  };
}

/** The causes of a failure. */
export function listBroken(divergence: Explanation): readonly RowCause[] {
  const { file, line, did, harm, further = [], rulesAtStake, setting, needsMapping } = divergence;
  const advice = { ...(setting && { setting }), ...(needsMapping && { needsMapping }) };
  const fits = divergence.knownFault ?? divergence.safeDesign?.name;
  const causes = [
    {
      name: nameRule(divergence),
      ...(fits && { fits }),
      ...advice,
      file,
      line,
      text: did,
    },
    ...further,
  ].map((it) => (rulesAtStake && it.name !== harm?.rule ? { ...it, rulesAtStake } : it));
  if (!harm || harm.isConsequence || causes.some((it) => it.name === harm.rule && !it.fits))
    return causes;
  return [...causes, { name: harm.rule, file: harm.file, line: harm.line, text: harm.text }];
}

/** One word, which is the same in all formats. */
export function nameRule({ kind, because, property }: Explanation): string {
  if (kind === "notSent") return "WasSent";
  return [because[0]?.name, property].find((it) => it && /^\w+$/.test(it)) ?? kind;
}

/** What follows the place of an example. It cannot follow its text, which may end in a command. */
export function countOthers(others: number): string {
  return others === 0 ? "" : ` (and ${counted(others, "more trace")})`;
}

/** The names that an entry would give these causes, each once. */
export function nameCauses(causes: readonly RowCause[]): readonly string[] {
  return [...new Set(causes.map(({ name, fits, cause }) => fits ?? cause ?? name))];
}
