import { describe, expect, test } from "vitest";
import { fullHelp } from "../../src/cli/help.ts";
import { keepWhole } from "../../src/support/keep-whole.ts";
import { chooseColumns, layOut, layOutPage, withLabel } from "../../src/support/layout.ts";

const PROSE = "A server must not grant a vote if it has voted for another candidate in that term.";
const toWords = (text: string) => text.split(/\s+/).filter(Boolean);

test("a row continues below its last column", () => {
  expect(layOut(withLabel("why not", [PROSE, "It had."]).join("\n"), 60)).toBe(
    [
      "  why not    A server must not grant a vote if it has voted",
      "             for another candidate in that term.",
      "             It had.",
    ].join("\n"),
  );
});

test("an item of a list continues after its mark", () => {
  expect(layOut(`  12. ${PROSE}`, 60).split("\n")[1]).toMatch(/^ {6}\S/);
});

test("no further line can look like a verdict", () => {
  expect(layOut(`note ${"PASSED ".repeat(40)}`, 40)).not.toMatch(/^PASSED/m);
});

test("a color takes no room", () => {
  const colored = PROSE.replace(/\w+/g, "\u001b[1m$&\u001b[22m");
  const breaks = (text: string) => layOut(text, 40).split("\n").map(toWords);
  expect(breaks(colored).map(({ length }) => length)).toEqual(breaks(PROSE).map((it) => it.length));
});

describe("at each width, and at each place in a sentence", () => {
  const widths = Array.from({ length: 61 }, (_, more) => 40 + more);

  test("prose fits, and loses no word", () => {
    const text = `  what       ${PROSE} The node must go on, and the user's "own test" too. ${PROSE}`;
    for (const columns of widths) {
      const laidOut = layOut(text, columns);
      expect(laidOut.split("\n").filter(({ length }) => length > columns)).toEqual([]);
      expect(toWords(laidOut)).toEqual(toWords(text));
    }
  });

  test.each([
    "npx lockstep check traces/ --expect expected.txt",
    "npx lockstep fuzz --exec 'python3 my raft, fast.py' --seed 4",
    "npx lockstep lab test . --stage elections",
    "node dist/lockstep.mjs check --read success=status=ok a.ndjson",
    "LOCKSTEP_SEED=12 go test -run Chaos ./...",
    "zcat a.gz | npx lockstep check -",
    "systemctl stop raft, and wait",
    "/home/me/My Documents/raft traces/a leader is elected.ndjson:12",
    "C:\\Users\\A User\\trace.ndjson",
    '{"type":"put","value":"two words, and then some more words"}',
  ])("%s stays whole if it is marked", (unit) => {
    const marked = keepWhole(unit);
    for (const columns of widths)
      for (const text of [`  replay     ${marked}`, `${PROSE} Now use (${marked}). ${PROSE}`])
        expect(layOut(text, columns)).toContain(unit);
  });

  test("a line for a file stays whole", () => {
    const line =
      "  traces/a-leader-is-elected-after-a-partition.ndjson  IsMajority  # TODO: say why";
    for (const columns of widths) expect(layOut(keepWhole(line), columns)).toBe(line);
  });

  test("a sentence that speaks of a comment is broken", () => {
    const line = `  --expect FILE  each line is: PATTERN RULE # REASON. ${PROSE}`;
    for (const columns of widths)
      for (const part of layOut(line, columns).split("\n"))
        expect(part.length).toBeLessThanOrEqual(columns);
  });

  test("a mark holds only where it was written", () => {
    const text = "npx lockstep model Smoke --workers 2 --checkpoints saved";
    expect(layOut(keepWhole(text), 40)).toBe(text);
    expect(layOut(text, 40)).toContain("\n");
  });

  test("the prose after a command is broken again", () => {
    const text = `Run ${keepWhole("npx lockstep check traces/")} and then ${"read on ".repeat(20)}`;
    for (const line of layOut(text, 40).split("\n")) expect(line.trim().length).toBeLessThan(41);
  });
});

test("an example in a page of help stays whole", () => {
  const example = "lockstep check --format github --report junit=junit.xml traces/";
  const help = { summary: [], usages: [], examples: [example], exitCodes: "0" };
  expect(layOutPage(fullHelp({ name: "check", help, options: {} }), 40)).toContain(example);
});

test("a page of help flows anew in a narrow terminal", () => {
  const page = [
    `${PROSE} And a line is\nfull.`,
    "",
    "Usage: lockstep a",
    "       lockstep b",
    "",
    `  --option FILE  ${PROSE}\n                 More.`,
  ];
  expect(layOutPage(page, 100)).toBe(`${page.join("\n")}\n`);
  expect(layOutPage(page, 70).split("\n")).toEqual([
    "A server must not grant a vote if it has voted for another candidate",
    "in that term. And a line is full.",
    "",
    "Usage: lockstep a",
    "       lockstep b",
    "",
    "  --option FILE  A server must not grant a vote if it has voted for",
    "                 another candidate in that term. More.",
    "",
  ]);
});

test.each([
  [undefined, undefined, 100],
  [undefined, 80, 80],
  [undefined, 0, 100],
  [undefined, 300, 120],
  ["72", 200, 72],
  ["wide", 80, 80],
  ["0", 80, Number.POSITIVE_INFINITY],
])("LOCKSTEP_COLUMNS=%s in a terminal of %s gives %s", (setting, ofTerminal, columns) => {
  expect(chooseColumns(setting, ofTerminal)).toBe(columns);
});
