/** Whether a symbolic value is a real one, in a world. */
import { int, variable } from "../../../../src/prove/code-proof/logic.ts";
import type { Value } from "../../../../src/prove/code-proof/values.ts";
import { fieldOf } from "../../../../src/prove/code-replay/binding.ts";
import type { World } from "../../../../src/prove/code-replay/world.ts";
import type { Check } from "./open-world.ts";

const SERVER = variable("Node");

/** `sentBefore` is the number of messages that the execution knows nothing of. */
export function sameness(world: World, sentBefore: number) {
  const differ = (path: string, said: unknown, real: unknown) =>
    JSON.stringify(said) === JSON.stringify(real)
      ? undefined
      : `${path} is ${JSON.stringify(real)}, and the translation says ${JSON.stringify(said)}`;
  const first = (all: readonly (string | undefined)[]) => all.find((each) => each !== undefined);

  function compare(value: Value, real: unknown, path: string): string | undefined {
    if (value.kind === "either")
      return compare(world.holds(value.condition) ? value.whenTrue : value.whenFalse, real, path);
    if (value.kind === "null") return differ(path, null, real);
    if (value.kind === "undefined") return differ(path, undefined, real);
    if (value.kind === "term")
      return differ(path, world.value(value), world.datumOf(value.sort, real));
    if (real === null || real === undefined) return differ(path, value.kind, real);
    switch (value.kind) {
      case "opaque":
        return undefined;
      case "function":
        return differ(path, "function", typeof real);
      case "list":
      case "table": {
        const get = value.kind === "table" ? value.get?.(SERVER) : undefined;
        const said = world.each([SERVER], value.has(SERVER), () =>
          get ? [world.value(SERVER), world.value(get)] : world.value(SERVER),
        );
        const mayRepeat = value.kind === "list" && value.mayRepeat;
        const elements = real as Iterable<unknown>;
        return differ(path, said, [...(mayRepeat ? new Set(elements) : elements)].sort());
      }
      case "array": {
        const elements = real as unknown[];
        return (
          compare(value.length, elements.length, `${path}.length`) ??
          first(elements.map((each, k) => compare(value.at(int(k)), each, `${path}[${k}]`)))
        );
      }
      case "bag": {
        const sent = (real as unknown[]).slice(sentBefore);
        // For each message that the translation adds: which of the real ones it is.
        const matches = value.added.flatMap(({ vars, guard, value: message }) =>
          world.each(vars, guard, () => sent.map((each) => !compare(message, each, ""))),
        );
        return (
          compare(value.length, (real as unknown[]).length, `${path}.length`) ??
          differ(`the number of new ${path}`, matches.length, sent.length) ??
          first(
            sent.map((x, k) =>
              matches.some((row) => row[k]) ? undefined : differ(path, "no such", x),
            ),
          )
        );
      }
      case "object":
        return first(fields(value, real, path).map((check) => check()));
      default:
        return differ(path, value.kind, real);
    }
  }

  /** One check for each field, so that each has few choices. */
  function fields(value: Value, real: unknown, path: string): Check[] {
    if (value.kind !== "object" || typeof real !== "object" || real === null) {
      return [
        () =>
          value.kind === "object" ? differ(path, "an object", real) : compare(value, real, path),
      ];
    }
    const names = new Set([
      ...value.fields.keys(),
      ...Object.keys(real).map((x) => x.replace("$", "#")),
    ]);
    names.delete("rules");
    return [
      () => differ(`the class of ${path}`, value.of?.name ?? "Object", real.constructor.name),
      ...[...names].map(
        (name) => () =>
          compare(
            value.fields.get(name) ?? { kind: "undefined" },
            fieldOf(real, name),
            `${path}.${name}`,
          ),
      ),
    ];
  }
  return fields;
}
