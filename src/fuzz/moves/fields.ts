/** The parts of which moves are made. Each knows its text, its servers, and its simpler values. */
import type { Random } from "../../support/random.ts";
import { MESSAGES } from "../../trace/protocol/index.ts";

export interface Field<Value> {
  /** Its words. A default has none. */
  format(value: Value): string;
  /** Takes its words from the front of the list. Null if they do not fit. */
  read(words: string[], options: { readonly hasOwnTypes?: boolean }): Value | null;
  listServers?(value: Value): readonly number[];
  /** Gives each server its position in `kept`. One that is not kept gets -1, or leaves its list. */
  rename?(value: Value, kept: readonly number[]): Value;
  /** The values that the shrinker tries in its place, the simplest first. */
  simplify?(value: Value): readonly Value[];
  /** The shrinker keeps a simpler value only if this is lower, or the run gets shorter. */
  measure?(value: Value): number;
  /** A random value, in a cluster of these servers. */
  draw?(random: Random, servers: readonly number[]): Value;
}

const MAX_MEASURE = 99;

function parseCount(digits = ""): number | null {
  return /^\d{1,6}$/.test(digits) ? Number(digits) : null;
}

/** Names count from 1 and indexes from 0, so `s2` has index 1. */
function name(prefix: string): Field<number> {
  return {
    format: (index) => `${prefix}${index + 1}`,
    read: (words) => {
      const word = words.shift();
      const number = word?.startsWith(prefix) ? parseCount(word.slice(prefix.length)) : null;
      return number ? number - 1 : null;
    },
  };
}

/** Such as `s1,s3`. */
function list(item: Field<number>): Field<readonly number[]> {
  return {
    format: (indexes) => indexes.map(item.format).join(","),
    read: (words) => {
      const indexes = (words.shift() ?? "").split(",").map((each) => item.read([each], {}));
      return indexes.every((each) => each !== null) ? indexes : null;
    },
  };
}

/** A field that follows a word, as in `to s2`. */
export function after<Value>(word: string, field: Field<Value>): Field<Value> {
  return {
    ...field,
    format: (value) => `${word} ${field.format(value)}`,
    read: (words, options) => (words.shift() === word ? field.read(words, options) : null),
  };
}

export const SERVER: Field<number> = {
  ...name("s"),
  listServers: (server) => [server],
  rename: (server, kept) => kept.indexOf(server),
  draw: (random, servers) => random.pick(servers),
};

export const SERVERS: Field<readonly number[]> = {
  ...list(SERVER),
  listServers: (servers) => servers,
  rename: (servers, kept) =>
    servers
      .map((each) => kept.indexOf(each))
      .filter((each) => each >= 0)
      .sort(),
};

export const LEARNERS: Field<readonly number[]> = {
  ...SERVERS,
  format: (servers) => (servers.length === 0 ? "" : `with ${SERVERS.format(servers)}`),
  read: (words) => (words[0] === "with" ? SERVERS.read(words.splice(0, 2).slice(1), {}) : []),
  simplify: (servers) => (servers.length > 0 ? [[]] : []),
  measure: ({ length }) => length,
};

export const CLIENT = name("c");

export const CLIENTS: Field<readonly number[]> = {
  ...list(CLIENT),
  simplify: (clients) => (clients.length > 1 ? clients.map((each) => [each]) : []),
  measure: ({ length }) => length,
};

/** The type of a message. An adapter has its own types. */
export const MESSAGE: Field<string> = {
  format: (type) => type,
  read: (words, { hasOwnTypes }) => {
    const word = words.shift();
    return (hasOwnTypes ? word : MESSAGES.find((each) => each === word)) ?? null;
  },
};

/** How many messages of its type were sent later on its link, such as `~2`. */
export const AGE: Field<number> = {
  format: (age) => (age === 0 ? "" : `~${age}`),
  read: (words) => {
    const word = words.shift() ?? "~0";
    return word.startsWith("~") ? parseCount(word.slice(1)) : null;
  },
  simplify: (age) => (age === 0 ? [] : [...new Set([0, Math.floor(age / 2), age - 1])]),
  measure: (age) => Math.min(age, MAX_MEASURE),
};

/** Of the steps not persisted yet, how many still reach the disk. */
export const SURVIVING_STEPS: Field<number> = {
  format: (count) => (count === 0 ? "" : `after ${count}`),
  read: (words) => (words[0] === "after" ? parseCount(words.splice(0, 2)[1]) : 0),
  simplify: (count) => (count > 0 ? [0] : []),
  measure: (count) => Math.min(count, MAX_MEASURE),
};

/** At most so many entries. */
export const ENTRIES: Field<number> = {
  format: String,
  read: (words) => parseCount(words.shift()) || null,
  simplify: (count) => (count > 1 ? [1] : []),
  measure: (count) => Math.min(count, MAX_MEASURE),
};

/** Whether a client repeats its last read, with the same id. */
export const AGAIN: Field<boolean> = {
  format: (again) => (again ? "again" : ""),
  read: (words) => words[0] === "again" && words.shift() !== undefined,
  simplify: (again) => (again ? [false] : []),
};
