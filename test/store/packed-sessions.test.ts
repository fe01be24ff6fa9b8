/** Packing the answers of sessions changes no answer and no snapshot. */
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { encodeCommand, KeyValueStore } from "../../src/store/index.ts";
import { JsonLists } from "../../src/store/json-lists.ts";

const SECRET = "s";
const values = fc
  .tuple(
    fc.constantFrom("a", "語", '"', "\\", "]}\n", "\ud800"),
    fc.constantFrom(1, 256, 257, 5000),
  )
  .map(([text, count]) => text.repeat(count));
const steps = fc.record({
  session: fc.integer({ min: 1, max: 4 }),
  sequence: fc.integer({ min: 1, max: 6 }),
  lowestUnanswered: fc.constantFrom(1, 1, 1, 3),
  value: values,
  restores: fc.boolean(),
});

function open(answerBytes: number): KeyValueStore {
  const store = new KeyValueStore({ maxSessions: 3 }, answerBytes);
  for (const index of [1, 2, 3, 4])
    store.apply(index, encodeCommand({ type: "register", secret: SECRET }));
  return store;
}

test("a store without room on the heap answers as one with room does", () => {
  const property = fc.property(fc.array(steps, { maxLength: 30, size: "max" }), (all) => {
    const [roomy, tight] = [open(Infinity), open(0)];
    for (const { value, restores, ...numbered } of all) {
      const operation = { type: "put", key: "k", value } as const;
      const command = encodeCommand({ ...numbered, secret: SECRET, operation });
      const [pieces, before] = [tight.snapshot(), [...roomy.snapshot()].join("")];
      expect(tight.apply(9, command)).toEqual(roomy.apply(9, command));
      const text = [...pieces].join("");
      expect(text).toBe(before);
      if (restores) tight.restore([...roomy.snapshot()].join(""));
    }
  });
  fc.assert(property, { numRuns: 20, seed: 1 });
});

test("lists are read from parts that end anywhere", () => {
  const whole = { version: 2, first: [['a"]', { b: ["\\"] }], []], second: [[1]] };
  const found: unknown[] = [];
  const lists = new JsonLists((name) => (element) => found.push([name, element]));
  for (const character of JSON.stringify(whole)) lists.add(character);
  expect(lists.end()).toEqual({ version: 2, first: [], second: [] });
  expect(found).toEqual([...whole.first.map((one) => ["first", one]), ["second", [1]]]);
  expect(() => new JsonLists(() => () => {}).add('{"list":[1,[2]]}')).toThrow("not an array");
});
