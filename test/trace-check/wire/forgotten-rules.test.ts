/** The tables of docs/reference/wire-results.md: which bugs of safety the messages show. */
import { expect, test } from "vitest";
import { NEVER_RED, readRows, TABLES } from "./forgotten-rules.setup.ts";

test.for(Object.entries(TABLES))(
  "each %s has a row, and is red or says why not",
  ([title, bugs]) => {
    const rows = readRows(title);
    expect(rows.map(([name]) => name)).toEqual(bugs.map(({ name }) => `\`${name}\``));
    for (const [name = "", , , , red, seenAs] of rows)
      expect(red === "0" ? seenAs : undefined, name).toBe(NEVER_RED.get(name.slice(1, -1)));
  },
);
