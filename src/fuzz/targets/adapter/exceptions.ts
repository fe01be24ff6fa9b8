/** Decides which exceptions are the same bug. */
import { maskValues } from "../../engine/groups.ts";

/** The name of each exception begins with this. */
export const EXCEPTION = "NeverThrows: ";

/** Such as `raft.go:12`, `raft.py", line 12` or `line 12`. */
const PLACE = /[\w-]+\.[a-z]{1,5}(?::|", line )\d+|\bline \d+/i;

/** A frame of a helper that throws for its callers. */
const HELPER = /\bnode:|\b(?:assert\w*|invariant|panicf?)\b/i;

/** The message first, and then the frames from the innermost on. */
function readLines(explanation: string): readonly string[] {
  const lines = explanation.replace(/^\S+ threw: /, "").split("\n");
  return lines[0]?.startsWith("Traceback") ? lines.toReversed() : lines;
}

/** Its message without values. That stays the same when the code is edited. */
export function nameMessage(explanation: string): string {
  return EXCEPTION + maskValues(readLines(explanation)[0] ?? "");
}

/** Its message without values, and the place that has thrown it, if the text has one. */
export function nameException(explanation: string): string {
  const [message = "", ...frames] = readLines(explanation);
  const frame = frames.find((each) => PLACE.test(each) && !HELPER.test(each)) ?? "";
  const places = [message, frame].flatMap((line) => PLACE.exec(line)?.[0] ?? []);
  return [nameMessage(explanation), ...places].join(" at ");
}
