/** Runs a search in short time slices, so that the page stays responsive. */
import { byNumber, counted } from "../../../support/counted.ts";
import { type Found, type SearchProgress, search } from "../model/search/search.ts";
import { goTo } from "../model/session.ts";
import type { RuleWords } from "../model/sources.ts";
import { store } from "./store.ts";
import { sources } from "./texts.ts";
import { spaced } from "./words.ts";

const SLICE_MS = 12;
const PROGRESS_EVERY_MS = 250;
/**
 * A search ends after this many steps, which take about 20 seconds. Steps are the same on every
 * machine.
 */
export const MAX_STEPS = 300_000;

let isStopped = false;

/** Searches from the current position. The steps that it finds continue the execution. */
export async function findViolation(rule: RuleWords): Promise<void> {
  const { session } = store.state;
  let sliceStart = performance.now();
  let lastProgress = sliceStart;
  const yieldControl = async (progress: SearchProgress): Promise<boolean> => {
    if (progress.steps > MAX_STEPS) return false;
    const now = performance.now();
    if (now - sliceStart < SLICE_MS) return true;
    if (now - lastProgress > PROGRESS_EVERY_MS) {
      lastProgress = now;
      store.set({ searching: progress });
    }
    await new Promise((resolve) => setTimeout(resolve));
    sliceStart = performance.now();
    return !isStopped && store.state.session === session;
  };
  isStopped = false;
  store.set({ searching: { walks: 0, steps: 0 }, note: null });
  const { found, walks } = await search({ session, rule, seed: 1, yieldControl });
  store.set({ searching: null });
  // The user has moved on, so the result no longer continues what is shown.
  if (store.state.session !== session) return;
  if (found === null) store.set({ note: nothingFound(rule, walks) });
  else show(found, walks);
}

export function stopSearch(): void {
  isStopped = true;
}

function show({ session, from, broken }: Found, walks: number): void {
  const names = broken.map(spaced).join(", ");
  const verb = byNumber(broken.length, "is", "are");
  const steps = counted(session.position - from, "step");
  // The search may have tried a new, larger cluster. That has its own spec.
  const isSameCluster = session.spec === store.state.session.spec;
  const size = isSameCluster ? "" : ` It takes ${counted(session.spec.servers.length, "server")}.`;
  const note = `${names} ${verb} violated after ${steps}: found among ${executions(walks)}, and shrunk.${size} Go back step by step, or to the start and play, to see how it comes.`;
  const change = { note, announcement: `${names} ${verb} violated.`, tab: "step" as const };
  const shown = goTo(session, session.position);
  if (isSameCluster) store.set({ session: shown, ...change });
  else store.show(shown, change);
}

function nothingFound(rule: RuleWords, walks: number): string {
  const end = isStopped ? "The search was stopped" : "The search was given up";
  const deeper =
    rule.model in sources.counterexamples
      ? "TLC has gone deeper: play its counterexample."
      : "Try from another moment.";
  return `${end} after ${executions(walks)} at random from here, in which no property was violated. That is not a proof. ${deeper}`;
}

function executions(walks: number): string {
  return `${walks.toLocaleString("en")} executions`;
}
