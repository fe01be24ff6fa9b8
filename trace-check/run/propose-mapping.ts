/** `--write-mapping`: proposes one mapping for all traces, and tries the very text that it writes. */

import { TraceFormatError } from "../../src/trace/error.ts";
import type { Section } from "../read/files/sections.ts";
import type { Source } from "../read/files/source.ts";
import type { MalformedTrace } from "../read/files/traces.ts";
import { runAsync } from "../read/files/work.ts";
import { CanonicalLines } from "../read/mapping/canonical.ts";
import { parseMappingFile } from "../read/mapping/entries.ts";
import { makeGuess } from "../read/mapping/guess/guess.ts";
import { type Blank, makeBlank, writeLeft } from "../read/mapping/leftovers.ts";
import { type Draft, NEEDS_FIRST_INDEX, writeBlank, writeDraft } from "../read/mapping/write.ts";
import type { MappingProposal } from "../report/formats/result.ts";
import type { TraceRow } from "../report/formats/rows.ts";
import { createCompiledEngine } from "../search/steps/watch.ts";
import { writeCommand } from "../stages/advice.ts";
import { createProbe } from "../stages/stages.ts";
import { doubtDraft, FolderSample } from "../survey/names/draft.ts";
import { checkPaths } from "./check.ts";
import type { ConformanceOptions } from "./executions.ts";

/** What the file gets, and what a report says about it. */
export interface ProposedMapping {
  readonly text: string;
  readonly proposal: MappingProposal;
}

/** Give `add` to `checkPaths` as `onExecution`, and call `finish` after that check. */
export class MappingProposer {
  readonly #paths: readonly string[];
  readonly #file: string;
  readonly #options: ConformanceOptions;
  readonly #isAddition: boolean;
  readonly #sample = new FolderSample();
  /** A pipe can be read only once, so the trial gets what the check has read. */
  readonly #sources = new Set<Source>();

  /** @param isAddition whether `file` has the entries of `options.mapping` already */
  constructor(
    paths: readonly string[],
    file: string,
    { strict, lateStart, allow, read, mapping }: ConformanceOptions,
    isAddition = false,
  ) {
    this.#paths = paths;
    this.#file = file;
    this.#options = { strict, lateStart, allow, read, mapping };
    this.#isAddition = isAddition;
  }

  readonly add = async (sections: readonly Section[]): Promise<void> => {
    for (const { source } of sections) this.#sources.add(source);
    try {
      for (const section of sections) new CanonicalLines(section);
      await runAsync(this.#sample.add(sections));
    } catch (error) {
      // The check reports an invalid header.
      if (!(error instanceof TraceFormatError)) throw error;
    }
  };

  /** Null if no wire trace or handler trace could be read. */
  async finish(): Promise<ProposedMapping | null> {
    const { mapping = [], read = [] } = this.#options;
    const found = await runAsync(this.#sample.draft(this.#options, createProbe(this.#options)));
    if (found === null) return null;

    const stated = this.#isAddition
      ? read.filter((it) => !mapping.includes(it))
      : [...mapping, ...read];
    const draft = { ...found, stated: [...new Set(stated)] };
    if (draft.blanks.length > 0) return this.#describe(draft);

    const { rows, question } = await this.#try(writeDraft(draft, this.#isAddition));
    const unsettled = askAboutEntries(rows);
    if (unsettled.length > 0) return this.#describe({ ...draft, blanks: unsettled });

    const failed = rows.find(({ verdict }) => verdict === "FAILED");
    const cause = (failed ?? rows.find(hasNotPassed))?.causes[0];
    if (cause !== undefined) {
      const ending = failed ? `would break ${cause.name}` : "would not pass";
      const reason = `with the likely answer, ${cause.file}:${cause.line} ${ending}`;
      const doubted = doubtDraft(draft, reason, failed !== undefined);
      if (doubted.blanks.length > 0) return this.#describe(doubted);
    }
    return this.#describe(draft, rows, question);
  }

  /** Checks all traces as `--mapping` will. */
  async #try(text: string) {
    const entries = parseMappingFile(text);
    if ("fault" in entries) throw new RangeError(`the proposal is invalid: ${entries.fault}`);

    const own = this.#isAddition ? (this.#options.mapping ?? []) : [];
    const { rows, malformed } = await checkPaths([...this.#sources], {
      ...this.#listOptions([...own, ...entries]),
      engine: createCompiledEngine(),
      folder: this.#paths,
    });
    return { rows, question: malformed.find(({ isQuiet }) => !isQuiet) };
  }

  #listOptions(mapping: readonly string[]): ConformanceOptions {
    return { ...this.#options, read: [], mapping, mappingFile: this.#file };
  }

  #describe(draft: Draft, rows: readonly TraceRow[] = [], asked?: MalformedTrace): ProposedMapping {
    // To write the mapping again would add nothing.
    const question = asked?.kind === "names" ? { ...asked, repeats: true as const } : asked;
    const getsFurther =
      rows.some(({ verdict }) => ["PASSED", "UNCERTIFIED", "FAILED"].includes(verdict)) &&
      !rows.some(({ causes }) => causes.some(({ kind }) => kind === "names"));

    const proposal = {
      file: this.#file,
      guesses: draft.guesses.length,
      ignored: draft.ignores.length,
      blanks: draft.blanks.map(writeBlank),
      rows,
      ...(question && { question }),
      ...(draft.needsFirstIndex && { note: NEEDS_FIRST_INDEX }),
      ...(getsFurther && { command: writeCommand(this.#paths, this.#listOptions([])) }),
    };
    return { text: writeDraft(draft, this.#isAddition), proposal };
  }
}

/** Only the user knows whether such a setting describes a design, or hides a bug. */
function askAboutEntries(rows: readonly TraceRow[]): readonly Blank[] {
  const helping = rows
    .flatMap(({ causes }) => causes)
    .flatMap(({ setting, file, line }) =>
      setting?.startsWith("entry.") ? makeGuess(setting, `${file}:${line}`) : [],
    );
  return [...Map.groupBy(helping, writeLeft).values()].map((some) =>
    makeBlank(some, "a trace gets further with this setting, but a bug would look the same"),
  );
}

function hasNotPassed({ verdict }: TraceRow): boolean {
  return verdict === "NO VERDICT" || verdict === "UNCERTIFIED";
}
