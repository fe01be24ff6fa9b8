/** Reads the book for its tests. */
import { join } from "node:path";
import { splitExercise } from "../../../src/teach/exercises/exercises.ts";
import { type Block, blocksOf } from "../../../src/teach/explorer/page/book/markdown.ts";
import { BOOK, readBook } from "../../../tools/build/page.ts";
import { consoleBlocks } from "../documents.ts";

/** Every file of the book, by its path in docs/book/. */
export const FILES: Readonly<Record<string, string>> = readBook();

/** The folder in which a reader runs the commands. */
export const SPECS = join(BOOK, "specs");

export const PAGE_FILES = Object.keys(FILES).filter((file) => file.endsWith(".md"));

export const CHAPTER_FILES = PAGE_FILES.filter((file) => /^\d/.test(file));

/** The pages that quote specs, run them, and draw their counterexamples. */
export const PAGES_WITH_MODELS = [...CHAPTER_FILES, "writes.md"];

export function blocksIn(file: string): readonly Block[] {
  return blocksOf(FILES[file] ?? "");
}

/** The texts of the code blocks in one language. */
export function codeIn(blocks: readonly Block[], language: string): readonly string[] {
  return blocks.flatMap((block) =>
    block.kind === "code" && block.language === language ? [block.text] : [],
  );
}

/** An exercise with the answer that the book gives. */
export interface Answer {
  /** Such as `1b`. */
  readonly exercise: string;
  /** What the reader writes into the exercise's module; undefined if the answer is in the command. */
  readonly definition: string | undefined;
  /** What the checker gets: that definition, or the last word of the command. */
  readonly answer: string;
  /** The command of the exercise. */
  readonly command: string;
  /** That command, and those that the answer adds. */
  readonly commands: readonly string[];
}

export const ANSWERS: readonly Answer[] = (FILES["answers.md"] ?? "")
  .split(/^## Exercise /m)
  .slice(1)
  .map((section) => {
    const [definition] = codeIn(blocksOf(section), "tla");
    const commands = consoleBlocks(section).map(({ command }) => command);
    const [command = ""] = commands;
    const exercise = section.slice(0, section.indexOf("\n"));
    const answer = definition ?? command.split(" ").at(-1) ?? "";
    return { exercise, definition, answer, command, commands };
  });

/** The definition that a command of the page of answers runs with. */
export function answerTo(command: string): string | undefined {
  return ANSWERS.find(({ commands }) => commands.includes(command))?.definition;
}

/** The words of a command after `npx lockstep`. */
export const argumentsOf = (command: string) => command.split(" ").slice(2);

/** The files that a command names. `lockstep exercise` stands for the model of its exercise, if any. */
export function namedFiles(command: string): readonly string[] {
  const [subcommand, id, ...rest] = argumentsOf(command);
  if (subcommand !== "exercise")
    return [id ?? "", ...rest].filter((word) => /\.(tla|cfg)$/.test(word));
  if (id === "1a") return ["Copies.tla", "OneValue.cfg"];
  const model = `Exercise${id === "1b" ? 1 : id}.cfg`;
  return `specs/${model}` in FILES ? [model] : [];
}

/** The text of each file that a command on a model reads, with a definition as the reader's answer. */
export function filesOf(command: string, definition?: string): Readonly<Record<string, string>> {
  const [, own] = /exercise 13 (\S+)/.exec(command) ?? [];
  if (own !== undefined) return { [own]: definition ?? "" };
  const named = namedFiles(command);
  const names = new Set([
    ...named,
    ...named.slice(0, 1).map((name) => name.replace(".cfg", ".tla")),
  ]);
  const files: Record<string, string> = {};
  for (const name of names) {
    const text = FILES[`specs/${name}`];
    if (text === undefined) continue;
    const parts = splitExercise(text);
    files[name] = parts ? parts.before + (definition ?? parts.answer) + parts.after : text;
    const extended = /^EXTENDS (.+)$/m.exec(text)?.[1]?.split(", ") ?? [];
    const instances = [...text.matchAll(/\bINSTANCE (\w+)/g)].map(([, module]) => module);
    for (const module of [...extended, ...instances]) names.add(`${module}.tla`);
  }
  return files;
}
