/**
 * In a wire trace, a missing field has a meaning, such as 0 or false. So a field counts as missing
 * only if no unread value of the message may be that field. Names prove nothing here: only the
 * trace itself or the user can show that a value is another field.
 */
import type { Reading } from "./corrections.ts";
import { type Fields, isObject, isSame } from "./json.ts";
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
  /** The path that the table gives it, if any. */
  source: string | undefined;
  /** The unread paths that a message has beside the field, with a different value. */
  readonly others = new Set<string>();
  /** The unread paths of messages that lack the field, if their values fit it. */
  readonly instead = new Set<string>();
  /** Whether a message lacks the source, and has a value under the field's own name. */
  isDisplaced = false;
}

export class MissingFields {
  /** By type and field, with a space between them. */
  readonly #evidence = new Map<string, Evidence>();

  /** @param translated the format's fields of the message, after its translation */
  note({ own, row, type, message }: Reading, translated: Fields): void {
    const rest: Fields = message.rest === undefined ? {} : JSON.parse(message.rest);
    const unread = leavesOf(message.commit === undefined ? { commit: own.commit, ...rest } : rest);
    for (const field of OPTIONAL[type] ?? []) {
      const source = row?.fields[field];
      // A rejection promises no index. `a=a` states that the field has no other name.
      if ((field === "matchIndex" && message.kind !== "Ack") || source === field) continue;
      const evidence = this.#evidence.get(`${type} ${field}`) ?? new Evidence();
      this.#evidence.set(`${type} ${field}`, evidence);
      evidence.source ??= source;
      const logged = translated[field] ?? null;
      if (logged === null) {
        evidence.isDisplaced ||= leavesOf({ own: own[field] }).some(([, it]) => fits(field, it));
        for (const [path, value] of unread) if (fits(field, value)) evidence.instead.add(path);
      } else {
        evidence.isLogged = true;
        for (const [path, value] of unread) if (!isSame(value, logged)) evidence.others.add(path);
      }
    }
  }

  finish(): void {
    for (const [key, { isLogged, source, others, instead, isDisplaced }] of this.#evidence) {
      const [type, field] = key.split(" ");
      const missing = `${field} is read as missing from a message of the type ${type}`;
      need(
        !isDisplaced,
        `${missing} that lacks ${source}, and has ${field}: log it under one name`,
      );
      // The table has named the field's one path, and that path exists.
      if (isLogged && source !== undefined) continue;
      const paths = [...instead].filter((path) => !others.has(path));
      const ifSo = isLogged ? "log it under one name" : `add --read ${field}=${paths[0]}`;
      const instruction = source === undefined ? "add" : `replace ${field}=${source} with`;
      need(
        paths.length === 0,
        `${missing} that has ${paths.slice(0, MAX_LISTED).join(", ")}. ` +
          `If ${paths[0]} is that field, ${ifSo}. If none is, ${instruction} --read ${field}=${field}`,
      );
    }
  }
}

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
