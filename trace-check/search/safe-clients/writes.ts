/**
 * The commands of clients: which entries hold them, and their acknowledgements and rejections. If
 * the lines are not in the order of time, a verdict rests only on the order that messages show.
 */

import { setOf } from "../../../src/tla/engine/runtime.ts";
import type { SetValue, Value } from "../../../src/tla/engine/values.ts";
import type { Call } from "../../read/handlers/call.ts";
import { hasMoreThanCommand } from "../../read/handlers/empty-entries.ts";
import {
  hasNoContent,
  isEmptyEntry,
  mayHideCommand,
  maySkip,
  unwrapPayload,
} from "../../read/handlers/entries.ts";
import { RelayedRejections } from "../../read/handlers/relayed-rejections.ts";
import type { Undecided } from "../../read/handlers/undecided.ts";
import { mayWrap } from "../../read/handlers/wrapping.ts";
import type { Server } from "../safe-raft/cluster.ts";
import { DeferredFailures } from "./deferred-failures.ts";
import { type CausalMoment, precedes, type ServerLine } from "./deliveries.ts";
import { answerAt, commandAt, hasCommand, numberAt, partsOf } from "./entries.ts";
import type { Likeness } from "./likeness.ts";
import {
  type Attempts,
  type Carrier,
  REMEMBERED_REQUESTS,
  type Request,
  type Requests,
} from "./requests.ts";
import type { ClientSpec, ClientStep } from "./spec.ts";
import { UnloggedEntries } from "./unlogged.ts";
import { mayChangeMembers, UnmatchedEntries } from "./unmatched.ts";

/** A line that is being checked. */
export interface ClientLine {
  readonly server: Server;
  readonly call: Call;
  /** Null while the lines are in the order of time. */
  readonly moment: CausalMoment | null;
}

/** In place of a moment: the command was appended more than once. */
const SEVERAL = "several";

/** Finds the entries of each request, and checks its acknowledgement or rejection. */
export class Writes {
  /** A clue is the moment at which the same command is asked. */
  readonly deferred: DeferredFailures<CausalMoment>;
  /**
   * The request and the index of the last step Carry, for the report if that step fails.
   * `Clients.subject` prefers it to its own subject, so `Clients` resets it before each answer.
   */
  carried: { readonly request: Request; readonly index: number } | null = null;
  /** The numbers of the entries that may be skipped, and that have a client's command. */
  readonly askedAndEmpty = new Set<number>();
  readonly #spec: ClientSpec;
  readonly #requests: Requests;
  readonly #undecided: Undecided;
  /** When each entry was appended, by the number of its command. Empty in the order of time. */
  readonly #appended: CausalMoment[] = [];
  /** By command, when it was appended and given to no request. Empty in the order of time. */
  readonly #unassigned = new Map<string, CausalMoment | typeof SEVERAL>();
  readonly #unmatched: UnmatchedEntries;
  /** Changes of the members are often logged without a request, so they are kept apart. */
  readonly #unmatchedChanges: UnmatchedEntries;
  readonly #likeness: Likeness;
  readonly #unlogged = new UnloggedEntries();

  constructor(
    spec: ClientSpec,
    requests: Requests,
    likeness: Likeness,
    undecided: Undecided,
    confirmedFailures: ReadonlySet<string>,
  ) {
    this.#spec = spec;
    this.#requests = requests;
    this.#likeness = likeness;
    this.#undecided = undecided;
    this.deferred = new DeferredFailures(confirmedFailures, undecided);
    this.#unmatched = new UnmatchedEntries(undecided);
    this.#unmatchedChanges = new UnmatchedEntries(undecided);
  }

  /** Records one more attempt of a request. */
  ask({ server, call, moment }: ClientLine, request: Request): void {
    const { line } = call;
    const own = request.attempts.find((each) => each.server === server.id);
    if (own === undefined)
      request.attempts.push({ server: server.id, line, openSince: line, open: 1 });
    else if (own.open++ === 0) own.openSince = line;
    this.#unmatched.ask(request);
    this.#unmatchedChanges.ask(request);
    if (moment === null || request.command === null) return;
    request.relayed ??= new RelayedRejections();
    request.relayed.ask(call.server);
    this.deferred.clear(request.command, moment);
    this.#doubtEarlierEntries(request, request.command, moment);
  }

  /**
   * Marks the entries with this command that may belong to a new request. In separate files, an
   * entry that was read before a request may have been appended after it.
   */
  #doubtEarlierEntries(request: Request, command: string, moment: CausalMoment): void {
    // These include the new request.
    const equals = this.#requests.withCommand(command);
    const appended = this.#unassigned.get(command);
    // An entry that certainly came before the request is not its own. Of several, no moment is
    // kept.
    if (appended === SEVERAL || (appended !== undefined && !precedes(appended, moment)))
      request.mayBeCarried = true;
    if (equals.size !== 2) return;
    // This is the second request with the command. An entry that was given to the first may be its
    // own.
    const isOpenToDoubt = ({ isInferred, appended: at }: Carrier) =>
      isInferred && at !== null && !precedes(at, moment);
    for (const other of equals) {
      if (other === request || !other.carriers.some(isOpenToDoubt)) continue;
      // Neither request owns the entry now. So it makes a rejection of either undecided, and not
      // wrong.
      other.carriers = other.carriers.filter((each) => !isOpenToDoubt(each));
      other.mayBeCarried = true;
      request.mayBeCarried = true;
    }
  }

  /**
   * At the first request for a command, records the server's last entries as unmatched. Entries are
   * not followed before that, and one of them may have that command.
   */
  catchUp(server: Server): void {
    if (this.#requests.hasCommands) return;
    for (
      let index = Math.max(1, server.lastIndex - REMEMBERED_REQUESTS);
      index <= server.lastIndex;
      index++
    )
      this.#unmatched.add(numberAt(server, index), commandAt(server, index));
  }

  /**
   * A leader has appended an entry. It is given to the request that has its command: as a whole, as
   * fields beside the term (a flat entry), or as a part of a batch. If no request fits, it is
   * unmatched.
   *
   * @throws LineFails
   */
  // biome-ignore lint/complexity/noExcessiveCognitiveComplexity: split it before it grows
  append(line: ClientLine, index: number): void {
    const { server, moment } = line;
    const logged = server.cluster.commands.logged(server.entryAt(index));
    const entry = unwrapPayload(logged, (json) => this.#isAsked(json));
    const number = numberAt(server, index);
    if (moment !== null) this.#appended[number] = moment;
    if (hasNoContent(entry) && moment === null) this.#unlogged.add(server, index, line.call.line);
    // The kernel compares such an entry with the line's request, once a later line logs it.
    if (hasNoContent(entry) && line.call.asked?.some((it) => it.command !== null)) return;
    const { command } = entry;
    const flat = this.#requests.flatCommand(logged);
    // `isAsked`: a request has the entry's field `command`. `isFlat`: another command that was
    // requested consists of all fields of the entry. If both hold, neither request gets the entry.
    const isAsked = command !== undefined && this.#isAsked(command);
    const isFlat = flat !== undefined && flat !== command;
    if ((isAsked || isFlat) && maySkip(entry)) this.askedAndEmpty.add(number);
    if (entry.configuration !== undefined && !isAsked && !isFlat)
      this.#unmatchedChanges.add(number);
    // A leader's own empty entry is not a client's empty command.
    if (isEmptyEntry(entry) && !line.call.asked?.some((each) => each.command === command)) {
      if (mayHideCommand(entry)) this.#unmatched.add(number);
      for (const each of [command, flat]) if (each !== undefined) this.#leaveUnassigned(line, each);
      return;
    }
    if (isFlat) this.#assign(line, index, flat, { fitsNoOtherCommand: !isAsked });
    // Whether requests explain the whole entry. If not, it may be a rejected command, reworded.
    const isMatched =
      isFlat || (isAsked ? !hasMoreThanCommand(entry.fields) : this.#hasAskedParts(command));
    // `#unmatchedChanges` is for changes of the members. One counts here if it may hide a command.
    if (!isMatched && (entry.configuration === undefined || mayHideCommand(entry)))
      this.#unmatched.add(number, command);
    if (command === undefined) return;
    this.#assign(line, index, command, { fitsNoOtherCommand: !isFlat });
    // If a client requested the whole list, it may be one command and not a batch.
    for (const part of partsOf(command))
      this.#assign(line, index, part, { fitsNoOtherCommand: !isAsked });
  }

  /** A line may be the first to log an entry of its leader. @throws LineFails */
  checkLateEntries(server: Server, call: Call): void {
    for (const [request, index] of this.#unlogged.findRejected(server, this.#requests))
      this.#carry({ server, call, moment: null }, request, index, { isInferred: true });
  }

  /**
   * Checks an acknowledgement. The client learns that its command is committed at an index.
   *
   * @claim AnswersAreTrue
   * @throws LineFails
   */
  acknowledge(line: ClientLine, request: Request, index: number): void {
    const { server, moment } = line;
    const command = request.command as string;
    const logged = commandAt(server, index);
    // If no line shows the command, only an entry of another term can contradict the answer.
    const isOwn =
      logged === undefined
        ? request.carriers.every(
            (each) => each.index !== index || each.term === server.termAt(index),
          )
        : hasCommand(server, index, command) ||
          (!this.#isAsked(logged) && mayWrap({ command: logged }, command));
    // For another command than the entry's, the spec gets another number, and the step fails.
    answerAt(this.#spec, server, index, numberAt(server, index) + (isOwn ? 0 : 1));
    // The step has failed for such an index, unless `--allow` names the rule.
    if (index < 1 || index > server.lastIndex) return;
    this.#carry(line, request, index, { isInferred: false });
    if (!this.#isAppendedAfterAsk(request, numberAt(server, index), moment === null))
      this.#undecided.add(request.id);
    this.#likeness.take({ request, index, entry: server.entryAt(index) });
  }

  /**
   * Checks a rejection. The client learns that one attempt will never run. Another attempt may
   * still run.
   *
   * @claim AnswersAreTrue
   * @returns whether it was the last one
   * @throws LineFails
   */
  reject(line: ClientLine, request: Request): boolean {
    const { server, call, moment } = line;
    if (request.relayed?.takeAndMayRepeat(call.server)) return false;
    const open = request.attempts.filter(isOpen);
    const rejected = open.find((each) => each.server === server.id) ?? open[0];
    if (rejected !== undefined) rejected.open--;
    const isLast = !open.some(isOpen);
    const { id, command } = request;
    if (command === null) return isLast;
    request.wasRejected = true;
    // Drop each entry that this server knows to be lost. The server that rejects the last attempt
    // need not know that, so the step is tried at each rejection.
    request.carriers = request.carriers.filter(
      (each) => !this.#spec.tryStep(rejection(server, each)),
    );
    if (moment !== null && request.mayBeCarried) this.#undecided.add(id);
    if (!isLast) {
      if (moment !== null && !request.carriers.every((it) => hasOpenAttempt(request, it.appended)))
        this.#undecided.add(id);
      return false;
    }
    this.#rejectLast(line, request, command);
    return true;
  }

  /**
   * All attempts of a command are rejected. So none of its entries may ever be committed.
   *
   * @throws LineFails
   */
  #rejectLast(line: ClientLine, request: Request, command: string): void {
    const { server, call, moment } = line;
    const equals = this.#requests.withCommand(command);
    // Under another id, a command with a serial number is one more attempt of the same request.
    if (request.serial && [...equals].some(({ attempts }) => attempts.some(isOpen))) return;
    this.#unmatched.reject(request, moment === null);
    if (mayChangeMembers(command, server.cluster))
      this.#unmatchedChanges.reject(request, moment === null);
    // In separate files, an attempt that is not read yet may explain the entries. The request then
    // does not count as rejected.
    const moments = [moment, ...request.carriers.map(({ appended }) => appended)];
    if (request.carriers.length > 0 && this.#deferFailure(line, request, moments)) return;
    // `reject` has dropped the entries that are known to be lost. So the step is not enabled for
    // any entry that is left, unless `--allow` names the rule.
    for (const each of request.carriers) this.#spec.requireStep(rejection(server, each));
    this.#spec.requireStep(rejection(server, request));
    request.carriers = [];
    // From now on, `#carry` fails for a new entry of this request, until it is asked again.
    request.rejection = { server: call.server, file: call.file, line: call.line };
  }

  /**
   * Gives an entry to a request, but only if no other request can be meant.
   *
   * @param fitsNoOtherCommand false if the entry also fits a request with another command
   */
  #assign(
    line: ClientLine,
    index: number,
    command: string,
    { fitsNoOtherCommand }: { fitsNoOtherCommand: boolean },
  ): void {
    const { call, moment } = line;
    const all = this.#requests.withCommand(command);
    // If several requests have this command, only those of this call are candidates.
    const [request, rival] = all.size <= 1 ? all : this.#askedIn(call, command);
    if (
      fitsNoOtherCommand &&
      request !== undefined &&
      rival === undefined &&
      wasAsked(request, moment)
    ) {
      // It was rejected and then asked again, but no message shows that the retry came before the
      // entry.
      if (request.wasRejected && request.rejection === null && !hasOpenAttempt(request, moment))
        this.#undecided.add(request.id);
      // `#doubtEarlierEntries` may take an inferred entry back, if a second request has its
      // command.
      const isInferred = call.asked?.some(({ id }) => id === request.id) !== true;
      this.#carry(line, request, index, { isInferred });
      return;
    }
    // No request gets the entry. If it were given to the wrong one, a correct rejection could fail.
    // In separate files its request may still come. `#doubtEarlierEntries` then looks here.
    if (moment !== null)
      this.#unassigned.set(command, this.#unassigned.has(command) ? SEVERAL : moment);
    this.#leaveUnassigned(line, command);
  }

  /**
   * An entry may be that of any request with this command. In one file, the kernel decides that. In
   * separate files, a rejection of one of them is undecided.
   */
  #leaveUnassigned({ moment }: ClientLine, command: string): void {
    if (moment === null) return;
    for (const each of this.#requests.takeFresh(command)) {
      each.mayBeCarried = true;
      if (each.wasRejected) this.#undecided.add(each.id);
    }
  }

  #isAsked(command: string): boolean {
    return this.#requests.withCommand(command).size > 0;
  }

  /** Whether a command is a list, and clients have asked for each of its parts. */
  #hasAskedParts(command: string | undefined): boolean {
    if (!command?.startsWith("[")) return false;
    return partsOf(command).every((part) => this.#isAsked(part));
  }

  /** The requests for a command that this call accepted. */
  #askedIn({ asked = [] }: Call, command: string): readonly Request[] {
    return asked
      .filter((each) => each.command === command)
      .flatMap(({ id }) => this.#requests.get(id) ?? []);
  }

  /**
   * Takes the step Carry: an entry holds the command of a request.
   *
   * @throws LineFails if all attempts of the request were rejected (RefusedStaysOut)
   */
  #carry(
    line: ClientLine,
    request: Request,
    index: number,
    { isInferred }: Pick<Carrier, "isInferred">,
  ): void {
    const { server, moment } = line;
    const term = server.termAt(index) as number;
    // Both the append and each acknowledgement come here. One entry must count only once.
    if (request.carriers.some((each) => each.index === index && each.term === term)) return;
    const { number, rejection } = request;
    // In separate files, the entry may come from a retry whose line is not read yet.
    if (rejection !== null && moment !== null) {
      const at = { server: server.cluster.idOf(rejection.server), line: rejection.line };
      if (this.#deferFailure(line, request, [moment, at])) return;
    }
    // This must come before the step, which may throw.
    this.carried = { request, index };
    const members = { refused: setOf(rejection === null ? [] : [number]) };
    const step = { action: "Carry", server: server.id, operands: [number, index], members };
    const value = (this.#spec.requireStep(step).carriers as SetValue).list()[0] as Value;
    const appended = this.#appended[numberAt(server, index)] ?? null;
    request.carriers.push({ value, number, index, term, appended, isInferred });
    // The next entry gets a number of its own, so that a rejection can be about this entry alone. A
    // rejected request gets here only by `--allow`. It keeps its rejected number until a retry.
    if (rejection === null) request.number = this.#requests.nextNumber();
  }

  /**
   * In separate files, lets a line pass for now, because a later line may show another attempt.
   * That attempt clears it, unless it certainly came after all of these moments. Returns false if
   * the line must be checked now.
   */
  #deferFailure(
    { call, moment }: ClientLine,
    { id, command }: Request,
    moments: readonly (ServerLine | null)[],
  ): boolean {
    const isClearedBy = (asked: CausalMoment) => moments.some((it) => it && !precedes(it, asked));
    return moment !== null && this.deferred.add(call, id, command as string, isClearedBy);
  }

  /**
   * Whether an entry was appended after its request was asked. Only then is it behind every answer
   * from before the request.
   *
   * @param number the number of its command in the spec
   */
  #isAppendedAfterAsk(request: Request, number: number, isInTimeOrder: boolean): boolean {
    const appended = this.#appended[number];
    const follows = (each: Request) =>
      isInTimeOrder ? number > each.lastEntry : appended !== undefined && wasAsked(each, appended);
    if (follows(request)) return true;
    const retries = request.serial ? this.#requests.withCommand(request.command as string) : [];
    return [...retries].some(follows);
  }
}

function isOpen({ open }: Attempts): boolean {
  return open > 0;
}

/** The step that rejects one entry of a request, or the request itself if there is no `value`. */
function rejection(
  server: Server,
  { number, value }: { number: number; value?: Value },
): ClientStep {
  const members = { carriers: setOf(value === undefined ? [] : [value]) };
  return { action: "Refuse", server: server.id, operands: [number], members };
}

/** Whether an attempt certainly came before a moment. In the order of time, each known one did. */
function wasAsked({ attempts }: Request, moment: CausalMoment | null): boolean {
  return moment === null || attempts.some((each) => precedes(each, moment));
}

/** Whether an attempt that is not rejected certainly came before a moment. */
function hasOpenAttempt({ attempts }: Request, moment: CausalMoment | null): boolean {
  if (moment === null) return true;
  return attempts.some(
    ({ server, open, openSince: line }) => open > 0 && precedes({ server, line }, moment),
  );
}
