import { existsSync, readdirSync, symlinkSync } from "node:fs";
import { dirname, join } from "node:path";
import { beforeAll, describe, expect, test } from "vitest";
import { filesUnder } from "../architecture/import-graph.ts";
import { lockstep, lockstepAgain } from "../cli/program.ts";
import { sampled } from "../sample.ts";
import { makeTemporaryFolder } from "../temporary.ts";
import {
  consoleBlocks,
  ELLIPSIS,
  firstNotPrinted,
  isAlike,
  isExact,
  MANUAL,
  PAGES,
  ROOT,
  readDocument,
  replaceOutput,
} from "./documents.ts";

/** The pages that show commands with what they print. */
const WITH_OUTPUT = [
  "README.md",
  "ARCHITECTURE.md",
  ...["install", "record", "verdicts", "traces", "mapping"].map((name) => `docs/${name}.md`),
  "trace-check/kernel/one-write.md",
  "trace-check/kernel/README.md",
];

const LIBRARY = /\b(etcd|raft-rs|Ratis|NuRaft|jgroups|Ra|openraft|dragonboat|hashicorp)\b/g;

/** With UPDATE_README=1 the outputs are written instead of compared. */
const IS_UPDATING = process.env.UPDATE_README === "1";

/** Of these only a part is shown: from the line with the first text to that with the second. */
const PARTS: Readonly<Record<string, readonly [from: string, to: string]>> = {
  "npm start": ["the spec", "checked, compiled"],
  "npx lockstep fuzz": ["PASSED", "PASSED"],
  "npx lockstep check --allow VoteIsFree docs/examples/votes-twice.ndjson": [
    "UNCERTIFIED",
    "to do (allowedRule)",
  ],
  "npx lockstep check --read AppendEntries:leaderCommit=decided docs/examples/own-names.ndjson": [
    "FAILED",
    "what",
  ],
  "npx lockstep check docs/examples/three-servers.ndjson": ["PASSED", "PASSED"],
  "npx lockstep check docs/examples/two-leaders.ndjson": ["  harm  ", "  harm  "],
  "npx lockstep check docs/examples/wire-old-disk.ndjson": ["FAILED", "ends at index"],
  "npx lockstep check --late-start docs/examples/wire-begins-late.ndjson": [
    "PASSED",
    "begins-late",
  ],
  "npx lockstep fuzz --forget VoteIsFree": ["(OneVoteATerm)", "3  deliver"],
};

/** Only the long run has time for these. */
const SLOW = ["npm start", "npx lockstep fuzz"];

/** These find a bug, and end with 1. */
const FINDS_BUG = /--forget|check \S*(votes-twice|two-leaders|old-disk)|Commit=decided/;

/** These ask a question, and end with 2. */
const ASKS = /check \S*(own-names|begins-late)/;

/** A folder of its own, since a failure leaves files; it sees the spec as a clone does. */
const folder = makeTemporaryFolder();

beforeAll(() => {
  for (const name of ["spec", "docs"]) symlinkSync(join(ROOT, name), join(folder, name));
});

function partOf(command: string, lines: readonly string[]): readonly string[] {
  const part = PARTS[command];
  if (part === undefined) return lines;
  const from = lines.findIndex((line) => line.includes(part[0]));
  const to = lines.findIndex((line, index) => index >= from && line.includes(part[1]));
  expect(from >= 0 && to >= 0, `the part of ${command} that is shown is not printed`).toBe(true);
  const isEnd = to === lines.length - 1;
  return [
    ...(from > 0 ? [ELLIPSIS] : []),
    ...lines.slice(from, to + 1),
    ...(isEnd ? [] : [ELLIPSIS]),
  ];
}

async function outputOf(command: string): Promise<{ lines: string[]; exitCode: number | null }> {
  const [program = "", second = "", ...rest] = command.split(" ");
  const env = { ...process.env, NO_COLOR: "1", LOCKSTEP_COLUMNS: "" };
  const isLockstep = program === "npx" && second === "lockstep";
  expect(isLockstep || command === "npm start", command).toBe(true);
  const { stdout, exitCode } = isLockstep
    ? await lockstepAgain(rest, { env, cwd: folder })
    : await lockstep(["start"], { env, cwd: folder });
  return { lines: stdout.replace(/\n+$/, "").replace(/^\n/, "").split("\n"), exitCode };
}

describe.each(WITH_OUTPUT)("every command that %s shows prints what it says", (page) => {
  const blocks = consoleBlocks(readDocument(page));

  test("and there are some", () => {
    expect(blocks).not.toEqual([]);
  });

  const commands = blocks.map((block) => [block.command, block] as const);
  sampled(commands, ([command]) => !SLOW.includes(command))(
    "%s",
    { timeout: 600_000 },
    async (command, block) => {
      const { lines, exitCode } = await outputOf(command);
      expect(exitCode).toBe(ASKS.test(command) ? 2 : Number(FINDS_BUG.test(command)));
      if (IS_UPDATING) {
        replaceOutput(page, command, partOf(command, lines));
        return;
      }
      const isSame = command === "npm start" ? isAlike : isExact;
      const advice = "to take over what is printed: UPDATE_README=1 npx vitest run test/docs";
      expect(firstNotPrinted(block.output, lines, isSame), advice).toBeNull();
    },
  );
});

describe("the comparison of outputs", () => {
  const printed = ["a 1.5 s", "b", "c", "d"];

  test("takes what is printed, but for times and spaces, and lines left out", () => {
    expect(firstNotPrinted(["a   2 min 3 s", "b", "c", "d"], printed)).toBeNull();
    expect(firstNotPrinted(["a 1.5 s", ELLIPSIS, "d"], printed)).toBeNull();
    expect(firstNotPrinted(["a 1.5 s", ELLIPSIS], printed)).toBeNull();
  });

  test("sees another line, a missing one, and one too many", () => {
    expect(firstNotPrinted(["a 1.5 s", "x", "c", "d"], printed)).toBe("x");
    expect(firstNotPrinted(["a 1.5 s", "c", "d"], printed)).toBe("c");
    expect(firstNotPrinted(["a 1.5 s", "b"], printed)).toBe("(the output goes on)");
    expect(isExact("12,345 events", "12,346 events")).toBe(false);
  });

  test("of counts of faults is one of their size", () => {
    expect(isAlike("12,345 events  2.0 s", "14,000 events 1 min 1 s")).toBe(true);
    expect(isAlike("12,345 events", "123,450 events")).toBe(false);
    expect(isAlike("12,345 events", "0 events")).toBe(false);
    expect(isAlike("12,345 events", "12,345 steps")).toBe(false);
    expect(isAlike("3 and 5 servers", "3 and 4 servers")).toBe(false);
  });
});

describe("the documents", () => {
  test.each(PAGES)("%s leads only to what is there", (name) => {
    for (const link of linksOf(readDocument(name))) {
      const [file = "", heading] = link.split("#");
      const path = file === "" ? name : join(dirname(name), file);
      expect(existsSync(join(ROOT, path)), link).toBe(true);
      if (heading === undefined) continue;
      expect(headingsOf(readDocument(path)), link).toContain(heading);
    }
  });

  test.each(PAGES)("%s names only files that are there", (name) => {
    const named = readDocument(name).matchAll(
      /`((?:src|spec|test|tools|docs|loggers|trace-check)\/[\w./-]*)`/g,
    );
    for (const [, path = ""] of named) expect(existsSync(join(ROOT, path)), path).toBe(true);
  });

  test("README.md leads to the index, and that to every page of the manual", () => {
    const index = "docs/README.md";
    expect(linksOf(readDocument("README.md"))).toContain(index);
    const linked = linksOf(readDocument(index)).map((link) => `docs/${link}`);
    expect(MANUAL.filter((page) => page !== index && !linked.includes(page))).toEqual([]);
  });

  test("ARCHITECTURE.md names every folder of the source", () => {
    const text = readDocument("ARCHITECTURE.md");
    const folders = readdirSync(join(ROOT, "src"), { withFileTypes: true })
      .filter(
        (entry) => entry.isDirectory() && readdirSync(join(ROOT, "src", entry.name)).length > 0,
      )
      .map((entry) => `src/${entry.name}/`);
    for (const folder of folders) expect(text).toContain(folder);
  });

  test("README.md names only commands that the program's help has", async () => {
    const { stdout } = await lockstepAgain(["--help"]);
    const named = [...readDocument("README.md").matchAll(/npx lockstep ([a-z][\w-]*)/g)];
    expect(named.length).toBeGreaterThan(5);
    for (const [, name] of named) expect(stdout).toMatch(new RegExp(`^ {2}${name} `, "m"));
  });

  test("README.md quotes the theorem, the spec and the core as they are", () => {
    const quotations = [...readDocument("README.md").matchAll(/^`(\S+)`\n\n```\w+\n(.+)\n```$/gm)];
    expect(quotations.map(([, file]) => file)).toEqual([
      "spec/proofs/LinearizabilityProof.tla",
      "spec/Raft.tla",
      "src/core/rules.ts",
    ]);
    for (const [, file = "", line] of quotations) expect(readDocument(file)).toContain(line);
  });

  test("spec/README.md quotes the theorem as it is", () => {
    const [theorem = "none"] = /^THEOREM[^`]+/m.exec(readDocument("spec/README.md")) ?? [];
    expect(readDocument("spec/RaftTheorem.tla")).toContain(theorem);
  });

  test("limits.md gives the size of each place that carries the trust, within a tenth", () => {
    const rows = [...readDocument("docs/limits.md").matchAll(/^\| \d \| (.+?) \| ([\d,]+) \|/gm)];
    expect(rows).toHaveLength(3);
    for (const [, place = "", stated = ""] of rows) {
      const paths = [...place.matchAll(/`(\S+)`/g)].map(([, path = ""]) => path);
      const files = paths.flatMap((path) => (path.endsWith("/") ? filesUnder(path) : path));
      const lines = files.map(readDocument).join("").split("\n").length;
      expect(Math.abs(Number(stated.replace(",", "")) - lines), place).toBeLessThan(lines / 10);
    }
  });

  test("name the versions of Node and of the package that package.json has", () => {
    const { version, engines } = JSON.parse(readDocument("package.json"));
    const oldest = engines.node.replace(">=", "");
    expect(readDocument("README.md")).toContain(`Node (${oldest} or newer)`);
    expect(readDocument("docs/install.md")).toContain(`Node (${oldest} or newer)`);
    expect(readDocument("docs/install.md")).toContain(`lockstep-raft-${version}.tgz`);
    const citation = readDocument("CITATION.cff");
    expect(citation).toContain(`version: ${version}\n`);
    expect(readDocument("README.md")).toContain(`version = {${version}},`);
    const [, released] = /^date-released: (.+)$/m.exec(citation) ?? [];
    expect(readDocument("CHANGELOG.md")).toContain(
      released ? `## [${version}] - ${released}\n` : `This becomes ${version}.\n`,
    );
  });

  test("README.md has the rates of measurements.md, and that the sum of the blind trials", () => {
    const readme = readDocument("README.md");
    const readRows = (page: string, pattern: RegExp) =>
      [...readDocument(page).matchAll(pattern)].map(([, ...cells]) => cells.map(Number));
    const add = (rows: number[][], column: number) =>
      rows.reduce((sum, row) => sum + (row[column] ?? Number.NaN), 0);

    const counts = /^\| .+? \| (\d+) \| (\d+) \| (\d+) \| (\d+) \| (\d+) \|$/gm;
    const rows = readRows("docs/measurements.md", counts).slice(0, 5);
    const [withoutBug, withBug] = [rows.slice(0, 2), rows.slice(2)];
    expect(add(rows, 0)).toBe(1000);
    expect(add(withoutBug, 3)).toBe(0);
    expect(readme).toContain("found [a little over half]");
    expect(add(withBug, 3) / add(withBug, 0)).toBeCloseTo(0.55, 1);

    const trials = readRows(
      "test/peers/real-bugs/blind-trials.md",
      /^\| [^|]+ \| (\d+) of (\d+)\b/gm,
    );
    expect(readDocument("docs/measurements.md")).toContain(
      `${add(trials, 0)} of ${add(trials, 1)} old bugs`,
    );
    expect(trials).toHaveLength(6);
    const chaos = readRows("docs/measurements.md", /\| (\d+) of 10 \|/g).flat();
    expect(readme).toContain(`found ${chaos.slice(0, -1).join(", ")} and ${chaos.at(-1)} of 10 in`);
  });

  test("README.md counts the losses of safety, and their libraries", () => {
    const [, table = ""] = readDocument("docs/findings.md").split(/^## /m);
    const libraries = [...table.matchAll(/^\| \[.+?\) \| (.+?) \|/gm)].map(([, cell = ""]) => cell);
    const names = libraries.flatMap((cell) => cell.match(LIBRARY) ?? [`unknown: ${cell}`]);
    const counts = `${libraries.length} losses of safety in ${new Set(names).size} Raft libraries`;
    expect(readDocument("README.md")).toContain(counts);
  });

  test("the recording of Apache Ratis in findings.md has a commit without a majority", async () => {
    const [, file = ""] =
      /npx lockstep check (\S*ratis[^\s`]*)/.exec(readDocument("docs/findings.md")) ?? [];
    const { stdout, exitCode } = await lockstepAgain(["check", file], { cwd: ROOT });
    expect(exitCode).toBe(1);
    expect(stdout).toMatch(/^FAILED .*\(IsCommitted\).*\n.*\n.*no follower has acknowledged it/);
  });

  test("give the mutation test's result as its page has it", () => {
    const [, planted = "", found = ""] =
      /^\| safety \| (\d+) \| (\d+) \|/m.exec(readDocument("test/mutants/README.md")) ?? [];
    expect(readDocument("docs/measurements.md")).toContain(`${found} of the ${planted} that`);
  });
});

/** Where a page leads, but for the web. */
function linksOf(text: string): readonly string[] {
  const links = [...text.matchAll(/\]\(([^)\s]+)\)/g)].map(([, link = ""]) => link);
  return links.filter((link) => !/^https?:/.test(link));
}

/** The names by which links lead to the headings of a page. */
function headingsOf(text: string): readonly string[] {
  const headings = [...text.replaceAll(/^```[\s\S]*?^```$/gm, "").matchAll(/^#+ (.+)$/gm)];
  const earlierNames = [...text.matchAll(/^<a id="(.+)"><\/a>$/gm)].map(([, id = ""]) => id);
  const names = headings.map(([, title = ""]) =>
    title
      .toLowerCase()
      .replaceAll(/[^\w\s-]/g, "")
      .replaceAll(" ", "-"),
  );
  return [...names, ...earlierNames];
}
