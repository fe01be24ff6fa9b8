/** Arbitrary messages, for the tests of the codec and the transport. */
import * as fc from "fast-check";
import type { Entry, Message } from "../../../src/core/index.ts";
import { type Domain, formsOf, MESSAGES } from "../../../src/trace/protocol/index.ts";

const position = fc.oneof(fc.nat(1000), fc.maxSafeNat());
const words = fc.oneof(fc.string(), fc.string({ unit: "binary" }), fc.string({ unit: "grapheme" }));
/** Includes texts with lone surrogates. */
const text = fc.oneof(
  words,
  fc.array(fc.integer({ min: 0, max: 0xffff })).map((units) => String.fromCharCode(...units)),
);

/** Twice the term must still be a safe integer: 2^52 terms are enough. */
const term = fc.oneof(fc.nat(1000), fc.integer({ min: 0, max: 2 ** 52 - 1 }));

const entry: fc.Arbitrary<Entry> = fc.record({ term, command: fc.option(text) });

const servers = { id: text, from: fc.constant("s1"), to: fc.constant("s2") };

/** Values of the spec's domains, and others that the codec also accepts. */
const VALUES: Readonly<Partial<Record<Domain, fc.Arbitrary<unknown>>>> = {
  natural: position,
  positive: position,
  boolean: fc.boolean(),
  true: fc.constant(true),
  false: fc.constant(false),
  entries: fc.array(entry),
};

/** Any message from s1 to s2. */
export const anyMessage: fc.Arbitrary<Message> = fc.oneof(
  ...MESSAGES.flatMap((type) =>
    formsOf(type).map((form) => {
      const fields = Object.entries(form).map(([name, domain]) => [name, VALUES[domain]]);
      const data = type === "InstallSnapshotRequest" ? { data: text } : {};
      const all = { type: fc.constant(type), ...Object.fromEntries(fields), ...servers, ...data };
      return fc.record(all) as fc.Arbitrary<Message>;
    }),
  ),
);
