/** Reports how the messages of a node were read. */
import type { Paired, Reading } from "../../fuzz/maelstrom/reading/wire-trace.ts";
import { withCommas } from "../progress.ts";

const PAIRED: Readonly<Record<keyof Paired, string>> = {
  byId: "by in_reply_to",
  byOrder: "with the only open request",
  amongSeveral: "with several requests that they may answer",
};

/**
 * The readings of all runs as one. A run may not have met every type or field. A reading says what
 * Lockstep took each type of message and each field for: see `Reading`. Brief lines name only what
 * was not checked.
 */
export function readingLines(
  readings: readonly Reading[],
  { isBrief = false } = {},
): readonly string[] {
  const all = readings.flatMap(({ types }) => types);
  const lines = [...new Set(all.map(({ type }) => type))].sort().flatMap((name) => {
    const same = all.filter(({ type }) => type === name);
    // If runs disagree on a meaning or on the path of a field, the last run wins.
    const meaning = same.at(-1)?.as ?? "";
    if (meaning === "unknown") return [`${name}: not understood`];
    if (meaning === "ignore") return [`${name}: ignored, not checked`];
    // A meaning such as "pre-vote" or "client traffic" names no message of the spec.
    if (!/Request|Response/.test(meaning)) return [`${name}: ${meaning}, not checked`];
    if (isBrief) return [];
    const fields = Object.entries(Object.assign({}, ...same.map((each) => each.fields)));
    const pairs = Object.entries(PAIRED).flatMap(([how, text]) => {
      const count = same.reduce((sum, { paired }) => sum + (paired?.[how as keyof Paired] ?? 0), 0);
      return count === 0 ? [] : `${withCommas(count)} ${text}`;
    });
    return [
      `${name}: ${meaning}`,
      `  ${fields.map(([field, path]) => `${field}=${path}`).join(" ")}`,
      ...(pairs.length === 0 ? [] : [`  paired ${pairs.join(", ")}`]),
    ];
  });
  const entries = readings.flatMap((reading) => reading.entries ?? []);
  const compared = new Set(entries.flatMap((each) => each.compared));
  const notComparedInSomeRun = new Set(entries.flatMap((each) => each.notCompared));
  // A field of an entry is listed as not compared only if no run has compared it.
  const ignored = [...notComparedInSomeRun.difference(compared)];
  if (entries.length > 0) {
    const entry = `entry.term=${entries[0]?.term ?? "?"} entry.command=${[...compared].join(",") || "(nothing)"}`;
    lines.push(
      ...(isBrief && ignored.length === 0 && compared.size > 0 ? [] : [entry]),
      ...(ignored.length === 0 ? [] : [`  not compared: ${ignored.join(", ")}`]),
      ...(compared.size > 0
        ? []
        : ["  Two different commands look the same. Add --read entry.command=PATH."]),
    );
  }
  if (all.length === 0 && lines.length === 0) return [];
  lines.push(
    isBrief
      ? "Lockstep recognized the fields by their names. --verbose shows how."
      : "If this is wrong, correct it with --read (docs/maelstrom-and-mit.md).",
  );
  return lines.map((line, index) => `${index === 0 ? "read" : "    "}     ${line}`);
}
