/** Converts a value that TLC printed into a value of the engine. */
import { combine, record, recordShape, singleton, tuple } from "./functions.ts";
import { setOf } from "./listed-set.ts";
import type { ModelValues } from "./load.ts";
import { type PrintedValue, parseValue } from "./printed-value.ts";
import type { Value } from "./values.ts";

/** @param models the model values of the spec, by name */
export function engineValueOf(printed: PrintedValue, models: ModelValues): Value {
  const each = (part: PrintedValue): Value => engineValueOf(part, models);
  switch (printed.kind) {
    case "atom":
      return atom(printed.text, models);
    case "set":
      return setOf(printed.items.map(each));
    case "sequence":
      return tuple(printed.items.map(each));
    case "record":
      return record(recordShape([...printed.parts.keys()]), [...printed.parts.values()].map(each));
    case "function":
      return [...printed.parts]
        .map(([key, result]): Value => singleton(each(parseValue(key)), each(result)))
        .reduce(combine);
  }
}

function atom(text: string, models: ModelValues): Value {
  if (/^-?\d+$/.test(text)) return Number(text);
  if (text === "TRUE" || text === "FALSE") return text === "TRUE";
  if (text.startsWith('"')) return JSON.parse(text);
  const interval = /^(-?\d+)\.\.(-?\d+)$/.exec(text);
  if (interval === null) return models.get(text);
  const [first, last] = [Number(interval[1]), Number(interval[2])];
  return setOf(Array.from({ length: Math.max(0, last - first + 1) }, (_, i) => first + i));
}
