/** What a search prints if a signal ends it. It is no verdict, and the exit code stays that of the signal. */
import type { CommandIo } from "../command.ts";
import { counted } from "../progress.ts";

/** The exit code after a signal is this plus the signal's number. */
const SIGNAL_EXIT_BASE = 128;

/** What a search has done. */
export interface SoFar {
  readonly runs: number;
  readonly milliseconds: number;
  /** What those runs have covered, if the target says so. */
  readonly details: readonly string[];
}

/**
 * Prints the state of a search if a signal ends the process.
 *
 * @returns a function to call when the search has ended
 */
export function printAtSignal(io: CommandIo, describe: () => SoFar): () => void {
  const print = (code: number) => {
    if (code <= SIGNAL_EXIT_BASE) return;
    const { runs, milliseconds, details } = describe();
    const made = `${counted(runs, "run")} ended in ${Math.round(milliseconds / 1000)} s`;
    io.stderr([`So far, ${made}. This is no verdict.`, ...details, ""].join("\n"));
  };
  process.on("exit", print);
  return () => process.off("exit", print);
}
