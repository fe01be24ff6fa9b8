/** The names by which `--allow` accepts what no proof shows. */

/** It leaves out the proofs. */
export const UNPROVED = "Unproved";

/** With the name of a definition, it accepts that the edit changes what is proved. */
export const EDITED = "Edited:";

/** Whether a name of `--allow` is one of these, and not a property. */
export function isAboutProof(name: string): boolean {
  return name === UNPROVED || name.startsWith(EDITED);
}
