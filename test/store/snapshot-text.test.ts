import * as fc from "fast-check";
import { expect, test } from "vitest";
import { encodeCommand, KeyValueStore, type Operation } from "../../src/store/index.ts";

const VALUE = "v".repeat(20_000);

const key = fc.integer({ min: 0, max: 30 }).map((number) => `key${number}`);
const operation: fc.Arbitrary<Operation> = fc.oneof(
  fc.record({ type: fc.constant("put" as const), key, value: fc.string() }),
  // Enough of these are several lines of the text.
  key.map((name) => ({ type: "put" as const, key: name, value: `${name}\n${VALUE}` })),
  fc.record({ type: fc.constant("delete" as const), key }),
);

test("a snapshot is the state at the call, even if that changes while it is written", async () => {
  await fc.assert(
    fc.property(
      fc.array(operation, { maxLength: 40 }),
      fc.array(fc.tuple(operation, fc.nat(3)), { maxLength: 60 }),
      fc.integer({ min: 1, max: 5000 }),
      (before, meanwhile, length) => {
        const store = new KeyValueStore();
        let index = 0;
        const run = (one: Operation) => store.apply(++index, encodeCommand({ operation: one }));
        for (const one of before) run(one);
        const expected = store.describe();
        const snapshots = [store.snapshot(), store.snapshot()].map((each) =>
          each[Symbol.iterator](),
        );
        const texts = ["", ""];
        const take = (position: number): boolean => {
          const { value, done } = snapshots[position]?.next() ?? { done: true };
          texts[position] += value ?? "";
          return done !== true;
        };
        for (const [one, pieces] of meanwhile) {
          run(one);
          for (let piece = 0; piece < pieces; piece++) take(piece % 2);
        }
        for (const position of [0, 1]) while (take(position));
        for (const text of texts) {
          const other = new KeyValueStore();
          const restoring = other.beginRestore();
          for (let at = 0; at < text.length; at += length) {
            restoring.add(text.slice(at, at + length));
          }
          expect(other.describe()).toBe(new KeyValueStore().describe());
          restoring.end();
          expect(other.describe()).toBe(expected);
          // This is how releases read it that parse it as a whole.
          expect(new Map(JSON.parse(text).values).size).toBe(JSON.parse(expected).values.length);
        }
      },
    ),
    { numRuns: 200 },
  );
});

test("a long remembered answer survives a snapshot, which stays plain JSON", () => {
  const store = new KeyValueStore();
  const long = `"value":true \ud800\n${"x".repeat(2000)}`;
  const put = (value: string) => ({ type: "put", key: "k", value }) as const;
  const commands = [
    { type: "register", secret: '"value":true' },
    { operation: put(long) },
    { once: "second", operation: put(`${long}2`) },
    { session: 1, secret: '"value":true', sequence: 1, operation: put("short") },
  ].map((command) => JSON.stringify(command));
  const answers = commands.map((command, at) => store.apply(at + 1, command));
  expect(answers.slice(2)).toMatchObject([{ value: long }, { value: `${long}2` }]);

  const text = [...store.snapshot()].join("");
  for (const stored of [text, JSON.stringify(JSON.parse(text))]) {
    const restored = new KeyValueStore();
    restored.restore(stored);
    expect(restored.describe()).toBe(store.describe());
    expect(commands.slice(2).map((command) => restored.apply(5, command))).toEqual(
      answers.slice(2),
    );
  }
});
