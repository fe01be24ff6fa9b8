/** The state of the page, and the operations on it. */

import { useState } from "preact/hooks";
import type { Source } from "../../../../trace-check/browser.ts";
import { byNumber } from "../../../support/counted.ts";
import type { Lesson } from "../lessons/lesson.ts";
import { cached } from "../model/cached.ts";
import { optionsOf } from "../model/choices.ts";
import type { Frame } from "../model/frame.ts";
import type { Move } from "../model/move.ts";
import type { OpenedRow, OpenedRows } from "../model/opened.ts";
import type { LivePath } from "../model/path.ts";
import type { SearchProgress } from "../model/search/search.ts";
import { frameOf, goTo, makeMove, newSession, type Session, takeBranch } from "../model/session.ts";
import { type ClusterView, viewOf } from "../model/view.ts";
import { moveWords } from "./words.ts";

/** What the right side shows. */
export type Tab = "step" | "properties" | "rules";

/**
 * A session with its current frame. The frame is passed along, because a recorded trace is slow to
 * make one.
 */
export interface Moment {
  readonly session: Session;
  readonly frame: Frame;
}

export type Picked =
  | { readonly kind: "server"; readonly id: string }
  | { readonly kind: "message"; readonly id: string };

/** The open lesson, and the reader's progress in it. */
export interface Reading {
  readonly lesson: Lesson;
  readonly page: number;
  /** The position of each of its pages in the execution. */
  readonly positions: readonly number[];
  /**
   * The lesson's own execution. The reader follows it while the page's session has this very path.
   */
  readonly session: Session;
  /** For each page with a question, the answer that was given. */
  readonly answers: ReadonlyMap<number, number>;
}

export interface BookPlace {
  /** By its path from docs/book. */
  readonly file: string;
  readonly heading: string | null;
  /** What a link carries of a reader's work. It is shown in place of the file. */
  readonly work?: string;
  /** Which sheet of questions is shown. It may be no number. */
  readonly seed?: string;
}

/** What stands above a recorded trace. */
export interface Headline {
  readonly name: string;
  readonly verdict: OpenedRow["verdict"];
  readonly note: string;
  /** Whether the command has put the trace into the page. */
  readonly isEmbedded: boolean;
}

/** The files that the user has dropped or picked. */
export interface Opened extends OpenedRows {
  readonly sources: readonly Source[];
  /** The position of the row that is shown. */
  readonly chosen: number;
  /** Why there is no row; null if there is one. */
  readonly status: string | null;
}

export interface PageState {
  readonly session: Session;
  /** A server or a message that was picked on the stage; null for none. */
  readonly picked: Picked | null;
  readonly tab: Tab;
  /** The selected property; null before the user has selected one. */
  readonly property: string | null;
  readonly reading: Reading | null;
  /**
   * What is shown in place of the cluster: the front page, or a page of the book or the manual.
   * Null shows the cluster.
   */
  readonly book: BookPlace | "front" | null;
  /** Whether a chapter ends at its first check that has not run. See book/results.ts. */
  readonly hidesResults: boolean;
  /** The checks whose results show all the same. */
  readonly revealed: ReadonlySet<string>;
  readonly showsLessons: boolean;
  /** Whether a lesson has spec and code beside it. */
  readonly showsSource: boolean;
  /** Null unless the session is a recorded trace. */
  readonly recorded: Headline | null;
  readonly opened: Opened | null;
  /** Counts the executions that have been shown. */
  readonly executions: number;
  /** A note that stays until it is closed: an error, the outcome of a search. */
  readonly note: string | null;
  /** The text for screen readers. */
  readonly announcement: string;
  readonly isRunning: boolean;
  /** The message that moves to its receiver while steps are played; null for none. */
  readonly arriving: string | null;
  /** The progress of the running search; null if there is none. */
  readonly searching: SearchProgress | null;
  /** The state of the random generator; null before the first random step. */
  readonly seed: number | null;
}

/** What a new execution begins with. */
const RESET = {
  picked: null,
  tab: "step",
  reading: null,
  book: null,
  showsLessons: false,
  recorded: null,
  opened: null,
  note: null,
  isRunning: false,
  arriving: null,
  seed: null,
} as const;

class Store {
  state: PageState = {
    ...RESET,
    session: newSession(3),
    executions: 0,
    property: null,
    showsSource: false,
    hidesResults: false,
    revealed: new Set(),
    announcement: "",
    searching: null,
  };
  onChange: (state: PageState) => void = () => {};
  /** Keeps the page's address up to date. */
  afterChange: (before: PageState) => void = () => {};

  set(change: Partial<PageState>): void {
    const before = this.state;
    this.state = { ...before, ...change };
    this.onChange(this.state);
    this.afterChange(before);
  }

  get frame(): Frame {
    return frameOf(this.state.session);
  }

  /**
   * Makes a move, and announces its result or why it is impossible. @returns whether it was made
   */
  move(move: Move): boolean {
    const next = makeMove(this.state.session, move);
    if (typeof next === "string") {
      this.set({ announcement: `Not possible: ${next}.`, note: `Not possible: ${next}.` });
      return false;
    }
    this.set({
      session: next,
      isRunning: false,
      arriving: null,
      picked: null,
      tab: "step",
      note: null,
      announcement: outcomeWords(frameOf(next)),
    });
    return true;
  }

  goTo(position: number): void {
    const session = goTo(this.state.session, position);
    if (session.position === this.state.session.position) return;
    const announcement = `Step ${session.position}: ${outcomeWords(frameOf(session))}`;
    this.set({ session, picked: null, arriving: null, announcement });
  }

  takeBranch(branch: LivePath): void {
    this.set({ session: takeBranch(this.state.session, branch), picked: null, arriving: null });
  }

  /** Shows a new execution, and resets the rest of the state. */
  show(session: Session, change: Partial<PageState> = {}): void {
    this.set({ ...RESET, session, executions: this.state.executions + 1, ...change });
  }
}

/** Whether the session is shown. It is not while opened files have nothing to draw. */
export function showsSession({ opened, recorded }: PageState): boolean {
  return opened === null || recorded !== null;
}

/** Describes the move that led to a moment, and the properties that it violated. */
function outcomeWords({ move, step, broken }: Frame): string {
  const verb = byNumber(broken.length, "is", "are");
  const violations = broken.length > 0 ? ` ${broken.join(", ")} ${verb} violated.` : "";
  const divergence = step?.divergence ? " The spec and the code differ." : "";
  return `${moveWords(move, step?.received ?? null)}.${violations}${divergence}`;
}

export const store = new Store();

/** A hook that renders again whenever the state changes. Only the root of the page may use it. */
export function usePage(): PageState {
  const [state, setState] = useState(store.state);
  store.onChange = setState;
  return state;
}

const viewOfState = cached(viewOf);

/** The state of a moment as plain data, made once. */
export function viewAt({ spec }: Session, frame: Frame): ClusterView {
  return frame.view ?? viewOfState(frame.state, spec.servers, spec.names);
}

/** The steps to choose from. A recorded trace has none. */
export const optionsAt = cached((frame: Frame, { spec }: Session) =>
  frame.cluster === null ? [] : optionsOf(frame, spec),
);
