import type { Call } from "../../../../../trace-check/index.ts";
import { scatter } from "../../../../support/random.ts";
import { excerpt, LONG_EXCERPT } from "../../../../support/text.ts";
import { serverNames } from "../../../moves/cluster.ts";
import { SentMessages } from "../../../moves/network.ts";
import type { SimulationParameters } from "../../../moves/parameters.ts";
import type { DeliveryOrder } from "../../../moves/schedule.ts";
import {
  type Fields,
  readAnswered,
  readCoverage,
  readMessages,
  readNote,
  readPending,
  readSettings,
  readStopped,
  readSummary,
  showsNothing,
  withId,
} from "../protocol/answer.ts";
import { describeThrow } from "../protocol/exceptions.ts";
import { readCommitQuorum, readWitnesses, updateOffers } from "../protocol/offers.ts";
import type { AdapterOffers, ClientAnswer } from "../protocol/protocol.ts";
import { ChangeRequests } from "./checks/change-requests.ts";
import { askAboutRun, RunTrace } from "./checks/checked-trace.ts";
import type { Demands } from "./checks/demands.ts";
import type { AdvisedViolation, ExtraChecker } from "./checks/extra-checker.ts";
import { StateMachines } from "./checks/machines.ts";
import { OwnChecks } from "./checks/own-checks.ts";
import { PendingWork } from "./checks/pending-work.ts";
import { RequestTally } from "./checks/request-tally.ts";
import { withoutShownMembers } from "./checks/shown-members.ts";
import { listRules, Skips } from "./checks/skips.ts";
import { nameNarrowDemand } from "./checks/stall-causes.ts";
import { noteUnseenSnapshot } from "./checks/unseen-snapshot.ts";
import { AdapterHost } from "./host.ts";
import { Members } from "./members.ts";
import type { MoveRecord, Packet } from "./move-record.ts";
import { ReadService } from "./read-service.ts";
import { type ClientRequest, ClientRequests } from "./requests.ts";
import type { RunNote } from "./run-note.ts";
import { type Situation, SituationObserver } from "./situations.ts";
import type { Senders, Subject } from "./subject.ts";
import { TimerResets } from "./timer-resets.ts";

const NO_PACKETS: readonly Packet[] = [];

/**
 * Everything that an adapter's answers have shown in one run, and the verdict on them.
 *
 * It never calls the adapter: `AdapterWorld` does that, and passes each answer to `takeAnswer`. For
 * example, an answer with a granted vote updates its `AdapterHost`, adds a `Packet` to the network,
 * and adds a line to the trace. If the checker rejects that line, the run gets a `violation`.
 */
export class ClusterRecord {
  readonly parameters: SimulationParameters;
  readonly seed: number;
  /** Those of the adapter, and what the starts of this run have said of `OFFERS_OF_A_RUN`. */
  offers: AdapterOffers;
  /** The order of delivery in its phases without faults. */
  readonly order: DeliveryOrder;
  readonly demands: Demands;
  readonly hosts: readonly AdapterHost[];
  readonly members: Members;
  readonly requests = new ClientRequests();
  readonly changes: ChangeRequests;
  readonly tally = new RequestTally();
  readonly readService: ReadService;
  readonly pendingWork = new PendingWork();
  readonly messages: SentMessages<Packet>;
  readonly timerResets = new TimerResets();
  trace: RunTrace;
  /** How many voters commit an entry; null for a majority. */
  commitQuorum: number | null = null;
  readonly skips: Skips;
  readonly records: MoveRecord[] = [];
  readonly extraChecker: ExtraChecker | undefined;
  violation: AdvisedViolation | null = null;
  /** After `finish`: the allowed name that has ended the run early. The run has not failed then. */
  endedBy: string | undefined;
  /** What was not checked, or went wrong and was not counted as a failure. */
  readonly progressNotes: RunNote[] = [];
  /** Whether an answer had `disk`. A Raft without a disk is never restarted. */
  hasDisk = false;
  /** What the seed has chosen, as the adapter's first answer with `settings` has it. */
  settings: unknown = null;
  readonly firstVoters: readonly string[];
  protected readonly servers: readonly string[];
  readonly #sent: Packet[] = [];
  readonly #machines = new StateMachines();
  readonly #ownChecks: OwnChecks;
  readonly #observer: SituationObserver;
  readonly #senders: Senders | undefined;
  readonly #openTrace: (header: object) => RunTrace;
  #hasWitnesses = false;
  #packetCount = 0;

  constructor(subject: Subject, parameters: SimulationParameters, seed: number) {
    const { offers, checkMode, checksLate, seeksHarm, allow = [], skips } = subject;
    const servers = serverNames(parameters.servers);
    const voters = servers.slice(0, parameters.firstVoters || parameters.servers);
    this.parameters = parameters;
    this.seed = seed;
    this.offers = offers;
    this.demands = subject.demands;
    const { orders } = this.demands;
    this.order = orders[scatter(seed, 2) % orders.length] ?? "asSent";
    this.extraChecker = subject.extraChecker?.();
    this.#senders = subject.senders;
    this.servers = servers;
    this.firstVoters = voters;
    this.hosts = servers.map((id, index) => new AdapterHost(id, index, voters));
    this.members = new Members(voters, offers.members ?? "append");
    this.changes = new ChangeRequests(this.members);
    this.readService = new ReadService(this.members);
    this.#observer = new SituationObserver(this.hosts, this.members);
    this.messages = new SentMessages(parameters.servers);
    this.#ownChecks = new OwnChecks(this, { isOn: !seeksHarm });
    this.skips = new Skips(skips, allow);
    const waived = [...new Set([...listRules(allow), ...listRules(skips)])];
    const header = {
      servers,
      ...(parameters.firstVoters > 0 && { voters, goesByApplied: offers.members === "apply" }),
      ...(offers.reads === "lease" && { reads: "lease" }),
      ...(waived.length > 0 && { allow: waived }),
    };
    this.#openTrace = (more) =>
      new RunTrace({ ...header, ...more }, checkMode, { checksLate, seeksHarm });
    this.trace = this.#openTrace({});
  }

  /** The hard situations that this run has reached. */
  get situations(): Set<Situation> {
    return this.#observer.reached;
  }

  /** The messages that were sent since the last call of this method. */
  takeSent(): readonly Packet[] {
    return this.#sent.splice(0);
  }

  /** Keeps the first note of each kind. */
  noteProgress(kind: string, text: string): void {
    if (!this.progressNotes.some((each) => each.kind === kind))
      this.progressNotes.push({ kind, text });
  }

  /** Ends the run. The first violation counts. */
  fail(violation: AdvisedViolation): void {
    this.violation ??= violation;
  }

  /**
   * Gives the last verdicts. A wrong move counts before all that followed it, which is dropped.
   *
   * @param root another name by which the stall of this run may be allowed
   * @throws OpenQuestion if the wrong move is a slip of the adapter
   */
  finish(root?: string): void {
    const { trace, records } = this;
    const wrongMove = trace.catchUp();
    if (wrongMove !== null) {
      const line = trace.lines.length;
      const position = records.findIndex(({ lines }) => lines?.some((each) => each.line === line));
      if (position >= 0) records.length = position + 1;
    }
    this.violation = wrongMove ?? this.violation;

    // The lines before an allowed stall or exception still get their last verdicts.
    if (this.violation?.property === "NeverThrows")
      this.#endIfAllowed(this.skips.findAllowedPlace(this.violation.explanation));
    const { property = "", cause } = this.violation ?? {};
    if (cause) this.#endIfAllowed(root ?? property);
    if (cause && this.violation) this.#endIfAllowed(nameNarrowDemand(property, cause));
    this.violation ??= trace.finish();
    if (trace.checksLate)
      this.violation ??= this.extraChecker?.checkNotes(trace.differences) ?? null;
    if (this.violation !== null) this.#endIfAllowed(trace.allowedCause);

    const slip = wrongMove !== null && this.violation === wrongMove && records.at(-1)?.slip;
    if (slip) throw askAboutRun(slip);
  }

  #endIfAllowed(name: string | undefined): void {
    if (name === undefined || !this.skips.isAllowed(name)) return;
    this.endedBy = name;
    this.violation = null;
  }

  /** Records a move, before the adapter is asked. */
  protected beginMove(record: MoveRecord): void {
    this.records.push(record);
    // A message's age is known only once the moves before it are made.
    if (record.received !== undefined) record.move = this.messages.deliveryOf(record.received);
    if (record.move?.type === "crash") record.pendingWrites = record.host.pendingWrites;
    if (record.move?.type === "failStorage") record.host.storageFaults++;
    if (record.move?.type === "restart") record.host.storageFaults = 0;
    this.tally.beforeMove(record, this);
    this.changes.beforeMove(record);
    this.pendingWork.beforeMove(record);
    this.#observer.beforeMove(record);
  }

  /**
   * Records and checks an answer. A move may have several, such as the ticks of a timeout.
   *
   * @returns whether the server acted: it sent or answered something, changed its term or role, or
   * began a write. A timeout by ticks gets more ticks if it has not
   */
  // biome-ignore lint/complexity/noExcessiveCognitiveComplexity: split it before it grows
  protected takeAnswer(record: MoveRecord, answer: Fields): boolean {
    const { host } = record;
    if (answer.coverage !== undefined && answer.coverage !== null)
      record.coverage = concatenated(record.coverage, readCoverage(answer.coverage));
    const note = readNote(answer.note);
    if (note !== null) record.note = note;
    // Only the first settings count, but those of every answer must be well-formed.
    const settings = readSettings(answer.settings);
    this.settings ??= settings;
    if (answer.error) {
      const text = typeof answer.error === "string" ? answer.error : JSON.stringify(answer.error);
      this.#takeException(record, describeThrow(host.id, excerpt(text.trim(), LONG_EXCERPT)));
      return true;
    }
    const before = host.state;
    if (record.call?.do === "start") this.#takeOffers(answer.offers);
    this.#ownChecks.beforeAnswer(record);
    const isToldToStop = record.call?.do === "stop";
    if (readStopped(answer.stopped, host.mayStop || isToldToStop) || isToldToStop)
      record.hasStopped = true;
    // These are the counts before this answer. `#takeStorage` replaces them.
    const { pendingWrites, pendingApplies } = host;
    const mayBeEmpty =
      record.call?.do === "tick" || record.call?.do === "failStorage" || record.hasStopped;
    // Such an answer adds no line to the trace. A count that it leaves out has not changed.
    if (mayBeEmpty && showsNothing(answer)) {
      record.state = before;
      this.pendingWork.noteCounts(record, answer, { hasState: false });
      this.#takeStorage(record, {
        pendingWrites: answer.pendingWrites ?? pendingWrites,
        pendingApplies: answer.pendingApplies ?? pendingApplies,
      });
      return host.pendingWrites > pendingWrites;
    }
    const state = readSummary(answer.state, record.call?.do === "start" ? null : before);
    record.state = host.state = state;
    const sent = this.#takeMessages(record, answer.sent);
    const answered = answer.answered ? readAnswered(answer.answered) : [];
    // A trace has no requests for changes, so it does not get their answers.
    const ofClients = answered.filter((each) => !this.changes.has(each));
    this.requests.noteAnswers(ofClients);
    if (answered.length > 0) record.answered = concatenated(record.answered, answered);
    const shown = answer.state as Fields;
    const logged = this.offers.members ? withoutShownMembers(shown) : shown;
    this.#check(record, { state: logged, applied: answer.applied }, sent, ofClients);
    const { call } = this.trace;
    // There is no call if checking is off. A first start is held back until all servers have
    // started.
    if (call?.server === host.id) {
      record.lines = concatenated(record.lines, [call]);
      record.log = call.state.log;
      host.noteLog(call.state);
      if (this.parameters.firstVoters > 0 || this.#hasWitnesses)
        this.#trackMembers(host, call.state);
      this.#ownChecks.checkLine(record, call, answered);
    }
    if (state.snapshotIndex > before.lastIndex) noteUnseenSnapshot(record, before, this);
    this.violation ??=
      this.extraChecker?.check(record, before, answer, this.trace.differences) ?? null;
    if (answer.machine !== undefined && !host.isWitness)
      this.violation ??= this.#machines.compare(host, answer.machine);
    this.pendingWork.noteCounts(record, answer, { hasState: true });
    this.#takeStorage(record, answer);
    if (call?.server === host.id && !record.hasStopped) this.#ownChecks.compareMembers(host, shown);
    this.timerResets.note(record, before, answer.timerReset);
    this.requests.noteCommits(host, before, record.asked);
    this.tally.afterAnswer(record, before);
    this.readService.afterAnswer(record);
    this.#observer.afterMove(record, before, { pendingWrites, pendingApplies });
    return (
      sent.length + answered.length > 0 ||
      state.term !== before.term ||
      state.role !== before.role ||
      host.pendingWrites > pendingWrites
    );
  }

  /** The first answer of a run decides what the header of its trace has. */
  #takeOffers(value: unknown): void {
    const isFirst = this.records.length === 1;
    this.offers = updateOffers(this.offers, value, isFirst);
    if (!isFirst) return;

    if (this.offers.commitQuorum !== undefined)
      this.commitQuorum = readCommitQuorum(value, this.servers.length);
    const witnesses = readWitnesses(this.offers, this.servers);
    for (const host of this.hosts) host.isWitness = witnesses.includes(host.id);
    this.#hasWitnesses = witnesses.length > 0;

    const { commitQuorum } = this;
    const more = {
      ...(commitQuorum && { commitQuorum }),
      ...(this.#hasWitnesses && { witnesses }),
    };
    if (commitQuorum !== null || this.#hasWitnesses) this.trace = this.#openTrace(more);
  }

  /** An exception fails the run. One that is skipped counts as a crash just before its call. */
  #takeException(record: MoveRecord, explanation: string): void {
    const canRestart = this.hasDisk && record.call?.do !== "start";
    if (!canRestart || !this.skips.skipException(explanation)) {
      this.fail({ property: "NeverThrows", explanation });
      return;
    }
    record.state = record.host.state;
    record.remarks = ["throws"];
    record.hasStopped = true;
  }

  /** Numbers the messages of an answer, and adds them to the network. */
  #takeMessages(record: MoveRecord, messages: unknown): readonly Packet[] {
    if (messages === undefined || messages === null) {
      record.sent ??= NO_PACKETS;
      return NO_PACKETS;
    }
    const { id, state, isUp } = record.host;
    const sent = readMessages(messages, this.servers).map(({ type, to, content }) => ({
      type,
      from: id,
      to,
      content: this.#senders?.label(content, id) ?? content,
      leaderTerm: state.role === "Leader" ? state.term : null,
      sentIn: this.records.length - 1,
      logged: withId(content, id, ++this.#packetCount),
    }));
    record.sent = concatenated(record.sent, sent);
    for (const packet of sent) this.messages.add(packet);
    // A server that crashes in this call has written its disk, but its messages never leave.
    if (isUp) this.#sent.push(...sent);
    return sent;
  }

  /** Notes the disk, and the counts of pending writes and applies. */
  #takeStorage(record: MoveRecord, { disk, pendingWrites, pendingApplies }: Fields): void {
    const { host } = record;
    const { writesLater, appliesLater } = this.offers;
    this.hasDisk ||= disk !== undefined;
    host.disk = disk ?? host.disk;
    host.pendingWrites = readPending(
      pendingWrites,
      "pendingWrites",
      writesLater ? null : "writesLater",
    );
    host.pendingApplies = readPending(
      pendingApplies,
      "pendingApplies",
      appliesLater ? null : "appliesLater",
    );
    record.pendingWrites = host.pendingWrites;
  }

  #trackMembers(host: AdapterHost, state: Call["state"]): void {
    this.members.note(host, state);
    host.voters = this.members.lastInLog(host).voterSets.at(-1) ?? [];
  }

  /**
   * Adds one call to the trace. A move may have several calls; `sent` and `answered` belong to this
   * one.
   */
  #check(
    { move, host, received, asked }: MoveRecord,
    { state, applied }: Fields,
    sent: readonly Packet[],
    answered: readonly ClientAnswer[],
  ): void {
    // A Raft may begin in a term above 0. The checker must get that as its initial state.
    if (move === null && host.state.role === "Follower" && host.state.term > 0) {
      this.violation ??= this.trace.add({ server: host.id, initial: true, state });
    }
    // Every line has every field, because V8 reads objects of one shape faster.
    const line = {
      server: host.id,
      restarted: move?.type === "restart" || undefined,
      received: received?.logged,
      asked: asked && this.#askedOf(asked),
      sent: sent.length > 0 ? sent.map((packet) => packet.logged) : undefined,
      // Null is an empty list, as Go writes it. Undefined stays, and means that it is not logged.
      applied: applied === null ? [] : applied,
      answered: answered.length > 0 ? answered : undefined,
      state,
    };
    if (move === null) this.violation ??= this.trace.addStart(line, host === this.hosts.at(-1));
    else this.violation ??= this.trace.add(line);
  }

  /** A request for the trace. A command is left out if the adapter does not offer to answer it. */
  #askedOf({ id, command }: ClientRequest): readonly object[] | undefined {
    if (command === null) return [{ id, read: true }];
    return this.offers.answers ? [{ id, command }] : undefined;
  }
}

function concatenated<Item>(
  earlier: readonly Item[] | undefined,
  more: readonly Item[],
): readonly Item[] {
  return earlier === undefined ? more : [...earlier, ...more];
}
