/** Twins for replies without an id, and for the end of a log in a pre-vote or a rejection. */
import type { Line } from "../damage/correct-runs.ts";
import { EMPTY, entry, Script } from "./script.ts";
import { and, type Twins } from "./twins.ts";

const WITHOUT_ID = { id: undefined };

/** n2 has acknowledged two entries, of which so many are committed. */
export const acknowledged = (committed = 2) =>
  new Script()
    .elect(1, "2", 1)
    .copy(1, "2", 1, EMPTY, [entry(1), entry(1)])
    .commit(1, 1, [2, 1], committed);

/** No message shows this commit. The leader of five needs its own copy, unless three followers have one. */
const appliedByLeader = (hasThree: boolean) =>
  new Script("12345")
    .elect(1, "23", 1)
    .copy(1, hasThree ? "234" : "23", 1, EMPTY, [entry(1), entry(1)])
    .apply(1, 1, "set 1")
    .apply(1, 2, "set 1");

/** By default, n2 says that it has one entry. */
const preVote = (
  script: Script,
  term: number,
  { server = 2, lastLogIndex = 1, lastLogTerm = 1 } = {},
) =>
  and(script, (it) =>
    it.send(server, 3, {
      type: "RequestVoteRequest",
      preVote: true,
      term,
      lastLogIndex,
      lastLogTerm,
    }),
  );

export const rejectHeartbeat = (script: Script, fields: Line) =>
  and(script, (it) =>
    it.agree(it.receive(it.append(1, 2, 1, [2, 1])), { success: false, ...fields }),
  );

export const LOSSES: readonly Twins[] = [
  [
    "PreviousTermMatches",
    "a reply without an id needs the entry before its own",
    (isSafe) =>
      and(new Script().elect(1, "2", 1), (it) => {
        const first = it.append(1, 2, 1, EMPTY, [entry(1)]);
        if (isSafe) it.receive(first);
        it.accept(it.append(1, 2, 1, [1, 1], [entry(1)]), { ...WITHOUT_ID, matchIndex: 2 });
      }),
  ],
  [
    "AcknowledgedIndex",
    "a reply without an id needs the entry that a heartbeat names",
    (isSafe) =>
      and(acknowledged(), (it) =>
        it.accept(it.append(1, isSafe ? 2 : 3, 1, [2, 1]), { ...WITHOUT_ID, matchIndex: 2 }),
      ),
  ],
  [
    "KeepsPromise",
    "a late pre-vote is of the next term at most",
    (isSafe) => preVote(acknowledged(), isSafe ? 2 : 3),
  ],
  [
    "KeepsPromise",
    "a pre-vote after a restart has the committed entries",
    (isSafe) => preVote(acknowledged(isSafe ? 1 : 2).restart(2), 2),
  ],
  [
    "KeepsPromise",
    "a long log of an old term lacks the later entries",
    (isSafe) => {
      const script = acknowledged()
        .elect(1, "2", 2, [2, 1])
        .copy(1, "2", 2, [2, 1], [entry(2)])
        .commit(1, 2, [3, 2]);
      return preVote(script.restart(2), 3, { lastLogIndex: 3, lastLogTerm: isSafe ? 2 : 1 });
    },
  ],
  [
    "KeepsPromise",
    "a leader's pre-vote has the entries for which it has counted itself",
    (isSafe) => {
      const script = new Script()
        .elect(1, "2", 1)
        .copy(1, isSafe ? "23" : "2", 1, EMPTY, [entry(1), entry(1)]);
      return preVote(script.commit(1, 1, [2, 1]).restart(1), 2, { server: 1 });
    },
  ],
  [
    "LogIsUpToDate",
    "a leader keeps an entry that it has applied by counting itself",
    (isSafe) => and(appliedByLeader(isSafe).restart(1), (it) => it.accept(it.ask(5, 1, 2))),
  ],
  [
    "KeepsPromise",
    "a leader's campaign has the entries that it has applied by counting itself",
    (isSafe) => and(appliedByLeader(isSafe).restart(1), (it) => it.ask(1, 5, 2)),
  ],
  [
    "KeepsPromise",
    "a leader's pre-vote has the entries that it has applied by counting itself",
    (isSafe) => preVote(appliedByLeader(isSafe).restart(1), 2, { server: 1 }),
  ],
  [
    "KeepsPromise",
    "a 0 that each rejection has may be a default",
    (isSafe) => {
      const zero = { lastLogIndex: 0 };
      return rejectHeartbeat(rejectHeartbeat(acknowledged(), isSafe ? zero : {}), zero);
    },
  ],
  [
    "KeepsPromise",
    "only a rejection without an id may be older than its line",
    (isSafe) => rejectHeartbeat(acknowledged(), { lastLogIndex: 1, ...(isSafe && WITHOUT_ID) }),
  ],
];
