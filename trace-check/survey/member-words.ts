/**
 * Guesses whether a command is about the members of the cluster. Where servers are numbered, almost
 * any command has the name of one. So a number needs more words around it than another name does.
 *
 * The kernel is given this guess. It can add the assumption `unmarkedChange`, and nothing else.
 */
import {
  CHANGE,
  DATA,
  joinWords,
  type Leaf,
  listLeaves,
  NOUN,
  splitWords,
  TOPIC,
  VERB,
} from "../kernel/clients/command-words.ts";

/** Each sign of a change has one of these, and most commands have none. */
const ANY_WORD = /conf|member|voter|join|leave|promote|demote|node|server|peer|learner|replica/i;
const NUMBER = /^\d+$/;

/** Whether an entry with this content seems to change the members. */
export function seemsToChangeMembers(
  content: unknown,
  servers: ReadonlyMap<string, number>,
): boolean {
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

function listNames({ keys, value }: Leaf): readonly string[] {
  const text = String(value);
  return [...keys, text, ...text.split(/\s+/), ...text.split(/[^\w.-]+/)];
}

/** As in `"voters":[1,2,3]`. */
function isListOfMembers({ keys }: Leaf): boolean {
  return keys.at(-1) === "" && NOUN.test(splitWords(keys.at(-2) ?? ""));
}
