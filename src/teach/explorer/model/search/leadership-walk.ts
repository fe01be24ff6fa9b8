/**
 * A walk from leader to leader. A majority elects a server, and it leads its reachable peers for a
 * while. Then it gets the late messages of earlier terms, and the next leader is elected. Some
 * violations need three leaderships, which single random steps rarely reach.
 */

import type { ServerId } from "../../../../core/index.ts";
import type { TraceMessage } from "../../../../trace/format.ts";
import { choice } from "../move.ts";
import { answerOf, applyOf, commitOf, missingFrom, readOf, Walk } from "./walk.ts";

/** In thousandths: how often the last leader is elected again, and otherwise an earlier one. */
const SAME_LEADER = 200;
const EARLIER_LEADER = 600;

/** A candidate times out at most this many times in a row to pass the terms of its voters. */
const MAX_TIMEOUTS = 3;

export class LeadershipWalk extends Walk {
  readonly #pastLeaders: ServerId[] = [];

  /** One leadership after the other, until the walk is over or its terms are used up. */
  run(): void {
    const { parameters, random } = this;
    this.#continueLeaderships();
    for (let left = parameters.terms + 1; left > 0 && !this.isOver; left--) {
      const leader = this.#nextLeader();
      const reached = this.#majorityWith(leader);
      if (!this.#elect(leader, reached)) continue;
      this.#pastLeaders.push(leader);
      for (let round = random.between(1, 3); round > 0; round--) this.#lead(leader, reached);
      this.#deliverLateResponses();
    }
  }

  /** The prefix of this walk may end with leaders. They continue for a while. */
  #continueLeaderships(): void {
    const { random, trial } = this;
    for (const { id: leader } of trial.leaders) {
      this.#pastLeaders.push(leader);
      if (random.happens(600)) this.#lead(leader, this.#majorityWith(leader));
    }
  }

  #nextLeader(): ServerId {
    const { random, trial } = this;
    const last = this.#pastLeaders.at(-1);
    if (last !== undefined && random.happens(SAME_LEADER)) return last;
    const earlier = this.#pastLeaders.filter((id) => id !== last);
    if (earlier.length > 0 && random.happens(EARLIER_LEADER)) return random.pick(earlier);
    return random.pick(trial.start.servers);
  }

  /** Random peers that form a majority with the leader, in the order in which it reaches them. */
  #majorityWith(leader: ServerId): readonly ServerId[] {
    const { random, trial } = this;
    const { servers } = trial.start;
    const others = servers.filter((id) => id !== leader);
    const size = random.between(Math.floor(servers.length / 2), others.length);
    const reached: ServerId[] = [];
    while (reached.length < size) {
      const peer = random.pick(others);
      if (!reached.includes(peer)) reached.push(peer);
    }
    return reached;
  }

  /** @returns whether the server leads then */
  #elect(id: ServerId, electors: readonly ServerId[]): boolean {
    const { trial, highestTerm } = this;
    if (trial.server(id).role === "Leader") this.take(choice("Restart", id));
    const last = Math.max(...electors.map((each) => trial.server(each).currentTerm));
    for (let tries = 0; tries < MAX_TIMEOUTS; tries++) {
      const { rules, currentTerm } = trial.server(id);
      if (currentTerm > last && tries > 0) break;
      if (rules.termOfElection(trial.server(id)) > highestTerm) return false;
      this.take(choice("Timeout", id));
    }
    for (const elector of electors) {
      if (trial.server(id).role === "Leader") break;
      if (this.#deliver("RequestVoteRequest", id, elector)) {
        this.#deliver("RequestVoteResponse", elector, id);
      }
    }
    return !trial.hasThrown && trial.server(id).role === "Leader";
  }

  #lead(id: ServerId, reached: readonly ServerId[]): void {
    const { random, parameters } = this;
    for (let commands = random.between(0, 2); commands > 0; commands--) {
      this.take(this.requestTo(this.trial.server(id)));
    }
    for (const peer of reached)
      if (random.happens(parameters.replicates)) this.#replicate(id, peer);
    this.#commit(id);
    if (parameters.confirm > 0) this.#read(id, reached);
  }

  #replicate(id: ServerId, peer: ServerId): void {
    const { trial, parameters, random } = this;
    const leader = trial.server(id);
    if (leader.role !== "Leader") return;
    const { snapshotIndex, log } = leader;
    const isWhole = random.happens(500);
    const before = isWhole ? snapshotIndex : missingFrom(leader, peer);
    const count = log.lastIndex - before;
    if (count <= 0) return;
    this.take(choice("SendAppendEntries", id, { slice: { peer, prevLogIndex: before, count } }));
    if (!this.#deliver("AppendEntriesRequest", id, peer)) return;
    if (!random.happens(parameters.acknowledgesLate))
      this.#deliver("AppendEntriesResponse", peer, id);
  }

  #commit(id: ServerId): void {
    const leader = this.trial.server(id);
    if (!this.trial.hasThrown && leader.role === "Leader") this.take(commitOf(leader));
  }

  #read(id: ServerId, reached: readonly ServerId[]): void {
    const { trial, parameters, random } = this;
    this.#requestRead(id);
    if (trial.hasThrown) return;
    const leader = trial.server(id);
    if (random.happens(500) && leader.round < 3) {
      this.take(choice("ConfirmLeadership", id));
      for (const peer of reached) {
        if (!this.#deliver("ConfirmLeadershipRequest", id, peer)) continue;
        if (random.happens(parameters.confirmsLate)) continue;
        this.#deliver("ConfirmLeadershipResponse", peer, id);
      }
    }
    this.#answer(id);
  }

  #requestRead(id: ServerId): void {
    const { trial, random, parameters } = this;
    if (parameters.read === 0 || trial.hasThrown || random.happens(500)) return;
    const leader = trial.server(id);
    if (leader.reads.length === 0) this.take(readOf(leader));
  }

  #answer(id: ServerId): void {
    const server = this.trial.server(id);
    if (this.trial.hasThrown || server.reads.length === 0) return;
    this.take(applyOf(server));
    this.take(answerOf(server));
  }

  /** Delivers delayed responses to each server that believes it leads. */
  #deliverLateResponses(): void {
    const { trial, mail, random } = this;
    for (const { id } of trial.leaders) {
      this.#requestRead(id);
      const late = [...mail.late, ...mail.fresh].filter(
        ({ to, type }) => to === id && type.endsWith("Response"),
      );
      for (const message of late) {
        if (random.happens(300)) this.take(message);
      }
      this.#commit(id);
      this.#answer(id);
    }
  }

  /** The newest message of a type from one to the other. @returns whether there is one */
  #deliver(type: TraceMessage["type"], from: ServerId, to: ServerId): boolean {
    const { mail } = this;
    const matches = (each: TraceMessage) =>
      each.type === type && each.from === from && each.to === to;
    const message = mail.fresh.findLast(matches) ?? mail.late.findLast(matches);
    if (message === undefined) return false;
    this.take(message);
    return true;
  }
}
