/**
 * Advice for a system error in a server's folder. The general advice often names another place.
 * But a server that starts on another folder has forgotten its votes and its entries.
 */

import { statSync } from "node:fs";
import { userInfo } from "node:os";
import { dirname, resolve, sep } from "node:path";
import { CommandError, EXIT } from "../../../cli/command.ts";
import { quoted } from "../../../cli/quoted.ts";
import { keepWhole } from "../../../support/keep-whole.ts";
import { codeOf, isExhaustion } from "../../../support/system-error.ts";
import { isError } from "../../../support/unknown.ts";

/** Returns an error with that advice, or `error` itself if the folder is not its cause. */
export function explainFolderError(error: unknown, folder: string): unknown {
  if (!isError(error) || !("syscall" in error) || isExhaustion(error)) return error;
  // An error of a socket has an address. One of an open file has neither that nor a path.
  if ("address" in error || "hostname" in error) return error;

  const own = resolve(folder);
  const path = "path" in error && typeof error.path === "string" ? resolve(error.path) : own;
  if (!contains(own, path) && !contains(path, own)) return error;
  return new CommandError(
    EXIT.environment,
    `${error.message}. ${advise(codeOf(error), path, own)}`,
  );
}

function contains(folder: string, path: string): boolean {
  return path === folder || path.startsWith(folder + sep);
}

function advise(code: string, path: string, folder: string): string {
  if (code === "EACCES" || code === "EPERM") return advisePermission(path, folder);
  if (code === "EROFS") return "Check the disk, and mount it for writing.";
  // A link to a disk that is not mounted gives EEXIST too. Without that link, the folder would be new.
  return `Check that the disk of ${folder} is mounted, and that each link and name on the way is right.`;
}

function advisePermission(path: string, folder: string): string {
  const user = process.getuid?.();
  const nearest = findNearest(path);
  if (user === undefined || nearest === null)
    return `Let this user read and write ${folder}, and all in it.`;

  const [name, place] = [nameUser(user), quoted(folder)];
  const who = `${nearest.path} belongs to user ${nearest.owner}, and this process runs as user ${user}`;
  if (!contains(folder, nearest.path))
    return `${who}. Check that it may enter there, and that the disk is mounted. Only for a first start, run as root: ${keepWhole(`mkdir -p ${place} && chown -R ${name} ${place}`)}`;
  if (nearest.owner === user) return `${who}. Check its permissions: chmod -R u+rwX ${place}`;
  return `${who}. As root, run: ${keepWhole(`chown -R ${name} ${place}`)}`;
}

/** The path itself, or the nearest folder above it that this process can see. */
function findNearest(path: string): { readonly path: string; readonly owner: number } | null {
  try {
    return { path, owner: statSync(path).uid };
  } catch {
    return dirname(path) === path ? null : findNearest(dirname(path));
  }
}

/** A container may run as a number that has no name. */
function nameUser(user: number): string {
  try {
    return userInfo().username;
  } catch {
    return `${user}`;
  }
}
