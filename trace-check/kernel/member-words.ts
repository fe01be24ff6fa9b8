/**
 * Whether a command may be about the members of the cluster. Where servers are numbered, almost any
 * command has the name of one. So a number needs more words around it than another name does.
 */
import type { Reader } from "./reader.ts";

type Servers = Reader["servers"];

const VERB = /\b(add|remove|delete|join|leave|promote|demote)/;
const NOUN = /(node|server|peer|voter|member|learner|replica)s?\b/;
const CHANGE = /reconfig|\bconf(ig|iguration)? ?change/;
/** Beside a name such as `n2`, one of these is enough. */
const TOPIC = /config|\b(conf\b|member|voter|join|leave|promote|demote)/;
/** These are the words of a command of a store. */
const DATA = /\b(val|value|amount|delta|key)\b/;
/** Each sign of a change has one of these, and most commands have none. */
const ANY_WORD = /conf|member|voter|join|leave|promote|demote|node|server|peer|learner|replica/i;
const NUMBER = /^\d+$/;

/** A text or a number in a command, and the keys that lead to it. */
interface Leaf {
  readonly keys: readonly string[];
  readonly value: unknown;
}

/** Whether an entry with this content seems to change the members. */
export function seemsToChangeMembers(content: unknown, servers: Servers): boolean {
  if (!ANY_WORD.test(JSON.stringify(content))) return false;

  const leaves = listLeaves(content);
  const named = leaves.flatMap((leaf) => listNames(leaf).filter((it) => servers.has(it)));
  if (named.length === 0) return false;

  const words = joinWords(leaves);
  const isAction = VERB.test(words) && NOUN.test(words) && !DATA.test(words);
  if (isAction || CHANGE.test(words)) return true;

  const namesSurely = named.some((name) => !NUMBER.test(name)) || new Set(named).size > 1;
  if (TOPIC.test(words) && (namesSurely || VERB.test(words))) return true;
  return leaves.some((leaf) => isListOfMembers(leaf) && servers.has(String(leaf.value)));
}

/** Whether a number of JSON in this request may be a server. In `{"key":"x","value":2}` it is not. */
export function mayNumberBeServer(request: unknown): boolean {
  const words = joinWords(listLeaves(request));
  return !DATA.test(words) || [VERB, NOUN, CHANGE, TOPIC].some((it) => it.test(words));
}

/** A field that is null or false says nothing, as in `"isConfigChange":false`. */
function listLeaves(value: unknown, keys: readonly string[] = []): readonly Leaf[] {
  if (value === undefined || value === null || value === false) return [];
  if (typeof value !== "object") return [{ keys, value }];
  return Object.entries(value).flatMap(([key, it]) =>
    listLeaves(it, [...keys, Array.isArray(value) ? "" : key]),
  );
}

function listNames({ keys, value }: Leaf): readonly string[] {
  const text = String(value);
  return [...keys, text, ...text.split(/\s+/), ...text.split(/[^\w.-]+/)];
}

/** As in `"voters":[1,2,3]`. */
function isListOfMembers({ keys }: Leaf): boolean {
  return keys.at(-1) === "" && NOUN.test(splitWords(keys.at(-2) ?? ""));
}

function joinWords(leaves: readonly Leaf[]): string {
  return splitWords(leaves.flatMap(({ keys, value }) => [...keys, value]).join(" "));
}

function splitWords(text: string): string {
  return text
    .replace(/([a-z])([A-Z])/g, "$1 $2")
    .replaceAll("_", " ")
    .toLowerCase();
}
