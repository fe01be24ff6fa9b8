/** The folder of a run of TLC. `Check.tla` is its module, `Check.cfg` its configuration. */
import { copyFile, readFile, writeFile } from "node:fs/promises";
import { basename, join } from "node:path";
import { specFile, specModules } from "../../../src/tla/setup/spec-folders.ts";
import type { PreparedTrace } from "./prepare.ts";
import { waiversOf } from "./waivers.ts";

export interface WorkspaceOptions {
  /**
   * How TLC gets the traces: from a file that TraceData.java reads, or as literals. Literals are
   * slower, but need no javac.
   */
  readonly feed: "file" | "literals";
  /** Maps operators of the spec to their replacements, as in a model that removes a rule. */
  readonly overrides?: Readonly<Record<string, string>>;
  /** The definitions that `overrides` name. */
  readonly definitions?: readonly string[];
}

/** SANY, the parser, needs about 0.5 kB of memory and 2 microseconds for each byte. */
const MAX_BYTES_PER_MODULE = 5_000_000;
/** A sequence is cut into pieces, because SANY builds a deep tree for a thousand events. */
const EVENTS_PER_PIECE = 100;

/**
 * Writes all that one run of TLC needs: the modules of the spec, the configuration, and the traces.
 * @param traces one batch
 */
export async function fillWorkspace(
  folder: string,
  traces: readonly PreparedTrace[],
  options: WorkspaceOptions,
): Promise<void> {
  const { spec, constants } = traces[0] as PreparedTrace;
  const [module, shared, fields] = spec;
  const waivers = await waiversOf([...new Set(traces.flatMap(({ waived = [] }) => waived))]);
  const { feed } = options;
  const overrides = { ...waivers.overrides, ...options.overrides };
  const definitions = [...waivers.definitions, ...(options.definitions ?? [])];
  const write = (name: string, lines: readonly string[]) =>
    writeFile(join(folder, name), `${lines.join("\n")}\n`);
  for (const file of specModules()) await copyFile(file, join(folder, basename(file)));
  const lines = (await readFile(specFile(shared), "utf8")).split("\n");
  await write("Check.cfg", [
    "INIT TraceInit NEXT TraceNext VIEW Place",
    // An override below takes the place of the shared configuration's line for that operator.
    ...lines.filter((line) => !Object.hasOwn(overrides, line.trim().split(" ")[0] ?? "")),
    `CONSTANTS ${constants}`,
    ...Object.entries(overrides).map(([operator, other]) => `${operator} <- ${other}`),
  ]);
  const modules = feed === "file" ? new Map<string, string[]>() : literalModules(traces);
  for (const [name, body] of modules.set("Check", [`EXTENDS ${module}`, ...definitions]))
    await write(`${name}.tla`, [`---- MODULE ${name} ----`, ...body, "===="]);
  if (feed === "literals") return;
  const data = traces.flatMap(({ header, events }) => [header, ...events]);
  await write("traces.txt", [`<<"${fields.join('", "')}">>`, ...data]);
}

/** The lines of each module, by name: TraceData, and the modules that it extends. */
export function literalModules(traces: readonly PreparedTrace[]): Map<string, string[]> {
  const [, , fields = []] = traces[0]?.spec ?? [];
  // `E` builds the record of an event from its values, so that the field names are written once.
  const record = `E(${fields.map((_, column) => `v${column}`)}) == [${fields.map((name, column) => `${name} |-> v${column}`)}]`;
  const modules = new Map([["TraceEvents", ["EXTENDS Naturals, Sequences", record]]]);
  // It begins as full, so that the first piece starts a module.
  let bytes = MAX_BYTES_PER_MODULE;
  const whole = traces.map(({ events }, trace) => {
    const pieces: string[] = [];
    for (let start = 0; start < events.length; start += EVENTS_PER_PIECE) {
      const calls = events
        .slice(start, start + EVENTS_PER_PIECE)
        .map((it) => `E(${it.slice("<<".length, -">>".length)})`);
      const piece = `Trace${trace}_${start} == <<${calls.join(",\n")}>>`;
      bytes += piece.length;
      if (bytes > MAX_BYTES_PER_MODULE) {
        modules.set(`TraceLiterals${modules.size}`, ["EXTENDS TraceEvents"]);
        bytes = piece.length;
      }
      modules.get(`TraceLiterals${modules.size - 1}`)?.push(piece);
      pieces.push(`Trace${trace}_${start}`);
    }
    return pieces.join(" \\o ");
  });
  return modules.set("TraceData", [
    `EXTENDS ${[...modules.keys()]}`,
    `TraceTable == <<${whole.join(",\n")}>>`,
    `HeaderTable == <<${traces.map(({ header }) => header).join(",\n")}>>`,
    `TraceCount == ${traces.length}`,
    "InitialVariables(trace) == HeaderTable[trace].initial",
    "TraceLength(trace) == Len(TraceTable[trace])",
    "LoggedVariables(trace, s) == HeaderTable[trace].logged[s]",
    "EventAt(trace, position) == TraceTable[trace][position]",
  ]);
}
