/** The variables and the account with which `lab grade` runs the students' code. */
import { chmodSync, chownSync, mkdirSync, readdirSync } from "node:fs";
import { join } from "node:path";
import type { Environment } from "../../support/environment.ts";
import { EnvironmentError } from "../../support/environment-error.ts";
import { askSystem } from "../../support/processes/children.ts";
import { badInput } from "../command.ts";

export interface User {
  readonly ids: { readonly uid: number; readonly gid: number };
  /** All that its programs get. The grader's other variables may hold secrets. */
  readonly env: Environment;
}

/** What the three languages need to start. None of these holds a secret. */
const NEEDED_VARIABLES = [
  ["PATH", "LANG", "HOME", "TMPDIR"],
  ["GOROOT", "GOCACHE", "PYENV_ROOT", "PYENV_VERSION"],
  ["SYSTEMROOT", "COMSPEC", "PATHEXT", "TEMP", "TMP", "USERPROFILE", "APPDATA", "LOCALAPPDATA"],
].flat();

/** The grader's other variables may hold secrets, and a student sees what the code prints. */
export function keepNeededVariables(env: Environment): Environment {
  // Windows spells them in any case, such as `Path`.
  const isNeeded = (name: string) => NEEDED_VARIABLES.includes(name.toUpperCase());
  return Object.fromEntries(Object.entries(env).filter(([name]) => isNeeded(name)));
}

/** Looks the account up. @throws if there is none, or this process cannot run programs under it */
export function userNamed(name: string, { PATH, LANG }: Environment): User {
  const { stdout, error } = askSystem("getent", ["passwd", "--", name]);
  if (error !== undefined)
    throw new EnvironmentError("--user needs Linux, and its program getent. Grade in a container.");
  const [, , uid, gid, , home] = stdout.split(":");
  if (home === undefined)
    throw badInput(
      `--user ${name}: there is no such user. Make one: useradd --create-home ${name}`,
    );
  if (![0, Number(uid)].includes(process.getuid?.() ?? -1))
    throw new EnvironmentError(`Only root can run programs as ${name}. Grade as root.`);
  return { ids: { uid: Number(uid), gid: Number(gid) }, env: { PATH, LANG, HOME: home } };
}

/** Lets the user read a skeleton, whatever the umask is. It can write only the compiler's folder. */
export function shareSkeleton(folder: string, { ids }: User): void {
  for (const entry of readdirSync(folder, { withFileTypes: true }))
    if (entry.isFile()) chmodSync(join(folder, entry.name), 0o644);
  mkdirSync(join(folder, "dist"));
  chownSync(join(folder, "dist"), ids.uid, ids.gid);
  chmodSync(folder, 0o755);
}
