/** The other modules follow an edit of Raft.tla. */
import { cpSync, readFileSync, writeFileSync } from "node:fs";
import { basename, join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { makeScratchFolder } from "../../src/support/scratch.ts";
import { deriveModules, mayNeedRenewal, renewModules } from "../../src/tla/declared/derive.ts";
import { compareParts, listCheckerParts } from "../../src/tla/edits/checker-parts.ts";
import { readSpecEdits } from "../../src/tla/model-check/first/spec-edits.ts";
import { readTree } from "../../src/tla/parser/in-node.ts";
import { readModules } from "../../src/tla/setup/read-modules.ts";
import { specFolders } from "../../src/tla/setup/spec-folders.ts";
import { findSpecEdits } from "../../tools/spec-generator/targets.ts";
import { requireAssigned } from "../../tools/spec-generator/unassigned.ts";
import { type Edit, SAFE_IDEAS } from "../spec/safe-ideas.ts";

const tla = String.raw;
const RAFT = "spec/Raft.tla";
const [SPEC = ""] = specFolders();

const editsOf = (kind: string) =>
  Object.entries(SAFE_IDEAS)
    .flatMap(([name, { edits }]) => (name.startsWith(kind) ? edits : []))
    .filter(([file]) => file.startsWith("spec/"));
const VARIABLE = editsOf("a variable");
const MESSAGE = editsOf("a type of message");
const FIELD: Edit[] = [
  [RAFT, "ELSE m.prevLogIndex", tla`ELSE m.isBusy \in BOOLEAN /\ m.prevLogIndex`],
  [RAFT, "prevLogIndex |-> m.prevLogIndex,", "$& isBusy |-> TRUE,"],
];

/** A copy of spec/ with these edits, and with the lines that follow. */
async function derive(edits: readonly Edit[]) {
  const { folder, remove } = makeScratchFolder("lockstep-derived-");
  onTestFinished(remove);
  const home = join(folder, "spec");
  cpSync(SPEC, home, { recursive: true, filter: (path) => !/^MC|^examples$/.test(basename(path)) });
  for (const [file, find, replacement] of edits) {
    const before = readFileSync(join(folder, file), "utf8").replaceAll("\r", "");
    expect(before).toMatch(find);
    writeFileSync(join(folder, file), before.replace(find, replacement));
  }
  await renewModules(home);
  const read = (module: string) => readFileSync(join(home, `${module}.tla`), "utf8");
  const linesOf = (module: string) => read(module).match(/\S.*(?= \(\* derived from)/g) ?? [];
  return { home, read, linesOf };
}

async function expectAssigned(home: string, module: string, init: string, next: string) {
  const folders = specFolders(home);
  const tree = await readTree(module, folders);
  expect(() =>
    requireAssigned(tree, { init, next, modules: readModules(module, folders) }),
  ).not.toThrow();
}

test("the unedited spec gets no line", async () => {
  expect(mayNeedRenewal(SPEC)).toBe(false);
  expect(await deriveModules(SPEC)).toEqual([]);
});

test("a stale snapshot gets the new field of a rejection, unless the user has written it", async () => {
  const { linesOf, read } = await derive(FIELD);
  expect(linesOf("RaftSnapshots")).toEqual(["isBusy |-> FALSE,"]);
  expect(read("RaftSnapshots")).toMatch(/isBusy[^\]]*success +\|-> FALSE/);

  const own: Edit = ["spec/RaftSnapshots.tla", "|-> FALSE,", "$& isBusy |-> TRUE,"];
  expect((await derive([...FIELD, own])).linesOf("RaftSnapshots")).toEqual([]);
});

test("a field that an edit drops from a snapshot's response stays dropped", async () => {
  const dropped: Edit = ["spec/RaftSnapshots.tla", "prevLogIndex |-> m.lastIncludedIndex,", ""];

  expect((await derive([dropped])).linesOf("RaftSnapshots")).toEqual([]);
});

test("a variable gets a value in each step, and a copy does what its original does", async () => {
  const { home, linesOf } = await derive(VARIABLE);

  await expectAssigned(home, "RaftComplete", "CompleteInit", "CompleteNext");
  await expectAssigned(home, "RaftReduced", "Init", "ReducedNext");
  expect(linesOf("RaftSnapshots").at(-1)).toBe(
    tla`/\ lastLeader' = [lastLeader EXCEPT ![s] = Nil]`,
  );
  expect(findSpecEdits(home).ignored.join()).not.toContain("RestartFromSnapshot");
});

test("a copy is still named if its original has a further edit", async () => {
  const { home } = await derive([
    ...VARIABLE,
    [RAFT, "\nRestart(s) ==", `$&\n${tla`  /\ role[s] # Leader`}`],
  ]);

  expect(findSpecEdits(home).ignored.join()).toContain("RestartFromSnapshot");
});

test("no line contradicts a value that the user has given in a caller", async () => {
  const forgets = tla`$& /\ lastLeader' = [lastLeader EXCEPT ![s] = Nil]`;

  const { linesOf } = await derive([
    ...VARIABLE,
    ["spec/RaftComplete.tla", /^DoStepDown.*/m, forgets],
  ]);

  expect(linesOf("RaftLeadership")).toEqual([]);
});

test("a reduction does not freeze a variable that a rule reads", async () => {
  const rule: Edit = [RAFT, "TakesCommands(s) == ", tla`$&lastLeader[s] = Nil /\ `];
  const { home } = await derive([...VARIABLE, rule]);
  const folders = specFolders(home);

  const tree = await readTree("RaftReduced", folders);

  const modules = readModules("RaftReduced", folders);
  expect(() => requireAssigned(tree, { init: "Init", next: "ReducedNext", modules })).toThrow(
    "gives lastLeader no value",
  );
});

test("the actions of a new message join CompleteNext", async () => {
  const { home, linesOf } = await derive(MESSAGE);

  expect(linesOf("RaftComplete")).toEqual([
    tla`DoSendCommitNotice(s, p) == SendCommitNotice(s, p) /\ KeepsRole`,
    tla`DoHandleCommitNotice(s, m) == HandleCommitNotice(s, m) /\ MayEndRole(s)`,
    tla`\/ DoHandleCommitNotice(s, m)`,
    tla`\/ \E p \in Peers(s) : DoSendCommitNotice(s, p)`,
  ]);
  await expectAssigned(home, "RaftComplete", "CompleteInit", "CompleteNext");
});

test.each([
  [tla`\E p \in {q \in Peers(s) : q # s} : \E n \in {1} : SendCommitNotice(s, p)`, true],
  [tla`\E p \in Peers(s) : role[s] = Leader /\ SendCommitNotice(s, p)`, false],
  [tla`\E p \in Peers(s) : SendCommitNotice(s, p) /\ role[s] = Leader`, false],
  [tla`role[s] = Leader /\ \E p \in Peers(s) : SendCommitNotice(s, p)`, false],
  [tla`\A p \in Peers(s) : SendCommitNotice(s, p)`, false],
])("CompleteNext gets an item only if it is a bare call: %s", async (item, isAdded) => {
  const call = tla`\E p \in Peers(s) : SendCommitNotice(s, p)`;

  const { read } = await derive([...MESSAGE, [RAFT, call, item]]);

  expect(read("RaftComplete").includes("DoSendCommitNotice")).toBe(isAdded);
});

test("a call without its mark keeps the definition that it calls", async () => {
  const call = tla`    \/ \E p \in Peers(s) : DoSendCommitNotice(s, p)`;

  const { linesOf } = await derive([
    ...MESSAGE,
    ["spec/RaftComplete.tla", /^.*Configurations : DoChangeConfiguration.*/m, `$&\n${call}`],
  ]);

  expect(linesOf("RaftComplete").filter((line) => line.includes("DoSendCommitNotice"))).toEqual([
    tla`DoSendCommitNotice(s, p) == SendCommitNotice(s, p) /\ KeepsRole`,
  ]);
});

test("a marked line in Raft.tla is an edit", async () => {
  const guard = tla`  /\ role[s] # Leader (* derived from Raft.tla *)`;
  const { home } = await derive([[RAFT, "\nRestart(s) ==", `$&\n${guard}`]]);

  expect(readSpecEdits(specFolders(home)).edited.map(({ name }) => name)).toEqual(["Restart"]);
});

test("derived lines are no edit for a model, but a certificate counts them", async () => {
  const { home } = await derive([...FIELD, ...MESSAGE]);

  const { edited } = readSpecEdits(specFolders(home));
  const { changed } = compareParts(home, listCheckerParts(home));

  expect(new Set(edited.map(({ module }) => module))).toEqual(new Set(["Raft"]));
  expect(changed.map(({ name }) => name)).toEqual(
    expect.arrayContaining(["HandleInstallSnapshotRequest", "DoSendCommitNotice", "CompleteNext"]),
  );
});

test("the lines are written once, and go with the edit", async () => {
  const { home } = await derive([...FIELD, ...MESSAGE, ...VARIABLE]);
  expect(await deriveModules(home)).toEqual([]);

  cpSync(join(SPEC, "Raft.tla"), join(home, "Raft.tla"));
  expect(mayNeedRenewal(home)).toBe(true);
  await renewModules(home);

  expect(mayNeedRenewal(home)).toBe(false);
  expect(findSpecEdits(home).edited).toEqual([]);
});
