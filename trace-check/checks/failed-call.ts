import { accuseCall } from "../diagnosis/accusation.ts";
import { finished } from "../read/files/work.ts";
import { asEvents } from "../report/explain/calls/as-events.ts";
import { listCauses } from "../report/explain/explain.ts";
import type { CallChecker, Failure } from "../search/calls/checker.ts";
import type { Found } from "./checked.ts";

/** The accusation of a call, with what a report may ask for after the verdict. */
export function describeFailedCall(checker: CallChecker, failure: Failure): Found {
  return {
    ...accuseCall(checker, failure),
    listEvidence: () => {
      const { trace, locationOf } = asEvents(checker);
      return listCauses(trace, trace.events.length - 1).map(locationOf);
    },
    show: () => finished({ checker }),
  };
}
