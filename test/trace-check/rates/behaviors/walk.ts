/** Random behaviors of SafeRaft.tla. This proposes steps, and the compiled spec decides which it takes. */
import { Random } from "../../../../src/support/random.ts";
import type { State } from "../../../../src/tla/engine/spec.ts";
import type { Header } from "../../../../trace-check/kernel/read/header.ts";
import { compile, itemsOf, Spec, type Value } from "../../../../trace-check/kernel/spec.ts";
import { type SpecMessage, specMessage } from "../../../../trace-check/kernel/spec-message.ts";
import { startOf } from "../../../../trace-check/kernel/start.ts";
import { ServerView } from "../../../../trace-check/search/safe-raft/state.ts";
import { PROPOSALS, type Proposal } from "./proposals.ts";

/** One step, or the steps of one restart. */
export interface Event {
  readonly actions: readonly string[];
  readonly isRestart: boolean;
  readonly before: ServerView;
  readonly after: ServerView;
  readonly used?: SpecMessage | undefined;
  readonly sent?: SpecMessage | undefined;
}

/** Every fourth seed gives an unusual behavior, which also has steps that no known Raft takes. */
export const isUnusual = (seed: number) => seed % 8 < 2;

export function walk(seed: number, size: number, length: number): readonly Event[] {
  const proposals = PROPOSALS.filter((it) => isUnusual(seed) || !it.isUnusual);
  const walker = new Walker(seed, size);
  while (walker.events.length < length) walker.tryEvent(proposals);
  return walker.events;
}

class Walker {
  readonly events: Event[] = [];
  readonly #random: Random;
  readonly #size: number;
  readonly #spec: ReturnType<typeof compile>;
  readonly #messages: SpecMessage[] = [];
  #state: State;

  constructor(seed: number, size: number) {
    const each = <Item>(item: Item) => new Array<Item>(size).fill(item);
    const header = {
      format: "handlers",
      size,
      listed: size,
      voters: each(0).map((_, position) => position + 1),
      witnesses: [] as readonly number[],
      goesByApplied: false,
      commitQuorum: 0,
      startIndex: undefined,
      votersChange: false,
      lateStart: false,
    } as Header;
    const start = {
      currentTerm: each(0),
      votedFor: each(0),
      log: each([]),
      commitIndex: each(0),
      committed: [],
      firstTerm: 1,
      leader: 0,
    };
    this.#random = new Random(seed);
    this.#size = size;
    this.#spec = compile("SafeSteps", size);
    this.#state = new Spec(
      header,
      startOf(start, header, () => 0),
    ).state;
  }

  tryEvent(proposals: readonly Proposal[]): void {
    const random = this.#random;
    const server = this.#view(random.between(1, this.#size));
    if (random.below(400 * this.#size) === 0) this.#restart(server);
    else
      this.#tryStep(
        server,
        random.pickWeighted(proposals, ({ weight }) => weight),
      );
  }

  #tryStep(before: ServerView, { action, reads, uses, choose }: Proposal): void {
    const random = this.#random;
    const type = uses ?? reads;
    const message = type && this.#pickMessage(before.id, type);
    if (type && !message) return;

    const args = choose?.({
      random,
      server: before,
      size: this.#size,
      command: this.events.length,
      message: message as SpecMessage,
    });
    if (args === null) return;
    const used = uses && message;
    const state = this.#evaluate(action, before.id, [
      ...(used ? [used.value] : []),
      ...(args ?? []),
    ]);
    if (state === undefined) return;

    const [value] = itemsOf(state.messages);
    const sent = value === undefined ? undefined : specMessage(value, 0, 0);
    const after = new ServerView({ state }, before.id);
    // Steps that repeat themselves would crowd out the others.
    const isNews = sent
      ? !this.#messages.some((it) => isAlike(it, sent))
      : describe(before) !== describe(after);
    if (!isNews && !random.happens(5)) return;

    this.#state = state;
    if (sent) this.#messages.push(sent);
    this.events.push({ actions: [action], isRestart: false, before, after, used: message, sent });
  }

  /** A crash loses what the spec lets it lose. It may also undo a truncation. */
  #restart(before: ServerView): void {
    const random = this.#random;
    const { id } = before;
    const actions: string[] = [];
    const tryAction = (action: string, ...args: Value[]) => {
      const state = this.#evaluate(action, id, args);
      if (state !== undefined) actions.push(action);
      this.#state = state ?? this.#state;
    };

    tryAction("StepDown");
    if (random.happens(600)) tryAction("Drop", random.between(before.promised, before.lastIndex));
    const stored = this.#pickMessage(id, "Log");
    if (stored) tryAction("RecoverLog", stored.value);
    tryAction(
      "TakeBack",
      random.between(before.shownTerm, before.term),
      random.between(0, this.#view(id).commitIndex),
    );
    tryAction("Apply", 0);
    this.events.push({ actions, isRestart: true, before, after: this.#view(id) });
  }

  /** Mostly a recent one. */
  #pickMessage(to: number, type: SpecMessage["type"]): SpecMessage | undefined {
    const all = this.#messages.filter((it) => it.to === to && it.type === type);
    return all[0] && this.#random.pick(this.#random.happens(850) ? all.slice(-this.#size) : all);
  }

  #view(server: number): ServerView {
    return new ServerView({ state: this.#state }, server);
  }

  /** The state after a step. Undefined if it is not enabled. */
  #evaluate(action: string, server: number, args: readonly Value[]): State | undefined {
    const next = this.#spec.blank();
    let after: State | undefined;
    const take = this.#spec.operators[action] as (...operands: unknown[]) => void;
    take(this.#state, next, server, ...args, () => {
      after = this.#spec.copy(next);
    });
    return after;
  }
}

const FIELDS = ["type", "from", "to", "term", "index", "count", "leaderCommit"] as const;

const isAlike = (one: SpecMessage, other: SpecMessage) =>
  FIELDS.every((it) => one[it] === other[it]);

function describe(it: ServerView): string {
  const log = [
    it.lastIndex,
    it.termAt(it.lastIndex),
    it.promised,
    it.agreed,
    it.commitIndex,
    it.lastApplied,
  ];
  return [it.term, it.vote, it.role, it.votes, it.matches, log].join(" ");
}
