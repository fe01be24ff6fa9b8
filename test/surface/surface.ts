/** What a user's code, traces, commands and models can rely on. Reading it needs no build. */
import { readdirSync, readFileSync } from "node:fs";
import { basename, join, relative } from "node:path";
import { parse } from "yaml";
import { listNames, listUnitTokens } from "../../src/tla/edits/outline.ts";
import type { Model } from "../../src/tla/model-check/manifest.ts";

/** The facts about each subject, such as the lines of `type lockstep-raft startServer`. */
export type Surface = Readonly<Record<string, readonly string[]>>;

type Facts = Iterable<readonly [subject: string, fact: string]>;

const ANNOTATIONS = ["description", "title", "examples", "$comment"];

/** A name and its parameters, without spaces. */
const CONSTANT = /(\w+)(\([^)]*\))?/g;
const DEFINITION = /^(\w+)(\(.*\))?/g;

/** A row in a table of options: the flag, its operand and its help. */
const OPTION_WITH_VALUE = /^\| `(-[\w-]+) ([^`]+)` \| (.*) \|$/gm;

/**
 * The surface of the clone in this folder.
 *
 * @param edit gives the text that a file would have after a change
 */
export function readSurface(root: string, edit = (_path: string, text: string) => text): Surface {
  const read = (path: string) => edit(path, readFileSync(join(root, path), "utf8"));
  const schemas = readdirSync(join(root, "spec")).filter((it) => it.endsWith(".schema.json"));
  const parts = [
    listTypes(read("docs/reference/api-reference.md")),
    listOptions(read("docs/reference/commands.md"), read("action.yml")),
    listSubcommands(read("docs/reference/commands.md")),
    listPackage(JSON.parse(read("package.json"))),
    listModels(JSON.parse(read("spec/models/manifest.json")).models),
    ...schemas.map((it) =>
      listKeywords(JSON.parse(read(`spec/${it}`)), `schema ${basename(it, ".schema.json")} #`),
    ),
    ...[...findModules(root)].map(([name, file]) => listScope(name, read(relative(root, file)))),
  ];
  const surface: Record<string, string[]> = {};
  for (const part of parts)
    for (const [subject, fact] of part) surface[subject] = [...(surface[subject] ?? []), fact];
  return surface;
}

/** The surface of a release, without the operators and models that its manual does not show. */
export function readShownSurface(root: string): Surface {
  const pages = readdirSync(join(root, "docs"), { recursive: true, encoding: "utf8" })
    .filter((page) => page.endsWith(".md"))
    .map((page) => readFileSync(join(root, "docs", page), "utf8"));
  const words = listCodeWords([readFileSync(join(root, "README.md"), "utf8"), ...pages].join("\n"));
  const isShown = (subject: string) =>
    !/^(operator|model) /.test(subject) ||
    subject
      .split(" ")
      .slice(1)
      .every((it) => words.has(it));
  return Object.fromEntries(Object.entries(readSurface(root)).filter(([it]) => isShown(it)));
}

/** The names and flags that a page has in backticks, or in blocks of code. */
export function listCodeWords(markdown: string): ReadonlySet<string> {
  const code = markdown.match(/```.*?```|`[^`\n]+`/gs) ?? [];
  return new Set(code.join(" ").match(/[\w-]+/g));
}

/** The file of each module that a model can extend. */
function findModules(root: string): ReadonlyMap<string, string> {
  const paths = readdirSync(join(root, "spec"), { recursive: true, encoding: "utf8" });
  const modules = paths.filter((it) => it.endsWith(".tla") && !it.startsWith("tlaps"));
  return new Map(modules.map((it) => [basename(it, ".tla"), join(root, "spec", it)]));
}

function splitSections(page: string, mark: string) {
  const sections = page.split(`\n${mark} `).slice(1);
  return sections.map((text) => ({ title: text.slice(0, text.indexOf("\n")), text }));
}

function* listTypes(reference: string): Facts {
  for (const entry of splitSections(reference, "##")) {
    // Their values are the wording of reports.
    if (entry.title === "Constants that are not exported") continue;
    const [again = ""] = /^It also exports these.*/m.exec(entry.text) ?? [];
    for (const [, name] of again.matchAll(/`(\w+)`[,.]/g))
      yield [`type ${entry.title} ${name}`, "exported"];
    for (const { title, text } of splitSections(entry.text, "###")) {
      const blocks = [...text.matchAll(/^```ts\n(.*?)^```$/gms)].map(([, code]) => code);
      const lines = blocks
        .join("")
        .replace(/\/\*.*?\*\//gs, "")
        .match(/\S.*/g) ?? ["exported"];
      for (const line of lines) yield [`type ${entry.title} ${title}`, line];
    }
  }
}

function* listOptions(commands: string, action: string): Facts {
  for (const { title, text } of splitSections(commands, "##")) {
    yield [`command ${title}`, "exists"];
    for (const [cell] of text.matchAll(/^\| `-.*? \|/gm))
      for (const [, flag, value] of cell.matchAll(/(?<=[` ])(-[\w-]+)( \w)?/g))
        yield [`option ${title} ${flag}`, value ? "takes a value" : "exists"];
    for (const [, flag, operand = "", help = ""] of text.matchAll(OPTION_WITH_VALUE))
      for (const value of listValues(operand, help))
        yield [`option ${title} ${flag}`, `takes ${value}`];
  }
  for (const kind of ["inputs", "outputs"])
    for (const name in parse(action)[kind]) yield [`action ${kind} ${name}`, "exists"];
}

/** An option lists its values as `tlc|both`, or in its help as `the report: text, json (for tools)`. */
function listValues(operand: string, help: string): readonly string[] {
  if (/^[a-z]/.test(operand)) return operand.split("\\|");
  const [list] = /(?<=: )[a-z][\w-]*(, [a-z][\w-]*)+$/.exec(help.replace(/ \(.*?\)/g, "")) ?? [];
  return list?.split(", ") ?? [];
}

/** The words after a command, such as `lab new` and `client backup`. Its help has them in blocks. */
function* listSubcommands(commands: string): Facts {
  for (const { title, text } of splitSections(commands, "##")) {
    const [beforeExamples = ""] = text.split(/^Examples?:/m);
    const lines = [...beforeExamples.matchAll(/^```text\n(.*?)^```$/gms)].flatMap(([, block]) =>
      `${block}`.split("\n"),
    );
    const words = lines.flatMap((line) => {
      if (!line.startsWith("lockstep ")) return /^[a-z][\w-]*(?= {2}| [A-Z[])/.exec(line) ?? [];
      const [choices = ""] = /^( \[?[a-z][\w|-]*)*/.exec(line.slice(title.length)) ?? [];
      return choices.match(/[\w-]+/g) ?? [];
    });
    // A line such as `Languages: python, go` has the values of an operand.
    const lists = beforeExamples.match(/(?<=^[A-Z]\w+: )[\w-]+(, [\w-]+)+$/gm) ?? [];
    for (const word of new Set([...words, ...lists.flatMap((it) => it.split(", "))]))
      yield [`command ${title} ${word}`, "exists"];
  }
}

function* listPackage(manifest: Record<"bin" | "exports", object>): Facts {
  for (const name in manifest.bin) yield [`program ${name}`, "exists"];
  for (const path in manifest.exports) yield [`export lockstep-raft${path.slice(1)}`, "exists"];
}

function* listModels(models: readonly Model[]): Facts {
  for (const { name, expected } of models) yield [`model ${name}`, `expected ${expected}`];
}

/** Each definition and each field is a subject. The order of a list does not count. */
function* listKeywords(node: unknown, subject: string, path = ""): Facts {
  if (typeof node !== "object" || node === null) {
    yield [subject, `${path}${JSON.stringify(node)}`];
    return;
  }
  for (const [key, value] of Object.entries(node)) {
    if (key === "properties" || key === "$defs") {
      for (const name in value) {
        yield [`${subject}/${name}`, "exists"];
        yield* listKeywords(value[name], `${subject}/${name}`);
      }
    } else if (!ANNOTATIONS.includes(key))
      yield* listKeywords(value, subject, Array.isArray(node) ? path : `${path}${key} `);
  }
}

function* listScope(module: string, text: string): Facts {
  const names = new Set(listNames(text));
  for (const tokens of listUnitTokens(text)) {
    const words = tokens.map((token) => token.text);
    const isConstants = /^CONSTANTS?$/.test(`${words[0]}`);
    const head = (isConstants ? words.slice(1) : words.slice(0, words.indexOf("=="))).join("");
    for (const [, name = "", parameters = ""] of head.matchAll(isConstants ? CONSTANT : DEFINITION))
      if (names.has(name)) yield [`operator ${module} ${name}`, describeParameters(parameters)];
  }
}

/** `(s, Op(x))` gives `takes (_,_(_))`. Their names do not count. */
function describeParameters(parameters: string): string {
  return `takes ${parameters.replace(/\w+/g, "_") || "nothing"}`;
}
