/**
 * The rules for what a leader decides: its election, its commits, and its changes of the voters.
 */

import { joined } from "../../../src/support/text.ts";
import type { At } from "../../read/wire/format.ts";
import { NO_INDEX } from "../../read/wire/format.ts";
import type { KnownFault } from "../../verdict/known-faults.ts";
import { reachOf } from "./both-ends.ts";
import { findLaterTerm, highestClaim } from "./commit-claims.ts";
import {
  type Applied,
  type Claim,
  type Credit,
  eventsOf,
  type Facts,
  heartbeatKey,
  type Tenure,
  type WireServer,
} from "./facts.ts";
import type { WireFinding } from "./findings.ts";
import { findHiddenCredit } from "./hidden-commits.ts";
import type { Holdings } from "./holdings.ts";
import { nameOf } from "./logs.ts";
import { isJoint, type Members, type Phase, type Voters, votersText } from "./members.ts";
import { describeDisjoint, findDisjointQuorums, hasSet, isQuorum, listSets } from "./quorums.ts";
import { namedBy, type WireRequest } from "./requests.ts";

/** What all rules read when the trace has ended. */
export interface Ended {
  readonly facts: Facts;
  readonly members: Members;
  /** The index of the last entry that all servers begin with. */
  readonly start: number;
  readonly holdingsOf: (server: string) => Holdings;
  /** How much may be committed by the end of a term, in lines that are missing. */
  readonly findHiddenCommit: (term: number) => number;
}

/** A decision that needs an index to be committed. */
interface Need extends Claim {
  readonly check: () => void;
}

/** Checks the leader of one term, in the order of its own lines. */
export class Leadership {
  readonly #ended: Ended;
  readonly #term: number;
  readonly #server: WireServer;
  readonly #tenure: Tenure;
  /** How much may have been committed before this term. */
  readonly #inherited: number;
  /** The last index at which the leader is known to have an entry of an earlier term. */
  readonly #lastOld: number;
  /** By follower: the best acknowledgement so far. */
  readonly #acknowledged = new Map<string, Credit>();

  /** The event that is being checked. */
  #now: At = 0;

  /** @param committed how much the leaders of earlier terms may have committed */
  constructor(ended: Ended, term: number, server: WireServer, committed: number) {
    this.#ended = ended;
    this.#term = term;
    this.#server = server;
    this.#tenure = server.tenure(term);
    const old = ended.facts.logs.lastUpTo(term, term - 1);
    this.#lastOld = Math.max(old?.index ?? ended.start, ended.start);
    this.#inherited = Math.max(
      committed,
      ended.members.aloneUpTo(old),
      ended.findHiddenCommit(term - 1),
    );
  }

  /**
   * Checks the election, and then each commit, change and applied entry against the
   * acknowledgements that the leader had received before it.
   *
   * @returns how much may be committed when this term ends
   */
  check(): number {
    this.#checkElection();
    const needs = [...this.#commitChecks(), ...this.#changeChecks(), ...this.#applyChecks()];
    needs.sort((a, b) => a.at - b.at);
    const credits = this.#tenure.credits
      .filter((it) => this.#isValidCredit(it))
      .map((it) => this.#bounded(it));
    let taken = 0;
    const takeCreditsBefore = (at: At) => {
      this.#now = at;
      for (; taken < credits.length && (credits[taken] as Credit).at < at; taken++) {
        const credit = credits[taken] as Credit;
        if (credit.index > (this.#acknowledged.get(credit.from)?.index ?? NO_INDEX))
          this.#acknowledged.set(credit.from, credit);
      }
    };
    for (const { at, check } of needs) {
      takeCreditsBefore(at);
      check();
    }
    takeCreditsBefore(Number.POSITIVE_INFINITY);
    const claimed = highestClaim(this.#ended.facts, this.#tenure)?.index ?? NO_INDEX;
    return Math.max(this.#inherited, this.#highestCommittable(), claimed);
  }

  #accuse(finding: Omit<WireFinding, "term">): void {
    this.#ended.facts.findings.add({ ...finding, term: this.#term });
  }

  /**
   * Checks IsMajority: before its first request, the leader had received the votes of a quorum. Its
   * own counts unless it voted for another.
   */
  #checkElection(): void {
    const { led, voters, vote } = this.#tenure;
    // Only receivers have logged its requests. Without its own line, nothing orders the votes.
    if (led === undefined) return;
    const { name } = this.#server;
    const received = [...voters].filter(([, at]) => at < led);
    // Its vote for another server, if there is one.
    const given = vote?.to === name ? undefined : vote;
    const names = [...(given === undefined ? [name] : []), ...received.map(([voter]) => voter)];
    const { members } = this.#ended;
    if (members.canElect([...names, ...this.#listHiddenVoters(led)], this.#term)) return;
    const votes = names.length === 0 ? "no vote" : `the votes of ${joined(names)} only`;
    const own = given === undefined ? "" : `, and it voted for ${given.to} itself`;
    const text = `${name} leads term ${this.#term} with ${votes}${own}${votersOf(members.atElection(this.#term))}`;
    const evidence = [...received.map(([, at]) => at), ...(given ? [given.at] : [])];
    const hasRemoved = names.some((it) => members.wasRemoved(it, this.#term));
    const fits = hasRemoved ? "lateSnapshotResetsMembers" : undefined;
    this.#accuse({ rule: "IsMajority", at: led, evidence, text, fits, lacksMajority: true });
  }

  /** The servers whose votes the leader may have received in missing lines. */
  #listHiddenVoters(led: At): string[] {
    const { name, missing } = this.#server;
    if (!missing.hides(this.#term, led)) return [];
    const mayHaveVoted = (voter: WireServer) => {
      const vote = voter.tenures.get(this.#term)?.vote;
      return vote === undefined ? voter.missing.hides(this.#term) : vote.to === name;
    };
    return [...this.#ended.facts.servers.values()].filter(mayHaveVoted).map((it) => it.name);
  }

  /** The followers whose acknowledgements of an index it may have received in missing lines. */
  #listHiddenHolders(index: number): string[] {
    const { facts } = this.#ended;
    const leader = this.#server;
    const mayHold = (follower: WireServer) =>
      follower !== leader &&
      index <= findHiddenCredit(facts, { leader, follower, term: this.#term }, this.#now);
    return [...facts.servers.values()].filter(mayHold).map((it) => it.name);
  }

  /** An acknowledgement of a heartbeat does not count if its sender cannot have had the entry. */
  #isValidCredit({ from, index, heartbeat }: Credit): boolean {
    const { facts, members, start } = this.#ended;
    if (heartbeat === undefined || index <= start) return true;
    const reply = facts.server(from).heartbeats.get(heartbeatKey(this.#server.name, heartbeat));
    // The sender's lines may be cut.
    if (reply === undefined) return true;
    const holdings = this.#ended.holdingsOf(from);
    const isFounded = (it: WireRequest) =>
      it.kind === "snapshot" || holdings.mayHaveHad(namedBy(it), reply.at);
    if (reply.requests.some(isFounded)) return true;
    const entryTerm = facts.logs.pointAt(this.#term, index)?.term ?? 0;
    return members.mayHaveWritten(from, entryTerm);
  }

  /** An acknowledgement without an id counts only for a request that its sender had received. */
  #bounded(credit: Credit): Credit {
    if (!credit.isBare) return credit;
    const reach = reachOf(this.#ended.facts, credit, this.#server, this.#term);
    return reach < credit.index ? { ...credit, index: reach } : credit;
  }

  #followersWith(index: number): string[] {
    const logged = [...this.#acknowledged.values()]
      .filter((it) => it.index >= index)
      .map((it) => it.from);
    return this.#server.missing.isAny
      ? [...new Set([...logged, ...this.#listHiddenHolders(index)])]
      : logged;
  }

  /** The leader and the followers that have acknowledged an index. */
  #holders(index: number): string[] {
    return [this.#server.name, ...this.#followersWith(index)];
  }

  /** The first entry of this term that would commit an index. */
  #ownFrom(index: number): number {
    return Math.max(index, this.#lastOld + 1);
  }

  #hasQuorum(index: number): boolean {
    return this.#ended.members.canCommit(this.#holders(index), this.#term, index);
  }

  /** Whether the leader can know by now that an index is committed. */
  #isCommitted(index: number): boolean {
    if (index <= this.#inherited || this.#hasQuorum(this.#ownFrom(index))) return true;
    // An entry of any term is committed if all servers have it (section 5.4.2).
    return this.#holders(index).length === this.#ended.facts.servers.size;
  }

  /** The highest acknowledged index that the leader could commit. */
  #highestCommittable(): number {
    const { facts, members } = this.#ended;
    const shown = facts.logs.endOf(this.#term)?.index ?? NO_INDEX;
    const indexes = [...this.#acknowledged.values()].map(({ index }) => Math.min(index, shown));
    const highestBelow = (limit: number) =>
      Math.max(NO_INDEX, ...indexes.filter((it) => it < limit));
    const isOnAll = indexes.length > 0 && indexes.length === facts.servers.size - 1;
    const onAll = isOnAll ? Math.min(...indexes) : NO_INDEX;
    let index = highestBelow(Number.POSITIVE_INFINITY);
    // The answer changes only where the holders or the voters do.
    while (index > this.#lastOld && !this.#hasQuorum(index)) {
      const change = members.inLog(this.#term, index - 1)?.index ?? NO_INDEX;
      index = Math.max(highestBelow(index), Math.min(change, index - 1));
    }
    return Math.max(onAll, index > this.#lastOld ? index : NO_INDEX);
  }

  get #evidence(): At[] {
    return [...this.#acknowledged.values()].flatMap(eventsOf);
  }

  /** One check for each index that the leader has called committed. */
  #commitChecks(): Need[] {
    const { commitShift } = this.#ended.facts.numbering;
    return this.#tenure.commits.map(({ index: logged, at, isSnapshot }) => {
      const index = logged + (isSnapshot ? 0 : commitShift);
      return { index, at, check: () => this.#checkCommit(index, at) };
    });
  }

  /** One check for each entry that the leader has applied by its own count. */
  #applyChecks(): Need[] {
    return this.#tenure.counted.map((it) => ({
      index: it.index,
      at: it.at,
      check: () => this.#checkApplied(it),
    }));
  }

  /**
   * Records whether the leader can know that the index is committed. `Commits` reports it if not.
   */
  #checkApplied(applied: Applied): void {
    const { index } = applied;
    applied.isEarly = !this.#isCommitted(index);
    this.#noteHalfCommit(index);
    const term = this.#term;
    if (!applied.isEarly) {
      const isOwnCommit =
        index > this.#inherited && !mayCommitUnseen(this.#ended, this.#server, term);
      if (isOwnCommit) this.#noteCommit(index, applied.at);
      return;
    }
    const followers = this.#followersWith(index);
    const who = followers.length === 0 ? "no follower has" : `only ${joined(followers)}`;
    const text =
      index <= this.#lastOld && this.#hasQuorum(index)
        ? `no majority has acknowledged an entry of term ${term} (Figure 8 of the paper)`
        : `${who} acknowledged it in term ${term}`;
    applied.count = { term, text, evidence: this.#evidence };
  }

  /** The leader calls an index committed. It must be able to know that. */
  #checkCommit(index: number, at: At): void {
    const { refuted, strayed } = this.#tenure;
    const isKnown = this.#isCommitted(index);
    this.#noteHalfCommit(index);
    // A change of the voters that no line shows may excuse a claim that nobody has acknowledged.
    const isBacked = isKnown && this.#followersWith(index).length > 0;
    if (!isBacked && findLaterTerm(this.#server, this.#term, at) !== undefined) strayed.add(at);

    if (!isKnown) {
      refuted.add(at);
      this.#accuseOfCommit(index, at);
    } else if (index > this.#inherited) this.#noteCommit(index, at);
  }

  #noteHalfCommit(index: number): void {
    const { facts, members } = this.#ended;
    if (!members.showsChange || facts.halfCommit !== undefined || index <= this.#inherited) return;
    const term = this.#term;
    const own = this.#ownFrom(index);
    const voters = members.findHalved(this.#holders(own), term, own);
    if (voters === undefined) return;
    const text = `${this.#server.name} commits entry ${index} in term ${term} with ${voters / 2} of ${voters} voters`;
    facts.halfCommit = { term, text };
  }

  /** A leader that has counted itself must keep the entry, as a follower must. */
  #noteCommit(index: number, at: At): void {
    const { members } = this.#ended;
    const term = this.#term;
    const tenure = this.#tenure;
    const own = this.#ownFrom(index);
    const needsItself = !members.canCommit(this.#followersWith(own), term, own);
    if (!needsItself || index <= (tenure.promise?.index ?? NO_INDEX)) return;
    tenure.promise = { index, at };
    tenure.ownCounts.push(tenure.promise);
  }

  /** Reports a commit without a quorum, or without an entry of the leader's own term. */
  #accuseOfCommit(index: number, at: At): void {
    const { facts, members } = this.#ended;
    const term = this.#term;
    const tenure = this.#tenure;
    // Only the first finding of a rule is shown, and a search among the credits takes long.
    const isFirst = facts.findings.countOf("IsCommitted") === 0;
    const point = facts.logs.pointAt(term, index);
    const claim = `${this.#server.name} calls ${point ? nameOf(point) : `entry ${index}`} committed in term ${term}`;
    const evidence = this.#evidence;
    // A quorum has the entry, but it is of an earlier term.
    if (index <= this.#lastOld && this.#hasQuorum(index)) {
      const text = `${claim}, but no majority has acknowledged an entry of term ${term} (Figure 8 of the paper)`;
      this.#accuse({
        rule: "EntryIsOfThisTerm",
        at,
        evidence,
        text,
        indexes: [index],
        lacksMajority: true,
      });
      return;
    }
    const followers = this.#followersWith(index);
    const who = followers.length === 0 ? "no follower has" : `only ${joined(followers)}`;
    // A credit that is high enough and did not count is one that was withdrawn or bounded.
    const ignored = (isFirst ? tenure.credits : []).find(
      (it) => it.at < at && it.index >= index && !followers.includes(it.from),
    );
    const reply = ignored?.isBare ? "without an id" : "to a heartbeat";
    const why = ignored
      ? `; ${ignored.from} replied with success ${reply}, but had not received that entry`
      : "";
    const voters = members.mayChange ? votersOf(members.inLog(term, index - 1)) : "";
    const behind = [...this.#acknowledged.values()]
      .filter((it) => it.index < index)
      .map((it) => `${it.from} up to index ${it.index}`);
    const others = behind.length === 0 ? "" : ` (${behind.join(", ")})`;
    const later = isFirst ? findLaterTerm(this.#server, term, at) : undefined;
    const moved = later === undefined ? "" : `; it has led or followed in term ${later} since`;
    const text = `${claim}, but ${who} acknowledged it${others}${why}${moved}${voters}`;
    this.#accuse({
      rule: "IsCommitted",
      at,
      evidence: [...evidence, ...(ignored ? eventsOf(ignored) : [])],
      text,
      indexes: [index],
      lacksMajority: true,
    });
  }

  /** One check for each change of the voters that the leader has sent. */
  #changeChecks(): Need[] {
    return this.#ended.members.changesOf(this.#term).flatMap((phase) => {
      const at = phase.shown?.firstSent;
      if (at === undefined) return [];
      return [{ index: phase.index, at, check: () => this.#checkChange(phase, at) }];
    });
  }

  /** Checks a change of the voters by the rules of section 6, at the line that first sends it. */
  #checkChange({ index, members: next, previous }: Phase, at: At): void {
    const now = previous?.members;
    // Null stands for voters that no message shows. Such a change cannot be checked.
    if (!previous || !now || !next) return;
    const term = this.#term;
    const change = `${this.#server.name} changes the voters from ${votersText(now)} to ${votersText(next)} in ${nameOf({ index, term })}`;
    const before = previous.shown ? [previous.shown.at] : [];
    const accuse = (
      rule: WireFinding["rule"],
      evidence: readonly At[],
      why = "",
      fits?: KnownFault,
    ) =>
      this.#accuse({
        rule,
        at,
        evidence,
        text: change + why,
        indexes: [previous.index, index],
        fits,
      });
    if (!this.#isCommitted(previous.index)) {
      const why = `, but the change in entry ${previous.index} is not committed`;
      const endsJoint = isJoint(now) && !isJoint(next) && hasSet(next, listSets(now).at(-1) ?? []);
      // A leader that does not wait for its own joint entry has another bug.
      const isInherited = !this.#ended.members.changesOf(term).includes(previous);
      const fits = endsJoint && isInherited ? "jointPhaseEndsEarly" : undefined;
      accuse("LatestChangeIsCommitted", [...before, ...this.#evidence], why, fits);
    }
    const disjoint = findDisjointQuorums(now, next);
    if (disjoint) accuse(nameQuorumRule(now, next), before, `. ${describeDisjoint(disjoint)}`);
    const { facts, start } = this.#ended;
    // The entries of the start count as committed, and one of them may be of this term.
    const beganWithOwn = (facts.logs.stretches.get(term)?.low ?? index) <= start;
    const hasOneVoter = now.voters.length === 1 && !isJoint(now);
    const keepsSet = listSets(now).some((set) => hasSet(next, set));
    if (facts.header.goesByApplied || beganWithOwn || hasOneVoter || keepsSet) return;
    if (this.#server.missing.hides(term, at)) return;
    const firstOwn = this.#lastOld + 1;
    // Before the first change of the term, only the old voters can have committed that entry.
    const lacksOldQuorum = previous.index < firstOwn && !isQuorum(this.#holders(firstOwn), now);
    // If the change is the first entry of the term, no entry of the term is committed before it.
    if (index === firstOwn || lacksOldQuorum || !this.#hasQuorum(firstOwn))
      accuse("OwnTermIsCommitted", this.#evidence, ", before it has committed in its term");
  }
}

/** Whether a leader may also have committed in a later term: as a single voter, or in missing lines. */
export function mayCommitUnseen({ members }: Ended, server: WireServer, term: number): boolean {
  return members.mayLeadAlone.has(server.name) || server.missing.hides(term + 1);
}

/** `QuorumsMeet` has a name for each kind of change. */
function nameQuorumRule(now: Voters, next: Voters): WireFinding["rule"] {
  if (isJoint(now)) return "EndsJointPhase";
  return isJoint(next) ? "BeginsJointPhase" : "IsOneVoterApart";
}

const votersOf = (phase: Phase | undefined) =>
  phase?.members ? `; the voters are ${votersText(phase.members)}` : "";
