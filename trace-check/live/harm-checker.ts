/**
 * The invariant check alone, line by line. It continues after a rule of Raft is broken. It does not
 * need Node.
 */

import { atLine, HEADER_LINE } from "../read/files/traces.ts";
import { type Call, readHandlerHeader } from "../read/handlers/call.ts";
import { Indexing } from "../read/handlers/indexing.ts";
import { CallReader } from "../read/handlers/read-call.ts";
import { CanonicalLines } from "../read/mapping/canonical.ts";
import { InvariantChecker } from "../violations/invariants/checker.ts";
import type { Violation } from "../violations/invariants/violation.ts";
import type { LineFailure } from "./handler-checker.ts";

/** Finds harm in one execution whose lines come in the order of time. */
export class HarmChecker {
  /** The last line, with the format's own names and with indexes from 1. */
  call: Call | null = null;
  failure: LineFailure | null = null;
  readonly #name: string;
  readonly #indexing: Indexing;
  readonly #lines: CanonicalLines;
  readonly #reader: CallReader;
  readonly #outcome: InvariantChecker;
  #line = HEADER_LINE;

  /** @param header the first line, parsed @throws TraceFormatError */
  constructor(header: unknown, name: string) {
    this.#lines = new CanonicalLines({ file: name, header: { value: header, line: HEADER_LINE } });
    const read = readHandlerHeader(this.#lines.header.value);
    this.#name = name;
    this.#indexing = new Indexing(read.firstIndex);
    this.#reader = new CallReader(name, this.#indexing);
    this.#outcome = new InvariantChecker(read, this.#indexing);
  }

  /** Checks the next line, parsed. Lines after a failure are not read. @throws TraceFormatError */
  take(value: unknown): LineFailure | null {
    if (this.failure !== null) return this.failure;
    const line = ++this.#line;
    return atLine(this.#name, line, () => {
      const call = this.#indexing.fromOne(
        this.#reader.read(this.#lines.read({ value, line }).value, line),
      );
      this.call = call;
      return this.#note(this.#outcome.take(call, !call.isInitial));
    });
  }

  /** Ends the trace. An earlier line fails now if no later one has cleared it. */
  finish(): LineFailure | null {
    // No rule of Raft was checked, so each counts as waived.
    return this.failure ?? this.#note(this.#outcome.end({ isWaived: true }));
  }

  /** Keeps a violation as the failure of the trace. */
  #note(violation: Violation | null): LineFailure | null {
    if (violation === null || violation.lacksList) return null;
    const { call, property: rule, message } = violation;
    this.failure = { line: call.line, rule, message };
    return this.failure;
  }
}
