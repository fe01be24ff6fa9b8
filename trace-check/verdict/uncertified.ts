/** Why a trace has no certificate, and what the user does next. `--expect` takes these names. */
import type { RejectionCause } from "../kernel/verdict.ts";

/** Why a trace has no certificate. The manual lists these names in docs/verdicts.md. */
export type UncertifiedCause =
  | RejectionCause
  | "allowedRule"
  | "guessedName"
  | "unloggedRequest"
  | "unsentChange"
  | "missingLines"
  | "unexplainedCommit"
  | "unexplainedElection"
  | "unexplainedLine"
  | "unprovedSpec";

const LOG_MORE =
  "A handler trace with the term, the role and the log can show which rule it breaks";

/** By cause: the next step, in sentences without the last full stop. */
export const NEXT_STEPS: Readonly<Record<UncertifiedCause, string>> = {
  allowedRule: "Make sure that your design is safe without this rule",
  guessedName: "Put your names into a mapping. An expectation would leave this trace unchecked",
  unloggedSend:
    "Log each message as sent before it leaves. If each server writes its own file, give their headers the same execution, and check them together",
  unloggedRequest: "Log each request as received, and give its reply the same id",
  unsentChange:
    'A change of the voters that no message carries explains this line. If your test changes the voters, log each change as applied, with exactly {"term":…,"command":null,"configuration":…} as its command. Otherwise suspect a decision without a majority',
  missingLines:
    "Suspect a bug in this line. To be sure, record all servers from their first start, and lose no line",
  aheadOfLeader:
    "Suspect a bug in this line. If your leader goes on leading after a restart, begin the trace at another line",
  shortenedLog:
    "Suspect a bug in the check of the previous entry. If a rejection's lastLogIndex is only a hint, log it as conflictIndex",
  skippedEntry:
    'It may have skipped the entry, or only the log may lack it. In a wire trace, log each command with its index. In a handler trace, log "applied":[] if a call applies nothing',
  unmatchedCommand:
    "If the state machine gets one field of an entry, name it in a mapping, as in entry.payload=bytes. If a leader wraps or stamps commands, log each request and each applied command as it stands in the entry",
  earlySnapshot:
    "The snapshot may lack that command. Take a snapshot at lastApplied, and log what is applied before it",
  repeatedAttempt:
    "The rejected attempt may have run, or another one twice. Give each attempt a command of its own",
  unexplainedCommit: `Unless acknowledgements are not logged, suspect a commit without a majority, or of an entry of an earlier term. ${LOG_MORE}`,
  unexplainedElection: `Suspect a bug in this election, unless votes or restarts are not logged. ${LOG_MORE}`,
  unexplainedLine:
    "Compare this line with your code. If it is right, log more of it: an id in each message, and the term, the role and the log in each call",
  lostCharacters: "Write the trace in UTF-8",
  unprovedSpec: "Prove and accept the edit, as Lockstep's docs/change-the-spec.md says",
  exceedsLimit: "Record a shorter run. Lockstep's docs/reference/sizes.md has the limits",
};
