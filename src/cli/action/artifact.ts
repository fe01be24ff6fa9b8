/** The names of artifacts. GitHub rejects a name that the workflow's run already has. */
import { appendFileSync, existsSync, readFileSync } from "node:fs";
import { join } from "node:path";

/**
 * Returns the wanted name, with a number if an earlier step of the job has taken it. Call it only
 * for a step that uploads, because a later step may download the artifact by the wanted name.
 *
 * @param temporary a folder that the runner empties after each job
 */
export function takeArtifactName(wanted: string, temporary: string): string {
  const list = join(temporary, "lockstep-artifacts.txt");
  const taken = existsSync(list) ? readFileSync(list, "utf8").split("\n") : [];
  let name = wanted;
  for (let number = 2; taken.includes(name); number++) name = `${wanted}-${number}`;
  appendFileSync(list, `${name}\n`);
  return name;
}
