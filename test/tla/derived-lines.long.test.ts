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
import type { Edit } from "../spec/safe-ideas.ts";
import {
  DROPPED_FIELD,
  FIELD,
  FURTHER_GUARD,
  MARKED_GUARD,
  MESSAGE,
  OWN_VALUE,
  READING_RULE,
  replaceCall,
  UNMARKED_CALL,
  VALUE_IN_CALLER,
  VARIABLE,
} from "./derived-lines.edits.ts";

const tla = String.raw;
const [SPEC = ""] = specFolders();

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
  expect((await derive([...FIELD, OWN_VALUE])).linesOf("RaftSnapshots")).toEqual([]);
});

test("a field that an edit drops from a snapshot's response stays dropped", async () => {
  expect((await derive([DROPPED_FIELD])).linesOf("RaftSnapshots")).toEqual([]);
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
  const { home } = await derive([...VARIABLE, FURTHER_GUARD]);

  expect(findSpecEdits(home).ignored.join()).toContain("RestartFromSnapshot");
});

test("no line contradicts a value that the user has given in a caller", async () => {
  const { linesOf } = await derive([...VARIABLE, VALUE_IN_CALLER]);

  expect(linesOf("RaftLeadership")).toEqual([]);
});

test("a reduction does not freeze a variable that a rule reads", async () => {
  const { home } = await derive([...VARIABLE, READING_RULE]);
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
  const { read } = await derive([...MESSAGE, replaceCall(item)]);

  expect(read("RaftComplete").includes("DoSendCommitNotice")).toBe(isAdded);
});

test("a call without its mark keeps the definition that it calls", async () => {
  const { linesOf } = await derive([...MESSAGE, UNMARKED_CALL]);

  expect(linesOf("RaftComplete").filter((line) => line.includes("DoSendCommitNotice"))).toEqual([
    tla`DoSendCommitNotice(s, p) == SendCommitNotice(s, p) /\ KeepsRole`,
  ]);
});

test("a marked line in Raft.tla is an edit", async () => {
  const { home } = await derive([MARKED_GUARD]);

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
