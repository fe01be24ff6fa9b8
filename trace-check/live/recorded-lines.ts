/** Keeps the lines of a running program, and gives them to the stages as a file. */
import { TraceFormatError } from "../../src/trace/error.ts";
import type { Ignored } from "../kernel/read/interpreter.ts";
import { findSections } from "../read/files/sections.ts";
import { HEADER_LINE } from "../read/files/traces.ts";
import { runSync, type Work } from "../read/files/work.ts";
import { splitByGroup } from "../read/handlers/groups.ts";
import { readHeaderEntries } from "../read/mapping/canonical.ts";
import type { StageOptions } from "../stages/options.ts";
import type { Outcome } from "../stages/outcome.ts";
import { checkExecution } from "../stages/stages.ts";
import { writeLine } from "./recordable.ts";
import { StoredTexts } from "./stored-texts.ts";

/**
 * `HandlerChecker` keeps at most this much JSON. Of a log that has only grown it keeps the end, and
 * other fields whole. Behind that it certifies nothing, and no later line can explain a broken rule.
 * @limit traces
 */
export const MAX_RECORDED_BYTES = 256 * 1024 * 1024;

/** An outcome, or the question of NO VERDICT. */
export type Answer = Outcome | TraceFormatError;

/** A fuzzer that shrinks a failure, or seeks its harm, repeats the same few short runs. */
const RECENT = { answers: new Map<string, Answer>(), maxRuns: 8, maxLines: 500 };

export class RecordedLines {
  /** The number of the last line. */
  last = 0;
  readonly #file: string;
  readonly #mayChange: boolean;
  readonly #lines = new StoredTexts();
  /** Lines that the caller never changes. Most runs of a simulator never need their text. */
  readonly #unwritten: (readonly [unknown, readonly Ignored[]])[] = [];
  #isWhole = true;

  constructor(file: string, { mayChange }: { readonly mayChange: boolean }) {
    this.#file = file;
    this.#mayChange = mayChange;
  }

  /** Whether each line is kept. */
  get isWhole(): boolean {
    return this.#isWhole;
  }

  add(value: unknown, ignored: readonly Ignored[] = []): void {
    this.last++;
    if (!this.#mayChange) this.#unwritten.push([value, ignored]);
    else if (this.#lines.characters < MAX_RECORDED_BYTES) this.#write(value, ignored);
    else this.#isWhole = false;
  }

  #write(value: unknown, ignored: readonly Ignored[]): void {
    const text = this.#isWhole ? writeLine(value, ignored) : null;
    if (text === null) this.#isWhole = false;
    else this.#lines.add(text);
  }

  /** What `lockstep check` says of a file that ends with this line; null if that line is not kept. */
  check(last: number, options: StageOptions): Answer | null {
    for (const line of this.#unwritten.splice(0, last - this.#lines.count)) this.#write(...line);
    if (last > this.#lines.count) return null;

    const check = () => runSync(orQuestion(this.#checkGroups(last, options)));
    if (!options.isSimulated || last > RECENT.maxLines) return check();
    return recall(
      [this.#file, JSON.stringify(options), ...this.#lines.read(last)].join("\n"),
      check,
    );
  }

  *#readBatches(last: number) {
    let line = HEADER_LINE;
    for (const texts of this.#lines.read(last))
      yield texts.map((text) => ({ text, line: line++, hasEnd: true }));
  }

  /** Of several Raft groups, the one with the worst verdict counts. */
  *#checkGroups(last: number, options: StageOptions): Work<Answer> {
    const sections = yield* findSections({ file: this.#file }, () => this.#readBatches(last));

    const all: Answer[] = [];
    for (const section of sections)
      for (const group of yield* splitByGroup(section, readHeaderEntries([section])))
        all.push(yield* orQuestion(checkExecution([group], options)));

    const worst =
      all.find((it) => "broken" in it) ??
      all.find((it) => it instanceof TraceFormatError) ??
      all.find((it) => "part" in it && !it.part.counts.certifiedTraces) ??
      all[0];
    if (worst === undefined) throw new RangeError("a trace has no section");
    return worst;
  }
}

function recall(key: string, check: () => Answer): Answer {
  const { answers, maxRuns } = RECENT;
  const answer = answers.get(key) ?? check();
  answers.delete(key);
  answers.set(key, answer);

  const [oldest = key] = answers.keys();
  if (answers.size > maxRuns) answers.delete(oldest);
  return answer;
}

function* orQuestion(checking: Work<Answer>): Work<Answer> {
  try {
    return yield* checking;
  } catch (error) {
    if (error instanceof TraceFormatError) return error;
    throw error;
  }
}
