/** Loads a copy of the source in which changes can be switched on. */
import { existsSync, readFileSync } from "node:fs";
import { createRequire } from "node:module";
import { join, relative, resolve } from "node:path";
import { build } from "esbuild";
import { makeTemporaryFolder } from "../../temporary.ts";

export const ROOT = resolve(import.meta.dirname, "../../..");

/** The expression that says in changed source whether a change is on. */
export const isOn = (change: number) => `(globalThis.lockstepChanges?.[${change}] === true)`;

/**
 * Runs a function while these changes are on.
 *
 * @param reached gets each change whose place the run passes. No other one can change its result.
 */
export async function withChanges<Result>(
  changes: readonly number[],
  run: () => Promise<Result>,
  reached?: Set<number>,
) {
  const switches = Object.fromEntries(changes.map((it) => [it, true]));
  const get = (_: unknown, change: string) => {
    reached?.add(Number(change));
    return switches[change];
  };
  Reflect.set(globalThis, "lockstepChanges", reached ? new Proxy(switches, { get }) : switches);
  try {
    return await run();
  } finally {
    Reflect.deleteProperty(globalThis, "lockstepChanges");
  }
}

/**
 * Bundles modules once for all changes, and loads what they export.
 *
 * @param modules by their paths from the root
 * @param change gives the new text of each file below trace-check
 */
export async function changedCopy<Exports>(
  modules: readonly string[],
  change: (file: string, text: string) => string,
): Promise<Exports> {
  const folder = makeTemporaryFolder("lockstep-copy-");
  const outfile = join(folder, "copy.cjs");
  const load = ({ path }: { path: string }) => {
    const file = relative(ROOT, path).replaceAll("\\", "/");
    if (!file.startsWith("trace-check/")) return undefined;
    return { contents: change(file, readFileSync(path, "utf8")), loader: "ts" as const };
  };
  await build({
    stdin: {
      contents: modules.map((file) => `export * from "./${file}";`).join("\n"),
      resolveDir: ROOT,
    },
    bundle: true,
    platform: "node",
    outfile,
    logLevel: "error",
    plugins: [{ name: "change", setup: (it) => it.onLoad({ filter: /\.ts$/ }, load) }],
  });
  return createRequire(import.meta.url)(outfile);
}

/**
 * A change of one expression in a file below trace-check. In `text`, « and » mark the expression,
 * and the rest finds its place.
 */
export type Edit = readonly [file: string, text: string, replacement: string];

/** Puts the edits of a file behind switches. Each has the number of its position in the list. */
export function withEdits(file: string, source: string, edits: readonly Edit[]): string {
  const insertions = edits.flatMap(([name, text, replacement], number): Insertion[] => {
    if (!existsSync(join(ROOT, "trace-check", name)))
      throw new Error(`trace-check/${name} does not exist. Update the edit.`);
    if (`trace-check/${name}` !== file) return [];
    const plain = text.replace(/[«»]/g, "");
    const count = source.split(plain).length - 1;
    if (count !== 1) throw new Error(`${file} has ${text} ${count} times. Update the edit.`);
    const start = source.indexOf(plain);
    return [
      [start + text.indexOf("«"), `(${isOn(number)} ? (${replacement}) : `],
      [start + text.indexOf("»") - 1, ")"],
    ];
  });
  return inserted(source, insertions);
}

export type Insertion = readonly [position: number, text: string];

export function inserted(source: string, insertions: readonly Insertion[]): string {
  return insertions
    .toSorted(([a], [b]) => b - a)
    .reduce((all, [at, added]) => all.slice(0, at) + added + all.slice(at), source);
}
