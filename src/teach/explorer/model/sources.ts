/** The texts of the spec and of the code, and where in them a definition or a function is. */
import { text } from "../../../tla/engine/generated/explained-raft.ts";
import type { RuleName } from "../../../trace/protocol/index.ts";
import { fileOfModule } from "../../../trace/protocol/index.ts";

/** What the page is built with. */
export interface Sources {
  /** The modules of the spec by name: `Raft`. */
  readonly spec: Readonly<Record<string, string>>;
  /** The files of the implementation by path: `src/core/election.ts`. */
  readonly core: Readonly<Record<string, string>>;
  readonly rules: readonly RuleWords[];
  /** Counterexamples of TLC as traces, by name. */
  readonly counterexamples: Readonly<Record<string, string>>;
  readonly version: string;
}

/** A rule as spec/data/rules.json has it. */
export interface RuleWords {
  readonly name: RuleName;
  readonly kind: "safety" | "liveness" | "cost";
  readonly section: string;
  readonly sentence: string;
  /** What a server does without it, in a sentence. */
  readonly forgotten: string;
  /** The property that is violated without it; null if only progress or speed is lost. */
  readonly lost: string | null;
  /** The model that forgets it. Its counterexample has the same name. */
  readonly model: string;
}

/** A part of a text, with the comment that stands before it. */
export interface Excerpt {
  /** The path of the file. */
  readonly where: string;
  /** The first line of `text` in it, from 1. */
  readonly line: number;
  readonly comment: string;
  readonly text: string;
}

/** The definitions of the spec by name, from the texts of its modules. */
export function definitionsOf(spec: Sources["spec"]): ReadonlyMap<string, Excerpt> {
  return new Map(
    Object.entries(text.definitions).map(([name, [module, line, endLine]]) => {
      const where = fileOfModule(module);
      const lines = spec[module]?.split("\n") ?? [];
      const comment = commentBefore(lines, line - 1);
      return [name, { where, line, comment, text: lines.slice(line - 1, endLine).join("\n") }];
    }),
  );
}

/**
 * The function with the tag `@action` for an action, and the functions of its file that it calls.
 * Guards come first, as in the spec.
 */
export function functionOf(
  action: string,
  files: Sources["core"],
): Omit<Excerpt, "comment"> | null {
  for (const [where, text] of Object.entries(files)) {
    const tag = new RegExp(`@action ${action}\\b`).exec(text);
    if (tag === null) continue;
    const head = /^export function \w+/m.exec(text.slice(tag.index));
    if (head === null) continue;
    const start = tag.index + head.index;
    const body = functionAt(text, start);
    const called = [...text.matchAll(/^(?:export )?function (\w+)/gm)].filter(
      (each) => each.index !== start && new RegExp(`[^.\\w]${each[1]}\\(`).test(body),
    );
    const isGuard = ([, name = ""]: RegExpExecArray) => /^(is|can|may)[A-Z]/.test(name);
    const starts = [
      ...called.filter(isGuard).map(({ index }) => index),
      start,
      ...called.filter((each) => !isGuard(each)).map(({ index }) => index),
    ];
    const line = text.slice(0, starts[0]).split("\n").length;
    return { where, line, text: starts.map((each) => functionAt(text, each)).join("\n\n") };
  }
  return null;
}

/** Formatted by Biome, a function ends with a brace at the beginning of a line. */
function functionAt(text: string, start: number): string {
  return text.slice(start, text.indexOf("\n}\n", start) + 2);
}

function commentBefore(lines: readonly string[], at: number): string {
  const comment: string[] = [];
  for (let line = at - 1; line >= 0; line--) {
    const matched = /^\\\*\s?(.*)$/.exec(lines[line] ?? "");
    if (matched === null) break;
    comment.unshift(matched[1] ?? "");
  }
  return comment.join(" ").trim();
}
