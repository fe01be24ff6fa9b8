/**
 * The edits that give the small Raft in JavaScript a pre-vote. It compares the logs by itself, so it
 * stays right when a bug is planted in the real vote, and hides that bug as well as it can.
 */

const METHODS = `  #hasLeader() {
    return this.role === "leader" || Date.now() - this.heardAt < 0.7 * ELECTION_TIMEOUT;
  }

  #askForPreVotes() {
    this.#resetTimer();
    const [term, granted] = [this.term, new Set([this.me])];
    const end = { lastLogIndex: this.log.length, lastLogTerm: this.#termAt(this.log.length) };
    const request = { type: "RequestVoteRequest", preVote: true, term: term + 1, ...end };
    const count = async (peer, reply) => {
      if (!reply.voteGranted) return this.#adopt(reply.term);
      const hasWon = granted.add(peer).size === this.majority;
      if (hasWon && this.term === term && !this.#hasLeader()) await this.#campaign();
    };
    for (const peer of this.peers)
      this.call(peer, request).then((reply) => reply && this.#inTurn(() => count(peer, reply)));
  }

  #onPreVote({ term, lastLogIndex, lastLogTerm }) {
    const ownTerm = this.#termAt(this.log.length);
    const isComplete = (lastLogTerm - ownTerm || lastLogIndex - this.log.length) >= 0;
    const voteGranted = term > this.term && isComplete && !this.#hasLeader();
    const reply = { type: "RequestVoteResponse", preVote: true, voteGranted };
    return { ...reply, term: voteGranted ? term : this.term };
  }

`;

export const PRE_VOTE: readonly (readonly [string, string])[] = [
  [": this.#campaign());", ": this.#askForPreVotes());"],
  ["  async #campaign() {", `${METHODS}  async #campaign() {`],
  [
    "  handle(request) {",
    "  handle(request) {\n    if (request.preVote) return this.#inTurn(() => this.#onPreVote(request));",
  ],
  [
    'this.role = "follower";\n    this.#resetTimer();',
    'this.role = "follower";\n    this.heardAt = Date.now();\n    this.#resetTimer();',
  ],
];
