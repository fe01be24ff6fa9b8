import { expect, test } from "vitest";
import { failureWithout } from "./messages.setup.ts";

/** Messages also show IsAcknowledgement, but a run without it has hundreds of megabytes. */
const SHOWN = `
  RoleInLargerTerm TermIsStale VoteIsFree VoteIsOfThisTerm VoteIsGranted IsMajority TakesCommands
  PreviousEntryExists PreviousTermMatches EntriesAgree LogBeforeConflict AcknowledgedIndex
  ResponseIsOfThisTerm HoldersOf EntryIsOfThisTerm LastTermsDiffer LogIsAtLeastAsLong LogIsUpToDate
  RecoveredCurrentTerm RecoveredVotedFor RecoveredLog`
  .trim()
  .split(/\s+/);

test.each(SHOWN)(
  "the messages show that a node lacks %s",
  async (rule) => {
    expect(await failureWithout(rule, 40)).not.toBeNull();
  },
  600_000,
);
