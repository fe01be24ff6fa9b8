/** Checks only the format of a file. It uses the same decoder as the check. */

import { TraceFormatError } from "../../src/trace/error.ts";
import {
  errorIn,
  type LintFinding,
  type LintReport,
  MAX_ERRORS,
  warningsIn,
} from "../../src/trace/lint.ts";
import { WarningCollector } from "../../src/trace/lint-collector.ts";
import type { LintWarning } from "../../src/trace/lint-warning.ts";
import { handlerCalls } from "../checks/calls.ts";
import type { StepLine } from "../read/files/merge.ts";
import { type Note, noteWords } from "../read/files/note.ts";
import { type Section, sectionsOf } from "../read/files/sections.ts";
import { runAsync } from "../read/files/work.ts";
import { Indexing } from "../read/handlers/indexing.ts";
import { References } from "../read/lenient/references.ts";
import { StepReader } from "../read/lenient/steps.ts";
import { mapSections } from "../read/mapping/canonical.ts";
import { isWireHeader } from "../read/wire/format.ts";
import { WireReader } from "../read/wire/read.ts";
import { formatOf, hasCalls } from "./executions.ts";

const NONSTANDARD_FORM = { rule: "writtenOtherwise", line: 0, count: 1 } as const;
const REMEDY = "spec/TRACE.md has the form that is checked fastest";

/**
 * Checks the format of a file. A deviation that can be decoded is a warning. Any other is an error.
 */
export async function lintFile(file: string): Promise<LintReport> {
  const linter = new FileLinter(file);
  await linter.run();
  return linter.report();
}

class FileLinter {
  readonly #file: string;
  /** The errors with the lowest line numbers. */
  readonly #errors: LintFinding[] = [];
  readonly #warnings: LintWarning[] = [];
  #errorCount = 0;
  #events = 0;

  constructor(file: string) {
    this.#file = file;
  }

  /** Checks each section. An error in one does not stop the others. */
  async run(): Promise<void> {
    const addError = (error: unknown) => this.#addError(error);
    const sections = await sectionsOf({ file: this.#file }).catch(addError);
    for (const logged of sections ?? []) {
      const isSteps = formatOf([logged], {}) === "steps";
      const [section] = isSteps
        ? [logged]
        : ((await runAsync(mapSections([logged])).catch(addError)) ?? []);
      if (section === undefined) continue;
      const warnings = (await this.#lint(section).catch(addError)) ?? [];
      this.#warnings.push(...section.notices.notes.map(warningOfNotice), ...warnings);
    }
  }

  report(): LintReport {
    const findings = [...this.#errors, ...warningsIn(this.#file, this.#warnings)];
    return { file: this.#file, events: this.#events, findings, errors: this.#errorCount };
  }

  /** Reads a section with the decoder of its format, and returns the warnings. */
  async #lint(section: Section): Promise<readonly LintWarning[]> {
    if (hasCalls([section], {})) return await this.#lintCalls(section);
    if (!isWireHeader(section.header.value)) return await this.#lintSteps(section);
    await new WireReader([section]).read(() => this.#events++);
    return [];
  }

  /** Stops at the first error. */
  async #lintCalls(section: Section): Promise<readonly LintWarning[]> {
    for await (const calls of handlerCalls(section, new Indexing())) this.#events += calls.length;
    return [];
  }

  /** Continues after a malformed line. */
  async #lintSteps(section: Section): Promise<readonly LintWarning[]> {
    const references = new References();
    const reader = new StepReader(section, references);
    const collector = new WarningCollector(reader.header);
    const take = (lines: readonly StepLine[]) => {
      for (const { events, line } of lines) {
        for (const event of events) collector.take(event, line);
        this.#events += events.length;
      }
    };
    // Once a logger uses its own message ids, the lines must wait until all ids are known.
    const waiting: StepLine[] = [];
    for await (const lines of reader.lines((error) => this.#addError(error))) {
      if (references.writtenIds.size === 0) take(lines);
      else waiting.push(...lines);
    }
    references.resolveIds(waiting);
    take(waiting);
    return collector.found();
  }

  /**
   * Counts an error of the format, and keeps it if it is among the first.
   *
   * @throws any other error
   */
  #addError(error: unknown): undefined {
    if (!(error instanceof TraceFormatError)) throw error;
    this.#errorCount++;
    this.#errors.push(errorIn(this.#file, error.line, error));
    this.#errors.sort((one, other) => one.line - other.line);
    this.#errors.splice(MAX_ERRORS);
  }
}

/** A finding has its location in fields of its own. */
function warningOfNotice(notice: Note): LintWarning {
  return { ...NONSTANDARD_FORM, problem: noteWords(notice), remedy: REMEDY };
}
