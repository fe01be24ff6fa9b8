/** The survey of names for a running program. It guesses nothing, and has only the lines so far. */
import { requireRule } from "../../kernel/mapping.ts";
import type { ParsedLine, Section } from "../../read/files/sections.ts";
import { CanonicalLines, readHeaderEntries } from "../../read/mapping/canonical.ts";
import { takeCensus } from "../../read/mapping/census.ts";
import { Forms } from "../../read/mapping/sample.ts";
import type { Unknown } from "../../verdict/findings.ts";
import { listUnread } from "./unread.ts";

/** Most runs are shorter, so their lines are kept without a look at their forms. */
const FIRST_LINES = 2000;

export class RunningNames {
  readonly lines: CanonicalLines;
  readonly #start: Pick<Section, "file" | "header">;
  readonly #kept: ParsedLine[] = [];
  readonly #forms = new Forms();

  /** @throws TraceFormatError */
  constructor(file: string, header: ParsedLine) {
    this.#start = { file, header };
    this.lines = new CanonicalLines(this.#start);
  }

  /** The canonical form of the next line. @throws TraceFormatError */
  read(logged: ParsedLine): unknown {
    const { value } = this.lines.read(logged);

    const isEarly = this.#kept.length < FIRST_LINES;
    if (isEarly || (this.lines.hasUnclearNames && this.#forms.add(logged))) this.#kept.push(logged);
    return value;
  }

  /** It reads the kept lines again. */
  listUnknowns(): readonly Unknown[] {
    if (!this.lines.hasUnclearNames) return [];

    const { file, header } = this.#start;
    const stated = readHeaderEntries([this.#start]).map(requireRule);
    return listUnread(takeCensus([{ file, header: header.value, lines: this.#kept }], stated));
  }
}
