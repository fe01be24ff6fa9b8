/**
 * The result as workflow commands of GitHub Actions, which mark the lines of files. GitHub shows ten
 * of a step's errors, and cuts each: the most telling come first, and the last counts the others.
 */
import { counted } from "../../src/trace/counted.ts";
import type { Explanation } from "../explaining/explain.ts";
import { pathInRepository } from "./repository.ts";
import type { CheckResult } from "./result.ts";
import { explanationText, summary } from "./text.ts";

const MOST_ANNOTATIONS = 10;
const MOST_CHARACTERS = 4096;

interface Annotation {
  readonly file: string;
  readonly line: number;
  readonly title: string;
  readonly message: string;
}

export function githubReport(result: CheckResult): string {
  const all = [
    ...oneOfEachKindFirst(result.divergences).map((divergence) => ({
      file: divergence.file,
      line: divergence.line,
      title: `${divergence.action} of ${divergence.server} #${divergence.seq} diverges from the spec`,
      message: explanationText(divergence),
    })),
    ...result.malformed.map(({ file, line, message }) => {
      return { file, line: Math.max(1, line), title: "malformed trace", message };
    }),
  ];
  return [...atMost(all).map(command), summary(result)].join("\n");
}

/** The same bug shows in many traces: others come before it is shown again. */
function oneOfEachKindFirst(divergences: readonly Explanation[]): readonly Explanation[] {
  const first = new Map<string, Explanation>();
  for (const each of divergences) {
    const kind = [each.kind, each.action, each.property].join();
    if (!first.has(kind)) first.set(kind, each);
  }
  return [...new Set([...first.values(), ...divergences])];
}

/** The last one that is shown counts those that are not. */
function atMost(all: readonly Annotation[]): readonly Annotation[] {
  const [next] = all.slice(MOST_ANNOTATIONS - 1);
  if (all.length <= MOST_ANNOTATIONS || next === undefined) return all;
  const shown = all.slice(0, MOST_ANNOTATIONS - 1);
  const others = all.length - shown.length;
  const message = `${counted(all.length, "trace")} diverge or are malformed. The log of this step names all of them.`;
  return [...shown, { ...next, title: `and ${others} more`, message }];
}

function command({ file, line, title, message }: Annotation): string {
  const place = `file=${property(pathInRepository(file))},line=${line}`;
  return `::error ${place},title=${property(title)}::${data(cutAtLine(message))}`;
}

/** The text up to the last line that GitHub shows whole. */
function cutAtLine(text: string): string {
  if (text.length <= MOST_CHARACTERS) return text;
  const shown = text.slice(0, MOST_CHARACTERS - 2);
  return `${shown.slice(0, Math.max(shown.lastIndexOf("\n"), MOST_CHARACTERS / 2))}\n…`;
}

/** Text after the colons: GitHub reads these three as escapes. */
function data(text: string): string {
  return text.replaceAll("%", "%25").replaceAll("\r", "%0D").replaceAll("\n", "%0A");
}

function property(text: string): string {
  return data(text).replaceAll(":", "%3A").replaceAll(",", "%2C");
}
