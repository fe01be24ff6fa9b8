/** What the page notes in the browser's current entry of history. It outlasts a reload, and Back. */

interface Visit {
  /** How far the text is scrolled. */
  readonly scrolled?: number;
  /** The words in the manual's search field. */
  readonly query?: string;
  /** Whether the reader has kept the work of this link as their own. */
  readonly isTaken?: boolean;
}

export function readVisit(): Visit {
  return window.history.state ?? {};
}

export function noteInVisit(change: Visit): void {
  window.history.replaceState({ ...readVisit(), ...change }, "");
}
