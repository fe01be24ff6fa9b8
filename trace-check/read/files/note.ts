/** A remark in a report. It is data until it is printed, so a new wording changes no report's choice. */
import type { TraceFormatError } from "../../../src/trace/error.ts";

/** The command that a note names. */
export const VERIFY_BY_TLC = "lockstep verify --engine tlc";

/** By kind: the words of each note that a short report treats in its own way. */
const WORDS = {
  unknownNames: "ignored, because the check does not know them",
  readByFields: "read by their fields, because the check does not know their names",
  claimsNothing: "ignored, because they claim nothing",
  notInFormat: "ignored, because they are not in the format",
  silentServers: "not checked, because they logged no call",
  unlistedServers: "not listed in the header, so they count only once a configuration names them",
  indexesFromZero: "its indexes count from 0: they are one more in this report",
  placeholderEntry: "its entry of term 0 is left out: indexes are one less in this report",
  tlcNeedsVerify: `TLC has not checked the wire traces. For that, add --certificate FILE, and run ${VERIFY_BY_TLC}`,
  unknownType:
    "a message of an unknown type shows what happened before what, which is evidence for reads. " +
    "It carries no entries and acknowledges none. If it carries entries, " +
    "log it as AppendEntriesRequest. If it says how much of the log its sender has, as a Fetch does, " +
    "log it as AppendEntriesResponse with matchIndex",
} as const;

/** A note that a short report ranks, or joins with others of its kind. */
export interface TypedNote {
  readonly kind: keyof typeof WORDS;
  /** The file or the trace. Left out if the note is about the whole run. */
  readonly place?: string;
  /** The fields, messages or servers that it is about. */
  readonly names?: readonly string[];
}

/** Any other note. Its writer gives it the words. */
export interface WrittenNote {
  /** One name for each sentence, such as `gapInSeq`. */
  readonly kind: string;
  /** What it is about, if notes of this kind are to be shown apart by that. */
  readonly subject?: string;
  /** The file or the line. Left out if the note is about the whole run. */
  readonly place?: string;
  readonly text: string;
}

/** A remark that is not a failure. */
export type Note = TypedNote | WrittenNote;

/** The note in one line. */
export function noteText(note: Note): string {
  return note.place ? `${note.place}: ${noteWords(note)}` : noteWords(note);
}

/** The note without its place. */
export function noteWords(note: Note): string {
  if ("text" in note) return note.text;
  return [WORDS[note.kind], note.names?.join(", ")].filter(Boolean).join(": ");
}

/** Notes with the same key say the same, but for their places, numbers and names. */
export function classifyNote(note: Note): string {
  return "subject" in note ? `${note.kind} ${note.subject}` : note.kind;
}

/** A question that does not stop the check. */
export function noteQuestion(question: TraceFormatError): WrittenNote {
  const { file, line, field, problem, remedy, cause } = question;
  return {
    kind: "question",
    subject: typeof cause === "string" ? cause : field,
    place: line === 0 ? file : `${file}:${line}`,
    text: `${field && `${field}: `}${problem}. ${remedy}`,
  };
}
