import { join } from "node:path";
import { expect, test } from "vitest";
import { forgetRule } from "../../../src/fuzz/moves/forgotten-rules.ts";
import { StoredSeeds } from "../../stored-seeds.ts";
import { checked } from "./messages.setup.ts";

/** Messages also show IsAcknowledgement, but a run without it has hundreds of megabytes. */
const SHOWN = `
  RoleInLargerTerm TermIsStale VoteIsFree VoteIsOfThisTerm VoteIsGranted IsMajority TakesCommands
  PreviousEntryExists PreviousTermMatches EntriesAgree LogBeforeConflict AcknowledgedIndex
  ResponseIsOfThisTerm HoldersOf EntryIsOfThisTerm LastTermsDiffer LogIsAtLeastAsLong LogIsUpToDate
  RecoveredCurrentTerm RecoveredVotedFor RecoveredLog`
  .trim()
  .split(/\s+/);

const SEEDS = new StoredSeeds(join(import.meta.dirname, "messages.seeds.json"), SHOWN);

test.each(SHOWN)(
  "the messages show that a node lacks %s",
  async (rule) => {
    const rules = forgetRule(rule) ?? expect.fail(`${rule} is not a rule`);
    await SEEDS.find(rule, 40, async (seed) => {
      const { verdict, rule: broken } = await checked(seed, { rules });
      return verdict === "violated" ? broken : null;
    });
  },
  600_000,
);
