/** Ways to save a step trace. Everything that takes a trace must read all of them. */
import { gzipSync } from "node:zlib";

/** By file name: converts the text of a trace to the content of that file. */
export const TRACE_FORMS: Readonly<Record<string, (text: string) => string | Buffer>> = {
  "blank-line.ndjson": (text) => `${text}\n`,
  "byte-order-mark.ndjson": (text) => `\ufeff${text}`,
  "crlf.ndjson": (text) => text.replaceAll("\n", "\r\n"),
  "compressed.ndjson.gz": (text) => gzipSync(text),
  "snake-case.jsonl": (text) => text.replaceAll('"votedFor":', '"voted_for":'),
  "utf-16.log": (text) => Buffer.from(`\ufeff${text.replaceAll("\n", "\r\n")}`, "utf16le"),
  "prefixed.log": (text) => `démarrage\n${text.replaceAll(/^\{/gm, "INFO é {")}`,
  "cut-off.ndjson": (text) => `${text}{"server":"s1","se`,
  "two-runs.ndjson": (text) => text + text,
};
