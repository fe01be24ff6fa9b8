/**
 * An initial state is written by hand, before the Raft runs. If its lastApplied contradicts the
 * server's next line, the logger has slipped, and the Raft must not be accused.
 */
import type { Call, LoggedEntry } from "../../read/handlers/call.ts";
import { carries, maySkip } from "../../read/handlers/entries.ts";
import type { CallChecker } from "./checker.ts";

/** What to do about it. */
export const SLIP_REMEDY =
  "That is a slip of logging. Give the initial state the lastApplied that the state machine begins with";

/** Whether the line may take the state machine elsewhere by right. */
const mayMove = ({ isRestart, received }: Call) =>
  isRestart || received?.type === "InstallSnapshotRequest";

/** Whether the first call of a server has a lower lastApplied than its initial state. */
export function goesBack(initial: Call, next: Call): boolean {
  const { lastApplied = 0 } = initial.state;
  return !mayMove(next) && (next.state.lastApplied ?? lastApplied) < lastApplied;
}

/** Whether the first call of a server breaks this rule only because of its initial lastApplied. */
export function failsBySlip(
  { indexing }: CallChecker,
  initial: Call,
  next: Call,
  rule: string,
): boolean {
  return rule === "applied" && appliesElsewhere(indexing.fromOne(initial), indexing.fromOne(next));
}

/**
 * Whether the commands that the first call applies follow each other in the initial log, but not
 * behind the initial lastApplied. Both lines must count their indexes from 1.
 */
function appliesElsewhere(initial: Call, next: Call): boolean {
  const { lastApplied, log } = initial.state;
  const { applied = [] } = next;
  if (lastApplied === undefined || log === undefined || mayMove(next)) return false;
  const commands = applied.filter(({ entry, json }) => !maySkip(entry ?? { command: json }));
  const entries = log.entries.flatMap((entry, offset) =>
    maySkip(entry) ? [] : { entry, index: log.from + offset },
  );
  const fitsAt = (start: number) =>
    commands.every((command, offset) => {
      const entry: LoggedEntry | undefined = entries[start + offset]?.entry;
      return entry !== undefined && carries(entry, command);
    });
  const expected = entries.findIndex(({ index }) => index > lastApplied);
  return commands.length > 0 && !fitsAt(expected) && entries.some((_, start) => fitsAt(start));
}
