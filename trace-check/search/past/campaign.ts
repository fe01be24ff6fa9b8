import type { Message } from "../../kernel/read/read-message.ts";
import { isLater } from "../../violations/wire/logs.ts";
import { mayElect } from "../wire/quorums.ts";
import { makeReply, makeVoteRequest } from "./made-up.ts";
import type { Player, Stage } from "./stage.ts";
import type { Log } from "./tree.ts";

export class Campaign {
  readonly #stage: Stage;
  readonly #candidate: Player;
  readonly #wins: boolean;
  readonly #claim: Log;
  readonly #voters: Set<number>;

  constructor(stage: Stage, candidate: Player, { wins }: { wins: boolean }) {
    const { claims, base } = stage.tree.get(stage.term);
    this.#stage = stage;
    this.#candidate = candidate;
    this.#wins = wins;
    this.#claim = claims.get(candidate.id) ?? (wins ? base : undefined) ?? candidate.log;
    this.#voters = new Set([candidate.id]);
  }

  play(): void {
    const { term, demands } = this.#stage;
    const candidate = this.#candidate;
    if (candidate.opening.highestTerm < term) return;

    this.#sendLoggedMessages();
    this.#collectVotesOfState();
    if (!this.#wins) return;

    if (demands.led.has(term)) {
      this.#collectQuorum([]);
      this.#receiveLoggedVotes();
      const state = { role: "Candidate", votedFor: candidate.id };
      if (candidate.vote === 0) this.#stage.write(candidate, { state }, this.#claim);
    } else if (demands.findLastTerm(candidate.id) >= term)
      this.#collectQuorum(this.#listLoggedVoters(candidate));
  }

  /** The messages that the trace receives or answers. */
  #sendLoggedMessages(): void {
    const stage = this.#stage;
    const { id } = this.#candidate;
    for (const request of stage.listInFlight("Ask")) if (request.from === id) this.#send(request);
    for (const vote of stage.listInFlight("Vote")) if (vote.to === id) this.#ask(vote, [vote]);
    for (const vote of stage.listOrphans("Vote")) if (vote.to === id) this.#ask(vote, []);
  }

  #collectVotesOfState(): void {
    const { role, votesGranted = [] } = this.#stage.findState(this.#candidate);
    const [first] = this.#candidate.opening.lines[0]?.received ?? [];
    for (const voter of role === "Candidate" ? votesGranted : []) {
      if (first?.kind === "Vote" && first.from === voter) this.#voters.add(voter);
      if (!this.#voters.has(voter)) this.#collect(voter);
    }
  }

  /** @param later the voters whose votes come within the trace */
  #collectQuorum(later: readonly number[]): void {
    const candidate = this.#candidate;
    const counting = this.#stage.count(this.#claim, candidate.commitIndex);
    const hasVoted = (it: number) => this.#voters.has(it) || later.includes(it);

    // A candidate that still asks a server has its vote only by a logged reply.
    const asked = candidate.opening.lines.flatMap(({ sent }) =>
      sent.flatMap((it) => (it.kind === "Ask" && it.term === this.#stage.term ? it.to : [])),
    );
    const granted = this.#listLoggedVoters(candidate);
    const awaited = asked.filter((it) => !granted.includes(it));
    const rank = (it: Player) =>
      awaited.includes(it.id) ? 0 : this.#rankVoter(it, candidate.id, this.#claim);

    for (const peer of this.#stage.listPeers(candidate).sort((a, b) => rank(b) - rank(a)))
      if (!mayElect(counting, hasVoted) && !hasVoted(peer.id) && rank(peer) > 0)
        this.#collect(peer.id);
  }

  /** The lines of a voter may begin before the election, and those of its winner after it. */
  #receiveLoggedVotes(): void {
    const stage = this.#stage;
    const counting = stage.count(this.#claim, this.#candidate.commitIndex);
    for (const voter of stage.players) {
      if (mayElect(counting, (it) => this.#voters.has(it)) || this.#voters.has(voter.id)) continue;
      if (stage.receiveLogged(this.#candidate, voter, ({ kind }) => kind === "Vote"))
        this.#voters.add(voter.id);
    }
  }

  #collect(voter: number): void {
    const envelope = { from: this.#candidate.id, to: voter, term: this.#stage.term };
    const vote = makeReply(makeVoteRequest(envelope, this.#claim));
    this.#ask(vote, [vote]);
    this.#stage.write(this.#candidate, { received: [vote] });
    this.#voters.add(voter);
  }

  /** A voter gets the request that leads to its vote. */
  #ask({ from: voter, to: candidate, id }: Message, sent: readonly Message[]): void {
    const stage = this.#stage;
    const request = makeVoteRequest(
      { from: candidate, to: voter, term: stage.term, id },
      this.#claim,
    );
    this.#send(request);
    stage.get(voter).vote = candidate;
    stage.write(stage.get(voter), { received: [request], sent, state: { votedFor: candidate } });
  }

  #send(request: Message): void {
    const candidate = this.#candidate;
    const votedFor = this.#stage.findState(candidate).votedFor === 0 ? undefined : candidate.id;
    candidate.vote = candidate.id;
    this.#stage.write(
      candidate,
      { sent: [request], state: { role: "Candidate", votedFor } },
      this.#claim,
    );
  }

  /** The voters whose votes the candidate receives within the trace, before it leads. */
  #listLoggedVoters({ opening }: Player): number[] {
    const voters: number[] = [];
    const isOf = (kind: Message["kind"]) => (it: Message) =>
      it.kind === kind && it.term === this.#stage.term;
    for (const { received, sent, state } of opening.lines) {
      voters.push(...received.filter(isOf("Vote")).map(({ from }) => from));
      if (
        sent.some(isOf("Entries")) ||
        (state.role === "Leader" && state.currentTerm === this.#stage.term)
      )
        break;
    }
    return voters;
  }

  /** How likely a server has voted for a candidate before the trace. 0 if it cannot have. */
  #rankVoter(voter: Player, candidate: number, claim: Log): number {
    const logged = [...voter.opening.answered.keys()].find(
      (it) => it.kind === "Vote" && it.term === this.#stage.term,
    );
    const own = this.#stage.tree.get(this.#stage.term).claims.has(voter.id) ? voter.id : undefined;
    const vote = voter.vote || (this.#stage.findState(voter).votedFor ?? logged?.to ?? own);
    const log = this.#stage.opening.header.format === "wire" ? voter.promised : voter.log;
    if ((vote ?? candidate) !== candidate || isLater(log, claim)) return 0;

    // A server keeps a vote that it has sent.
    const losesVote = voter.opening.lines.some(
      ({ state }) =>
        state.currentTerm === this.#stage.term && (state.votedFor ?? candidate) !== candidate,
    );
    if (losesVote) return 0;
    return (
      1 + Number(vote === candidate) + 2 * Number(voter.opening.likelyTerm >= this.#stage.term)
    );
  }
}
