/** Opens traces that the user has dropped or picked, or that the command has embedded. */

import {
  describeLittleSeen,
  loadReadableSteps,
  type MalformedTrace,
  type Recording,
  type Source,
  type TraceToCheck,
} from "../../../../trace-check/browser.ts";
import { counted } from "../../../support/counted.ts";
import { IS_SPEC_PROVED, SPEC_IS_UNPROVED } from "../../../tla/engine/unproved.ts";
import { CallsPath } from "../model/calls-path.ts";
import { type Embedded, embeddedSteps, traceOfEmbedded } from "../model/embedded.ts";
import { RecordedPath } from "../model/recorded.ts";
import { newSession } from "../model/session.ts";
import { sourceOf } from "./dropped.ts";
import { startWorker } from "./lazy/load.ts";
import type { CheckedDrop } from "./lazy/traces.ts";
import { playTrace } from "./play.ts";
import { store } from "./store.ts";

/** Opens files in any form that `lockstep check` reads. */
export function openFiles(files: readonly File[]): Promise<void> {
  return openWhenRead(Promise.all(files.map((file) => sourceOf(file))));
}

/** Counts the times that the user has opened files. Only the last one may change the page. */
let openings = 0;

/** Opens files that are being read. */
export async function openWhenRead(reading: Promise<readonly Source[]>): Promise<void> {
  const own = ++openings;
  const isLast = () => own === openings;
  const fail = (text: string) => void (isLast() && showNote(text));
  const sources = await reading.catch((error) =>
    fail(
      `The browser cannot read this file or folder (${error}). Check its permissions, or run: lockstep explore PATH`,
    ),
  );
  if (sources === undefined) return;
  await openSources(sources, isLast).catch(({ message }: Error) =>
    fail(
      `The page has failed, and has not checked your file. ${message} Or run: lockstep check PATH`,
    ),
  );
}

/**
 * Shows one of the traces. The page's own reader of step traces tries first. If it cannot read a
 * file, the whole checker checks all files in a worker.
 */
async function openSources(sources: readonly Source[], isLast: () => boolean): Promise<void> {
  const steps = await loadReadableSteps(sources);
  if (!isLast()) return;
  // Other kinds of traces need all of the checker, which is loaded only now.
  const checked = steps.malformed.length === 0 ? null : await checkInWorker(sources);
  if (!isLast()) return;
  // Only `steps` has the beginning of a malformed step trace.
  const showsChecked =
    checked?.shown && ("calls" in checked.shown || checked.malformed.length === 0);
  const shown = showsChecked ? checked.shown : steps.trace && embeddedSteps(steps.trace);
  if (!shown) {
    showNote(
      (checked ?? steps).malformed[0]?.message ?? "There is no trace (*.ndjson) in this folder.",
    );
    return;
  }
  const { notes } = showsChecked ? checked : steps;
  // The reader of step traces also fails on valid traces of other kinds, so the checker decides.
  const { traces: readable, malformed } = checked ?? steps;
  const traces = readable + new Set(malformed.map(({ file }) => file)).size;
  const all = [
    ...(traces > 1 ? [`Of ${traces} traces, the page shows ${shown.name}.`] : []),
    ...(showsChecked || traces > 1 ? messagesOf(malformed) : errorNotes(malformed)),
    ...notes.slice(0, MAX_NOTES).map((note) => `${note}.`),
  ];
  leaveAddress();
  const origin = { notes: all, isEmbedded: false, hasMalformed: malformed.length > 0 };
  if ("calls" in shown) openCalls(shown, origin);
  else openSteps(traceOfEmbedded(shown), origin);
}

async function checkInWorker(sources: readonly Source[]): Promise<CheckedDrop> {
  showNote("Checking the trace …");
  const worker = await startWorker("traces");
  return await new Promise<CheckedDrop>((resolve, reject) => {
    worker.onmessage = ({ data }) => resolve(JSON.parse(data));
    worker.onerror = ({ message }) => reject(new Error(message));
    worker.postMessage(sources);
  }).finally(() => worker.terminate());
}

/**
 * Only the view of the cluster has a place for notes. An earlier trace leaves it, because its
 * verdict would look like that of the new file. The reader's own execution stays.
 */
function showNote(note: string): void {
  leaveAddress();
  if (store.state.recorded === null) store.set({ note, announcement: note, book: null });
  else store.show(newSession(3), { note, announcement: note });
}

/** A page of text gets its own entry in the history, so that Back and its links lead to it again. */
function leaveAddress(): void {
  if (store.state.book !== null) window.history.pushState(null, "", "#n=3");
}

/** A folder may have a notice for each of its files. */
const MAX_NOTES = 3;

/** Where a shown trace comes from. */
interface Origin {
  readonly notes: readonly string[];
  readonly isEmbedded: boolean;
  /** Whether a file could not be read to its end. Then the headline must not sound like a pass. */
  readonly hasMalformed: boolean;
}

const NO_VERDICT = "no verdict, because a trace is malformed.";

/** Shows a step trace at the step where it diverges from the spec. */
function openSteps(trace: TraceToCheck, { notes, isEmbedded, hasMalformed }: Origin): void {
  const path = new RecordedPath(trace);
  const [firstViolation] = path.violated.values();
  const failsAt = path.divergesAt ?? firstViolation;
  // Only the beginning of a malformed trace was checked, so the lack of a failure is not a pass.
  const note = hasMalformed && failsAt === undefined ? NO_VERDICT : outcome(path, firstViolation);
  store.show(
    { spec: path.spec, path, position: failsAt ?? 0, branches: [] },
    {
      recorded: { name: trace.name, note, isEmbedded },
      note: notes.length === 0 ? null : notes.join(" "),
      announcement: `${trace.name}: ${note}`,
    },
  );
}

function openCalls(recording: Recording, { notes, isEmbedded, hasMalformed }: Origin): void {
  const path = new CallsPath(recording);
  const { divergesAt, spec } = path;
  // The later assignments take precedence. A malformed trace without a divergence is not a pass.
  let note = `The spec does not allow call ${divergesAt}.`;
  if (recording.failure) note = `fails after ${counted(recording.calls.length, "move")}.`;
  if (divergesAt === null) {
    const calls = counted(recording.calls.length, "call");
    note = hasMalformed ? NO_VERDICT : `${calls}. ${recording.verdict ?? "No rule is broken."}`;
  }
  store.show(
    { spec, path, position: divergesAt ?? 0, branches: [] },
    {
      recorded: { name: recording.name, note, isEmbedded },
      note: notes.join(" ") || null,
      announcement: note,
    },
  );
}

/** Says at which errors files were cut. */
function errorNotes(malformed: readonly MalformedTrace[]): readonly string[] {
  if (malformed.length === 0) return [];
  return [...messagesOf(malformed), "What comes before is shown."];
}

function messagesOf(malformed: readonly MalformedTrace[]): readonly string[] {
  return malformed.slice(0, MAX_NOTES).map(({ message }) => `${message}.`);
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
  if ("calls" in embedded) {
    openCalls(embedded, { notes: [], isEmbedded: true, hasMalformed: false });
    return true;
  }
  const { forgotten, malformed = [] } = embedded;
  // A custom operator may allow steps that the page cannot replay. Then they are only shown.
  const isPlayed = forgotten !== undefined && playTrace(embedded, forgotten) === null;
  const hasMalformed = malformed.length > 0;
  const origin = { notes: errorNotes(malformed), isEmbedded: true, hasMalformed };
  if (!isPlayed) openSteps(traceOfEmbedded(embedded), origin);
  return true;
}
