import type { Command, Index } from "../core/index.ts";
import { DEFAULT_MAX_SESSIONS, type StoreOptions } from "../store/index.ts";
import { FORGOTTEN, keepText, recallText } from "../store/kept-answers.ts";
import { KeyedAnswers } from "../store/keyed-answers.ts";
import { readLimit, Sessions } from "../store/sessions.ts";
import { computeAnswerBytes } from "./heap-shares.ts";
import { checkedAnswer, checkMachine, TEXTS } from "./machine/checks.ts";
import { type FirstAnswer, FirstAnswers } from "./machine/first-answers.ts";
import { findInnermost, noteWrapped } from "./machine/layers.ts";
import { readSnapshot } from "./machine/read-snapshot.ts";
import { watchRestored, watchRestoredParts } from "./machine/sightings.ts";
import { mapSnapshot } from "./machine/stable-cursor.ts";
import {
  decodeSessionCommand,
  PROBE,
  type SessionAnswer,
  type SessionCommand,
} from "./session-commands.ts";
import { type Answered, SessionsReader, writeSessions } from "./session-text.ts";
import { checkSettings, POSITIVE_INTEGER, type SettingsOf } from "./settings/settings.ts";
import type {
  AnyStateMachine,
  CommandContext,
  CursorStateMachine,
  SessionLimits,
} from "./state-machine.ts";
import { mapResult } from "./thenable.ts";

const SETTINGS: SettingsOf<StoreOptions> = { maxSessions: POSITIVE_INTEGER };

/** The most characters of its command that a remembered answer may keep in memory besides its own. */
const MAX_UNCOUNTED_CHARACTERS = 256;

/** With more characters of answers, the server reads a snapshot piece by piece. */
const MANY_CHARACTERS = 1024 * 1024;

/**
 * Makes each command of a SessionClient run once on your state machine, however often it was sent (§8):
 * `startServer({ machine: new SessionMachine(mine), ... })`. Other commands run as before. In `apply`,
 * `isAwaited` is true on all servers, because each of them remembers the answer.
 */
export class SessionMachine implements AnyStateMachine {
  readonly #machine: AnyStateMachine | CursorStateMachine;
  #sessions: Sessions<Answered>;
  readonly #answered = new KeyedAnswers<Answered>();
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
    const maxSessions = options.maxSessions ?? DEFAULT_MAX_SESSIONS;
    this.#sessions = new Sessions(maxSessions, computeAnswerBytes());
    this.sessionLimits = { ...machine.sessionLimits, SessionMachine: maxSessions };
    const own = SessionMachine.prototype;
    noteWrapped(this, {
      inner: machine,
      form: TEXTS,
      hasAnswers: () => this.#sessions.size + this.#answered.list().length > 0,
      // A subclass may change the text, or read the state later.
      givesCopy: () => this.snapshot === own.snapshot && this.#hasManyAnswers,
      findRestoreParts: () =>
        this.restore === own.restore ? (parts) => this.#restoreParts(parts) : undefined,
    });
    const innermost = findInnermost(machine);
    this.#firstAnswers =
      innermost.isReusable === true
        ? new FirstAnswers(innermost, () => this.#listFirstAnswers())
        : null;
    this.snapshotIsCopy = machine.snapshotIsCopy === true;
    this.snapshotWrappers = ["SessionMachine", ...(machine.snapshotWrappers ?? [])];
    this.timestamps = machine.timestamps === true;
    if (machine.restoreParts) this.restoreParts = (parts) => this.#restoreParts(parts);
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
    const found = this.#find(command);
    if (typeof found === "string") return answerText({ status: found });
    if (typeof found !== "function") return describeDone(found);
    // The session keeps the answer for a retry, which may come to any server.
    const isAnswerNeeded = true;
    const answer = this.#machine.apply(command.command, index, isAnswerNeeded, context);
    return mapResult(answer, (result) => {
      const text = checkedAnswer(result, TEXTS);
      const kept = keepText(text);
      const fresh = { answer: kept === text ? apartFrom(command.command, text) : kept };
      // An object of the user's around this one may pass no context.
      const first = this.#firstAnswers?.choose({ ...fresh, index, time: context?.time });
      found(first ?? fresh);
      return describeDone(first ?? { answer: text });
    });
  }

  query(query: string): string {
    return query === PROBE.query ? PROBE.answer : this.#machine.query(query);
  }

  snapshot(): Iterable<string> | Promise<Iterable<string>> {
    const [sessions, answered] = [this.#sessions.list(), this.#answered.list()];
    const mustCopy = this.#hasManyAnswers && !this.snapshotIsCopy;
    return mapSnapshot(readSnapshot(this.#machine, TEXTS), (pieces) =>
      writeSessions(sessions, answered, mustCopy ? [...pieces] : pieces),
    );
  }

  restore(snapshot: string): unknown {
    const reader = new SessionsReader(this.#sessions.makeEmpty());
    const own = reader.add(snapshot) ?? reader.end();
    this.#takeOver(reader);
    return this.#machine.restore(watchRestored(this.#machine, own));
  }

  get #hasManyAnswers(): boolean {
    return this.#sessions.characters + this.#answered.maxCharacters > MANY_CHARACTERS;
  }

  async #restoreParts(parts: AsyncIterable<string>): Promise<void> {
    const machine = this.#machine;
    const own = this.#restoreSessionsFrom(parts);
    if (machine.restoreParts) await machine.restoreParts(watchRestoredParts(machine, own));
    else await machine.restore(watchRestored(machine, (await Array.fromAsync(own)).join("")));
  }

  /** Restores the sessions from the first parts of a snapshot, and yields the rest. */
  async *#restoreSessionsFrom(parts: AsyncIterable<string>): AsyncGenerator<string> {
    let reader: SessionsReader | null = new SessionsReader(this.#sessions.makeEmpty());
    for await (const part of parts) {
      const own: string | null = reader === null ? part : reader.add(part);
      if (own === null) continue;
      if (reader !== null) this.#takeOver(reader);
      reader = null;
      yield own;
    }
    if (reader === null) return;
    const own = reader.end();
    this.#takeOver(reader);
    yield own;
  }

  #takeOver({ sessions, answered }: SessionsReader): void {
    this.#sessions = sessions;
    this.#answered.restore(answered);
  }

  /** The stored answer of a command, or why it must not run. For a new one, what keeps its answer. */
  #find(command: Exclude<SessionCommand, { type: "register" }>) {
    // `apply` may be async, so this stands in for the answer until then.
    const pending: Answered = { answer: "" };
    if (command.type === "keyed") {
      const known = this.#answered.runOnce(command.key, command.command, () => pending);
      if (known !== pending) return known ?? "otherCommand";
      return (fresh: Answered) => this.#answered.limitAnswers(Object.assign(pending, fresh));
    }
    // A client may send any type. All but one count as numbered.
    const { session: number, secret, sequence, lowestUnanswered = sequence } = command;
    const session = this.#sessions.use(number, secret);
    if (session === null) return "noSession";
    const known = session.runOnce(sequence, lowestUnanswered, () => pending);
    if (known !== pending) return known;
    return (fresh: Answered) => {
      session.set(sequence, fresh);
      this.#sessions.limitAnswers();
    };
  }

  #listFirstAnswers(): readonly FirstAnswer[] {
    const numbered = this.#sessions.list().flatMap(([, , , ...all]) => all.map(([, kept]) => kept));
    const keyed = this.#answered.list().map(([, , kept]) => kept);
    return [...keyed, ...numbered].filter(
      (kept): kept is FirstAnswer => kept !== FORGOTTEN && kept.index !== undefined,
    );
  }
}

/**
 * A part of a text, as from `slice` or `split`, keeps the whole text in memory. So a short answer
 * to a long command is copied: the limit counts only the answer's own characters.
 */
function apartFrom(command: string, answer: string): string {
  const mayKeepMore = command.length > answer.length + MAX_UNCOUNTED_CHARACTERS;
  return mayKeepMore ? JSON.parse(JSON.stringify(answer)) : answer;
}

function describeDone({ answer }: Answered): string {
  return answerText({ status: "done", answer: recallText(answer) });
}

function answerText(answer: SessionAnswer): string {
  return JSON.stringify(answer);
}
