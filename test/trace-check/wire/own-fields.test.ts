/** A field of the user's own keeps its meaning, also if the format has a similar name. */
import { expect, test } from "vitest";
import { checkTraces } from "../../../src/check.ts";
import type { Line } from "../damage/correct-runs.ts";
import { rewritten } from "./rewrite.ts";
import { EMPTY, entry, Script } from "./script.ts";

function commitOne(header: Line = {}): readonly Line[] {
  const script = new Script("123", header).elect(1, "2", 1).copy(1, "2", 1, EMPTY, [entry(1, "x")]);
  return script.commit(1, 1, [1, 1]).lines;
}

test.for(["sender", "leaderId"])("an object %s beside both ends needs no setting", async (name) => {
  const lines = rewritten(commitOne(), (it) => ({ ...it, [name]: { host: "a", port: 7001 } }));
  expect(await checkTraces({ lines }, { mapping: "# none" })).toMatchObject({ certified: true });
});

test.for([5, "store", [1]])("the header's firstIndex %j declares no numbering", async (value) => {
  expect((await checkTraces({ lines: commitOne({ firstIndex: value }) })).certified).toBe(true);
});

test("a word fits a constant that Java's logger has written with its class", async () => {
  const findVerdict = async (constant: string) => {
    const op = { $value: constant, class: "Op" };
    const entries = [
      { term: 1, op, data: "a" },
      { term: 1, op: { $value: "PUT", class: "Op" }, data: "x" },
    ];
    const { lines } = new Script()
      .elect(1, "2", 1)
      .copy(1, "2", 1, EMPTY, entries)
      .apply(1, 2, "x");
    const read = ["entry.payload=data", "entry.empty=op=BARRIER"];
    return (await checkTraces({ lines }, { read })).rows[0]?.verdict;
  };
  expect(await findVerdict("BARRIER")).toBe("PASSED");
  expect(await findVerdict("DELETE")).not.toBe("PASSED");
});

test("the file of one server, without an execution, is told to join the others", async () => {
  const [header, ...others] = commitOne();
  const lines = [header ?? {}, ...others.filter(({ server }) => server === "n2")];
  const { uncertified } = await checkTraces({ lines });
  expect(uncertified).toMatchObject([
    { cause: "unloggedSend", next: expect.stringContaining("execution") },
  ]);
});
