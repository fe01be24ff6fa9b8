/** Explains errors of the operating system to users. */

import { isError, isObject } from "./unknown.ts";

/** Node's message without the system call and the path. The caller names the path itself. */
export function reasonOf(error: unknown): string {
  if (!isError(error)) return String(error);
  return error.message.replace(/, [a-z]+(?: '.*')?$/s, "");
}

/** One line that says which file cannot be read, why, and what to do. */
export function cannotBeRead(file: string, error: unknown): string {
  const remedy = remedyOf(error);
  return `${file} cannot be read (${reasonOf(error)})${remedy === "" ? "" : `: ${remedy}`}.`;
}

/** The system's code, as ENOSPC; empty for any other error. It works across realms. */
export function codeOf(error: unknown): string {
  return isObject(error) && typeof error.code === "string" ? error.code : "";
}

/** Whether the machine has run out of a resource, so that another path would not help. */
export function isExhaustion(error: unknown): boolean {
  return EXHAUSTED.has(codeOf(error));
}

const EXHAUSTED: ReadonlySet<string> = new Set([
  "ENOSPC",
  "EDQUOT",
  "EIO",
  "EMFILE",
  "ENFILE",
  "ENOMEM",
  "EAGAIN",
]);

/** Advice for a system error. Empty if there is no general advice. */
export function remedyOf(error: unknown): string {
  return REMEDIES[codeOf(error)] ?? "";
}

const REMEDIES: Readonly<Record<string, string>> = {
  EACCES: "give this user access to it, or choose another path",
  EPERM: "give this user access to it, or choose another path",
  EROFS: "name a place that can be written",
  ENOENT: "check the path",
  EEXIST: "name another place: a file has that name",
  ENOTDIR: "check the path: a part of it is not a folder",
  EISDIR: "name a file, and no folder",
  ENAMETOOLONG: "choose a shorter name",
  ELOOP: "check the links on the way there",
  ENOSPC: "make room there",
  EDQUOT: "make room there",
  EMFILE: "raise the limit of open files (ulimit -n)",
  ENFILE: "end programs that hold files open",
  ENOMEM: "end programs that hold memory",
  EADDRINUSE: "name another port, or end what listens there",
};
