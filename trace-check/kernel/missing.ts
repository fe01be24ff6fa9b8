/**
 * In a wire trace, a missing field has a meaning, such as 0 or false. So a field counts as missing
 * only if no unread value of the message may be that field. Names prove nothing here: only the
 * trace itself or the user can show that a value is another field.
 */
import type { Reading } from "./corrections.ts";
import { type Fields, isObject } from "./json.ts";
import { typeNameIn } from "./translate.ts";
import { need } from "./verdict.ts";

/** By type of message: the fields that it may leave out. */
const OPTIONAL: Readonly<Record<string, readonly string[]>> = {
  RequestVoteRequest: ["lastLogIndex", "lastLogTerm"],
  RequestVoteResponse: ["voteGranted"],
  AppendEntriesRequest: ["prevLogIndex", "prevLogTerm", "entries", "leaderCommit"],
  AppendEntriesResponse: ["success", "matchIndex"],
  InstallSnapshotRequest: ["lastIncludedIndex", "lastIncludedTerm"],
};

const MAX_LISTED = 10;

/** What the messages of one type show about one field. */
class Evidence {
  /** Whether some message has the field. */
  isLogged = false;
  /** Whether some message has it only by its source. The table has then named its one path. */
  isRenamed = false;
  /** Whether a message lacks the source, and has a value under the field's own name. */
  isDisplaced = false;
  /** The unread paths that a message has beside the field, with a different value. */
  readonly others = new Set<string>();
  /** The unread paths of messages that lack the field, if their values fit it. */
  readonly instead = new Set<string>();
}

export class MissingFields {
  /** By the type, the field, its source and the logged name of the type, each on a line. */
  readonly #evidence = new Map<string, Evidence>();

  /** @param translated the format's fields of the message, after its translation */
  note({ logged, own, row, type, message }: Reading, translated: Fields): void {
    const rest: Fields = message.rest === undefined ? {} : JSON.parse(message.rest);
    const unread = leavesOf(message.commit === undefined ? { commit: own.commit, ...rest } : rest);
    const name = typeNameIn(logged);
    for (const field of OPTIONAL[type] ?? []) {
      // A rejection promises no index.
      if (field === "matchIndex" && message.kind !== "Ack") continue;
      if (row?.onlyNames?.includes(field)) continue;
      const key = `${type}\n${field}\n${row?.fields[field] ?? ""}\n${name}`;
      const evidence = this.#evidence.get(key) ?? new Evidence();
      this.#evidence.set(key, evidence);
      const value = translated[field] ?? null;
      if (value === null) {
        evidence.isDisplaced ||= leavesOf({ own: own[field] }).some(([, it]) => fits(field, it));
        for (const [path, it] of unread) if (fits(field, it)) evidence.instead.add(path);
      } else {
        evidence.isLogged = true;
        evidence.isRenamed ||= !(field in own);
        for (const [path, it] of unread)
          if (sizeOf(it) !== sizeOf(value)) evidence.others.add(path);
      }
    }
  }

  finish(): void {
    for (const [key, { isLogged, isRenamed, isDisplaced, others, instead }] of this.#evidence) {
      const [type, field, source] = key.split("\n");
      const missing = `${field} is read as missing from a message of the type ${type}`;
      need(
        !isDisplaced,
        `${missing} that lacks ${source}, and has ${field}: log it under one name`,
      );
      const paths = isRenamed ? [] : [...instead].filter((path) => !others.has(path));
      const [first] = paths;
      const ifSo = isLogged ? "log it under one name" : `add --read ${field}=${first}`;
      // `a=a` would replace a correction that may be right.
      const isCorrected = source !== "" && source !== field;
      const ifNot = isCorrected ? `log ${source} in each message` : `add --read ${field}=${field}`;
      need(
        first === undefined,
        `${missing} that has ${paths.slice(0, MAX_LISTED).join(", ")}. ` +
          `If ${first} is that field, ${ifSo}. If none is, ${ifNot}`,
      );
    }
  }
}

/** Two values with the same size may be one field in two forms, as 0 and "0" are. */
const sizeOf = (value: unknown) => (Array.isArray(value) ? value.length : Number(value));

/** Whether the field could have this value, and would then differ from a missing one. */
function fits(field: string, value: unknown): boolean {
  if (field === "entries") return Array.isArray(value) && value.length > 0;
  if (field === "success" || field === "voteGranted") return value === true;
  const isNumber =
    typeof value === "number" || (typeof value === "string" && /^-?\d+$/.test(value));
  // A missing matchIndex does not mean 0.
  return isNumber && (field === "matchIndex" || Number(value) > 0);
}

/** The values in nested objects, with their paths. A list counts itself, and by its items. */
function leavesOf(object: Fields, prefix = ""): (readonly [path: string, value: unknown])[] {
  return Object.entries(object).flatMap(([name, value]) => {
    const path = prefix + name;
    if (value === undefined || value === null) return [];
    if (isObject(value)) return leavesOf(value, `${path}.`);
    const items = Array.isArray(value)
      ? leavesOf(Object.fromEntries(value.entries()), `${path}.`)
      : [];
    return [[path, value] as const, ...items];
  });
}
