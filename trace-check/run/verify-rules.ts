/**
 * The kernel asks only whether some safe run writes a trace. With missing lines, that run may be one
 * that the rules do not believe. So `verify` also takes the way of `check` to a verdict.
 */
import { TraceFormatError } from "../../src/trace/error.ts";
import type { Certificate } from "../kernel/certificate.ts";
import type { Certified, Verdict } from "../kernel/verdict.ts";
import { fieldsOf } from "../read/files/fields.ts";
import type { Section } from "../read/files/sections.ts";
import { runAsync } from "../read/files/work.ts";
import { readHeaderEntries } from "../read/mapping/canonical.ts";
import { isWireHeader } from "../read/wire/format.ts";
import { decideExecution } from "../stages/stages.ts";
import { type Assumption, DISK_DOUBTS } from "../verdict/assumptions.ts";

/** The kernel's verdict, unless `check` fails the trace with the user's entries in the certificate. */
export async function applyRules(
  sections: readonly Section[],
  { mapping }: Certificate,
  certified: Certified,
): Promise<Verdict & { readonly rule?: string; readonly question?: string }> {
  const header = sections[0]?.header.value;
  const inHeaders = readHeaderEntries(sections);
  const options = {
    from: fieldsOf(header).format === undefined ? ("etcd-raft" as const) : undefined,
    read: mapping?.statedTexts.filter((it) => !inHeaders.includes(it)),
    // No rule for messages depends on the search.
    skipsCertificates: isWireHeader(header),
  };

  try {
    const { decision, checked, names } = await runAsync(decideExecution(sections, options));
    if (decision.verdict === "NO VERDICT") throw decision.question;
    if (decision.verdict !== "FAILED")
      return addFromCheck(certified, [
        ...(checked.part.counts.assumptions ?? []),
        ...names.assumptions,
        ...(checked.ofDisks ?? []),
      ]);
    const { file, line, rule, text } = decision.first;
    return { isCertified: false, file, line, rule, reason: `${rule}: ${text}` };
  } catch (error) {
    if (!(error instanceof TraceFormatError)) throw error;
    return { ...certified, question: error.message };
  }
}

/**
 * The kernel takes each receipt for the last equal send, and does not look at an unread field or a disk. Only
 * the check knows whether that assumes something.
 */
function addFromCheck(certified: Certified, ofCheck: readonly Assumption[]): Certified {
  const names = ["freshReply", "unreadDigest", "hiddenChange", ...DISK_DOUBTS] as const;
  const added = names.flatMap((name) => {
    const found = ofCheck.find((it) => it.name === name);
    const isKnown = certified.assumptions?.some((it) => it.name === name);
    return found === undefined || isKnown ? [] : { name, file: found.file, line: found.line };
  });
  if (added.length === 0) return certified;
  return { ...certified, assumptions: [...(certified.assumptions ?? []), ...added] };
}
