/** Each safety rule of the small Rafts, with the edit that removes it. */
import type { Language } from "./project.ts";

export const BUGS = {
  "one vote in a term": {
    python: ["and is_free and", "and"],
    javascript: ["&& isFree &&", "&&"],
  },
  "a vote only for a log that is up to date": {
    python: [" and is_up_to_date", ""],
    javascript: [" && lead >= 0", ""],
  },
  "a log's last term counts before its length": {
    python: [
      '(request["lastLogTerm"], request["lastLogIndex"]) >= (self.term_at(len(self.log)), len(self.log))',
      'request["lastLogIndex"] >= len(self.log)',
    ],
    javascript: ["lastLogTerm - this.#termAt(this.log.length) || ", ""],
  },
  "a majority elects": {
    python: ["len(self.votes) >= self.majority", "len(self.votes) >= self.majority - 1"],
    javascript: ["this.votes.size >= this.majority", "this.votes.size >= this.majority - 1"],
  },
  "only a vote of this term counts": {
    python: ['reply["term"] == self.term and reply["voteGranted"]', 'reply["voteGranted"]'],
    javascript: [
      "if (request.term === this.term)",
      "if (request.term === this.term || !request.entries)",
    ],
  },
  "the vote survives a restart": {
    python: ["self.vote_file, [term, voted_for]", "self.vote_file, [term, None]"],
    javascript: ['"vote", [term, votedFor]', '"vote", [term, null]'],
  },
  "the term survives a restart": {
    python: ["read(self.vote_file, [0, None])", "0, None"],
    javascript: ['disk.get("vote") ?? ', ""],
  },
  "the log survives a restart": {
    python: ["read(self.log_file, [])", "read(self.log_file, [])[:-1]"],
    javascript: ['disk.get("log") ??', 'disk.get("log")?.slice(0, -1) ??'],
  },
  "the log survives a crash between two writes": {
    python: [
      "        self.write(self.log_file, log)",
      "        self.write(self.log_file, [])\n        self.write(self.log_file, log)",
    ],
    javascript: [
      'await this.#write("log", log);',
      'await this.#write("log", []); await this.#write("log", log);',
    ],
  },
  "a request of an earlier term is rejected": {
    python: ['if request["term"] < self.term:', "if False:"],
    javascript: ["if (term < this.term) return", "if (false) return"],
  },
  "a higher term ends a leadership": {
    python: ['self.role = "follower"\n            self.save_vote', "self.save_vote"],
    javascript: ['this.role = "follower";\n    await this.#saveVote', "await this.#saveVote"],
  },
  "the previous entry must match": {
    python: [' or self.term_at(before) != request["prevLogTerm"]', ""],
    javascript: ["this.#termAt(prevLogIndex) !== prevLogTerm", "prevLogIndex > this.log.length"],
  },
  "a conflict truncates the log": {
    python: ['old["term"] != new["term"]', "False"],
    javascript: ["old.term !== entries[at].term", "false"],
  },
  "only a conflict truncates the log": {
    python: ['old["term"] != new["term"]', "True"],
    javascript: ["old.term !== entries[at].term", "true"],
  },
  "a truncation begins at the conflict": {
    python: ["before + conflicts[0]]", "before]"],
    javascript: ["prevLogIndex + conflict)", "prevLogIndex)"],
  },
  "a follower commits only what the request covers": {
    python: ['"leaderCommit"], before + len(entries))', '"leaderCommit"], len(self.log))'],
    javascript: ["Math.min(leaderCommit, end)", "Math.min(leaderCommit, this.log.length)"],
  },
  "only an acknowledgement of this term counts": {
    python: [' or reply["term"] != self.term', ""],
    javascript: [
      "if (request.term === this.term)",
      "if (request.term === this.term || reply.success)",
    ],
  },
  "a majority commits": {
    python: ["[-self.majority]", "[1 - self.majority]"],
    javascript: ["all[this.majority - 1]", "all[this.majority - 2]"],
  },
  "only an entry of this term commits by a count (Figure 8)": {
    python: ["if self.term_at(index) == self.term:", "if True:"],
    javascript: ["if (this.#termAt(index) === this.term) ", ""],
  },
} as const satisfies Record<string, Record<Language, readonly [string, string]>>;
