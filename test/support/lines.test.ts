/** Only a newline ends a line, in each reader of lines. */
import { execFileSync, spawnSync } from "node:child_process";
import { once } from "node:events";
import { Readable } from "node:stream";
import { expect, test } from "vitest";
import { ClientLines } from "../../src/chaos/serve.ts";
import { escapeSeparators, onLines, readLines } from "../../src/support/lines.ts";

const ODD = "one\u2028two\u2029three\u0085four\rfive";
const TEXT = `${ODD}\r\n\nlast`;

/** Each byte is a chunk of its own, so that characters and line ends are cut. */
const open = () =>
  Readable.from(
    Array.from(Buffer.from(TEXT), (byte) => Buffer.of(byte)),
    { objectMode: false },
  );

test("readLines splits only at newlines", async () => {
  const lines: string[] = [];
  for await (const line of readLines(open())) lines.push(line);
  expect(lines).toEqual([ODD, "", "last"]);
});

test("onLines says which line has no end", async () => {
  const lines: unknown[] = [];
  await once(
    onLines(open(), (...line) => lines.push(line)),
    "end",
  );
  expect(lines).toEqual([
    [ODD, true],
    ["", true],
    ["last", false],
  ]);
});

test("the plan of a chaos test gets such a line whole", async () => {
  expect(await new ClientLines(open()).take(1)).toEqual([ODD]);
});

test("JSON for another program has no character at which its reader may split", () => {
  const json = escapeSeparators(JSON.stringify(ODD));
  expect([JSON.parse(json), /^[ -~]*$/.test(json)]).toEqual([ODD, true]);
});

test.each(["adapters/adapter.mjs", "docs/examples/raft.mjs"])(
  "%s answers such a call once",
  (file) => {
    const call = { do: "start", server: "s1", servers: ["s1"], disk: null, note: ODD };
    const answers = execFileSync(process.execPath, [file], {
      input: `${JSON.stringify(call)}\n`,
      encoding: "utf8",
    });
    expect(JSON.parse(answers)).toHaveProperty("state");
  },
);

test("nothing that we ship reads with Node's readline", () => {
  const words = ["grep", "-lE", String.raw`node:readline|\.readLines\(\)`, "--", ":!test"];
  expect(spawnSync("git", words, { encoding: "utf8" })).toMatchObject({ status: 1, stdout: "" });
});
