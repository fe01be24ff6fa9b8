/** The worker that checks dropped traces with the code of `lockstep check`. */
import {
  IS_OF_ETCD,
  type MalformedTrace,
  type Source,
} from "../../../../../trace-check/browser.ts";
import { checkForViewer, notesOf, recordingOfChecked } from "../../../../../trace-check/viewer.ts";
import { type Embedded, embeddedSteps } from "../../model/embedded.ts";

export interface CheckedDrop {
  /** Null if no trace can be read to its end. */
  readonly shown: Embedded | null;
  readonly traces: number;
  readonly malformed: readonly MalformedTrace[];
  readonly notes: readonly string[];
}

async function checkDrop(sources: readonly Source[]): Promise<CheckedDrop> {
  const asOurs = await checkForViewer(sources);
  // A page has no options, so it follows the advice of trace-check/read/files/logs.ts itself.
  const isOfEtcd = asOurs.result.malformed.some((fault) => fault[IS_OF_ETCD]);
  const { checked, result } =
    isOfEtcd && !asOurs.checked ? await checkForViewer(sources, { from: "etcd-raft" }) : asOurs;
  const shown = checked
    ? (recordingOfChecked(checked, result) ?? embeddedSteps(checked.loaded.trace))
    : null;
  return { shown, traces: result.traces, malformed: result.malformed, notes: notesOf(result) };
}

// As JSON, like a trace that the command has put into the page.
self.onmessage = ({ data }: MessageEvent<readonly Source[]>) =>
  checkDrop(data).then((drop) => self.postMessage(JSON.stringify(drop)), reportError);
