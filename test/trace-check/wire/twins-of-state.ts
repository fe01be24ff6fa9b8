/** More twins: for what a server has, claims and applies. */

import { change, EMPTY, entry, Script } from "./script.ts";
import { and, begun, overtaken, TWINS, type Twins } from "./twins.ts";
import { IN_ONE_FILE } from "./twins-in-one-file.ts";
import { CLAIMS } from "./twins-of-claims.ts";
import { LOSSES } from "./twins-of-losses.ts";

/** n2 has replaced entry 1 of term 1 by that of term 2, and n1 leads term 3 with the old one. */
const replaced = () =>
  overtaken()
    .copy(5, "2", 2, EMPTY, [entry(2)])
    .elect(1, "34", 3, [1, 1]);

const HOLDINGS: readonly Twins[] = [
  [
    "PreviousTermMatches",
    "threads handle requests in another order than they came",
    (isSafe) =>
      and(new Script().elect(1, "2", 1), (it) => {
        const first = it.append(1, 2, 1, EMPTY, [entry(1)]);
        const second = it.append(1, 2, 1, [1, 1], [entry(1)]);
        const third = it.receive(it.append(1, 2, 1, [2, 1], [entry(1)]));
        it.receive(second);
        if (isSafe) it.receive(first);
        it.agree(third);
        it.receive(first);
      }),
  ],
  [
    "PreviousTermMatches",
    "a later leader brings a replaced entry back",
    (isSafe) =>
      and(replaced(), (it) => {
        const request = it.append(1, 2, 3, EMPTY, [entry(1)]);
        if (isSafe) it.receive(request);
        it.copy(1, "2", 3, [1, 1], [entry(3)]).receive(request);
      }),
  ],
  [
    "PreviousTermMatches",
    "an entry may stay until its replacement is acknowledged",
    (isSafe) =>
      and(overtaken(), (it) => {
        const request = it.receive(it.append(5, 2, 2, EMPTY, [entry(2)]));
        if (!isSafe) it.agree(request);
        it.elect(1, "34", 3, [1, 1]).copy(1, "2", 3, [1, 1], [entry(3)]);
      }),
  ],
  [
    "ClaimsOwnLog",
    "a candidate claims an entry that came before it had shown a later term",
    (isSafe) =>
      and(begun(), (it) => {
        const request = it.append(1, 3, 1, EMPTY, [entry(1)]);
        if (isSafe) it.receive(request);
        it.ask(3, 2, 2);
        it.receive(request);
        it.ask(3, 2, 3, [1, 1]);
      }),
  ],
  [
    "ClaimsOwnLog",
    "a candidate claims no more than its snapshot",
    (isSafe) =>
      and(begun(), (it) => {
        it.accept(it.snapshot(1, 3, 1, [1, 1])).ask(3, 2, 2, [isSafe ? 1 : 3, 1]);
      }),
  ],
  [
    "ClaimsOwnLog",
    "lastLogIndex is 0 for an empty log, and else the next index",
    (isSafe) =>
      begun()
        .elect(2, "1", 2, [isSafe ? 2 : 3, 1])
        .copy(2, "1", 2, [1, 1], [entry(2)]),
  ],
  [
    "ClaimsOwnLog",
    "lastLogIndex may be the next index, unless another claim is exact",
    (isSafe) =>
      and(begun(), (it) => {
        it.ask(2, 3, 2, [isSafe ? 2 : 1, 1]);
        it.ask(2, 3, 3, [2, 1]);
      }),
  ],
  [
    "ClaimsOwnLog",
    "a candidate loses an entry in a crash, and wins with a new claim",
    (isSafe) =>
      and(new Script().elect(1, "2", 1), (it) => {
        it.append(1, 2, 1, EMPTY, [entry(1)]);
        it.ask(1, 3, 2, [1, 1]);
        it.restart(1).elect(1, "2", 2, isSafe ? EMPTY : [1, 1]);
        it.copy(1, "2", 2, EMPTY, [entry(2)]);
      }),
  ],
  [
    "ClaimsOwnLog",
    "a candidate with too few votes has written no entry",
    (isSafe) =>
      and(new Script("12345").elect(1, isSafe ? "23" : "2", 1), (it) => it.ask(1, 2, 2, [1, 1])),
  ],
  [
    "ClaimsOwnLog",
    "the loser of an election has written no entry",
    (isSafe) =>
      and(new Script("12345", { votersChange: true }).elect(1, "2", 1), (it) => {
        it.elect(3, "45", 1).copy(3, "4", 1, EMPTY, []);
        it.ask(isSafe ? 3 : 1, 2, 2, [1, 1]);
      }),
  ],
  [
    "ClaimsOwnLog",
    "a candidate claims the earlier entry that has replaced a later one",
    (isSafe) =>
      and(replaced().copy(1, "2", 3, EMPTY, [entry(1)]), (it) => {
        it.ask(2, 3, 4, [1, isSafe ? 1 : 2]);
      }),
  ],
  [
    "ClaimsOwnLog",
    "a leader writes behind the index that it has claimed",
    (isSafe) =>
      and(begun(), (it) => {
        it.receive(it.append(1, 2, 1, [1, 1], [entry(1)]));
        it.copy(1, "3", 1, EMPTY, [entry(1), entry(1)]);
        it.elect(2, "3", 2, [2, 1]).append(2, 3, 2, [isSafe ? 2 : 1, 1], [entry(2)]);
      }),
  ],
  [
    "ClaimsOwnLog",
    "a leader writes behind the term that it has claimed",
    (isSafe) =>
      and(overtaken(), (it) => {
        it.receive(it.append(5, 2, 2, EMPTY, [entry(2)]));
        it.elect(2, "34", 3, [1, 2]).append(2, 3, 3, [1, isSafe ? 2 : 1], [entry(3)]);
      }),
  ],
];

/** n1 has committed two entries, and n2 has applied both. */
const applied = () =>
  begun()
    .copy(1, "2", 1, [1, 1], [entry(1)])
    .copy(1, "2", 1, [2, 1], [], 2)
    .apply(2, 1, "set 1")
    .apply(2, 2, "set 1");

const APPLYING: readonly Twins[] = [
  [
    "AppliedInOrder",
    "a server applies an entry again behind an older snapshot",
    (isSafe) =>
      and(applied(), (it) =>
        it.accept(it.snapshot(1, 2, 1, [isSafe ? 1 : 2, 1])).apply(2, 2, "set 1"),
      ),
  ],
  [
    "AppliedInOrder",
    "one snapshot takes a state machine back once",
    (isSafe) =>
      and(applied(), (it) => {
        const snapshot = it.receive(it.snapshot(1, 2, 1, [1, 1]));
        it.apply(2, 2, "set 1");
        if (isSafe) it.receive(snapshot);
        it.apply(2, 2, "set 1");
      }),
  ],
  [
    "AppliedInOrder",
    "a server logs the restore of an old snapshot without a command",
    (isSafe) =>
      and(applied(), (it) => {
        const index = isSafe ? 1 : 2;
        it.accept(it.snapshot(1, 2, 1, [index, 1]));
        it.apply(2, index).apply(2, 2, "set 1");
      }),
  ],
  [
    "AppliedInOrder",
    "a server replays the commands of a snapshot from the first",
    (isSafe) =>
      and(applied(), (it) => {
        it.accept(it.snapshot(1, 2, 1, [2, 1]));
        if (isSafe) it.apply(2, 1, "set 1");
        it.apply(2, 2, "set 1");
      }),
  ],
  [
    "AppliedInOrder",
    "another thread logs an index without a command",
    (isSafe) =>
      applied()
        .apply(1, 2, isSafe ? undefined : "set 1")
        .apply(1, 1, "set 1"),
  ],
  [
    "MayApply",
    "a message of an unknown type may carry a commit, if it has any content",
    (isSafe) =>
      and(begun(), (it) => {
        const ping = { type: "Ping", from: "n1", to: "n2", term: 1 };
        it.receive(isSafe ? { ...ping, payload: "CAE=" } : ping);
        it.apply(2, 1, "set 1");
      }),
  ],
  [
    "VoteIsFree",
    "a message of an unknown type with the id of a request hides no vote",
    (isSafe) =>
      and(new Script().elect(1, "2", 1), (it) => {
        const request = it.ask(3, 2, isSafe ? 2 : 1);
        it.receive(it.send(3, 2, { type: "Ping", id: request.id, term: 1 }));
        it.accept(request);
      }),
  ],
  [
    "MayApply",
    "a leader applies in a later term what it could commit in an earlier one",
    (isSafe) =>
      new Script("12345")
        .elect(1, "23", 1)
        .copy(1, isSafe ? "23" : "2", 1, EMPTY, [entry(1)])
        .elect(1, "23", 2, [1, 1])
        .commit(1, 2, [1, 1], 0)
        .apply(1, 1, "set 1")
        .copy(1, "23", 2, EMPTY, [entry(1), entry(2)]),
  ],
  [
    "OneEntryPerIndex",
    "a leader replaces an entry that nobody has applied",
    (isSafe) =>
      and(new Script().elect(1, "2", 1), (it) => {
        it.receive(it.append(1, 2, 1, EMPTY, [entry(1)]));
        it.copy(1, "2", 1, [1, 1], []);
        if (!isSafe) it.apply(1, 1, "set 1");
        it.restart(2)
          .elect(3, "2", 2)
          .copy(3, "2", 2, EMPTY, [entry(2)]);
      }),
  ],
];

/** All servers know that three entries are committed, and n1 has applied them. */
const threeApplied = (second = entry(1, "b")) =>
  new Script("1234", { voters: ["n1", "n2", "n3"] })
    .elect(1, "2", 1)
    .copy(1, "23", 1, EMPTY, [entry(1, "a")])
    .copy(1, "23", 1, [1, 1], [second, entry(1, "c")])
    .copy(1, "23", 1, [3, 1], [], 3)
    .apply(1, 1, "a", "a")
    .apply(1, 2, second.command, "ab")
    .apply(1, 3, "c", "abc");

const MACHINES: readonly Twins[] = [
  [
    "AppliedInOrder",
    "a digest does not stand for its command",
    (isSafe) =>
      threeApplied()
        .apply(2, 1, "a")
        .apply(2, 2, isSafe ? "b" : undefined, "ab")
        .apply(2, 3, "c"),
  ],
  [
    "AppliedInOrder",
    "a late digest does not take a state machine back",
    (isSafe) =>
      threeApplied()
        .apply(1, 2, undefined, "ab")
        .apply(1, 3, isSafe ? undefined : "c", "abc"),
  ],
  [
    "AppliedInOrder",
    "a message of an unknown type may be a snapshot of entries that never came",
    (isSafe) =>
      and(threeApplied(), (it) => {
        const server = isSafe ? 4 : 2;
        it.receive(it.send(1, server, { type: "Blob", term: 1, bytes: "CAE=" }));
        it.apply(server, 3, "c");
      }),
  ],
  [
    "AppliedInOrder",
    "a snapshot has the command that a server does not apply",
    (isSafe) =>
      and(threeApplied().apply(2, 1, "a"), (it) =>
        it.accept(it.snapshot(1, 2, 1, [isSafe ? 2 : 1, 1])).apply(2, 3, "c"),
      ),
  ],
  [
    "AppliedInOrder",
    "a state machine begins behind the first command only after a restart",
    (isSafe) =>
      (isSafe ? threeApplied().apply(2, 1, "a").restart(2) : threeApplied()).apply(2, 2, "b"),
  ],
  [
    "AppliedInOrder",
    "after a restart, a state machine goes on behind the snapshot that it has loaded since",
    (isSafe) =>
      and(threeApplied().restart(4), (it) => {
        it.accept(it.snapshot(1, 4, 1, [1, 1]));
        it.copy(1, "4", 1, [1, 1], [entry(1, "b"), entry(1, "c")], 3);
        if (isSafe) it.apply(4, 2, "b");
        it.apply(4, 3, "c");
      }),
  ],
  [
    "AppliedInOrder",
    "all servers skip an empty entry, and none skips a command",
    (isSafe) =>
      and(threeApplied(entry(1, isSafe ? "noop" : "b")), (it) => {
        if (isSafe) it.lines.splice(-2, 1);
        it.apply(2, 1, "a").apply(2, 3, "c");
      }),
  ],
  [
    "AppliedInOrder",
    "all servers skip only an entry that looks like no applied command",
    (isSafe) =>
      and(threeApplied(entry(1, isSafe ? "barrier" : "a 2")), (it) => it.lines.splice(-2, 1)),
  ],
  [
    "OneStatePerIndex",
    "a snapshot restores the state at its index",
    (isSafe) =>
      and(threeApplied(), (it) =>
        it
          .accept(it.snapshot(1, 2, 1, [2, 1]))
          .apply(2, 2, undefined, isSafe ? "ab" : "a")
          .apply(2, 3, "c"),
      ),
  ],
  [
    "SnapshotHasVoters",
    "a snapshot has the change that it covers",
    (isSafe) =>
      and(threeApplied(change(1, "1234")), (it) =>
        it.accept(it.snapshot(1, 4, 1, [3, 1], isSafe ? "1234" : "123")),
      ),
  ],
  [
    "SnapshotHasVoters",
    "a snapshot lacks a change after its last entry",
    (isSafe) =>
      and(threeApplied(change(1, "1234")), (it) =>
        it.accept(it.snapshot(1, 4, 1, [1, 1], isSafe ? "123" : "1234")),
      ),
  ],
];

export const ALL_TWINS = [
  ...TWINS,
  ...HOLDINGS,
  ...MACHINES,
  ...APPLYING,
  ...IN_ONE_FILE,
  ...LOSSES,
  ...CLAIMS,
];
