/** What a reader can edit and check: the model of each command in the book, and each exercise. */

import { isObject } from "../../../../../support/unknown.ts";
import { EXERCISES, type Exercise, splitExercise } from "../../../../exercises/exercises.ts";
import type { Files } from "../../lazy/load.ts";
import { CONTENTS } from "../links.ts";
import type { Job } from "./job.ts";

/** Texts by the name of their file. The answer to an exercise has the name `ANSWER`. */
export type Texts = Readonly<Record<string, string>>;

export const ANSWER = "answer";

export interface Task {
  /**
   * Saved work and links have this name, so it must not change. For a model it is "ROOT.tla
   * CONFIGURATION.cfg", which `tasksOf` and `taskOfFile` split again.
   */
  readonly key: string;
  readonly title: string;
  /** The page of the book that has it. */
  readonly page: string;
  /** What the reader may edit, as the book gives it. */
  readonly given: Texts;
  readonly exercise?: Exercise;
  /** The module of an exercise around its answer, and the modules that it extends. */
  readonly frame?: { file: string; before: string; after: string; extended: Texts };
  /** The file that an exercise with a short answer asks about. */
  readonly subject?: { readonly file: string; readonly text: string };
  jobOf(texts: Texts): Job;
}

const COMMAND = /^(?:\$ )?npx lockstep (model|exercise) (.+)$/m;

/** The task of the first command in a block of code. Null if the page cannot run it. */
export function taskOfCommand(code: string, page: string, files: Files): Task | null {
  const [, command, rest = ""] = COMMAND.exec(code) ?? [];
  const words = rest.split(" ");
  if (command === "model") return modelTask(words, page, files);
  const exercise = EXERCISES.find(({ id, chapter }) => id === words[0] && chapter === page);
  return exercise === undefined ? null : exerciseTask(exercise, files);
}

/** The tasks of the whole book in its order, and then the models that no command names. */
export function tasksOf(files: Files): readonly Task[] {
  const pages = Object.keys(files).filter((page) => page.endsWith(".md"));
  const named = pages.flatMap((page) =>
    (files[page] ?? "").split("\n").flatMap((line) => taskOfCommand(line, page, files) ?? []),
  );
  const specs = specsOf(files);
  const withoutSets = (cfg = "") => specs[cfg]?.replaceAll(/\{.*\}/g, "");
  const others = Object.keys(specs)
    .filter((cfg) => cfg.endsWith(".cfg") && !named.some(({ given }) => cfg in given))
    .flatMap((cfg) => {
      const name = cfg.replace(".cfg", "");
      const page = pages.find((each) => files[each]?.includes(`${name}.`)) ?? CONTENTS;
      if (`${name}.tla` in specs) return modelTask([cfg], page, files) ?? [];
      // Without a module of its name, it belongs to the model that differs only in its sets.
      const models = named.map(({ key }) => key.split(" "));
      const [root = ""] = models.find(([, other]) => withoutSets(other) === withoutSets(cfg)) ?? [];
      return modelTask([root, cfg], page, files) ?? [];
    });
  return [...named, ...others];
}

/** The task that is about a file of docs/book/specs. One that only extends it comes last. */
export function taskOfFile(name: string, files: Files): Task | undefined {
  const tasks = tasksOf(files);
  return (
    tasks.find(({ frame }) => frame?.file === name) ??
    tasks.find(({ key }) => key.split(" ").includes(name)) ??
    tasks.find(({ given }) => Object.hasOwn(given, name))
  );
}

function modelTask(words: readonly string[], page: string, files: Files): Task | null {
  const cfg = words.find((word) => word.endsWith(".cfg"));
  const root = words.find((word) => word.endsWith(".tla")) ?? cfg?.replace(/cfg$/, "tla");
  const specs = specsOf(files);
  if (root === undefined || cfg === undefined || !specs[root] || !specs[cfg]) return null;
  return {
    key: `${root} ${cfg}`,
    title: `${root} with ${cfg}`,
    page,
    given: { ...withExtended(root, specs), [cfg]: specs[cfg] },
    jobOf: (texts) => {
      // The reader's edited texts replace the book's files of the same name.
      const modules = Object.entries({ ...specs, ...texts })
        .filter(([name]) => name.endsWith(".tla"))
        .map(([name, text]) => [moduleOf(name), text]);
      const configuration = texts[cfg] ?? "";
      return {
        model: { root: moduleOf(root), modules: Object.fromEntries(modules), configuration },
      };
    },
  };
}

function exerciseTask(exercise: Exercise, files: Files): Task | null {
  const { id, chapter } = exercise;
  const specs = specsOf(files);
  const task = {
    key: `exercise ${id}`,
    title: `Exercise ${id}`,
    page: chapter,
    exercise,
    jobOf: (texts: Texts) => ({ exercise: { id, answer: texts[ANSWER] ?? "", files: specs } }),
  };
  if (exercise.kind === "specification") return { ...task, given: { [ANSWER]: "" } };
  if (exercise.kind !== "definition") {
    const question = files[chapter]?.split(`**Exercise ${id}.**`)[1] ?? "";
    const [, linked = ""] = /\]\(specs\/([\w.]+)\)/.exec(question) ?? [];
    // The chapter itself quotes the definitions of a module.
    if (linked.endsWith(".tla")) return { ...task, given: { [ANSWER]: "" } };
    const subject = { file: linked, text: specs[linked]?.trimEnd() ?? "" };
    return { ...task, given: { [ANSWER]: "" }, subject };
  }
  const file = `${exercise.module}.tla`;
  const { [file]: text = "", ...extended } = withExtended(file, specs);
  const split = splitExercise(text);
  if (split === null) return null;
  return {
    ...task,
    given: { [ANSWER]: split.answer },
    frame: { file, before: split.before, after: split.after, extended },
  };
}

const moduleOf = (file: string) => file.replace(/\.tla$/, "");

function specsOf(files: Files): Texts {
  const inSpecs = Object.entries(files).filter(([path]) => path.startsWith("specs/"));
  return Object.fromEntries(inSpecs.map(([path, text]) => [path.slice("specs/".length), text]));
}

/** A module, and then the modules of the book that it extends or instantiates. */
function withExtended(file: string, specs: Texts): Texts {
  const texts: Record<string, string> = {};
  const names = new Set([file]);
  // The loop also visits the names that it adds.
  for (const name of names) {
    const text = specs[name];
    if (text === undefined) continue;
    texts[name] = text;
    const extended = /^EXTENDS (.+)$/m.exec(text)?.[1]?.split(/, */) ?? [];
    const instances = [...text.matchAll(/\bINSTANCE (\w+)/g)].map(([, module]) => module);
    for (const module of [...extended, ...instances]) names.add(`${module}.tla`);
  }
  return texts;
}

/**
 * Of data from a link or from storage, only the texts that the task has and that differ from the
 * book's.
 */
export function textsFor({ given }: Task, data: unknown): Texts {
  if (!isObject(data)) return {};
  const entries = Object.entries(data).flatMap(([name, text]) =>
    Object.hasOwn(given, name) && typeof text === "string"
      ? [[name, text.replaceAll(/\r\n?/g, "\n")] as const]
      : [],
  );
  return Object.fromEntries(entries.filter(([name, text]) => text !== given[name]));
}
