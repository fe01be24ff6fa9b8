/**
 * The requests of clients and their answers, as steps of SafeClients. The kernel itself finds the
 * entries that hold a request's command, because a certificate could leave one out.
 */

import type { Matches, ReadAnswer } from "../certificate.ts";
import { type Context, commandOf } from "../entries.ts";
import type { Host } from "../host.ts";
import { canonical, isSame, NONE } from "../read/json.ts";
import type { Answered, Asked, Line } from "../read/read-line.ts";
import { Recent } from "../recent.ts";
import { itemsOf, setOf, type Value } from "../spec.ts";
import { need, reject } from "../verdict.ts";
import {
  type Copy,
  candidatesFor,
  type EqualRequests,
  holds,
  isCommitted,
  isOpen,
  isRejected,
  lacksEntry,
  listForms,
  type Request,
} from "./client-requests.ts";
import type { Reads } from "./reads.ts";
import { UnrequestedEntries } from "./unrequested.ts";

/** The same answer may be right for many such requests, so their ids are not compared. */
const UNREAD_IDS = "the ids of reads and rejections";

/** Clients retry after many messages. So requests are kept this many times as long as messages. */
const PERIODS_OF_REQUESTS = 12;

export class Clients {
  hasAnswers = false;
  readonly #requests = new Recent<string, Request>();
  readonly #byCommand = new Recent<string, EqualRequests>();
  readonly #unrequested: UnrequestedEntries;
  /** The batches whose items all have an attempt. */
  readonly #checkedBatches = new WeakSet<object>();
  #periods = 0;
  #hasCommands = false;
  #lastNumber = 0;

  readonly #isOneFile: boolean;
  readonly #reads: Reads;
  readonly #context: Context;

  /** @param isOneFile whether the lines are in the order of time */
  constructor(reads: Reads, context: Context, isOneFile: boolean) {
    this.#isOneFile = isOneFile;
    this.#reads = reads;
    this.#context = context;
    this.#unrequested = new UnrequestedEntries(context);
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
        entriesBefore: this.#context.entries.contents.length,
        own: NONE,
        servers: NONE,
        askedAt,
        copies: NONE,
        carriers: NONE,
        queue: undefined,
      };
    }
    this.#requests.set(id, request);
    request.attempts++;
    if (!this.#isOneFile) request.servers = request.servers.concat(server);
    if (request.askedAt !== undefined) {
      this.#context.reader.leaveUnread(UNREAD_IDS, id);
      if (!request.askedAt.has(server)) request.askedAt.set(server, this.#reads.timeAt(server));
      return;
    }
    const equals = this.#byCommand.get(canonical(command)) ?? {
      unanswered: undefined,
      last: request,
      newest: request,
      attempts: 0,
      copies: [],
    };
    this.#byCommand.set(canonical(command), equals);
    equals.newest = request;
    equals.attempts++;
    this.#hasCommands = true;
    request.queue = this.#nameQueue(host);
    equals.unanswered = (equals.unanswered ?? new Set()).add(request);
  }

  /** A line ends. Each entry that its server has appended is tied to the requests for its command. */
  append(host: Host, line: Line, foretold: NonNullable<Matches["commands"]>): void {
    const appended = host.appended.splice(0);
    this.#noteForwarding(host, line);

    // In separate files, a certificate could put an entry before the request that led to it.
    if (appended.length === 0 || (this.#lastNumber === 0 && this.#isOneFile)) {
      for (const [, entry] of appended) this.#unrequested.addEarly(entry);
      return;
    }

    const own = line.asked.map(({ id }) => this.#requests.get(id) as Request);
    const rejected = new Set(line.answered.map(({ id, index }) => index ?? this.#requests.get(id)));
    const accepted = own.filter((it) => it.command !== undefined && !rejected.has(it));
    // A line with only the end of its log may have one entry for each command. `finish` checks it.
    const inOrder = accepted.length === appended.length ? accepted : [];
    const claimed = new Map(foretold);

    for (const [position, [index, entry]] of appended.entries()) {
      const { firstLogged } = this.#context.entries.contentOf(entry);
      if (firstLogged !== undefined) {
        const copies = this.#tie(host, { entry, index }, listForms(firstLogged), own);
        if (copies.length === 0) this.#unrequested.add(entry);
        continue;
      }

      // No line has shown the entry yet. The certificate may name a requested command for it.
      const isSuspect = claimed.has(index);
      const isClaimed = isSuspect && this.#findCommands([claimed.get(index)]).held.length > 0;
      const command = isClaimed ? claimed.get(index) : inOrder[position]?.command;
      const copies = this.#tie(host, { entry, index }, command === undefined ? [] : [command], own);
      this.#unrequested.addUnlogged({ entry, index, command, copies, isSuspect });
    }
  }

  /** A server that does not lead may pass the requests of its line on to the leader. */
  #noteForwarding({ server }: Host, { asked, state }: Line): void {
    if (asked.length === 0) return;
    if ((state.role ?? this.#context.spec.of<string>("role", server)) === "Leader") return;
    for (const equals of this.#findRequested(asked.map(({ command }) => command)))
      equals.mayBeForwarded = true;
  }

  /**
   * Makes one copy for each requested command in a new entry, if the server still has that entry.
   *
   * @param forms the values that may be the entry's command
   */
  #tie(
    host: Host,
    { entry, index }: Pick<Copy, "entry" | "index">,
    forms: readonly unknown[],
    ofLine: readonly Request[],
  ): Copy[] {
    const { spec, entries } = this.#context;
    const { held, batch } = this.#findCommands(forms);
    if (!holds(spec, host.server, { entry, index })) return [];

    return held.map((equals) => {
      entries.use(entry, index, "isRequested");
      entries.contentOf(entry).isConfirmed = true;
      const copy = { entry, index, batch, owner: undefined };
      this.#carry(host, copy, equals, ofLine);
      return copy;
    });
  }

  /** Any candidate may be acknowledged with this copy. Those that carry it must not be rejected. */
  #carry(host: Host, copy: Copy, equals: EqualRequests, ofLine: readonly Request[]): void {
    const { spec } = this.#context;
    const { index } = copy;
    const candidates = candidatesFor(equals, ofLine);
    // A list that has grown has room for 17 items, and most commands have one entry.
    if (equals.copies.length === 0) equals.copies = [copy];
    else equals.copies.push(copy);

    // The requests that wait at this leader come before equal ones elsewhere.
    const queue = this.#nameQueue(host);
    const waiting = candidates.filter((it) => it.queue === queue && isOpen(it));
    if (waiting[0]) waiting[0].queue = undefined;
    else if (!lacksEntry(candidates)) equals.surplusAt ??= this.#context.reader.excuses.mark();
    for (const request of candidates) request.copies = request.copies.concat(copy);

    // A request whose attempts all have their entries leaves this one to the others.
    const lacking = candidates.filter(({ own, attempts }) => own.length < attempts);
    const [first] = lacking;
    if (first && ofLine.includes(first)) first.own = first.own.concat([[host.server, copy]]);

    const carrying = this.#isOneFile && waiting[0] ? waiting : first ? lacking : candidates;
    for (const request of carrying) {
      const refused = setOf(isRejected(request) ? [request.number] : []);
      const after = spec.takeForClients("Carry", host.server, [request.number, index], { refused });
      request.carriers = request.carriers.concat([itemsOf(after.carriers)[0] as Value]);
    }
  }

  /** Whether a line has had a request with this id. */
  knows(id: string): boolean {
    return this.#requests.get(id) !== undefined;
  }

  /** A request waits at one server, until that server restarts or leaves its term. */
  #nameQueue({ server, incarnation }: Host): string {
    return `${server} ${incarnation} ${this.#context.spec.of("currentTerm", server)}`;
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
    if (index !== undefined) this.#acknowledge(server, request, index);
    else if (isRejected(request)) {
      spec.takeForClients("Refuse", server, [request.number], {
        carriers: setOf(request.carriers),
      });
      equals.lastRejected = request;
      this.#unrequested.noteRejection(server, request);
    } else this.#rejectAttempt(server, request);
    need(
      !isRejected(request) || request.copies.every(({ owner }) => owner !== request),
      "a command is both acknowledged and rejected",
    );
  }

  #acknowledge(server: number, request: Request, index: number): void {
    const { spec, reader } = this.#context;
    const command = commandOf(spec.entry(server, index));
    const isFree = (it: Copy) =>
      commandOf(it.entry) === command && (it.owner ?? request) === request;
    const copy =
      request.copies.find(isFree) ??
      reject(`entry ${index} was not appended for this request`, { cause: "unmatchedCommand" });
    copy.owner = request;
    spec.takeForClients("AnswerCommand", server, [command, index]);

    const owned = request.copies.filter(({ owner }) => owner === request);
    need(
      owned.length <= request.attempts || reader.mapping.hasMark("serial", request.command),
      "a command is acknowledged at more indexes than it has attempts",
    );

    // Otherwise the list may be one command, such as ["del", "x"].
    if (copy.batch === undefined || this.#checkedBatches.has(copy.batch)) return;
    const parts = this.#findRequested(copy.batch).filter((it) => it.copies.length <= it.attempts);
    need(
      parts.length === copy.batch.length,
      `entry ${index} is a list, and one of its items has no request`,
    );
    this.#checkedBatches.add(copy.batch);
  }

  /**
   * One attempt is rejected, and another is not. In separate files that other one may have come
   * later. So it does not excuse an entry that this server has appended for the rejected one.
   */
  #rejectAttempt(server: number, { command, own, servers }: Request): void {
    const { spec, reader } = this.#context;
    const isOnlyAttempt = servers.filter((it) => it === server).length === 1;
    if (this.#isOneFile || !isOnlyAttempt || reader.mapping.hasMark("serial", command)) return;
    need(
      !own.some(([leader, copy]) => leader === server && holds(spec, server, copy)),
      "a server rejects a command, and keeps the entry that it has appended for it",
    );
  }

  /** Forgets old requests that are answered. An entry or an answer for one is then unexplained. */
  forget(): void {
    if (++this.#periods % PERIODS_OF_REQUESTS !== 0) return;
    this.#reads.forget();
    this.#requests.forget((request, id) => isOpen(request) || this.#drop(request, id));
    this.#byCommand.forget((it) => Boolean(it.unanswered || it.lastRejected || it.surplusAt));
  }

  finish(): void {
    const rejected = new Map<string, readonly [Request, isLast: boolean]>();
    for (const [json, { lastRejected, newest }] of this.#byCommand)
      if (lastRejected) rejected.set(json, [lastRejected, lastRejected === newest]);
    this.#unrequested.finish(rejected, this.#listStored());

    for (const [, equals] of this.#byCommand) if (equals.surplusAt) this.#checkSurplus(equals);
    for (const [id, request] of this.#requests) this.#drop(request, id);
  }

  /** The requested commands that entries hold as they are. */
  *#listStored(): Generator<unknown> {
    for (const [, { newest, copies }] of this.#byCommand)
      if (copies.length > 0) yield newest.command;
  }

  /** A command has more entries than attempts. A session drops such copies, by their serial number. */
  #checkSurplus(equals: EqualRequests): void {
    const { lastRejected, newest, mayBeForwarded, copies, attempts, surplusAt } = equals;
    need(lastRejected === undefined, "a command is rejected, and has more entries than attempts", {
      cause: "repeatedAttempt",
    });
    const { mapping, excuses } = this.#context.reader;
    if (mapping.hasMark("serial", newest.command)) return;
    const committed = copies.filter((copy) => isCommitted(this.#context, copy));
    need(
      mayBeForwarded || committed.length <= attempts,
      "a command is committed more often than it was requested",
    );
    if (committed.length > attempts) excuses.addAt("forwardedTwice", surplusAt);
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

  /** The requested commands in the forms of an entry: its whole command, or else those of its batch. */
  #findCommands(forms: readonly unknown[]): {
    held: readonly EqualRequests[];
    batch?: readonly unknown[];
  } {
    const command = forms.at(-1);
    const held = this.#findRequested(forms);
    if (held.length > 0 || !Array.isArray(command)) return { held };
    return { held: this.#findRequested(command), batch: command };
  }

  #findRequested(commands: readonly unknown[]): readonly EqualRequests[] {
    if (!this.#hasCommands) return NONE;
    return commands.flatMap((it) => this.#byCommand.get(canonical(it)) ?? []);
  }
}
