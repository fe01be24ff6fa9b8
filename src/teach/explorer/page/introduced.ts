/** A control or a property is hidden from a beginner until the first lesson that needs it. */
import { LESSONS } from "../lessons/index.ts";
import type { Lesson } from "../lessons/lesson.ts";
import { isLessonOnly } from "./lessons.ts";
import type { PageState } from "./store.ts";
import { spaced } from "./words.ts";

/** For each group of controls, the id of the lesson that first needs it. */
const FIRST_NEEDED = {
  specAndCode: "election",
  singleSteps: "split-vote",
  share: "replication",
  ownSteps: "lost-message",
  partitions: "two-leaders",
  ownClusters: "pre-vote",
} as const;

/** The open lesson and those before it. Null if the reader has left its steps or its simple view. */
function lessonsSoFar(page: PageState): readonly Lesson[] | null {
  const { reading, session } = page;
  if (reading === null || !isLessonOnly(page) || session.path !== reading.session.path) return null;
  return LESSONS.slice(0, LESSONS.indexOf(reading.lesson) + 1);
}

/** Whether a group of controls is shown. Its keys work in every lesson. */
export function showsControl(page: PageState, control: keyof typeof FIRST_NEEDED): boolean {
  return lessonsSoFar(page)?.some(({ id }) => id === FIRST_NEEDED[control]) ?? true;
}

/** Whether a property is shown while it holds: in lessons, only after a text or a question has named it. */
export function showsProperty(page: PageState, name: string): boolean {
  const isNamedIn = ({ pages }: Lesson) => JSON.stringify(pages).includes(spaced(name));
  return lessonsSoFar(page)?.some(isNamedIn) ?? true;
}
