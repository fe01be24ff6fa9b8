/**
 * Gives traces and a file of certificates to the kernel. Only the kernel certifies a trace. The rules
 * of `check` can then take that back, so that no FAILED trace is certified.
 */

import { IS_SPEC_PROVED, SPEC_IS_UNPROVED } from "../../src/tla/engine/unproved.ts";
import { TraceFormatError } from "../../src/trace/error.ts";
import type { Certificate, Move } from "../kernel/certificate.ts";
import { countValues } from "../kernel/read/json.ts";
import { Mapping } from "../kernel/read/mapping.ts";
import type { Observer } from "../kernel/spec.ts";
import type { Verdict } from "../kernel/verdict.ts";
import { fieldsOf } from "../read/files/fields.ts";
import { type Section, sectionsOf } from "../read/files/sections.ts";
import type { Source } from "../read/files/source.ts";
import { invalid, WHOLE_FILE } from "../read/files/traces.ts";
import { runAsync } from "../read/files/work.ts";
import { groupOf, splitByGroup } from "../read/handlers/groups.ts";
import { markLateStart } from "../read/late-start.ts";
import { mapSections, readHeaderEntries } from "../read/mapping/canonical.ts";
import { readCertificates } from "../search/certificate-file.ts";
import {
  byFile,
  createKernel,
  finishKernel,
  readAllLines,
  rejectAtHeader,
} from "../search/feed.ts";
import type { Engine } from "../search/steps/engine.ts";
import { KernelRun } from "../search/tlc/kernel-run.ts";
import { executionKey } from "./executions.ts";
import { renewPast } from "./renew-past.ts";
import { applyRules } from "./verify-rules.ts";

/** The kernel's verdict on one execution. */
export type Verified = Verdict & {
  readonly trace: string;
  /** Whether the stored certificate lacked the steps of its past, and a search has found them. */
  readonly isRenewed?: true;
  /** The rule or the guarantee by which the trace is FAILED, although the kernel has accepted it. */
  readonly rule?: string;
  /** What `check` asks, if it has no verdict for a trace that the kernel has accepted. */
  readonly question?: string;
  /** The names in the field `allow` of its headers. Left out if they have none. */
  readonly allow?: readonly string[];
};

/** One run of one cluster. */
export interface Execution {
  readonly sections: Section[];
  /** For each section: the position after its last line. */
  readonly ends: number[];
  values: number;
}

/** A file of certificates may have this many characters for each logged value, and so many more. */
const CHARACTERS_PER_VALUE = 600;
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
  { lateStart = false } = {},
): Promise<readonly Verified[]> {
  let executions = await findExecutions(traces);
  if (executions.length === 0)
    invalid(
      { file: traces[0]?.file ?? "", line: WHOLE_FILE },
      "",
      "it has no lines of a trace",
      "Name a trace",
    );
  const values = executions.reduce((sum, { values }) => sum + values, 0);
  const all = await readCertificates(
    certificates,
    EXTRA_CHARACTERS + CHARACTERS_PER_VALUE * values,
  );
  const groups = all.flatMap(
    ({ mapping }) => mapping?.statedTexts.filter((it) => it.startsWith("line.group=")) ?? [],
  );
  if (groups.length > 0) executions = await findExecutions(traces, groups.slice(-1));
  // Files may have been moved since. So a certificate is found by the number of its lines.
  const byLength = Map.groupBy(all, linesIn);
  const verdicts: Verified[] = [];
  for (const found of executions) {
    const execution = lateStart
      ? { ...found, sections: [...markLateStart(found.sections)] }
      : found;
    const candidates = byLength.get(execution.ends.at(-1) ?? 0) ?? (all.length === 1 ? all : []);
    const verdict = await bestVerdict(execution, candidates, tlc);
    const allow = execution.sections
      .flatMap(({ header }) => fieldsOf(header.value).allow)
      .filter((name) => typeof name === "string");
    verdicts.push({ trace: nameOf(execution), ...verdict, ...(allow.length > 0 && { allow }) });
  }
  return verdicts;
}

/** Joins the sections whose headers name the same execution. @throws TraceFormatError */
export async function findExecutions(
  traces: readonly Source[],
  entries: readonly string[] = [],
): Promise<readonly Execution[]> {
  const sections: (readonly Section[])[] = [];
  for (const source of traces)
    for (const section of await sectionsOf(source)) {
      const { format } = fieldsOf(section.header.value);
      if (format === "lockstep-raft-trace")
        invalid(
          { file: source.file, line: WHOLE_FILE },
          "",
          "a step trace is its own certificate",
          "Use lockstep check",
        );
      sections.push(
        format === undefined
          ? [section]
          : await runAsync(splitByGroup(section, [...readHeaderEntries([section]), ...entries])),
      );
    }
  const executions = new Map<unknown, Execution>();
  for (const section of sections.flat().sort(byFile)) {
    const key = executionKey(section.header.value, {}) ?? section;
    const execution = executions.get(key) ?? { sections: [], ends: [], values: 0 };
    let end = execution.ends.at(-1) ?? 0;
    for await (const lines of readAllLines(section)) {
      end += lines.length;
      for (const { value } of lines) execution.values += countValues(value);
    }
    execution.sections.push(section);
    execution.ends.push(end);
    // A file may have only a header, if its server has logged nothing.
    if (end > 0) executions.set(key, execution);
  }
  return [...executions.values()];
}

/** Reads an execution by the mapping of a certificate, and gives both to the kernel. */
export async function verify(
  execution: Execution,
  certificate: Certificate,
  observer?: Observer,
): Promise<Verdict> {
  const { sections } = execution;
  if (fieldsOf(sections[0]?.header.value).format === undefined)
    return await replay(execution, certificate, observer);
  try {
    return await replay(
      { ...execution, sections: await mapBy(certificate, sections) },
      certificate,
      observer,
    );
  } catch (error) {
    if (!(error instanceof TraceFormatError)) throw error;
    const { file, line, field, problem } = error;
    return { isCertified: false, file, line, reason: field ? `${field}: ${problem}` : problem };
  }
}

async function mapBy(
  { mapping = new Mapping() }: Certificate,
  sections: readonly Section[],
): Promise<Section[]> {
  // The entries of the header hold, even if the certificate leaves them out.
  const stated = [
    ...readHeaderEntries(sections).filter((it) => !mapping.statedTexts.includes(it)),
    ...mapping.statedTexts,
  ];
  const whole = new Mapping(stated, [...mapping.known.keys()], mapping.speller);
  return [...(await runAsync(mapSections(sections, whole)))];
}

/** Reads each line when a move needs it. */
async function replay(
  { sections, ends }: Execution,
  certificate: Certificate,
  observer?: Observer,
): Promise<Verdict> {
  const kernel = createKernel(sections, certificate);
  const batches = sections.map(readAllLines);
  const next = [0, ...ends];
  const readUpTo = async (position: number, section: number) => {
    while ((next[section] as number) <= position) {
      const lines = await batches[section]?.next().value;
      if (lines === undefined) return;
      kernel.add(section, lines, next[section] as number);
      next[section] = (next[section] as number) + lines.length;
    }
  };
  const readAll = async () => {
    for (const section of sections.keys()) await readUpTo(Number.POSITIVE_INFINITY, section);
  };
  if (kernel.lines?.header.format === "wire") await readAll();
  kernel.begin(certificate.start, observer);
  for (const move of certificate.moves) {
    if (kernel.rejection !== undefined) break;
    for (const position of listPositions(move))
      await readUpTo(
        position,
        ends.findIndex((end) => position < end),
      );
    kernel.take([move]);
  }
  await readAll();
  return finishKernel(kernel, sections);
}

/** The lines that a move takes. */
function listPositions([name, lines]: Move): readonly number[] {
  const takesLines = name === "begin" || name === "skip" || name === "initial";
  return takesLines ? [lines].flat().filter((it) => typeof it === "number") : [];
}

function linesIn({ moves }: Certificate): number {
  let count = 0;
  for (const move of moves) count += listPositions(move).length;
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
  { mayRenew = true } = {},
): Promise<Verdict & Pick<Verified, "isRenewed" | "rule" | "question">> {
  const { sections } = execution;
  let best = rejectAtHeader(sections, "the file has no certificate for a trace of this length");
  for (const certificate of candidates) {
    const run = tlc && new KernelRun();
    const verdict = await verify(execution, certificate, run);
    const renewed =
      mayRenew &&
      !verdict.isCertified &&
      verdict.lacksWitness &&
      (await renewPast(await mapBy(certificate, sections)));
    if (renewed)
      return {
        ...(await bestVerdict(execution, [renewed], tlc, { mayRenew: false })),
        isRenewed: true,
      };
    if (!verdict.isCertified) {
      // The mark is of no use in a report.
      const { lacksWitness: _, ...rejection } = verdict;
      if (verdict.line >= best.line) best = rejection;
      continue;
    }
    if (!IS_SPEC_PROVED) return rejectAtHeader(sections, SPEC_IS_UNPROVED);
    const ruled = await applyRules(sections, certificate, verdict);
    if (run === undefined || !ruled.isCertified) return ruled;
    const [isConfirmed] = (await tlc?.confirm?.([run.run(nameOf(execution))])) ?? [];
    return isConfirmed === true
      ? ruled
      : rejectAtHeader(sections, "TLC and the compiled spec disagree, which is a bug in Lockstep");
  }
  return best;
}

function nameOf({ sections: [first] }: Execution): string {
  const { file, header } = first as Section;
  const { execution = null } = fieldsOf(header.value);
  const group = groupOf(header.value);
  const place = header.line > 1 ? `${file}:${header.line}` : file;
  const name = execution === null ? place : `execution ${execution}`;
  return group === undefined ? name : `${name}, group ${group}`;
}
