/** The name of an obligation is LEMMA:ACTION. These words replace the action if it has none. */

/** In place of a lemma or an action: every expression of the other one has a value. */
export const DEFINED = "defined";
export const FOLLOWS = "follows";
export const AXIOM = "axiom";
export const START = "start";
export const STUTTERS = "stutters";
export const FAIR = "fair";
export const ENABLED = "enabled";
export const REACHED = "reached";

/** What an obligation claims, in words. */
export function claimOf(name: { lemma: string; action: string; arms: readonly string[] }): string {
  const { lemma, action, arms } = name;
  if (lemma === DEFINED) return `every expression in ${action} has a value`;
  const claims = new Map([
    [DEFINED, `every expression in ${lemma} has a value`],
    [FOLLOWS, `${lemma} follows from its hints`],
    [AXIOM, `the axiom ${lemma} holds for finite sets`],
    ["Init", `${lemma} holds in Init`],
    [START, `${lemma} holds at the moment from which the hypotheses hold`],
    [STUTTERS, `${lemma} allows a step that changes nothing`],
    [FAIR, `the hypotheses make ${lemma}Help fair`],
    [ENABLED, `${lemma}Help is enabled while ${lemma} is false`],
    [REACHED, `${lemma}Help makes ${lemma} true`],
  ]);
  const branch = arms.length > 0 ? `${action} (${arms.join(", ")})` : action;
  return claims.get(action) ?? `${branch} keeps ${lemma}`;
}
