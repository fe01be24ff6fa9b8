/** Where links lead within the one page that holds the book, the manual and the lessons. */
import { CHAPTERS } from "../../lessons/index.ts";
import type { Lesson } from "../../lessons/lesson.ts";
import { isManualPage } from "./manual-pages.ts";

/** The first page of the book. A file is named by its path from docs/book, also one of the manual. */
export const CONTENTS = "README.md";

/** The first page of the manual, by its path in the package. */
export const INDEX = "docs/README.md";

const BOOK_FOLDER = "docs/book/";

/** The address of the chapter that a lesson belongs to. Without a lesson, that of the contents. */
export function bookAddress(lesson?: Lesson): string {
  const chapter = CHAPTERS.find(({ lessons }) => lessons.some((each) => each === lesson));
  return chapter === undefined ? "#book" : `#book=${chapter.file}`;
}

/** The address for a link on a page. Null if it leads to a file that the site does not have. */
export function addressOf(target: string, from: string): string | null {
  if (/^https?:/.test(target)) return target;
  const path = packagePathOf(target, from);
  const heading = target.split("#")[1];
  // In the book's files, a lesson is a heading of this page. On the site, the link opens the lesson.
  if (path === `${BOOK_FOLDER}lessons.md` && heading !== undefined) return `#lesson=${heading}`;
  const at = heading === undefined ? "" : `&at=${heading}`;
  if (path.startsWith(BOOK_FOLDER)) return `#book=${path.slice(BOOK_FOLDER.length)}${at}`;
  return isManualPage(path) ? `#manual=${path}${at}` : null;
}

/** The path in the package of the file that a link names. */
export function packagePathOf(target: string, from = CONTENTS): string {
  return new URL(target, `file:///${BOOK_FOLDER}${from}`).pathname.slice(1);
}

/** The reverse of `packagePathOf`. */
export function pathFromBook(path: string): string {
  return path.startsWith(BOOK_FOLDER) ? path.slice(BOOK_FOLDER.length) : `../../${path}`;
}

export function isChapter(file: string): boolean {
  return /^\d.*\.md$/.test(file);
}

export function isOfManual(file: string): boolean {
  return file.startsWith("../");
}
