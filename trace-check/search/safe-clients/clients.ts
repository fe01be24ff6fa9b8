/**
 * Maps the requests of clients and their answers to steps of SafeClients. The rules are in the
 * spec.
 */

import type { Wait } from "../../read/files/causal-order.ts";
import { type Answered, type Call, sendsAnything } from "../../read/handlers/call.ts";
import type { Undecided } from "../../read/handlers/undecided.ts";
import type { Cluster, Server } from "../safe-raft/cluster.ts";
import { commitUpTo, firstOfOwnTerm } from "../safe-raft/commits.ts";
import type { ServerView } from "../safe-raft/state.ts";
import { Deliveries } from "./deliveries.ts";
import { EarlyReceipts } from "./early-receipts.ts";
import { answerAt, appendedBy } from "./entries.ts";
import { Evidence, type Read } from "./evidence.ts";
import { Likeness } from "./likeness.ts";
import { lacksDoubtfulEntry, nearestBasis, type ReadBasis, readStep, tryAnswer } from "./reads.ts";
import { Reordering } from "./reordering.ts";
import { type Request, Requests } from "./requests.ts";
import { ClientSpec } from "./spec.ts";
import { type ClientLine, Writes } from "./writes.ts";

/** The request that the last step was about. It is used to explain a failure. */
export interface Subject {
  readonly id: string;
  /** Undefined if no line has logged the request. */
  readonly request?: Request;
  readonly index: number;
  readonly basis?: ReadBasis;
}

export interface ClientOptions {
  /** Whether the calls come from several files. */
  readonly isMerged?: boolean | undefined;
  /**
   * Whether a read may come. Messages are then tracked from the first line, however late it comes.
   */
  readonly mayHaveReads?: boolean | undefined;
  /** The `deferred` failures that were left after an earlier check of this trace. They fail now. */
  readonly confirmedFailures?: ReadonlySet<string> | undefined;
}

/** Checks requests and answers. Call `beginCall` and `endCall` around the steps of SafeRaft. */
export class Clients {
  readonly spec: ClientSpec;
  #subject: Subject | null = null;
  readonly #cluster: Cluster;
  readonly #undecided: Undecided;
  readonly #evidence: Evidence;
  readonly #requests: Requests;
  readonly #likeness: Likeness;
  readonly #writes: Writes;
  readonly #reordering: Reordering;
  readonly #earlyReceipts: EarlyReceipts;
  /** Null while the lines are in the order of time, and none has a read that needs evidence. */
  #deliveries: Deliveries | null = null;
  #isInOrder = true;
  #calls = 0;
  #lastLine = 0;
  /** Whether any line has sent a message. If tracking begins later, it has missed some. */
  #hasSent = false;
  /** How many requests were answered. All count as undecided if the order proves to be wrong. */
  #answers = 0;

  constructor(cluster: Cluster, undecided: Undecided, options: ClientOptions) {
    const { isMerged, mayHaveReads, confirmedFailures = new Set<string>() } = options;
    this.#cluster = cluster;
    this.#undecided = undecided;
    this.spec = new ClientSpec(cluster);
    this.#evidence = new Evidence(this.spec);
    this.#requests = new Requests((read) => this.#evidence.release(read));
    this.#likeness = new Likeness(cluster.commands, this.#requests, undecided);
    this.#writes = new Writes(
      this.spec,
      this.#requests,
      this.#likeness,
      undecided,
      confirmedFailures,
    );
    this.#reordering = new Reordering(this.spec, undecided, confirmedFailures);
    this.#earlyReceipts = new EarlyReceipts(cluster.header.servers);
    if (isMerged === true) this.leaveOrder();
    else if (mayHaveReads === true && cluster.header.reads !== "lease") this.#trackMessages();
  }

  get subject(): Subject | null {
    const { carried } = this.#writes;
    return carried === null ? this.#subject : { id: carried.request.id, ...carried };
  }

  /** The lines that fail in every order of the files, unless a later line clears them. */
  get deferred(): readonly string[] {
    return [...this.#writes.deferred.places, ...this.#reordering.deferred.places];
  }

  /**
   * Records that the lines are not in the order of time. From now on only messages show an order.
   */
  leaveOrder(): void {
    if (!this.#isInOrder) return;
    this.#isInOrder = false;
    this.#undecided.addAll(this.#answers);
    this.#trackMessages().isInOrder = false;
  }

  /** Is called when a line is read. The first read request starts the tracking of messages. */
  admit({ asked }: Call): void {
    if (this.#deliveries !== null || this.#cluster.header.reads === "lease") return;
    if (asked?.some(({ command }) => command === null) === true) this.#trackMessages();
  }

  /** The send that a call must wait for. Null if it can be checked now. */
  waitOf(call: Call): Wait | null {
    return this.#isInOrder ? null : this.#trackMessages().waitOf(call);
  }

  /**
   * The steps before those of SafeRaft: a message arrives, and clients send requests.
   *
   * @throws FormatError
   */
  beginCall(server: Server, call: Call): void {
    this.#calls++;
    // A line that is checked after a later one had to wait. So the file is not in the order of
    // time.
    if (this.#isInOrder && call.line <= this.#lastLine) this.leaveOrder();
    this.#lastLine = call.line;
    if (this.#isInOrder) this.#earlyReceipts.take(call);
    // A first read may start the tracking of messages, so `#deliveries` is read after this.
    if (call.asked !== undefined) this.admit(call);
    const deliveries = this.#deliveries;
    if (deliveries !== null && (call.received ?? call.otherReceived) !== undefined) {
      deliveries.receive(server, call, (heard) => this.#evidence.hear(server, call, heard));
      this.#reordering.receive(deliveries, server, call);
    }
    // The requests come after the receipt. So this message is no evidence for a read of this line.
    if (call.asked !== undefined) this.#ask(this.#lineOf(server, call));
  }

  /**
   * The steps after those of SafeRaft: clients are answered, and messages leave.
   *
   * @throws LineFails
   */
  endCall(server: Server, call: Call, before: ServerView): void {
    // In separate files, the request for an entry may be in a line that is still to come.
    if (server.lastIndex > before.lastIndex && (this.#requests.hasCommands || !this.#isInOrder)) {
      const line = this.#lineOf(server, call);
      for (const index of appendedBy(server, before)) this.#writes.append(line, index);
    }
    if (this.#isInOrder) this.#writes.checkLateEntries(server, call);
    if (this.#deliveries !== null) this.#evidence.noteChange(server, call, before);
    if (call.answered !== undefined) {
      const line = this.#lineOf(server, call);
      for (const each of call.answered) this.#answer(line, each);
    }
    this.#hasSent ||= sendsAnything(call);
    this.#deliveries?.send(server, call);
  }

  /**
   * Counts the answers that stay undecided. Call it after the last line.
   *
   * @param isWaived whether an allowed rule was false. The rules then no longer show that a read is
   * fresh, and only the order in time can.
   */
  end(isWaived: boolean): void {
    this.#likeness.end();
    if (this.#earlyReceipts.isFound) this.#undecided.addAll(this.#answers);
    if (isWaived && !this.#isInOrder) this.#undecided.addAll(this.#answers);
  }

  /**
   * Begins to follow what each server knows of the others. That costs time, so it begins only when
   * it is needed.
   */
  #trackMessages(): Deliveries {
    this.#deliveries ??= new Deliveries(this.#cluster, (server) => this.spec.clockOf(server), {
      isComplete: !this.#hasSent,
      isInOrder: this.#isInOrder,
    });
    return this.#deliveries;
  }

  /** A call, with its place in the order that messages show if the lines have no order in time. */
  #lineOf(server: Server, call: Call): ClientLine {
    return {
      server,
      call,
      moment: this.#isInOrder ? null : this.#trackMessages().momentOf(server, call),
    };
  }

  /** Records the requests of a line. All its reads share one read of the spec. */
  #ask(line: ClientLine): void {
    const { server, call, moment } = line;
    let read: Read | undefined;
    for (const asked of call.asked ?? []) {
      // This must come before the request is recorded: `catchUp` acts only while no command is
      // known.
      if (asked.command !== null && this.#isInOrder) this.#writes.catchUp(server);
      const wasAnswered = this.#requests.isAnswered(asked.id);
      const request = this.#requests.ask(asked, call, this.#cluster.commands.last);
      const { reads, command } = request;
      this.#writes.ask(line, request);
      // The rest collects evidence for a read. A read under a lease needs none.
      if (command !== null || this.#cluster.header.reads === "lease") continue;
      // A read that is asked again at one server is checked by its first attempt there. After
      // an answer, the id may also name a new read.
      const isAgain = reads.some(({ start }) => start.server === server.id);
      if (isAgain && (this.#isInOrder || !wasAnswered)) continue;
      read ??= this.#evidence.begin(server, call, this.#calls, moment);
      // Each request that keeps the read releases it later, through `Evidence.release`.
      read.requests++;
      if (isAgain) this.#askAgain(request, read);
      else reads.push(read);
    }
  }

  /**
   * Keeps the last attempt of a read at a server, in place of the one before. Separate files do not
   * show the answers before an attempt. Only its own evidence decides it.
   */
  #askAgain(request: Request, read: Read): void {
    request.laterReads ??= new Map();
    const earlier = request.laterReads.get(read.start.server);
    if (earlier !== undefined) this.#evidence.release(earlier);
    request.laterReads.set(read.start.server, read);
  }

  /**
   * Checks one answer: a rejection if it has no index, or else a served read or an acknowledged
   * command.
   *
   * @throws LineFails
   */
  #answer(line: ClientLine, { id, index }: Answered): void {
    const { server } = line;
    const request = this.#requests.get(id);
    // Otherwise `subject` would name the request of an earlier step in the report on this answer.
    this.#writes.carried = null;
    if (request === undefined) {
      this.#answers++;
      // The request may be in a line of another file that is still to come.
      if (!this.#isInOrder) this.#undecided.add(id);
      if (index !== null) this.#answerUnasked(server, id, index);
      return;
    }
    this.#subject = { id, request, index: index ?? 0 };
    if (index === null) {
      // False means that the request stays open: another attempt may run, or this rejection is a
      // copy.
      if (!this.#writes.reject(line, request)) return;
    } else {
      commitFor(server, index);
      if (request.command === null) this.#serve(line, request, index);
      else this.#writes.acknowledge(line, request, index);
    }
    if (this.#requests.close(request)) this.#answers++;
  }

  /**
   * An answer to an unknown request. It may be a read or a command: in both cases, its index must
   * be committed.
   */
  #answerUnasked(server: Server, id: string, index: number): void {
    if (index === 0) return;
    this.#subject = { id, index };
    commitFor(server, index);
    answerAt(this.spec, server, index);
  }

  /**
   * Checks the answer to a read. It passes if some evidence allows it, or if another order of the
   * files may give it some.
   *
   * @throws LineFails
   */
  #serve({ server, call }: ClientLine, request: Request, index: number): void {
    const { id, reads } = request;
    if (this.#cluster.header.reads === "lease") {
      if (!this.#isInOrder) this.#undecided.add(id);
      this.#undecided.firstLeaseRead ??= { file: call.file, line: call.line };
      // Even with a lease, the index of the answer must be committed.
      if (index > server.commitIndex) answerAt(this.spec, server, index);
      return;
    }
    const deliveries = this.#trackMessages();
    // A certificate has one step for each answer. That of the last attempt serves the earlier ones.
    const last = request.laterReads?.get(server.id);
    const answer = { index, sure: deliveries.readSureClock(server.id) };
    const byLast = last && tryAnswer(this.spec, server, [last], answer);
    const served = byLast ?? tryAnswer(this.spec, server, reads, answer);
    if (served !== null) {
      if (served.index > index && lacksDoubtfulEntry(server, index, this.#writes.askedAndEmpty))
        this.#undecided.add(id);
      if (byLast === null) this.#undecided.add(id);
      if (served.isGuessed) {
        this.#undecided.add(id);
        this.#undecided.firstGuessedRead ??= { file: call.file, line: call.line };
      }
    } else if (
      this.#isInOrder ||
      !this.#reordering.excuses(deliveries, server, call, request, index)
    ) {
      // This step is not enabled. Trying it finds the rule that the best evidence breaks.
      const basis = nearestBasis(this.spec, server, reads);
      this.#subject = { id, request, index, basis };
      this.spec.requireStep(readStep("AnswerRead", server, basis, index));
    }
  }
}

/**
 * Lets a leader commit the index of an answer, together with the first entry of its own term. An
 * answer shows that a leader has committed an index, also if its line has no commitIndex.
 */
function commitFor(server: Server, index: number): void {
  if (index <= server.commitIndex) return;
  commitUpTo(server, firstOfOwnTerm(server, index));
}
