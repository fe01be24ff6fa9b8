/** In cached code, `log[s][i]` is one read. What is cached then does not depend on the other logs. */
import { type Code, code, type Path } from "./code.ts";

/** The code that reads a path. */
export function readOf(path: Path, isAtomic = false): Code {
  const keys = path.keys.map(({ js }) => js);
  const start = `${path.state}, ${path.variable}`;
  if (keys.length === 0) return { ...code(`T.read(${start})`, "unknown", isAtomic), path };
  if (keys.length === 1) return { ...code(`T.readElement(${start}, ${keys[0]})`), path };
  return { ...code(`T.readPath(${start}, [${keys.join(", ")}])`), path };
}

/** Whether code only reads a path whose keys cost nothing. It may then be repeated. */
export function isPlainRead({ path }: Code): boolean {
  return path?.keys.every(({ isAtomic }) => isAtomic) === true;
}

/** The variable, if one code reads all of it in the current state and the other in the next. */
export function variableInBothStates({ path: a }: Code, { path: b }: Code): number | null {
  if (a === undefined || b === undefined || a.keys.length + b.keys.length > 0) return null;
  return a.variable === b.variable && a.state !== b.state ? a.variable : null;
}
