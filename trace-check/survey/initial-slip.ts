/**
 * An initial state is written by hand, before the Raft runs. If its lastApplied contradicts the
 * server's next line, the logger has slipped, and the Raft must not be accused.
 */

import type { Note } from "../read/files/note.ts";
import type { Call, LoggedEntry } from "../read/handlers/call.ts";
import { carries, maySkip } from "../read/handlers/entries.ts";
import type { Indexing } from "../read/handlers/indexing.ts";
import type { Doubted } from "../verdict/doubt.ts";
import type { Accusation, Unknown } from "../verdict/findings.ts";
import { Question } from "../verdict/question.ts";
import { QUESTIONS } from "../verdict/questions.ts";

/** Whether the line may take the state machine elsewhere by right. */
const mayMove = ({ isRestart, received }: Call) =>
  isRestart || received?.type === "InstallSnapshotRequest";

/** Whether the first call of a server has a lower lastApplied than its initial state. */
function goesBack(initial: Call, next: Call): boolean {
  const { lastApplied = 0 } = initial.state;
  return !mayMove(next) && (next.state.lastApplied ?? lastApplied) < lastApplied;
}

/** Compares each initial lastApplied with the first call of its server. */
export class InitialSlips implements Unknown {
  readonly doubts: Doubted = ["appliedOrder"];
  /** One for each lastApplied that goes back. */
  readonly notes: Note[] = [];
  /** The servers whose first commands do not follow their initial lastApplied. */
  readonly #questions = new Map<string, Question>();
  /** The initial states whose servers have had no call yet. */
  readonly #waiting = new Map<string, Call>();

  /** The servers whose state machines begin at an unknown index. */
  get servers(): readonly string[] {
    return [...this.#questions.keys()];
  }

  /** The lines of each server must come in their order. */
  take(call: Call, indexing: Indexing): void {
    const initial = this.#waiting.get(call.server);
    if (call.isInitial) this.#waiting.set(call.server, call);
    if (call.isInitial || initial === undefined) return;
    this.#waiting.delete(call.server);

    const problem = `it is ${initial.state.lastApplied} in the initial state of ${call.server}, and line ${call.line} contradicts that`;
    if (goesBack(initial, call))
      this.notes.push({
        kind: "wrongInitialApplied",
        place: `${initial.file}:${initial.line}`,
        text: `lastApplied: ${problem}. ${QUESTIONS.wrongInitialApplied.next}`,
      });
    if (appliesElsewhere(indexing.fromOne(initial), indexing.fromOne(call))) {
      const parts = { cause: "wrongInitialApplied", field: "state.lastApplied", problem } as const;
      this.#questions.set(call.server, new Question(initial, parts));
    }
  }

  askAbout({ call, reads }: Accusation): Question | null {
    const isOfFirstList = reads.includes("start");
    return (isOfFirstList && call && this.#questions.get(call.server)) || null;
  }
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
