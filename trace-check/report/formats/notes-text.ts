/** The notes of a short report: one for each kind, and only those that the reader may need. */
import { obtain } from "../../../src/support/collections.ts";
import { byNumber, counted } from "../../../src/support/counted.ts";
import { joined, someOf } from "../../../src/support/text.ts";
import { type CheckResult, differenceText, printable } from "./result.ts";
import { countOthers } from "./rows.ts";
import { OWN_NAMES_ADVICE } from "./unread-advice.ts";

const MAX_NOTES = 3;

/** Many notes have the form `PLACE: KIND: NAMES`. */
const WITH_NAMES = /^(.*?): ((?:ignored|not|read) ?[^:]*, (?:because|so) [^:]*): (.*)$/;

const SILENT = "not checked, because they logged no call";
const UNKNOWN = "ignored, because the check does not know them";
/** The first needs no action, and the second only explains `UNKNOWN`. */
const ROUTINE = /^(ignored, because they claim nothing|a message of an unknown type shows)/;

/** Without it, the reader would look for the wrong entry. */
const ABOUT_INDEXES = /in this report$/;

/** Whether a note names the servers that have logged nothing. */
export function namesSilentServers({ notes }: CheckResult): boolean {
  return notes.some((note) => note.includes(SILENT));
}

/** Whether a note names the fields and messages that the format does not have. */
export function namesUnknownFields({ notes }: CheckResult): boolean {
  return notes.some((note) => note.includes(UNKNOWN));
}

/** The lines for the notes and for the safe differences from the paper. */
export function summarizeNotes(result: CheckResult): readonly string[] {
  const byKind = new Map<string, string[]>();
  for (const note of result.notes) obtain(byKind, findKind(note), () => []).push(note);

  const kinds = [...byKind.keys()].filter((kind) => !ROUTINE.test(kind));
  const needed = kinds.filter(isNeeded);
  const others = kinds.filter((kind) => !isNeeded(kind));
  const shown = [...needed, ...others.slice(0, Math.max(1, MAX_NOTES - needed.length))];
  const left = kinds.length - shown.length;
  return [
    ...shown.map((kind) => describeKind(kind, byKind.get(kind) ?? [], result)),
    ...(left > 0 ? [`--verbose has ${counted(left, "more kind")} of note`] : []),
    ...describeDifferences(result),
  ].map((note) => printable(`note  ${note}`));
}

/** These say what was not tested, or how to read the report. */
function isNeeded(kind: string): boolean {
  return kind === SILENT || kind === UNKNOWN || ABOUT_INDEXES.test(kind);
}

function findKind(note: string): string {
  return WITH_NAMES.exec(note)?.[2] ?? note.replace(/^.*?: /, "").replace(/\d+/g, "");
}

function describeKind(kind: string, notes: readonly string[], result: CheckResult): string {
  const [first = ""] = notes;
  const more = countOthers(notes.length - 1);
  const [, place, , own = ""] = WITH_NAMES.exec(first) ?? [];
  if (place === undefined) return first.replace(": ", () => `${more}: `);

  const where = result.rows.length > 1 ? `${place}${more}: ` : "";
  if (kind === SILENT) {
    const servers = own.split(", ");
    const verb = byNumber(servers.length, "it was", "they were");
    return `${where}${joined(servers)} logged nothing, so ${verb} not checked`;
  }

  const names = new Set(notes.flatMap((note) => WITH_NAMES.exec(note)?.[3]?.split(", ") ?? []));
  const text = `${where}${kind}: ${someOf([...names])}`;
  if (kind !== UNKNOWN) return text;
  return `${text}. ${OWN_NAMES_ADVICE}`;
}

function describeDifferences({ differences }: CheckResult): readonly string[] {
  const [first] = differences;
  if (first === undefined) return [];
  if (differences.length === 1) return [differenceText(first)];
  return [`this Raft differs safely from the paper in ${differences.length} ways: add --verbose`];
}
