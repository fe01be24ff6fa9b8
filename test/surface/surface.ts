/** What a user's code, traces, commands and models can rely on. Reading it needs no build. */
import { readdirSync, readFileSync } from "node:fs";
import { basename, join } from "node:path";
import { parse } from "yaml";
import { listNames, outlineModule } from "../../src/tla/edits/outline.ts";

/** The facts about each subject, such as the lines of `type lockstep-raft startServer`. */
export type Surface = Readonly<Record<string, readonly string[]>>;

type Facts = Iterable<readonly [subject: string, fact: string]>;

const ANNOTATIONS = ["description", "title", "examples", "$comment"];

/** The surface of the clone in this folder. */
export function readSurface(root: string): Surface {
  const read = (path: string) => readFileSync(join(root, path), "utf8");
  const schemas = readdirSync(join(root, "spec")).filter((it) => it.endsWith(".schema.json"));
  const parts = [
    listTypes(read("docs/api-reference.md")),
    listOptions(read("docs/commands.md"), read("action.yml")),
    ...schemas.map((it) =>
      listKeywords(JSON.parse(read(`spec/${it}`)), `schema ${basename(it, ".schema.json")} #`),
    ),
    ...[...findModules(root)].map(([name, file]) => listScope(name, readFileSync(file, "utf8"))),
  ];
  const surface: Record<string, string[]> = {};
  for (const part of parts)
    for (const [subject, fact] of part) surface[subject] = [...(surface[subject] ?? []), fact];
  return surface;
}

/** The file of each module that a model can extend. */
export function findModules(root: string): ReadonlyMap<string, string> {
  const paths = readdirSync(join(root, "spec"), { recursive: true, encoding: "utf8" });
  const modules = paths.filter((it) => it.endsWith(".tla") && !/^(released|tlaps)\b/.test(it));
  return new Map(modules.map((it) => [basename(it, ".tla"), join(root, "spec", it)]));
}

function splitSections(page: string, mark: string) {
  const sections = page.split(`\n${mark} `).slice(1);
  return sections.map((text) => ({ title: text.slice(0, text.indexOf("\n")), text }));
}

function* listTypes(reference: string): Facts {
  for (const entry of splitSections(reference, "##")) {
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
    yield [`options ${title}`, "exists"];
    for (const [cell] of text.matchAll(/^\| `-.*? \|/gm))
      for (const [, flag, value] of cell.matchAll(/(?<=[` ])(-[\w-]+)( \w)?/g))
        yield [`options ${title}`, `${flag}${value ? " VALUE" : ""}`];
  }
  for (const kind of ["inputs", "outputs"])
    for (const name in parse(action)[kind]) yield ["options action.yml", `${kind}.${name}`];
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

/** A module that it extends brings names too. */
function* listScope(module: string, text: string): Facts {
  for (const name of listNames(text)) yield [`module ${module}`, name];
  for (const name of outlineModule(module, text).extended)
    yield [`module ${module}`, `EXTENDS ${name}`];
}
