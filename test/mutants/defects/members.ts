import { type Defect, gitHub } from "../defect.ts";

const LEGAL_ELECTION = "The spec lets any server begin an election: each step is one of the spec.";

/** Changes of the members: section 6, and chapter 4 of the dissertation. */
export const memberDefects: readonly Defect[] = [
  {
    name: "CountsTheUnion",
    does: "While old and new voters rule together, a majority of all of them is enough.",
    kind: "safety",
    sources: [gitHub("microsoft/CCF", 3948)],
    planted: [
      {
        file: "src/core/rules.ts",
        find: "? [configuration.voters, configuration.newVoters]",
        by: "? [[...new Set([...configuration.voters, ...configuration.newVoters])]]",
      },
    ],
    seenBy: "trace check",
  },
  {
    name: "BeginsASecondChange",
    does: "A leader changes the members again before the last change is committed.",
    kind: "safety",
    sources: [gitHub("RedisLabs/redisraft", 17)],
    planted: [
      {
        file: "src/core/rules.ts",
        find: "(server.log.configurations.at(-1)?.index ?? 0) <= server.commitIndex,",
        by: "server.commitIndex >= 0,",
      },
    ],
    seenBy: "trace check",
  },
  {
    name: "ChangesBeforeItsTermIsCommitted",
    does: "A new leader adds or removes a voter before an entry of its term is committed.",
    kind: "safety",
    sources: [gitHub("jgroups-extras/jgroups-raft", 38)],
    planted: [
      {
        file: "src/core/rules.ts",
        find: "ownTermIsCommitted: (server) => server.log.termAt(server.commitIndex) === server.currentTerm,",
        by: "ownTermIsCommitted: (server) => server.commitIndex >= 0,",
      },
    ],
    seenBy: "trace check",
  },
  {
    name: "ConfigurationOutlivesItsEntry",
    does: "A server goes by a configuration whose entry was erased from its log.",
    kind: "safety",
    sources: [
      gitHub("canonical/raft", 250),
      gitHub("camunda/camunda", 57393),
      gitHub("scylladb/scylladb", 30936),
    ],
    planted: [
      {
        file: "src/core/log.ts",
        find: "    this.#configurations.length = last + 1;\n",
        by: "    this.#configurations.slice(last + 1);\n",
      },
    ],
    seenBy: "trace check",
  },
  {
    name: "GoesByAppliedMembers",
    does: "A server goes by the last configuration that it has applied, and begins elections by it.",
    kind: "safety",
    sources: [gitHub("etcd-io/etcd", 12133), gitHub("etcd-io/etcd", 11284)],
    planted: [
      {
        file: "src/core/rules.ts",
        find: "    server.log.configurations.at(-1)?.configuration ?? server.firstConfiguration,",
        by: `    server.log.configurations.findLast(({ index }) => index <= server.lastApplied)
      ?.configuration ?? server.firstConfiguration,`,
      },
    ],
    seenBy: "trace check",
  },
  {
    name: "CountsItselfThoughItLeaves",
    does: "A leader that is to leave counts itself when it commits.",
    kind: "safety",
    sources: [gitHub("camunda/camunda", 15232), gitHub("RedisLabs/raft", 13)],
    planted: [
      {
        file: "src/core/rules.ts",
        find: "countsItself: (server, voters) => voters.includes(server.id),",
        by: "countsItself: (server, voters) => voters.includes(server.id) || voters.length > 0,",
      },
    ],
    seenBy: "trace check",
  },
  {
    name: "CountsLearners",
    does: "A server that only learns counts for majorities.",
    kind: "safety",
    sources: [gitHub("camunda/camunda", 57387)],
    planted: [
      {
        file: "src/core/rules.ts",
        find: "countsPeer: (_server, peer, voters) => voters.includes(peer),",
        by: `countsPeer: (server, peer, voters) =>
    voters.includes(peer) || server.configuration.learners.includes(peer),`,
      },
    ],
    seenBy: "trace check",
  },
  {
    name: "CountsVotesOfFormerMembers",
    does: "A candidate counts every vote, also of servers that have none by its configuration.",
    kind: "safety",
    sources: [gitHub("tikv/raft-rs", 221)],
    planted: [
      {
        file: "src/core/election.ts",
        find: "voters === undefined ? votes.size : countedOf(",
        by: "voters === undefined || votes.size > 0 ? votes.size : countedOf(",
      },
    ],
    seenBy: "trace check",
  },
  {
    name: "SnapshotBringsNoMembers",
    does: "A server that gets a snapshot does not learn from it who the members are.",
    kind: "safety",
    sources: [gitHub("apache/ratis", 253), gitHub("async-raft/async-raft", 133)],
    planted: [
      {
        file: "src/core/snapshot.ts",
        find: "replaceBySnapshot(lastIncludedIndex, lastIncludedTerm, configuration);",
        by: "replaceBySnapshot(lastIncludedIndex, lastIncludedTerm, configuration && null);",
      },
    ],
    seenBy: "trace check",
  },
  {
    name: "KeepsItsMembersOverASnapshot",
    does: "A server keeps the configuration of an entry that a snapshot has taken the place of.",
    kind: "safety",
    sources: [gitHub("databendlabs/openraft", 1808)],
    planted: [
      {
        file: "src/core/log.ts",
        find: "configuration === null ? [] : [{ index: lastIncludedIndex, configuration }];",
        by: `this.#configurations.length > 0 || configuration === null
        ? this.#configurations
        : [{ index: lastIncludedIndex, configuration }];`,
      },
    ],
    seenBy: "trace check",
  },
  {
    name: "RestartsWithTheFirstMembers",
    does: "A server that restarts goes by the members that it was first started with.",
    kind: "safety",
    sources: [gitHub("deventlab/d-engine", 431), gitHub("andy-yx-chen/jraft", 1)],
    planted: [
      {
        file: "src/core/start.ts",
        find: "  followConfiguration(server);\n",
        by: "",
      },
    ],
    seenBy: "trace check",
  },
  {
    name: "CampaignsWithoutAVote",
    does: "A server that was removed, or only learns, begins elections.",
    kind: "cost",
    sources: [gitHub("hashicorp/raft", 476), gitHub("hashicorp/raft", 483)],
    planted: [
      {
        file: "src/core/step.ts",
        find: "  if (!mayCampaign(server)) {\n",
        by: '  if (!mayCampaign(server) && server.id === "") {\n',
      },
    ],
    seenBy: "invariants",
    because: LEGAL_ELECTION,
  },
  {
    name: "RemovedLeaderLeadsOn",
    does: "A leader that was removed goes on leading.",
    kind: "liveness",
    sources: [gitHub("canonical/raft", 234)],
    planted: [
      {
        file: "src/core/step-members.ts",
        find: "  if (isRemoved(server)) {\n",
        by: '  if (isRemoved(server) && server.id === "") {\n',
      },
    ],
    seenBy: "oracles",
    because: "A leader need not step down: each of its steps is one of the spec.",
  },
  {
    name: "OnlyMembersVote",
    does: "A server that does not know yet that it has a vote gives none, though it is needed.",
    kind: "liveness",
    sources: [gitHub("tikv/raft-rs", 57)],
    planted: [
      {
        file: "src/core/step.ts",
        find: "      if (isDisturbance(server, message.from)) return false;\n",
        by: `      if (isDisturbance(server, message.from)) return false;
      if (!server.configuration.voters.includes(server.id)) return false;
`,
      },
    ],
    seenBy: "oracles",
    because: "To the spec a request that is not answered is lost.",
  },
];
