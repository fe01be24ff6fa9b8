/** Automatic playing, random steps, and TLC's counterexamples. */

import { parseTrace, type Trace } from "../../../trace/reader.ts";
import { nextRandom, randomFrom, stepAtRandom } from "../model/random-steps.ts";
import { replayEvents } from "../model/replay.ts";
import { goTo, newSession } from "../model/session.ts";
import { optionsAt, type Reading, store, viewAt } from "./store.ts";
import { ruleNamed, sources } from "./texts.ts";

/** How long a message moves to its receiver. stage.css has the same value. */
const MOVE_MS = 450;
/** How long a moment is shown before the next step. */
const STEP_MS = 400;
let timer: number | undefined;

export function togglePlaying(): void {
  if (store.state.isRunning) {
    stopPlaying();
    return;
  }
  const { session } = store.state;
  if (session.position === session.path.length - 1) store.goTo(0);
  startPlaying();
}

/**
 * Plays from the current position to `to`, or to the end of the path. A received message first
 * moves to its receiver.
 *
 * @param onArrival called at the end, unless the playing is stopped before
 */
export function startPlaying(to = Number.POSITIVE_INFINITY, onArrival = () => {}): void {
  window.clearTimeout(timer);
  const { path } = store.state.session;
  const last = Math.min(to, path.length - 1);
  const reducesMotion = window.matchMedia("(prefers-reduced-motion: reduce)").matches;
  const playOn = (): void => {
    const { session, isRunning, arriving } = store.state;
    // Another execution, or another page of a lesson, ends it too.
    if (!isRunning || session.path !== path || session.position >= last) {
      stopPlaying();
      return;
    }
    const received = path.stepAt(session.position + 1)?.event.received ?? null;
    // A step that receives a message takes two ticks: first the message travels, then the step
    // shows.
    const movesMessage = received !== null && received !== arriving && !reducesMotion;
    if (movesMessage) store.set({ arriving: received });
    else store.goTo(session.position + 1);
    if (store.state.session.position < last) {
      timer = window.setTimeout(playOn, movesMessage ? MOVE_MS : STEP_MS);
      return;
    }
    stopPlaying();
    onArrival();
  };
  store.set({ isRunning: true });
  timer = window.setTimeout(playOn, STEP_MS);
}

export function stopPlaying(): void {
  window.clearTimeout(timer);
  if (store.state.isRunning) store.set({ isRunning: false, arriving: null });
}

/** Takes random steps from the current position. The same seed gives the same steps. */
export function runAtRandom(steps: number): void {
  // `seed` is the generator's state, and is stored below. So the next call continues the same
  // sequence.
  let random = store.state.seed ?? randomFrom(1);
  for (let taken = 0; taken < steps; taken++) {
    const { session } = store.state;
    const { frame } = store;
    random = nextRandom(random);
    const option = stepAtRandom(optionsAt(frame, session), frame, viewAt(session, frame), random);
    if (option === null || !store.move({ kind: "step", choice: option.choice })) break;
    if (store.frame.broken.length > 0 || store.frame.step?.divergence) break;
  }
  store.set({ seed: random });
}

/**
 * Plays TLC's counterexample for a forgotten rule. An open lesson stays open, so that the reader
 * can go back to it.
 */
export function playCounterexample(rule: string): void {
  const name = ruleNamed(rule)?.model ?? "";
  const text = sources.counterexamples[name];
  if (text === undefined) return;
  const why = playTrace(parseTrace(text, name), rule, store.state.reading);
  if (why !== null) store.set({ note: `${name} cannot be played: ${why}` });
}

/** Replays a trace in spec and code, both without the rule. @returns why that fails, or null */
export function playTrace(
  { header, events }: Pick<Trace, "header" | "events">,
  rule: string | null,
  reading: Reading | null = null,
): string | null {
  const session = replayEvents(newSession(header.servers.length), events, rule);
  if (typeof session === "string") return session;
  const note = header.note ?? null;
  // The first move only forgets the rule, so the playing begins after it.
  store.show(goTo(session, rule === null ? 0 : 1), { note, reading, showsSource: false });
  startPlaying();
  return null;
}
