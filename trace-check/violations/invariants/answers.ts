/**
 * Checks that the answers to clients fit one order: AcknowledgedIsCommitted. It gives reads to
 * `Reads`, and commands to `Rejections`.
 */

import type { Answered, Asked, Call, HandlerHeader } from "../../read/handlers/call.ts";
import { flatNameOf, isEmptyEntry } from "../../read/handlers/entries.ts";
import { commandAsValue } from "../../read/handlers/read-entry.ts";
import { RelayedRejections } from "../../read/handlers/relayed-rejections.ts";
import type { Undecided } from "../../read/handlers/undecided.ts";
import { type Answer, AnsweredBefore, answerText } from "./answered-before.ts";
import type { Committed } from "./committed.ts";
import { Copies } from "./copies.ts";
import { PendingViolations } from "./pending-violations.ts";
import { Reads } from "./reads.ts";
import { Recent } from "./recent.ts";
import { type Command, Rejections } from "./rejections.ts";
import type { StateMachine } from "./state-machine.ts";
import { lineText, type Origin, originOf, Violation, valueText } from "./violation.ts";

/** All attempts with one id, or with one command that has a serial number. */
interface AskedRequest {
  /** Null for a read. */
  readonly command: Command | null;
  readonly line: Origin;
  /** The highest answer before it began. Null if no answer is known to be earlier. */
  before: Answer | null;
  /**
   * The highest answer before its last retry. Undefined if it has no retry. Null if it has one, and
   * no answer is known to be earlier. A retry may really be a new request with an old id.
   */
  beforeRetry: Answer | null | undefined;
  /** Whether its command names its client and a serial number. */
  readonly hasSerial: boolean;
  /**
   * Whether a server that is not logged as leader got it. The network may repeat what that
   * forwards.
   */
  mayBeForwarded: boolean;
  /** An earlier attempt may have been acknowledged up to this index, and be forgotten. */
  readonly forgottenUpTo: number;
  /** How many times it was asked. */
  timesRequested: number;
  /** How many of those attempts are not rejected. */
  attempts: number;
  /** Null for a read, and in one file. */
  readonly relayed: RelayedRejections | null;
  /** The indexes at which it was acknowledged. */
  readonly indexes: number[];
  isAnswered: boolean;
}

/** A further answer at an index whose entry is not logged as committed. */
interface AwaitingAnswer {
  readonly request: AskedRequest;
  readonly violation: Violation;
  repeat(): void;
}

/** Makes the violation for one acknowledgement. */
type Accuse = (facts: string, expectedIndex?: number) => Violation;

const HOW_TO_LOG_RETRIES = "If it is the retry of an earlier request, log it with that one's id.";

export class Answers {
  hasRequests = false;
  hasRejectedCommand = false;
  /** The acknowledgement with the highest index. */
  lastWrite: Answer | null = null;
  /** By command: it was rejected and it ran. */
  readonly #ranAfterRejection: PendingViolations;
  /** By id: its answer is behind one that was given before its known attempts. */
  readonly #behind: PendingViolations;
  /** By id: it is acknowledged at more indexes than it has known attempts. */
  readonly #doubled: PendingViolations;
  /** By index: answers that are right only if a later line logs the entry as a batch. */
  readonly #awaitingBatch = new Map<number, AwaitingAnswer[]>();
  readonly #onPending: (violation: Violation) => void;
  readonly #undecided: Undecided;
  /** Whether the line numbers are the order of time. */
  #hasTime = true;
  /** Whether all lines so far also came in that order. */
  #isInTimeOrder = true;
  #lastLine = 0;
  readonly #committed: Committed;
  readonly #order: AnsweredBefore;
  readonly #reads: Reads;
  readonly #copies: Copies;
  readonly #rejections: Rejections;
  readonly #requests = new Recent<string, AskedRequest>(({ command }) => {
    this.#forgottenUpTo = Math.max(this.#forgottenUpTo, command?.index ?? 0);
  });
  /** By command, the requests that have a serial number. */
  readonly #numbered = new Recent<string, AskedRequest>(({ command }) => {
    this.#forgottenUpTo = Math.max(this.#forgottenUpTo, command?.index ?? 0);
  });
  /** By the name of a flat entry, the command that has its fields. */
  readonly #flat = new Recent<string, string>();
  /** The highest index of a command whose request was dropped from memory. */
  #forgottenUpTo = 0;

  constructor(
    { servers }: HandlerHeader,
    committed: Committed,
    undecided: Undecided,
    onPending: (violation: Violation) => void,
  ) {
    this.#committed = committed;
    this.#undecided = undecided;
    this.#onPending = onPending;
    this.#order = new AnsweredBefore(servers);
    this.#reads = new Reads(committed, undecided);
    this.#copies = new Copies(committed, undecided);
    const onViolation = (violation: Violation) => {
      // In the order of time, no later line can show an earlier attempt.
      if (this.#hasTime) throw violation;
      onPending(violation);
    };
    this.#ranAfterRejection = new PendingViolations(undecided, onViolation);
    this.#behind = new PendingViolations(undecided, onViolation);
    this.#doubled = new PendingViolations(undecided, onViolation);
    this.#rejections = new Rejections(committed, this.#ranAfterRejection);
  }

  /** How many requests, commands and indexes it remembers. */
  get size(): number {
    return this.#requests.size + this.#numbered.size + this.#rejections.size + this.#reads.size;
  }

  /** The violations that no line has cleared so far. */
  get pendingViolations(): Violation[] {
    const awaiting = [...this.#awaitingBatch].flatMap(([index, answers]) => {
      const further = [...new Set(answers.map(({ request }) => request))];
      const commands = [
        this.#committed.at(index).command,
        ...further.map((it) => it.command?.json),
      ];
      return this.#committed.offered.explains(index, commands)
        ? []
        : answers.map((it) => it.violation);
    });
    const others = [this.#ranAfterRejection, this.#behind, this.#doubled].flatMap(
      (it) => it.violations,
    );
    return [...others, ...awaiting];
  }

  /** Lets the checks count what stays undecided. Call it after the last line. */
  end(): void {
    this.#reads.end();
    this.#copies.end();
  }

  /**
   * Records the requests of a line. Call it before the line's entries are processed: one call may
   * accept a command and commit it.
   */
  takeRequests(call: Call, hasTime: boolean): void {
    if (call.isInitial) return;
    this.#hasTime = hasTime;
    // A line that is checked after a later one had to wait. From then on, messages are followed
    // too.
    this.#isInTimeOrder &&= hasTime && call.line > this.#lastLine;
    this.#lastLine = call.line;
    this.#order.receive(call, this.#isInTimeOrder);
    if (call.asked === undefined) return;
    this.hasRequests ||= call.asked.length > 0;
    // A trace without requests does not pay for this hook. `Copies.ask` counts the earlier entries.
    this.#committed.onCommand ??= this.#onCommandLogged.bind(this);
    for (const asked of call.asked) this.#ask(asked, call);
  }

  /**
   * Checks the answers of a line.
   *
   * @param machine that of the line's server; null for a witness
   * @throws Violation
   */
  takeAnswers(call: Call, machine: StateMachine | null): void {
    this.#reads.takeLine(call, machine);
    if (call.answered !== undefined)
      for (const each of call.answered) this.#answer(each, call, machine);
    this.#order.send(call);
  }

  /**
   * Records one attempt. It is a retry if its id, or its command with a serial number, is known.
   */
  #ask(asked: Asked, call: Call): void {
    const { id, command: json } = asked;
    const before = this.#order.highest(call, this.#hasTime);
    // A command with a serial number is the same request under any id. Null for any other request.
    const numbered = asked.serial === undefined ? null : json;
    const known = numbered === null ? this.#requests.get(id) : this.#numbered.get(numbered);
    // A known id with another command is a new request. A read has null on both sides.
    const isRetry = known !== undefined && (known.command?.json ?? null) === json;
    const request = isRetry ? known : this.#newRequest(asked, before, call);
    if (isRetry) request.beforeRetry = before;
    else if (known !== undefined && !this.#hasTime) this.#undecided.add(id);
    this.#countAttempt(request, id, before, call);
    // `close` stores an item among those that may be forgotten. `open` keeps it until it is closed.
    if (numbered !== null) this.#numbered.close(numbered, request);
    if (!request.isAnswered || numbered !== null) this.#requests.open(id, request);
    if (request.command === null) return;
    this.#askCommand(request.command, asked, call);
  }

  /**
   * Counts an attempt. A further attempt may clear a violation.
   *
   * @param before the highest answer before this attempt
   */
  #countAttempt(request: AskedRequest, id: string, before: Answer | null, call: Call): void {
    // In several files, the attempt that is read first need not be the first one.
    if ((before?.index ?? 0) < (request.before?.index ?? 0)) {
      request.before = before;
      this.#behind.clear(id);
    }
    request.timesRequested++;
    request.attempts++;
    request.relayed?.ask(call.server);
    request.mayBeForwarded ||= call.state.role !== "Leader";
    if (request.timesRequested >= request.indexes.length || request.mayBeForwarded)
      this.#doubled.clear(id);
  }

  /** Reports an attempt to the checks of commands. */
  #askCommand(command: Command, asked: Asked, call: Call): void {
    const { json } = command;
    const { flatName } = asked;
    if (flatName !== undefined) this.#flat.close(flatName, json);
    this.#copies.ask(json, asked, call);
    this.#rejections.ask(command);
  }

  /** A request without any attempt yet. @param before the highest answer before it */
  #newRequest(asked: Asked, before: Answer | null, call: Call): AskedRequest {
    const command = asked.command === null ? null : this.#rejections.commandOf(asked.command);
    const hasSerial = command !== null && asked.serial !== undefined;
    const forgottenUpTo = this.#forgottenUpTo;
    const line = originOf(call);
    return {
      command,
      hasSerial,
      mayBeForwarded: false,
      line,
      before,
      beforeRetry: undefined,
      forgottenUpTo,
      timesRequested: 0,
      attempts: 0,
      relayed: command === null || this.#hasTime ? null : new RelayedRejections(),
      indexes: [],
      isAnswered: false,
    };
  }

  /**
   * Checks one answer. An answer to an unknown request only counts as earlier than later requests.
   *
   * @throws Violation
   */
  #answer({ id, index }: Answered, call: Call, machine: StateMachine | null): void {
    const request = this.#requests.get(id);
    // Null for a read, and also for an unknown request. `isRead` distinguishes these.
    const command = request?.command ?? null;
    // An answer without an index is a rejection.
    if (index === null) {
      if (request !== undefined) this.#reject(request, id, call);
      return;
    }
    const { file, line, server } = call;
    const isRead = request === undefined ? null : command === null;
    const answer = { file, line, server, id, index, isRead };
    if (request !== undefined) {
      if (command === null) this.#serve(request, answer, call, machine);
      else this.#acknowledgeOrAwait(request, command, answer, call);
      this.#requireNotBothAnswers(request, id, call);
      request.isAnswered = true;
      this.#requests.close(id, request);
    }
    this.#order.add(answer);
  }

  /**
   * One attempt of a request is rejected.
   *
   * @throws Violation if that was the last, and the command has run
   */
  #reject(request: AskedRequest, id: string, call: Call): void {
    if (request.relayed?.takeAndMayRepeat(call.server)) {
      this.#undecided.add(id);
      return;
    }
    // No attempt is left to reject.
    if (request.attempts === 0) return;
    if (--request.attempts === 0 || request.isAnswered) this.#requests.close(id, request);
    const { command } = request;
    if (command !== null) {
      this.hasRejectedCommand = true;
      this.#copies.reject(command.json);
      this.#rejections.reject(command, id, call);
    }
    this.#requireNotBothAnswers(request, id, call);
  }

  /**
   * A served read must be fresh, and its state machine must have applied its index.
   *
   * @throws Violation
   */
  #serve(request: AskedRequest, answer: Answer, call: Call, machine: StateMachine | null) {
    const { before, beforeRetry, line } = request;
    const { id } = answer;
    if (before !== null && before.index > answer.index) {
      this.#reads.requireFresh(answer, before, line, call, (violation) =>
        this.#behind.report(id, id, violation),
      );
    }
    // As a retry the read is fresh enough. As a new request with an old id it may be stale.
    if (beforeRetry && this.#reads.mayBeBehind(answer, beforeRetry)) this.#undecided.add(id);
    this.#reads.requireApplied(answer, machine, call);
  }

  /**
   * Checks an acknowledgement. A line that leaves out the log or the commit index may answer a
   * batch that is not logged yet. Its violation then waits, and is checked again when a line logs
   * the entry.
   */
  #acknowledgeOrAwait(request: AskedRequest, command: Command, answer: Answer, call: Call): void {
    const { index } = answer;
    const isUnlogged = call.state.log === undefined || (call.state.commitIndex ?? 0) < index;
    const mayBeBatch = isUnlogged && this.#committed.isOnlyAnswered(index);
    const known = request.indexes.length;
    try {
      this.#acknowledge(request, command, answer, call);
    } catch (violation) {
      if (!mayBeBatch || !(violation instanceof Violation)) throw violation;
      if (violation.property !== "AcknowledgedIsCommitted") throw violation;
      // Take the index back. Otherwise `repeat` would treat it as checked already.
      request.indexes.length = known;
      const all = this.#awaitingBatch.getOrInsertComputed(index, () => []);
      all.push({
        request,
        violation,
        repeat: () => this.#acknowledge(request, command, answer, call),
      });
      this.#onPending(violation);
    }
  }

  /**
   * Checks AcknowledgedIsCommitted: the command is at its index, and that entry is this request's.
   *
   * @throws Violation
   */
  #acknowledge(request: AskedRequest, command: Command, answer: Answer, call: Call): void {
    const { id, index } = answer;
    const violation: Accuse = (facts, expectedIndex) => {
      const claim = `${call.server} tells the client of ${id} that ${valueText(command.json)} is committed at index ${index}.`;
      return new Violation("AcknowledgedIsCommitted", call, `${claim} ${facts}`, [
        expectedIndex ?? null,
        index,
      ]);
    };
    if (index < 1) throw violation("The first entry of a log has index 1.");
    this.#rejections.acknowledge(command, index, call);
    // This throws if another command is known at the index. The rest checks whose entry it is.
    this.#committed.recordCommand(index, commandAsValue(command.json), "answer", call);
    this.#reads.onAcknowledged(index);
    if (index > (this.lastWrite?.index ?? 0)) this.lastWrite = answer;
    // A repeated answer must end here, because `takeCopy` counts each call.
    if (request.indexes.includes(index)) {
      // A new request with an old id would need an entry of its own. A serial number shows a retry.
      const hasRetry = request.beforeRetry !== undefined;
      if (hasRetry && !request.hasSerial) this.#undecided.add(id);
      return;
    }
    request.indexes.push(index);
    this.#requireEnoughAttempts(request, id, violation);
    const hasCopy = this.#committed.takeCopy(index, command.json);
    const { before, line, forgottenUpTo } = request;
    if (hasCopy && (before === null || index > before.index)) return;
    // The entry is another request's, or is older than this one. A forgotten attempt may explain
    // that.
    if (index <= forgottenUpTo) this.#undecided.add(id);
    else if (!hasCopy) {
      const taken = "Each copy of that command in the entry has answered another request.";
      throw violation(`${taken} ${HOW_TO_LOG_RETRIES}`);
    } else if (before !== null) {
      const began = `The request began after that, on ${lineText(line, call)}, so its index must be higher.`;
      const facts = `${answerText(before, call)} ${began} ${HOW_TO_LOG_RETRIES}`;
      // In separate files, an attempt that is read later may have begun earlier, and clears this.
      this.#behind.report(id, id, violation(facts, before.index + 1));
    }
  }

  /** Each attempt makes at most one entry, unless a network has repeated a forwarded one. */
  #requireEnoughAttempts(request: AskedRequest, id: string, violation: Accuse): void {
    const { indexes, timesRequested, hasSerial, forgottenUpTo } = request;
    // With a serial number, a state machine can drop the copies. `asks` lacks forgotten attempts.
    if (indexes.length <= timesRequested || hasSerial || Math.min(...indexes) <= forgottenUpTo)
      return;
    const facts = `It was also acknowledged at index ${indexes[0]}, so it is in more entries than it has attempts. Log each attempt of a client.`;
    if (request.mayBeForwarded) this.#undecided.add(id);
    else this.#doubled.report(id, id, violation(facts, indexes[0]));
  }

  /** A command must not be acknowledged if all its attempts were rejected. */
  #requireNotBothAnswers(
    { command, attempts, indexes }: AskedRequest,
    id: string,
    call: Call,
  ): void {
    if (command === null || attempts > 0 || indexes[0] === undefined) return;
    this.#rejections.reportBothAnswers(command, id, indexes[0], call);
  }

  /**
   * Gives the checks a committed command that is logged for the first time, and repeats the answers
   * that waited for it.
   *
   * @param answered the command that was counted here by its answer, if the entry proves to be a
   * batch
   */
  #onCommandLogged(index: number, call: Call, answered?: string): void {
    const entry = this.#committed.at(index);
    const flat = this.#flat.size === 0 ? undefined : this.#flat.get(flatNameOf(entry));
    if (answered !== undefined) this.#copies.retract(answered);
    this.#copies.commit(entry, flat);
    const isEmpty = isEmptyEntry(entry);
    if (isEmpty && this.#rejections.isAwaited(flat ?? entry.command ?? ""))
      this.#committed.markAsked(index);
    this.#reads.onCommandLogged(index, call);
    const awaiting = this.#awaitingBatch.get(index) ?? [];
    this.#awaitingBatch.delete(index);
    for (const { repeat } of awaiting) repeat();
    // A leader's own empty entry need not be a client's empty command.
    if (!isEmpty) this.#rejections.commit(entry, flat, index, call);
  }
}
