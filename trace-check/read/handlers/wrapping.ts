/**
 * A leader may wrap a client's command, or stamp it with a time. Such a likeness only prevents a
 * failure. The kernel certifies nothing but equal commands.
 */
import { isObject, isSame } from "../../kernel/read/json.ts";
import { parseJson } from "../files/json.ts";
import type { LoggedEntry } from "./call.ts";

/** Whether an entry may be this command of a client, with something added. */
export function mayWrap({ command, fields }: LoggedEntry, json: string): boolean {
  const inner = parseJson(json);
  const values = [...(fields ?? [])].flatMap(([name, value]) => (name === "index" ? [] : value));
  return inner !== null && [command, ...values].some((it) => it && contains(parseJson(it), inner));
}

/** Whether a state machine may have got this value, because it is the entry's without a wrapper. */
export function mayUnwrap({ command }: LoggedEntry, json: string): boolean {
  if (!command?.startsWith("{") || json === "null" || !command.includes(json)) return false;
  const inner = parseJson(json);
  return Object.values(parseJson(command) as object).some((it) => isSame(it, inner));
}

function contains(outer: unknown, inner: unknown): boolean {
  if (isSame(outer, inner) || isStamped(outer, inner)) return true;
  if (typeof outer === "object")
    return Object.values(outer ?? {}).some((it) => contains(it, inner));
  if (typeof outer !== "string") return false;
  if (/^[[{]/.test(outer) && contains(parseJson(outer), inner)) return true;
  const spaceWords = (text: string) => ` ${text.replace(/[\s,:;|@#]+/g, " ")} `;
  return typeof inner !== "object" && spaceWords(outer).includes(spaceWords(`${inner}`));
}

/** A stamp is a further field, or fills one that the client has left empty. */
function isStamped(outer: unknown, inner: unknown): boolean {
  if (!isObject(outer) || !isObject(inner)) return false;
  const filled = Object.entries(inner).filter(([, value]) => value);
  return (
    filled.length > 0 &&
    filled.every(([key, value]) => isSame(outer[key], value) || isStamped(outer[key], value))
  );
}
