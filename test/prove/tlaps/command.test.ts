/** `prove --engine tlaps`, with a stand-in that repeats what tlapm 4600b24 has printed. */
import { readFileSync, writeFileSync } from "node:fs";
import { delimiter, join } from "node:path";
import { describe, expect, test } from "vitest";
import { readTlapsProof } from "../../../src/prove/tlaps/proof.ts";
import { addRecord, findRecord } from "../../../src/prove/tlaps/record.ts";
import { prove, writeModules } from "./tools.ts";

const BODY = "EXTENDS Naturals\nTHEOREM A == 1 < 2 OBVIOUS";

function readPrinted(name: string): string {
  return readFileSync(new URL(`printed/${name}.txt`, import.meta.url), "utf8");
}

function proveWithStandIn(
  printed: string,
  code: number,
  bodies: Record<string, string> = { T: BODY },
) {
  const folder = writeModules(bodies);
  writeFileSync(join(folder, "printed"), printed);
  const script = `#!/bin/sh\n[ "$2" = --version ] && echo 1.6 && exit\ncat "${folder}/printed" >&2\nexit ${code}\n`;
  writeFileSync(join(folder, "tlapm"), script, { mode: 0o755 });
  return prove([join(folder, "T.tla")], { PATH: folder + delimiter + process.env.PATH });
}

describe.skipIf(process.platform === "win32")("what tlapm says", () => {
  test.each([
    ["proved", 0, 0, /THEOREM A == 1 < 2\n[\s\S]*^PROVED .* tlapm 1\.6 has proved 1 obligation/m],
    ["failed", 10, 1, /NOT PROVED .*T\.tla:3 {2}A: no proof found[\s\S]*--only T:A/],
    ["failed", 0, 1, /NOT PROVED/],
    ["omitted", 11, 1, /T\.tla:3 {2}A: omitted proof/],
    ["unreadable", 3, 2, /line 3.*\n.*Operator "x" not found/],
    ["proved", 137, 3, /without a verdict/],
  ])("%s with exit code %i gives %i", async (name, code, exitCode, text) => {
    const result = await proveWithStandIn(readPrinted(name), code);
    expect(result).toEqual({ exitCode, text: expect.stringMatching(text) });
  });

  test("silence about an obligation is no proof", async () => {
    for (const printed of ["", readPrinted("proved").replace("count:1", "count:2")])
      expect((await proveWithStandIn(printed, 0)).exitCode).toBe(3);
  });

  test("an extended module is checked too, and its assumptions are printed", async () => {
    const Base =
      "CONSTANT N\n  AXIOM Odd ==\n/\\ N = 1\n/\\ N = 2\nLEMMA ASSUME NEW x PROVE x = x OBVIOUS";
    const T = BODY.replace("Naturals", "Base");
    const { text } = await proveWithStandIn(readPrinted("proved"), 0, { T, Base });
    expect(text).toMatch(/^✓ Base .*\n✓ T /);
    expect(text).toMatch(/It assumes:\n {2}AXIOM Odd ==\n.*\n.*N = 2 .*Base\.tla:3\)\n\nPROVED/);
  });
});

test.each([
  [["Raft"], 3, "https://github.com/tlaplus/tlapm/releases"],
  [["Availability"], 2, "There is no TLAPS proof"],
  [["spec/Raft.tla"], 2, "has no theorem"],
  [["Raft", "--only", "Nothing$"], 2, "matches no theorem"],
  [["Raft", "--forget", "Vote"], 2, "VoteIsFree"],
  [["Raft", "--forget", "VoteIsFree", "--record"], 2, "without --forget"],
  [["Raft", "--seed", "1"], 2, "does not go with"],
])("without tlapm, %j exits with %i", async (args, exitCode, text) => {
  expect(await prove(args, { PATH: writeModules({}) })).toEqual({
    exitCode,
    text: expect.stringContaining(text),
  });
});

test("a record ends with a change of an extended module, but not of line ends", () => {
  const folder = writeModules({ T: "EXTENDS Base", Base: "N == 1" });
  const [record, base] = [join(folder, "checked.json"), join(folder, "Base.tla")];
  const read = () => readTlapsProof(join(folder, "T.tla"));
  for (const { name, digest } of read())
    addRecord(name, { digest, tlapm: "1.6", obligations: 1 }, record);
  writeFileSync(base, readFileSync(base, "utf8").replaceAll("\n", "\r\n"));
  expect(read().filter((module) => findRecord(module, record))).toHaveLength(2);
  writeFileSync(base, readFileSync(base, "utf8").replace("1", "2"));
  expect(read().filter((module) => findRecord(module, record))).toEqual([]);
});
