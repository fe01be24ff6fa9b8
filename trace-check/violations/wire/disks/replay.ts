/** Takes the steps of one server in their order, and says what each promises: spec/checker/WireDisks.tla. */
import { joined } from "../../../../src/support/text.ts";
import type { At } from "../../../read/wire/format.ts";
import type { DiskChange } from "../../../read/wire/stored.ts";
import type { Facts, WireServer } from "../facts.ts";
import { nameOf } from "../logs.ts";
import { isSameVoters, type Members, votersText } from "../members.ts";
import { isQuorum } from "../quorums.ts";
import { Keeper, type Surroundings } from "./keeper.ts";
import type { Ack, Step } from "./steps.ts";

/** What the replay of each server reads. */
export interface Cluster extends Surroundings {
  readonly facts: Facts;
  /** The voters, by the messages and by the disks. */
  readonly members: Members;
  /** The same by the messages alone. */
  readonly byMessages: Members;
  /** By the key of an acknowledgement that may come from memory: how much its sender had on disk. */
  readonly backed: Map<string, number>;
}

type Credit = Ack & { readonly at: At };

export class Replay {
  readonly #server: WireServer;
  readonly #cluster: Cluster;
  readonly #keeper: Keeper;
  /** The term that it leads, until it restarts. */
  #led: number | undefined;
  /** By term and follower: the best acknowledgement that its disk has backed. */
  readonly #credits = new Map<number, Map<string, Credit>>();
  /** By follower: the last one that its disk has not backed. */
  readonly #unbacked = new Map<string, Credit>();

  constructor(server: WireServer, cluster: Cluster) {
    this.#server = server;
    this.#cluster = cluster;
    this.#keeper = new Keeper(server.name, cluster);
  }

  take(step: Step): void {
    const keeper = this.#keeper;
    switch (step.is) {
      case "write":
        keeper.write(step.changes, step.at);
        for (const change of step.changes) this.#checkSnapshotVoters(change, step.at);
        break;
      case "restart":
        this.#led = undefined;
        break;
      case "unlogged":
        keeper.takeUnlogged(step);
        break;
      case "asked":
        keeper.takeRequest(step.term, step.peer);
        break;
      case "hear":
        keeper.hearLeader(step.term, step.peer);
        break;
      case "snapshot":
        keeper.receiveSnapshot(step.index);
        break;
      case "ask":
        keeper.ask(step.term, step.at);
        break;
      case "vote":
        if (keeper.hasTornVote(step.term, step.peer)) this.#server.tornVotes.add(step.at);
        keeper.show({ ...step, deed: `votes for ${step.peer} in term ${step.term}` }, step.peer);
        break;
      case "ack":
        this.#acknowledge(step);
        break;
      case "lead":
        this.#lead(step.term, step.at);
        break;
      case "credit":
        this.#count(step);
        break;
      case "commit":
        this.#commit(step.term, step.index + this.#cluster.facts.numbering.commitShift, step.at);
        break;
      case "apply":
        this.#apply(step);
    }
  }

  #acknowledge(ack: Credit): void {
    const { term, index, key, isBare } = ack;
    const { backed, start } = this.#cluster;
    const keeper = this.#keeper;
    if (key !== undefined) {
      const held = isBare ? keeper.reach : keeper.hasEntry(term, index) ? index : start;
      const reach = keeper.hasTerm(term) ? Math.min(held, index) : start;
      backed.set(key, Math.max(backed.get(key) ?? start, reach));
      if (isBare || reach < index) return;
    }
    if (index <= start) return;
    const line = { ...ack, deed: `acknowledges entry ${index} in term ${term}` };
    keeper.show(line);
    keeper.promise(line, index);
  }

  /** A winner has counted its own vote, unless those of the others are enough. */
  #lead(term: number, at: At): void {
    const { name, missing } = this.#server;
    const { members, accuse } = this.#cluster;
    const votes = [...this.#server.tenure(term).voters].filter((it) => it[1] < at);
    const others = votes.map(([voter]) => voter);
    const isWhole = !missing.hides(term, at);
    const isElected = members.canElect([name, ...others], term);
    const countsItself = isWhole && isElected && !members.canElect(others, term);
    const deed = `leads term ${term}${countsItself ? " by its own vote" : ""}`;
    this.#led = term;
    this.#keeper.show({ term, at, deed }, countsItself ? name : "");

    const phase = members.atElection(term);
    if (!isWhole || isElected || !phase?.members || this.#lacksMajority(term, others)) return;
    const text = `${name} leads term ${term} with the votes of ${joined([name, ...others])} only, but the voters on its disk are ${votersText(phase.members)}`;
    const evidence = [...votes.map((it) => it[1]), phase.shown?.at, this.#keeper.lastWrite.log];
    const known = evidence.filter((it) => it !== undefined);
    accuse({ rule: "VotersAreStored", term, at, evidence: known, text });
  }

  /** Whether the messages alone show that, by IsMajority. */
  #lacksMajority(term: number, others: readonly string[]): boolean {
    return !this.#cluster.byMessages.canElect([this.#server.name, ...others], term);
  }

  #count(credit: Credit): void {
    const { term, peer, key } = credit;
    // The lines of its sender may be cut.
    const index = Math.min(credit.index, this.#cluster.backed.get(key ?? "") ?? Infinity);
    if (index < credit.index) this.#unbacked.set(peer, credit);
    const all = this.#credits.getOrInsertComputed(term, () => new Map());
    if (index > (all.get(peer)?.index ?? this.#cluster.start)) all.set(peer, { ...credit, index });
  }

  /** Nobody has told the server that this index is committed. */
  #apply({ index, at, heard }: Extract<Step, { is: "apply" }>): void {
    const { disk } = this.#keeper;
    const { members, logs, facts } = this.#cluster;
    const { name } = this.#server;
    const stored = disk.termAt(index);
    if (index <= disk.base.index) return;
    const led = this.#led ?? -1;
    if (led >= Math.max(heard, stored ?? 0) && logs.pointAt(led, index) !== undefined) {
      this.#commit(led, index, at);
      return;
    }

    // A sole voter leads without a message.
    if (stored !== undefined) {
      const isOwn = stored > heard && !facts.leaders.has(stored);
      if (isOwn) this.#commit(stored, index, at);
      return;
    }
    const last = { index: disk.last, term: disk.termAt(disk.last) ?? 0 };
    const voters = members.at(last)?.members;
    if (!voters || !isQuorum([name], voters) || index <= this.#keeper.reach) return;
    const text = `${name} is the only voter and applies entry ${index}, which is not on its disk`;
    const evidence = [this.#keeper.lastWrite.log].filter((it) => it !== undefined);
    this.#cluster.accuse({ rule: "CommitIsStored", term: disk.term, at, evidence, text });
  }

  /** Only an entry of the leader's own term is committed by counting. */
  #commit(term: number, index: number, at: At): void {
    const { logs, members, start, accuse, doubt } = this.#cluster;
    const { name, missing } = this.#server;
    if (index <= start || logs.pointAt(term, index)?.term !== term) return;
    if (missing.hides(term, at)) return;

    const credits = [...(this.#credits.get(term)?.values() ?? [])].filter(
      (it) => it.index >= index,
    );
    const others = credits.map(({ peer }) => peer);
    if (this.#isQuorum(others, term, index)) return;
    const entry = nameOf({ index, term });
    const holders = this.#keeper.hasEntry(term, index) ? [name, ...others] : others;
    if (this.#isQuorum(holders, term, index)) {
      this.#keeper.promise({ term, at, deed: `counts itself for ${entry}` }, index);
      return;
    }
    // It may count by a change of the voters that it has neither sent nor stored yet.
    if (members.canCommit(holders, term, index)) {
      doubt("hiddenChange", at);
      return;
    }
    if (this.#server.tenures.get(term)?.refuted.has(at)) return;

    const early = [...this.#unbacked.values()].filter(
      (it) => it.term === term && it.index >= index && !others.includes(it.peer),
    );
    const where = holders.length === 0 ? "on no disk" : `only on the disk of ${joined(holders)}`;
    const why = early.map(({ peer }) => `; ${peer} had replied before its write`).join("");
    const replies = [...credits, ...early].flatMap((it) => [it.request, it.at]);
    const evidence = [...replies, this.#keeper.lastWrite.log].filter((it) => it !== undefined);
    const text = `${name} commits ${entry}, but knows it to be ${where}${why}`;
    accuse({ rule: "CommitIsStored", term, at, evidence, text, isConsequence: true });
  }

  /** As `canCommit`, but only by changes of the voters that a line shows. */
  #isQuorum(servers: readonly string[], term: number, index: number): boolean {
    const { members } = this.#cluster;
    return members.canCommit(servers, term, index, { mayHideChange: false });
  }

  /** A restart takes the voters from the snapshot. */
  #checkSnapshotVoters(change: DiskChange, at: At): void {
    const { snapshot: index, snapshotTerm: term = 0, configuration } = change;
    if (index === undefined || index <= this.#cluster.start || configuration === undefined) return;
    this.#server.storedSnapshots.set(at, configuration);
    const phase = this.#cluster.members.at({ index, term });
    if (!phase?.members || isSameVoters(phase.members, configuration)) return;
    const text = `${this.#server.name} stores a snapshot up to ${nameOf({ index, term })} with the voters ${votersText(configuration)}, but the log has ${votersText(phase.members)} there`;
    const evidence = phase.shown ? [phase.shown.at] : [];
    this.#cluster.accuse({ rule: "SnapshotHasVoters", term, at, evidence, text });
  }
}
