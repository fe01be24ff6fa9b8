/** Makes the next step of a report as exact as the trace allows. It changes no verdict. */

import { uncertified } from "../checks/certifying.ts";
import type { Execution } from "../read/execution.ts";
import { fieldsOf } from "../read/files/fields.ts";
import type { Section } from "../read/files/sections.ts";
import { receive, type Work } from "../read/files/work.ts";
import { KnownSpellings } from "../read/mapping/spellings.ts";
import { describeKnownFault } from "../report/explain/known-findings.ts";
import type { UncertifiedTrace } from "../report/formats/certification.ts";
import { NEXT_STEPS } from "../verdict/uncertified.ts";
import type { Decide } from "./advice.ts";
import { findDecidingList, findHelpingSetting } from "./helping-setting.ts";
import { fitStop } from "./known-stop.ts";
import type { Settings } from "./options.ts";
import type { Outcome } from "./outcome.ts";

interface Subject {
  readonly logged: readonly Section[];
  readonly execution: Execution;
  readonly settings: Settings;
}

const ADD_LOG =
  "Add `log` to each state. Without it, no line shows an entry that its leader has not sent";

/** The same outcome, with the setting or the missing field that helps. */
export function* addAdvice(outcome: Outcome, subject: Subject, decide: Decide): Work<Outcome> {
  const { logged, execution, settings } = subject;
  const { broken, part } = outcome;
  if (broken !== undefined) {
    const setting = yield* findHelpingSetting(logged, execution, { broken }, settings, decide);
    if (setting !== null) return { ...outcome, setting };
    const speller = execution.sections[0]?.mapping?.speller;
    return {
      ...outcome,
      needsMapping: speller instanceof KnownSpellings && speller.hasUnknownTypes,
    };
  }

  const { stuck } = part;
  if (stuck === undefined) return outcome;
  const { cause } = stuck;
  if (cause === "unmatchedCommand" && (yield* lacksLog(execution)))
    return { ...outcome, part: uncertified(stuck, `${ADD_LOG}. ${NEXT_STEPS[cause]}`) };

  const known = yield* nameKnownFault(execution, stuck);
  if (known !== undefined) {
    const { next, ...named } = known;
    return { ...outcome, part: uncertified(named, next) };
  }

  const setting = yield* findHelpingSetting(logged, execution, { cause }, settings, decide);
  if (setting === null) {
    const mayLackList = cause === "skippedEntry" && execution.format === "handler";
    const next = mayLackList ? yield* findDecidingList(logged, settings, decide) : undefined;
    return next === undefined ? outcome : { ...outcome, part: uncertified(stuck, next) };
  }
  const advice = `${setting.advice}. The trace then passes`;
  // That cause has a tried setting of its own.
  const next =
    cause === "unsentChange"
      ? `${NEXT_STEPS[cause]}. ${advice}`
      : `${advice}. Otherwise suspect a bug here`;
  return { ...outcome, part: uncertified({ ...stuck, setting: setting.text }, next) };
}

/** The same stop, with the known fault that its line fits. Undefined if it fits none. */
export function* nameKnownFault(
  { format, sections }: Execution,
  stop: Omit<UncertifiedTrace, "next">,
): Work<UncertifiedTrace | undefined> {
  const knownFault = format === "wire" ? yield* fitStop(sections, stop) : undefined;
  if (knownFault === undefined) return undefined;
  const next = `${describeKnownFault(knownFault)} If that is the cause, expect it`;
  return { ...stop, knownFault, next };
}

/** Whether it is a handler trace in which no call has the field `log`. */
function* lacksLog({ format, sections }: Execution): Work<boolean> {
  if (format !== "handler") return false;
  for (const { read } of sections)
    for (const batch of read(() => {}))
      for (const { value } of yield* receive(batch)) {
        const { state, initial } = fieldsOf(value);
        if (!initial && fieldsOf(state).log !== undefined) return false;
      }
  return true;
}
