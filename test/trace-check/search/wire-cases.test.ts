/**
 * Short runs that need a rare step or a second try. Each has an unsafe twin that is not certified.
 */
import { expect, test } from "vitest";
import { change, EMPTY, entry, names, Script } from "../wire/script.ts";
import { TWINS } from "../wire/twins.ts";
import { searchLines } from "./wire-verdicts.ts";

type Case = readonly [name: string, needs: string, stops: RegExp, run: (isSafe: boolean) => Script];

/** n1 leads term 1, and n2 has acknowledged its first entry. */
const begun = (servers = "123", header = {}) =>
  new Script(servers, header).elect(1, "2", 1).copy(1, "2", 1, EMPTY, [entry(1)]);

/** n2 has received entry 1 of term 1, and n3 has committed another entry there in term 2. */
function overtaken(): Script {
  const script = new Script("12345").elect(1, "23", 1);
  script.receive(script.append(1, 2, 1, EMPTY, [entry(1)]));
  return script.elect(3, "45", 2).copy(3, "45", 2, EMPTY, [entry(2)]);
}

function and(script: Script, more: (script: Script) => unknown): Script {
  more(script);
  return script;
}

const RESTARTS: readonly Case[] = [
  [
    "a leader loses a later term in a restart, and leads again",
    "TakeBack Resume",
    /SendEntries/,
    (isSafe) =>
      and(new Script().elect(1, "2", 1), (it) => {
        it.agree(it.receive(it.append(1, 2, 1, EMPTY, [entry(1)])));
        it.elect(2, "3", 2, [1, 1]).copy(2, "3", 2, EMPTY, [entry(1), entry(2)]);
        it.receive(it.append(2, 1, 2, [1, 1], [], 2));
        if (!isSafe) it.copy(2, "1", 2, EMPTY, [entry(1)]);
        it.apply(1, 1, "set 1").restart(1).commit(1, 1, [1, 1], 0);
      }),
  ],
  [
    "a restart undoes a truncation",
    "RecoverLog",
    /ClaimsOwnLog/,
    (isSafe) =>
      and(overtaken(), (it) => {
        it.receive(it.append(3, 2, 2, EMPTY, [entry(2)], 1));
        it.apply(2, 1, "set 2");
        if (isSafe) it.restart(2);
        it.ask(2, 1, 3, [1, 1]);
      }),
  ],
  [
    "the acknowledgement of a heartbeat promises nothing that a restart then loses",
    "Drop",
    /KeepsPromise/,
    (isSafe) =>
      and(begun(), (it) => {
        it.receive(it.append(1, 2, 1, [1, 1], [entry(1)]));
        for (let count = 0; count < 100; count++) it.copy(1, "2", 1, [2, 1], []);
        if (!isSafe) it.copy(1, "2", 1, [1, 1], [entry(1)]);
        it.restart(2).ask(2, 3, 2, [1, 1]);
      }),
  ],
  [
    "a commit does not count such an acknowledgement",
    "Commit",
    /IsCommitted/,
    (isSafe) =>
      and(begun(), (it) => {
        it.receive(it.append(1, 2, 1, [1, 1], [entry(1)]));
        it.copy(1, "2", 1, [2, 1], []).commit(1, 1, [2, 1]);
        it.restart(2).ask(2, 3, 2, [isSafe ? 2 : 1, 1]);
      }),
  ],
];

const FOLLOWERS: readonly Case[] = [
  [
    "a follower ignores a request that would truncate its log, which shows much later",
    "AskForVote",
    /ClaimsOwnLog/,
    (isSafe) =>
      and(overtaken(), (it) => {
        const request = it.receive(it.append(3, 2, 2, EMPTY, [entry(2)]));
        if (!isSafe) it.agree(request);
        for (let term = 3; term < 100; term++) it.elect(3, "2", term, [1, 2]);
        it.ask(2, 1, 100, [1, 1]);
      }),
  ],
  [
    "a follower sends a snapshot in two parts",
    "InstallSnapshot",
    /AcknowledgedIndex/,
    (isSafe) =>
      and(begun().copy(1, "2", 1, [1, 1], [], 1), (it) => {
        const part = { type: "InstallSnapshotRequest", lastIncludedIndex: 1, lastIncludedTerm: 1 };
        it.accept(it.send(2, 3, { ...part, term: 1, done: false }));
        if (isSafe) it.receive(it.snapshot(2, 3, 1, [1, 1]));
        it.copy(1, "3", 1, [1, 1], [entry(1)]);
      }),
  ],
  [
    "a reply names a committed entry",
    "MatchCommit",
    /MayApply/,
    (isSafe) =>
      and(begun(), (it) => {
        const rejection = { type: "RequestVoteResponse", term: 1, voteGranted: false };
        it.receive(it.send(1, 2, { ...rejection, ...(isSafe && { commit: 1, commitTerm: 1 }) }));
        it.apply(2, 1, "set 1");
      }),
  ],
  [
    "a granted pre-vote looks like a vote",
    "GrantVote",
    /VoteIsFree/,
    (isSafe) =>
      and(new Script(), (it) => {
        const ask = { type: "RequestVoteRequest", term: 1, lastLogIndex: 0, lastLogTerm: 0 };
        it.accept(it.send(3, 2, { ...ask, preVote: isSafe })).elect(1, "2", 1);
      }),
  ],
  [
    "a server that the header does not list takes entries",
    "Take",
    /IsCommitted/,
    (isSafe) =>
      new Script()
        .elect(1, "2", 1)
        .copy(1, isSafe ? "24" : "4", 1, EMPTY, [entry(1)])
        .commit(1, 1, [1, 1]),
  ],
];

const QUORUMS: readonly Case[] = [
  [
    "a witness counts in a commit, and does not lead",
    "Commit",
    /StoresCommands/,
    (isSafe) =>
      begun("123", { witnesses: ["n2"] })
        .commit(1, 1, [1, 1])
        .elect(isSafe ? 1 : 2, "3", 2, [1, 1])
        .commit(isSafe ? 1 : 2, 2, [1, 1], 0),
  ],
  [
    "two of five commit with a commitQuorum, and four elect",
    "Commit",
    /MayElect/,
    (isSafe) =>
      new Script("12345", { commitQuorum: 2 })
        .elect(1, isSafe ? "234" : "23", 1)
        .copy(1, "2", 1, EMPTY, [entry(1)])
        .commit(1, 1, [1, 1]),
  ],
  [
    "a single voter leads a term that no message shows",
    "Lead Propose",
    /MayApply/,
    (isSafe) =>
      begun()
        .copy(1, "2", 1, [1, 1], [change(1, "12")])
        .copy(1, isSafe ? "2" : "", 1, [2, 1], [change(1, isSafe ? "2" : "12")], 2)
        .copy(1, "2", 1, [2, 1], [], 2)
        .apply(2, 1, "set 1")
        .apply(2, 4, "alone"),
  ],
  [
    "one of two voters removes the other without a message",
    "ChangeConfiguration",
    /MayApply/,
    (isSafe) => begun("12", { votersChange: isSafe }).apply(1, 1, "set 1").apply(1, 3, "alone"),
  ],
  [
    "it is elected alone with that change",
    "ChangeConfiguration",
    /MayElect/,
    (isSafe) =>
      and(begun("12", { votersChange: isSafe }).restart(1), (it) => {
        it.append(1, 2, 2, [2, 1], [entry(2)]);
      }),
  ],
  [
    "a snapshot hides the change that adds a second voter",
    "ChangeConfiguration InstallSnapshot",
    /entry 2 must change the voters.*votersChange/,
    (isSafe) =>
      and(new Script("123", { voters: names("1"), startIndex: 0, votersChange: isSafe }), (it) => {
        it.accept(it.snapshot(1, 3, 1, [2, 1])).copy(1, "3", 1, [2, 1], [entry(1)], 2);
        it.append(1, 3, 1, [3, 1], [change(1, "123")], 3);
      }),
  ],
];

test.each([...RESTARTS, ...FOLLOWERS, ...QUORUMS])("%s", async (_, needs, stops, run) => {
  const { verdict, actions } = await searchLines(run(true).lines);
  expect(verdict).toBe("certified");
  expect([...actions]).toEqual(expect.arrayContaining(needs.split(" ")));
  expect((await searchLines(run(false).lines)).verdict).toMatch(stops);
});

test("no unsafe twin of a rule for messages is certified", async () => {
  for (const [rule, name, run] of TWINS)
    expect((await searchLines(run(false).lines)).verdict, `${rule}: ${name}`).not.toBe("certified");
});

/** n2 loses one more entry in each restart. Each time, the search must go further back. */
function losing(count: number): Script {
  const script = begun();
  script.receive(script.append(1, 2, 1, [1, 1], new Array(count).fill(entry(1))));
  for (let index = 2; index <= 1 + count; index++) script.copy(1, "2", 1, [index, 1], []);
  for (let lost = 1; lost <= count; lost++)
    script.restart(2).ask(2, 3, 1 + lost, [1 + count - lost, 1]);
  return script;
}

test("a hard search gives up at its limit, with the line and the guard", async () => {
  expect((await searchLines(losing(20).lines)).verdict).toBe("certified");
  expect((await searchLines(losing(400).lines)).verdict).toMatch(
    /^\d+: the spec does not enable Drop: KeepsPromise is false, and the search has reached its limit$/,
  );
});

test("the search makes up no huge log", async () => {
  const { verdict } = await searchLines(new Script().elect(1, "2", 2, [2 ** 30, 1]).lines);
  expect(verdict).toMatch(/^1: the logs have more than \d+ entries that no message carries$/);
});
