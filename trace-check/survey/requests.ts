/** Whether a trace logs requested commands in the form that they have in their entries. */
import type { DecodedCall } from "../kernel/read/decode.ts";
import { isObject, toList } from "../kernel/read/json.ts";
import type { FileLocation } from "../read/files/traces.ts";
import type { Doubted } from "../verdict/doubt.ts";
import type { Unknown } from "../verdict/findings.ts";
import { Question } from "../verdict/question.ts";
import { valueText } from "../violations/invariants/violation.ts";

/** A faulty server may lose fewer commands than this, and have none of them in an entry. */
const MIN_COMMANDS = 3;
/** The first commands and entries settle it. */
const MAX_KEPT = 200;

/** If an entry has bytes and `asked` has the decoded command, each answer looks wrong. */
export class RequestForms implements Unknown {
  readonly doubts: Doubted = ["answer"];
  readonly #commands = new Map<string, FileLocation>();
  readonly #entries = new Set<string>();

  /** Whether no entry has all words of any command. A wrapped or stamped command keeps its words. */
  get differ(): boolean {
    if (Math.min(this.#commands.size, this.#entries.size) < MIN_COMMANDS) return false;

    const entries = [...this.#entries].map((json) => new Set(listWords(json)));
    const isInEntry = (words: readonly string[]) =>
      entries.some((entry) => words.every((word) => entry.has(word)));
    return ![...this.#commands.keys()].map(listWords).some(isInEntry);
  }

  /** Takes a canonical line of a handler trace. */
  takeCall({ asked, sent, state }: DecodedCall, place: FileLocation): void {
    for (const { command, read } of toList(asked))
      if (!read && command !== undefined && this.#commands.size < MAX_KEPT)
        this.#commands.set(JSON.stringify(command), place);

    if (this.#commands.size === 0 || this.#entries.size >= MAX_KEPT) return;
    const logged: unknown[] = [state?.log, ...toList(sent).map(({ entries }) => entries)];
    for (const entry of logged.flat(2).filter(isObject))
      if (Object.keys(entry).some((key) => key !== "term" && key !== "index"))
        this.#entries.add(JSON.stringify(entry));
  }

  askAbout(): Question | null {
    const [first] = this.#commands;
    if (first === undefined || !this.differ) return null;

    const [command, place] = first;
    return new Question(place, {
      cause: "unencodedRequest",
      field: "asked",
      problem: `no entry has any requested command. This line requests ${valueText(command)}`,
      withoutOptions: ["Log each requested command as it stands in its entry, after you encode it"],
    });
  }
}

function listWords(json: string): readonly string[] {
  return json.match(/[\p{L}\p{N}]+/gu) ?? [];
}
