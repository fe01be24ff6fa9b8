import { type Defect, gitHub } from "../defect.ts";

/** What happens in the end, once timing is kind: sections 5.2, 5.3 and 5.6. */
export const progressDefects: readonly Defect[] = [
  {
    name: "SendsNoEntriesAfterARejection",
    does: "After a rejection a leader sends requests without entries, but considers the entries sent.",
    kind: "liveness",
    sources: [gitHub("willemt/raft", 118)],
    planted: [
      {
        file: "src/core/replication.ts",
        find: "    entries: server.log.slice(prevLogIndex + 1, prevLogIndex + count),\n",
        by: `    entries: server.probing.has(peer)
      ? []
      : server.log.slice(prevLogIndex + 1, prevLogIndex + count),
`,
      },
    ],
    seenBy: "oracles",
    because: "A leader need not send anything, so every step is allowed.",
  },
  {
    name: "NeverGoesFurtherBack",
    does: "After a rejection a leader sends the same request again, and never lowers nextIndex.",
    kind: "liveness",
    sources: [gitHub("Hoverbear/old-raft-rs", 99), gitHub("willemt/raft", 102)],
    planted: [
      {
        file: "src/core/replication.ts",
        find: "isLate ? next : nextIndexAfterRefusal(message, server.snapshotIndex);",
        by: "isLate ? next : Math.max(next, nextIndexAfterRefusal(message, server.snapshotIndex));",
      },
    ],
    seenBy: "oracles",
    because: "No guard reads nextIndex, so every step is allowed.",
  },
  {
    name: "GivesUpAfterASplitVote",
    does: "A candidate that is not elected never begins another election.",
    kind: "liveness",
    sources: [gitHub("ktoso/akka-raft", 31), gitHub("atomix/copycat", 123)],
    planted: [
      {
        file: "src/core/step.ts",
        find: '  if (server.role === "Leader") return;\n  if (!mayCampaign(server)) {',
        by: '  if (server.role !== "Follower") return;\n  if (!mayCampaign(server)) {',
      },
    ],
    seenBy: "oracles",
    because: "A server need not do anything, so every step is allowed.",
  },
  {
    name: "DoesNotDrawItsTimeout",
    does: "All servers have the same election timeout, so they split the votes forever.",
    kind: "liveness",
    sources: [
      gitHub("goraft/raft", 13),
      gitHub("databendlabs/openraft", 1838),
      gitHub("f-rustrated/EastGuard", 120),
    ],
    planted: [
      {
        file: "src/fuzz/targets/core/timers.ts",
        find: "this.#electionTimeout + this.#random.below(this.#electionSpread + 1)",
        by: "this.#electionTimeout",
      },
    ],
    seenBy: "oracles",
    because: "The specification has no time, so every step is allowed.",
  },
  {
    name: "OneAloneNeverCommits",
    does: "A leader commits only when it gets a response, so a cluster of one commits nothing.",
    kind: "liveness",
    sources: [gitHub("amino-os/Amino.Run", 143)],
    planted: [
      {
        file: "src/core/step.ts",
        find: "  commitAndApply(server);\n  return first;\n",
        by: "  return first;\n",
      },
      {
        file: "src/core/step.ts",
        find: "  if (server.appendsNoOp) appendNoOp(server);\n  commitAndApply(server);\n",
        by: "  if (server.appendsNoOp) appendNoOp(server);\n",
      },
    ],
    seenBy: "oracles",
    because: "A leader may commit late: each of its steps is one of the spec.",
  },
  {
    name: "StopsAtTheFirstThatIsSilent",
    does: "A leader stops at the first follower that does not respond, and sends nothing to the next ones.",
    kind: "liveness",
    sources: [gitHub("willemt/raft", 79), gitHub("RedisLabs/raft", 49)],
    planted: [
      {
        file: "src/core/step.ts",
        find: "    server.requestsInFlight.set(peer, 0);\n    if (!sendPending",
        by: `    const isSilent = (server.requestsInFlight.get(peer) ?? 0) > 0;
    server.requestsInFlight.set(peer, 0);
    if (isSilent) {
      sendPending(server, peer);
      return;
    }
    if (!sendPending`,
      },
    ],
    seenBy: "oracles",
    because: "A leader need not send anything, so every step is allowed.",
  },
  {
    name: "RejectsWithoutHearingItsLeader",
    does: "A follower that rejects its leader's request does not reset its election timeout.",
    kind: "cost",
    sources: [gitHub("redpanda-data/redpanda", 30817)],
    planted: [
      {
        file: "src/core/replication.ts",
        find: "  hearLeader(server, message, after);\n",
        by: `  const { electionTimerReset } = server.output;
  hearLeader(server, message, after);
  if (!matches) server.output.electionTimerReset = electionTimerReset;
`,
      },
    ],
    seenBy: null,
    because:
      "It costs needless elections, and the specification has no time. After the faults the follower catches up before it times out, so nothing is noticed.",
  },
  {
    name: "DoesNotWaitAfterItsVote",
    does: "A follower that votes does not reset its election timeout, and so disturbs the new leader.",
    kind: "cost",
    sources: [gitHub("jgroups-extras/jgroups-raft", 45)],
    planted: [
      {
        file: "src/core/election.ts",
        find: "  if (voteGranted) server.output.electionTimerReset = true;\n",
        by: "",
      },
    ],
    seenBy: null,
    because: "It costs needless elections, and the specification has no time.",
  },
];
