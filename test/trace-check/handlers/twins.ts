/** What the checker accepts, each beside an unsafe twin and the rule by which that fails. */
import {
  acknowledge,
  append,
  ask,
  committed,
  election,
  HEADER,
  LOG,
  leading,
  vote,
} from "./lines.ts";

const members = (voters: readonly string[], newVoters: readonly string[] = []) => ({
  term: 1,
  command: "members",
  configuration: { voters, newVoters },
});
const snapshot = {
  type: "InstallSnapshotRequest",
  from: "n1",
  to: "n2",
  term: 1,
  lastIncludedIndex: 2,
  lastIncludedTerm: 1,
};

/** n1 appends entry 4, a server acknowledges it, and n1 commits it. */
function commitsWith(server: string, entry: object) {
  const log = [...LOG, entry];
  return [
    ...committed,
    { server: "n1", sent: [append(server, 0, log)], state: { log } },
    { server, received: append(server, 0, log), sent: [acknowledge(server, 4)], state: { log } },
    { server: "n1", received: acknowledge(server, 4), state: { commitIndex: 4 } },
  ];
}

export const TWINS: readonly (readonly [string, string, (isSafe: boolean) => readonly object[]])[] =
  [
    [
      "a learner follows and is not counted",
      "CountsPeer",
      (isSafe) => commitsWith(isSafe ? "n3" : "n4", { term: 1, command: "y" }),
    ],
    [
      "one voter joins",
      "IsOneVoterApart",
      (isSafe) => [
        ...committed,
        {
          server: "n1",
          state: { log: [4, [members(["n1", "n2", "n3", "n4", ...(isSafe ? [] : ["n5"])])]] },
        },
      ],
    ],
    [
      "a change follows a commit of the term",
      "OwnTermIsCommitted",
      (isSafe) => [
        ...(isSafe ? committed : leading),
        { server: "n1", state: { log: [4, [members(["n1", "n2"])]] } },
      ],
    ],
    [
      "a joint phase ends after its commit",
      "LatestChangeIsCommitted",
      (isSafe) => [
        ...commitsWith("n2", members(HEADER.servers, ["n1", "n2", "n4"])).slice(
          0,
          isSafe ? undefined : -1,
        ),
        { server: "n1", state: { log: [5, [members(["n1", "n2", "n4"])]] } },
      ],
    ],
    [
      "an acknowledgement leaves in a later term",
      "sent",
      (isSafe) => [
        ...leading.slice(0, 3),
        {
          server: "n2",
          received: append("n2", 0, LOG),
          state: { log: LOG.slice(0, isSafe ? 3 : 2) },
        },
        { server: "n2", state: { currentTerm: 2, role: "Follower" } },
        { server: "n2", sent: [acknowledge("n2", 3)], state: { currentTerm: 2 } },
        ...committed.slice(-1),
      ],
    ],
    [
      "a request leaves after its leader stepped down",
      "FollowersIssueNoRequests",
      (isSafe) => [
        ...leading,
        { server: "n1", state: { currentTerm: 2, role: "Follower" } },
        { server: "n1", sent: [append("n3", 0, LOG, isSafe ? 0 : 3)], state: { currentTerm: 2 } },
      ],
    ],
    [
      "a reply is logged only where it arrives",
      "received",
      (isSafe) => [
        ...leading.slice(0, 3),
        { server: "n2", received: append("n2", 0, LOG), state: { log: isSafe ? LOG : [] } },
        ...committed.slice(-1),
      ],
    ],
    [
      "a killed server has stored a call that it did not log",
      "log",
      (isSafe) => [
        ...leading.slice(0, 3),
        {
          server: "n2",
          restarted: true,
          state: { currentTerm: 1, log: isSafe ? LOG : LOG.toReversed() },
        },
      ],
    ],
    [
      "a killed leader has stored an entry that it did not log",
      "RecoveredLog",
      (isSafe) => [
        ...leading,
        {
          server: isSafe ? "n1" : "n2",
          restarted: true,
          state: { role: "Follower", log: [...LOG, { term: 1, command: "y" }] },
        },
      ],
    ],
    [
      "an older snapshot takes the state machine back",
      "LastAppliedGrows",
      (isSafe) => [
        ...committed,
        { server: "n1", sent: [snapshot, append("n2", 3, [], 3)], state: {} },
        {
          server: "n2",
          received: append("n2", 3, [], 3),
          state: { commitIndex: 3, lastApplied: 3 },
        },
        { server: "n2", received: snapshot, state: { lastApplied: isSafe ? 2 : 1 } },
      ],
    ],
    [
      "a candidate does not vote for itself",
      "LeaderVotedForItself",
      (isSafe) => [
        {
          server: "n1",
          sent: [ask("n2"), ask("n3")],
          state: { currentTerm: 1, votedFor: null, role: "Candidate", log: [] },
        },
        ...(isSafe ? ["n2", "n3"] : ["n2"]).flatMap((server) => [
          { server, received: ask(server), sent: [vote(server)] },
          { server: "n1", received: vote(server) },
        ]),
        { server: "n1", state: { role: "Leader", votedFor: null } },
      ],
    ],
    [
      "commands are applied in a later call than lastApplied grows",
      "applied",
      (isSafe) => [
        ...committed,
        { server: "n1", state: { lastApplied: 3 } },
        {
          server: "n1",
          state: { lastApplied: 3, lastLogIndex: 3 },
          applied: ["set x 1", isSafe ? "set x 2" : "set x 3"],
        },
      ],
    ],
    [
      "a state machine on disk continues after a restart",
      "applied",
      (isSafe) => [
        ...committed,
        { server: "n1", applied: ["set x 1"] },
        { server: "n1", restarted: true, applied: [isSafe ? "set x 2" : "set x 3"] },
      ],
    ],
    [
      "70 replies without an index are on their way",
      "MatchIndexIsTrue",
      (isSafe) => {
        const log = Array.from({ length: 71 }, (_, position) => ({ term: 1, command: position }));
        const requests = log.slice(0, 70).map((entry, position) => append("n2", position, [entry]));
        return [
          ...election(["n2"]),
          { server: "n1", received: vote("n2"), sent: requests, state: { role: "Leader", log } },
          ...requests.map((received, position) => ({
            server: "n2",
            received,
            sent: [acknowledge("n2")],
            state: { log: [position + 1, received.entries] },
          })),
          ...requests.map((_, position) => ({
            server: "n1",
            received: acknowledge("n2"),
            state: { matchIndex: { n2: position + (isSafe ? 1 : 2) }, commitIndex: position + 1 },
          })),
        ];
      },
    ],
  ];
