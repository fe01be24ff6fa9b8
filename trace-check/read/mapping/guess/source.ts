/** Writes the right side of an entry, such as `next-1` or `status=ok`, by the values at a path. */
import { findValueType } from "../../../kernel/read/canonical.ts";
import { isObject, nameOf } from "../../../kernel/read/json.ts";
import { isNumber } from "../values.ts";
import { NEGATIVE, POSITIVE, saysNo, saysYes } from "../words.ts";
import type { Candidate } from "./candidates.ts";
import { isAnswer } from "./guess.ts";

const NAME_OF_SERVER = /^(leader|candidate|node|server|follower|peer|sender|group|cluster)( id)?$/;
const NAME_OF_CODE = /(outcome|reply|status|state|code|err|error|success)$/;

/** So many replies show which code is the usual one. */
const ENOUGH_REPLIES = 10;

/** A path that may be a field. */
interface Match extends Pick<Candidate, "path" | "words"> {
  readonly field: string;
  readonly values: readonly unknown[];
  /** Whether its name suggests the field. */
  readonly isNamed: boolean;
}

/** Undefined if the field cannot have these values. */
export function writeSource(match: Match, servers: readonly string[]): string | undefined {
  const type = findValueType("message", match.field);
  if (type === "number") return writeNumber(match);
  if (type === "boolean") return writeFlag(match);
  return hasForm(match, servers) ? match.path : undefined;
}

function hasForm({ field, values, words, isNamed }: Match, servers: readonly string[]): boolean {
  const isServer = (it: unknown) => servers.includes(nameOf(it));
  const isList = (it: unknown) =>
    Array.isArray(it) && (it.length === 0 || typeof it.at(-1) === "object");

  switch (field) {
    case "id":
    case "command":
      return true;
    case "to":
    case "from":
      return values.every(isServer);
    case "votedFor":
      return values.every((it) => isServer(it) || !it || it === -1);
    case "role":
      return !values.some(isObject) && values.some((it) => /lead|follow|candid/i.test(nameOf(it)));
    case "configuration":
      return values.every(
        (it) => isObject(it) && Array.isArray(it.voters) && it.voters.every(isServer),
      );
    case "log":
      return values.every(isList);
    case "entries":
      return values.every(
        (it) => isList(it) || (isObject(it) && isNamed && words.endsWith("entry")),
      );
    default:
      throw new RangeError(`the field ${field} has no form`);
  }
}

function writeNumber({ field, path, words, values }: Match): string | undefined {
  if (NAME_OF_SERVER.test(words) || !values.every(isNumber)) return undefined;

  const mayBeShifted = field.endsWith("Index") && field !== "snapshotIndex";
  return mayBeShifted && /\b(next|start|first)\b/.test(words) ? `${path}-1` : path;
}

function writeFlag(match: Match): string | undefined {
  const { field, path, words, values, isNamed } = match;
  const isNegative = NEGATIVE.test(words);
  if (values.every((it) => typeof it === "boolean")) return isNegative ? `!${path}` : path;
  if (!isAnswer(field)) return isNamed && values.every(isNumber) ? `${path}=1` : undefined;

  const yes = values.find(saysYes);
  if (yes !== undefined) return `${path}=${yes}`;
  const no = values.find(saysNo);
  if (no !== undefined && !isNegative && /(status|reply|outcome)$/.test(words))
    return `!${path}=${no}`;

  return isNamed ? (writeUsualCode(match) ?? writeByName(match)) : undefined;
}

/** Most requests of a leader succeed. Most requests for votes need not. */
function writeUsualCode({ field, path, words, values }: Match): string | undefined {
  const isCode = NAME_OF_CODE.test(words) && values.every(isNumber);
  if (field !== "success" || !isCode || values.length < ENOUGH_REPLIES) return undefined;

  const [code] =
    [...Map.groupBy(values, String)].find(([, all]) => all.length > values.length / 2) ?? [];
  if (code === undefined) return undefined;
  if (code !== "0") return `${path}=${code}`;
  return words.endsWith("success") ? undefined : `!${path}`;
}

/** As in `"error":"…"`, `"code":0`, `"accepted":{…}` and `"ok":1`. */
function writeByName({ path, words, values }: Match): string | undefined {
  if (NEGATIVE.test(words)) return `!${path}`;
  if (/(code|status)$/.test(words) && values.includes(0))
    return values.some((it) => typeof it === "string") ? undefined : `!${path}`;
  if (values.every(isObject)) return POSITIVE.test(words) ? `!${path}=null` : undefined;

  const isBit = values.every((it) => it === 0 || it === 1 || it === -1);
  return isBit && !words.includes("index") ? `${path}=1` : undefined;
}
