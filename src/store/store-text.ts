/** The snapshot format of the key-value store: JSON, with the values and the long answers on separate lines. */
import type { AnsweredKey } from "./answered-keys.ts";
import { type Frame, JsonLists } from "./json-lists.ts";
import { GAP_JSON, type KeptText, keepParsed, keepText, writeAnswers } from "./kept-answers.ts";
import { keepList, type SessionList } from "./packed-session.ts";
import type { ListedSession, Sessions } from "./sessions.ts";
import type { StoreAnswer } from "./store-answer.ts";
import type { Pair } from "./values.ts";

/** An answer as the store remembers it. */
export type KeptAnswer =
  StoreAnswer | { readonly status: "done" | "different"; readonly value: KeptText };

/** The first format has no version, and no secrets in its sessions. */
const STATE_VERSION = 2;

/** The approximate limit of the keys and values in one line. */
const LINE_CHARACTERS = 128 * 1024;

/**
 * Writes `{"version":2,"values":[…],"sessions":[…],"answered":[…]}`, without the last list if it is
 * empty. Each piece is made only when it is requested.
 */
export function* writeStore(
  pairs: Iterable<Pair>,
  sessions: Iterable<ListedSession<KeptAnswer>>,
  answered: readonly AnsweredKey<KeptAnswer>[],
): Generator<string> {
  yield `{"version":${STATE_VERSION},"values":[`;
  let line: Pair[] = [];
  let characters = 0;
  let separator = "\n";
  for (const pair of pairs) {
    line.push(pair);
    characters += pair[0].length + pair[1].length;
    if (characters < LINE_CHARACTERS) continue;
    // `slice` removes the brackets, so that all lines together form the one array `values`.
    yield separator + JSON.stringify(line).slice(1, -1);
    separator = "\n,";
    line = [];
    characters = 0;
  }
  if (line.length > 0) yield separator + JSON.stringify(line).slice(1, -1);
  yield '\n],"sessions":[';
  separator = "";
  for (const session of sessions) {
    yield* writeAnswers(separator, session, "\n");
    separator = ",";
  }
  for (const [position, answer] of answered.entries()) {
    yield* writeAnswers(position === 0 ? '],"answered":[' : ",", answer, "\n");
  }
  yield "]}";
}

/** `writeStore` begins each line of values with `[` or `,[`, and a long answer with `"`. */
const OWN_LINE = /^(\[|,\[|,?$|")/;

/** Reads a snapshot in parts that may end anywhere. The whole may be too long for one string. */
export class StoreReader {
  readonly values = new Map<string, string>();
  readonly answered: AnsweredKey<KeptAnswer>[] = [];
  readonly sessions: Sessions<KeptAnswer>;
  /** The incomplete last line; null if it has gone to `#rest` as far as it has come. */
  #line: string | null = "";
  /** Gets all but the lines of values. Older texts have one line, and everything goes here. */
  readonly #rest = new JsonLists((name, frame) => this.#beginList(name, frame));
  /** The long answers whose gaps `#rest` has not given yet. */
  readonly #long: KeptText[] = [];

  /** @param sessions an empty table, which gets those of the snapshot */
  constructor(sessions: Sessions<KeptAnswer>) {
    this.sessions = sessions;
  }

  add(text: string): void {
    let begin = 0;
    for (let end = text.indexOf("\n"); end >= 0; end = text.indexOf("\n", begin)) {
      this.#addToLine(text.slice(begin, end));
      this.#endLine();
      begin = end + 1;
    }
    this.#addToLine(text.slice(begin));
  }

  /** Called after the last part. Throws if the text is not a snapshot. */
  end(): void {
    this.#rest.add(this.#line ?? "");
    const frame = this.#rest.end();
    assertVersion(frame);
    if (!Array.isArray(frame.values) || !Array.isArray(frame.sessions))
      throw new Error("the text is not a snapshot of the store: it lacks values or sessions");
  }

  #addToLine(text: string): void {
    if (this.#line === null) {
      this.#rest.add(text);
      return;
    }
    const isDecided = this.#line.length > 1;
    this.#line += text;
    if (isDecided || OWN_LINE.test(this.#line)) return;
    this.#rest.add(this.#line);
    this.#line = null;
  }

  #endLine(): void {
    const line = this.#line ?? "";
    this.#line = "";
    if (line.startsWith('"')) {
      this.#long.push(keepText(JSON.parse(line)));
      this.#rest.add(GAP_JSON);
    } else if (line.length > 1) {
      const pairs: readonly Pair[] = JSON.parse(`[${line.startsWith(",") ? line.slice(1) : line}]`);
      for (const [key, value] of pairs) this.values.set(key, value);
    } else this.#rest.add(line);
  }

  #beginList(name: string, frame: Frame): (element: unknown) => void {
    assertVersion(frame);
    if (name === "values") return (pair) => this.values.set(...(pair as Pair));
    if (name === "sessions") return (session) => this.#addSession(session as readonly unknown[]);
    if (name === "answered") return (key) => this.#addAnswered(key as AnsweredKey<KeptAnswer>);
    return () => {};
  }

  #addSession([number, ...rest]: readonly unknown[]): void {
    const [secret, ...list] = typeof rest[0] === "number" ? [null, ...rest] : rest;
    const kept = keepList(list as unknown as SessionList<KeptAnswer>, () => this.#long.shift());
    this.sessions.add([number as number, secret as string | null, ...kept]);
  }

  #addAnswered([key, digest, answer]: AnsweredKey<KeptAnswer>): void {
    this.answered.push([key, digest, keepParsed(answer, () => this.#long.shift())]);
  }
}

function assertVersion({ version = STATE_VERSION }: Frame): void {
  if (version === STATE_VERSION) return;
  throw new Error(
    `the snapshot has version ${version} of the store's state, but this release reads only versions up to ${STATE_VERSION}`,
  );
}
