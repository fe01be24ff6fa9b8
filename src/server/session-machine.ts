import type { Command, Index } from "../core/index.ts";
import { checkedAnswer, checkMachine, TEXTS } from "./machine/checks.ts";
import { FirstAnswers } from "./machine/first-answers.ts";
import { readSnapshot } from "./machine/read-snapshot.ts";
import { watchRestored, watchRestoredParts } from "./machine/shown-states.ts";
import { MARKS } from "./machine/snapshot-marks.ts";
import { mapSnapshot } from "./machine/stable-cursor.ts";
import { findInnermost, noteWrapped } from "./machine/used-machines.ts";
import {
  decodeSessionCommand,
  PROBE,
  type SessionAnswer,
  type SessionCommand,
} from "./session-commands.ts";
import { checkSettings, POSITIVE_INTEGER, type SettingsOf } from "./settings/settings.ts";
import { type AnsweredKey, AnsweredKeys } from "./state-machine/answered-keys.ts";
import { DEFAULT_MAX_SESSIONS, type StoreOptions } from "./state-machine/index.ts";
import {
  AnswerLimit,
  type Answers,
  answersOfSessions,
  FORGOTTEN,
} from "./state-machine/remembered-answers.ts";
import { readLimit, type Session, Sessions } from "./state-machine/sessions.ts";
import type {
  AnyStateMachine,
  CommandContext,
  CursorStateMachine,
  SessionLimits,
} from "./state-machine.ts";
import { mapResult } from "./thenable.ts";

interface Answered {
  answer: string;
}

type Remembered = Answered | typeof FORGOTTEN;

interface SessionState {
  readonly sessions: ReturnType<Sessions<Remembered>["list"]>;
  readonly answered: readonly AnsweredKey<Remembered>[];
}

const SETTINGS: SettingsOf<StoreOptions> = { maxSessions: POSITIVE_INTEGER };

/** The most characters of its command that a remembered answer may keep in memory besides its own. */
const MAX_UNCOUNTED_CHARACTERS = 256;

/** A snapshot is this prefix, the sessions as JSON, a line break, and the user's snapshot. */
const PREFIX = "§sessions ";

/** The prefix, and the beginning of that JSON. */
const MARK = MARKS.SessionMachine;

/**
 * Makes each command of a SessionClient run once on your state machine, however often it was sent (§8):
 * `startServer({ machine: new SessionMachine(mine), ... })`. Other commands run as before. In `apply`,
 * `isAwaited` is true on all servers, because each of them remembers the answer.
 */
export class SessionMachine implements AnyStateMachine {
  readonly #machine: AnyStateMachine | CursorStateMachine;
  readonly #sessions: Sessions<Remembered>;
  /** A long answer must not push out a key, or that command could run again. */
  readonly #answered = new AnsweredKeys<Remembered>(() => 0);
  readonly #limits: Readonly<Record<"keyed" | "numbered", AnswerLimit<Answered>>>;
  readonly #firstAnswers: FirstAnswers | null;
  readonly snapshotIsCopy: boolean;
  readonly snapshotWrappers: readonly ("SessionMachine" | "BytesMachine")[];
  readonly sessionLimits: SessionLimits;
  readonly timestamps: boolean;
  readonly restoreParts?: (parts: AsyncIterable<string>) => Promise<void>;

  /**
   * @throws SettingError for an invalid option, or a state machine that `startServer` would reject
   */
  constructor(machine: AnyStateMachine | CursorStateMachine, options: StoreOptions = {}) {
    checkSettings(SETTINGS, options);
    checkMachine(machine, "in the SessionMachine");
    this.#machine = machine;
    noteWrapped(
      this,
      machine,
      TEXTS,
      () => this.#sessions.list().length + this.#answered.list().length > 0,
    );
    const maxSessions = options.maxSessions ?? DEFAULT_MAX_SESSIONS;
    this.#sessions = new Sessions(maxSessions);
    this.sessionLimits = { ...machine.sessionLimits, SessionMachine: maxSessions };
    this.#limits = {
      keyed: new AnswerLimit(answersOfKeys(this.#answered), sizeOf),
      numbered: new AnswerLimit(answersOfSessions(this.#sessions), sizeOf),
    };
    const innermost = findInnermost(machine);
    const listRemembered = () => [
      ...answersOfKeys(this.#answered).list(),
      ...answersOfSessions<Answered>(this.#sessions).list(),
    ];
    this.#firstAnswers =
      innermost.isReusable === true ? new FirstAnswers(innermost, listRemembered) : null;
    this.snapshotIsCopy = machine.snapshotIsCopy === true;
    this.snapshotWrappers = ["SessionMachine", ...(machine.snapshotWrappers ?? [])];
    this.timestamps = machine.timestamps === true;
    if (!machine.restoreParts) return;
    this.restoreParts = async (parts) =>
      machine.restoreParts?.(watchRestoredParts(machine, this.#restoreSessionsFrom(parts)));
  }

  apply(
    text: Command,
    index: Index,
    isAwaited: boolean,
    context: CommandContext,
  ): string | Promise<string> {
    const command = decodeSessionCommand(text);
    if (command === null) return this.#machine.apply(text, index, isAwaited, context);
    if (command.type === "register") {
      this.#sessions.open(index, command.secret, readLimit(command));
      return answerText({ status: "registered", session: index });
    }
    // `#find` stores this very object if the command is new. `remember` fills it in later, because
    // `apply` may be async.
    const fresh = { answer: "" };
    const known = this.#find(command, fresh);
    if (typeof known === "string") return answerText({ status: known });
    const reply = () => answerText({ status: "done", answer: known.answer });
    if (known !== fresh) return reply();
    // The session keeps the answer for a retry, which may come to any server.
    const isAnswerNeeded = true;
    const answer = this.#machine.apply(command.command, index, isAnswerNeeded, context);
    const remember = (result: string): string => {
      const answer = apartFrom(command.command, checkedAnswer(result, TEXTS));
      // An object of the user's around this one may pass no context.
      fresh.answer =
        this.#firstAnswers?.choose(fresh, { index, time: context?.time, answer }) ?? answer;
      // A client may send any type. All but one count as numbered.
      this.#limits[command.type === "keyed" ? "keyed" : "numbered"].noteAdded(fresh);
      return reply();
    };
    return mapResult(answer, remember);
  }

  query(query: string): string {
    return query === PROBE.query ? PROBE.answer : this.#machine.query(query);
  }

  snapshot(): Iterable<string> | Promise<Iterable<string>> {
    const state: SessionState = {
      sessions: this.#sessions.list(),
      answered: this.#answered.list(),
    };
    const head = `${PREFIX}${JSON.stringify(state)}\n`;
    return mapSnapshot(readSnapshot(this.#machine, TEXTS), (pieces) => withHead(head, pieces));
  }

  restore(snapshot: string): unknown {
    return this.#machine.restore(watchRestored(this.#machine, this.#restoreSessions(snapshot)));
  }

  /** Restores the sessions from the start of a snapshot, and returns the rest. */
  #restoreSessions(snapshot: string): string {
    const isMarked = snapshot.startsWith(MARK);
    // A snapshot from before the state machine had sessions has no mark, and is returned whole.
    const end = isMarked ? snapshot.indexOf("\n") : -1;
    const { sessions, answered }: SessionState = isMarked
      ? JSON.parse(snapshot.slice(PREFIX.length, end))
      : { sessions: [], answered: [] };
    this.#sessions.restore(sessions);
    this.#answered.restore(answered);
    for (const limit of Object.values(this.#limits)) limit.noteRestored();
    return snapshot.slice(end + 1);
  }

  /** Restores the sessions from the first parts of a snapshot, and yields the rest. */
  async *#restoreSessionsFrom(parts: AsyncIterable<string>): AsyncGenerator<string> {
    // The text so far, until the line of the sessions is complete; null after that.
    let head: string | null = "";
    for await (const part of parts) {
      if (head === null) {
        yield part;
        continue;
      }
      head += part;
      // A part may end inside the mark.
      const mayBeMarked = head.startsWith(MARK) || MARK.startsWith(head);
      if (mayBeMarked && !part.includes("\n")) continue;
      yield this.#restoreSessions(head);
      head = null;
    }
    if (head !== null) yield this.#restoreSessions(head);
  }

  /** The stored answer of a command, `fresh` if the command is new, or why it must not run. */
  #find(command: Exclude<SessionCommand, { type: "register" }>, fresh: Remembered) {
    if (command.type === "keyed") {
      return this.#answered.runOnce(command.key, command.command, () => fresh) ?? "otherCommand";
    }
    const { session: number, secret, sequence, lowestUnanswered = sequence } = command;
    const session: Session<Remembered> | null = this.#sessions.use(number, secret);
    return session?.runOnce(sequence, lowestUnanswered, () => fresh) ?? "noSession";
  }
}

function answersOfKeys(keys: AnsweredKeys<Remembered>): Answers<Answered> {
  return {
    list: () => keys.list().map(([, , answer]) => answer),
    forget: (dropped) =>
      keys.restore(
        keys
          .list()
          .map(([key, digest, answer]) => [key, digest, dropped.has(answer) ? FORGOTTEN : answer]),
      ),
  };
}

/**
 * A part of a text, as from `slice` or `split`, keeps the whole text in memory. So a short answer
 * to a long command is copied: the limit counts only the answer's own characters.
 */
function apartFrom(command: string, answer: string): string {
  const mayKeepMore = command.length > answer.length + MAX_UNCOUNTED_CHARACTERS;
  return mayKeepMore ? JSON.parse(JSON.stringify(answer)) : answer;
}

function sizeOf({ answer }: Answered): number {
  // A stored snapshot may have an answer of another type.
  return answer?.length ?? 0;
}

function answerText(answer: SessionAnswer): string {
  return JSON.stringify(answer);
}

function* withHead(head: string, pieces: Iterable<string>): Generator<string> {
  yield head;
  yield* pieces;
}
