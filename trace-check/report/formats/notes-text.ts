/** The notes of a short report: one for each kind, and only those that the reader may need. */

import { byNumber, counted } from "../../../src/support/counted.ts";
import { joined, someOf } from "../../../src/support/text.ts";
import { classifyNote, type Note, noteText, type TypedNote } from "../../read/files/note.ts";
import { type CheckResult, noteDifference, printable } from "./result.ts";
import { countOthers } from "./rows.ts";
import { OWN_NAMES_ADVICE } from "./unread-advice.ts";

const MAX_NOTES = 3;

/** The first needs no action, and the second only explains `unknownNames`. */
const ROUTINE: readonly TypedNote["kind"][] = ["claimsNothing", "unknownType"];

/** These say what was not tested, or how to read the indexes of the report. */
const NEEDED: readonly TypedNote["kind"][] = [
  "silentServers",
  "unknownNames",
  "indexesFromZero",
  "placeholderEntry",
];

function isOfKind(note: Note | undefined, kinds: readonly TypedNote["kind"][]): boolean {
  return kinds.some((kind) => kind === note?.kind);
}

/** Whether a note names the servers that have logged nothing. */
export function namesSilentServers({ notes }: CheckResult): boolean {
  return notes.some((note) => isOfKind(note, ["silentServers"]));
}

/** Whether a note names the fields and messages that the format does not have. */
export function namesUnknownFields({ notes }: CheckResult): boolean {
  return notes.some((note) => isOfKind(note, ["unknownNames"]));
}

/** The lines for the notes and for the safe differences from the paper. */
export function summarizeNotes(result: CheckResult): readonly string[] {
  const byKind = new Map<string, Note[]>();
  for (const note of result.notes)
    if (!isOfKind(note, ROUTINE))
      byKind.getOrInsertComputed(classifyNote(note), () => []).push(note);

  const groups = [...byKind.values()];
  const needed = groups.filter(([first]) => isOfKind(first, NEEDED));
  const others = groups.filter(([first]) => !isOfKind(first, NEEDED));
  const shown = [...needed, ...others.slice(0, Math.max(1, MAX_NOTES - needed.length))];
  const left = groups.length - shown.length;
  return [
    ...shown.map((notes) => describeGroup(notes, result)),
    ...(left > 0 ? [`--verbose has ${counted(left, "more kind")} of note`] : []),
    ...describeDifferences(result),
  ].map((note) => printable(`note  ${note}`));
}

function describeGroup(notes: readonly Note[], result: CheckResult): string {
  const first = notes[0] as Note;
  const more = countOthers(notes.length - 1);
  if (first.place === undefined) return noteText(first);
  const place = `${first.place}${more}`;
  if ("text" in first || first.names === undefined) return noteText({ ...first, place });

  const { kind, names } = first;

  const where = result.rows.length > 1 ? `${place}: ` : "";
  if (kind === "silentServers") {
    const verb = byNumber(names.length, "it was", "they were");
    return `${where}${joined(names)} logged nothing, so ${verb} not checked`;
  }

  const all = new Set(notes.flatMap((note) => ("text" in note ? [] : (note.names ?? []))));
  const text = `${where}${noteText({ kind })}: ${someOf([...all])}`;
  return kind === "unknownNames" ? `${text}. ${OWN_NAMES_ADVICE}` : text;
}

function describeDifferences({ differences }: CheckResult): readonly string[] {
  const [first] = differences;
  if (first === undefined) return [];
  if (differences.length === 1) return [noteText(noteDifference(first))];
  return [`this Raft differs safely from the paper in ${differences.length} ways: add --verbose`];
}
