/** Pairs of short runs. One is safe. Its twin differs in one thing, and breaks a rule. */
import type { WireRuleName } from "../../../trace-check/violations/wire/rules.ts";
import { change, EMPTY, entry, names, Script } from "./script.ts";
import { CHANGES_OF_SETS } from "./twins-of-sets.ts";

export type Twins = readonly [rule: WireRuleName, safe: string, run: (isSafe: boolean) => Script];

/** n1 leads term 1, and n2 has its first entry. */
export const begun = (servers = "123", header = {}, others = "2") =>
  new Script(servers, header).elect(1, others, 1).copy(1, others, 1, EMPTY, [entry(1)]);

const ofFive = (voters: string, header = {}) =>
  begun("12345", { voters: names(voters), ...header });

/** Runs more of a script than a chain of calls can. */
export function and(script: Script, more: (script: Script) => unknown): Script {
  more(script);
  return script;
}

const ELECTIONS: readonly Twins[] = [
  [
    "VoteIsFree",
    "a server votes for the same candidate again after a restart",
    (isSafe) =>
      new Script()
        .elect(1, "2", 1)
        .restart(2)
        .elect(isSafe ? 1 : 3, "2", 1),
  ],
  [
    "IsMajority",
    "a vote counts in the term of its request, whatever term the reply has",
    (isSafe) =>
      and(new Script(), (it) => {
        const [old, recent] = [it.ask(1, 2, 1), it.ask(1, 2, 2)];
        it.accept(isSafe ? recent : old, { term: isSafe ? 1 : 2 }).commit(1, 2, EMPTY);
      }),
  ],
  [
    "IsMajority",
    "two voters of five are not the same one twice",
    (isSafe) => new Script("12345").elect(1, isSafe ? "23" : "22", 1).commit(1, 1, EMPTY),
  ],
  [
    "IsMajority",
    "a candidate that has voted for another wins with two further votes",
    (isSafe) =>
      new Script()
        .elect(2, "1", 1)
        .elect(1, isSafe ? "23" : "3", 1)
        .commit(1, 1, EMPTY),
  ],
  [
    "IsMajority",
    "a smaller quorum for commits has a larger one for elections",
    (isSafe) => begun("12345", { commitQuorum: 2 }, isSafe ? "234" : "23").commit(1, 1, [1, 1]),
  ],
  [
    "OneLeaderPerTerm",
    "the loser of an election sends no heartbeat",
    (isSafe) =>
      and(begun(), (it) => {
        const heartbeat = { type: "AppendEntriesRequest", prevLogIndex: 0, prevLogTerm: 0 };
        const from = isSafe ? "n1" : "n3";
        it.receive({ ...heartbeat, from, to: "n2", term: 1, entries: [], leaderCommit: 0 });
      }),
  ],
  [
    "KeepsShownTerm",
    "a thread answers an old request late",
    (isSafe) =>
      and(begun(), (it) => {
        const old = it.append(1, 2, 1, [1, 1], [entry(1)]);
        if (isSafe) it.receive(old);
        it.ask(2, 3, 2, [2, 1]);
        it.agree(isSafe ? old : it.receive(old));
      }),
  ],
  [
    "KeepsShownTerm",
    "a thread sends an old request late, but not after a restart",
    (isSafe) =>
      and(new Script(), (it) => {
        it.ask(1, 2, 2);
        if (!isSafe) it.restart(1);
        it.ask(1, 3, 1);
      }),
  ],
  [
    "ClaimsOwnLog",
    "a candidate claims an entry that it has received",
    (isSafe) => and(begun(), (it) => it.ask(isSafe ? 2 : 3, 1, 2, [1, 1])),
  ],
  [
    "ClaimsOwnLog",
    "all servers begin with an entry of a term before the first election",
    (isSafe) => new Script().elect(1, "2", 2, [1, isSafe ? 1 : 2]),
  ],
];

/**
 * n2 has acknowledged entry 1 of term 1, which is not committed, and n5 leads term 2 without it.
 */
export const overtaken = () =>
  new Script("12345")
    .elect(1, "23", 1)
    .copy(1, "2", 1, EMPTY, [entry(1)])
    .elect(5, "34", 2);

const PROMISES: readonly Twins[] = [
  [
    "LogIsUpToDate",
    "a crash takes back the term of a leader, and leaves its truncation",
    (isSafe) =>
      and(overtaken().elect(5, "34", 4), (it) => {
        it.receive(it.append(5, 2, 4, EMPTY, [entry(4)]));
        if (isSafe) it.restart(2);
        it.elect(3, "2", 3);
      }),
  ],
  [
    "KeepsShownTerm",
    "a server installs a snapshot of an earlier term",
    (isSafe) =>
      and(begun(), (it) => {
        const request = isSafe
          ? it.snapshot(1, 3, 1, [1, 1])
          : it.append(1, 3, 1, EMPTY, [entry(1)]);
        it.ask(3, 1, 2);
        it.accept(request, { matchIndex: 1 });
      }),
  ],
  [
    "KeepsPromise",
    "a snapshot replaces a log that conflicts with it",
    (isSafe) =>
      and(begun(), (it) => {
        it.append(1, 2, 1, [1, 1], [entry(1), entry(1)]);
        it.elect(2, "3", 2, [1, 1]).copy(2, "3", 2, EMPTY, [entry(1), entry(2)]);
        it.accept(it.snapshot(2, 1, 2, [2, 2]), { matchIndex: 2 });
        it.ask(1, 3, 3, isSafe ? [2, 2] : [3, 1]);
      }),
  ],
  [
    "IsCommitted",
    "only the first candidate shows the entries that all servers begin with",
    (isSafe) => new Script().elect(1, "2", 2, [isSafe ? 3 : 2, 1]).commit(1, 2, EMPTY, 3),
  ],
  [
    "LogIsUpToDate",
    "a later leader ends a promise",
    (isSafe) =>
      and(overtaken(), (it) => {
        const request = it.append(5, 2, 2, EMPTY, [entry(2)]);
        if (isSafe) it.receive(request);
        it.elect(3, "2", 3);
      }),
  ],
  [
    "LogIsUpToDate",
    "a leader that a server must reject ends no promise",
    (isSafe) =>
      and(overtaken(), (it) => {
        if (!isSafe) it.ask(2, 1, 3, [1, 1]);
        it.receive(it.append(5, 2, 2, EMPTY, [entry(2)]));
        it.elect(3, "2", 4);
      }),
  ],
  [
    "KeepsPromise",
    "an acknowledgement of a heartbeat promises nothing",
    (isSafe) =>
      and(begun(), (it) => {
        it.receive(it.append(1, 2, 1, [1, 1], [entry(1)]));
        it.copy(1, "2", 1, isSafe ? [2, 1] : [1, 1], isSafe ? [] : [entry(1)]);
        it.ask(2, 3, 2, [1, 1]);
      }),
  ],
  [
    "KeepsPromise",
    "a leader that commits without itself may lose the entry",
    (isSafe) =>
      and(begun("123", {}, isSafe ? "23" : "2").commit(1, 1, [1, 1]), (it) =>
        it.restart(1).ask(1, 2, 2),
      ),
  ],
  [
    "KeepsPromise",
    "a reply that may answer two requests promises only the shorter",
    (isSafe) =>
      and(begun(), (it) => {
        const short = it.receive(it.append(1, 2, 1, EMPTY, [entry(1)]));
        const long = it.receive(it.append(1, 2, 1, EMPTY, [entry(1), entry(1)]));
        it.agree(long, { id: isSafe ? [short.id, long.id] : [long.id] });
        it.ask(2, 3, 2, [1, 1]);
      }),
  ],
  [
    "PreviousTermMatches",
    "a snapshot stands for the entry before new ones",
    (isSafe) =>
      and(begun(), (it) => {
        const snapshot = it.snapshot(1, 3, 1, [1, 1]);
        if (isSafe) it.accept(snapshot);
        it.copy(1, "3", 1, [1, 1], [entry(1)]);
      }),
  ],
  [
    "AcknowledgedIndex",
    "a follower answers an old request with its commit index",
    (isSafe) =>
      and(begun().copy(1, "2", 1, [1, 1], [entry(1)]), (it) => {
        it.receive(it.append(1, 2, 1, [2, 1], [entry(1)]));
        it.elect(1, "3", 2, [3, 1]);
        it.accept(it.append(1, 2, 2, [1, 1]), { matchIndex: isSafe ? 2 : 3 });
      }),
  ],
];

const NAMED_COMMIT: Twins = [
  "AcknowledgedIndex",
  "a follower answers with a commit index that another message has named",
  (isSafe) =>
    and(overtaken().elect(1, "34", 3, [1, 1]), (it) => {
      it.copy(1, "34", 3, EMPTY, [entry(1), entry(3)]);
      if (isSafe)
        it.receive(it.send(1, 2, { type: "ReadReply", term: 3, commit: 1, commitTerm: 1 }));
      it.accept(it.append(1, 2, 3, EMPTY), { matchIndex: 1 });
    }),
];

const LOGS: readonly Twins[] = [
  [
    "IsLeader",
    "a request has entries of its own term",
    (isSafe) => and(begun(), (it) => it.append(1, 2, 1, [1, 1], [entry(isSafe ? 1 : 2)])),
  ],
  [
    "LogMatching",
    "an entry is sent again",
    (isSafe) => begun().copy(1, "3", 1, EMPTY, [isSafe ? entry(1) : entry(1, "other")]),
  ],
  [
    "LogMatching",
    "a witness gets an entry without its command",
    (isSafe) =>
      begun("123", isSafe ? { witnesses: ["n3"] } : {}).copy(1, "3", 1, EMPTY, [entry(1, "")]),
  ],
  [
    "LogMatching",
    "the entries of a term begin at one index",
    (isSafe) =>
      and(
        begun()
          .elect(2, "1", 2, [1, 1])
          .copy(2, "1", 2, [1, 1], [entry(2)]),
        (it) => it.elect(1, "3", 3, [2, 2]).commit(1, 3, isSafe ? [1, 1] : [1, 2], 0),
      ),
  ],
  [
    "LeaderAppendOnly",
    "a leader's requests show parts of one log",
    (isSafe) =>
      begun()
        .elect(2, "1", 2, [1, 1])
        .copy(2, "1", 2, [1, 1], [entry(2)])
        .commit(2, 2, isSafe ? [1, 1] : [2, 1], 0),
  ],
];

/** n1 leads term 2 with an entry of term 1 that it has now copied to n2. */
const withOldEntry = () =>
  and(new Script().elect(1, "2", 1), (it) => {
    it.append(1, 2, 1, EMPTY, [entry(1)]);
    it.elect(1, "2", 2, [1, 1]).copy(1, "2", 2, EMPTY, [entry(1)]);
  });

const COMMITS: readonly Twins[] = [
  [
    "IsCommitted",
    "an acknowledgement of an earlier term does not count",
    (isSafe) =>
      and(begun(), (it) => {
        const late = it.agree(it.receive(it.append(1, 2, 1, [1, 1], [entry(1)])));
        it.elect(1, "3", 3, [2, 1]).copy(1, isSafe ? "3" : "", 3, EMPTY, [
          entry(1),
          entry(1),
          entry(3),
        ]);
        it.receive({ ...late, term: 3, matchIndex: 3 });
        it.commit(1, 3, [3, 3]);
      }),
  ],
  [
    "IsCommitted",
    "three servers of five commit",
    (isSafe) =>
      new Script("12345")
        .elect(1, "23", 1)
        .copy(1, isSafe ? "23" : "22", 1, EMPTY, [entry(1)])
        .commit(1, 1, [1, 1]),
  ],
  [
    "IsCommitted",
    "three servers of four commit",
    (isSafe) =>
      new Script("1234")
        .elect(1, "23", 1)
        .copy(1, isSafe ? "23" : "2", 1, EMPTY, [entry(1)])
        .commit(1, 1, [1, 1]),
  ],
  [
    "IsCommitted",
    "a leader receives the acknowledgement before it commits",
    (isSafe) =>
      and(new Script().elect(1, "2", 1), (it) => {
        const reply = it.agree(it.receive(it.append(1, 2, 1, EMPTY, [entry(1)])));
        if (isSafe) it.receive(reply);
        it.commit(1, 1, [1, 1]).receive(reply);
      }),
  ],
  [
    "IsCommitted",
    "an acknowledgement of a heartbeat counts if the follower may have the entry",
    (isSafe) =>
      and(new Script().elect(1, "2", 1), (it) => {
        const request = it.append(1, 2, 1, EMPTY, [entry(1)]);
        if (isSafe) it.receive(request);
        it.copy(1, "2", 1, [1, 1], []).commit(1, 1, [1, 1]).receive(request);
      }),
  ],
  [
    "IsCommitted",
    "a new leader knows what the one before it could commit",
    (isSafe) =>
      and(begun(), (it) => {
        const reply = it.agree(it.receive(it.append(1, 2, 1, [1, 1], [entry(1)])));
        if (isSafe) it.receive(reply);
        it.elect(2, "3", 2, [2, 1]).commit(2, 2, [2, 1]);
      }),
  ],
  [
    "IsCommitted",
    "a follower sends a snapshot of what is committed",
    (isSafe) => and(begun(), (it) => it.snapshot(2, 3, 1, [isSafe ? 1 : 2, 1])),
  ],
  [
    "EntryIsOfThisTerm",
    "an entry of the leader's term commits an older one",
    (isSafe) =>
      withOldEntry()
        .copy(1, isSafe ? "2" : "", 2, [1, 1], [entry(2)])
        .commit(1, 2, [1, 1]),
  ],
  [
    "EntryIsOfThisTerm",
    "an older entry is on all servers",
    (isSafe) =>
      withOldEntry()
        .copy(1, isSafe ? "3" : "", 2, EMPTY, [entry(1)])
        .commit(1, 2, [1, 1]),
  ],
  [
    "OneEntryPerIndex",
    "a leader replaces an entry that was not committed",
    (isSafe) =>
      and(new Script().elect(1, "2", 1), (it) => {
        const heartbeat = it.append(1, 2, 1, EMPTY, [entry(1)], isSafe ? 0 : 1);
        // The leader's own lines are cut off, so only the harm shows.
        it.lines.pop();
        it.receive(heartbeat);
        it.elect(3, "2", 2).copy(3, "2", 2, EMPTY, [entry(2)]);
      }),
  ],
  [
    "MayApply",
    "a server applies the committed command",
    (isSafe) =>
      begun()
        .copy(1, "2", 1, [1, 1], [entry(1, "set 2")], 1)
        .apply(1, 1, "set 1")
        .apply(1, 2, isSafe ? "set 2" : "other"),
  ],
  [
    "MayApply",
    "a follower applies an entry after it has heard of the commit",
    (isSafe) =>
      begun()
        .copy(1, "2", 1, [1, 1], [], isSafe ? 1 : 0)
        .apply(2, 1, "set 1"),
  ],
  [
    "MayApply",
    "a snapshot whose sending is not logged shows a commit",
    (isSafe) =>
      and(begun(), (it) => {
        const snapshot = it.snapshot(2, 3, 1, [isSafe ? 2 : 1, 1]);
        it.lines.pop();
        it.receive(snapshot);
        it.apply(3, 2, "set 1");
      }),
  ],
  [
    "MayApply",
    "a leader applies what a majority has",
    (isSafe) =>
      and(begun(), (it) => {
        const request = it.append(1, 2, 1, [1, 1], [entry(1)]);
        if (isSafe) it.accept(request);
        it.apply(1, 2, "set 1");
      }),
  ],
];

const MEMBERS: readonly Twins[] = [
  [
    "MayApply",
    "an entry on half of the voters may be committed, and may be replaced",
    (isSafe) =>
      new Script("12345", { voters: names("1234") })
        .elect(1, "23", 1)
        .copy(1, "2", 1, EMPTY, [entry(1)])
        .elect(3, "14", 2)
        .copy(3, "14", 2, EMPTY, [entry(2)])
        .commit(3, 2, [1, 2])
        .apply(3, 1, isSafe ? "set 2" : "set 1"),
  ],
  [
    "PreviousTermMatches",
    "one of two voters has no entries of another leader that it has not received",
    (isSafe) =>
      and(ofFive("12"), (it) => {
        const request = it.append(1, 2, 1, [1, 1], [entry(1)]);
        if (isSafe) it.receive(request);
        it.copy(1, "2", 1, [2, 1], [entry(1)]);
      }),
  ],
  [
    "IsOneVoterApart",
    "a single voter has changed the voters in a term without messages",
    (isSafe) =>
      new Script("123", { voters: ["n1"] })
        .elect(1, "2", 2, [1, 1])
        .copy(1, "2", 2, EMPTY, [isSafe ? change(1, "12") : entry(1), entry(2)])
        .copy(1, "2", 2, [2, 2], [change(2, "123")], 2),
  ],
  [
    "IsCommitted",
    "a learner does not count",
    (isSafe) =>
      ofFive("123")
        .copy(1, isSafe ? "3" : "4", 1, EMPTY, [entry(1), entry(1)])
        .commit(1, 1, [2, 1]),
  ],
  [
    "IsCommitted",
    "the new voters count from the entry on",
    (isSafe) =>
      ofFive("123")
        .copy(1, "24", 1, EMPTY, [entry(1), change(1, "1234")])
        .copy(1, isSafe ? "24" : "2", 1, [2, 1], [entry(1)])
        .commit(1, 1, [3, 1])
        .copy(1, "2", 1, [3, 1], [change(1, "12345")]),
  ],
  [
    "IsMajority",
    "the old voters elect while a change is not applied",
    (isSafe) =>
      ofFive("123", { goesByApplied: isSafe })
        .copy(1, "2", 1, [1, 1], [change(1, "1234")])
        .elect(2, "1", 2, [2, 1])
        .copy(2, "1", 2, [2, 1], [entry(2)]),
  ],
  [
    "IsMajority",
    "a joint phase needs both majorities",
    (isSafe) =>
      ofFive("123")
        .copy(1, "2", 1, [1, 1], [change(1, "123", "145")])
        .elect(1, isSafe ? "24" : "23", 2, [2, 1])
        .copy(1, "2", 2, [2, 1], [entry(2)]),
  ],
  [
    "EntryIsOfThisTerm",
    "a single voter has committed in a term without messages",
    (isSafe) =>
      and(new Script("123", isSafe ? { voters: ["n1"] } : {}), (it) => {
        it.elect(1, "2", 1).elect(1, "2", 2, [1, 1]);
        it.copy(1, "2", 2, EMPTY, [entry(1)]).commit(1, 2, [1, 1]);
      }),
  ],
  [
    "LatestChangeIsCommitted",
    "a second change waits for the first",
    (isSafe) =>
      ofFive("123")
        .copy(1, isSafe ? "2" : "", 1, [1, 1], [change(1, "1234")])
        .copy(1, "5", 1, EMPTY, [entry(1), change(1, "1234"), change(1, "12345")]),
  ],
  [
    "OwnTermIsCommitted",
    "a leader commits in its term before a change",
    (isSafe) =>
      ofFive("123")
        .elect(2, "1", 2, [1, 1])
        .copy(2, isSafe ? "1" : "", 2, [1, 1], [entry(2)])
        .copy(2, "1", 2, [1, 1], [entry(2), change(2, "1234")]),
  ],
  [
    "IsOneVoterApart",
    "a change adds one voter",
    (isSafe) => ofFive("123").copy(1, "2", 1, [1, 1], [change(1, isSafe ? "1234" : "12345")]),
  ],
  [
    "BeginsJointPhase",
    "a joint phase keeps the old voters",
    (isSafe) => ofFive("123").copy(1, "2", 1, [1, 1], [change(1, isSafe ? "123" : "124", "145")]),
  ],
  [
    "EndsJointPhase",
    "a joint phase ends with its new voters",
    (isSafe) =>
      ofFive("123")
        .copy(1, "24", 1, EMPTY, [entry(1), change(1, "123", "145")])
        .copy(1, "4", 1, [2, 1], [change(1, isSafe ? "145" : "245")]),
  ],
];

const CHANGING = { votersChange: true };

/** No message of these runs has a configuration. */
const UNSENT_CHANGES: readonly Twins[] = [
  [
    "MayApply",
    "one of two voters removes the other and goes on alone, if the voters change",
    (isSafe) => begun("12", { votersChange: isSafe }).apply(1, 2, "change"),
  ],
  [
    "MayApply",
    "one of three voters cannot go on alone",
    (isSafe) => begun(isSafe ? "12" : "123", CHANGING).apply(1, 2, "change"),
  ],
  [
    "OneEntryPerIndex",
    "only one of two voters goes on alone",
    (isSafe) =>
      and(begun("12", CHANGING).apply(1, 2, "remove n2"), (it) => {
        if (!isSafe) it.apply(2, 2, "remove n1");
      }),
  ],
  [
    "IsCommitted",
    "two of four voters commit after a removal, if the voters change",
    (isSafe) =>
      new Script("1234", { votersChange: isSafe })
        .elect(1, "23", 1)
        .copy(1, "2", 1, EMPTY, [entry(1)])
        .commit(1, 1, [1, 1]),
  ],
  [
    "IsCommitted",
    "one of four voters cannot commit after a removal",
    (isSafe) =>
      and(new Script("1234", CHANGING).elect(1, "23", 1), (it) => {
        const request = it.append(1, 2, 1, EMPTY, [entry(1)]);
        if (isSafe) it.accept(request);
        it.commit(1, 1, [1, 1]);
      }),
  ],
];

export const TWINS = [
  ...CHANGES_OF_SETS,
  ...ELECTIONS,
  ...PROMISES,
  NAMED_COMMIT,
  ...LOGS,
  ...COMMITS,
  ...MEMBERS,
  ...UNSENT_CHANGES,
];
