/** The snapshot format of the key-value store: JSON, with the values and the long answers on separate lines. */
import type { AnsweredKey } from "./answered-keys.ts";
import { type KeptAnswer, keepValue, LongValue } from "./kept-answers.ts";
import type { Remembered } from "./remembered-answers.ts";
import type { Sessions } from "./sessions.ts";
import type { Pair } from "./values.ts";

type ListedSessions = ReturnType<Sessions<Remembered<KeptAnswer>>["list"]>;

/** What a snapshot of the store holds. */
type StoreState = {
  /** The answers by idempotency key; absent if no command had one. */
  readonly answered?: readonly AnsweredKey<KeptAnswer>[];
} & (
  | {
      readonly version: typeof STATE_VERSION;
      readonly values: readonly Pair[];
      readonly sessions: ListedSessions;
    }
  /** The old format, without secrets in sessions and without a version. */
  | {
      readonly version?: undefined;
      readonly values: readonly Pair[];
      readonly sessions: readonly WithoutSecret<ListedSessions[number]>[];
    }
);

type WithoutSecret<Session> = Session extends readonly [infer Number, unknown, ...infer Rest]
  ? readonly [Number, ...Rest]
  : never;

const STATE_VERSION = 2;

/** The approximate limit of the keys and values in one line. */
const LINE_CHARACTERS = 128 * 1024;

/** Writes a StoreState as JSON. Each piece is made only when it is requested. */
export function* writeStore(
  pairs: Iterable<Pair>,
  sessions: ListedSessions,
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
  yield* writeAnswers('\n],"sessions":', sessions);
  for (const [position, answer] of answered.entries()) {
    yield* writeAnswers(position === 0 ? ',"answered":[' : ",", answer);
  }
  yield answered.length > 0 ? "]}" : "}";
}

/** Writes the JSON of remembered answers after `before`. Each long value gets a line of its own. */
function* writeAnswers(before: string, answers: unknown): Generator<string> {
  const long: LongValue[] = [];
  const json = JSON.stringify(answers, (_, value) =>
    value instanceof LongValue ? long.push(value) > 0 : value,
  );
  // No text has this, because its quotes are escaped.
  const [first, ...rest] = json.split('"value":true');
  yield before + first;
  for (const [position, after] of rest.entries()) {
    yield `"value":\n${long[position]?.json}\n${after}`;
  }
}

/** Reads a snapshot in parts that may end anywhere. The whole may be too long for one string. */
export class StoreReader {
  readonly values = new Map<string, string>();
  /** The incomplete last line. */
  #line = "";
  /** The text without the lines of values. Older texts have one line, and everything is here. */
  #rest = "";
  /** The long answers. `#rest` has their positions in their place. */
  readonly #long: (string | LongValue)[] = [];

  add(text: string): void {
    let begin = 0;
    for (let end = text.indexOf("\n"); end >= 0; end = text.indexOf("\n", begin)) {
      this.#readLine(this.#line + text.slice(begin, end));
      this.#line = "";
      begin = end + 1;
    }
    this.#line += text.slice(begin);
  }

  /** Called after the last part. Throws if the text is not a snapshot. */
  end(): Required<Pick<StoreState, "answered">> & { readonly sessions: ListedSessions } {
    const state: StoreState = JSON.parse(this.#rest + this.#line, (name, value) => {
      if (name !== "value" || value === null) return value;
      return typeof value === "number" ? this.#long[value] : keepValue(value);
    });
    const sessions = sessionsOf(state);
    this.#addValues(state.values);
    return { sessions, answered: state.answered ?? [] };
  }

  /** `writeStore` begins each line of values with `[` or `,[`, and a long answer with `"`. */
  #readLine(line: string): void {
    if (line.startsWith("[")) this.#addValues(JSON.parse(`[${line}]`));
    else if (line.startsWith(",[")) this.#addValues(JSON.parse(`[${line.slice(1)}]`));
    else if (line.startsWith('"')) this.#rest += this.#long.push(keepValue(JSON.parse(line))) - 1;
    else this.#rest += line;
  }

  #addValues(pairs: readonly Pair[]): void {
    for (const [key, value] of pairs) this.values.set(key, value);
  }
}

function sessionsOf(state: StoreState): ListedSessions {
  switch (state.version) {
    case undefined:
      return state.sessions.map(([number, ...remembered]) => [number, null, ...remembered]);
    case STATE_VERSION:
      return state.sessions;
    default:
      return unknownVersion(state);
  }
}

function unknownVersion({ version }: { readonly version: unknown }): never {
  throw new Error(
    `the snapshot has version ${version} of the store's state, but this release reads only versions up to ${STATE_VERSION}`,
  );
}
