/** Section 8 of the paper: a client numbers its commands, so that a server recognises a retry. */
import { canonical, type Fields, isObject } from "../../kernel/read/json.ts";
import { normalizeName } from "../lenient/spelling.ts";

const CLIENT = /^(client|clerk|session)(id)?$/;
const SERIAL =
  /^((seq|sequence|serial)(id|no|num|number)?|(request|req|command)(id|no|num|number))$/;

/** The names of the fields that have the client and the number. */
export function findSerialFields(command: Fields): readonly (string | undefined)[] {
  const names = Object.keys(command).filter((it) => command[it] !== null && command[it] !== "");
  return [CLIENT, SERIAL].map((pattern) => names.find((it) => pattern.test(normalizeName(it))));
}

/** The client and the number as one text. Undefined if the command lacks one of them. */
export function findSerial(command: unknown): string | undefined {
  if (!isObject(command)) return undefined;
  const [client, serial] = findSerialFields(command).map((name) => name && command[name]);
  // A struct whose fields were never set has 0 in both.
  const isSet = client !== undefined && serial !== undefined && (client !== 0 || serial !== 0);
  return isSet ? `${canonical(client)} ${canonical(serial)}` : undefined;
}
