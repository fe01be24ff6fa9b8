/** The table of docs/verdicts.md. No other code gives an execution of calls or messages its verdict. */
import type { TraceFormatError } from "../../src/trace/error.ts";
import { type Accusation, type Finding, isAccusation } from "./findings.ts";

export type Decision<Found extends Accusation = Accusation> =
  /** A report explains `first`, because later findings may only be its consequences. */
  | {
      readonly verdict: "FAILED";
      readonly first: Found;
      readonly harm: Found | null;
      readonly open: Found | undefined;
    }
  /** `open` is the accusation that the answer would settle. */
  | { readonly verdict: "NO VERDICT"; readonly question: TraceFormatError; readonly open?: Found }
  | { readonly verdict: "PASSED" | "UNCERTIFIED" };

/** The first row that applies gives the verdict. @param findings causes before their consequences */
export function decide<Found extends Accusation>(
  findings: readonly Finding<Found>[],
): Decision<Found> {
  const accusations = findings.filter(isAccusation<Found>);
  const sure = accusations.filter(({ doubt }) => doubt === null);
  const [first] = sure;
  const open = accusations[0]?.doubt ? accusations[0] : undefined;

  // 1. Harm, on logged or implied values.
  const harm = sure.find(({ kind }) => kind === "harm");
  if (harm !== undefined) return { verdict: "FAILED", first: first ?? harm, harm, open };

  // 2. A broken rule, on such values.
  if (first !== undefined) return { verdict: "FAILED", first, harm: null, open };

  // 3. Invalid input. Or harm or a broken rule, but only on a guess or for lack of a value.
  const invalid = findings.find((finding) => finding.kind === "invalid");
  if (invalid?.kind === "invalid") return { verdict: "NO VERDICT", question: invalid.question };
  if (open?.doubt) return { verdict: "NO VERDICT", question: open.doubt, open };

  // 4. The kernel accepts a certificate.
  if (findings.some(({ kind }) => kind === "certificate")) return { verdict: "PASSED" };

  // 5. None of these.
  return { verdict: "UNCERTIFIED" };
}
