/**
 * In a wire trace, a missing field has a meaning, such as 0 or false. So a field counts as missing
 * only if no unread value of the message may be that field.
 */
import type { Reading } from "./corrections.ts";
import { type Fields, isObject } from "./json.ts";
import { need } from "./verdict.ts";

/** By type of message: the fields that it may leave out. */
const OPTIONAL: Readonly<Record<string, readonly string[]>> = {
  RequestVoteRequest: ["lastLogIndex", "lastLogTerm"],
  RequestVoteResponse: ["voteGranted"],
  AppendEntriesRequest: ["prevLogIndex", "prevLogTerm", "entries", "leaderCommit"],
  AppendEntriesResponse: ["success", "matchIndex"],
  InstallSnapshotRequest: ["lastIncludedIndex", "lastIncludedTerm"],
};

/** A path is named like a field if it contains the field's name, or this part of it. */
const STEMS: Readonly<Record<string, RegExp>> = {
  matchIndex: /(?<!mis)match/i,
  leaderCommit: /commit/i,
};

/** What the messages of one type show about one field. */
class Evidence {
  /** Whether some message has the field. */
  isLogged = false;
  /** Whether the table gives it a source. */
  hasSource = false;
  /** The unread paths of messages that have the field. These are other fields. */
  readonly beside = new Set<string>();
  /** The unread paths of messages that lack the field, if their values fit it. */
  readonly instead = new Set<string>();
}

export class MissingFields {
  /** By type and field, with a space between them. */
  readonly #evidence = new Map<string, Evidence>();

  /** @param translated the format's fields of the message, after its translation */
  note({ own, row, type, message }: Reading, translated: Fields): void {
    const unread = message.rest === undefined ? [] : leavesOf(JSON.parse(message.rest));
    if (message.commit === undefined && own.commit !== undefined)
      unread.push(["commit", own.commit]);
    for (const field of OPTIONAL[type] ?? []) {
      const source = row?.fields[field];
      // A rejection promises no index. `a=a` states that the field has no other name.
      if ((field === "matchIndex" && message.kind !== "Ack") || source === field) continue;
      const evidence = this.#evidence.get(`${type} ${field}`) ?? new Evidence();
      this.#evidence.set(`${type} ${field}`, evidence);
      const isLogged = (translated[field] ?? null) !== null;
      evidence.isLogged ||= isLogged;
      evidence.hasSource ||= source !== undefined;
      // A source displaces the value that has the field's own name.
      const displaced = source !== undefined && field in own ? [[field, own[field]] as const] : [];
      for (const [path, value] of [...unread, ...displaced])
        if (isLogged) evidence.beside.add(path);
        else if (fits(field, value)) evidence.instead.add(path);
    }
  }

  finish(): void {
    for (const [key, { isLogged, hasSource, beside, instead }] of this.#evidence) {
      const [type, field = ""] = key.split(" ");
      const name = STEMS[field] ?? new RegExp(field, "i");
      for (const path of instead) {
        const mayBeField = isLogged || hasSource || name.test(path.replace(/\W|_/g, ""));
        const ifSo = isLogged ? "log it under one name" : `add --read ${field}=${path}`;
        const ifNot = hasSource ? "log the field in each message" : `add --read ${field}=${field}`;
        need(
          beside.has(path) || !mayBeField,
          `${field} is read as missing from a message of the type ${type} that has ${path}. ` +
            `If ${path} is that field, ${ifSo}. If not, ${ifNot}`,
        );
      }
    }
  }
}

/** Whether the field could have this value, and would then differ from a missing one. */
function fits(field: string, value: unknown): boolean {
  if (field === "entries") return Array.isArray(value) && value.length > 0;
  if (field === "success" || field === "voteGranted") return value === true;
  // A missing matchIndex does not mean 0.
  return /^-?\d+$/.test(`${value}`) && (field === "matchIndex" || Number(value) > 0);
}

/** The values in nested objects, with their paths. */
function leavesOf(object: Fields, prefix = ""): (readonly [path: string, value: unknown])[] {
  return Object.entries(object).flatMap(([name, value]) =>
    isObject(value) ? leavesOf(value, `${prefix}${name}.`) : [[prefix + name, value] as const],
  );
}
