/**
 * Counts the states in which a rule of the paper decides, from the lines of a wire trace. It follows
 * what a correct server would have after those messages. No verdict depends on it.
 */

import { WAYS, type Way, type WayCounts } from "./paper-rules.ts";
import type { Gist } from "./reading/dialect.ts";

/** Each type has only its own fields. */
interface Message {
  readonly type: Gist["kind"];
  readonly from: string;
  readonly to: string;
  readonly id: number | readonly number[];
  readonly term: number;
  readonly lastLogIndex: number;
  readonly lastLogTerm: number;
  readonly voteGranted: boolean;
  readonly prevLogIndex: number;
  readonly prevLogTerm: number;
  readonly entries: readonly { readonly term: number }[];
  readonly leaderCommit: number;
  readonly success: boolean;
  readonly lastIncludedIndex: number;
  readonly lastIncludedTerm: number;
}

interface Line {
  readonly server: string;
  readonly sent?: Message;
  readonly received?: Message;
}

/** What a server has only for one term. */
class TermState {
  role: "follower" | "candidate" | "leader" = "follower";
  votedFor: string | null = null;
  /** The candidate whose request has brought the term. */
  learntFrom: string | null = null;
  hasHeardLeader = false;
  hasRestartedSinceVote = false;
  readonly votes = new Set<string>();
  readonly matchIndex = new Map<string, number>();
}

class Server {
  term = 0;
  inTerm = new TermState();
  /** By index, as far as messages have shown them. Those beyond `lastIndex` mean nothing. */
  readonly terms = new Map<number, number>();
  lastIndex = 0;
  commitIndex = 0;
  /** What a restart and a campaign would test now. It depends on how the log last changed. */
  stored: Way | null = null;
  /** The same, from a restart until a leader changes the log. */
  recovered: Way | null = null;

  /** @returns undefined if the entry is missing, or was never shown */
  getTerm(index: number): number | undefined {
    return index > this.lastIndex ? undefined : this.terms.get(index);
  }

  /** Puts an entry into the log. A conflict removes all that follow. */
  put(index: number, term: number, way: Way): void {
    if (index > this.lastIndex || (this.terms.get(index) ?? term) !== term) {
      this.lastIndex = index;
      this.stored = way;
      this.recovered = null;
    }
    this.terms.set(index, term);
  }

  enter(term: number): void {
    this.term = term;
    this.inTerm = new TermState();
  }
}

export class RuleCounter {
  readonly counts = Object.fromEntries(WAYS.map((way) => [way, 0])) as WayCounts;
  readonly #servers = new Map<string, Server>();
  /** The last index of each AppendEntries request, by its id. */
  readonly #ends = new Map<unknown, number>();
  /** How many other servers a majority needs. */
  readonly #needed: number;

  constructor(servers: number) {
    this.#needed = Math.floor(servers / 2);
  }

  /** Takes the next line after the header. */
  take(line: object): void {
    const { server: name, sent, received } = line as Line;
    const server = this.#servers.getOrInsertComputed(name, () => new Server());
    if (sent !== undefined) this.#send(name, server, sent);
    else if (received !== undefined) this.#receive(name, server, received);
    else this.#restart(name, server);
  }

  #count(way: Way, occurs = true): void {
    if (occurs) this.counts[way]++;
  }

  #restart(name: string, server: Server): void {
    const { inTerm } = server;
    this.#count("restartAfterOwnTerm", inTerm.votedFor === name);
    this.#count("restartAfterLearntTerm", inTerm.votedFor === null && server.term > 0);
    inTerm.role = "follower";
    inTerm.hasRestartedSinceVote = inTerm.votedFor !== null;
    server.recovered = server.stored;
    server.commitIndex = 0;
  }

  #send(name: string, server: Server, message: Message): void {
    const { type, term } = message;
    if (type === "RequestVoteRequest" && term > server.term) this.#campaign(name, server, message);
    if (term !== server.term) return;
    if (type === "RequestVoteResponse" && message.voteGranted) server.inTerm.votedFor = message.to;
    if (type === "AppendEntriesRequest") this.#replicate(server, message);
  }

  #campaign(name: string, server: Server, { term, lastLogIndex, lastLogTerm }: Message): void {
    const { role, votes } = server.inTerm;
    this.#count(role === "candidate" ? "candidateTimesOut" : "followerTimesOut");
    this.#count("oneVoteShort", role === "candidate" && votes.size === this.#needed - 1);
    if (server.recovered !== null) this.#count(server.recovered);
    server.recovered = null;
    server.enter(term);
    server.inTerm.role = "candidate";
    server.inTerm.votedFor = name;
    server.lastIndex = lastLogIndex;
    server.terms.set(lastLogIndex, lastLogTerm);
  }

  #replicate(server: Server, { id, prevLogIndex, entries, leaderCommit }: Message): void {
    const end = prevLogIndex + entries.length;
    // With three servers, the leader's own copy is one too few. Only a later request can show a commit.
    const isAgain = entries.length > 0 && prevLogIndex + 1 < server.lastIndex;
    this.#count(
      "oneCopyShort",
      isAgain && countHolders(server, prevLogIndex + 1) === this.#needed - 1,
    );
    this.#ends.set(id, end);
    server.inTerm.role = "leader";
    server.commitIndex = leaderCommit;
    for (const [offset, { term }] of entries.entries())
      server.put(prevLogIndex + 1 + offset, term, "campaignAfterLeading");
  }

  #receive(name: string, server: Server, message: Message): void {
    const { type, term, from } = message;
    const isReply = type.endsWith("Response");
    const isCampaign = type === "RequestVoteRequest";
    if (term > server.term) {
      const { role } = server.inTerm;
      if (!isReply)
        this.#count(isCampaign ? "termFromCandidate" : "termFromLeader", role === "leader");
      else if (role !== "follower")
        this.#count(role === "leader" ? "termFromReply" : "termFromVoter");
      server.enter(term);
      if (isCampaign) server.inTerm.learntFrom = from;
    }
    if (!isReply && !isCampaign && term === server.term) {
      this.#count("rivalLeads", server.inTerm.role === "candidate");
      server.inTerm.role = "follower";
      server.inTerm.hasHeardLeader = true;
    }
    if (isCampaign) this.#decideVote(name, server, message);
    else if (type === "RequestVoteResponse") this.#takeVote(server, message);
    else if (type === "AppendEntriesRequest") this.#append(server, message);
    else if (type === "AppendEntriesResponse") this.#takeAcknowledgement(server, message);
    else if (type === "InstallSnapshotRequest") this.#install(server, message);
  }

  /** A rule decides only if no other one rejects the request. */
  #decideVote(
    name: string,
    server: Server,
    { term, from, lastLogIndex, lastLogTerm }: Message,
  ): void {
    const { votedFor, hasHeardLeader, hasRestartedSinceVote, learntFrom } = server.inTerm;
    const ownTerm = server.getTerm(server.lastIndex) ?? 0;
    const isShorter = lastLogIndex < server.lastIndex;
    const isUpToDate = lastLogTerm > ownTerm || (lastLogTerm === ownTerm && !isShorter);
    const isFree = votedFor === null || votedFor === from;
    if (term < server.term) this.#count("oldCandidate", isFree && isUpToDate);
    else if (isFree) {
      this.#count("shorterLog", lastLogTerm === ownTerm && isShorter && ownTerm > 0);
      this.#count("olderLog", lastLogTerm < ownTerm && !isShorter);
    } else if (isUpToDate) {
      const isOwn = votedFor === name;
      this.#count(isOwn ? "rivalAfterOwnRestart" : "rivalAfterRestart", hasRestartedSinceVote);
      if (hasHeardLeader) this.#count("rivalAfterLeader");
      else if (isOwn) this.#count("rivalOfCandidate");
      else this.#count(learntFrom === votedFor ? "rivalInNewTerm" : "rivalInKnownTerm");
    }
  }

  #takeVote(server: Server, { term, from, voteGranted }: Message): void {
    if (server.inTerm.role !== "candidate") return;
    if (term < server.term) this.#count("lateVote", voteGranted);
    else if (voteGranted) server.inTerm.votes.add(from);
    else this.#count("rejection");
  }

  #append(server: Server, request: Message): void {
    const { term, prevLogIndex, prevLogTerm, entries, leaderCommit } = request;
    const { lastIndex } = server;
    const differs = (index: number, other: number) => (server.getTerm(index) ?? other) !== other;
    const fits = prevLogIndex <= lastIndex && !differs(prevLogIndex, prevLogTerm);
    if (term < server.term) this.#count("oldLeader", fits);
    else this.#count(prevLogIndex > lastIndex ? "previousMissing" : "previousDiffers", !fits);
    if (term < server.term || !fits) return;
    const end = prevLogIndex + entries.length;
    const conflicts = entries.some((entry, offset) =>
      differs(prevLogIndex + 1 + offset, entry.term),
    );
    this.#count("conflict", conflicts);
    const isOld = end < lastIndex && server.getTerm(lastIndex) === term;
    this.#count("oldHeartbeat", isOld && entries.length === 0);
    this.#count("oldEntries", isOld && entries.length > 0 && end > server.commitIndex);
    this.#count("overlap", !conflicts && prevLogIndex < lastIndex && end > lastIndex);
    this.#count("commitBeyondRequest", !conflicts && end < Math.min(leaderCommit, lastIndex));
    this.#count("commitJumps", Math.min(leaderCommit, end) > server.commitIndex + 1);
    server.commitIndex = Math.max(server.commitIndex, Math.min(leaderCommit, end));
    for (const [offset, entry] of entries.entries())
      server.put(prevLogIndex + 1 + offset, entry.term, "campaignAfterFollowing");
  }

  #takeAcknowledgement(server: Server, { term, from, id, success }: Message): void {
    const { role, matchIndex } = server.inTerm;
    const end = this.#ends.get([id].flat()[0]);
    if (role !== "leader" || end === undefined) return;
    if (term < server.term) this.#count("oldAcknowledgement", success);
    else if (!success) this.#count("mismatch");
    else if (end > (matchIndex.get(from) ?? 0)) {
      matchIndex.set(from, end);
      this.#count("logHasGrown", end < server.lastIndex);
      const isInherited = end > server.commitIndex && (server.getTerm(end) ?? term) < term;
      this.#count("inheritedEntry", isInherited && countHolders(server, end) === this.#needed);
    }
  }

  #install(server: Server, { term, lastIncludedIndex: index, lastIncludedTerm }: Message): void {
    if (term < server.term) this.#count("snapshotOfOldTerm", index > server.commitIndex);
    else if (index <= server.commitIndex) this.#count("oldSnapshot", index < server.commitIndex);
    else {
      const matches = (server.getTerm(index) ?? lastIncludedTerm) === lastIncludedTerm;
      this.#count("snapshotBeyondLog", index > server.lastIndex);
      this.#count(matches ? "snapshotOfPrefix" : "snapshotOverConflict", index < server.lastIndex);
      if (!matches || index > server.lastIndex) {
        server.terms.clear();
        server.lastIndex = 0;
      }
      server.put(index, lastIncludedTerm, "campaignAfterSnapshot");
      server.commitIndex = index;
    }
  }
}

/** How many followers have acknowledged this index to their leader. */
function countHolders(leader: Server, index: number): number {
  return [...leader.inTerm.matchIndex.values()].filter((matched) => matched >= index).length;
}
