/**
 * The address of the page. It encodes the execution, the lesson, or the page of the book that is
 * shown.
 */

import { CallsPath } from "../model/calls-path.ts";
import { formatLink, parseLink } from "../model/link.ts";
import { RecordedPath } from "../model/recorded.ts";
import { replayRecorded } from "../model/replay.ts";
import { goTo, makeAll, movesTo, newSession, type Session } from "../model/session.ts";
import { CONTENTS, INDEX, pathFromBook } from "./book/links.ts";
import { rememberOpened, showLastOpened } from "./files.ts";
import { readLesson } from "./lessons.ts";
import { stopPlaying } from "./play.ts";
import { hasEmbedded, openEmbedded } from "./show-trace.ts";
import { type PageState, store } from "./store.ts";

/** Some programs cut longer addresses. */
const MAX_LINK_LENGTH = 8000;

/** A trace with more steps never fits in an address. */
const MAX_STEPS = 2000;

/** The part after the # for what is shown; null if a trace does not fit in a link. */
export function linkOfPage({ session, reading, recorded, seed } = store.state): string | null {
  if (reading !== null && reading.session.path === session.path) {
    return `lesson=${reading.lesson.id}&page=${reading.page + 1}`;
  }
  const { path, position } = session;
  // A trace that is embedded in the page needs only a position. Of other recordings, only a trace
  // of steps has a link: it is replayed as moves.
  if (path instanceof CallsPath) return recorded?.isEmbedded ? `at=${position}` : null;
  if (!(path instanceof RecordedPath)) return linkOf(session, seed);
  if (recorded?.isEmbedded) return `at=${position}`;
  const replayed = path.length > MAX_STEPS ? null : replayRecorded(path, position);
  const link = replayed === null ? null : linkOf(replayed, null);
  return link === null || link.length > MAX_LINK_LENGTH ? null : link;
}

function linkOf({ path, position, spec }: Session, seed: number | null): string {
  const moves = movesTo(path, path.length - 1);
  return formatLink({
    servers: spec.servers.length,
    voters: spec.voters?.length ?? null,
    moves,
    position,
    seed,
  });
}

/** The address of a trace that the user has dropped or picked. */
const OPENED = "opened";

/** Browsers limit how often a page may change its address. */
const FOLLOW_MS = 300;

/** Whether the address is being opened. The history then has its entry already. */
let isOpening = false;

/**
 * From now on the address names what is shown, so that a reload leads there again. Each execution
 * has its own entry in the history, so that Back leads to the one before.
 */
export function followReader(): void {
  let timer: number | undefined;
  /** What the address does not name yet. */
  let unwritten: PageState | null = null;
  const flush = (): void => {
    window.clearTimeout(timer);
    if (unwritten !== null && !isOpening) writeAddress(unwritten);
    unwritten = null;
  };
  // A link leaves the entry before the page hears of it.
  document.addEventListener("click", ({ target }) => {
    if (target instanceof Element && target.closest("a") !== null) flush();
  });
  store.afterChange = (before) => {
    const { state } = store;
    const { session, opened, reading, book, isRunning } = state;
    if (opened !== null && session !== before.session) rememberOpened(state);
    if (book !== null) return flush();
    const isNew = state.executions !== before.executions;
    if (!isNew && session === before.session && reading === before.reading) return;
    // The address of opened files stays the same.
    if (opened !== null && before.opened !== null && before.book === null) return;
    if (isNew) {
      flush();
      return writeAddress(state, { isNew: !isOpening });
    }
    window.clearTimeout(timer);
    const isStep = session.path === before.session.path && reading === before.reading;
    unwritten = isStep || isRunning ? state : null;
    if (unwritten === null) writeAddress(state);
    else timer = window.setTimeout(flush, FOLLOW_MS);
  };
}

function writeAddress(state: PageState, { isNew = false } = {}): void {
  const link = state.opened === null ? linkOfPage(state) : OPENED;
  if (link === null) return;
  if (isNew && window.location.hash !== `#${link}`) window.history.pushState(null, "", `#${link}`);
  else window.history.replaceState(null, "", `#${link}`);
}

/**
 * Shows what an address encodes.
 *
 * @returns false if it encodes nothing that can be shown
 */
export function openAddress(hash: string): boolean {
  isOpening = true;
  try {
    return openText(decoded(hash.replace(/^#/, "")));
  } finally {
    isOpening = false;
  }
}

function openText(text: string): boolean {
  const book = placeOf(text);
  if (book !== null) {
    stopPlaying();
    store.set({ book });
    return true;
  }
  if (store.state.book !== null) store.set({ book: null });
  if (text === "") return openEmbedded();
  if (text === OPENED) {
    showLastOpened();
    return true;
  }
  const lesson = /^lesson=([\w-]+)(?:&page=(\d+))?$/.exec(text);
  if (lesson !== null) {
    // An address counts pages from 1, and `readLesson` from 0.
    readLesson(lesson[1] ?? "", Number(lesson[2] ?? 1) - 1);
    return true;
  }
  // A position alone refers to the trace that is embedded in the page, which is opened if
  // necessary.
  const position = /^at=(\d+)$/.exec(text)?.[1];
  if (position !== undefined && (store.state.recorded?.isEmbedded || openEmbedded())) {
    store.goTo(Number(position));
    return true;
  }
  const link = parseLink(text);
  const made = link === null ? null : makeAll(newSession(link.servers, link.voters), link.moves);
  if (link === null || made === null || typeof made === "string") {
    const why = typeof made === "string" ? ` (${made})` : "";
    store.set({ note: `The address is of no execution that can be shown${why}.` });
    return false;
  }
  store.show(goTo(made, link.position), { seed: link.seed });
  return true;
}

/** A link that was cut off may end in the middle of an escape. */
function decoded(text: string): string {
  try {
    return decodeURI(text);
  } catch {
    return text;
  }
}

/** The page of text that an address names; null if it names none. */
function placeOf(text: string): PageState["book"] {
  // A page with an embedded trace opens with that trace, and not with the front page.
  if (text === "home" || (text === "" && !hasEmbedded())) return "front";
  if (text.startsWith("work=")) return { file: CONTENTS, heading: null, work: text.slice(5) };
  // `book`, `book=FILE` or `manual=PATH`, each with an optional `&at=HEADING` and `&seed=SEED`.
  const [, part, name, heading = null, seed] =
    /^(book|manual)(?:=([\w./-]+))?(?:&at=([\w-]+))?(?:&seed=(.*))?$/.exec(text) ?? [];
  if (part === undefined) return null;
  const file = part === "book" ? (name ?? CONTENTS) : pathFromBook(name ?? INDEX);
  return seed === undefined ? { file, heading } : { file, heading, seed };
}

/** Copies the address of this moment, and says where the link works. */
export async function copyLink(): Promise<void> {
  const link = linkOfPage();
  if (link === null) {
    store.set({ note: `This trace does not fit in a link. ${toShare("TRACE ")}` });
    return;
  }
  window.history.replaceState(null, "", `#${link}`);
  const { href, hostname, protocol } = window.location;
  const isLocal = protocol === "file:" || ["127.0.0.1", "localhost"].includes(hostname);
  const warnings = [
    href.length > MAX_LINK_LENGTH && "It is long: some programs will cut it.",
    isLocal && `It works only on this machine. ${toShare("")}`,
  ];
  const rest = warnings.map((warning) => (warning ? ` ${warning}` : "")).join("");
  try {
    await navigator.clipboard.writeText(href);
    store.set({ note: `The link is copied.${rest}` });
  } catch {
    store.set({ note: `The address of this page is now the link.${rest}` });
  }
}

function toShare(trace: string): string {
  return `To share it, run: lockstep explore ${trace}--out FOLDER/. Any web server can serve that folder, and its links work for everybody.`;
}
