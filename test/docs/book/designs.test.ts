/**
 * Each design that the book calls safe is checked with five servers, and with one more term than its
 * counterexamples need. The table of checks.md must list those models, and they run at night.
 * `npm test` checks the table, and commands.test.ts the small models of the chapters.
 */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { lockstepAgain } from "../../cli/program.ts";
import { nightly } from "../../nightly.ts";
import { blocksIn } from "./book.ts";
import {
  type Bounds,
  boundsOf,
  DESIGNS,
  type Design,
  designsIn,
  largerModel,
  safeAmong,
  termsNeeded,
} from "./designs.ts";

const AN_HOUR = 3_600_000;

/** A row of the table. */
interface Check extends Bounds {
  readonly name: string;
  /** The number of random behaviors; undefined for a search of all states. */
  readonly runs: number | undefined;
}

const numberIn = (cell = ""): number | undefined => Number(cell.replaceAll(/\D/g, "")) || undefined;

const CHECKS: readonly Check[] = blocksIn("checks.md")
  .flatMap((block) => (block.kind === "table" ? block.rows.slice(1) : []))
  .map(([model = "", servers, terms, entries, messages, search = ""]) => ({
    name: `${model.replaceAll("`", "")}.cfg`,
    servers: numberIn(servers),
    terms: numberIn(terms),
    entries: numberIn(entries),
    messages: numberIn(messages),
    runs: numberIn(search),
  }));

function named(name: string): Design {
  const design = DESIGNS.find((each) => each.name === name);
  if (design === undefined) throw new Error(`No command of the book checks ${name}.`);
  return design;
}

/** The safe designs that the table lacks, or lists only with bounds that are too small. */
function uncheckedAmong(designs: readonly Design[]): readonly string[] {
  const isChecked = (design: Design): boolean =>
    CHECKS.some(
      ({ name, servers = 0, terms = 0 }) =>
        name === design.name &&
        (servers >= 5 || boundsOf(design.configuration).servers === undefined) &&
        terms >= (termsNeeded(design, designs) ?? 0),
    );
  return safeAmong(designs).flatMap((design) => (isChecked(design) ? [] : [design.name]));
}

async function search(files: Readonly<Record<string, string>>, runs?: number) {
  const folder = mkdtempSync(join(tmpdir(), "lockstep-book-"));
  try {
    for (const [name, text] of Object.entries(files)) writeFileSync(join(folder, name), text);
    const how = runs === undefined ? ["--engine", "compiled"] : ["--simulate", String(runs)];
    const { stdout, stderr } = await lockstepAgain(["model", "Larger.cfg", "--json", ...how], {
      cwd: folder,
    });
    expect(stdout, stderr).not.toBe("");
    return JSON.parse(stdout).models[0];
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

test("checks.md has a large enough model of each design that the book calls safe", () => {
  expect(uncheckedAmong(DESIGNS)).toEqual([]);
  const listed = new Set(CHECKS.map(({ name }) => name));
  expect(listed).toEqual(new Set(safeAmong(DESIGNS).map(({ name }) => name)));
});

test("each row of checks.md has the bounds of its model", () => {
  for (const { name, runs: _, ...bounds } of CHECKS) {
    expect(boundsOf(largerModel(named(name), bounds, [])["Larger.cfg"] ?? ""), name).toEqual(
      bounds,
    );
  }
});

describe("a book that calls the design OwnTerm safe", () => {
  const designs = designsIn([
    "```console\n$ npx lockstep model OwnTerm.cfg\n✓ OwnTerm: every property holds\n```",
  ]);

  test("lacks a check", () => {
    expect(uncheckedAmong(designs)).toEqual(["OwnTerm.cfg"]);
  });

  nightly("fails that check", async () => {
    const design = named("OwnTerm.cfg");
    const bounds = { servers: 5, terms: termsNeeded(design, designs), entries: 1 };
    expect(await search(largerModel(design, bounds, design.holding))).toMatchObject({
      violated: "LeaderCompleteness",
    });
  });
});

nightly.each(CHECKS.map((check) => [JSON.stringify(check), check] as const))(
  "the design holds: %s",
  async (_, check) => {
    const design = named(check.name);
    expect(await search(largerModel(design, check, design.holding), check.runs)).toMatchObject({
      result: "pass",
      neverTaken: [],
    });
  },
  AN_HOUR,
);

nightly.each([
  ["OldVotes.cfg", "Terms.cfg"],
  ["LostVote.cfg", "Restarts.cfg"],
  ["LateResponse.cfg", "Messages.cfg"],
  ["LateRequest.cfg", "Messages.cfg"],
])("the failure of %s is found by as many random behaviors as %s gets", async (failing, safe) => {
  const check = CHECKS.find(({ name, runs }) => name === safe && runs !== undefined);
  if (check === undefined) throw new Error(`${safe} has no random behaviors.`);
  const model = largerModel(named(failing), check, named(safe).holding);
  expect(named(safe).holding).toContain((await search(model, check.runs)).violated);
});

nightly("counting the servers that are alike gives as many states as SYMMETRY", async () => {
  const design = named("Exercise9.cfg");
  const model = largerModel(design, boundsOf(design.configuration), design.holding);
  expect(model["Larger.cfg"]).toContain("VIEW");
  const { distinctStates } = await search({ ...model, "Larger.cfg": design.configuration });
  expect(await search(model)).toMatchObject({ result: "pass", distinctStates });
});
