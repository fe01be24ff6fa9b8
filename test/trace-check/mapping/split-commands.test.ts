/** An entry of a mapping that names a part of a command changes nothing else of that command. */
import { describe, expect, test } from "vitest";
import { EMPTY, Script } from "../wire/script.ts";
import { check } from "./outcome.ts";

const PAYLOAD = "entry.payload=operation";
const MEMBERS = "entry.configuration.voters=operation.voters";
const STAMP = "entry.ignore=operation.at";
const VOTERS = ["n1", "n2", "n3"];

/** n1 commits one entry with these fields, and applies a command. */
function run(fields: object, command: unknown) {
  const { lines } = new Script()
    .elect(1, "2", 1)
    .copy(1, "2", 1, EMPTY, [{ term: 1, ...fields }])
    .commit(1, 1, [1, 1]);
  return [...lines, { server: "n1", applied: { index: 1, command } }];
}

describe.each<[name: string, mapping: string[], logged: unknown, same: unknown, other: unknown]>([
  ["a command", [PAYLOAD, MEMBERS], { val: "x" }, { val: "x" }, { val: "y" }],
  ["a command without fields", [PAYLOAD, MEMBERS], {}, {}, { val: "y" }],
  ["a list", [PAYLOAD, MEMBERS], ["put", "x"], ["put", "x"], ["put", "y"]],
  ["a payload that is not stated", [MEMBERS], { val: "x" }, { val: "x" }, { val: "y" }],
  ["an ignored part", [PAYLOAD, STAMP], { val: "x", at: 1 }, { val: "x", at: 2 }, { val: "y" }],
  [
    "a change of members",
    [PAYLOAD, MEMBERS],
    { voters: VOTERS, by: "admin" },
    { voters: VOTERS.toReversed(), by: "admin" },
    { voters: ["n1", "n2"], by: "admin" },
  ],
  [
    "a change with nothing else",
    [PAYLOAD, MEMBERS],
    { voters: VOTERS },
    { voters: VOTERS },
    { voters: ["n1", "n2"] },
  ],
])("%s", (_, mapping, operation, same, other) => {
  test("is certified if the state machine gets it", async () => {
    const { verdict, verify } = await check(run({ operation }, same), mapping);
    expect(verdict).toBe("certified");
    expect(await verify()).toMatchObject({ isCertified: true });
  });

  test("does not pass if the state machine gets another", async () => {
    expect((await check(run({ operation }, other), mapping)).verdict).not.toBe("certified");
  });
});

test("the members may also stand in the field `command`", async () => {
  const mapping = ["entry.configuration.voters=command.voters"];
  const command = { val: "x" };
  expect((await check(run({ command }, command), mapping)).verdict).toBe("certified");
  expect((await check(run({ command }, { val: "y" }), mapping)).verdict).toMatch(/in line/);
});
