/** The worker that judges dropped traces with the code of `lockstep check`. */
import type { MalformedTrace, Source } from "../../../../../trace-check/browser.ts";
import { judgeForViewer, notesOf, recordingOfJudged } from "../../../../../trace-check/viewer.ts";
import { type Embedded, embeddedSteps } from "../../model/embedded.ts";

export interface JudgedDrop {
  /** Null if no trace can be read to its end. */
  readonly shown: Embedded | null;
  readonly traces: number;
  readonly malformed: readonly MalformedTrace[];
  readonly notes: readonly string[];
}

async function judgeDrop(sources: readonly Source[]): Promise<JudgedDrop> {
  const asOurs = await judgeForViewer(sources, undefined);
  // A page has no options, so it follows the advice of trace-check/executions.ts itself.
  const isOfEtcd = asOurs.result.malformed.some(({ message }) =>
    message.includes("--from etcd-raft"),
  );
  const { judged, result } =
    isOfEtcd && !asOurs.judged ? await judgeForViewer(sources, "etcd-raft") : asOurs;
  const shown = judged ? (recordingOfJudged(judged) ?? embeddedSteps(judged.loaded.trace)) : null;
  return { shown, traces: result.traces, malformed: result.malformed, notes: notesOf(result) };
}

// As JSON, like a trace that the command has put into the page.
self.onmessage = ({ data }: MessageEvent<readonly Source[]>) =>
  judgeDrop(data).then((drop) => self.postMessage(JSON.stringify(drop)), reportError);
