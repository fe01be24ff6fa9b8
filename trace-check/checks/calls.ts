/** Checks a handler trace, or a trace of etcd's raft, while its lines are read. */

import { requireHeap } from "../../src/support/heap.ts";
import { TraceFormatError } from "../../src/trace/error.ts";
import { diagnosisOf } from "../diagnosis/diagnosis.ts";
import { listDesigns } from "../diagnosis/find-design.ts";
import { decodeEtcd } from "../read/etcd-raft/read.ts";
import { openExecution } from "../read/execution.ts";
import { mergeStreams } from "../read/files/causal-order.ts";
import { requireSame } from "../read/files/merge.ts";
import type { Note } from "../read/files/note.ts";
import { gatherNotices } from "../read/files/notices.ts";
import type { ParsedLine, Section } from "../read/files/sections.ts";
import { atLine } from "../read/files/traces.ts";
import { type Batches, mapBatches, receive, type Work } from "../read/files/work.ts";
import { type Call, type HandlerHeader, readHandlerHeader } from "../read/handlers/call.ts";
import { executionName } from "../read/handlers/groups.ts";
import { Indexing } from "../read/handlers/indexing.ts";
import { CallReader } from "../read/handlers/read-call.ts";
import { type AnswerCheckOptions, CallChecker } from "../search/calls/checker.ts";
import { notesAtEnd } from "../search/calls/summary.ts";
import { Certifier, type Pass } from "../search/certifier.ts";
import { Receipts } from "../search/safe-raft/forgetting.ts";
import { MAX_INITIAL_INDEX } from "../search/safe-raft/start.ts";

/** The headers of one execution must agree on these fields. */
const SHARED_OPTIONS = [
  "servers",
  "voters",
  "witnesses",
  "goesByApplied",
  "commitQuorum",
  "reads",
  "lateStart",
  "firstIndex",
] as const;

/** Decodes the calls of a section. @throws TraceFormatError */
export function* handlerCalls(section: Section, indexing: Indexing): Batches<Call> {
  const { file } = section;
  const reader = new CallReader(file, indexing);
  const decode = ({ value, line }: ParsedLine) =>
    atLine(file, line, () => reader.read(value, line));
  const initial = new Set(section.initial.map(({ line }) => line));
  try {
    yield section.initial.map(decode);
    yield* mapBatches(section.read(), (lines) =>
      lines.filter(({ line }) => !initial.has(line)).map(decode),
    );
  } finally {
    section.notices.addAll(reader.notices);
  }
}

/**
 * Reads the files of one execution, merges their calls, and checks them up to the first failure.
 * If an earlier line fails only at the end of the trace, the files are checked again.
 *
 * @param pass if it is given, the kernel follows the calls
 * @throws TraceFormatError
 */
export function* checkCalls(
  sections: readonly Section[],
  options: Omit<AnswerCheckOptions, "name">,
  pass?: Pass,
): Work<{ checker: CallChecker; notes: Note[]; certifier: Certifier | undefined }> {
  const certifier = pass && new Certifier(sections, pass);
  const logged = certifier?.feed.sections ?? sections;
  const fed = options.past?.adapt(logged) ?? logged;
  const first = sections[0] as Section;
  // A file of etcd's raft has no header. `decodeEtcd` makes one, and also decodes the calls.
  const etcd = options.from && (yield* decodeEtcd(sections, fed));
  const headers = etcd ? [] : sections.map(withHeader);
  requireSame(headers, SHARED_OPTIONS);
  const header = (etcd || headers[0])?.header as HandlerHeader;
  const files = [...new Set(sections.map(({ file }) => file))];
  const checkerOptions = {
    ...options,
    name: executionName(first, header),
    allow: [...headers.flatMap((each) => each.header.allow ?? []), ...(options.allow ?? [])],

    isMerged: files.length > 1,
    mayHaveReads: sections.some((it) => it.mayHaveReads),
    ignoredTypes: [...(first.mapping?.stated ?? [])].flatMap(({ field, right, selector }) =>
      field === "kind" && right === "Other" && selector ? [selector.name] : [],
    ),
    diagnose: diagnosisOf,
    listDesigns,
    recordsSteps: options.recordsSteps === true || certifier !== undefined,
  };
  const checker = atLine(
    first.file,
    first.header.line,
    () => new CallChecker(header, checkerOptions),
  );
  const memory = new MemoryCheck(checker);
  const callsOf = function* (file: string) {
    for (const section of fed.filter((each) => each.file === file)) {
      const batches = etcd?.calls ?? handlerCalls(section, checker.indexing);
      for (const batch of batches) {
        const calls = yield* receive(batch);
        memory.beforeAdmitting(calls);
        certifier?.admit(calls);
        // `admit` registers every line, and returns false for an initial state.
        yield calls.filter((call) => checker.admit(call));
      }
    }
  };

  yield* mergeStreams(files.map(callsOf), checker.order, (call) => {
    memory.beforeCall();
    const passes = checker.take(call);
    if (passes) certifier?.follow(checker);
    return passes;
  });

  const { deferred } = checker.clients;
  // A report needs the state at the failing line, and that is gone when the line is known to fail.
  if (checker.failure === null && deferred.length > 0) {
    // A confirmed failure is never deferred again. So the recursion ends.
    const confirmedFailures = new Set([...(options.confirmedFailures ?? []), ...deferred]);
    return yield* checkCalls(sections, { ...options, confirmedFailures }, pass);
  }
  const notices = gatherNotices(sections);
  return { checker, certifier, notes: notesAtEnd(first.file, checker, notices) };
}

/** Reads the files of one execution, and notes where each message is received last. */
export function* surveyReceipts(sections: readonly Section[], isEtcd: boolean): Work<Receipts> {
  const receipts = new Receipts();
  const indexing = new Indexing(openExecution(sections).header.firstIndex);
  const files = isEtcd
    ? [(yield* decodeEtcd(sections)).calls]
    : sections.map((it) => handlerCalls(it, indexing));
  try {
    for (const file of files)
      for (const batch of file)
        for (const call of yield* receive(batch)) receipts.add(indexing.fromOne(call));
  } catch (error) {
    // The check reports a malformed line, unless an earlier one fails.
    if (!(error instanceof TraceFormatError)) throw error;
  }
  return receipts;
}

/** The memory that the checker may need for one step, and for one entry of an initial snapshot. */
const BYTES_PER_STEP = 300;
const BYTES_PER_UNLOGGED_ENTRY = 16;
const STEPS_BETWEEN_CHECKS = 10_000;

/**
 * Checks that the heap has room. A short line can stand for many entries, so it counts steps and
 * entries, not bytes read.
 */
class MemoryCheck {
  readonly #checker: CallChecker;
  #checkedAt = 0;
  #unlogged = 0;

  constructor(checker: CallChecker) {
    this.#checker = checker;
  }

  /**
   * Checks that the heap has room for the entries that initial snapshots stand for.
   *
   * @throws HeapFullError
   */
  beforeAdmitting(calls: readonly Call[]): void {
    let unlogged = 0;
    for (const { isInitial, state } of calls)
      if (isInitial) unlogged += Math.min(state.snapshotIndex ?? 0, MAX_INITIAL_INDEX);
    this.#unlogged += unlogged;
    if (unlogged > 0) requireHeap(BYTES_PER_UNLOGGED_ENTRY * this.#unlogged);
  }

  /** Assumes that the next interval has as many steps as the last one. @throws HeapFullError */
  beforeCall(): void {
    const steps = this.#checker.cluster.spec.now.time - this.#checkedAt;
    if (steps < STEPS_BETWEEN_CHECKS) return;
    this.#checkedAt += steps;
    requireHeap(BYTES_PER_STEP * steps);
  }
}

function withHeader({ file, header: { value, line } }: Section) {
  return { file, line, header: readHandlerHeader(value) };
}
