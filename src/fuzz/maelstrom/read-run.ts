/** Writes and checks the wire trace of a run. A name that is not known is guessed, but accuses nobody. */
import { rmSync } from "node:fs";
import { dirname, join } from "node:path";
import { certifyRun } from "../targets/adapter/search/certified-runs.ts";
import { checkMessages, type WireVerdict } from "./checkers.ts";
import type { WayCounts } from "./paper-rules.ts";
import { Dialect } from "./reading/dialect.ts";
import { type LoggedLine, type Reading, writeWireTrace } from "./reading/wire-trace.ts";
import { RuleCounter } from "./rule-counter.ts";
import { LinesFile, packIfLarge } from "./run-folder.ts";

/** A run that has ended. */
export interface LoggedRun {
  /** Its `messages.log`. The trace is written beside it. */
  readonly log: LinesFile;
  readonly servers: readonly string[];
  /** The user's entries. */
  readonly mapping: readonly string[];
  readonly allow: readonly string[];
}

export interface ReadRun {
  readonly traceFile: string;
  readonly reading: Reading;
  /** The guessed entries of a mapping on which the verdict rests. */
  readonly guesses: readonly string[];
  readonly messages: WireVerdict;
  /** The millisecond of the message that breaks a rule; null if none does. */
  readonly ruleBrokenAt: number | null;
  readonly tested: WayCounts;
}

/** @param dialect has learnt during the run, with the `earlier` guesses */
export async function readRun(
  run: LoggedRun,
  dialect: Dialect,
  earlier: readonly string[],
): Promise<ReadRun> {
  const first = await writeAndCheck(run, dialect, earlier);
  const { proposals } = first.reading;
  const guesses = [...new Set([...earlier, ...proposals])];
  if (guesses.length === 0) return first;
  let read = first;
  if (proposals.length > 0) {
    rmSync(first.traceFile);
    const guessing = new Dialect([...guesses, ...run.mapping]);
    for await (const line of run.log.read<LoggedLine>())
      if (line.event === "sent") guessing.learn(line.server, line.peer, line.body);
    read = await writeAndCheck(run, guessing, guesses);
  }
  const { verdict, rule, failure, isUnread } = read.messages;
  // Only a certificate shows that a new guess explains all messages.
  const isConfirmed =
    proposals.length === 0
      ? rule === null && !isUnread
      : verdict === "holds" &&
        !dialect.guesses.some(({ mayHideFault }) => mayHideFault) &&
        (await certifyRun({ file: read.traceFile }, run.allow)).certified > 0;
  if (isConfirmed) return read;
  const finding =
    failure !== null
      ? `line ${failure.line} of the trace would break ${rule}`
      : isUnread
        ? "the messages still cannot be read"
        : "no rule is broken. But that does not confirm them";
  const messages = { ...first.messages, guessedRule: rule ?? undefined };
  return withholdVerdict({ ...read, reading: first.reading, messages }, finding);
}

/** Turns the guesses of a run into proposals. @param finding what they would show, as a clause */
export function withholdVerdict(read: ReadRun, finding: string): ReadRun {
  const { reading, messages, guesses } = read;
  const explanation = `${messages.isUnread ? `${messages.explanation}\n` : ""}With guessed names, ${finding}.`;
  const unread = { verdict: "undecided", isUnread: true, rule: null, failure: null } as const;
  return {
    ...read,
    reading: { ...reading, proposals: guesses },
    guesses: [],
    messages: { ...messages, ...unread, did: undefined, shortText: undefined, explanation },
    ruleBrokenAt: null,
  };
}

async function writeAndCheck(
  { log, servers, allow }: LoggedRun,
  dialect: Dialect,
  guesses: readonly string[],
): Promise<ReadRun> {
  const trace = new LinesFile(join(dirname(log.path), "wire.ndjson"));
  trace.write({ format: "lockstep-raft-wire", version: 1, servers });
  const counter = new RuleCounter(servers.length);
  // The time of each line, beginning with the header.
  const times = [0];
  const write = (line: { readonly t?: number }) => {
    trace.write(line);
    counter.take(line);
    times.push(line.t ?? 0);
  };
  const reading = await writeWireTrace(dialect, () => log.read<LoggedLine>(), write);
  trace.close();
  const traceFile = await packIfLarge(trace.path);
  const messages = await checkMessages(traceFile, reading, allow);
  const ruleBrokenAt = times[(messages.failure?.line ?? 0) - 1] ?? null;
  return { traceFile, reading, guesses, messages, ruleBrokenAt, tested: counter.counts };
}
