/**
 * Green means proved, or accepted by name. `check`, `verify`, the fuzzers and the library all ask
 * `listOpenCauses`. The Action and the loggers run `check`.
 */
import { ASSUMPTIONS } from "./assumptions.ts";
import { NEXT_STEPS, type UncertifiedCause } from "./uncertified.ts";

/** What is known about a trace in which nothing has failed. */
export interface Proof {
  /** Why it has no certificate. Left out if it has one. */
  readonly missing?: string | undefined;
  readonly assumptions?: readonly { readonly name: string }[] | undefined;
}

/** Only a rule that the user has named leads to this cause, so it needs no second name. */
const ALLOWED_RULE: UncertifiedCause = "allowedRule";

/** What `--allow` takes besides the rules: each assumption, and each cause of a missing certificate. */
export const ACCEPTABLE_CAUSES: readonly string[] = [
  ...Object.keys(ASSUMPTIONS),
  ...Object.keys(NEXT_STEPS).filter((cause) => cause !== ALLOWED_RULE),
];

/** The causes that keep a trace red. It is green only if there is none. */
export function listOpenCauses(
  { missing, assumptions = [] }: Proof,
  allow: readonly string[] = [],
): readonly string[] {
  const causes = [...(missing === undefined ? [] : [missing]), ...assumptions.map((it) => it.name)];
  return causes.filter((cause) => cause !== ALLOWED_RULE && !allow.includes(cause));
}
