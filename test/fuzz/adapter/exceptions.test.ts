import { expect, test } from "vitest";
import { parseSchedule } from "../../../src/fuzz/moves/schedule-file.ts";
import { nameException, namePlace } from "../../../src/fuzz/targets/adapter/protocol/exceptions.ts";
import { Skips } from "../../../src/fuzz/targets/adapter/world/checks/skips.ts";

test.each([
  "assertion failed at line LINE: VALUE",
  "Error: no entry VALUE\n    at assert (file:///a/util.js:3:9)\n    at append (file:///a/raft.js:LINE:5)",
  'Traceback (most recent call last):\n  File "a.py", line 5\n  File "raft.py", line LINE, in f\n    x[i]\nKeyError: VALUE',
  "index out of range [VALUE]\n  at main.step (/a/raft.go:LINE)\n  at main.handle (/a/main.go:5)",
  "Error: bad VALUE\n    at must (file:///a/raft.js:3:9)\n    at append (file:///a/raft.js:LINE:5)",
  "Index VALUE\n  at java.base/x.outOfBounds(Preconditions.java:64)\n  at java.base/x.get(ArrayList.java:427)\n  at Raft.append(Raft.java:LINE)",
  "bad VALUE\n\t/go/src/runtime/debug/stack.go:26\n\t/a/main.go:4\n\t/a/main.go:9\n\t/go/src/runtime/panic.go:860\n\t/a/raft.go:LINE +0xVALUE",
])("the place of an exception counts, and its values do not: %j", (text) => {
  const name = (line: string, value: string) =>
    nameException(`s${value} threw: ${text.replace("LINE", line).replaceAll("VALUE", value)}`);
  expect(name("10", "1")).toBe(name("10", "2"));
  expect(name("10", "1")).not.toBe(name("11", "1"));
});

test.each([
  ["Error: full\n    at append (file:///a/log.store.js:12:3)", "log.store.js:12"],
  [
    "Error: peer.local:7001 is gone\n  at f (/a/raft.js:8:1)\n  at g (/a/b.js:2:1)",
    "raft.js:8@b.js:2",
  ],
  [
    'Traceback (most recent call last):\n  File "/a/raft.py", line 5, in f\nKeyError: 1',
    "raft.py:5",
  ],
  ["panicked at src/raft.rs:12:5: no entry", "raft.rs:12"],
  ["assertion failed at line 7", "line:7"],
])("%j is allowed by its place", (text, place) => {
  expect(namePlace(`s1 threw: ${text}`)).toBe(`NeverThrows@${place}`);
});

test("a saved schedule skips an exception although its line has moved", () => {
  const skips = new Skips([nameException("s1 threw: full at line 7")]);
  expect(skips.skipException("s1 threw: full at line 7")).toBe(true);
  const saved = new Skips(skips.listUsed([], { heals: false, failure: "s1 threw: empty" }));
  expect(saved.skipException("s1 threw: full at line 9")).toBe(true);
});

/** The function of `fuzzRaft` throws by itself, so Lockstep's own file is the caller. */
const throwAt = (line: number, caller = "protocol/function-adapter.js:31") =>
  `s1 threw: Error: full\n  at answer (/a/raft.js:${line}:1)\n  at /b/adapter/${caller}:40`;

test.each([
  ["fits although Lockstep's own line has moved", throwAt(5), true],
  ["does not fit another line of the Raft", throwAt(6), false],
  ["does not fit another caller", throwAt(5, "main.js:28"), false],
])("a name that release 0.12.0 has written %s", (_, explanation, fits) => {
  const stored = {
    seed: 1,
    heals: false,
    skips: ["NeverThrows: Error: full at raft.js:5 at function-adapter.js:28"],
    allow: ["NeverThrows@raft.js:5@function-adapter.js:28"],
  };
  const file = { format: "lockstep-schedule", version: 1, forgotten: null, dials: {}, moves: [] };
  const { adapter } = parseSchedule(JSON.stringify({ ...file, adapter: stored }));
  const skips = new Skips(adapter?.skips, adapter?.allow);
  expect(skips.findAllowedPlace(explanation) !== undefined).toBe(fits);
  expect(skips.skipException(explanation)).toBe(fits);
});
