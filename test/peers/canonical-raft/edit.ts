/** Small edits of canonical/raft's source. `isPlanted` is true in the runs that have the edit. */
import type { Edit } from "../real-bugs/bug.ts";

/** Makes a condition false. `before` is text in front of it, which makes the match unique. */
export function never(file: string, condition: string, before = ""): Edit {
  return { file, text: before + condition, replacement: `${before}!isPlanted && ${condition}` };
}

/** Puts another expression in the place of one. */
export function instead(file: string, text: string, other: string, before = ""): Edit {
  return {
    file,
    text: before + text,
    replacement: `${before}(isPlanted ? (${other}) : (${text}))`,
  };
}

/** Runs statements in front of a text. */
export function insert(file: string, text: string, statements: string): Edit {
  return { file, text, replacement: `if (isPlanted) { ${statements} }\n${text}` };
}

/** Leaves a statement out. */
export function skip(file: string, text: string): Edit {
  return { file, text, replacement: `if (!isPlanted) ${text}` };
}
