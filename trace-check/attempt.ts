/** Checks and certifies one execution of calls or messages, as one mapping reads it. */
import { TraceFormatError } from "../src/trace/error.ts";
import { checkCalls } from "./calls.ts";
import {
  type CertifiedPart,
  certifyMessages,
  checkAndCertifyCalls,
  NOT_SOUGHT,
} from "./certifying.ts";
import type { Section } from "./read/files/sections.ts";
import type { FileLocation } from "./read/files/traces.ts";
import { isWireHeader } from "./read/wire/format.ts";
import { diagnosisOf } from "./report/explain/calls/diagnosis.ts";
import type { CallChecker } from "./search/calls/checker.ts";
import { checkIfStateless, checkWire, type WireOptions, type WireResult } from "./wire.ts";

export type AttemptOptions = WireOptions & Parameters<typeof checkAndCertifyCalls>[1];

export type Attempt = {
  readonly part: CertifiedPart;
  readonly notes: readonly string[];
  /** The first rule that is broken. */
  readonly broken?: (FileLocation & { readonly rule: string }) | undefined;
} & ({ readonly wire: WireResult } | { readonly checker: CallChecker });

/** @param sections canonical ones @throws TraceFormatError */
export async function attemptCheck(
  sections: readonly Section[],
  options: AttemptOptions,
): Promise<Attempt> {
  const certify = async (wire: WireResult): Promise<Attempt> => {
    const part = options.skipsCertificates ? NOT_SOUGHT : await certifyMessages(wire);
    return { wire, part, notes: wire.counts.notes ?? [], broken: wire.broken };
  };
  if (options.from === undefined && isWireHeader(sections[0]?.header.value))
    return await certify(await checkWire(sections, options));
  let replayed: Awaited<ReturnType<typeof checkAndCertifyCalls>>;
  try {
    replayed = options.skipsCertificates
      ? { ...(await checkCalls(sections, options)), part: NOT_SOUGHT }
      : await checkAndCertifyCalls(sections, options);
  } catch (error) {
    if (!(error instanceof TraceFormatError)) throw error;
    // The replay has found the trace invalid. If it logs no state, its messages may still be
    // enough for a verdict. Null means that the error stands.
    const byMessages = await checkIfStateless(sections, options, error.message);
    if (byMessages === null) throw error;
    return await certify(byMessages);
  }
  const { failure } = replayed.checker;
  if (failure === null) return replayed;
  const { file, line } = failure.call;
  const [rule] = diagnosisOf(replayed.checker, failure);
  // Threads in the program may explain a failure, but not a message that nobody sent.
  if (failure.fault.kind !== "notSent") {
    const fault = `${file}:${line}: as a call, this line breaks ${rule}.`;
    const byMessages = await checkIfStateless(sections, options, fault);
    if (byMessages !== null) return await certify(byMessages);
  }
  return { ...replayed, broken: { file, line, rule } };
}
