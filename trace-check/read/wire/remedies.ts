/** Adds to the error for an invalid wire trace the options that would give it a verdict. */
import { FormatError, TraceFormatError } from "../../../src/trace/error.ts";
import type { Recognition } from "./other-names.ts";

/** What the command for another try needs. */
export interface Retry {
  readonly names: Recognition;
  readonly files: readonly string[];
  /** The options that the user has given. */
  readonly options: {
    readonly read?: readonly string[] | undefined;
    readonly allow?: readonly string[] | undefined;
  };
}

/** As one word for a POSIX shell. */
const quoted = (word: string) =>
  /^[\w./:@=,+-]+$/.test(word) ? word : `'${word.replaceAll("'", "'\\''")}'`;

/** The doubts about names, and the command that may end them. Empty if there are none. */
export function doubtLines({
  names: { doubts, proposals, guessed },
  files,
  options,
}: Retry): readonly string[] {
  if (proposals.length + guessed.length === 0) return doubts;
  const words = [
    ...[...(options.read ?? []), ...guessed, ...proposals].flatMap((text) => ["--read", text]),
    ...(options.allow ?? []).flatMap((rule) => ["--allow", rule]),
    ...new Set(files),
  ];
  const command = `lockstep check ${words.map(quoted).join(" ")}`;
  return [...doubts, `If these guesses are right, run: ${command}`];
}

/** @param rules if they are allowed, the trace gets a verdict */
export function withRemedies(
  error: TraceFormatError,
  retry: Retry,
  rules: readonly string[] = [],
): TraceFormatError {
  const { file, line, field, problem } = error;
  const allow = rules.map((rule) => `--allow ${rule}`).join(" ");
  const { proposals, lacksMessages } = retry.names;
  // A field under another name needs no weaker check.
  const needsAllow = rules.length > 0 && proposals.length === 0 && !lacksMessages;
  const more = [
    ...(proposals.length > 0 ? doubtLines(retry) : retry.names.doubts),
    ...(needsAllow ? [`If your design cannot show that, ${allow} gives a weaker verdict.`] : []),
  ];
  if (more.length === 0) return error;
  const remedy = [error.remedy.replace(/\w$|"$/, "$&."), ...more].join(" ");
  return new TraceFormatError(file, line, new FormatError(field, problem, remedy));
}
