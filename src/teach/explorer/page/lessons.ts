/** Reading a lesson: its pages, one after the other. */
import { LESSONS } from "../lessons/index.ts";
import type { LessonPage } from "../lessons/lesson.ts";
import { playLesson } from "../model/script.ts";
import { goTo } from "../model/session.ts";
import { startPlaying } from "./play.ts";
import { type PageState, type Reading, store } from "./store.ts";

/** Opens a lesson at one of its pages. */
export function readLesson(id: string, page = 0): void {
  const lesson = LESSONS.find((each) => each.id === id);
  if (lesson === undefined) {
    store.set({ note: `There is no lesson ${id}.` });
    return;
  }
  const { session, positions } = playLesson(lesson);
  const reading = { lesson, page: 0, positions, session, answers: new Map() };
  store.show(session, { reading, showsSource: false });
  turnTo(page);
}

/**
 * Goes to a page of the lesson. If the reader has left the lesson's execution, it returns to it.
 *
 * @param from an earlier position. The steps from there to the page are played.
 */
export function turnTo(page: number, from?: number): void {
  const { reading } = store.state;
  const position = reading?.positions[page];
  if (reading === null || position === undefined) return;
  const announcement = reading.lesson.pages[page]?.text ?? "";
  const isPlayed = from !== undefined && from < position;
  store.set({
    session: goTo(reading.session, isPlayed ? from : position),
    reading: { ...reading, page },
    // The next page has the drawing again.
    showsSource: store.state.showsSource && page === reading.page,
    picked: null,
    tab: "step",
    isRunning: false,
    arriving: null,
    note: null,
    ...(isPlayed ? {} : { announcement }),
  });
  // Scroll the text into view. On a phone the whole window scrolls, otherwise only a panel.
  for (const part of [document.documentElement, ...document.querySelectorAll(".left, .lesson")]) {
    part.scrollTop = 0;
  }
  if (isPlayed) startPlaying(position, () => store.set({ announcement }));
}

/**
 * Plays the steps to the next page, or skips them if they are playing. After the last page it opens
 * the next lesson. Without an open lesson it opens the first.
 */
export function advanceLesson(): void {
  const { reading } = store.state;
  if (reading !== null && isPlayingToPage(store.state)) turnTo(reading.page);
  else if (reading !== null && reading.page + 1 < reading.positions.length) {
    turnTo(reading.page + 1, reading.positions[reading.page]);
  } else {
    const next = LESSONS[reading === null ? 0 : LESSONS.indexOf(reading.lesson) + 1];
    if (next !== undefined) readLesson(next.id);
  }
}

/** Whether the steps to the page of the lesson are being played. */
export function isPlayingToPage({ reading, isRunning, session }: PageState): boolean {
  return (
    reading !== null &&
    isRunning &&
    session.path === reading.session.path &&
    session.position < (reading.positions[reading.page] ?? 0)
  );
}

/** Answers the question of the page that is open. */
export function answer(reading: Reading, chosen: number): void {
  const answers = new Map(reading.answers).set(reading.page, chosen);
  store.set({ reading: { ...reading, answers } });
}

/**
 * Whether only the lesson is shown, without the panel for the step, the properties or the rules.
 */
export function isLessonOnly({ reading, showsSource, tab }: PageState): boolean {
  return reading !== null && !showsSource && tab === "step";
}

/** The page of the lesson, if its own step is shown. */
export function lessonPageAt({ reading, session }: PageState): LessonPage | undefined {
  if (reading === null || session.path !== reading.session.path) return undefined;
  const isThere = session.position === reading.positions[reading.page];
  return isThere ? reading.lesson.pages[reading.page] : undefined;
}
