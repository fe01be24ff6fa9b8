import { SERVER_NAME } from "../../trace/format.ts";
import { isObject, quoteValue } from "../settings/settings.ts";
import { isAddress } from "../transport/address.ts";
import type { MemberChange } from "./types.ts";

const NAME = {
  isValid: (value: unknown) => typeof value === "string" && SERVER_NAME.test(value),
  expected: "a name that a server can have",
};

const FIELDS = {
  id: NAME,
  old: NAME,
  address: { isValid: isAddress, expected: "HOST:PORT" },
  learner: {
    isValid: (value: unknown) => value === undefined || typeof value === "boolean",
    expected: "true or false",
  },
};

const FIELDS_OF: Readonly<Record<MemberChange["type"], readonly (keyof typeof FIELDS)[]>> = {
  add: ["id", "address", "learner"],
  remove: ["id"],
  demote: ["id"],
  replace: ["old", "id", "address"],
  move: ["id", "address"],
};

/** Why a value of a program or of an HTTP client is not a change of the members; null if it is one. */
export function faultOfChange(change: unknown): string | null {
  if (!isObject(change)) return `the change is ${quoteValue(change)}: an object is expected`;
  const [, fields] = Object.entries(FIELDS_OF).find(([type]) => type === change.type) ?? [];
  if (fields === undefined) {
    const types = Object.keys(FIELDS_OF).join(", ");
    return `there is no change of type ${quoteValue(change.type)}; there are: ${types}`;
  }
  const wrong = fields.find((name) => !FIELDS[name].isValid(change[name]));
  if (wrong === undefined) return null;
  return `the change has ${quoteValue(change[wrong])} as ${wrong}: ${FIELDS[wrong].expected} is expected`;
}
