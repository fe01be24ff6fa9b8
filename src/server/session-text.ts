/** A snapshot of a SessionMachine: a prefix, the sessions as JSON, a line break, and the user's snapshot. */

import type { AnsweredKey } from "../store/answered-keys.ts";
import { JsonLists } from "../store/json-lists.ts";
import {
  FORGOTTEN,
  type KeptText,
  keepParsed,
  type Remembered,
  writeAnswers,
} from "../store/kept-answers.ts";
import { keepList } from "../store/packed-session.ts";
import type { ListedSession, Sessions } from "../store/sessions.ts";
import type { FirstAnswer } from "./machine/first-answers.ts";
import { MARKS } from "./machine/snapshot-marks.ts";

/** What a SessionMachine remembers of a command. Only `answer` is part of its snapshot. */
export interface Answered extends Partial<Omit<FirstAnswer, "answer">> {
  answer: KeptText;
}

type Key = AnsweredKey<Remembered<Answered>>;

const PREFIX = "§sessions ";

/** The prefix, and the beginning of the JSON. */
const MARK = MARKS.SessionMachine;

/** Short pieces are joined up to this length. */
const PIECE_CHARACTERS = 128 * 1024;

/** The line of the sessions, and then the user's pieces. Each piece is made only when it is requested. */
export function* writeSessions(
  sessions: Iterable<ListedSession<Answered>>,
  answered: readonly Key[],
  pieces: Iterable<string>,
): Generator<string> {
  let gathered = "";
  for (const piece of writeLine(sessions, answered)) {
    if (gathered.length >= PIECE_CHARACTERS) {
      yield gathered;
      gathered = "";
    }
    gathered += piece;
  }
  yield gathered;
  yield* pieces;
}

function* writeLine(sessions: Iterable<ListedSession<Answered>>, answered: readonly Key[]) {
  yield MARK;
  let separator = "";
  for (const [number, secret, lowestUnanswered, ...answers] of sessions) {
    const stored = answers.map(([sequence, answer]) => [sequence, pickStored(answer)]);
    yield* writeAnswers(separator, [number, secret, lowestUnanswered, ...stored], "");
    separator = ",";
  }
  yield '],"answered":[';
  for (const [position, [key, digest, answer]] of answered.entries()) {
    yield* writeAnswers(position === 0 ? "" : ",", [key, digest, pickStored(answer)], "");
  }
  yield "]}\n";
}

function pickStored(remembered: Remembered<Answered>): Remembered<Answered> {
  return remembered === FORGOTTEN ? remembered : { answer: remembered.answer };
}

/** Reads the line of the sessions from parts that may end anywhere. */
export class SessionsReader {
  readonly sessions: Sessions<Answered>;
  readonly answered: Key[] = [];
  /** The text so far, until it shows whether it has the mark; null once it has. */
  #beginning: string | null = "";
  readonly #lists = new JsonLists((name) =>
    name === "sessions"
      ? (session) => this.#addSession(session as ListedSession<Answered>)
      : (key) => this.#addKey(key as Key),
  );

  /** @param sessions an empty table, which gets those of the snapshot */
  constructor(sessions: Sessions<Answered>) {
    this.sessions = sessions;
  }

  /** Returns the beginning of the user's snapshot; null if the line of the sessions goes on. */
  add(part: string): string | null {
    if (this.#beginning === null) return this.#addToLine(part);
    const text = this.#beginning + part;
    this.#beginning = text.startsWith(MARK) ? null : text;
    if (this.#beginning === null) return this.#addToLine(text.slice(PREFIX.length));
    // A snapshot from before the state machine had sessions has no mark, and is returned whole.
    return MARK.startsWith(text) ? null : text;
  }

  /** Called if `add` has returned null for the last part. Returns the user's snapshot. */
  end(): string {
    if (this.#beginning === null) throw new SyntaxError("the line of the sessions has no end");
    return this.#beginning;
  }

  #addToLine(part: string): string | null {
    const end = part.indexOf("\n");
    this.#lists.add(end < 0 ? part : part.slice(0, end));
    if (end < 0) return null;
    this.#lists.end();
    return part.slice(end + 1);
  }

  #addSession([number, secret, ...remembered]: ListedSession<Answered>): void {
    this.sessions.add([number, secret, ...keepList(remembered)]);
  }

  #addKey([key, digest, answer]: Key): void {
    this.answered.push([key, digest, keepParsed(answer)]);
  }
}
