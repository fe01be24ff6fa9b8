/** Checks the messages and the answers of a run. */

import {
  type CheckResult,
  checkPaths,
  createCompiledEngine,
  explanationText,
  notesOf,
  outlineOf,
  PLAIN,
  type ReportedFailure,
  runLines,
} from "../../../trace-check/index.ts";
import { counted } from "../../support/counted.ts";
import {
  checkLinearizability,
  type HistoryOperation,
  MAX_CONFIGURATIONS,
} from "../history/linearizability.ts";
import { explainAnswer } from "./answers.ts";
import type { AnswerVerdict } from "./progress.ts";
import type { Reading } from "./reading/wire-trace.ts";

/** The verdict on a wire trace. */
export interface WireVerdict extends AnswerVerdict {
  /** True if the messages could not be read. The verdict is then "undecided". */
  readonly isUnread: boolean;
  /** The rule that is broken. */
  readonly rule: string | null;
  readonly failure: ReportedFailure | null;
  /** The text of `failure` without the details that `--verbose` adds. */
  readonly shortText?: string | undefined;
  /** What the server did in the line that breaks the rule. */
  readonly did?: string | undefined;
  /** Without a verdict: the rule that the kept trace breaks, if the guessed names are right. */
  readonly guessedRule?: string | undefined;
  /** What the verdict rests on, and what was not looked at. */
  readonly notes: readonly string[];
  readonly allowed: CheckResult["allowed"];
}

/** A correct node seems to break these rules if one of its acknowledgements was not read. */
const COUNTS_ACKNOWLEDGEMENTS = ["IsCommitted", "EntryIsOfThisTerm"];

/** A guess about a field must never become an accusation, or a pass. So a doubt leaves it undecided. */
export async function checkMessages(
  file: string,
  reading: Reading,
  allow: readonly string[],
): Promise<WireVerdict> {
  const nothing = { isUnread: false, rule: null, failure: null, notes: [], allowed: [] };
  const unread = (explanation: string): WireVerdict => {
    return { ...nothing, verdict: "undecided", isUnread: true, explanation };
  };
  if (reading.problems.length > 0) return unread(reading.problems.join("\n"));
  if (!reading.types.some(({ as }) => as.endsWith("Request")))
    return unread("The nodes sent each other no message of Raft.");
  // A search for a certificate would hold up the clusters that run beside this one in real time.
  const fieldNames = fieldNamesOf(reading);
  const options = { engine: createCompiledEngine(), allow, skipsCertificates: true, fieldNames };
  const result = await checkPaths([file], { ...options, omitsNothing: true });
  const { failures } = outlineOf(result);
  const notes = [...runLines(result), ...notesOf(result)];
  const [failure] = failures;
  const [divergence] = result.divergences;
  const checked = { ...nothing, notes, allowed: result.allowed };
  if (failure !== undefined) {
    // A failure without a divergence is a fault of the trace, and not of a node.
    if (divergence === undefined) return unread(failure.text);
    const rule = divergence.property ?? failure.kind;
    if (COUNTS_ACKNOWLEDGEMENTS.includes(rule) && reading.unreadPromise !== null)
      return unread(reading.unreadPromise);
    const { did } = divergence;
    const shortText = explanationText(divergence, PLAIN, { length: "usual" });
    const broken = { explanation: failure.title, rule, failure, did, shortText };
    return { ...checked, verdict: "violated", ...broken };
  }
  // Most rules are about commits. Without one, a pass would say little.
  if (result.coverage.AdvanceCommitIndex === 0)
    return { ...checked, verdict: "undecided", explanation: "no message showed a committed entry" };
  return { ...checked, verdict: "holds", explanation: "they break no rule of Raft" };
}

/** The node's own name of each field. A constant or a sum has none. */
function fieldNamesOf({ types }: Reading): Record<string, string> {
  const all = types.flatMap(({ fields }) => Object.entries(fields));
  return Object.fromEntries(
    all.filter(([field, text]) => text !== field && !/^(true|false)$|[!=|@]|[+-]\d+$/.test(text)),
  );
}

function readsValue({ operation, answer }: HistoryOperation): boolean {
  return operation.type === "get" && answer !== null && "value" in answer && answer.value !== null;
}

export function checkAnswers(history: readonly HistoryOperation[]): AnswerVerdict {
  const { fault, undecided } = checkLinearizability(history, MAX_CONFIGURATIONS, explainAnswer);
  if (fault !== null)
    return { verdict: "violated", explanation: `key ${fault.key}: ${fault.explanation}` };
  if (undecided.length > 0) {
    const explanation = `the history of key ${undecided.join(", ")} is too large to check`;
    return { verdict: "undecided", explanation };
  }
  const answered = history.filter(({ answer }) => answer !== null).length;
  if (answered === 0) return { verdict: "undecided", explanation: "no operation was served" };
  // Acknowledged writes alone are always linearizable.
  if (!history.some(readsValue))
    return { verdict: "undecided", explanation: "no read returned a written value" };
  return { verdict: "holds", explanation: `${counted(answered, "answer")}, linearizable` };
}
