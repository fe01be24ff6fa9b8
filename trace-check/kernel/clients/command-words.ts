/** The words of a command. A certificate rests on `mayNumberBeServer` and `omitSerials`, so they are in the kernel. */

export const VERB = /\b(add|remove|delete|join|leave|promote|demote)/;
export const NOUN = /(node|server|peer|voter|member|learner|replica)s?\b/;
export const CHANGE = /reconfig|\bconf(ig|iguration)? ?change/;
/** Beside a name such as `n2`, one of these shows a change of the members. */
export const TOPIC = /config|\b(conf\b|member|voter|join|leave|promote|demote)/;
/** These are the words of a command of a store. */
export const DATA = /\b(val|value|amount|delta|key)\b/;

/** These name what a store does, where its fields have other names. */
const OPERATION = /\b(put|get|append|write|cas|incr\w*)\b/;
/** The fields with which a client numbers its requests. */
const SERIAL = /^(seq\w*|serial|client|session|request|req|nonce)( (id|no|num|number))?$/;

/** A text or a number in a command, and the keys that lead to it. */
export interface Leaf {
  readonly keys: readonly string[];
  readonly value: unknown;
}

/** Whether a number of JSON in this request may be a server. In `{"key":"x","value":2}` it is not. */
export function mayNumberBeServer(request: unknown): boolean {
  const words = joinWords(listLeaves(request));
  const isForStore = DATA.test(words) || OPERATION.test(words);
  return !isForStore || [VERB, NOUN, CHANGE, TOPIC].some((it) => it.test(words));
}

/** A request without the numbers that its client has given it. The 1 in `"seq":1` is no server. */
export function omitSerials(request: unknown): unknown {
  const isSerial = (key: string, it: unknown) =>
    typeof it === "number" && SERIAL.test(splitWords(key));
  return JSON.parse(JSON.stringify(request, (key, it) => (isSerial(key, it) ? null : it)));
}

/** A field that is null or false says nothing, as in `"isConfigChange":false`. */
export function listLeaves(value: unknown, keys: readonly string[] = []): readonly Leaf[] {
  if (value === undefined || value === null || value === false) return [];
  if (typeof value !== "object") return [{ keys, value }];
  return Object.entries(value).flatMap(([key, it]) =>
    listLeaves(it, [...keys, Array.isArray(value) ? "" : key]),
  );
}

/** All keys and values, as `splitWords` gives them. */
export function joinWords(leaves: readonly Leaf[]): string {
  return splitWords(leaves.flatMap(({ keys, value }) => [...keys, value]).join(" "));
}

/** `addVoter` and `add_voter` give `add voter`. */
export function splitWords(text: string): string {
  return text
    .replace(/([a-z])([A-Z])/g, "$1 $2")
    .replaceAll("_", " ")
    .toLowerCase();
}
