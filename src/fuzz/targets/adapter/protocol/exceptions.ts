/**
 * Decides which exceptions are the same bug, and names them. A place is a line of source code, such
 * as `log.go:12`. It has the name of the file, and never its folder. For example, an exception in
 * line 12 of log.go, called from line 80 of raft.go, is allowed as
 * `NeverThrows@log.go:12@raft.go:80`. The values in its message do not count, so "no entry 5" and
 * "no entry 7" from that place are one bug.
 */
import { maskValues } from "../../../engine/groups.ts";

/** The name of each exception begins with this. */
export const EXCEPTION = "NeverThrows: ";

/** The name by which `--allow` takes an exception begins with this. */
const ALLOWED = "NeverThrows@";

/** Such as `raft.go:12`, `raft.py", line 12` or `line 12`. */
const PLACE = /[\w-]+\.[a-z]{1,5}(?::|", line )\d+|\bline \d+/i;

/** The same with each dot of a file's name. Saved schedules have names by `PLACE`, so that stays. */
const WHOLE_PLACE = /\w[\w.-]*\.[a-z]{1,5}(?::|", line )\d+|\bline \d+/i;

/** A message may also have an address, such as peer.local:7001. */
const PLACE_IN_MESSAGE =
  /\w[\w.-]*\.(?:[cm]?[jt]s|go|rs|py|java|kt|scala|[ch](?:c|pp|xx)?|cs|rb|zig|exs?|erl|ml|hs|swift):\d+|\bline \d+/i;

/** A frame of a runtime, or of a helper that throws for its callers. */
const HELPER =
  /\bnode:|\bjava\.base\/|\/src\/runtime\/|\/rustc\/|\b(?:assert\w*|invariant|panicf?)\b/i;

/** The first frame may be a helper with any other name, so its caller counts too. */
const FRAMES = 2;

/** The line of our own file that calls the function of `fuzzRaft`, as the last place of a name. */
const OWN_LINE = /(?<=:\d+(?:@| at )function-adapter\.[jt]s):\d+$/;

/**
 * The form in which two names are compared. If the function of `fuzzRaft` throws by itself, its caller
 * is our own code. That line moves with our edits, and a stored name must still fit.
 */
function dropOwnLine(name: string): string {
  return name.replace(OWN_LINE, "");
}

/** The explanation of `NeverThrows`. What the program has thrown follows the first colon. */
export function describeThrow(server: string, thrown: string): string {
  return `${server} threw: ${thrown}`;
}

/** The message first, and then the frames from the innermost on. */
function readLines(explanation: string): readonly string[] {
  const lines = explanation.replace(/^[^:\n]*: /, "").split("\n");
  return lines[0]?.startsWith("Traceback") ? lines.toReversed() : lines;
}

/** Its message without values. That stays the same when the code is edited. */
export function nameMessage(explanation: string): string {
  return EXCEPTION + maskValues(readLines(explanation)[0] ?? "");
}

function readFrames(explanation: string) {
  const [message = "", ...stack] = readLines(explanation);
  // Go's stack begins with the code that has recovered from the panic.
  const thrownAt = stack.findLastIndex((each) => each.includes("runtime/panic.go")) + 1;
  const frames = stack.slice(thrownAt).filter((each) => PLACE.test(each) && !HELPER.test(each));
  return { message, frames: frames.slice(0, FRAMES) };
}

/** Where it was thrown, as far as its text shows that. The innermost place comes first. */
export function listPlaces(explanation: string): readonly string[] {
  const { message, frames } = readFrames(explanation);
  return [message, ...frames].flatMap(
    (line) => PLACE.exec(line)?.[0].replace('", line ', ":") ?? [],
  );
}

/**
 * The name for `--allow`, such as `NeverThrows@log.go:12@raft.go:80`: the place, and its caller. Null
 * if the text shows no place.
 */
export function namePlace(explanation: string): string | null {
  const { message, frames } = readFrames(explanation);
  const found = [PLACE_IN_MESSAGE.exec(message), ...frames.map((each) => WHOLE_PLACE.exec(each))];
  const places = found.flatMap((each) => each?.[0].replace(/", line |(?<=^line) /i, ":") ?? []);
  return places.length === 0 ? null : ALLOWED + [...new Set(places)].slice(0, FRAMES).join("@");
}

/** Whether a name has the form of `namePlace`. */
export function isPlaceName(name: string): boolean {
  return /^NeverThrows(@[\w.-]+:\d+)+$/.test(name);
}

/** Whether a name is that of this exception. Without its callers, it fits each of them. */
export function fitsPlace(name: string, explanation: string): boolean {
  const place = dropOwnLine(namePlace(explanation) ?? "");
  return isPlaceName(name) && `${place}@`.startsWith(`${dropOwnLine(name)}@`);
}

/** Its message without values, and its place. */
export function nameException(explanation: string): string {
  return dropOwnLine([nameMessage(explanation), ...listPlaces(explanation)].join(" at "));
}
