/** Replays the moves of a certificate in the spec, and compares each line with the result. */

import { ACTIONS, type Sort } from "./actions.ts";
import { compareApplied, requireWholeSnapshots, showSnapshots } from "./applied.ts";
import type { GuessChange } from "./assumptions/fixed-voters.ts";
import { Rejections } from "./assumptions/rejections.ts";
import type { Matches, Move, Start } from "./certificate.ts";
import { Clients } from "./clients/clients.ts";
import { Reads } from "./clients/reads.ts";
import { type Context, configurationOf, Entries, votersOf } from "./entries.ts";
import { Host } from "./host.ts";
import { Assumptions } from "./missing/assumed.ts";
import { Losses } from "./missing/losses.ts";
import { ShownCommits } from "./missing/shown-commits.ts";
import { type Copies, Network } from "./network.ts";
import { EtcdLines } from "./read/etcd.ts";
import type { Header } from "./read/header.ts";
import { type Fields, flag, list, NONE, natural } from "./read/json.ts";
import type { Lines } from "./read/lines.ts";
import type { Line } from "./read/read-line.ts";
import { claimsNothing, type Message } from "./read/read-message.ts";
import type { IsNeeded } from "./recent.ts";
import { type Observer, Spec, setOf, termOf, type Value } from "./spec.ts";
import { compareInitial, entriesIn, finishStart, readFirstVoters, startOf } from "./start.ts";
import { compareState, noteSnapshot } from "./state.ts";
import { SUBJECTS } from "./subjects.ts";
import { type Certified, need, reject } from "./verdict.ts";

/** Nothing passes because nothing happened. */
const SHOWS_NOTHING = "the trace logs no state and no message of Raft";

export class Replay {
  readonly #lines: Lines;
  readonly #header: Header;
  readonly #context: Context;
  readonly #servers: readonly Host[];
  readonly #network: Network;
  readonly #reads: Reads;
  readonly #clients: Clients;
  readonly #assumptions: Assumptions;
  readonly #etcd: EtcdLines | undefined;
  readonly #losses: Losses | undefined;
  readonly #rejections: Rejections | undefined;
  readonly #shownCommits: ShownCommits | undefined;
  /** Whether the trace need not have an empty log, which shows how it counts. */
  #mayHideNumbering: boolean;
  /** The last line that the trace has, and the certificate has not made up. */
  #lastLogged: Line | undefined;
  /** False until a handler trace has its initial states. Earlier steps lead to those states. */
  #hasBegun: boolean;
  /** The line that has begun, and has not ended. */
  #open: Line | undefined;
  /** What that line has received, if no line has sent it alike. A move `receive` must follow. */
  #unmatched: Message | undefined;
  #hasComparedState = false;
  readonly #unseen = new Map(Object.entries(SUBJECTS));

  constructor(lines: Lines, first: Start, seemsToChange: GuessChange, observer?: Observer) {
    const { reader } = lines;
    const header = readFirstVoters(first, lines.header);
    reader.addsServers = false;
    const entries = new Entries(reader, seemsToChange);
    const start = startOf(first, header, () => entries.newCommand());
    const spec = new Spec(header, start, observer);
    this.#lines = lines;
    this.#header = header;
    this.#context = { spec, reader, entries };
    this.#servers = [...reader.servers.values()].map(
      (server) => new Host(server, header.witnesses.includes(server), this.#context),
    );
    if (header.stores?.includes("term") && !header.lateStart)
      for (const host of this.#servers) host.storedTerm = 0;
    this.#network = new Network(header, this.#context);
    this.#reads = new Reads(this.#context);
    this.#clients = new Clients(this.#reads, this.#context, lines.isOneFile);
    this.#etcd = header.format === "etcd" ? new EtcdLines(this.#context) : undefined;
    this.#assumptions = new Assumptions(first, lines, this.#context);
    this.#hasBegun = header.format === "wire" || this.#assumptions.hasPast;
    this.#mayHideNumbering = header.lateStart;
    if (this.#assumptions.hasPast) this.#shownCommits = new ShownCommits(lines, spec);
    entries.committedAtStart = entriesIn(first.committed);
    if (header.format !== "etcd") this.#rejections = new Rejections(header, this.#context);
    // Only a wire trace has all its lines by now.
    if (header.format === "handlers" || reader.logEnds.hasAny)
      this.#losses = new Losses(lines, header.lateStart ? 0 : entries.committedAtStart);
    need(
      header.lateStart || reader.omitted.standIns.every((it) => it <= entries.committedAtStart),
      "the certificate omits entries that are not from before the trace",
    );
    for (const host of this.#hasBegun ? this.#servers : []) {
      host.machine.beginWith(spec.lastIndex(host.server));
      if (this.#assumptions.hasPast) host.unchangedUpTo = Number.POSITIVE_INFINITY;
    }
  }

  move(move: Move): void {
    const name = move[0];
    const first = move[1];
    if (name === "begin") this.#begin(() => this.#read(first));
    else if (name === "lost")
      this.#begin(() => this.#lines.buildLost(this.#server(first), move[2], move[3]));
    else if (name === "assume")
      this.#begin(() => this.#assumptions.buildLine(this.#server(first), move[2], move[3]));
    else if (name === "receive") this.#receiveFrom(first);
    else if (name === "end") this.#end((first ?? {}) as Matches);
    else if (name === "initial") this.#takeInitialStates(list(first, "the initial lines"));
    else if (name === "skip") this.#skip(first);
    else if (name === "TakeStatus" || name === "BeginRead")
      this.#reads.takeStatus(name, this.#server(first).server, natural(move[2], "an index"));
    else this.#step(name, this.#server(first), move);
  }

  forget(isNeeded: IsNeeded): void {
    this.#network.forget(isNeeded);
    this.#clients.forget();
  }

  /** The only way to a certified verdict. */
  finish(): Certified {
    const { reader, entries } = this.#context;
    need(this.#open === undefined, "the certificate ends inside a line");
    this.#lines.finish();
    // A sole voter sends no message. In a chaos test, its clients and its commands are the evidence.
    const servesAlone = this.#lines.hasChaos && !this.#unseen.has("applied commands");
    need(this.#hasComparedState || this.#network.hasCompared || servesAlone, SHOWS_NOTHING, {
      showsNothing: true,
    });
    // In one file, the order of the lines determines what a client could know at its request.
    need(
      !this.#clients.hasAnswers || this.#lines.isInOrder,
      "the certificate reorders a trace with clients",
    );
    const changes = entries.contents.filter(({ isChange }) => isChange);
    const hasOnlyUnlogged = changes.length > 0 && changes.every((it) => it.isUnloggedChange);
    need(
      !hasOnlyUnlogged || this.#header.votersChange,
      "the certificate changes the voters, and no line logs that",
    );
    const silent = [...reader.servers].filter(([, it]) => this.#server(it).lastLine < 0);
    for (const [name] of silent) reader.leaveUnread("servers without lines", name);
    // If a program lists commands late, its trace may end before the last list.
    if (!this.#servers.some(({ machine }) => machine.listsLate))
      for (const { machine } of this.#servers) machine.requireListed();
    else for (const { machine } of this.#servers) machine.excuseUnlisted();
    requireWholeSnapshots(this.#servers, this.#lines.place);
    reader.finish({ mayHideNumbering: this.#mayHideNumbering });
    entries.finish();
    this.#network.finish();
    this.#clients.finish();
    this.#etcd?.finish();
    this.#losses?.finish();
    this.#rejections?.finish();
    this.#shownCommits?.finish();
    const assumptions = reader.excuses.list();
    const lacksWrites = this.#header.format === "wire" && this.#header.stores === undefined;
    return {
      isCertified: true,
      steps: this.#network.steps,
      values: this.#lines.values,
      unread: [...reader.unread].map(([kind, count]) => ({ kind, count })),
      readAs: reader.mapping.readAs,
      assumed: this.#assumptions.finish(),
      ...(assumptions.length > 0 && { assumptions }),
      unseen: [...this.#unseen.keys(), ...(lacksWrites ? ["writes"] : [])],
      hiddenEntries: entries.contents.filter(({ firstLogged }) => firstLogged === undefined).length,
    };
  }

  #server(number: unknown): Host {
    const server = typeof number === "number" ? this.#servers[number - 1] : undefined;
    return server ?? reject(`the certificate names the unknown server ${number}`);
  }

  /** Tells the parts that follow some kinds of steps about the one that was just taken. */
  #announce(name: string, server: number): void {
    const { spec } = this.#context;
    if (name === "Lead") this.#losses?.takeLeader(server, spec.of("currentTerm", server));
    if (name === "Acknowledge")
      this.#losses?.takeAcknowledgement(this.#network.sentBy(this.#network.steps));
    if (name.startsWith("Commit") && this.#lastLogged) this.#assumptions.oldAcks.commit(server);
  }

  /** Takes a step of SafeRaft. */
  #step(name: string, host: Host, move: Move): void {
    const { spec, entries } = this.#context;
    const { server, appended } = host;
    const { sorts, sends, only } = ACTIONS.get(name) ?? reject(`${name} is not an allowed action`);
    const own = this.#open?.server === server ? this.#open : undefined;
    if (only === "recovering" && !host.isRecovering) reject(`${name} needs a restart`);
    if (only === "lineHasLog" && (own?.state.log ?? own?.state.lastLogIndex) === undefined)
      reject(`${name} needs a line that has the log`);
    // The arguments follow the action and the server.
    let count = 2;
    const args = sorts.map((sort) =>
      sort === "command"
        ? entries.newCommand(name === "ChangeConfiguration")
        : this.#argument(sort, move[count++], server, own),
    );
    const lacksSets = count === move.length + 1 && sorts.at(-1) === "sets";
    if (count !== move.length && !lacksSets) reject(`${name} has too many arguments`);

    if (name === "InstallSnapshot") noteSnapshot(this.#network.sentBy(move[2]), host, spec);
    const sent = spec.take(name, server, ...args);
    this.#network.addStep(host, sends && sent);
    this.#announce(name, server);
    if (name === "ChangeConfiguration") this.#explainChange(host);
    if (name === "Drop" && host.unchangedUpTo < Number.POSITIVE_INFINITY)
      host.unchangedUpTo = Math.min(host.unchangedUpTo, spec.lastIndex(server));
    if (sorts[0] !== "command") return;
    const index = spec.lastIndex(server);
    const entry = spec.entry(server, index);
    if (this.#header.format === "handlers") appended.push([index, entry]);
    const { voters, newVoters } = votersOf(configurationOf(entry));
    if (this.#etcd?.logsChangeTo(server, newVoters.length > 0 ? newVoters : voters)) {
      entries.contentOf(entry).isUnloggedChange = false;
      if (name === "ChangeConfiguration") this.#unseen.delete("members");
    }
  }

  /** The server has just appended a change. A chaos test may have asked for it. */
  #explainChange({ server, plannedChanges }: Host): void {
    const { spec, entries } = this.#context;
    const index = spec.lastIndex(server);
    const entry = spec.entry(server, index);
    const old =
      index > 1
        ? votersOf(configurationOf(spec.entry(server, index - 1)))
        : { voters: this.#header.voters.toSorted((a, b) => a - b), newVoters: NONE };
    const next = votersOf(configurationOf(entry));
    entries.contentOf(entry).isPlanned = plannedChanges.explain(termOf(entry), old, next);
  }

  /** Follows the changes that a chaos test asks for, at the end of a line. */
  #followPlan({ sent, planned }: Line, { server, shownTerm, plannedChanges }: Host): void {
    const { spec } = this.#context;
    if (sent.some(({ kind }) => kind === "Entries")) plannedChanges.lead();
    if (planned === undefined) return;
    const [role, term] = [spec.of<string>("role", server), spec.of("currentTerm", server)];
    plannedChanges.ask(planned, { role, term, shownTerm });
  }

  /** @param own the line that has begun, if it is this server's */
  #argument(sort: Sort, given: unknown, server: number, own: Line | undefined): Value {
    if (sort === "number") return natural(given, "an argument");
    if (sort === "boolean") return flag(given, "an argument") === true;
    if (sort === "server") return this.#server(given).server;
    if (sort === "servers")
      return setOf(list(given, "an argument").map((it) => this.#server(it).server));
    if (sort === "sets")
      return setOf(
        list(given, "an argument").map((it) => this.#argument("servers", it, server, own)),
      );
    const message = this.#network.sentBy(given);
    // A process can be killed after it has handled a message, and before it has logged the call.
    const mayBeUnlogged =
      own?.isRestart === true && this.#header.format !== "wire" && message.isLogged;
    const isAvailable =
      message.isReceived || message.from === server || mayBeUnlogged || !this.#hasBegun;
    need(
      isAvailable,
      this.#unmatched
        ? "no earlier line sends this message"
        : "a step uses a message that its server has not received",
      this.#unmatched ? { cause: "unloggedSend" } : undefined,
    );
    if (!message.isReceived && message.from !== server && this.#hasBegun)
      this.#context.reader.excuses.add("cutOffCall");
    return message.value;
  }

  /** Reads a line, which must be the next one of its server. */
  #read(position: unknown): Line {
    const line = this.#etcd?.read(...this.#takeEvent(position)) ?? this.#lines.take(position);
    const host = this.#server(line.server);
    this.#assumptions.takeLogged(line, host);
    this.#lines.requireNext(host);
    for (const [name, isIn] of this.#unseen)
      if (isIn(line, this.#header.format === "wire")) this.#unseen.delete(name);
    this.#lastLogged = line;
    return line;
  }

  #takeInitialStates(positions: readonly unknown[]): void {
    need(!this.#hasBegun, "the trace has begun already");
    this.#hasBegun = true;
    let committed = 0;
    for (const position of positions) {
      const line = this.#read(position);
      this.#mayHideNumbering ||= Boolean(line.state.log?.entries.length);
      committed = Math.max(
        committed,
        compareInitial(line, this.#server(line.server), this.#context),
      );
    }
    finishStart(committed, this.#servers, this.#context);
  }

  #takeEvent(position: unknown): readonly [event: Fields, line: number] {
    const [, { value, line }] = this.#lines.takeParsed(position);
    return [value as Fields, line];
  }

  #skip(position: unknown): void {
    need(this.#etcd !== undefined && this.#open === undefined, "the certificate skips a line");
    const server = this.#etcd.skip(...this.#takeEvent(position));
    if (server !== undefined) this.#lines.requireNext(this.#server(server));
  }

  /** A line begins: its server restarts, and receives its messages and the requests of clients. */
  #begin(read: () => Line): void {
    need(
      this.#hasBegun && this.#open === undefined,
      "a line begins before the start, or inside another line",
    );
    const line = read();
    need(!line.isInitial || this.#assumptions.hasPast, "an initial state comes after the start");
    this.#lines.noteOrder();
    this.#open = line;
    const host = this.#server(line.server);
    if (line.isRestart) {
      this.#context.reader.leaveUnread("restarts, which only allow more", true);
      host.incarnation++;
      host.isRecovering = true;
      host.machine.restart();
      this.#network.restart(host);
      host.plannedChanges.restart(host.shownTerm);
    }
    host.storedTerm = line.storedTerm ?? host.storedTerm;
    for (const logged of line.received) {
      const copies = this.#network.findCopies(logged, host);
      if (copies !== null) this.#receive(logged, copies, line.server);
      else if (
        this.#header.format === "handlers" &&
        line.received.length === 1 &&
        logged.to === line.server
      )
        this.#unmatched = logged;
      else this.#assumptions.requireOld(logged);
    }
    for (const asked of line.asked) this.#clients.ask(host, asked);
  }

  #receive(logged: Message, copies: Copies | undefined, server: number): void {
    const host = this.#server(server);
    this.#network.receive(logged, copies, host);
    if (copies === undefined) return;
    this.#reads.hear(server, copies.clock);
    const { message } = copies;
    if (message !== undefined) this.#losses?.tie(logged, message);
    if (message?.type === "Ack") this.#assumptions.oldAcks.receive(message, host);
    const isSnapshot = message?.type === "Commit" && message.count > 0;
    if (isSnapshot && logged.from !== server) host.machine.receiveSnapshot(message.index);
  }

  #receiveFrom(step: unknown): void {
    const logged = this.#unmatched;
    if (logged === undefined) return;
    this.#unmatched = undefined;
    const message = this.#network.sentBy(step);
    if (!message.isLogged) this.#losses?.takeUnlogged(message);
    this.#receive(
      logged,
      this.#network.matchStep(logged, message, this.#server(message.from)),
      logged.to,
    );
  }

  /** The line ends. Every value that it logs must agree with the spec's current state. */
  #end({
    sent = NONE,
    commits = NONE,
    applied = NONE,
    reads = NONE,
    commands = NONE,
  }: Matches): void {
    const line = this.#open ?? reject("no line has begun");
    const host = this.#server(line.server);
    const { state } = line;
    this.#open = undefined;
    if (this.#unmatched !== undefined) this.#assumptions.requireOld(this.#unmatched);
    this.#unmatched = undefined;
    let claims = 0;
    for (const logged of line.sent) {
      const step = claimsNothing(logged.kind) ? 0 : sent[claims++];
      this.#network.send(logged, step, commits, host, line.received);
      if (line === this.#lastLogged) this.#network.review(logged, step, host, line);
      if (step !== 0) this.#losses?.tie(logged, this.#network.sentBy(step));
    }
    if (line === this.#lastLogged) this.#losses?.takeLine(line, host);
    if (line === this.#lastLogged) this.#rejections?.takeLine(line, host);
    if (this.#header.format === "wire") {
      host.isRecovering = false;
      this.#followPlan(line, host);
      compareApplied(line, applied, host, this.#context);
      return;
    }
    compareState(state, host, this.#context);
    this.#etcd?.compareVoters(line, this.#header.voters);
    this.#hasComparedState ||=
      (state.role ?? state.log ?? state.votedFor ?? state.commitIndex) !== undefined;
    const hasTermAndVote = state.currentTerm !== undefined && state.votedFor !== undefined;
    if (hasTermAndVote) host.isRecovering = false;

    this.#clients.append(host, line, commands);
    compareApplied(line, applied, host, this.#context);
    if (this.#header.format === "handlers") showSnapshots(line, host);
    if (line === this.#lastLogged) this.#shownCommits?.takeLogged(line);
    else this.#shownCommits?.takeAssumed(line);
    this.#answerClients(line, host, reads);
  }

  #answerClients(line: Line, host: Host, reads: NonNullable<Matches["reads"]>): void {
    const { machine } = host;
    const { state } = line;
    let served = 0;
    const nextRead = () =>
      reads[served++] ??
      reject("the certificate has no evidence for this read, and a lease is not evidence");
    const claimed = machine.isBehind ? undefined : state.lastApplied;
    const appliedUpTo = host.isWitness ? 0 : (claimed ?? machine.limit);
    for (const answered of line.answered) {
      if (this.#assumptions.hasPast && !this.#clients.knows(answered.id)) {
        this.#context.reader.leaveUnread("answers to requests from before the trace", answered);
        this.#shownCommits?.takeAnswer(line.server, answered.index ?? 0);
        continue;
      }
      const servedBefore = served;
      this.#clients.answer(line.server, answered, appliedUpTo, nextRead);
      if (served > servedBefore) machine.serve(answered.index as number);
    }
  }
}
