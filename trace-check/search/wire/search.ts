/** Looks for a behavior of SafeRaft that explains a wire trace. */
import type { Certificate } from "../../kernel/certificate.ts";
import type { Execution } from "../../kernel/files.ts";
import type { NotCertified } from "../../kernel/verdict.ts";

/** A certificate, or the line at which the search has given up. */
export function searchWire([first]: Execution): Certificate | NotCertified {
  const place = { file: first?.file ?? "", line: first?.headerLine ?? 1 };
  return { isCertified: false, ...place, reason: "there is no search for wire traces" };
}
