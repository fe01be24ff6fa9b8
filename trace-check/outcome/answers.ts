/**
 * Checks that the answers to clients fit one order: AcknowledgedIsCommitted, RefusedNeverRuns and
 * ReadsAreFresh.
 */
import type { Answered, AppliedValue, Asked, Call } from "../handlers/call.ts";
import { entryJson, hasNoContent, isInBatch, maySkip } from "../handlers/entries.ts";
import { readApplied } from "../handlers/read-entry.ts";
import { parseJson } from "../reading/json.ts";
import { type Answer, AnsweredBefore } from "./answered-before.ts";
import type { Committed } from "./committed.ts";
import { Recent } from "./recent.ts";
import { lineText, type Origin, originOf, Violation, valueText } from "./violation.ts";

/** One command. Requests with different ids may ask for the same one. */
interface Command {
  readonly json: string;
  /** How many times it was asked for and not refused. */
  attempts: number;
  refusal: (Origin & { readonly id: string }) | null;
  /** Where it was committed after it was asked for. */
  index: number | null;
  isAcknowledged: boolean;
}

/** All attempts with one id. */
interface Request {
  /** Null for a read. */
  readonly command: Command | null;
  readonly line: Origin;
  /** The highest answer before it began. */
  before: Answer | null;
  attempts: number;
  isAnswered: boolean;
}

/** A read whose index is lower than that of an answer given before the read began. */
interface LaggingRead {
  readonly answer: Answer;
  readonly before: Answer;
  readonly began: Origin;
}

/** At most this many entries that a read lacks are tracked until a line shows their commands. */
const MAX_MISSED = 100;

export class Answers {
  /** Whether a request was compared only with answers from which messages lead to it. */
  usedCausalOrder = false;
  /** Whether refusals were forgotten, to bound the memory. */
  forgotRefusals = false;
  /** By command: it was refused and it ran. A line of another file may still request it again. */
  readonly pendingViolations = new Map<string, Violation>();
  readonly #onPending: (violation: Violation) => void;
  #isInTimeOrder = true;
  readonly #committed: Committed;
  readonly #order = new AnsweredBefore();
  readonly #commands = new Recent<string, Command>(() => {
    this.forgotRefusals = true;
  });
  readonly #requests = new Recent<string, Request>(({ command }) => {
    this.#forgottenUpTo = Math.max(this.#forgottenUpTo, command?.index ?? 0);
  });
  /** By index, the request that was acknowledged there. */
  readonly #acknowledged = new Recent<number, Answer>();
  /** By index, a read that lacks an entry whose command no line has shown yet. */
  readonly #missed = new Recent<number, LaggingRead>();
  /** A request at this index or below may be the retry of one that is forgotten. */
  #forgottenUpTo = 0;

  constructor(committed: Committed, onPending: (violation: Violation) => void) {
    this.#committed = committed;
    this.#onPending = onPending;
  }

  /** How many requests, commands and indexes it remembers. */
  get size(): number {
    return this.#requests.size + this.#commands.size + this.#acknowledged.size + this.#missed.size;
  }

  /**
   * Call it before the line's entries are processed: one call may accept a command and commit it.
   */
  takeRequests(call: Call, isInTimeOrder: boolean): void {
    this.#isInTimeOrder = isInTimeOrder;
    this.#order.receive(call);
    if (call.asked === undefined) return;
    this.#committed.onCommand ??= this.#onCommandShown.bind(this);
    for (const asked of call.asked) this.#ask(asked, call);
  }

  /** @throws Violation */
  takeAnswers(call: Call): void {
    if (call.answered !== undefined) for (const each of call.answered) this.#answer(each, call);
    this.#order.send(call);
  }

  #ask({ id, command: json }: Asked, call: Call): void {
    const before = this.#order.highest(call, this.#isInTimeOrder);
    this.usedCausalOrder ||= !this.#isInTimeOrder;
    const known = this.#requests.get(id);
    const isRetry = known !== undefined && (known.command?.json ?? null) === json;
    const command = json === null ? null : this.#commandOf(json, isRetry ? known : undefined);
    const request = isRetry
      ? known
      : { command, line: originOf(call), before, attempts: 0, isAnswered: false };
    // In several files, the attempt that is read first need not be the first one.
    if ((before?.index ?? 0) < (request.before?.index ?? 0)) request.before = before;
    request.attempts++;
    if (!request.isAnswered) this.#requests.open(id, request);
    if (command === null) return;
    command.attempts++;
    command.refusal = null;
    this.pendingViolations.delete(command.json);
    if (!command.isAcknowledged) this.#commands.open(command.json, command);
  }

  #commandOf(json: string, retried: Request | undefined): Command {
    const known = retried?.command ?? this.#commands.get(json);
    return known ?? { json, attempts: 0, refusal: null, index: null, isAcknowledged: false };
  }

  /** Ignores an answer to an unknown request: the first judge handles that. */
  #answer({ id, index }: Answered, call: Call): void {
    const request = this.#requests.get(id);
    if (request === undefined) return;
    const { command } = request;
    if (index === null) {
      if (request.attempts === 0) return;
      if (--request.attempts === 0) this.#requests.close(id, request);
      if (command !== null) this.#refuse(command, id, call);
      return;
    }
    const answer = { ...originOf(call), id, index, isRead: command === null };
    if (command === null) this.#requireFresh(request, answer, call);
    else this.#acknowledge(request, command, answer, call);
    request.isAnswered = true;
    this.#requests.close(id, request);
    this.#order.add(answer);
  }

  #acknowledge(request: Request, command: Command, answer: Answer, call: Call): void {
    const { id, index } = answer;
    const claim = `${call.server} tells the client of ${id} that ${valueText(command.json)} is committed at index ${index}.`;
    const fail = (facts: string, expected: number | null) =>
      new Violation("AcknowledgedIsCommitted", call, `${claim} ${facts}`, [expected, index]);
    if (index < 1) throw fail("The first entry of a log has index 1.", null);
    command.index = index;
    command.isAcknowledged = true;
    this.#requireNotRefused(command, call);
    this.#commands.delete(command.json);
    this.#committed.recordCommand(index, asValue(command.json), true, call);
    const other = this.#acknowledged.get(index);
    const isShared = other !== undefined && other.id !== id;
    if (isShared && !isInBatch(this.#committed.at(index), command.json))
      throw fail(`${answerText(other, call)} One entry cannot hold both requests.`, null);
    this.#acknowledged.close(index, answer);
    const { before, line } = request;
    // It may be a retry whose first attempt is forgotten, or is in a line of another file.
    if (!this.#isInTimeOrder || index <= this.#forgottenUpTo) return;
    if (before === null || index > before.index) return;
    const began = `The request began after that, on ${lineText(line, call)}, so its index must be higher.`;
    throw fail(`${answerText(before, call)} ${began}`, before.index + 1);
  }

  /** A read may be behind by entries without a command: they change no state machine. */
  #requireFresh({ before, line }: Request, answer: Answer, call: Call): void {
    if (before === null || before.index <= answer.index) return;
    const read = { answer, before, began: line };
    for (let at = Math.min(before.index, this.#committed.lastCommand); at > answer.index; at--)
      this.#requireEmpty(at, read, call);
    for (let at = before.index; at > Math.max(answer.index, before.index - MAX_MISSED); at--)
      if (hasNoContent(this.#committed.at(at))) this.#missed.close(at, read);
  }

  #requireEmpty(index: number, { answer, before, began }: LaggingRead, call: Call): void {
    const entry = this.#committed.at(index);
    if (maySkip(entry)) return;
    const facts = `${answerText(before, call)} The read ${answer.id} began after that, on ${lineText(began, call)}. ${answerText(answer, call)} It lacks entry ${index}, ${valueText(entryJson(entry))}.`;
    throw new Violation("ReadsAreFresh", call, facts, [index, answer.index]);
  }

  /** A refusal is about one attempt. The command may run as long as another one is not refused. */
  #refuse(command: Command, id: string, call: Call): void {
    if (--command.attempts > 0) return;
    command.refusal = { ...originOf(call), id };
    if (!command.isAcknowledged) this.#commands.close(command.json, command);
    this.#requireNotRefused(command, call);
  }

  /** Is called when the command at an index is shown for the first time. */
  #onCommandShown(index: number, call: Call): void {
    const read = this.#missed.get(index);
    if (read !== undefined) this.#requireEmpty(index, read, call);
    const { command: json, fields } = this.#committed.at(index);
    for (const value of json === undefined ? (fields?.values() ?? []) : [json]) {
      const command = this.#commands.get(value);
      if (command === undefined) continue;
      command.index = index;
      this.#requireNotRefused(command, call);
    }
  }

  #requireNotRefused(command: Command, call: Call): void {
    const { refusal, index, json } = command;
    if (refusal === null || index === null) return;
    // Where equal commands are committed, nothing shows which request an entry came from.
    if (!command.isAcknowledged && this.#committed.isExplained(asValue(json), index)) {
      this.#commands.delete(json);
      return;
    }
    const facts = `${refusal.server} told the client of ${refusal.id} that ${valueText(json)} will never run (${lineText(refusal, call)}). That command is committed at index ${index}.`;
    const violation = new Violation("RefusedNeverRuns", call, facts, [null, json]);
    if (this.#isInTimeOrder) throw violation;
    this.pendingViolations.set(json, violation);
    this.#onPending(violation);
  }
}

function asValue(json: string): AppliedValue {
  if (!json.startsWith("{")) return { json, entry: undefined };
  return { json, entry: readApplied([parseJson(json)])[0]?.entry };
}

function answerText(answer: Answer, call: Call): string {
  const { server, id, index, isRead } = answer;
  const did = isRead ? `served the read ${id}` : `acknowledged the command of ${id}`;
  return `${server} ${did} at index ${index} (${lineText(answer, call)}).`;
}
