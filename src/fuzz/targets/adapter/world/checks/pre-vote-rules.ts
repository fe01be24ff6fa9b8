/**
 * Holds a Raft to the rules of pre-votes that it has offered. The checker's `PreVoteWatch` has the
 * rules. This adds what only a simulator knows: the clocks, the disks and the members.
 */
import {
  type Call,
  PRE_VOTE_RULES,
  type PreVoteRule,
  PreVoteWatch,
} from "../../../../../../trace-check/index.ts";
import { electionTicksOf } from "../../protocol/offers.ts";
import type { AdapterOffers } from "../../protocol/protocol.ts";
import type { AdapterHost } from "../host.ts";
import { isMajority, type Members } from "../members.ts";
import type { MoveRecord } from "../move-record.ts";
import type { Situation } from "../situations.ts";
import type { AdvisedViolation } from "./extra-checker.ts";

/** The offer `stickyLeader` demands these, and `preVotes` all others. */
const OF_A_STICKY_LEADER: readonly PreVoteRule[] = [
  "LeaderRejects",
  "FollowerRejects",
  "PreVotesUnderLeader",
];

/** Some Rafts adopt the term that the sender is in. That term has begun, so this design does no harm. */
const SENDERS_TERM = "HandleQuestion@sendersTerm";

/** What `--allow` takes. */
export const PRE_VOTE_NAMES: readonly string[] = [...Object.keys(PRE_VOTE_RULES), SENDERS_TERM];

const TRANSFER = /timeout.?now|transfer|hand.?over/i;

/** What the rules read of a run. */
export interface WatchedCluster {
  readonly situations: Set<Situation>;
  readonly offers: AdapterOffers;
  readonly hosts: readonly AdapterHost[];
  readonly members: Members;
  readonly records: readonly MoveRecord[];
  readonly commitQuorum: number | null;
}

/** A follower has answered its leader, and has had so many ticks since. */
interface Contact {
  readonly leader: string;
  readonly term: number;
  ticks: number;
}

/** An answer may leave out what has not changed. */
function completeState({ state, lastEntry }: AdapterHost, shown: Call["state"]): Call["state"] {
  const role = state.isPreCandidate ? "Follower" : (state.role as Call["state"]["role"]);
  const hasLog = shown.log !== undefined || shown.lastLogIndex !== undefined;
  return {
    ...shown,
    currentTerm: state.term,
    role,
    // Only the checker knows all ways to write a vote for nobody.
    ...(state.vote === null && shown.votedFor === undefined && { votedFor: null }),
    ...(!hasLog && { lastLogIndex: lastEntry?.index, lastLogTerm: lastEntry?.term }),
  };
}

/** Watches one run. */
export class PreVoteRules {
  readonly #cluster: WatchedCluster;
  readonly #watch = new PreVoteWatch({ voters: [] });
  readonly #contacts = new Map<AdapterHost, Contact>();
  /** The latest term in which a leader may have made way. A pre-vote may then ignore that leader. */
  #transferTerm = -1;
  #hasBegun = false;

  constructor(cluster: WatchedCluster) {
    this.#cluster = cluster;
  }

  /** Call it for each answer, also for one that shows nothing. */
  beforeAnswer({ host, call, received }: MoveRecord): void {
    const { offers, hosts, records } = this.#cluster;
    // The trace holds back the lines of the first starts.
    if (!this.#hasBegun && records.length > hosts.length) {
      this.#hasBegun = true;
      for (const each of hosts) this.#watch.begin(each.id, completeState(each, {}));
    }
    if (call?.do === "handover" || call?.do === "stop" || TRANSFER.test(received?.type ?? ""))
      this.#transferTerm = Math.max(...hosts.map(({ state }) => state.term));

    const contact = this.#contacts.get(host);
    if (contact === undefined) return;
    // Half of the timeout leaves room for a Raft that counts its ticks in another way.
    const isRecent = call?.do !== "tick" || 2 * ++contact.ticks < electionTicksOf(offers);
    if (!isRecent || call?.do === "timeout" || call?.do === "start") this.#contacts.delete(host);
  }

  /**
   * Call it while the host has the counts of pending work from before the answer.
   *
   * @returns the offered rules that the answer breaks
   */
  check(record: MoveRecord, line: Call, shift: number): readonly AdvisedViolation[] {
    const { offers, records } = this.#cluster;
    const { host, received } = record;
    // The contact before the call counts, because an election ends it.
    const heardLeader = this.#findHeardLeader(host, line);
    const sendersTerm = (received && records[received.sentIn]?.state?.term) ?? Infinity;
    const broken = this.#watch.take({ ...line, state: completeState(host, line.state) }, shift, {
      heardLeader,
      mayBeForced: sendersTerm <= this.#transferTerm || !this.#hasSettledMembers(host),
      isWriting: host.pendingWrites > 0 || host.mayStop,
      mayElect: (granters) => this.#mayElect(host, granters),
    });
    this.#noteSituations(host, line, heardLeader);
    this.#noteContact(record, line);

    return broken
      .filter(({ rule }) => offers[OF_A_STICKY_LEADER.includes(rule) ? "stickyLeader" : "preVotes"])
      .map(({ rule, text, raisesTerm }) => {
        const advice = `${PRE_VOTE_RULES[rule]} (${rule} in spec/extensions/RaftPreVote.tla)`;
        const violation = { property: rule, explanation: text, advice };
        const isSendersTerm = host.state.term === sendersTerm && raisesTerm;
        return rule === "HandleQuestion" && isSendersTerm
          ? { ...violation, narrowName: SENDERS_TERM }
          : violation;
      });
  }

  #findHeardLeader(host: AdapterHost, line: Call): string | undefined {
    // Any other message or request may make a correct server forget its leader.
    const isAsking = line.preVotes?.sent.some(({ kind }) => kind === "request") === true;
    const hasOtherInput =
      line.preVotes?.received === undefined && (line.received ?? line.otherReceived);
    if (isAsking || hasOtherInput) this.#contacts.delete(host);

    const contact = this.#contacts.get(host);
    if (contact === undefined || contact.term <= this.#transferTerm || host.mayStop)
      return undefined;
    return this.#hasSettledMembers(host) ? contact.leader : undefined;
  }

  /** Only a reply shows that the follower has handled its leader's request in this call. */
  #noteContact({ host, received, sent = [] }: MoveRecord, line: Call): void {
    const { role, term } = host.state;
    if (role !== "Follower" || term !== (this.#contacts.get(host)?.term ?? term))
      this.#contacts.delete(host);

    const isOfLeader =
      line.received?.type === "AppendEntriesRequest" && line.received.term === term;
    if (role !== "Follower" || !isOfLeader || received === undefined) return;
    const leader = received.from;
    const isVoter = this.#cluster.members.inUse(host).voterSets.every((it) => it.includes(leader));
    if (isVoter && host.pendingWrites === 0 && sent.some(({ to }) => to === leader))
      this.#contacts.set(host, { leader, term, ticks: 0 });
  }

  /** The specification has fixed members. A leader that is removed may free its followers at once. */
  #hasSettledMembers(host: AdapterHost): boolean {
    const { members } = this.#cluster;
    const { committed } = members;
    const leader = this.#contacts.get(host)?.leader ?? host.id;
    const [voters = []] = committed.voterSets;
    const isSettled = !members.isChanging(host) && members.inUse(host) === committed;
    return members.knowsLogs && isSettled && voters.includes(host.id) && voters.includes(leader);
  }

  /** It may have asked under any configuration up to its last one. */
  #mayElect(host: AdapterHost, granters: readonly string[]): boolean {
    const { members, commitQuorum } = this.#cluster;
    if (commitQuorum !== null || !members.knowsLogs) return true;
    return [...members.history, ...members.listUsable(host, 0)].some(({ voterSets }) =>
      voterSets.every((voters) => isMajority(granters, voters)),
    );
  }

  #noteSituations(host: AdapterHost, { preVotes }: Call, heardLeader: string | undefined): void {
    if (preVotes === undefined) return;
    const { received, sent } = preVotes;
    if (sent.some((each) => each.kind === "reply" && each.isGranted))
      this.#cluster.situations.add("preVoteGranted");
    if (received?.kind !== "request") return;
    if ((received.lastLogTerm ?? Infinity) < (host.lastEntry?.term ?? 0))
      this.#cluster.situations.add("preVoteWithOldLog");
    if (heardLeader !== undefined) this.#cluster.situations.add("preVoteUnderLeader");
  }
}
