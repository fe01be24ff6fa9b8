/**
 * Runs the kernel alone, on traces and a file of certificates. No rule and no search takes part.
 */
import { errorText } from "../src/support/unknown.ts";
import type { Certificate } from "./kernel/certificate.ts";
import { type Execution, executionsOf, type Section, sectionsOf } from "./kernel/files.ts";
import type { Verdict } from "./kernel/verdict.ts";
import { verify } from "./kernel/verify.ts";
import { storedBytes } from "./read/files/bytes.ts";
import type { Source } from "./read/files/source.ts";
import { invalid, WHOLE_FILE } from "./read/files/traces.ts";
import { readCertificates } from "./search/certificate-file.ts";
import type { Engine } from "./search/steps/engine.ts";
import { KernelRun } from "./search/tlc/kernel-run.ts";

/** The kernel's verdict on one execution. */
export type Verified = Verdict & { readonly trace: string };

/**
 * A file of certificates may have this many characters for each of its traces, and this many more.
 */
const CHARACTERS_PER_CHARACTER = 20;
const EXTRA_CHARACTERS = 10_000_000;

/**
 * Gives each execution in the traces its verdict.
 *
 * @param tlc if given, it takes the steps too, and must have the values that the kernel compared
 * @throws TraceFormatError if a file cannot be read; EngineError if TLC cannot run
 */
export async function verifyFiles(
  traces: readonly Source[],
  certificates: Source,
  tlc?: Engine,
): Promise<readonly Verified[]> {
  const sections: Section[] = [];
  for (const source of traces)
    for (const section of await readTrace(source)) sections.push(section);
  // One file may have only a header, if its server has logged nothing.
  if (sections.length === 0)
    invalid(
      { file: traces[0]?.file ?? "", line: WHOLE_FILE },
      "",
      "it has no lines of a trace",
      "Name a trace",
    );
  const characters = sections
    .flatMap(({ lines }) => lines)
    .reduce((sum, { text }) => sum + text.length, 0);
  const all = await readCertificates(
    certificates,
    EXTRA_CHARACTERS + CHARACTERS_PER_CHARACTER * characters,
  );
  // Files may have been moved since. So a certificate is found by the number of its lines.
  const byLength = new Map<number, Certificate[]>();
  for (const each of all)
    byLength.set(linesIn(each), [...(byLength.get(linesIn(each)) ?? []), each]);
  const verdicts: Verified[] = [];
  for (const execution of executionsOf(sections)) {
    const length = execution.reduce((sum, { lines }) => sum + lines.length, 0);
    const candidates = byLength.get(length) ?? (all.length === 1 ? all : []);
    verdicts.push({ trace: nameOf(execution), ...(await bestVerdict(execution, candidates, tlc)) });
  }
  return verdicts;
}

async function readTrace(source: Source): Promise<readonly Section[]> {
  const place = { file: source.file, line: WHOLE_FILE };
  const sections = await storedBytes(source)
    .then((bytes) => sectionsOf({ name: source.file, bytes }))
    .catch((error) =>
      invalid(place, "", `it cannot be read: ${errorText(error)}`, "Let lockstep check say more"),
    );
  if (sections.some(({ header }) => header.format === "lockstep-raft-trace"))
    invalid(place, "", "a step trace is its own certificate", "Use lockstep check");
  return sections;
}

function linesIn({ moves }: Certificate): number {
  let count = 0;
  for (const [name, lines] of moves) {
    if (name === "begin" || name === "skip") count++;
    else if (name === "initial" && Array.isArray(lines)) count += lines.length;
  }
  return count;
}

/**
 * The verdict of the first certificate that the kernel accepts, or else of the one that gets
 * furthest.
 */
async function bestVerdict(
  execution: Execution,
  candidates: readonly Certificate[],
  tlc: Engine | undefined,
): Promise<Verdict> {
  const { file, headerLine } = execution[0] as Section;
  const atHeader = { isCertified: false, file, line: Math.max(1, headerLine) } as const;
  let best = { ...atHeader, reason: "the file has no certificate for a trace of this length" };
  for (const certificate of candidates) {
    const run = tlc && new KernelRun();
    const verdict = verify(execution, certificate, run);
    if (!verdict.isCertified) {
      if (verdict.line >= best.line) best = verdict;
      continue;
    }
    if (run === undefined) return verdict;
    const [isConfirmed] = (await tlc?.confirm?.([run.run(file)])) ?? [];
    return isConfirmed === true
      ? verdict
      : { ...atHeader, reason: "TLC and the compiled spec disagree, which is a bug in Lockstep" };
  }
  return best;
}

function nameOf([first]: Execution): string {
  const { file, headerLine, header, group } = first as Section;
  const place = headerLine > 1 ? `${file}:${headerLine}` : file;
  const name = (header.execution ?? null) === null ? place : `execution ${header.execution}`;
  return group === undefined ? name : `${name}, group ${group}`;
}
