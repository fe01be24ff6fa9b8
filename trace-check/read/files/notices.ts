/** The notes on how a file was read. The check goes by their kinds, and never by their words. */
import { type Note, noteText } from "./note.ts";

type NoticeKind =
  /** Something was not read, and it may have been a message or a state. */
  | "unread"
  /** The encoding has lost characters, so equal texts may not be equal. */
  | "lostCharacters"
  /** Something was read, and says nothing about votes or logs. A pre-vote is an example. */
  | "claimsNothing"
  /** Nothing of the trace is lost. For example, a line of plain text was left out. */
  | "remark";

/** Each note is kept once. */
export class Notices {
  readonly #byText = new Map<string, { note: Note; kind: NoticeKind }>();

  get size(): number {
    return this.#byText.size;
  }

  /** They go into a result in this form. */
  get notes(): readonly Note[] {
    return Array.from(this.#byText.values(), ({ note }) => note);
  }

  [Symbol.iterator](): Iterator<string> {
    return this.#byText.keys();
  }

  add(note: Note, kind: NoticeKind = "unread"): this {
    this.#byText.set(noteText(note), { note, kind });
    return this;
  }

  addAll(...others: readonly Notices[]): this {
    for (const other of others)
      for (const [text, each] of other.#byText) this.#byText.set(text, each);
    return this;
  }

  removeAll(other: Notices): void {
    for (const text of other) this.#byText.delete(text);
  }

  /** The texts of these kinds. */
  list(...kinds: readonly NoticeKind[]): readonly string[] {
    return [...this.#byText].flatMap(([text, { kind }]) => (kinds.includes(kind) ? text : []));
  }

  /** Those that may explain why a trace seems to have nothing to check. */
  listLosses(): readonly string[] {
    return this.list("unread", "lostCharacters");
  }
}

/** The notices of all files of an execution. */
export function gatherNotices(sections: readonly { readonly notices: Notices }[]): Notices {
  return sections.reduce((all, { notices }) => all.addAll(notices), new Notices());
}
