/** Traces that a rule fails, and that a behavior of the spec explains. By name: why each is safe. */
export const COVERED_BY_THE_PROOF: Readonly<Record<string, string>> = {};
