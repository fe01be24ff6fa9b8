/** A remark in a report. It is data until it is printed, so a new wording changes no report's choice. */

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

/** A remark that is not a failure. A plain text gets no special treatment. */
export type Note = string | TypedNote;

/** The note in one line. */
export function noteText(note: Note): string {
  if (typeof note === "string") return note;
  const { kind, place, names } = note;
  return [place, WORDS[kind], names?.join(", ")].filter(Boolean).join(": ");
}
