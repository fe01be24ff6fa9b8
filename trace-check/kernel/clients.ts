/**
 * The requests of clients and their answers, as steps of SafeClients. The kernel itself finds the
 * entries that hold a request's command, because a certificate could leave one out.
 */

import type { ReadAnswer } from "./certificate.ts";
import { type Context, commandOf } from "./entries.ts";
import { canonical, isSame, NONE } from "./json.ts";
import type { Entry } from "./read-entry.ts";
import type { Answered, Asked } from "./read-line.ts";
import type { Reads } from "./reads.ts";
import { itemsOf, setOf, type Value } from "./spec.ts";
import { need, reject } from "./verdict.ts";

/** One copy of a command in an entry. It can be acknowledged to only one request. */
interface Copy {
  readonly command: number;
  owner: Request | undefined;
}

/** A client's request, with all attempts that have its id. */
interface Request {
  /** Undefined for a read. */
  readonly command: unknown;
  /** Its name in the spec. A request that is retried after its rejection gets a new one. */
  number: number;
  attempts: number;
  answers: number;
  rejections: number;
  /** For a read, by server: how many statuses that server had taken when the read first came. */
  readonly askedAt: Map<number, number> | undefined;
  /** For a command: the entries that may hold it, and their records in the spec. */
  copies: readonly Copy[];
  carriers: readonly Value[];
}

/** The requests that have the same command. */
interface EqualRequests {
  /** Undefined if there is none, because a long trace has too many commands for a set each. */
  unanswered: Set<Request> | undefined;
  /** The one that was answered last. The network may duplicate a forwarded request. */
  last: Request;
  lastRejected?: Request;
  /** The one that was asked last. */
  newest: Request;
  /** Whether there are more entries than attempts. Then one may belong to a rejected request. */
  hasSurplus?: boolean;
}

/** An entry is tied to each unanswered request with its command, unless its line has one. */
const MAX_EQUAL_REQUESTS = 100;

/** The same answer may be right for many such requests, so their ids are not compared. */
const UNREAD_IDS = "the ids of reads and rejections";

export class Clients {
  hasAnswers = false;
  readonly #requests = new Map<string, Request>();
  readonly #byCommand = new Map<string, EqualRequests>();
  #lastNumber = 0;
  #hasRejectedCommand = false;
  /** Whether an entry is neither empty nor requested. It may be a rejected command, re-encoded. */
  #hasUnexplainedEntry = false;
  readonly #isOneFile: boolean;
  readonly #reads: Reads;
  readonly #context: Context;

  /** @param isOneFile whether the lines are in the order of time */
  constructor(reads: Reads, context: Context, isOneFile: boolean) {
    this.#isOneFile = isOneFile;
    this.#reads = reads;
    this.#context = context;
  }

  /** A server receives a client's request. An id that comes again is a retry. */
  ask(server: number, { id, command }: Asked): void {
    let request = this.#requests.get(id);
    if (request !== undefined) {
      const isSameKind = (request.command === undefined) === (command === undefined);
      need(isSameKind && isSame(request.command, command), "one id names two different requests");
    }
    // A command with a serial number is the same request under any id.
    if (this.#context.reader.mapping.hasMark("serial", command))
      request = this.#byCommand.get(canonical(command))?.newest;
    // A read begins with its first attempt. A rejected command starts again as a new request.
    if (request === undefined || (command !== undefined && isRejected(request))) {
      const askedAt = command === undefined ? new Map() : undefined;
      request = {
        command,
        number: ++this.#lastNumber,
        attempts: 0,
        answers: 0,
        rejections: 0,
        askedAt,
        copies: NONE,
        carriers: NONE,
      };
    }
    this.#requests.set(id, request);
    request.attempts++;
    if (request.askedAt !== undefined) {
      this.#context.reader.leaveUnread(UNREAD_IDS, id);
      if (!request.askedAt.has(server)) request.askedAt.set(server, this.#reads.timeAt(server));
      return;
    }
    const equals = this.#byCommand.get(canonical(command)) ?? {
      unanswered: undefined,
      last: request,
      newest: request,
    };
    this.#byCommand.set(canonical(command), equals);
    equals.newest = request;
    equals.unanswered = (equals.unanswered ?? new Set()).add(request);
  }

  /**
   * A leader has appended an entry, and its line has logged what the entry holds.
   *
   * @param asked the requests of that line
   */
  append(server: number, index: number, entry: Value, asked: readonly Asked[]): void {
    const { spec, entries } = this.#context;
    // In separate files, a certificate could put an entry before the request that led to it.
    if (this.#requests.size === 0 && this.#isOneFile) return;
    const { firstLogged } = entries.contentOf(entry);
    const isInLog =
      index <= spec.lastIndex(server) && commandOf(spec.entry(server, index)) === commandOf(entry);
    const commands = firstLogged !== undefined && isInLog ? this.#commandsIn(firstLogged) : [];
    if (commands.length === 0 && !entries.isEmpty(entry)) this.#hasUnexplainedEntry = true;
    if (commands.length > 0) {
      entries.use(entry, index, "isRequested");
      entries.contentOf(entry).isConfirmed = true;
    }
    const own = asked.map(({ id }) => this.#requests.get(id) as Request);
    for (const equals of commands) {
      const copy = { command: commandOf(entry), owner: undefined };
      const candidates = candidatesFor(equals, own);
      equals.hasSurplus ||= candidates.every(({ copies, attempts }) => copies.length >= attempts);
      for (const request of candidates) {
        const refused = setOf(isRejected(request) ? [request.number] : []);
        const after = spec.takeForClients("Carry", server, [request.number, index], { refused });
        request.carriers = request.carriers.concat([itemsOf(after.carriers)[0] as Value]);
        request.copies = request.copies.concat(copy);
      }
    }
  }

  /**
   * A server answers a request.
   *
   * @param applied an upper bound for the index that its state machine has applied
   * @param nextRead gives the certificate's step for the answer, if the request is a read
   */
  answer(
    server: number,
    { id, index }: Answered,
    applied: number,
    nextRead: () => ReadAnswer,
  ): void {
    const { spec, reader } = this.#context;
    const request =
      this.#requests.get(id) ?? reject("no earlier line has the request that this line answers");
    this.hasAnswers = true;
    request.answers++;
    if (index === undefined) request.rejections++;
    if (index === undefined || request.command === undefined) reader.leaveUnread(UNREAD_IDS, id);
    if (request.askedAt !== undefined) {
      if (index !== undefined)
        this.#reads.answer(server, index, request.askedAt, applied, nextRead());
      return;
    }
    const equals = this.#byCommand.get(canonical(request.command)) as EqualRequests;
    if (!isOpen(request)) equals.unanswered?.delete(request);
    if (equals.unanswered?.size === 0) equals.unanswered = undefined;
    equals.last = request;
    if (index !== undefined) {
      const command = commandOf(spec.entry(server, index));
      const isFree = (it: Copy) => it.command === command && (it.owner ?? request) === request;
      const copy =
        request.copies.find(isFree) ?? reject(`entry ${index} was not appended for this request`);
      copy.owner = request;
      spec.takeForClients("AnswerCommand", server, [command, index]);
    } else if (isRejected(request)) {
      spec.takeForClients("Refuse", server, [request.number], {
        carriers: setOf(request.carriers),
      });
      equals.lastRejected = request;
      this.#hasRejectedCommand = true;
    }
  }

  finish(): void {
    const mayHaveRun = this.#hasRejectedCommand && this.#hasUnexplainedEntry;
    need(!mayHaveRun, "a command is rejected, and an entry that no request explains may hold it");
    for (const { hasSurplus, lastRejected } of this.#byCommand.values())
      need(
        !(hasSurplus && lastRejected),
        "a command is rejected, and has more entries than attempts",
      );
    for (const [id, request] of this.#requests)
      if (request.answers === request.rejections && request.command !== undefined) {
        const command = request.copies.length === 0 ? request.command : undefined;
        this.#context.reader.leaveUnread("requests without a result", [id, command]);
      }
  }

  /** The requested commands in an entry: its command, its fields besides the term, or a batch. */
  #commandsIn({ command, commandName = "command", others, raw }: Entry): readonly EqualRequests[] {
    if (this.#byCommand.size === 0) return [];
    const { term, index, ...flat } = raw;
    const requested = (values: readonly unknown[]) =>
      values.flatMap((it) => this.#byCommand.get(canonical(it)) ?? []);
    const isBare = others === undefined && commandName === "command";
    const whole = requested(isBare ? [command] : [flat, command]);
    return whole.length === 0 && Array.isArray(command) ? requested(command) : whole;
  }
}

const isOpen = ({ attempts, answers }: Request) => answers < attempts;

/** Whether every attempt was rejected. Then the command must never run. */
const isRejected = ({ attempts, rejections }: Request) => rejections >= attempts;

/** The requests for which a new entry may have been appended. */
function candidatesFor(
  { unanswered = new Set(), last, lastRejected }: EqualRequests,
  ofLine: readonly Request[],
): readonly Request[] {
  const own = ofLine.filter((request) => unanswered.has(request));
  if (own.length > 0) return own;
  need(unanswered.size <= MAX_EQUAL_REQUESTS, "too many unanswered requests have the same command");
  return unanswered.size > 0 ? [...unanswered] : [lastRejected ?? last];
}
