/** The reasons why a pass of TLC may be wrong. Such a pass counts only if the user accepts each. */

export interface Doubt {
  /** What `--allow` takes, such as `TlcBug1145`. */
  readonly name: string;
  readonly text: string;
}

/** The compiled engine has found a violation or an error, but may rightly differ from TLC. */
export const ENGINES_DISAGREE = "EnginesDisagree";

/** The model could not be read, so each bug of TLC may apply. */
export const ANY_TLC_BUG = "AnyTlcBug";

/** TLC's own warning says that it may miss a violation. */
export const LIVENESS_WITH_SYMMETRY: Doubt = {
  name: "LivenessWithSymmetry",
  text: "With SYMMETRY, TLC can miss a violation of liveness. Remove SYMMETRY.",
};

/** The name of the doubt that a known bug of TLC applies. */
export function nameTlcBug(issue: number): string {
  return `TlcBug${issue}`;
}

/** Whether a name of `--allow` is that of a doubt, and not of a property. */
export function isDoubtName(name: string): boolean {
  const others = [ENGINES_DISAGREE, ANY_TLC_BUG, LIVENESS_WITH_SYMMETRY.name];
  return others.includes(name) || /^TlcBug\d+$/.test(name);
}
