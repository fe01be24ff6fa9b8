/** Code that relies on declared types takes the same steps, and no step can leave those types. */
import { join } from "node:path";
import { beforeAll, expect, test } from "vitest";
import { parseConfiguration } from "../../../src/tla/compiler/configuration.ts";
import { generate } from "../../../src/tla/compiler/generate.ts";
import type { SpecTree } from "../../../src/tla/compiler/tree.ts";
import { loadSpec } from "../../../src/tla/engine/load.ts";
import { record, recordShape, setOf, show } from "../../../src/tla/engine/runtime.ts";
import type { CompiledSpec, State } from "../../../src/tla/engine/spec.ts";
import type { Value } from "../../../src/tla/engine/values.ts";
import { treeOf } from "../engine/explored.ts";

type Step = (...operands: unknown[]) => void;

const REQUEST = recordShape(["to", "amount"]);
const constants = (...servers: string[]) => new Map([["Server", setOf(servers)]]);

let tree: SpecTree;

beforeAll(async () => {
  const module = join(import.meta.dirname, "Shaped.tla");
  tree = await treeOf({ module, configuration: "", libraries: [] });
});

function compile(hasShapes: boolean, ...steps: string[]): CompiledSpec {
  const configuration = parseConfiguration("");
  const text = generate({ spec: tree, configuration, hasShapes, steps: ["Init", ...steps] });
  return loadSpec(text, constants("a", "b", "c"));
}

function first(spec: CompiledSpec): State {
  const state = spec.blank();
  let made = state;
  (spec.operators.Init as Step)(state, () => {
    made = spec.copy(state);
  });
  return made;
}

function successors(spec: CompiledSpec, now: State, server: Value, request: Value): State[] {
  const [after, made] = [spec.blank(), [] as State[]];
  (spec.operators.Give as Step)(now, after, server, request, () => made.push(spec.copy(after)));
  return made;
}

/** Every state that three steps reach, with the errors on the way. */
function reached(spec: CompiledSpec): string[] {
  const seen: string[] = [];
  const visit = (now: State, depth: number): void => {
    seen.push(spec.variables.map((name) => show(now[name] as Value)).join(" "));
    if (depth === 3) return;
    for (const [server, to] of ["ab", "ba", "aa", "ax"]) {
      try {
        const request = record(REQUEST, [to as string, depth + 1]);
        for (const next of successors(spec, now, server as string, request)) visit(next, depth + 1);
      } catch (error) {
        seen.push(String(error));
      }
    }
  };
  visit(first(spec), 0);
  return seen;
}

test("the steps and errors are those of the code without types, also with other constants", () => {
  const [typed, plain] = [compile(true, "Give"), compile(false, "Give")];
  const expected = reached(plain);
  expect(expected.length).toBeGreaterThan(100);
  expect(expected.join()).toMatch(/not in the domain|nonexistent field/);
  expect(reached(typed)).toEqual(expected);

  for (const spec of [typed, plain]) spec.configure(constants("0", "a", "b", "x"));
  expect(reached(plain)).not.toEqual(expected);
  expect(reached(typed)).toEqual(reached(plain));
});

test.each([
  ["WrongType", /byServer\(unknown\) for held, whose shape is byServer\(number\).*line \d+/],
  ["WrongFields", /or fewer.* for given, whose shape is.*line \d+/],
  ["Twice", /a second equation for held' in one step.*line \d+/],
  ["TwiceByCall", /a second equation for held' in one step/],
])("%s is rejected", (step, why) => {
  expect(() => compile(true, step)).toThrow(why);
  expect(() => compile(false, step)).not.toThrow();
});

test("an operand that is not of its shape is rejected, and not read at a wrong position", () => {
  const spec = compile(true, "Give");
  const request = record(REQUEST, ["b", 1]);
  expect(() => successors(spec, first(spec), "x", request)).toThrow(/"x" is not one of/);
  const longer = record(recordShape(["age", "amount", "to"]), [7, 1, "b"]);
  expect(() => successors(spec, first(spec), "a", longer)).toThrow(/fields of its shape/);
});
