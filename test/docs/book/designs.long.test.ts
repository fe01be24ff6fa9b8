/** The long cases of designs.test.ts. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { lockstepAgain } from "../../cli/program.ts";
import { isSoak, thin } from "../../sample.ts";
import { makeTemporaryFolder } from "../../temporary.ts";
import { CHECKS, named } from "./designs.setup.ts";
import { boundsOf, designsIn, largerModel, termsNeeded } from "./designs.ts";

const AN_HOUR = 3_600_000;
const FEW_RUNS = 20;

async function search(files: Readonly<Record<string, string>>, runs?: number) {
  const folder = makeTemporaryFolder("lockstep-book-");
  for (const [name, text] of Object.entries(files)) writeFileSync(join(folder, name), text);
  const how = runs === undefined ? ["--engine", "compiled"] : ["--simulate", String(runs)];
  const { stdout, stderr } = await lockstepAgain(["model", "Larger.cfg", "--json", ...how], {
    cwd: folder,
  });
  expect(stdout, stderr).not.toBe("");
  return JSON.parse(stdout).models[0];
}

describe("a book that calls the design OwnTerm safe", () => {
  const designs = designsIn([
    "```console\n$ npx lockstep model OwnTerm.cfg\n✓ OwnTerm: every property holds\n```",
  ]);

  test("fails that check", async () => {
    const design = named("OwnTerm.cfg");
    const bounds = { servers: 5, terms: termsNeeded(design, designs), entries: 1 };
    expect(await search(largerModel(design, bounds, design.holding))).toMatchObject({
      violated: "LeaderCompleteness",
    });
  });
});

/** A search of all logs takes up to minutes. Outside a soak, such a model gets random behaviors. */
function chooseRuns({ runs, servers, entries }: (typeof CHECKS)[number]): number | undefined {
  const hasManyLogs = servers !== undefined && entries !== undefined;
  const isQuick = runs === undefined && !hasManyLogs;
  return isSoak || isQuick ? runs : FEW_RUNS;
}

test.each(
  thin(
    CHECKS.map((check) => [JSON.stringify(check), check] as const),
    12,
  ),
)(
  "the design holds: %s",
  async (_, check) => {
    const design = named(check.name);
    expect(
      await search(largerModel(design, check, design.holding), chooseRuns(check)),
    ).toMatchObject({
      result: "pass",
      neverTaken: [],
    });
  },
  AN_HOUR,
);

test.each([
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

test("counting the servers that are alike gives as many states as SYMMETRY", async () => {
  const design = named("Exercise9.cfg");
  const model = largerModel(design, boundsOf(design.configuration), design.holding);
  expect(model["Larger.cfg"]).toContain("VIEW");
  const { distinctStates } = await search({ ...model, "Larger.cfg": design.configuration });
  expect(await search(model)).toMatchObject({ result: "pass", distinctStates });
});
