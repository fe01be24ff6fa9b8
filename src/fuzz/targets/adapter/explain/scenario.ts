/** One attempt at harm: the moves of a failure, with a continuation around them and some chance. */

import type { Random } from "../../../../support/random.ts";
import type { Move } from "../../../moves/move.ts";
import { anchoredMovesOf, Player } from "../../../moves/shrink/anchored-moves.ts";
import type { Stage } from "../../../moves/shrink/script.ts";
import { type Group, type Moves, Steering } from "../faults/steering.ts";
import type { AdapterHost } from "../world/host.ts";
import { LogView } from "../world/log-view.ts";
import type { AdapterWorld, Packet } from "../world/world.ts";
import {
  type Action,
  ALL_CONTINUATIONS,
  type Continuation,
  continuationsOf,
  type Side,
  type Step,
} from "./continuations.ts";

/** A step that no continuation asks for has one of these. Elections and writes come most often. */
const ACTIONS: readonly Action[] = [
  "elect",
  "write",
  "elect",
  "write",
  "elect",
  "write",
  "writeAlone",
  "read",
  "change",
  "takeOver",
  "settle",
  "late",
  "repeat",
  "compact",
  "restart",
];
const SIDES: readonly Side[] = ["own", "other", "own", "other", "all"];

/** The moves that only follow from earlier ones. */
const EFFECTS = ["deliver", "flush", "apply"];

/** How many such steps end an attempt. One number is drawn. */
const FURTHER_STEPS = [0, 0, 2, 4, 8];

/** A server that looks electable may not be, so it is tried only a few times in a run. */
const MAX_USURPERS = 2;

/**
 * Chooses the moves of one run, while it is made.
 *
 * A scenario is one attempt at harm. It plays the moves of the failure, and the steps of one
 * `Continuation` before, among and after them. The culprit is the server that has broken the rule.
 * For example, after a lost vote, the step "elect other" lets a second candidate ask the culprit in
 * the same term. Some steps are left out or added by chance, so each attempt differs.
 */
export class Scenario {
  readonly #cause: AdapterWorld;
  readonly #world: AdapterWorld;
  readonly #random: Random;
  readonly #steering: Steering;
  readonly #logs: LogView;
  readonly #continuation: Continuation;
  readonly #culprit: AdapterHost;
  readonly #sides: Record<Side, Group>;
  #hasRestarted = false;

  /** @param cause a run that ends with the broken rule @param world the run to steer */
  constructor(cause: AdapterWorld, world: AdapterWorld, random: Random) {
    this.#cause = cause;
    this.#world = world;
    this.#random = random;
    this.#steering = new Steering(world);
    this.#logs = new LogView(world);
    const fitting = continuationsOf(cause.violation?.property ?? "");
    this.#continuation = random.pick(random.happens(750) ? fitting : ALL_CONTINUATIONS);
    const blamed = world.hosts[cause.records.at(-1)?.host.serverIndex ?? 0];
    this.#culprit = blamed && random.happens(850) ? blamed : random.pick(world.hosts);
    this.#sides = this.#split();
  }

  /** The moves of the run. A way to harm may be open for only one move, so each is followed by a look. */
  *moves(stage: Stage): Moves {
    let attempts = 0;
    for (const move of this.#plannedMoves(stage)) {
      yield move;
      const usurper = attempts < MAX_USURPERS ? this.#usurper() : undefined;
      if (usurper === undefined) continue;
      attempts++;
      yield* this.#overwriteWith(usurper);
    }
  }

  *#plannedMoves(stage: Stage): Moves {
    const random = this.#random;
    const { before = [], meanwhile = [], after } = this.#continuation;
    const player = new Player(stage, "takeLatest");
    const moves = anchoredMovesOf(this.#cause.records);
    // What a server has begun before the pause is out of date after it. So most pauses come late,
    // and before a new input.
    const inputs = [...moves.keys()].filter((at) => !EFFECTS.includes(moves[at]?.move.type ?? ""));
    const pause =
      inputs.length > 0 && random.happens(600)
        ? Math.max(random.pick(inputs), random.pick(inputs))
        : random.between(0, moves.length);
    // The steps alone may break the rule too, and in a cluster that has more to lose.
    const end = random.happens(750) ? moves.length : random.between(0, pause);
    yield* this.#take(before);
    for (const [position, move] of moves.slice(0, end).entries()) {
      if (position === pause) yield* this.#take(meanwhile);
      yield* player.play([move]);
      yield* this.#repeatElection(move.id);
    }
    if (pause >= end) yield* this.#take(meanwhile);
    yield* this.#take(after);
    yield* this.#take(Array.from({ length: random.pick(FURTHER_STEPS) }, () => this.#anyStep()));
    if (this.#world.trace.cause === null) return;
    // Two leaders that have not met yet may each commit.
    for (const side of ["own", "other", "all"] as const) {
      const leader = this.#leaderOf(this.#sides[side]);
      if (leader !== undefined) yield* this.#steering.write(leader, this.#sides[side]);
    }
  }

  /** The culprit's side has the servers that it has talked to last. */
  #split(): Record<Side, Group> {
    const { hosts } = this.#world;
    const culprit = this.#culprit;
    const lastContact = ({ id }: AdapterHost) =>
      this.#cause.records.findLastIndex(
        ({ received }) => received?.from === id && received.to === culprit.id,
      ) +
      this.#random.between(0, 3) / 4;
    const peers = hosts
      .filter((each) => each !== culprit)
      .map((host) => ({ host, contact: lastContact(host) }))
      .sort((one, other) => other.contact - one.contact)
      .map(({ host }) => host);
    if (this.#random.happens(200)) peers.reverse();
    const { isShared } = this.#continuation;
    const half = Math.floor(hosts.length / 2);
    // Unless the members change, the other side needs a majority without the culprit.
    const most = this.#continuation.stalls === "apply" ? half : Math.max(0, half - 1);
    const count = isShared ? half : this.#random.between(0, most);
    const other = [...peers.slice(count), ...(isShared ? [culprit] : [])];
    return { own: [culprit, ...peers.slice(0, count)], other, all: hosts };
  }

  /** Added steps have raised the terms, so the same moves may no longer win the same election. */
  *#repeatElection(id: number): Moves {
    const { records } = this.#cause;
    const { host: original, state } = records[id] ?? {};
    const earlier = records.slice(0, id).findLast((each) => each.host === original && each.state);
    const host = this.#world.hosts[original?.serverIndex ?? -1];
    if (state?.role !== "Leader" || earlier?.state?.role === "Leader" || host === undefined) return;
    if (host.leads) return;
    // In the election, as few servers as possible should learn more than in the failure.
    const heard = records.slice(0, id + 1).flatMap(({ received }) => received ?? []);
    const reluctance = (voter: AdapterHost) => {
      if (voter === host) return 0;
      if (voter.leads) return 4;
      if (heard.some(({ from, to }) => from === voter.id && to === host.id)) return 1;
      return voter === this.#culprit ? 3 : 2;
    };
    const voters = [...this.#logs.supportersOf(host)];
    voters.sort((one, other) => reluctance(one) - reluctance(other));
    const quorums = voters.map((_, index) => voters.slice(0, index + 1));
    const quorum = quorums.find((each) => this.#logs.isElectable(host, each));
    yield* this.#steering.elect(host, quorum ?? voters);
  }

  /** Takes most of these steps, and a few others. */
  *#take(steps: readonly Step[]): Moves {
    for (const step of steps) {
      if (this.#random.happens(150)) yield* this.#step(this.#anyStep());
      if (this.#random.happens(850)) yield* this.#step(step);
    }
  }

  #anyStep(): Step {
    return `${this.#random.pick(ACTIONS)} ${this.#random.pick(SIDES)}`;
  }

  *#step(step: Step): Moves {
    const [action, side] = step.split(" ") as [Action, Side];
    const random = this.#random;
    const { hosts } = this.#world;
    for (const host of hosts) if (!host.isUp) yield* this.#steering.restart(host);
    const some = hosts.filter(() => random.happens(600));
    const group = random.happens(900) ? this.#sides[side] : some;
    if (group.length === 0) return;
    const work = this.#stalledWork(action);
    this.#steering.stalled = work && { host: this.#culprit, work };
    yield* this.#act(action, group);
    this.#steering.stalled = null;
    yield* this.#readAtReplacedLeaders();
  }

  *#act(action: Action, group: Group): Moves {
    const [random, steering] = [this.#random, this.#steering];
    const isCulprit = group.includes(this.#culprit) && random.happens(750);
    const targets = isCulprit ? [this.#culprit] : group;
    switch (action) {
      case "elect":
        return yield* this.#elect(group);
      case "settle":
        return yield* steering.settle(group, random.happens(700));
      case "restart":
      case "compact":
        for (const host of targets) yield* steering[action](host);
        return;
      case "late": {
        const held = this.#toCulprit(steering.held, group);
        if (held.length === 0) return;
        const { from } = random.pick(held);
        const late = held.filter((each) => each.from === from && random.happens(800));
        return yield* steering.deliver(late, random.happens(500) ? group : [this.#culprit]);
      }
      case "repeat": {
        const sent = this.#world.records.flatMap((record) => record.sent ?? []);
        return yield* steering.campaignWith(this.#culprit, this.#toCulprit(sent, group));
      }
      case "read":
        return yield* steering.read(this.#leaderOf(group) ?? random.pick(targets), group);
      case "write":
      case "writeAlone": {
        const leader = yield* this.#electIfNone(group);
        if (leader === undefined) return;
        const reached = action === "write" ? group : [leader];
        return yield* steering.write(leader, reached, random.happens(500));
      }
      case "change":
        return yield* this.#change(
          group,
          this.#world.hosts.filter(() => random.happens(600)),
        );
      case "takeOver":
        return yield* this.#change(this.#world.hosts, group);
    }
  }

  *#change(group: Group, voters: Group): Moves {
    const { hosts, parameters } = this.#world;
    if (parameters.firstVoters === 0 || voters.length === 0) return;
    const leader = yield* this.#electIfNone(group);
    const learners = this.#random.happens(500)
      ? hosts.filter((each) => !voters.includes(each))
      : [];
    if (leader !== undefined) yield* this.#steering.change(leader, voters, learners, group);
  }

  *#electIfNone(group: Group): Generator<Move, AdapterHost | undefined> {
    if (this.#leaderOf(group) === undefined) yield* this.#elect(group);
    return this.#leaderOf(group);
  }

  *#elect(group: Group): Moves {
    const { isShared, campaigns = false } = this.#continuation;
    const term = Math.max(...group.map(({ state }) => state.term));
    const others = group.filter(({ leads, state }) => !leads || state.term < term);
    const fitting = others.filter(
      (each) =>
        this.#logs.isElectable(each, group) &&
        (!isShared || (each === this.#culprit) === campaigns),
    );
    // A faulty Raft may elect a server that a correct one would not.
    const candidates = fitting.length > 0 && this.#random.happens(850) ? fitting : others;
    if (candidates.length > 0) yield* this.#steering.elect(this.#random.pick(candidates), group);
  }

  /** The servers that lack a committed entry, once the rule is broken. */
  get #behind(): Group {
    const { hosts, trace } = this.#world;
    return trace.cause === null ? [] : hosts.filter((host) => this.#logs.lacksCommitted(host));
  }

  /** A server that could be elected without a committed entry. No correct Raft has one. */
  #usurper(): AdapterHost | undefined {
    return this.#behind.find((host) => this.#logs.isElectable(host, this.#world.hosts));
  }

  *#overwriteWith(usurper: AdapterHost): Moves {
    const supporters = this.#logs.supportersOf(usurper);
    this.#steering.stalled = null;
    yield* this.#steering.elect(usurper, supporters);
    // Its first commands may land below the committed entry.
    while (usurper.leads && this.#logs.lacksCommitted(usurper)) {
      const { commitIndex } = usurper.state;
      yield* this.#steering.write(usurper, supporters);
      if (usurper.state.commitIndex === commitIndex) return;
    }
  }

  /** Such a leader may still answer, with the servers that have not heard of a later term. */
  *#readAtReplacedLeaders(): Moves {
    for (const leader of this.#behind.filter(({ leads }) => leads)) {
      const loyal = this.#world.hosts.filter(({ state }) => state.term <= leader.state.term);
      if (this.#random.happens(700)) yield* this.#steering.read(leader, loyal);
    }
  }

  /** The work of the culprit that does not end in the next step. */
  #stalledWork(action: Action): "flush" | "apply" | null {
    const { stalls } = this.#continuation;
    this.#hasRestarted ||= action === "restart";
    if (stalls !== undefined && !this.#hasRestarted) return stalls;
    const last = this.#cause.records.at(-1);
    // If the rule broke at a restart or before a write, the harm may need a slow disk too.
    const needsSlowDisk = last?.move?.type === "restart" || (last?.pendingWrites ?? 0) > 0;
    if (needsSlowDisk && action !== "elect" && this.#random.happens(400)) return "flush";
    return this.#random.happens(100) ? this.#random.pick(["flush", "apply"] as const) : null;
  }

  #toCulprit(packets: readonly Packet[], senders: Group): readonly Packet[] {
    return packets.filter(
      ({ from, to }) => to === this.#culprit.id && senders.some(({ id }) => id === from),
    );
  }

  /** The leader of the latest term in a group. */
  #leaderOf(group: Group): AdapterHost | undefined {
    return group
      .filter(({ leads }) => leads)
      .sort((one, other) => other.state.term - one.state.term)[0];
  }
}
