/**
 * Safe designs that differ from the paper. Each has an unsafe twin, and the rule by which that
 * fails.
 */
import { Script } from "./script.ts";

type Twins = readonly [design: string, rule: string, write: (isSafe: boolean) => Script];

const THREE = ["n1", "n2", "n3"];
const FOUR = [...THREE, "n4"];
const FIVE = [...FOUR, "n5"];
const FORGOTTEN = { currentTerm: 0, votedFor: null };
const A = { term: 1, command: "a" };

/** n1 leads term 1, and has committed entry 1 with n2. */
const committed = (run = new Script()) =>
  run.elect("n1", 1, "n2").propose("n1", "a").commit("n1", "n2");

/** n1 has an entry of term 1 that nobody else has. n2 leads term 2, and has another entry there. */
const inConflict = (run = new Script()) =>
  run.elect("n1", 1, "n2").propose("n1", "a").elect("n2", 2, "n3").propose("n2", "b");

/** The leader of term 2 sends a snapshot of entry 1, which replaces the receiver's log. */
function installSnapshot(run: Script, from: string, to: string, isAcknowledged: boolean): void {
  const last = { lastIncludedIndex: 1, lastIncludedTerm: 2 };
  const received = { type: "InstallSnapshotRequest", from, to, term: 2, ...last };
  const ack = { type: "AppendEntriesResponse", to: from, term: 2, success: true, matchIndex: 1 };
  const installed = { ...run.state(from), role: "Follower", votedFor: null };
  run.call(from, {}, { sent: [received] });
  run.call(to, installed, { received, sent: isAcknowledged ? [ack] : [] });
}

function omitting(...omitted: string[]): Script {
  return Object.assign(new Script(), { omitted });
}

const RESTARTS: readonly Twins[] = [
  [
    "a term is lost after a reply that acknowledges no entry",
    "RecoveredCurrentTerm",
    (isSafe) => {
      const run = new Script().elect("n1", 1, "n2");
      if (!isSafe) run.propose("n1", "a");
      return run.replicate("n1", "n3").restart("n3", { ...FORGOTTEN, log: [] });
    },
  ],
  [
    "a term is lost after a rejection that names a committed entry",
    "RecoveredCurrentTerm",
    (isSafe) => {
      const run = committed().replicate("n1", "n2").campaign("n1", 2).ask("n1", "n2", false);
      const reply = { type: "RequestVoteResponse", to: "n1", term: 2, commit: 1, commitTerm: 1 };
      run.call("n2", {}, { sent: [{ ...reply, voteGranted: !isSafe }] });
      return run.restart("n2", { currentTerm: 1 });
    },
  ],
  [
    "without votedFor, a vote leaves in a later term",
    "sent",
    (isSafe) => {
      const run = omitting("votedFor").campaign("n1", 1).ask("n1", "n2", false);
      if (!isSafe) run.elect("n3", 1, "n2");
      const vote = {
        type: "RequestVoteResponse",
        from: "n2",
        to: "n1",
        term: 1,
        voteGranted: true,
      };
      run.call("n2", { currentTerm: 2 }).call("n2", {}, { sent: [vote] });
      return run.call("n1", { role: "Leader" }, { received: vote });
    },
  ],
  [
    "a candidate loses its term, and begins that election again",
    "RecoveredCurrentTerm",
    (isSafe) => {
      const run = new Script().campaign("n1", 1);
      if (!isSafe) run.ask("n1", "n3", false);
      return run.restart("n1", FORGOTTEN).elect("n1", 1, "n2");
    },
  ],
  [
    "the first call after a restart begins an earlier election",
    "RecoveredCurrentTerm",
    (isSafe) => {
      const run = new Script().campaign("n1", 1).campaign("n1", 2);
      if (!isSafe) run.ask("n1", "n3", false);
      run.restart("n1", { currentTerm: 1, role: "Candidate" }).ask("n1", "n2");
      return run.call("n1", { role: "Leader" });
    },
  ],
  [
    "a voter loses its term, and votes for another",
    "RecoveredCurrentTerm",
    (isSafe) =>
      new Script()
        .campaign("n1", 1)
        .ask("n1", "n2", !isSafe)
        .restart("n2", FORGOTTEN)
        .elect("n3", 1, "n2"),
  ],
  [
    "a voter keeps its term, and loses its vote",
    "RecoveredVotedFor",
    (isSafe) =>
      new Script()
        .campaign("n1", 1)
        .ask("n1", "n2", !isSafe)
        .restart("n2", { votedFor: null })
        .elect("n3", 1, "n2"),
  ],
  [
    "a lost vote shows only in a later vote",
    "VoteIsFree",
    (isSafe) => {
      const run = omitting("votedFor").campaign("n2", 1);
      if (!isSafe) run.ask("n2", "n1").call("n2", { role: "Leader" });
      return run.restart("n2").elect("n3", 1, "n2");
    },
  ],
  [
    "a sole voter loses a term that it has not led",
    "RecoveredCurrentTerm",
    (isSafe) => {
      const run = new Script({ voters: ["n1"] }).campaign("n1", 1);
      if (!isSafe) run.call("n1", { role: "Leader" });
      return run.restart("n1", FORGOTTEN).elect("n1", 1);
    },
  ],
  [
    "a vote that was taken back is not received",
    "received",
    (isSafe) => {
      const run = new Script().campaign("n1", 1).ask("n1", "n2", false);
      run.restart("n2", isSafe ? {} : FORGOTTEN);
      const received = { type: "RequestVoteResponse", from: "n2", term: 1, voteGranted: true };
      return run.call("n1", { role: "Leader" }, { received });
    },
  ],
  [
    "back in its term, a follower commits by a heartbeat",
    "CommitIndexWithin",
    (isSafe) => {
      const run = committed().campaign("n2", 2).restart("n2", { currentTerm: 1, votedFor: "n1" });
      if (isSafe) return run.heartbeat("n1", "n2");
      return run.propose("n1", "b").commit("n1", "n3").heartbeat("n1", "n2");
    },
  ],
  [
    "without currentTerm, a vote leaves after its server has gone on to a later term",
    "VoteIsFree",
    (isSafe) => {
      const run = omitting("currentTerm").campaign("n1", 1).ask("n1", "n2", false);
      run.elect("n3", isSafe ? 2 : 1, "n2");
      const vote = { type: "RequestVoteResponse", to: "n1", term: 1, voteGranted: true };
      return run.call("n2", {}, { sent: [vote] });
    },
  ],
  [
    "a truncation is undone",
    "RecoveredLog",
    (isSafe) =>
      inConflict()
        .replicate("n2", "n1", !isSafe)
        .restart("n1", { log: [A] })
        .commit("n2", "n1"),
  ],
  [
    "a truncation is undone together with its term",
    "RecoveredLog",
    (isSafe) =>
      inConflict()
        .replicate("n2", "n1", !isSafe)
        .restart("n1", { currentTerm: 1, votedFor: "n1", log: [A] })
        .elect("n1", 3, "n3"),
  ],
  [
    "a term is lost, and its entries stay",
    "RecoveredCurrentTerm",
    (isSafe) =>
      inConflict()
        .replicate("n2", "n1", !isSafe)
        .restart("n1", { currentTerm: 1, votedFor: "n1" })
        .commit("n2", "n1"),
  ],
  [
    "a snapshot is lost, and the old log ends at the same index",
    "RecoveredLog",
    (isSafe) => {
      const run = inConflict().commit("n2", "n3");
      installSnapshot(run, "n2", "n1", !isSafe);
      return run.restart("n1", { log: [A] });
    },
  ],
  [
    "a snapshot is lost that had replaced an acknowledged entry",
    "RecoveredLog",
    (isSafe) => {
      const run = new Script({ servers: FIVE }).elect("n1", 1, "n2", "n3").propose("n1", "a");
      run.replicate("n1", "n2").elect("n3", 2, "n4", "n5").propose("n3", "b");
      run.commit("n3", "n4", "n5");
      installSnapshot(run, "n3", "n2", !isSafe);
      return run.restart("n2", { log: [A] });
    },
  ],
  [
    "a leader resumes",
    "HasWholeLog",
    (isSafe) => {
      const run = committed().propose("n1", "b").replicate("n1", "n2", false);
      run.restart("n1", isSafe ? {} : { log: [A] }).call("n1", { role: "Leader" });
      return run.propose("n1", "c").commit("n1", "n3");
    },
  ],
  [
    "a leader resumes after it lost a later term",
    "IsMajority",
    (isSafe) => {
      const run = committed().campaign("n1", 2);
      return run.restart("n1", { currentTerm: isSafe ? 1 : 2 }).call("n1", { role: "Leader" });
    },
  ],
  [
    "without commitIndex, a leader loses an entry",
    "RecoveredLog",
    (isSafe) => {
      const run = omitting("commitIndex")
        .elect("n1", 1, "n2")
        .propose("n1", "a")
        .replicate("n1", "n2");
      return run.call("n1", {}, isSafe ? {} : { applied: ["a"] }).restart("n1", { log: [] });
    },
  ],
];

/** All three know that the joint phase from `old` to `next` is committed. n1 leads term 1. */
function inJointPhase(old: string[], next: string[]): Script {
  const run = new Script({ servers: FOUR, voters: old })
    .elect("n1", 1, "n3")
    .change("n1", old, next);
  return run.commit("n1", "n2", "n3").replicate("n1", "n2").replicate("n1", "n3");
}

/**
 * n1 leaves the joint phase for all three. n3 does not hear of it, and leaves it for itself alone.
 */
function leaveBothWays(run: Script, isSafe: boolean): Script {
  run.change("n1", THREE).elect("n3", 2, "n2");
  if (isSafe) run.propose("n3", "a").commit("n3", "n2");
  return run.change("n3", ["n3"]).commit("n3");
}

const COMMITS_AND_CHANGES: readonly Twins[] = [
  [
    "an old entry is on all servers, not only on all voters",
    "EntryIsOfThisTerm",
    (isSafe) => {
      const run = new Script({ servers: FOUR, voters: THREE })
        .elect("n1", 1, "n2")
        .propose("n1", "a");
      return run.elect("n1", 2, "n2").commit("n1", "n2", "n3", ...(isSafe ? ["n4"] : []));
    },
  ],
  [
    "one leader goes back from a joint phase, and the next goes on",
    "MayGoOn",
    (isSafe) => leaveBothWays(inJointPhase(THREE, ["n3"]), isSafe),
  ],
  [
    "one leader goes on from a joint phase, and the next goes back",
    "MayGoBack",
    (isSafe) => leaveBothWays(inJointPhase(["n3"], THREE), isSafe),
  ],
  [
    "a joint phase leads to another",
    "MayFollow",
    (isSafe) =>
      inJointPhase(THREE, ["n1", "n2"]).change("n1", isSafe ? ["n1", "n2"] : ["n3", "n4"], ["n4"]),
  ],
  [
    "one of four voters is swapped, or one of three",
    "IsOneVoterApart",
    (isSafe) =>
      new Script({ servers: [...FOUR, "n5"], voters: isSafe ? FOUR : THREE })
        .elect("n1", 1, "n2", "n3")
        .propose("n1", "a")
        .commit("n1", "n2", "n3")
        .change("n1", [...(isSafe ? THREE : ["n1", "n2"]), "n5"]),
  ],
  [
    "a commit needs each of three voter sets",
    "VoterSets",
    (isSafe) =>
      new Script({ servers: FOUR, voters: THREE })
        .elect("n1", 1, "n2")
        .propose("n1", "members", { voterSets: [THREE, ["n4"], ["n1", "n2"]] })
        .propose("n1", "a")
        .commit("n1", "n2", isSafe ? "n4" : "n3"),
  ],
  [
    "a sole voter adds another at once",
    "OwnTermIsCommitted",
    (isSafe) =>
      new Script({ voters: isSafe ? ["n1"] : THREE })
        .elect("n1", 1, "n2")
        .change("n1", ["n1", "n2"])
        .commit("n1", "n2"),
  ],
];

const WITNESSES: readonly Twins[] = [
  [
    "a witness votes and acknowledges",
    "StoresCommands",
    (isSafe) =>
      committed(new Script({ witnesses: ["n2"] }))
        .replicate("n1", "n3")
        .elect(isSafe ? "n3" : "n2", 2, isSafe ? "n2" : "n3"),
  ],
  [
    "only a witness stores no command",
    "log",
    (isSafe) => {
      const run = committed(new Script({ witnesses: [isSafe ? "n3" : "n2"] })).replicate(
        "n1",
        "n3",
        false,
      );
      return run.call("n3", { log: [{ term: 1 }] });
    },
  ],
  [
    "a majority of witnesses needs the leader's copy",
    "RecoveredLog",
    (isSafe) => {
      const run = committed(new Script({ witnesses: ["n2", "n3"] }))
        .propose("n1", "b")
        .commit("n1", "n2", "n3");
      return run.restart("n1", isSafe ? {} : { log: [A] });
    },
  ],
];

/** n1 leads term 1 and has committed entry 1. n2 has entry 2 as well, and n3 has not. */
function underLeader(): Script {
  const run = new Script();
  const state = { currentTerm: 1, log: [A, { term: 1, command: "b" }], commitIndex: 1 };
  run.call("n2", state, { initial: true });
  run.call("n1", { ...state, votedFor: "n1", role: "Leader" }, { initial: true });
  return run.call("n3", { ...state, log: [A] }, { initial: true });
}

const STARTS: readonly Twins[] = [
  [
    "the first leader commits what a follower had at the start",
    "IsMajority",
    (isSafe) => {
      const run = underLeader();
      return (isSafe ? run : run.propose("n1", "c")).commit("n1").heartbeat("n1", "n2");
    },
  ],
  [
    "another server wins the term after that of the first leader",
    "ContinuesStart",
    (isSafe) => {
      const run = new Script();
      const state = { currentTerm: 1, log: [A], commitIndex: 1 };
      for (const server of THREE)
        run.call(
          server,
          { ...state, role: server === "n1" ? "Leader" : "Follower" },
          { initial: true },
        );
      return run.elect("n2", isSafe ? 2 : 1, "n3");
    },
  ],
];

export const TWINS = [...RESTARTS, ...COMMITS_AND_CHANGES, ...WITNESSES, ...STARTS];
