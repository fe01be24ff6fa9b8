/**
 * The obligations about what an action reports to the server's observer. Safety does not need them.
 * They say that a trace shows the step that was taken.
 */
import * as V from "../prover/values.ts";
import { property } from "./builtins.ts";
import { isNullish } from "./equality.ts";
import { and, eq, FALSE, implies, le, not, or, string, type Term, TRUE, ZERO } from "./logic.ts";
import { cases, demand, run, termOf, unsupported } from "./machine.ts";
import type { Spec } from "./spec.ts";
import { NULL, UNDEFINED, type Value } from "./values.ts";

/** One call of the observer. */
export interface Report {
  readonly guard: Term;
  readonly action: Term;
  readonly logChangedFrom: Term;
  readonly received: Value;
  readonly sent: Value;
}

/** The calls of the observer in the execution that is under way. The list grows while it runs. */
export function watchReports(): readonly Report[] {
  const reports: Report[] = [];
  run.hooks.observe = ([, step = UNDEFINED]) => {
    if (run.loop !== null) unsupported("a call of the observer in a loop");
    reports.push({
      guard: run.paths,
      action: termOf("Str", property(step, "action")),
      logChangedFrom: termOf("Int", property(step, "logChangedFrom")),
      received: property(step, "received"),
      sent: property(step, "sent"),
    });
  };
  return reports;
}

export interface ReportedStep {
  /** Undefined: the function takes no step of the spec. */
  readonly action: string | undefined;
  /** When the function returns, when it throws ActionNotEnabled, and its server. */
  readonly outcome: { readonly returns: Term; readonly notEnabled: Term; readonly server: Value };
  /** The message that it handles. */
  readonly message: Value | undefined;
  /** Undefined if the function makes the server. */
  readonly serverBefore: V.Value | undefined;
  readonly serverAfter: V.Value;
}

/** Demands that a step is reported once and as it was, and that nothing else is reported. */
export function demandReported(spec: Spec, reports: readonly Report[], step: ReportedStep): void {
  const { action, outcome, message = NULL, serverBefore, serverAfter } = step;
  const { returns, notEnabled, server } = outcome;
  // A host may attach an observer at any time. Then earlier changes were never reported.
  const hadReportedAll = serverBefore ? spec.holds("HasReportedAll", [serverBefore]) : TRUE;
  const ends = and(hadReportedAll, or(returns, notEnabled));
  demand("HasReportedAll", implies(ends, spec.holds("HasReportedAll", [serverAfter])));

  const guards = reports.map(({ guard }) => guard);
  const isObserved = or(
    ...cases(server).map(([where, each]) => {
      const observer = each.kind === "object" ? each.fields.get("observer") : undefined;
      return and(where, not(isNullish(observer ?? NULL)));
    }),
  );
  // The paths on which two calls of the observer both happen.
  const twice = guards.flatMap((guard, index) =>
    guards.slice(0, index).map((other) => and(guard, other)),
  );
  // A report is due exactly where a step of the spec returns and the server has an observer.
  const isDue = action === undefined ? FALSE : and(returns, isObserved);
  demand("it calls completeStep once for a step", and(eq(or(...guards), isDue), not(or(...twice))));

  const countIn = (each: V.Value) => V.ofSort("Int", spec.value("CountOfMessages", [each]));
  const [old, now] = [serverBefore ? countIn(serverBefore) : ZERO, countIn(serverAfter)];
  // `sent` must be `messages.slice(old)`, or an empty array if no message was added.
  const isAllSent = ([where, sent]: readonly [Term, Value]) => {
    if (sent.kind === "opaque" && sent.start) return implies(where, eq(sent.start, old));
    const isEmpty = sent.kind === "array" && sent.length.literal === 0;
    return implies(where, isEmpty ? le(now, old) : FALSE);
  };
  // Without an action, the demand above has already ruled out every report.
  for (const report of action === undefined ? [] : reports) {
    const from = report.logChangedFrom;
    const goals = {
      action: eq(report.action, string(action ?? "")),
      message: isIdentical(report.received, message),
      "sent messages": and(...cases(report.sent).map(isAllSent)),
      "change of the log": serverBefore
        ? spec.holds("ReportsTheChange", [serverBefore, serverAfter, from])
        : spec.holds("ReportsTheWholeLog", [serverAfter, from]),
    };
    for (const [what, goal] of Object.entries(goals)) {
      demand(
        `the observer gets the step's ${what}`,
        implies(and(hadReportedAll, report.guard), goal),
      );
    }
  }
}

/** Whether two values are the very same one. */
function isIdentical(a: Value, b: Value): Term {
  return or(
    ...cases(a).flatMap(([inA, one]) =>
      cases(b, inA).map(([inBoth, other]) => (one === other ? inBoth : FALSE)),
    ),
  );
}
