/** When two logged messages look the same. Their entries and voters are compared with the spec's. */
import { isSame, nameOf } from "./read/json.ts";
import type { Message } from "./read/read-message.ts";

export function looksSame(one: Message, other: Message): boolean {
  return (
    one.kind === other.kind &&
    one.from === other.from &&
    one.to === other.to &&
    one.term === other.term &&
    one.isPositive === other.isPositive &&
    one.index === other.index &&
    one.indexTerm === other.indexTerm &&
    one.leaderCommit === other.leaderCommit &&
    one.count === other.count &&
    one.isDone === other.isDone &&
    one.rest === other.rest &&
    isSame(one.commit, other.commit) &&
    (one.id === other.id || toKey(one.id) === toKey(other.id))
  );
}

/** Messages that look the same have the same hash. */
export function hashMessage(message: Message): number {
  const { from, to, term = 0, index = 0, leaderCommit = 0, count = 0, commit, rest = "" } = message;
  const id = toKey(message.id ?? 0);
  let hash = mix(mix(mix(mix(mix(mix(0, from), to), term), index), leaderCommit), count);
  if (typeof id === "number") hash = mix(mix(hash, id), id / 2 ** 32);
  const text = typeof id === "number" ? rest : id + rest;
  for (let at = 0; at < text.length; at++) hash = mix(hash, text.charCodeAt(at));
  return mix(hash, commit?.[0] ?? 0) >>> 2;
}

function mix(hash: number, value: number): number {
  const product = Math.imul(hash ^ value, 0x9e3779b1);
  return product ^ (product >>> 15);
}

/** Two ids are equal exactly if their keys are. A number is faster than its digits. */
export function toKey(id: unknown): string | number {
  if (typeof id === "number" && Number.isSafeInteger(id)) return id;
  const name = nameOf(id);
  return Number.isSafeInteger(Number(name)) && `${Number(name)}` === name ? Number(name) : name;
}
