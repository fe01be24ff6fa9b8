/** A hash tells these messages apart first, so no small trace reaches their comparison. */
import { expect, test } from "vitest";
import type { Message } from "../../../trace-check/kernel/read/read-message.ts";
import { looksSame } from "../../../trace-check/kernel/same-message.ts";

const HASHED = { from: 1, to: 2, term: 1, id: 7, index: 1, leaderCommit: 1, count: 1, rest: "a" };

test.each(Object.keys(HASHED))("a message with another %s is no copy", (field) => {
  const message: Message = { kind: "Entries", ...HASHED };
  expect(looksSame(message, { ...message })).toBe(true);
  expect(looksSame(message, { ...message, [field]: 9 })).toBe(false);
});
