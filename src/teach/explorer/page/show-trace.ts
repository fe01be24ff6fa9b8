/** Makes a session and a headline of a trace, and opens the one that the command has embedded. */

import {
  describeLittleSeen,
  type Recording,
  type TraceToCheck,
} from "../../../../trace-check/browser.ts";
import { counted } from "../../../support/counted.ts";
import { IS_SPEC_PROVED, SPEC_IS_UNPROVED } from "../../../tla/engine/unproved.ts";
import { CallsPath } from "../model/calls-path.ts";
import { type Embedded, traceOfEmbedded } from "../model/embedded.ts";
import { RecordedPath } from "../model/recorded.ts";
import type { Session } from "../model/session.ts";
import { playTrace } from "./play.ts";
import { type Headline, store } from "./store.ts";

interface ShownTrace {
  /** At the failure, or else at the beginning. */
  readonly session: Session;
  readonly headline: Omit<Headline, "isEmbedded">;
}

/** @param isCut whether it is only the beginning of a trace, which cannot be read to its end */
export function prepareTrace(trace: Embedded, isCut: boolean): ShownTrace {
  return "calls" in trace ? prepareCalls(trace) : prepareSteps(traceOfEmbedded(trace), isCut);
}

function prepareSteps(trace: TraceToCheck, isCut: boolean): ShownTrace {
  const { name } = trace;
  const path = new RecordedPath(trace);
  const [firstViolation] = path.violated.values();
  const failsAt = path.divergesAt ?? firstViolation;
  const session = { spec: path.spec, path, position: failsAt ?? 0, branches: [] };
  const note = outcome(path, firstViolation);
  if (failsAt !== undefined) return { session, headline: { name, note, verdict: "FAILED" } };
  // Only the beginning was checked, so the lack of a failure is not a pass.
  if (isCut) return { session, headline: { name, note: IS_CUT, verdict: "NO VERDICT" } };
  return { session, headline: { name, note, verdict: IS_SPEC_PROVED ? "PASSED" : "UNCERTIFIED" } };
}

const IS_CUT = "The trace is malformed. The steps before the error are shown.";

function prepareCalls(recording: Recording): ShownTrace {
  const { name, calls, failure, verdict, hasPassed } = recording;
  const path = new CallsPath(recording);
  const { divergesAt, spec } = path;
  const session = { spec, path, position: divergesAt ?? 0, branches: [] };
  if (divergesAt !== null) {
    const note = failure
      ? `fails after ${counted(calls.length, "move")}.`
      : `The spec does not allow call ${divergesAt}.`;
    return { session, headline: { name, note, verdict: "FAILED" } };
  }
  const note = `${counted(calls.length, "call")}. ${verdict ?? "No rule is broken."}`;
  return { session, headline: { name, note, verdict: hasPassed ? "PASSED" : "UNCERTIFIED" } };
}

function outcome(path: RecordedPath, firstViolation: number | undefined): string {
  const steps = counted(path.trace.events.length, "step");
  if (path.divergesAt !== null) {
    const rest =
      path.eventsLeftOut === 0
        ? ""
        : `; ${counted(path.eventsLeftOut, "step")} after it are left out`;
    return `${steps}; the spec does not allow step ${path.divergesAt}${rest}.`;
  }
  if (firstViolation !== undefined)
    return `${steps}, all of the spec’s actions; a property is violated at step ${firstViolation}.`;
  const verdict = IS_SPEC_PROVED ? "PASSED, certified" : `UNCERTIFIED: ${SPEC_IS_UNPROVED}`;
  const little = describeLittleSeen((action) =>
    path.trace.events.some((it) => it.action === action),
  );
  const warning = little.map((text) => ` But ${text}.`).join("");
  return `${steps}, every one a step of the spec, and every property holds. ${verdict}.${warning}`;
}

const embeddedText = () => document.getElementById("trace")?.textContent ?? "";

/** Whether the command has put a trace or a counterexample into the page. */
export function hasEmbedded(): boolean {
  return embeddedText() !== "";
}

/** Opens the trace or counterexample that the command has embedded. @returns whether there is one */
export function openEmbedded(): boolean {
  if (!hasEmbedded()) return false;
  const embedded: Embedded = JSON.parse(embeddedText());
  const { forgotten, malformed = [] } = "calls" in embedded ? {} : embedded;
  // A custom operator may allow steps that the page cannot replay. Then they are only shown.
  if ("events" in embedded && forgotten !== undefined && playTrace(embedded, forgotten) === null)
    return true;
  const { session, headline } = prepareTrace(embedded, malformed.length > 0);
  const errors = malformed.slice(0, MAX_NOTES).map(({ message }) => `${message}.`);
  store.show(session, {
    recorded: { ...headline, isEmbedded: true },
    note: errors.length === 0 ? null : `${errors.join(" ")} What comes before is shown.`,
    announcement: `${headline.name}: ${headline.verdict}. ${headline.note}`,
  });
  return true;
}

/** A folder may have a notice for each of its files. */
export const MAX_NOTES = 3;
