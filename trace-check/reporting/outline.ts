/** A verdict and its failures, for CI. The JUnit, GitHub and Markdown reports are built from it. */
import { counted } from "../../src/support/counted.ts";
import type { Explanation } from "../explaining/explain.ts";
import type { FileLocation } from "../reading/traces.ts";
import { proofWarning } from "./allowed.ts";
import { basisLines, type CheckResult, notesOf, printable } from "./result.ts";
import { explanationText, ruleOf, summary, verdictLine } from "./text.ts";

/** One reason why a command fails. Its file is empty if it has none; line 0 is the whole file. */
export interface ReportedFailure extends FileLocation {
  /** Failures with the same kind probably have the same cause. */
  readonly kind: string;
  /** One line, with the rule if one is broken. */
  readonly title: string;
  /** For JUnit, where programs may read it. By default the title. */
  readonly brief?: string;
  readonly text: string;
}

export interface Outline {
  /** Such as `lockstep check`. */
  readonly command: string;
  /** One line that begins with PASSED or FAILED. */
  readonly verdict: string;
  /** Empty exactly if the verdict is PASSED. */
  readonly failures: readonly ReportedFailure[];
  /** What has passed, such as "3 valid traces"; null if nothing has. */
  readonly passed: string | null;
  /** A warning, if the proof does not cover the verdict. */
  readonly warning: string | null;
  /** What the verdict rests on, and what was not looked at. */
  readonly notes: readonly string[];
  /** The end of the text report, with the verdict. */
  readonly summary: string;
}

/** The outline of a check of traces. */
export function outlineOf(result: CheckResult): Outline {
  return {
    command: "lockstep check",
    verdict: verdictLine(result),
    failures: [
      ...result.divergences.map(failureOf),
      ...result.malformed.map(({ file, line, message }) => {
        return {
          file,
          line,
          kind: "malformed",
          title: "malformed trace",
          brief: "malformed",
          text: message,
        };
      }),
      ...(result.otherFailures ?? []).map(({ kind, file, message, details }) => {
        return { file, line: 0, kind, title: message, text: [message, ...details].join("\n") };
      }),
    ],
    passed: result.valid === 0 ? null : counted(result.valid, "valid trace"),
    warning: proofWarning(result.allowed),
    notes: [...basisLines(result), ...notesOf(result)],
    summary: summary(result),
  };
}

/** A divergence for CI. Its kind joins divergences of the same action and rule. */
function failureOf(divergence: Explanation): ReportedFailure {
  const { file, line, kind, action, property, server, seq, group } = divergence;
  const who = divergence.byMessages ? server : `${server} #${seq}`;
  const where = `${who}${group === undefined ? "" : ` in group ${group}`}`;
  return {
    file,
    line,
    kind: [kind, action, property].join(),
    title: printable(`${action} of ${where} diverges from the spec: ${ruleOf(divergence)}`),
    brief: `${kind}: ${action} of ${where}`,
    text: explanationText(divergence),
  };
}

/** `file:line`, or only the file if the failure has no line. */
export function locationText({ file, line }: FileLocation): string {
  return line > 0 ? `${file}:${line}` : file;
}

/** One bug often fails many traces. So the first failure of each kind comes before all others. */
export function distinctKindsFirst(
  failures: readonly ReportedFailure[],
): readonly ReportedFailure[] {
  const first = new Map<string, ReportedFailure>();
  for (const each of failures) if (!first.has(each.kind)) first.set(each.kind, each);
  // A Set keeps each failure at its first place.
  return [...new Set([...first.values(), ...failures])];
}

/**
 * The text up to the last line that fits, and then `…`. It cuts inside a line if it would otherwise
 * keep less than half of `maxLength`.
 */
export function cutAtLine(text: string, maxLength: number): string {
  if (text.length <= maxLength) return text;
  const shown = text.slice(0, maxLength - 2);
  return `${shown.slice(0, Math.max(shown.lastIndexOf("\n"), maxLength / 2))}\n…`;
}
