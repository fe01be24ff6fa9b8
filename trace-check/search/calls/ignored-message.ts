/** A commit has no evidence. That says nothing if the call has received a message that is not read. */

import type { Doubt, Reader } from "../../verdict/doubt.ts";
import { Question } from "../../verdict/question.ts";
import type { CallChecker, Failure } from "./checker.ts";

/** By the step that is not enabled: what the message would need to explain it. */
const REMEDIES: Readonly<Record<string, string>> = {
  ClaimCommit:
    'If it tells a commit, give it "commit" with that index, and "commitTerm" with the term of that entry. If it is a heartbeat of the leader, give it the type "Heartbeat" and "leaderCommit" instead',
  Commit:
    'If it acknowledges entries, give it the type "AppendEntriesResponse", with "success" and "matchIndex"',
};

/** For example, a follower gets `{"type":"Confirm","leaderCommit":3}`, and commits index 3. */
export function doubtIgnoredMessage(
  checker: CallChecker,
  failure: Failure,
): Doubt<Reader, Question> {
  return { doubts: ["acknowledgements", "receivedCommit"], askAbout: () => ask(checker, failure) };
}

function ask(checker: CallChecker, { call, fault, before }: Failure): Question | null {
  const message = call.otherReceived;
  if (message === undefined || message.commit !== undefined || fault.kind !== "notEnabled")
    return null;
  if (checker.isIgnoredByUser(message.type)) return null;

  // No message shows that an entry is committed before the server has it.
  const { action, args } = fault.step;
  const remedy = REMEDIES[action];
  if (remedy === undefined || Number(args.at(-1)) > before.lastIndex) return null;

  return new Question(call, {
    cause: "unreadMessage",
    field: "received",
    problem: `the commit index of ${call.server} rises when it receives ${JSON.stringify(message.type)}, and that message is not read`,
    remedy: `${remedy}. If the message says no such thing, the commit is a bug`,
  });
}
