import { RealCore } from "../../../../src/prove/code-replay/real-core.ts";
import { randomScene } from "../../../../src/prove/code-replay/scenes.ts";
import { Random } from "../../../../src/support/random.ts";
import { type Edit, edited, subjectOf, targetOf } from "./tools.ts";

export async function isRefuted(
  name: string,
  obligation: RegExp,
  edits: readonly Edit[],
): Promise<boolean> {
  const sources = edited(...edits);
  const { plainName, comparison, isNew } = targetOf(await subjectOf(sources), name);
  const [core, random] = [new RealCore(sources), new Random(1)];
  for (let k = 0; k < 3000; k++) {
    const scene = randomScene(core, comparison.parameters, random, { size: 2 + (k % 4), isNew });
    const call = core.run(plainName, scene.args);
    if (call && comparison.refuted(scene, call, random, obligation).length > 0) return true;
  }
  return false;
}

export const before =
  (file: string, line: string) =>
  (text: string): Edit => [file, line, `${text}\n${line}`];
export const beforeCall = before("step-leadership.ts", "  sendTimeoutNow(server, successor);");

const forPeers = (table: string) => `for (const p of server.peers) server.${table}.set(p, 2);`;

/** For each variable of the spec and each field of the output: a change, and the obligation that it breaks. */
export const CHANGES: [what: string, change: string, obligation: string][] = [
  ["currentTerm", "server.currentTerm++;", "SameTerm"],
  ["votedFor", "server.votedFor = null;", "SameVote"],
  ["role", 'server.role = "Candidate";', "SameRole"],
  ["log", "server.log.append({ term: 1, command: null });", "SameLog"],
  ["commitIndex", "server.commitIndex = 0;", "SameCommitIndex"],
  ["lastApplied", "server.lastApplied = 0;", "SameLastApplied"],
  ["votesGranted", "server.votesGranted.add(server.id);", "SameVotes"],
  ["nextIndex", forPeers("nextIndex"), "SameNextIndex"],
  ["matchIndex", forPeers("matchIndex"), "SameMatchIndex"],
  ["snapshotIndex", "server.snapshotIndex++;", "SameSnapshot"],
  ["round", "server.round++;", "SameRound"],
  ["confirmedRound", forPeers("confirmedRound"), "SameConfirmedRound"],
  ["reads", "server.reads = [];", "SameReads"],
  ["voteChanged", "server.output.voteChanged = false;", "VoteIsSaved"],
  ["logChangedFrom", "server.output.logChangedFrom = 0;", "LogIsSaved"],
  ["snapshot", "server.output.snapshot = null;", "SnapshotIsSaved"],
  ["snapshotInstalled", "server.output.snapshotInstalled = true;", "EachIsExecutedOnce"],
  ["appliedFrom", "server.output.appliedFrom = 1;", "EachIsExecutedOnce"],
  ["answeredReads", "server.output.answeredReads = [{ round: 1, index: 0 }];", "AnswersNoRead"],
  [
    "messages",
    'server.output.messages.push({ id: "", type: "TimeoutNow", from: server.id, to: server.id, term: 0 });',
    "(it|never) sends",
  ],
];
