/** z3 takes the axioms for granted, so a false one proves every claim. */
import { join } from "node:path";
import { packageFolder } from "../../support/environment.ts";
import { readModules } from "../setup/read-modules.ts";
import { specFolders } from "../setup/spec-folders.ts";
import { compareParts, STATEMENTS } from "./checker-parts.ts";
import { digestWords } from "./outline.ts";
import { Uses } from "./uses.ts";

/** The part of certifying.json for the axioms in these folders. */
export function digestAxioms(folders: readonly string[]) {
  const root = "Counting";
  const { units } = new Uses(readModules(root, folders));
  const digest = digestWords(units.map((unit) => unit.wholeDigest));
  return { file: STATEMENTS, name: `the axioms of ${root}`, digest, root };
}

/** Whether the package's axioms are those of certifying.json. A user may edit them in a clone. */
export function areAxiomsAccepted(): boolean {
  const home = join(packageFolder(), "spec");
  return compareParts(home, [digestAxioms(specFolders(home))]).changed.length === 0;
}
