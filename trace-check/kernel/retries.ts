/** Section 8 of the paper: a client numbers its commands, so that a server recognises a retry. */
import { canonical, isObject } from "./json.ts";

const CLIENT = /^(client|clerk|session)(id)?$/;
const SERIAL =
  /^((seq|sequence|serial)(id|no|num|number)?|(request|req|command)(id|no|num|number))$/;

/** The client and the number as one text. Undefined if the command lacks one of them. */
export function findSerial(command: unknown): string | undefined {
  if (!isObject(command)) return undefined;
  const fields = Object.entries(command).filter(([, value]) => value !== null && value !== "");
  const [client, serial] = [CLIENT, SERIAL].map(
    (pattern) =>
      fields.find(([name]) => pattern.test(name.toLowerCase().replace(/[^a-z0-9]/g, "")))?.[1],
  );
  // A struct whose fields were never set has 0 in both.
  const isSet = client !== undefined && serial !== undefined && (client !== 0 || serial !== 0);
  return isSet ? `${canonical(client)} ${canonical(serial)}` : undefined;
}
