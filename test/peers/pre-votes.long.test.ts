/** Each rule of RaftPreVote.tla, broken in a copy of etcd's raft. fuzz/adapter/pre-votes.test.ts stands for this. */
import { expect, test } from "vitest";
import { makeTemporaryFolder } from "../temporary.ts";
import { buildPatchedDriver, ETCD_ADAPTER } from "./go-driver.ts";
import { ETCD_PRE_VOTE_PLANTS } from "./pre-vote-plants.ts";
import { searchTogether } from "./real-bugs/together.ts";

const RUNS = 2000;
/** spec/extensions/PRE-VOTES.md says why. */
const MISSED = ["IsAnswered", "MayGoOnLeading", "PreVotesAfterYes"];

const home = makeTemporaryFolder();

test("a search finds the broken rules of pre-votes", { timeout: 3_600_000 }, async () => {
  const program = await buildPatchedDriver(home, ETCD_PRE_VOTE_PLANTS, ETCD_ADAPTER);
  const suspects = ETCD_PRE_VOTE_PLANTS.filter(({ name }) => !MISSED.includes(name)).map(
    ({ name }) => ({
      fix: name,
      faulty: { program, planted: name },
      fixed: { program, planted: "" },
    }),
  );
  const missed = await searchTogether(suspects, { seed: 1, runs: RUNS }, ({ fix, rule, runs }) =>
    console.log(`${fix}: ${rule} in run ${runs}`),
  );
  expect(missed.map(({ fix }) => fix)).toEqual([]);
});
