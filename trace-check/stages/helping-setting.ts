/**
 * Looks for one setting with which a trace gets further. A bug can write the same lines as the design
 * that the setting declares. So this is only advice, and it changes no verdict.
 */

import { TraceFormatError } from "../../src/trace/error.ts";
import type { Execution } from "../read/execution.ts";
import type { Section } from "../read/files/sections.ts";
import { countLines } from "../read/files/watch.ts";
import type { Work } from "../read/files/work.ts";
import { extendHeaders } from "../read/late-start.ts";
import { type Census, takeCensus } from "../read/mapping/census.ts";
import { takeSample } from "../read/mapping/sample.ts";
import { KnownSpellings } from "../read/mapping/spellings.ts";
import { listCommandSettings, listLocalFields } from "../survey/names/entry-settings.ts";
import { parseEntries } from "../survey/names/survey.ts";
import type { Decision } from "../verdict/decide.ts";
import type { Accusation, HelpingSetting } from "../verdict/findings.ts";
import type { UncertifiedCause } from "../verdict/uncertified.ts";
import { type Decide, isLater } from "./advice.ts";
import type { Settings } from "./options.ts";

/**
 * For a trace of more lines, the report does not try whether a setting helps.
 * @limit traces
 */
export const MAX_LINES_FOR_SETTING = 100_000;

const MAX_TRIED_ENTRIES = 4;

const EMPTY_LISTS = "line.applied=applied|[]";
const APPLIES_NOTHING = "a call without applied has applied nothing";

/** A list `applied` that is left out stops the search with one of these causes. */
const OF_MISSING_LIST: readonly unknown[] = [
  "unexplainedLine",
  "missingLines",
  "skippedEntry",
  "unmatchedCommand",
] satisfies UncertifiedCause[];

/** Why a trace has not passed. */
export type Obstacle =
  | { readonly broken: Accusation; readonly cause?: undefined }
  | { readonly broken?: undefined; readonly cause: UncertifiedCause };

/** A change of the mapping or of the header. */
interface Change {
  readonly read?: string;
  readonly header?: object;
}

interface Search {
  readonly execution: Execution;
  readonly obstacle: Obstacle;
  /** Null if the entries have only the format's fields. */
  takeCensus(): Work<Census | null>;
  helps(change: Change): Work<boolean>;
  /** Says how to add a setting of the mapping. */
  advise(condition: string, text: string): HelpingSetting;
}

/** Null if none of the settings helps. */
export function* findHelpingSetting(
  logged: readonly Section[],
  execution: Execution,
  obstacle: Obstacle,
  settings: Settings,
  decide: Decide,
): Work<HelpingSetting | null> {
  if (!mayTry(logged, settings)) return null;

  const search: Search = {
    execution,
    obstacle,
    *takeCensus() {
      const speller = execution.sections[0]?.mapping?.speller;
      if (!(speller instanceof KnownSpellings) || !speller.isUnsure) return null;
      const { stated } = yield* parseEntries(logged, settings);
      return takeCensus(yield* takeSample(logged), stated);
    },
    *helps(change) {
      const decision = yield* decideWith(change, logged, settings, decide);
      return decision !== null && getsFurther(decision, obstacle, execution);
    },
    advise(condition, text) {
      // A failure may be a bug, so its report offers no command to copy.
      const isCommand = obstacle.broken === undefined && settings.mapping === undefined;
      const step = isCommand ? `--read '${text}'` : `${text} to the mapping`;
      return { text, advice: `If ${condition}, add ${step}` };
    },
  };

  const tries = [tryCommitQuorum, tryFirstIndex, tryLocalFields, tryCommands, tryEmptyLists];
  for (const tryOne of tries) {
    const setting = yield* tryOne(search);
    if (setting !== null) return setting;
  }
  return null;
}

/** The advice for a handler trace that fails once each call without `applied` has applied nothing. */
export function* findDecidingList(
  logged: readonly Section[],
  settings: Settings,
  decide: Decide,
): Work<string | undefined> {
  if (!mayTry(logged, settings)) return undefined;
  const decision = yield* decideWith({ read: EMPTY_LISTS }, logged, settings, decide);
  if (decision?.verdict !== "FAILED") return undefined;
  return `If ${APPLIES_NOTHING}, add --read '${EMPTY_LISTS}'. The trace then fails`;
}

function mayTry(logged: readonly Section[], { from, isSimulated, effort }: Settings): boolean {
  if (from || isSimulated || !effort.has("certificate")) return false;
  return countLines(logged) <= MAX_LINES_FOR_SETTING;
}

/** Null if the change makes the input invalid. */
function* decideWith(
  change: Change,
  logged: readonly Section[],
  { strict, lateStart, allow, read = [], mapping }: Settings,
  decide: Decide,
): Work<Decision | null> {
  const options = { strict, lateStart, allow, read: read.concat(change.read ?? []), mapping };
  try {
    return (yield* decide(extendHeaders(logged, change.header ?? {}), options)).decision;
  } catch (error) {
    if (error instanceof TraceFormatError) return null;
    throw error;
  }
}

function* tryCommitQuorum({ execution, obstacle, helps }: Search): Work<HelpingSetting | null> {
  const { voters, commitQuorum: declared } = execution.header;
  const lacksQuorum =
    obstacle.broken?.reads.includes("acknowledgements") ||
    obstacle.cause === "unexplainedCommit" ||
    obstacle.cause === "unsentChange";
  if (!lacksQuorum || declared !== null || voters.length % 2 === 1) return null;

  const commitQuorum = voters.length / 2;
  if (!(yield* helps({ header: { commitQuorum } }))) return null;
  const text = `"commitQuorum":${commitQuorum}`;
  return { text, advice: `If half of the voters commit by design, write ${text} in the header` };
}

function* tryFirstIndex({ execution, obstacle, helps }: Search): Work<HelpingSetting | null> {
  // Another numbering would also explain a commit that is one too early.
  if (execution.header.firstIndex !== undefined || obstacle.cause !== "unexplainedLine")
    return null;
  if (!(yield* helps({ header: { firstIndex: 0 } }))) return null;

  const text = '"firstIndex":0';
  return {
    text,
    advice: `If the first entry of your log has index 0, write ${text} in the header`,
  };
}

function* tryLocalFields(search: Search): Work<HelpingSetting | null> {
  const { obstacle, takeCensus, helps, advise } = search;
  const comparesEntries = obstacle.broken?.reads.some((it) => it === "log" || it === "sentLog");
  const census = comparesEntries ? yield* takeCensus() : null;
  let fields = census === null ? [] : listLocalFields(census);
  const write = (some: readonly string[]) => `entry.ignore=${some.join()}`;
  if (fields.length === 0 || !(yield* helps({ read: write(fields) }))) return null;

  // Each ignored field is evidence that the check loses.
  for (const field of fields) {
    const others = fields.filter((it) => it !== field);
    if (others.length > 0 && (yield* helps({ read: write(others) }))) fields = others;
  }
  const text = write(fields);
  const condition = `each server keeps its own ${fields.join(" and ")} in an entry, and no state machine reads that`;
  return advise(condition, text);
}

function* tryEmptyLists(search: Search): Work<HelpingSetting | null> {
  const { execution, obstacle, helps, advise } = search;
  if (execution.format !== "handler" || !OF_MISSING_LIST.includes(obstacle.cause)) return null;
  return (yield* helps({ read: EMPTY_LISTS })) ? advise(APPLIES_NOTHING, EMPTY_LISTS) : null;
}

function* tryCommands(search: Search): Work<HelpingSetting | null> {
  const { obstacle, takeCensus, helps, advise } = search;
  const isAboutCommands =
    obstacle.broken?.reads.some((it) => it === "appliedOrder" || it === "appliedCommand") ||
    obstacle.cause === "skippedEntry" ||
    obstacle.cause === "unmatchedCommand";
  const census = isAboutCommands ? yield* takeCensus() : null;
  const candidates = census === null ? [] : listCommandSettings(census);
  for (const { text, condition } of candidates.slice(0, MAX_TRIED_ENTRIES))
    if (yield* helps({ read: text })) return advise(condition, text);
  return null;
}

/** Whether the trace passes, or at least gets past the line that has broken a rule. */
function getsFurther(decision: Decision, { broken }: Obstacle, { format }: Execution): boolean {
  if (broken === undefined) return decision.verdict === "PASSED";
  if (decision.verdict === "NO VERDICT") return isLater(decision.open ?? decision.question, broken);
  if (decision.verdict !== "FAILED") return true;

  // A wire trace is checked to its end, and its first failure need not be the earliest.
  const isOtherLine = decision.first.line !== broken.line;
  return isLater(decision.first, broken) || (format === "wire" && isOtherLine);
}
