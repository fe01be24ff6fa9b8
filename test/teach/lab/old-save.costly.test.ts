/** What counts at a send is what the disk holds, and not whether `save` was called. */
import { describe, expect, test } from "vitest";
import { sample } from "../../sample.ts";
import { replaced, solution } from "./first-failure.ts";
import { IS_HERE, LONG, labFolders } from "./folders.ts";

const { lab, folderWith } = labFolders();

/**
 * Each Raft saves a granted vote twice: before its reply, and after it. `first` is the save before
 * the reply. The two saves always differ, so that the skeleton must look into them.
 */
const RAFTS = [
  {
    language: "python",
    file: "raft.py",
    save: "self.voted_for = sender\n            self.persist()",
    first: (vote: string) =>
      `self.voted_for = sender\n            self.save({**{name: getattr(self, name) for name in DURABLE}, "voted_for": ${vote}, "extra": 1})`,
    reply: "RequestVoteResponse(self.current_term, grants))",
    second: "\n        self.persist()",
    noVote: "None",
    memoryLast: [
      "if grants:",
      `if grants:
            self.send(sender, RequestVoteResponse(self.current_term, True))
            self.save({**{name: getattr(self, name) for name in DURABLE}, "voted_for": sender})
            self.voted_for = sender
            return self.reset_election_timer()`,
    ],
  },
  {
    language: "typescript",
    file: "raft.ts",
    save: "this.persist();\n      this.resetElectionTimer();",
    first: (vote: string) =>
      `const { currentTerm, log, snapshotIndex, snapshotTerm, snapshotData } = this;
      this.save({ log, currentTerm, votedFor: ${vote}, snapshotIndex, snapshotTerm, snapshotData });
      this.resetElectionTimer();`,
    reply: "term: this.currentTerm, voteGranted });",
    second: "\nthis.persist();",
    noVote: "null",
    memoryLast: [
      "if (voteGranted) {",
      `if (voteGranted) {
      const { currentTerm, log, snapshotIndex, snapshotTerm, snapshotData } = this;
      this.send(sender, { type: "RequestVoteResponse", term: currentTerm, voteGranted });
      this.save({ currentTerm, votedFor: sender, log, snapshotIndex, snapshotTerm, snapshotData });
      this.votedFor = sender;
      return this.resetElectionTimer();
    }
    if (voteGranted) {`,
    ],
  },
  {
    language: "go",
    file: "raft.go",
    save: "r.persist()\n\t\tr.ResetElectionTimer()",
    first: (vote: string) =>
      `r.Save(Disk{r.CurrentTerm, r.SnapshotIndex, r.SnapshotTerm, ${vote}, "extra", r.Log})\n\t\tr.ResetElectionTimer()`,
    reply: "RequestVoteResponse{r.CurrentTerm, grants})",
    second: "\n\tr.persist()",
    noVote: '""',
    memoryLast: [
      "if grants {",
      `if grants {
		r.Send(sender, RequestVoteResponse{r.CurrentTerm, true})
		r.Save(Disk{r.CurrentTerm, r.SnapshotIndex, r.SnapshotTerm, sender, r.SnapshotData, r.Log})
		r.VotedFor = sender
		r.ResetElectionTimer()
		return`,
    ],
  },
] as const;

// The other two need a compiler, which takes seconds.
const TRIED = sample(RAFTS, ({ language }) => language === "python");

describe.each(TRIED)("a $language Raft that saves before and after its vote", LONG, (raft) => {
  const { language, file, save, first, reply, second, noVote } = raft;
  if (!IS_HERE[language]) return test.skip("needs its compiler");
  const testWith = async (vote: string) => {
    const text = replaced(replaced(solution(file), save, first(vote)), reply, reply + second);
    const folder = await folderWith(language, { [file]: text });
    return await lab("test", folder, "--stage", "elections", "--runs", "1");
  };

  test("fails if the first save lacks the vote", async () => {
    expect((await testWith(noVote)).stdout).toMatch(/^FAILED .*\(SavesBeforeSending\)/m);
  });

  test("fails if its memory lacks the vote too, until after the second save", async () => {
    const [part, replacement] = raft.memoryLast;
    const text = replaced(solution(file), part, replacement);
    const folder = await folderWith(language, { [file]: text });
    const { stdout } = await lab("test", folder, "--stage", "elections", "--runs", "1");
    expect(stdout).toMatch(/^FAILED .*\(SavesBeforeSending\)/m);
  });

  test("passes if the first save has the vote", async () => {
    expect(await testWith("sender")).toMatchObject({ exitCode: 0 });
  });
});
