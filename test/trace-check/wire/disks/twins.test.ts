/** The rules for disks pass each safe design, and fail its twin. */
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { checkTraces } from "../../../../src/check.ts";
import { verifyFiles } from "../../../../trace-check/run/verify-files.ts";
import type { Line } from "../../damage/correct-runs.ts";
import { check } from "../../reports/run-check.ts";
import { good, saveFiles, toText } from "../../suite/traces.ts";
import { EMPTY, entry } from "../script.ts";
import { DiskScript, numberLines, TWINS, type Twin } from "./twins.ts";

const save = (lines: readonly Line[]) =>
  join(saveFiles({ "run.ndjson": toText({ lines }) }), "run.ndjson");

/** The verdict, and then what keeps the trace red. */
async function findVerdict(
  lines: readonly Line[],
  options: { allow?: string[]; read?: string[] } = {},
) {
  const [row] = (await checkTraces(save(lines), options)).rows;
  const names = [...(row?.causes ?? []), ...(row?.assumptions ?? [])].map(({ name }) => name);
  return row?.accepted ? ["green"] : [...new Set([row?.verdict, ...names])];
}

const writeTwin = (name: string, isSafe: boolean) =>
  numberLines((TWINS[name] as Twin).write(isSafe).lines);

test.for(Object.entries(TWINS))("%s", async ([name, { fault, allow }]) => {
  const options = { allow: allow === undefined ? [] : [allow] };
  expect(await findVerdict(writeTwin(name, true), options)).toEqual(["green"]);
  expect((await findVerdict(writeTwin(name, false), options))[1]).toBe(fault);
  if (allow !== undefined)
    expect(await findVerdict(writeTwin(name, true))).toEqual(["UNCERTIFIED", allow]);
});

const HEARTBEAT = "a heartbeat succeeds from memory, and no leader counts it";
const REJECTION = "only a rejection leaves before its term is stored";
const VOTE = "a vote waits for its write";

test("the order of the lines of different servers does not matter", async () => {
  for (const isSafe of [true, false]) {
    const [header = {}, ...lines] = writeTwin(HEARTBEAT, isSafe);
    const sorted = lines.toSorted((one, other) => one.server.localeCompare(other.server));
    expect(await findVerdict([header, ...sorted])).toEqual(await findVerdict([header, ...lines]));
  }
});

test("a report names the promise, and the writes before it", async () => {
  const { stdout, exitCode } = await check(save(writeTwin(VOTE, false)));
  expect(exitCode).toBe(1);
  expect(stdout).toContain("n2 votes for n1 in term 1, but its disk has no vote in that term.");
  expect(stdout).toMatch(
    /led here +4: n2 received a RequestVote.*\n +5: n2 stored term 1 and no vote/,
  );
});

test("a server that has stored a term must not come back below it", async () => {
  const lines = writeTwin(REJECTION, true);
  const restart = lines.findIndex((line) => line.restarted);
  const stored = lines.toSpliced(restart, 0, { server: "n2", stored: { term: 2, vote: "" } });
  const plain = stored.map(({ seq, ...line }) => line);
  expect(await findVerdict(numberLines(plain))).toContain("staleRequestAccepted");
});

test("a declared kind that is never logged is red, and an undeclared one is not checked", async () => {
  const { lines } = good();
  const declare = (...stores: string[]) => lines.with(0, { ...lines[0], stores });
  expect((await findVerdict(declare("vote")))[1]).toBe("VoteIsStored");
  expect((await findVerdict(declare("term")))[1]).toBe("TermIsStored");
  expect((await findVerdict(declare("entries")))[1]).toBe("EntryIsStored");
  expect(await findVerdict(declare("snapshots"))).toEqual(["green"]);
});

test("without lines for snapshots, a deletion from the front stands for one", async () => {
  const script = new DiskScript("123", { stores: ["term", "vote", "entries"] }).win(1, "2", 1);
  script.spread(1, "2", EMPTY, [1, 1]).commit(1, 1, [2, 1]);
  expect(await findVerdict(script.store(2, { deleteTo: 1 }).lines)).toEqual(["green"]);
  expect((await findVerdict(script.store(2, { deleteFrom: 2 }).lines))[1]).toBe("EntryIsStored");
});

test("a new process may be ahead of its lines, and a restart in one process is not", async () => {
  const script = new DiskScript().store(1, { term: 1, vote: "n1" });
  const request = script.receive(script.ask(1, 2, 1));
  script.restart(2).serve(script.ask(1, 2, 1, [request.lastLogIndex, 0]));
  const restart = script.lines.findIndex((line) => line.restarted);
  const [header = {}] = script.lines;
  const again = numberLines([header, ...script.lines.slice(restart)]).slice(1);
  const ofNewProcess = numberLines(script.lines).map((line, at) =>
    at >= restart && line.server === "n2" ? (again[at - restart] as Line) : line,
  );
  expect(await findVerdict(ofNewProcess)).toEqual(["green"]);
  expect((await findVerdict(numberLines(script.lines)))[1]).toBe("TermIsStored");
});

test("a sole voter must store an entry before it applies it", async () => {
  const begin = () => new DiskScript("1").store(1, { term: 1, vote: "n1" });
  const write = { first: 1, terms: [1] };
  const applied = () => begin().store(1, write).apply(1, 1, "a");
  expect((await findVerdict(applied().lines))[0]).not.toBe("FAILED");
  expect(await findVerdict(begin().apply(1, 1, "a").store(1, write).lines)).toEqual([
    "FAILED",
    "CommitIsStored",
  ]);
  expect(await findVerdict(applied().store(1, { deleteFrom: 1 }).lines)).toEqual([
    "FAILED",
    "EntryIsStored",
  ]);
});

test("a mapping renames the field, and the messages", async () => {
  const text = toText({ lines: writeTwin(VOTE, false) })
    .replaceAll('"stored"', '"flushed"')
    .replaceAll("voteGranted", "yes");
  const lines = text
    .trimEnd()
    .split("\n")
    .map((line): Line => JSON.parse(line));
  const read = ["line.stored=flushed", "voteGranted=yes"];
  expect(await findVerdict(lines, { read })).toEqual(["FAILED", "VoteIsStored"]);
});

test("without the header's field, the lines keep their verdict and get a note", async () => {
  for (const stores of [undefined, ["tikv-1", "tikv-2"], 3]) {
    const [header, ...lines] = writeTwin(VOTE, false);
    const own = { server: "n3", stored: "a value of the user's own" };
    const { stdout, exitCode } = await check(save([{ ...header, stores }, ...lines, own]));
    expect(exitCode).toBe(0);
    expect(stdout).toContain('the lines "stored" are not checked');
    expect(stdout).toMatch(/did not see: .*writes/);
  }
  expect((await check(save(writeTwin(VOTE, true)))).stdout).not.toMatch(/did not see: .*writes/);
});

test("a certificate still holds if an earlier release has ignored both fields", async () => {
  const [header, ...lines] = good().lines;
  const file = save([{ ...header, stores: 3 }, ...lines.map((it) => ({ ...it, stored: 7 }))]);
  const certificate = `${file}.certificate`;
  await check("--certificate", certificate, file);
  const [first = "", ...moves] = readFileSync(certificate, "utf8").split("\n");
  const spellings = ["header.ignore=stores", "line.ignore=stored"];
  writeFileSync(
    certificate,
    [JSON.stringify({ ...JSON.parse(first), spellings }), ...moves].join("\n"),
  );
  expect(await verifyFiles([{ file }], { file: certificate })).toMatchObject([
    { isCertified: true },
  ]);
});

test.for<[Line, Line, string]>([
  [{}, { votedFor: "n1" }, "stored.votedFor: a write has no such field"],
  [{}, { terms: [1] }, "stored.first: the field is missing"],
  [{}, { snapshot: 3 }, "stored.snapshotTerm: the field is missing"],
  [{}, { term: "high" }, 'stored.term: "high" is not an integer'],
  [{}, { configuration: { voters: ["n1"] } }, "it must belong to one entry or to one snapshot"],
  [{ stores: ["term"] }, { vote: "n1" }, 'the header\'s "stores" lacks "vote"'],
  [{ stores: ["term", "votes"] }, { term: 1 }, '"votes" is not a kind of writes'],
])("the header %j and the write %j are invalid", async ([header, write, problem]) => {
  const script = new DiskScript("123", header).store(1, write);
  script.append(1, 2, 1, EMPTY, [entry(1)]);
  const { stdout, stderr, exitCode } = await check(save(script.lines));
  expect([exitCode, stdout + stderr]).toEqual([2, expect.stringContaining(problem)]);
});
