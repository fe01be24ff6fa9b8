/** Mistakes in what a host relies on to keep its contract: `left`, and what waits for a write. */
import { type WrongChange, wrong } from "./boundary.ts";

export const WRONG_FOR_HOSTS: readonly WrongChange[] = [
  wrong("LeftForgetsEarlier", /listLeft/, /HaveLeft/, [
    "configuration.ts",
    "...(now.left ?? []), ",
    "",
  ]),
  wrong("LeftIsNotWritten", /query.commandOf/, /IsCommandOf/, [
    "configuration.ts",
    "addresses, left });",
    "addresses, left: left && learners });",
  ]),
  wrong("LeftIsNotPassedOn", /^changeMembers$/, /LeadsToMembers/, [
    "change-members.ts",
    "(left && { left })",
    "(addresses && left && { left })",
  ]),
  wrong("LeftEndsWithJointPhase", /^continueChange$/, /KeepsLeft/, [
    "configuration.ts",
    "{ ...joint, voters:",
    "{ learners: joint.learners, voters:",
  ]),
  wrong("LeftIsNotInSnapshot", /Log.snapshotConfiguration/, /DescribesSnapshot/, [
    "log.ts",
    "? first.configuration :",
    "? { ...first.configuration, left: [] } :",
  ]),
  wrong("WriteSkipsVote", /mustStore/, /MustStore/, [
    "durable.ts",
    "return voteChanged || snapshot",
    "return voteChanged && snapshot",
  ]),
  wrong("WriteCountsReplacedEntry", /executableIndex/, /StillStored/, [
    "durable.ts",
    "logChangedFrom - 1",
    "logChangedFrom",
  ]),
  wrong("WriteOfMembersIsNotAwaited", /noteCommits/, /NeedNotWait/, [
    "durable.ts",
    "Math.max(server.commitIndex, latestChange)",
    "Math.max(server.commitIndex, latestChange - 1)",
  ]),
  wrong("WriteOfDeposedIsNotAwaited", /noteCommits/, /NeedNotWait/, [
    "durable.ts",
    "durable.ledTerm < durable.term",
    "durable.ledTerm <= durable.term",
  ]),
];
