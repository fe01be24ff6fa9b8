/** What each target of `lockstep fuzz` returns, and the exit code that follows from it. */
import type { AllowedRule, Outline } from "../../../trace-check/index.ts";
import { IS_SPEC_PROVED } from "../../tla/engine/unproved.ts";
import {
  type CommandError,
  type CommandIo,
  EXIT,
  type ExitCode,
  exitCodeOfVerdict,
  type RunVerdict,
} from "../command.ts";

/**
 * The result of one command. It has all that the reports say, and knows no format: `formats.ts`
 * writes those. For example, a search of an adapter that has found a second vote in one term has the
 * verdict "violated". Its findings have that one failure, with its file, its line and its text.
 */
export interface FuzzResult {
  readonly verdict: RunVerdict;
  readonly findings: Findings;
  /** The JSON report. Each target has its own fields, which users' scripts read. */
  readonly document: object;
  /** The rules of `--allow`, and how often each was false. */
  readonly allowed: readonly AllowedRule[];
  /** Whether the runs hold, but one lacks a certificate, and no name accepts that. */
  readonly lacksCertificate?: boolean;
  /** Whether the runs are undecided for a reason that the user can correct with an option. */
  readonly needsOtherInput?: boolean;
  /** The first trace for `--out` that could not be written. */
  readonly traceError?: CommandError | null;
  /** The page of `--open`, if it is not the HTML report. */
  readonly renderExplorer?: () => string;
}

/** A pass, some failures, or the table of `--keep-going`, in words. */
export interface Findings extends Pick<Outline, "failures" | "uncertified" | "notes"> {
  /** One line that begins with the word of the verdict, such as "PASSED: 3 runs". */
  readonly headline: string;
  /** What has passed, such as "3 runs"; null unless the runs hold. */
  readonly passed: string | null;
  /** The whole report for people. @param io decides whether it has colours */
  textOf(io: CommandIo): string;
  /** The content of the HTML report, such as a player of the failure. By default it is the text. */
  readonly page?: { readonly heading: string; readonly style?: string; renderBody(): string };
}

/** The exit code of the command. @param reportError the first report that could not be written */
export function chooseExitCode(result: FuzzResult, reportError: CommandError | null): ExitCode {
  if (result.needsOtherInput) return EXIT.badInput;
  if (result.verdict !== "holds") return exitCodeOfVerdict(result.verdict);
  if (result.lacksCertificate || !IS_SPEC_PROVED) return EXIT.violated;
  // A lost file must not hide a failure. But it keeps a pass from exiting with 0.
  return (reportError ?? result.traceError)?.exitCode ?? EXIT.holds;
}
