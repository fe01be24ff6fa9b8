/** Makes docs/reference/sizes.md from the constants and fields whose doc comment has the tag `@limit`. */
import { readdirSync } from "node:fs";
import { join } from "node:path";
import { runInNewContext } from "node:vm";
import { DEFAULT_HOST_LIMITS } from "../../src/server/settings/options.ts";
import { ROOT, readDocument } from "./documents.ts";

/** The headings of the page, by the word after the tag. */
const SECTIONS: Readonly<Record<string, string>> = {
  connections: "Connections",
  requests: "Requests",
  sessions: "Sessions and idempotency keys",
  storage: "Storage",
  tracing: "A server that traces",
  traces: "Traces",
};

/** A doc comment that ends with the tag, and the name that is declared after it. */
const TAGGED =
  /\/\*\*((?:(?!\*\/).)*?)@limit (\w+)\s*\*\/\s*(?:export )?(?:const |readonly )?(\w+)/gs;

interface Limit {
  readonly section: string;
  readonly name: string;
  readonly value: number;
  readonly text: string;
}

/** The limits of one file. A field of a type gets its value from the defaults that follow it. */
export function limitsOf(source: string): readonly Limit[] {
  const limits = [...source.matchAll(TAGGED)].map((match) => {
    const [, comment = "", section = "", name = ""] = match;
    const definition = new RegExp(`\\b${name}(?: =|:) (\\d[\\d_ *-]*)[,;]`);
    const [, expression] = definition.exec(source.slice(match.index)) ?? [];
    if (expression === undefined) throw new Error(`${name} has @limit, but is not a number.`);
    if (!(section in SECTIONS)) throw new Error(`${name} has the unknown section ${section}.`);
    const text = comment.replaceAll(/\s*\n\s*\* ?/g, " ").trim();
    return { section, name, value: Number(runInNewContext(expression)), text };
  });
  if (limits.length !== source.split("@limit").length - 1) {
    throw new Error("@limit must end a doc comment, and be followed by its section.");
  }
  return limits;
}

/** The name says the unit. */
function valueText({ name, value }: Limit): string {
  if (/milliseconds/i.test(name)) return `${value / 1000} s`;
  const bytes = /bytes/i.test(name) ? "B" : "";
  const units = bytes === "" ? { Mi: 2 ** 20 } : { Gi: 2 ** 30, Mi: 2 ** 20, Ki: 2 ** 10 };
  const [unit, size] = Object.entries(units).find(([, each]) => value % each === 0) ?? ["", 1];
  const rate = /per_second/i.test(name) ? "/s" : "";
  return `${(value / size).toLocaleString("en-US")} ${unit}${bytes}${rate}`.trim();
}

/** The options that replace a constant, by its name. */
const OPTIONS: Readonly<Record<string, string>> = {
  MAX_COMMAND_CHARACTERS: "limits.maxCommandCharacters",
  DEFAULT_MAX_SESSIONS: "maxSessions",
  DEFAULT_SEGMENT_BYTES: "segmentBytes",
};

/** The option that changes a limit. Empty if the limit is fixed. */
function optionText({ section, name }: Limit): string {
  const isHostLimit = name in DEFAULT_HOST_LIMITS && section !== "tracing";
  const option = isHostLimit ? `limits.${name}` : OPTIONS[name];
  return option === undefined ? "" : `\`${option}\``;
}

/** The whole page. */
export function sizesPage(): string {
  const limits = ["src", "trace-check", "tools"]
    .flatMap((folder) =>
      readdirSync(join(ROOT, folder), { recursive: true, encoding: "utf8" }).map((file) =>
        join(folder, file),
      ),
    )
    .filter((file) => file.endsWith(".ts"))
    .sort()
    .map(readDocument)
    .filter((source) => source.includes("@limit"))
    .flatMap(limitsOf);
  const sections = Object.entries(SECTIONS).flatMap(([section, title]) => [
    `## ${title}`,
    "",
    "| limit | value | option |",
    "|---|---|---|",
    ...limits
      .filter((limit) => limit.section === section)
      .map((limit) => `| ${limit.text} | ${valueText(limit)} | ${optionText(limit)} |`),
    "",
  ]);
  return [
    "# Sizes and counts",
    "",
    "This page is generated from the constants in the source that have the tag `@limit`. A limit without an option is fixed. `maxSessions` is an option of the state machine, and the others are [options of `startServer`](api-reference.md#nodeserveroptions).",
    "",
    ...sections,
  ].join("\n");
}
