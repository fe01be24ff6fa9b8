/** A counterexample in the Informal Trace Format, which Apalache and the ITF trace viewer read. */
import { type PrintedValue, parseState, parseValue } from "../../engine/printed-value.ts";
import { isRealState } from "../real-state.ts";
import type { PrintedState } from "../tlc-report.ts";

/** The document of https://apalache-mc.org/docs/adr/015adr-trace.html; a lasso has its `loop`. */
export function itfOf(source: string, states: readonly PrintedState[]): object {
  const realStates = states.filter(isRealState);
  const parsed = realStates.map(({ text }) => parseState(text));
  const last = states.at(-1);
  // ITF counts states from 0, and TLC from 1. Stuttering is a loop on the last state.
  const loop = last?.ending === "loop" ? last.number - 1 : realStates.length - 1;
  return {
    "#meta": {
      format: "ITF",
      "format-description": "https://apalache-mc.org/docs/adr/015adr-trace.html",
      source,
    },
    vars: [...(parsed[0]?.keys() ?? [])],
    states: parsed.map((variables, index) => ({
      "#meta": { index, event: realStates[index]?.action ?? "Init" },
      ...Object.fromEntries([...variables].map(([name, value]) => [name, itfValue(value)])),
    })),
    ...(last === undefined || isRealState(last) ? {} : { loop }),
  };
}

function itfValue(value: PrintedValue): unknown {
  switch (value.kind) {
    case "atom":
      return atom(value.text);
    case "set":
      return { "#set": value.items.map(itfValue) };
    case "sequence":
      return value.items.map(itfValue);
    case "record":
      return Object.fromEntries([...value.parts].map(([name, field]) => [name, itfValue(field)]));
    case "function":
      return {
        "#map": [...value.parts].map(([key, result]) => [
          itfValue(parseValue(key)),
          itfValue(result),
        ]),
      };
  }
}

const ESCAPES: Readonly<Record<string, string>> = { n: "\n", t: "\t", r: "\r", f: "\f" };

function atom(text: string): unknown {
  if (/^-?\d+$/.test(text)) return { "#bigint": text };
  if (text === "TRUE" || text === "FALSE") return text === "TRUE";
  const [, low, high] = (/^(-?\d+)\.\.(-?\d+)$/.exec(text) ?? []).map(Number);
  if (low !== undefined && high !== undefined) {
    return { "#set": Array.from({ length: high - low + 1 }, (_, i) => atom(String(low + i))) };
  }
  if (["Nat", "Int", "STRING"].includes(text)) return { "#unserializable": text };
  if (!text.startsWith('"')) return text;
  return text.slice(1, -1).replaceAll(/\\(.)/g, (_, letter: string) => ESCAPES[letter] ?? letter);
}
