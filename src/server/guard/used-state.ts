/**
 * A state that outlives its process, in a file or a database. A server without a snapshot applies
 * its log from the first entry, so such a state would get each command twice.
 */
import type { Index } from "../../core/index.ts";
import { type Fingerprint, NO_TEXT, takeFingerprint } from "../machine/fingerprint.ts";
import type { EvidenceKeeper } from "./evidence.ts";

const REMEDY =
  "The log has all commands, so nothing is lost. Clear the state before each start, such as the tables of your database. " +
  "If apply skips the indexes that it has had, give the state machine isReusable: true.";

/** Rejects with a StateMachineFault unless the state is what it was before the first command. */
export async function assertInitial(keeper: EvidenceKeeper, now: Fingerprint): Promise<void> {
  const { initial } = keeper.known;
  if (initial === undefined || initial.digest === now.digest || keeper.isAccepted("unused")) return;
  // A version that replaces a stub has another text, and still nothing in it.
  if (initial.isBlank && now.isBlank && now !== NO_TEXT) return;
  await keeper.ask(
    "unused",
    `the state machine's snapshot is not the one that it gave before the log's first command. A used state would get the commands twice. ${REMEDY}`,
    "If the state is unused, and only its text has changed",
  );
}

/** So many answers are kept, while no snapshot has shown the state. */
const MAX_ANSWERS = 16;

/** Whether the answer to this entry is stored, and must be the same in a replay. */
export function hasStoredAnswer(keeper: EvidenceKeeper, index: Index): boolean {
  return keeper.known.answers?.[index] !== undefined;
}

/** Keeps one of the first answers. Returns false if there are enough. */
export function keepAnswer(keeper: EvidenceKeeper, index: Index, answer: string): boolean {
  const { answers = {} } = keeper.known;
  if (Object.keys(answers).length >= MAX_ANSWERS) return false;
  keeper.add({ answers: { ...answers, [index]: takeFingerprint([answer]).digest } });
  return true;
}

/** Whether a replay has given another answer. An empty one may only mean that no client waits. */
export function isOtherAnswer(keeper: EvidenceKeeper, index: Index, answer: string): boolean {
  return answer !== "" && keeper.known.answers?.[index] !== takeFingerprint([answer]).digest;
}

/** Rejects with the StateMachineFault for such an answer. */
export function askAboutAnswer(keeper: EvidenceKeeper, index: Index): Promise<never> {
  return keeper.ask(
    "unused",
    `the command at index ${index} has another answer than before this start. A used state would get the commands twice, and this one may have got some. ${REMEDY}`,
    "If the state was unused, and only the answers have changed",
  );
}
