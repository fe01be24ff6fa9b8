/** What the invariant check has had to assume, to call some lines harm. */

import type { Doubt, Reader } from "../verdict/doubt.ts";
import { Question } from "../verdict/question.ts";
import type { Violation } from "../violations/invariants/violation.ts";

/** The unknowns at the lines of one violation. */
export function listAssumptions(violation: Violation): readonly Doubt<Reader, Question>[] {
  return [
    {
      doubts: ["appliedOrder"],
      askAbout: () => askAboutList(violation) ?? askAboutRetry(violation),
    },
    { doubts: ["attempts"], askAbout: () => askAboutAttempt(violation) },
  ];
}

/** A read begins with its first attempt, and a command is rejected only if all its attempts are. */
function askAboutAttempt({ call, message, needsFirstAttempt }: Violation): Question | null {
  if (!needsFirstAttempt) return null;
  return new Question(call, {
    cause: "earlierAttempt",
    problem: message.replace(/\.$/, ""),
    atStake: "That is a bug, unless the client had sent the same request before the trace began.",
  });
}

/** A correct leader may run a repeated query again to answer it, while its followers drop it. */
function askAboutRetry({ call, message, isAboutRetry }: Violation): Question | null {
  if (!isAboutRetry) return null;
  return new Question(call, {
    cause: "droppedRetry",
    field: "applied",
    problem: message.replace(/\.$/, ""),
    atStake: "If that command changes the state, the state machines now differ.",
  });
}

function askAboutList({ call, lacksList }: Violation): Question | null {
  if (!lacksList) return null;
  return new Question(call, {
    cause: "missingApplied",
    field: "applied",
    problem:
      "lastApplied passes a command, and this list is missing, although such lines have it elsewhere",
    answer: { read: ["line.applied=applied|[]"] },
  });
}
