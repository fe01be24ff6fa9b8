/** In cached code, `log[s][i]` is one read. What is cached then does not depend on the other logs. */
import {
  HAS_KEY,
  HAS_MEMBER,
  KEY_COUNT,
  MEMBER_COUNT,
  type Question,
} from "../engine/cache/questions.ts";
import { type Code, code, type Path } from "./code.ts";

/** The code that reads a path. */
export function readOf(path: Path, isAtomic = false): Code {
  const keys = path.keys.map(({ js }) => js);
  const start = `${path.state}, ${path.variable}`;
  if (path.change !== undefined)
    return {
      ...code(`T.edits.readChanged(${path.change}, ${listPath(path)})`, "unknown", isAtomic),
      path,
    };
  if (keys.length === 0) return { ...code(`T.read(${start})`, "unknown", isAtomic), path };
  if (keys.length === 1) return { ...code(`T.readElement(${start}, ${keys[0]})`), path };
  return { ...code(`T.readPath(${start}, [${keys.join(", ")}])`), path };
}

/** The state, the variable and the keys of a path, as `T` takes them. */
export function listPath({ state, variable, keys }: Path): string {
  return `${state}, ${variable}, [${keys.map(({ js }) => js).join(", ")}]`;
}

function ask(question: Question, operand: string, path: Path): string | null {
  return path.change === undefined ? `T.ask(${question}, ${operand}, ${listPath(path)})` : null;
}

/** `element \in set`, if the set is a variable or the DOMAIN of a path. Otherwise null. */
export function askMembership(element: Code, { path, domainOf }: Code): string | null {
  // A set inside a variable has few values, and one tree serves all its elements.
  if (domainOf === undefined)
    return path?.keys.length === 0 ? ask(HAS_MEMBER, element.js, path) : null;
  const { change, state, variable, keys } = domainOf;
  if (change === undefined || keys.length > 0) return ask(HAS_KEY, element.js, domainOf);
  return `T.edits.hasChangedKey(${element.js}, ${change}, ${state}, ${variable})`;
}

/** `Cardinality(set)`, for the same sets. */
export function askSize({ path, domainOf }: Code): string | null {
  if (domainOf !== undefined) return ask(KEY_COUNT, "0", domainOf);
  return path?.keys.length === 0 ? ask(MEMBER_COUNT, "0", path) : null;
}

/** Whether code only reads a path whose keys cost nothing. It may then be repeated. */
export function isPlainRead({ path }: Code): boolean {
  return path?.keys.every(({ isAtomic }) => isAtomic) === true;
}

/** The variable, if one code reads all of it in the current state and the other in the next. */
export function variableInBothStates({ path: a }: Code, { path: b }: Code): number | null {
  if (a === undefined || b === undefined || a.keys.length + b.keys.length > 0) return null;
  if (a.change !== undefined || b.change !== undefined) return null;
  return a.variable === b.variable && a.state !== b.state ? a.variable : null;
}
