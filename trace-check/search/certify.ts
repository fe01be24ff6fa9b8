/** Looks for the certificate of a trace that breaks no rule, and gives it to the kernel. */

import { requireHeap } from "../../src/support/heap.ts";
import { errorText } from "../../src/support/unknown.ts";
import type { Certificate } from "../kernel/certificate.ts";
import {
  type Execution,
  executionsOf,
  type Section as KernelSection,
  sectionsOf,
} from "../kernel/files.ts";
import type { NotCertified, Verdict } from "../kernel/verdict.ts";
import { verify } from "../kernel/verify.ts";
import { storedBytes } from "../read/files/bytes.ts";
import type { Section } from "../read/files/sections.ts";
import type { Source } from "../read/files/source.ts";
import { groupOf } from "../read/handlers/groups.ts";
import type { CallChecker } from "./calls/checker.ts";
import { withNames } from "./certificate-file.ts";
import { certificateOfCalls } from "./from-calls.ts";
import { type Reading, searchWire } from "./wire/search.ts";

export { certificateLines } from "./certificate-file.ts";

/** The kernel's verdict on one execution. */
export interface Certification {
  readonly verdict: Verdict;
  /** Null unless the kernel has accepted it. */
  readonly certificate: Certificate | null;
  /** The execution as the kernel has read it. */
  readonly execution?: Execution;
}

/** The kernel keeps the text of a trace, and records of its messages, entries and steps. */
const HEAP_PER_CHARACTER = 6;

/** Certifies a handler trace, or one of etcd's raft. The checker must have recorded its steps. */
export async function certifyCalls(
  sections: readonly Section[],
  checker: CallChecker,
): Promise<Certification> {
  const { allowed, spec } = checker.cluster;
  const waived = allowed.all.find(({ first }) => first !== null);
  if (waived?.first)
    return withoutCertificate(waived.first, `the allowed rule ${waived.rule} is false`);
  if (spec.steps === null)
    return withoutCertificate(headerOf(sections), "its steps do not fit into memory");
  return await certify(sections, (execution) => certificateOfCalls(checker, execution));
}

/** Certifies a wire trace, or a handler trace that has only messages. */
export function certifyWire(
  sections: readonly Section[],
  reading?: Reading,
): Promise<Certification> {
  return certify(sections, (execution) => searchWire(execution, reading));
}

/** @param search gives a certificate, or the line at which it gave up */
async function certify(
  sections: readonly Section[],
  search: (execution: Execution) => Certificate | NotCertified,
): Promise<Certification> {
  try {
    const execution = await executionOf(sections);
    const characters = execution
      .flatMap(({ lines }) => lines)
      .reduce((sum, { text }) => sum + text.length, 0);
    requireHeap(HEAP_PER_CHARACTER * characters);
    const found = search(execution);
    if ("isCertified" in found) return { verdict: found, certificate: null };
    const verdict = verify(execution, found);
    if (!verdict.isCertified) return { verdict, certificate: null };
    return { verdict, certificate: withNames(found, verdict.readAs), execution };
  } catch (error) {
    // No rule is broken. So whatever stops the search costs only the certificate.
    return withoutCertificate(headerOf(sections), errorText(error));
  }
}

function headerOf([first]: readonly Section[]) {
  return { file: first?.file ?? "", line: first?.header.line ?? 1 };
}

function withoutCertificate(
  { file, line }: { file: string; line: number },
  reason: string,
): Certification {
  return { verdict: { isCertified: false, file, line, reason }, certificate: null };
}

/** A cache: a file may have many executions, which are certified one after the other. */
const read = new WeakMap<Source, Promise<ReadonlyMap<string, KernelSection>>>();

const keyOf = (headerLine: number, group: string | undefined) =>
  JSON.stringify([headerLine, group]);

/** The same execution, as the kernel reads it from the stored bytes. */
async function executionOf(sections: readonly Section[]): Promise<Execution> {
  const sources = [...new Set(sections.map(({ source }) => source))];
  for (const source of sources) if (!read.has(source)) read.set(source, kernelSectionsOf(source));
  const found = await Promise.all(
    sections.map(async ({ source, header }) => {
      const own = await read.get(source);
      // A file of etcd's raft has no header.
      return own?.get(keyOf(header.line, groupOf(header.value))) ?? own?.get(keyOf(0, undefined));
    }),
  );
  // The kernel has no section for a header without lines.
  const first = found.find((section) => section !== undefined);
  if (first === undefined) throw new Error("the kernel finds no lines behind this header");
  if ((first.header.execution ?? null) === null) return [first];
  const all = await Promise.all(
    sources.map(async (each) => [...((await read.get(each))?.values() ?? [])]),
  );
  const isOwn = ({ header: { execution }, group }: KernelSection) =>
    String(execution) === String(first.header.execution) && group === first.group;
  const [execution, other] = executionsOf(all.flat().filter(isOwn));
  if (execution === undefined || other !== undefined)
    throw new Error("the kernel finds other executions in the files");
  return execution;
}

async function kernelSectionsOf(source: Source): Promise<ReadonlyMap<string, KernelSection>> {
  const bytes = await storedBytes(source);
  requireHeap(2 * bytes.length);
  const sections = await sectionsOf({ name: source.file, bytes });
  return new Map(sections.map((each) => [keyOf(each.headerLine, each.group), each]));
}
