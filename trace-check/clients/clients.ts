/**
 * Maps the requests of clients and their answers to steps of SafeClients. The rules are in the
 * spec.
 */
import type { Answered, Call } from "../handlers/call.ts";
import type { Wait } from "../reading/causal-order.ts";
import type { Cluster, Server } from "../safety/cluster.ts";
import { commitUpTo } from "../safety/commits.ts";
import type { ServerView } from "../safety/state.ts";
import { Deliveries } from "./deliveries.ts";
import { Evidence, type Read } from "./evidence.ts";
import { type Basis, nearestBasis, readStep, tryAnswer } from "./reads.ts";
import { type Request, Requests } from "./requests.ts";
import { ClientSpec } from "./spec.ts";
import { acknowledge, answerAt, appendedBy, carry, commandsAt, refuse } from "./writes.ts";

/** What a report lists as not compared. */
const GAPS = {
  clients: "reads and answers to clients",
  reads: "reads",
  commands: "answers to commands",
  lease: "the evidence for reads under a lease (only their outcome is judged)",
  leaseInFiles: "whether a read under a lease is stale (for that, let all servers write one file)",
  alike:
    "which message confirmed a read, where messages have no id (the latest one counts; give each an id)",
  order:
    "the evidence for some reads (the lines are not in the order of time, and messages lack ids)",
  retry: "whether a read that is asked again is fresher than its first attempt",
  unasked: "answers whose request no line has asked",
  unshown: "acknowledged commands that the log does not show",
  equal: "refusals of commands that several requests have",
};

/** In merged files, a receipt may appear up to this many calls earlier than it really happened. */
const MAX_REORDERED_CALLS = 10_000;

/** The request that the last step was about. It is used to explain a failure. */
export interface Subject {
  readonly id: string;
  /** Undefined if no line has logged the request. */
  readonly request?: Request;
  readonly index: number;
  readonly basis?: Basis;
}

export class Clients {
  readonly spec: ClientSpec;
  subject: Subject | null = null;
  readonly #cluster: Cluster;
  readonly #evidence: Evidence;
  readonly #requests: Requests;
  /** Null until a line has a read that needs evidence. */
  #deliveries: Deliveries | null = null;
  readonly #gaps = new Set<keyof typeof GAPS>(["reads", "commands"]);
  readonly #isMerged: boolean;
  #isInOrder: boolean;
  #calls = 0;
  #line = 0;
  /** The number of the last call that received a message which no id identifies. */
  #lastInexact = Number.NEGATIVE_INFINITY;
  /** By server, the number of its last call that received a message. */
  readonly #lastReceipts: number[] = [];

  /** @param isMerged whether the calls come from several files */
  constructor(cluster: Cluster, isMerged: boolean) {
    this.#cluster = cluster;
    this.#isMerged = isMerged;
    this.#isInOrder = !isMerged;
    this.spec = new ClientSpec(cluster);
    this.#evidence = new Evidence(this.spec);
    this.#requests = new Requests((read) => this.#evidence.release(read));
  }

  get notCompared(): readonly string[] {
    const gaps = this.#gaps;
    const hasNoAnswer = gaps.has("reads") && gaps.has("commands");
    const names = [...gaps].filter((it) => !hasNoAnswer || (it !== "reads" && it !== "commands"));
    return [...(hasNoAnswer ? [GAPS.clients] : []), ...names.map((name) => GAPS[name])];
  }

  /** Is called when a line is read. The first read request starts the tracking of messages. */
  admit({ asked }: Call): void {
    if (this.#deliveries !== null || this.#cluster.header.reads === "lease") return;
    if (asked?.some(({ command }) => command === null) !== true) return;
    this.#deliveries = new Deliveries(this.#cluster, (server) => this.spec.clockOf(server));
    if (this.#calls > 0) this.#lastInexact = this.#calls;
  }

  waitOf(call: Call): Wait | null {
    return this.#isMerged ? (this.#deliveries?.waitOf(call) ?? null) : null;
  }

  /**
   * The steps before those of SafeRaft: a message arrives, and clients send requests.
   *
   * @throws FormatError
   */
  beginCall(s: Server, call: Call): void {
    this.#calls++;
    this.#isInOrder &&= call.line > this.#line;
    this.#line = call.line;
    if (call.asked !== undefined) this.admit(call);
    if (this.#deliveries !== null) this.#receive(this.#deliveries, s, call);
    if (call.asked !== undefined) this.#ask(s, call);
  }

  /** The steps after those of SafeRaft: clients are answered, and messages leave. @throws LineFails */
  endCall(s: Server, call: Call, before: ServerView): void {
    if (this.#requests.hasCommands && s.lastIndex > before.lastIndex)
      for (const index of appendedBy(s, before)) this.#appended(s, call, index);
    if (this.#deliveries !== null) this.#evidence.noteChange(s, call, before);
    if (call.answered !== undefined) for (const each of call.answered) this.#answer(s, call, each);
    this.#deliveries?.send(s, call);
  }

  #receive(deliveries: Deliveries, s: Server, call: Call): void {
    for (const { clock, isExact } of deliveries.receive(s, call)) {
      const isNewer = this.#evidence.hear(s, call, clock);
      this.#lastReceipts[s.id] = this.#calls;
      if (isExact) continue;
      this.#lastInexact = this.#calls;
      if (isNewer) this.#gaps.add("alike");
    }
  }

  #ask(s: Server, call: Call): void {
    let read: Read | undefined;
    for (const asked of call.asked ?? []) {
      const { reads, command } = this.#requests.ask(asked, call);
      if (command !== null || this.#deliveries === null) continue;
      if (reads.length > 0) this.#gaps.add("retry");
      if (reads.some(({ start }) => start.server === s.id)) continue;
      read ??= this.#evidence.begin(s, call, this.#calls);
      read.requests++;
      reads.push(read);
    }
  }

  #appended(s: Server, call: Call, index: number): void {
    if (s.cluster.commands.maySkip(s.entryAt(index))) return;
    const [whole, ...parts] = commandsAt(s, index);
    if (whole === undefined) return;
    // If a client requested the whole list, it is one command and not a batch.
    const commands = this.#requests.withCommand(whole).size > 0 ? [whole] : parts;
    for (const command of commands) this.#carry(s, call, index, command);
  }

  /** Assigns an entry to a request, but only if no other request has the same command. */
  #carry(s: Server, call: Call, index: number, command: string): void {
    const sameCommand = this.#requests.withCommand(command);
    // If several requests have this command, only those of this call are candidates.
    const [request, other] = sameCommand.size <= 1 ? sameCommand : this.#askedIn(call, command);
    if (request === undefined || other !== undefined) return;
    // A later line of another file may have requested the same command.
    if (!this.#isInOrder && request.asked.server !== s.name) return;
    this.subject = { id: request.id, request, index };
    carry(this.spec, s, request, index);
  }

  /** The requests for a command that this call accepted. */
  #askedIn({ asked = [] }: Call, command: string): readonly Request[] {
    return asked
      .filter((each) => each.command === command)
      .flatMap(({ id }) => this.#requests.get(id) ?? []);
  }

  #answer(s: Server, call: Call, { id, index }: Answered): void {
    const request = this.#requests.get(id);
    if (request === undefined) {
      this.#gaps.add("unasked");
      if (index !== null) this.#answerUnasked(s, id, index);
      return;
    }
    this.subject = { id, request, index: index ?? 0 };
    if (index === null) this.#refuse(s, call, request);
    else {
      commitFor(s, index);
      this.#gaps.delete(request.command === null ? "reads" : "commands");
      if (request.command === null) this.#serve(s, request, index);
      else if (!acknowledge(this.spec, s, request, index)) this.#gaps.add("unshown");
      this.#requests.close(request);
    }
  }

  /**
   * An answer to an unknown request. It may be a read or a command: in both cases, its index must
   * be committed.
   */
  #answerUnasked(s: Server, id: string, index: number): void {
    if (index === 0) return;
    this.subject = { id, index };
    commitFor(s, index);
    answerAt(this.spec, s, index, true);
  }

  /** A refusal is about one attempt. Another attempt may still run. */
  #refuse(s: Server, { server, file, line }: Call, request: Request): void {
    if (--request.attempts > 0) return;
    request.attempts = 0;
    if (request.command !== null) {
      this.#gaps.delete("commands");
      if (this.#requests.withCommand(request.command).size > 1) this.#gaps.add("equal");
      refuse(this.spec, s, request);
      request.refusal = { server, file, line };
    }
    this.#requests.close(request);
  }

  #serve(s: Server, request: Request, index: number): void {
    const { reads } = request;
    if (this.#deliveries === null) {
      this.#gaps.add("lease");
      if (this.#isMerged) this.#gaps.add("leaseInFiles");
      // Even with a lease, the index of the answer must be committed.
      if (index > s.commitIndex) answerAt(this.spec, s, index, true);
    } else if (tryAnswer(this.spec, s, reads, index)) return;
    else if (this.#mayBeReordered(s, reads, index)) this.#gaps.add("order");
    else {
      const basis = nearestBasis(this.spec, s, reads);
      this.subject = { id: request.id, request, index, basis };
      this.spec.requireStep(readStep("AnswerRead", s, basis, index));
    }
  }

  /** Whether a different order of the lines could give the read its evidence. */
  #mayBeReordered(s: Server, reads: readonly Read[], index: number): boolean {
    const { start, call } = reads[0] as Read;
    if (this.#isInOrder || this.#lastInexact < call - MAX_REORDERED_CALLS) return false;
    if (index > s.commitIndex) return false;
    if (reads.length > 1 || start.server !== s.id) return true;
    return index >= start.commitIndex && (this.#lastReceipts[s.id] ?? 0) > call;
  }
}

/** An answer shows that a leader has committed an index, also if its line has no commitIndex. */
function commitFor(s: Server, index: number): void {
  if (index <= s.commitIndex) return;
  let own = index;
  while (own < s.lastIndex && s.termAt(own) !== s.term) own++;
  commitUpTo(s, own);
}
