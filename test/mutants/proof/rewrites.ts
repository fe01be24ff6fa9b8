/** Changes of the core that a student might make, and that change no result. */
import type { Defect } from "../defect.ts";

type Rewrite = Pick<Defect, "name" | "planted">;

function rewrite(name: string, file: string, ...edits: (readonly [string, string])[]): Rewrite {
  return { name, planted: edits.map(([find, by]) => ({ file: `src/core/${file}`, find, by })) };
}

export const REWRITES: readonly Rewrite[] = [
  rewrite(
    "RenamesAFunction",
    "election.ts",
    ["hasQuorum(server, votesIn)", "hasQuorum(server, countVotes)"],
    ["function votesIn(", "function countVotes("],
  ),
  rewrite(
    "ExtractsAHelper",
    "election.ts",
    [
      `  const voteGranted =
    !rules.termIsStale(server, message) &&
    rules.voteIsFree(server, message, vote) &&
    rules.logIsUpToDate(server, message);
`,
      "  const voteGranted = mayVote(server, message);\n",
    ],
    [
      "/** The number of votes that",
      `function mayVote(server: Server, message: RequestVoteRequest): boolean {
  if (server.rules.termIsStale(server, message)) return false;
  if (!server.rules.logIsUpToDate(server, message)) return false;
  return server.rules.voteIsFree(server, message, voteAfter(server, message));
}

/** The number of votes that`,
    ],
  ),
  rewrite("ReturnsEarly", "election.ts", [
    "    adoptTerm(server, message);\n  } else if (",
    `    adoptTerm(server, message);
    completeStep(server, "HandleRequestVoteResponse", { received: message });
    return;
  }
  if (`,
  ]),
  rewrite("SwapsBranches", "replication.ts", [
    `  const kept = rules.entriesAgree(server, message)
    ? server.log.lastIndex
    : rules.logBeforeConflict(server, message);
`,
    `  let kept: Index;
  if (!rules.entriesAgree(server, message)) {
    kept = rules.logBeforeConflict(server, message);
  } else {
    kept = server.log.lastIndex;
  }
`,
  ]),
  rewrite("LoopsInPlaceOfEvery", "server.ts", [
    "  return voterSets.every((voters) => rules.isMajority(server, count(server, what, voters), voters));\n",
    `  for (const voters of voterSets) {
    if (!rules.isMajority(server, count(server, what, voters), voters)) return false;
  }
  return true;
`,
  ]),
  rewrite("LoopsInPlaceOfFilter", "reads.ts", [
    "  server.reads = server.reads.filter((other) => other !== read);\n",
    `  const waiting: Read[] = [];
  for (const other of server.reads) {
    if (other !== read) waiting.push(other);
  }
  server.reads = waiting;
`,
  ]),
  rewrite("LoopsInPlaceOfFind", "reads.ts", [
    "  const same = server.reads.find((read) => read.round === round && read.index === index);\n",
    `  let same: Read | undefined;
  for (const read of server.reads) {
    if (read.round !== round || read.index !== index) continue;
    same = read;
    break;
  }
`,
  ]),
  rewrite("TakesATernaryForMax", "reads.ts", [
    "Math.max(confirmed, message.round)",
    "message.round > confirmed ? message.round : confirmed",
  ]),
  rewrite("AppliesDeMorgan", "commitment.ts", [
    "index <= server.lastApplied || !server.rules.mayApply(server, index)",
    "!(index > server.lastApplied && server.rules.mayApply(server, index))",
  ]),
  rewrite(
    "CallsForEach",
    "reads.ts",
    ["  for (const peer of server.peers) {\n", "  server.peers.forEach((peer) => {\n"],
    [
      '  }\n  completeStep(server, "ConfirmLeadership"',
      '  });\n  completeStep(server, "ConfirmLeadership"',
    ],
  ),
  rewrite("SwitchesOnTheRole", "commitment.ts", [
    '  if (server.role !== "Leader") return 0;\n',
    `  switch (server.role) {
    case "Follower":
    case "Candidate":
      return 0;
  }
`,
  ]),
  rewrite("ComparesWithHalf", "rules.ts", [
    "2 * servers > voters.length",
    "servers > voters.length / 2",
  ]),
  rewrite(
    "RenamesAPrivateField",
    "log.ts",
    ["  #snapshotTerm: Term;", "  #baseTerm: Term;"],
    ["this.#snapshotTerm = snapshotTerm;", "this.#baseTerm = snapshotTerm;"],
    ["return this.#snapshotTerm;", "return this.#baseTerm;"],
    ["? this.#snapshotTerm :", "? this.#baseTerm :"],
    ["this.#snapshotTerm = term;", "this.#baseTerm = term;"],
    ["this.#snapshotTerm = lastIncludedTerm;", "this.#baseTerm = lastIncludedTerm;"],
  ),
  {
    name: "CountsElections",
    planted: [
      rewrite("", "election.ts", [
        "  server.votesGranted.clear();",
        "  server.elections++;\n  server.votesGranted.clear();",
      ]),
      rewrite("", "server.ts", [
        "  readonly appendsNoOp: boolean;",
        "  readonly appendsNoOp: boolean;\n  elections: number;",
      ]),
      rewrite("", "start.ts", [
        "    nextIndexAtElection: 1,",
        "    nextIndexAtElection: 1,\n    elections: 0,",
      ]),
    ].flatMap(({ planted }) => planted),
  },
  rewrite(
    "MovesALoopOfSteps",
    "step.ts",
    [
      "  // @invariant KeepsMembers(old, server)\n  for (const peer of server.peers) sendPending(server, peer);\n",
      "  sendToAll(server);\n",
    ],
    [
      "/** The messages that Figure 2 does not have. */",
      `function sendToAll(server: Server): void {
  // @invariant KeepsMembers(old, server)
  for (const peer of server.peers) sendPending(server, peer);
}
`,
    ],
  ),
  rewrite(
    "LoopsWithWhile",
    "sending.ts",
    ["  for (;;) {\n", "  while (true) {\n"],
    ["    if (count <= 0) break;\n", "    if (count < 1) return sent;\n"],
  ),
];
