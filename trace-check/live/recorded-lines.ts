/** Keeps the lines of a running program, and gives them to the stages as a file. */
import { TraceFormatError } from "../../src/trace/error.ts";
import type { ChecksOptions } from "../checks/checked.ts";
import { lineJson } from "../read/files/json.ts";
import { findSections } from "../read/files/sections.ts";
import { HEADER_LINE } from "../read/files/traces.ts";
import { runSync, type Work } from "../read/files/work.ts";
import { splitByGroup } from "../read/handlers/groups.ts";
import { readHeaderEntries } from "../read/mapping/canonical.ts";
import type { Outcome } from "../stages/outcome.ts";
import { checkExecution } from "../stages/stages.ts";
import { Question } from "../verdict/question.ts";

/**
 * `HandlerChecker` keeps at most this much JSON. A fault behind that gives a question.
 * @limit traces
 */
export const MAX_RECORDED_BYTES = 256 * 1024 * 1024;

const LINES_PER_BATCH = 128;

/** An outcome, or the question of NO VERDICT. */
export type Answer = Outcome | TraceFormatError;

/** A fuzzer that shrinks a failure, or seeks its harm, repeats the same few short runs. */
const RECENT = { answers: new Map<string, Answer>(), maxRuns: 8, maxLines: 500 };

export class RecordedLines {
  /** The number of the last line. */
  last = 0;
  readonly #file: string;
  readonly #mayChange: boolean;
  /** Each is JSON if the caller may change it. Most runs of a simulator never need that text. */
  readonly #lines: unknown[] = [];
  #bytes = 0;

  constructor(file: string, { mayChange }: { readonly mayChange: boolean }) {
    this.#file = file;
    this.#mayChange = mayChange;
  }

  /** Whether each line is kept. */
  get isWhole(): boolean {
    return this.#lines.length === this.last;
  }

  add(value: unknown): void {
    if (!this.#mayChange) this.#lines.push(value);
    else if (this.#bytes < MAX_RECORDED_BYTES) {
      const text = lineJson(value);
      this.#bytes += text.length;
      this.#lines.push(text);
    }
    this.last++;
  }

  /** What `lockstep check` says of a file that ends with this line. */
  check(last: number, options: ChecksOptions): Answer {
    if (last > this.#lines.length)
      return new Question(
        { file: this.#file, line: last },
        {
          problem: "the lines up to here may break a rule, and they are too many to keep in memory",
          remedy: "Write them to a file, and give it to checkTraces",
        },
      );

    const texts = this.#lines.slice(0, last).map(this.#mayChange ? String : lineJson);
    const check = () => runSync(orQuestion(this.#checkGroups(texts, options)));
    if (!options.isSimulated || last > RECENT.maxLines) return check();
    return recall([this.#file, JSON.stringify(options), ...texts].join("\n"), check);
  }

  /** Of several Raft groups, the one with the worst verdict counts. */
  *#checkGroups(texts: readonly string[], options: ChecksOptions): Work<Answer> {
    const lines = texts.map((text, position) => ({
      text,
      line: HEADER_LINE + position,
      hasEnd: true,
    }));
    const sections = yield* findSections({ file: this.#file }, function* () {
      for (let at = 0; at < lines.length; at += LINES_PER_BATCH)
        yield lines.slice(at, at + LINES_PER_BATCH);
    });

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
