import type { Row } from "./rows.ts";

/** Without an option, these end with exit code 0. */
const GREEN = ["PASSED", "UNCERTIFIED", "NOTHING TO CHECK"];

/** Why a verdict must not replace the stored one. Null if it may. */
export function findObjection(stored: Pick<Row, "truth" | "verdict">, verdict: string) {
  const mayPass = stored.truth === "safe" || stored.truth === "hidden";
  if (verdict === "PASSED" && !mayPass) return `an ${stored.truth} trace is PASSED`;
  if (verdict === stored.verdict) return null;

  if (stored.truth === "safe") {
    if (stored.verdict === "PASSED") return "a safe trace has lost its pass";
    return verdict === "FAILED" ? "a safe trace is FAILED" : null;
  }
  const wasRed = stored.verdict !== "" && !GREEN.includes(stored.verdict);
  return wasRed && GREEN.includes(verdict) ? "a trace that may be unsafe has turned green" : null;
}
