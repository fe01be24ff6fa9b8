/**
 * The requests of clients and their answers, as steps of SafeClients. The kernel itself finds the
 * entries that hold a request's command, because a certificate could leave one out.
 */

import type { Matches, ReadAnswer } from "./certificate.ts";
import { type Context, commandOf } from "./entries.ts";
import type { Host } from "./host.ts";
import { canonical, isSame, NONE } from "./json.ts";
import type { Entry } from "./read-entry.ts";
import type { Answered, Asked, Line } from "./read-line.ts";
import type { Reads } from "./reads.ts";
import { Recent } from "./recent.ts";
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
  /** Where its last attempt waits for an entry: see `#nameQueue`. Undefined once it has had its turn. */
  queue: string | undefined;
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

/** An entry whose command is presumed until a later line logs it. */
interface UnloggedEntry {
  readonly entry: Value;
  readonly index: number;
  /** Undefined if nothing is presumed. */
  readonly command: unknown;
  readonly copies: readonly Copy[];
  /** Whether it may hold a rejected command, although it is never logged or committed. */
  readonly isSuspect: boolean;
}

/** An entry is tied to each unanswered request with its command, unless its line has one. */
const MAX_EQUAL_REQUESTS = 100;

/** The same answer may be right for many such requests, so their ids are not compared. */
const UNREAD_IDS = "the ids of reads and rejections";

/** Clients retry after many messages. So requests are kept this many times as long as messages. */
const PERIODS_OF_REQUESTS = 12;

export class Clients {
  hasAnswers = false;
  readonly #requests = new Recent<string, Request>();
  readonly #byCommand = new Recent<string, EqualRequests>();
  /** The entries that no line had logged when they were appended. */
  readonly #unlogged: UnloggedEntry[] = [];
  #periods = 0;
  #hasCommands = false;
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

  /** A server receives a client's request. An id that comes again with the same request is a retry. */
  ask(host: Host, { id, command }: Asked): void {
    const { server } = host;
    let request = this.#requests.get(id);
    const isSameKind = (request?.command === undefined) === (command === undefined);
    if (request !== undefined && !(isSameKind && isSame(request.command, command))) {
      // Only one file shows that the earlier request had all its answers.
      need(this.#isOneFile && !isOpen(request), "one id names two different requests");
      this.#drop(request, id);
      request = undefined;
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
        queue: undefined,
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
    this.#hasCommands = true;
    request.queue = this.#nameQueue(host);
    equals.unanswered = (equals.unanswered ?? new Set()).add(request);
  }

  /** A line ends. Each entry that its server has appended is tied to the requests for its command. */
  append(host: Host, { asked, answered }: Line, foretold: NonNullable<Matches["commands"]>): void {
    const { spec, entries } = this.#context;
    const { server } = host;
    const appended = host.appended.splice(0);
    // In separate files, a certificate could put an entry before the request that led to it.
    if (appended.length === 0 || (this.#lastNumber === 0 && this.#isOneFile)) return;
    const own = asked.map(({ id }) => this.#requests.get(id) as Request);
    const rejected = new Set(answered.map(({ id, index }) => index ?? this.#requests.get(id)));
    const accepted = own.filter((it) => it.command !== undefined && !rejected.has(it));
    const rejectsCommand = own.some((it) => it.command !== undefined && rejected.has(it));
    const claimed = new Map(foretold);

    for (const [position, [index, entry]] of appended.entries()) {
      const { firstLogged } = entries.contentOf(entry);
      // A line with only the end of its log may have one entry for each command. `finish` checks it.
      const ofLine = accepted.length === appended.length ? accepted[position]?.command : undefined;
      const command = this.#commandsOf(claimed.get(index)).length > 0 ? claimed.get(index) : ofLine;
      const held = firstLogged ? this.#commandsIn(firstLogged) : this.#commandsOf(command);
      const commands = this.#holds(server, entry, index, spec.lastIndex(server)) ? held : [];

      const copies = commands.map((equals) => {
        entries.use(entry, index, "isRequested");
        entries.contentOf(entry).isConfirmed = true;
        const copy = { command: commandOf(entry), owner: undefined };
        this.#carry(host, index, copy, equals, candidatesFor(equals, own));
        return copy;
      });

      if (firstLogged === undefined) {
        const isSuspect = claimed.has(index) || (rejectsCommand && copies.length === 0);
        this.#unlogged.push({ entry, index, command, copies, isSuspect });
      } else if (copies.length === 0 && !entries.isEmpty(entry)) this.#hasUnexplainedEntry = true;
    }
  }

  /** Any candidate may be acknowledged with this copy. Those that carry it must not be rejected. */
  #carry(
    host: Host,
    index: number,
    copy: Copy,
    equals: EqualRequests,
    candidates: readonly Request[],
  ): void {
    const { spec } = this.#context;
    // The requests that wait at this leader come before equal ones elsewhere.
    const queue = this.#nameQueue(host);
    const waiting = candidates.filter((it) => it.queue === queue && isOpen(it));
    if (waiting[0]) waiting[0].queue = undefined;
    else
      equals.hasSurplus ||= candidates.every(({ copies, attempts }) => copies.length >= attempts);
    for (const request of candidates) request.copies = request.copies.concat(copy);
    for (const request of this.#isOneFile && waiting[0] ? waiting : candidates) {
      const refused = setOf(isRejected(request) ? [request.number] : []);
      const after = spec.takeForClients("Carry", host.server, [request.number, index], { refused });
      request.carriers = request.carriers.concat([itemsOf(after.carriers)[0] as Value]);
    }
  }

  /** A request waits at one server, until that server restarts or leaves its term. */
  #nameQueue({ server, incarnation }: Host): string {
    return `${server} ${incarnation} ${this.#context.spec.of("currentTerm", server)}`;
  }

  /** Whether a server has this entry among the first `end` of its log. */
  #holds(server: number, entry: Value, index: number, end: number): boolean {
    return index <= end && commandOf(this.#context.spec.entry(server, index)) === commandOf(entry);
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
    this.#requests.set(id, request);
    if (index === undefined) request.rejections++;
    if (index === undefined || request.command === undefined) reader.leaveUnread(UNREAD_IDS, id);
    if (request.askedAt !== undefined) {
      if (index !== undefined)
        this.#reads.answer(server, index, request.askedAt, applied, nextRead());
      return;
    }
    const equals = this.#byCommand.get(canonical(request.command)) as EqualRequests;
    this.#byCommand.set(canonical(request.command), equals);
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
    need(
      !isRejected(request) || request.copies.every(({ owner }) => owner !== request),
      "a command is both acknowledged and rejected",
    );
  }

  /** Forgets old requests that are answered. An entry or an answer for one is then unexplained. */
  forget(): void {
    if (++this.#periods % PERIODS_OF_REQUESTS !== 0) return;
    this.#reads.forget();
    this.#requests.forget((request, id) => isOpen(request) || this.#drop(request, id));
    this.#byCommand.forget((it) => Boolean(it.unanswered || it.lastRejected || it.hasSurplus));
  }

  finish(): void {
    for (const each of this.#unlogged) this.#comparePresumed(each);
    const mayHaveRun = this.#hasRejectedCommand && this.#hasUnexplainedEntry;
    need(!mayHaveRun, "a command is rejected, and an entry that no request explains may hold it");
    for (const [, { hasSurplus, lastRejected }] of this.#byCommand)
      need(
        !(hasSurplus && lastRejected),
        "a command is rejected, and has more entries than attempts",
      );
    for (const [id, request] of this.#requests) this.#drop(request, id);
  }

  /** Compares what was presumed of an entry with what later lines have logged. */
  #comparePresumed({ entry, index, command, copies, isSuspect }: UnloggedEntry): void {
    const { spec, entries, reader } = this.#context;
    const { firstLogged, applied } = entries.contentOf(entry);
    const logged = firstLogged ? listForms(firstLogged) : applied ? [applied.value] : [];
    if (copies.length > 0 && logged.some((it) => isSame(it, command))) return;

    need(
      copies.every(({ owner }) => owner === undefined),
      `no line shows the acknowledged command in entry ${index}`,
    );
    if (entries.isEmpty(entry) && this.#findRequested(logged).length === 0) return;

    const commits = (server: number) =>
      this.#holds(server, entry, index, spec.of("commitIndex", server));
    this.#hasUnexplainedEntry ||=
      isSuspect || logged.length > 0 || [...reader.servers.values()].some(commits);
  }

  /** Counts what was never compared of a request that is not kept. */
  #drop({ answers, rejections, command, copies }: Request, id: string): false {
    if (answers === rejections && command !== undefined)
      this.#context.reader.leaveUnread("requests without a result", [
        id,
        copies.length === 0 ? command : undefined,
      ]);
    return false;
  }

  /** The requested commands in an entry: its whole command, or else those of its batch. */
  #commandsIn(entry: Entry): readonly EqualRequests[] {
    if (!this.#hasCommands) return [];
    const whole = this.#findRequested(listForms(entry));
    return whole.length === 0 && Array.isArray(entry.command)
      ? this.#findRequested(entry.command)
      : whole;
  }

  /** The same for a command that is only presumed. */
  #commandsOf(command: unknown): readonly EqualRequests[] {
    if (command === undefined) return NONE;
    const whole = this.#findRequested([command]);
    return whole.length === 0 && Array.isArray(command) ? this.#findRequested(command) : whole;
  }

  #findRequested(commands: readonly unknown[]): readonly EqualRequests[] {
    return commands.flatMap((it) => this.#byCommand.get(canonical(it)) ?? []);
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

/** What a client may have requested: an entry's command, or its fields besides the term. */
function listForms({ command, commandName = "command", others, raw }: Entry): readonly unknown[] {
  const { term, index, ...flat } = raw;
  return others === undefined && commandName === "command" ? [command] : [flat, command];
}
