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
    problem: message.replace(/\.$/, ""),
    atStake: "That is a bug, unless the client had sent the same request before the trace began.",
    remedy: "If your clients retry, begin the trace before the first attempt of this request",
  });
}

/** A correct leader may run a repeated query again to answer it, while its followers drop it. */
function askAboutRetry({ call, message, isAboutRetry }: Violation): Question | null {
  if (!isAboutRetry) return null;
  return new Question(call, {
    field: "applied",
    problem: message.replace(/\.$/, ""),
    atStake: "If that command changes the state, the state machines now differ.",
    remedy:
      "Check that each server has the same table of sessions, also after a restart or a snapshot. If the retry is harmless, log each command before that table drops it, and log stateDigest",
  });
}

function askAboutList({ call, lacksList }: Violation): Question | null {
  if (!lacksList) return null;
  return new Question(call, {
    field: "applied",
    problem:
      "lastApplied passes a command, and this list is missing, although such lines have it elsewhere",
    remedy:
      "Log it in each call, as [] if it is empty. If your encoder leaves out empty lists, the command was skipped",
    answer: { read: ["line.applied=applied|[]"] },
  });
}
