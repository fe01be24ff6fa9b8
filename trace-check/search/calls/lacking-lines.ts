/** A message has no sending. That says nothing if the sender's lines are missing, or have ended. */

import type { Doubt, Reader } from "../../verdict/doubt.ts";
import { Question } from "../../verdict/question.ts";
import type { CallChecker, Failure } from "./checker.ts";

/** @param remedy what to do if the sender has no line at all */
export function doubtSender(
  checker: CallChecker,
  failure: Failure,
  remedy: string,
): Doubt<Reader, Question> {
  const askAbout = () => {
    const lacking = describeLackingLines(checker, failure);
    return (
      lacking &&
      new Question(failure.call, { cause: "missingSender", field: "received", remedy, ...lacking })
    );
  };
  return { doubts: ["sending"], askAbout };
}

function describeLackingLines(checker: CallChecker, { call }: Failure) {
  const from = call.received?.from ?? call.server;
  if (checker.waiting(from).length > 0) return null;

  const file = checker.findFileOf(from);
  if (file === undefined && checker.cluster.server(from).calls === 0)
    return { problem: `it comes from ${from}, and there is no call of ${from}` };
  if (file === undefined || file === call.file) return null;
  return {
    problem: `${file} ends, and no call of ${from} has sent this message`,
    remedy: "Write each call to its file before its messages leave, and keep the end of the file",
  };
}
