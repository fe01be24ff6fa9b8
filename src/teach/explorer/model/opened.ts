/** Checks the files that the user has opened, and gives each trace its row. A worker runs this. */
import {
  ANSWER,
  type Answer,
  IS_OF_ETCD,
  loadReadableSteps,
  type MalformedTrace,
  type Source,
} from "../../../../trace-check/browser.ts";
import { checkRowsForViewer, type ViewedRow } from "../../../../trace-check/viewer.ts";
import { type Embedded, embeddedSteps } from "./embedded.ts";

/** The options of `lockstep check` that the page can give to one trace. */
export interface Answers extends Pick<Answer, "lateStart" | "read"> {
  readonly from?: "etcd-raft";
}

/** Why a trace has no verdict. */
export interface OpenQuestion extends MalformedTrace {
  /** The options that probably answer it. */
  readonly answer?: Answers;
}

/** One trace, as the report of `lockstep check` has it. */
export interface OpenedRow extends Pick<ViewedRow, "name" | "execution" | "verdict" | "cause"> {
  readonly files: readonly string[];
  readonly questions: readonly OpenQuestion[];
  /** The options with which it was checked. */
  readonly answers: Answers;
  /** Only if it was checked again, alone: the notes of that check. */
  readonly notes?: readonly string[];
  /**
   * An `Embedded` as JSON, because a folder may have many traces, and the page needs one at a time.
   * Null if there is nothing to draw.
   */
  readonly shown: string | null;
}

/** The rows of some files, and the notes of their check. */
export interface OpenedRows {
  readonly rows: readonly OpenedRow[];
  readonly notes: readonly string[];
}

/** Checks files together. With `again`, it checks only that row, with its `answers`. */
export async function checkOpened(
  sources: readonly Source[],
  again?: Omit<OpenedRow, "shown">,
): Promise<OpenedRows> {
  const answers = again?.answers ?? {};
  const { rows, notes } = await checkRowsForViewer(selectFiles(sources, again?.files), answers);
  // A file may have several traces, and an answer is only for one of them.
  const same = rows.filter((it) => it.name === again?.name && it.execution === again.execution);
  const opened: OpenedRow[] = [];
  for (const row of same.length > 0 ? same : rows) {
    const own = await describeRow(row, sources, answers);
    // This question has only one answer, so the page gives it.
    if (answers.from === undefined && row.malformed.some((it) => it[IS_OF_ETCD]))
      opened.push(...(await checkOpened(sources, { ...own, answers: { from: "etcd-raft" } })).rows);
    else opened.push(again ? { ...own, notes } : own);
  }
  return { rows: opened, notes };
}

function selectFiles(sources: readonly Source[], files?: readonly string[]): readonly Source[] {
  return sources.filter(({ file }) => files?.includes(file) ?? true);
}

async function describeRow(
  row: ViewedRow,
  sources: readonly Source[],
  answers: Answers,
): Promise<OpenedRow> {
  const { name, execution, verdict, cause, files, malformed, recording, steps } = row;
  const own = selectFiles(sources, files);
  const shown = recording ?? (steps ? embeddedSteps(steps) : await readBeginning(row, own));
  const common = { name, ...(execution !== undefined && { execution }), verdict, files, answers };
  if (shown === null && !malformed.some(hasRemedy) && !own.some(mayBeTrace))
    return { ...common, cause: NO_TRACE, questions: [askForTrace(name)], shown };

  const questions = malformed.map((it) => {
    const answer = it[ANSWER] && addAnswer(answers, it[ANSWER]);
    return answer ? { ...it, answer } : it;
  });
  return { ...common, cause, questions, shown: shown && JSON.stringify(shown) };
}

/** The steps before the first error of a step trace. Null for any other trace. */
async function readBeginning(row: ViewedRow, own: readonly Source[]): Promise<Embedded | null> {
  const { trace, traces } = await loadReadableSteps(own);
  // Of several traces in these files, it could be another one.
  return trace !== null && traces === 1 && !row.sharesFile ? embeddedSteps(trace) : null;
}

/** Null if the answer adds nothing, so that the same question would come again. */
function addAnswer(given: Answers, { lateStart, read = [] }: Answer): Answers | null {
  const added = read.filter((entry) => !given.read?.includes(entry));
  if (added.length === 0 && lateStart === (given.lateStart && lateStart)) return null;
  return { ...given, ...(lateStart && { lateStart }), read: [...(given.read ?? []), ...added] };
}

const NO_TRACE = "this is no trace";

function askForTrace(file: string): OpenQuestion {
  const remedy = "Open a file that a logger has written, such as run.ndjson";
  return { file, line: 0, field: "", message: NO_TRACE, problem: NO_TRACE, remedy };
}

/** Whether the checker has recognized the file, and knows a command that reads it. */
function hasRemedy({ command, repeats, [IS_OF_ETCD]: isOfEtcd }: MalformedTrace): boolean {
  return isOfEtcd === true || (command !== undefined && !repeats);
}

const SIGN_OF_TRACE = /lockstep-raft-(wire|handlers|trace)|(term|server)\\*"\s*:/i;

/** A trace shows what it is long before this. */
const MAX_SEARCHED_BYTES = 1 << 24;

/**
 * Whether advice on the form of a trace can help with this file. It decides no verdict. A packed or
 * an empty file may be meant as a trace.
 */
function mayBeTrace({ file, content = new Uint8Array() }: Source): boolean {
  const text = new TextDecoder().decode(content.subarray(0, MAX_SEARCHED_BYTES));
  // Without its zeros, UTF-16 reads as ASCII.
  const isPacked = /\.(gz|zst|xz|bz2|zip)$/.test(file);
  return isPacked || text.trim() === "" || SIGN_OF_TRACE.test(text.replaceAll("\0", ""));
}
