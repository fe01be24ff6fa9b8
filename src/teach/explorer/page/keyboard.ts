/** The keyboard shortcuts. */
import { advanceLesson, turnTo } from "./lessons.ts";
import { runAtRandom, stopPlaying, togglePlaying } from "./play.ts";
import { showsSession, store } from "./store.ts";

/**
 * Whether the focused element needs the key: any key in an input, or Space and Enter on a button.
 */
function isForFocusedElement({ target, key }: KeyboardEvent): boolean {
  if (!(target instanceof Element)) return false;
  if (target.matches("input, select, textarea")) return true;
  const presses = key === " " || key === "Enter";
  return presses && target.closest("button, summary, [role=button], label") !== null;
}

export function listenToKeys(): void {
  document.addEventListener("keydown", (event) => {
    if (event.ctrlKey || event.metaKey || event.altKey || isForFocusedElement(event)) return;
    // In the book, the keys scroll the text.
    if (store.state.book !== null || !showsSession(store.state)) return;
    const act = actionOf(event);
    if (act === null) return;
    event.preventDefault();
    act();
  });
}

function actionOf({ key, shiftKey }: KeyboardEvent): (() => void) | null {
  const { session, reading } = store.state;
  const page = reading?.page ?? 0;
  const run = () => runAtRandom(shiftKey ? 100 : 10);
  const actions: Readonly<Record<string, () => void>> = {
    ArrowLeft: () => (shiftKey ? turnTo(page - 1) : stopAndGo(session.position - 1)),
    ArrowRight: () => (shiftKey ? advanceLesson() : stopAndGo(session.position + 1)),
    Home: () => stopAndGo(0),
    End: () => stopAndGo(session.path.length - 1),
    " ": togglePlaying,
    n: advanceLesson,
    r: run,
    R: run,
    l: () => store.set({ showsLessons: !store.state.showsLessons }),
    1: () => store.set({ tab: "step" }),
    2: () => store.set({ tab: "properties" }),
    3: () => store.set({ tab: "rules" }),
    Escape: () => store.set({ picked: null, showsLessons: false, note: null }),
  };
  return actions[key] ?? null;
}

function stopAndGo(position: number): void {
  stopPlaying();
  store.goTo(position);
}
