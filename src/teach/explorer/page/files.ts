/** Opens the files that the user has dropped or picked, and switches between their traces. */

import type { Source } from "../../../../trace-check/browser.ts";
import type { Answers, checkOpened, OpenedRow, OpenedRows } from "../model/opened.ts";
import { newSession } from "../model/session.ts";
import { sourceOf } from "./dropped.ts";
import { startWorker } from "./lazy/load.ts";
import { MAX_NOTES, prepareTrace } from "./show-trace.ts";
import { type Opened, type PageState, store } from "./store.ts";

/** Opens files in any form that `lockstep check` reads. */
export function openFiles(files: readonly File[]): Promise<void> {
  return openWhenRead(Promise.all(files.map((file) => sourceOf(file))));
}

/** Opens files that are being read. The page shows the first trace with the worst verdict. */
export function openWhenRead(reading: Promise<readonly Source[]>): Promise<void> {
  return showWhenChecked(async () => {
    const sources = await reading.catch((error: unknown) => `${error}`);
    if (typeof sources === "string") {
      return withoutRows(
        `The browser cannot read this file or folder (${sources}). Check its permissions, or run: lockstep explore PATH`,
      );
    }
    if (sources.length === 0) return withoutRows("There is no trace (*.ndjson) in this folder.");
    return { sources, ...(await checkInWorker(sources)), chosen: 0, status: null };
  });
}

/** Checks the chosen trace again, with other options. The other traces keep their verdicts. */
export function answerQuestion(opened: Opened, answers: Answers): Promise<void> {
  const { sources, rows, chosen } = opened;
  const { shown: _, ...row } = rows[chosen] as OpenedRow;
  return showWhenChecked(async () => {
    const again = await checkInWorker(sources, { ...row, answers });
    return { ...opened, rows: rows.toSpliced(chosen, 1, ...again.rows) };
  });
}

/** Shows another of the opened traces. */
export function chooseRow(opened: Opened, chosen: number): void {
  show(prepareView({ ...opened, chosen }));
}

type View = Pick<PageState, "session" | "recorded" | "opened"> & Partial<PageState>;

/** The page as it was when it last showed opened files. */
let lastView: View | null = null;

/** Keeps what the page shows of opened files, for `showLastOpened`. */
export function rememberOpened({ session, recorded, opened }: PageState): void {
  lastView = { session, recorded, opened };
}

/** Shows the opened files again, as the user has left them. */
export function showLastOpened(): void {
  const note = "The browser keeps no file over a reload. Open your trace again.";
  show(lastView ?? prepareView(withoutRows(note)));
}

function show({ session, ...change }: View): void {
  store.show(session, change);
}

function withoutRows(status: string): Opened {
  return { sources: [], rows: [], notes: [], chosen: 0, status };
}

/** What was shown before leaves at once, because its verdict would look like that of the new files. */
async function showWhenChecked(check: () => Promise<Opened>): Promise<void> {
  const waiting = withoutRows("Checking …");
  show(prepareView(waiting));
  const view = await check()
    .then(prepareView)
    .catch(({ message }: Error) =>
      prepareView(
        withoutRows(
          `The page has failed, and has not checked your file. ${message} Or run: lockstep check PATH`,
        ),
      ),
    );
  // The user may have opened other files since, or gone elsewhere. Back then leads to the result.
  if (lastView?.opened !== waiting) return;
  if (store.state.opened === waiting) show({ ...view, book: store.state.book });
  else lastView = view;
}

function prepareView(opened: Opened): View {
  const row = opened.rows[opened.chosen];
  const notes = (row?.notes ?? opened.notes).slice(0, MAX_NOTES).map((note) => `${note}.`);
  const note = notes.join(" ") || null;
  const announcement = row ? `${row.name}: ${row.verdict}. ${row.cause}` : (opened.status ?? "");
  if (row?.shown == null)
    return { session: newSession(3), recorded: null, opened, note, announcement };
  const { session, headline } = prepareTrace(JSON.parse(row.shown), row.questions.length > 0);
  // The checker's verdict counts. The page's own replay of the steps knows less.
  const isOverruled = headline.verdict === "PASSED" && row.verdict !== "PASSED";
  const reason = isOverruled ? `The check gives ${row.verdict}: ${row.cause}.` : headline.note;
  const recorded = { name: headline.name, verdict: row.verdict, note: reason, isEmbedded: false };
  return { session, recorded, opened, note, announcement };
}

async function checkInWorker(...job: Parameters<typeof checkOpened>): Promise<OpenedRows> {
  const worker = await startWorker("traces");
  return await new Promise<OpenedRows>((resolve, reject) => {
    worker.onmessage = ({ data }) => resolve(data);
    worker.onerror = ({ message }) => reject(new Error(message));
    worker.postMessage(job);
  }).finally(() => worker.terminate());
}
