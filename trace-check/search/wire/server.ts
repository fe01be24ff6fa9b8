/** One server during the search: its variables of SafeRaft, and the steps that it has taken. */
import { NONE } from "../../kernel/read/json.ts";
import type { PlannedChange } from "../../kernel/read/read-chaos.ts";
import { noteKeptObject } from "../within-heap.ts";
import { type Agenda, Inbox, type Request } from "./agenda.ts";
import { Choices } from "./choices.ts";
import type { Send } from "./copies.ts";
import type { History } from "./history.ts";
import type { Entry, Leadership } from "./log-tree.ts";
import type { Counting } from "./quorums.ts";
import { Stuck } from "./stuck.ts";

export interface Step {
  /** The position of the line inside which it is taken. */
  readonly position: number;
  readonly action: string;
  readonly args: readonly unknown[];
  readonly source: Source | undefined;
  /** Its number in the certificate, or 0 while it has none. */
  number: number;
}

/** The message that a step uses: a logged one, the commit that it names, or one to the server itself. */
export type Source = Send | { readonly namedBy: Send } | Step;

/** A logged message, and the step that sends it. */
export interface Match {
  readonly send: Send;
  readonly step: Step;
  /** Whether the step sends only the commit that the message names. */
  readonly isNamed: boolean;
}

/** The commit index with which a server has left a term, and the same for the terms before. */
export interface Left {
  readonly term: number;
  readonly commitIndex: number;
  readonly before: Left | undefined;
}

/** No value in it is changed in place, so a shallow copy saves it. */
export class State {
  term = 0;
  votedFor = 0;
  role: "Follower" | "Candidate" | "Leader" = "Follower";
  log: Entry;
  promised: number;
  agreed = 0;
  commitIndex: number;
  campaigned = 0;
  shownTerm = 0;
  /** Where the entries of the last term that it has led begin. */
  firstOwnIndex = 0;
  /** The log with which it stepped down as a leader, and the term. */
  lastLed: { readonly term: number; readonly log: Entry } | undefined = undefined;
  /** By server: the highest acknowledgement that has arrived, and the highest index counted. */
  acks: readonly (Send | undefined)[] = NONE;
  matchIndex: readonly number[] = NONE;
  /** The changes that a chaos test has asked it for as the leader of this term, and that it has not made. */
  planned: readonly PlannedChange[] = NONE;

  incarnation = 0;
  /** How many of its decisions it has passed. */
  decided = 0;
  /** How many requests and acknowledgements of this term it has looked at. */
  requestsSeen = 0;
  acksSeen = 0;
  /** The requests that did not fit its log then. */
  waiting: readonly Request[] = NONE;
  /** Its last vote, which it may repeat. */
  vote: { readonly term: number; readonly to: number; readonly step: Step } | undefined = undefined;
  /** The log before its last truncation, which a restart may bring back. */
  stored: { readonly term: number; readonly log: Entry; readonly step: Step } | undefined =
    undefined;
  left: Left | undefined = undefined;

  constructor(log: Entry) {
    this.log = log;
    this.promised = log.index;
    this.commitIndex = log.index;
  }

  copy(): State {
    return Object.assign(new State(this.log), this);
  }
}

const EMPTY_INBOX = new Inbox();

export class Server {
  readonly id: number;
  readonly agenda: Agenda;
  readonly history: History;
  readonly choices = new Choices();
  readonly steps: Step[] = [];
  readonly matches: Match[] = [];
  state: State;
  /** The position of the line that it is in. */
  now = 0;

  constructor(agenda: Agenda, history: History, state: State) {
    this.id = agenda.server;
    this.agenda = agenda;
    this.history = history;
    this.state = state;
  }

  get inbox(): Inbox {
    return this.agenda.inboxes.get(this.state.term) ?? EMPTY_INBOX;
  }

  /** Defined if the messages show that it leads its present term. */
  get leadership(): Leadership | undefined {
    const leadership = this.history.leaderships.get(this.state.term);
    return leadership?.leader === this.id ? leadership : undefined;
  }

  get counting(): Counting {
    const { log, commitIndex } = this.state;
    return { header: this.history.header, latest: log.configuration, commitIndex };
  }

  /** Records a step. The caller has checked its guards, and changes the state. */
  take(action: string, args: readonly unknown[] = NONE, source?: Source): Step {
    const step = { position: this.now, action, args, source, number: 0 };
    noteKeptObject();
    this.steps.push(step);
    return step;
  }

  match(send: Send, step: Step, isNamed = false): void {
    this.matches.push({ send, step, isNamed });
  }

  /** @throws Stuck always */
  fail(action: string, guard: string, promised?: Entry): never {
    throw Stuck.atGuard(this.now, action, guard, promised);
  }

  stepDown(): void {
    const { state } = this;
    if (state.role === "Follower") return;
    if (state.role === "Leader") state.lastLed = { term: state.term, log: state.log };
    this.take("StepDown");
    state.role = "Follower";
  }

  /** Keeps only the first entries of its log. */
  drop(length: number): void {
    const { state } = this;
    if (length >= state.log.index) return;
    if (length < state.promised) this.fail("Drop", "KeepsPromise", state.log.upTo(length + 1));
    this.stepDown();
    this.take("Drop", [length]);
    state.log = state.log.upTo(length);
    state.agreed = Math.min(state.agreed, length);
    state.commitIndex = Math.min(state.commitIndex, length);
  }

  acknowledge(to: number, index: number): Step {
    const { state } = this;
    state.promised = Math.max(state.promised, index);
    if (index > 0) state.shownTerm = state.term;
    return this.take("Acknowledge", [to, index]);
  }

  /** Forgets all that belongs to the term which it leaves. */
  beginTerm(term: number): void {
    const { state } = this;
    state.term = term;
    state.votedFor = 0;
    state.role = "Follower";
    state.agreed = 0;
    state.acks = NONE;
    state.matchIndex = NONE;
    state.planned = NONE;
    state.acksSeen = 0;
    this.rereadRequests();
  }

  rereadRequests(): void {
    this.state.requestsSeen = 0;
    this.state.waiting = NONE;
  }
}
