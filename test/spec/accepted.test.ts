import { cpSync, readFileSync, writeFileSync } from "node:fs";
import { basename } from "node:path";
import { afterAll, beforeAll, expect, onTestFinished, test } from "vitest";
import { reviewEdits } from "../../src/cli/model/review-edits.ts";
import { makeScratchFolder } from "../../src/support/scratch.ts";
import { describeUnprovedSpec } from "../../src/tla/engine/unproved.ts";
import { specFile, specFolders } from "../../src/tla/setup/spec-folders.ts";
import { findSpecEdits } from "../../tools/spec-generator/targets.ts";

const { folder, remove } = makeScratchFolder("lockstep-edits-");
const filter = (path: string) => !/\b(MC\w+|tlaps|counterexamples)\b/.test(path);
beforeAll(() => cpSync("spec", folder, { recursive: true, filter }));
afterAll(remove);

function edit(module: string, find: string | RegExp, replacement: string): void {
  const file = specFile(
    module.endsWith(".cfg") ? module : `${basename(module)}.tla`,
    specFolders(folder),
  );
  const before = readFileSync(file, "utf8");
  expect(before).toMatch(find);
  writeFileSync(file, before.replace(find, replacement));
  onTestFinished(() => writeFileSync(file, before));
}

test("the compiled spec is proved and accepted", () => {
  expect(describeUnprovedSpec()).toEqual([]);
  expect(reviewEdits(folder)).toMatchObject({ proofs: [], uncovered: [] });
});

test.each([
  ["Raft", "vote \\in {Nil, m.from}", "TRUE", /^VoteIsFree \(Raft.tla, line/],
  ["Raft", /^ASSUME .*Nil.*/m, "", /^ASSUME .*removed from Raft.tla/],
  ["SafeRaft", "== votedFor[s] = Nil", "== TRUE", /\(SafeRaft.tla, line/],
  ["SafeClients", /^={4,}/m, "Added == 1\n$&", /^Added \(SafeClients.tla/],
  ["SafeRaft", "EXTENDS Naturals", "EXTENDS Integers", /^the declarations \(SafeRaft.tla/],
  ["traces/SafeSteps", /^={4,}/m, "Always(s) == TRUE\n$&", /^Always \(SafeSteps.tla/],
  ["traces/SafeSteps.cfg", /$/, "VoteIsFree <- IsCandidate", /^the replacements \(SafeSteps.cfg/],
])("an edit of %s at %s is named", (module, find, replacement, name) => {
  edit(module, find, replacement);
  expect(findSpecEdits(folder).edited).toEqual([expect.stringMatching(name)]);
});

const tla = String.raw;
const VOTE_TYPES = tla`m.lastLogIndex \in Nat /\ m.lastLogTerm \in 0 .. m.term`;
const NEW_ITEM = tla`
            /\ m.priority \in Nat`;

test.each([
  [VOTE_TYPES, tla`/\ ${VOTE_TYPES}${NEW_ITEM}`, false],
  [VOTE_TYPES, tla`/\ ${VOTE_TYPES.replace(" /", "\n            /")}${NEW_ITEM}`, false],
  [
    tla`THEN m.matchIndex \in Nat`,
    tla`THEN /\ m.matchIndex \in Nat
                              /\ m.priority \in Nat`,
    false,
  ],
  [VOTE_TYPES, tla`/\ m.lastLogIndex \in Nat${NEW_ITEM}`, true],
  [VOTE_TYPES, tla`/\ ${VOTE_TYPES}${NEW_ITEM.replace("/\\", "\\/")}`, true],
])("the types %s as the list %j need trust: %s", (find, list, needsTrust) => {
  edit("Raft", find, list);

  expect(reviewEdits(folder).uncovered.length > 0).toBe(needsTrust);
});

test("a comment is no edit", () => {
  edit("Raft", /^={4,}/m, "\\* A comment\n$&");
  expect(findSpecEdits(folder)).toEqual({ edited: [], ignored: [] });
});

test("a copy is named until it is edited too", () => {
  edit("Raft", "IsMajority(HoldersOf(s, index))", "TRUE");
  const ignored = findSpecEdits(folder).ignored.join("\n");
  expect(ignored).toContain("only in some runs. Others take AdvanceCommitIndexByVoters");
  expect(ignored).toContain("RaftReduced.tla");

  edit("RaftReduced", "IsMajority(HoldersOf(s, index))", "TRUE");
  for (const module of ["RaftMembership", "RaftMembershipReduced"])
    edit(module, "AreEnoughFor(s, HoldersOf(s, index))", "TRUE");
  expect(findSpecEdits(folder).ignored).toEqual([]);
});

test("a list with a new action is ignored only if the checker lacks that, or more has changed", () => {
  const listIgnored = () => findSpecEdits(folder).ignored.join("\n");
  edit("Raft", /^Next ==\n.*/m, "Idle(s) == UNCHANGED vars\n$&\n  \\/ \\E s \\in Server : Idle(s)");
  expect(listIgnored()).toMatch(/^Idle .* leaves it out/);

  const added = "DoIdle(s) == Idle(s) /\\ KeepsRole\n$&\n    \\/ DoIdle(s)";
  edit("RaftComplete", /^CompleteNext ==\n.*/m, added);
  edit("RaftSnapshots", "Apply(s, index)", "$&\n     \\/ Idle(s)");
  expect(listIgnored()).toBe("");

  edit("Raft", ": Restart(s)", "$& /\\ role[s] = Leader");
  expect(listIgnored()).toMatch(/^Next .* has its own version/);
});
