/** The core confirms the answers of "Exam sheets", by running them. */
import { join } from "node:path";
import { expect, test } from "vitest";
import { receive, takeOutput } from "../../../src/core/index.ts";
import { Random } from "../../../src/support/random.ts";
import { findCommitment, REACTION_KINDS } from "../../../src/teach/explorer/sheets/answers.ts";
import type { EntryName, ShownServer } from "../../../src/teach/explorer/sheets/facts.ts";
import { makeSheet, parseSeed, type Sheet } from "../../../src/teach/explorer/sheets/sheet.ts";
import {
  SITUATION,
  writeAnswers,
  writeLogs,
  writeQuestions,
} from "../../../src/teach/explorer/sheets/wording.ts";
import { BOOK } from "../../../tools/build/page.ts";
import { FILES } from "../../docs/book/book.ts";
import { readRules } from "../../spec/rule-names.ts";
import { SheetCluster } from "./sheet-cluster.ts";

const SHEETS = Array.from({ length: 100 }, (_, at) => makeSheet(at + 1));

const countSheets = (has: (sheet: Sheet) => boolean) => SHEETS.filter(has).length;

const listHolders = (servers: readonly ShownServer[], { index, term }: EntryName) =>
  servers.filter(({ log }) => log[index - 1] === term).map(({ id }) => id);

/** The terms of the entries that the answer calls committed. */
function listCommitted({ servers, commitment: { last } }: Sheet): readonly number[] {
  return servers.find(({ id }) => id === last?.holders[0])?.log.slice(0, last?.index) ?? [];
}

test("each server gets the votes that the answer names, and wins if it says so", () => {
  for (const { seed, servers, candidacies } of SHEETS) {
    const results = servers.map(({ id }) => {
      const cluster = new SheetCluster(servers);
      return { id, voters: cluster.elect(id), canWin: cluster.find(id).role === "Leader" };
    });
    expect(candidacies, `sheet ${seed}`).toMatchObject(results);
  }
});

test("the committed entries are those that every possible leader commits and applies", () => {
  for (const sheet of SHEETS) {
    const { seed, servers, commitment } = sheet;
    const endings = servers.flatMap(({ id }) => {
      const cluster = new SheetCluster(servers);
      cluster.elect(id);
      if (cluster.find(id).role !== "Leader") return [];
      cluster.write(id);
      for (const { lastApplied } of cluster.servers)
        expect(lastApplied).toBe(cluster.find(id).log.lastIndex);
      return [{ id, servers: cluster.show() }];
    });
    const listDestroyers = (entry: EntryName) =>
      endings.filter((end) => listHolders(end.servers, entry).length === 0).map(({ id }) => id);

    const committed = listCommitted(sheet);
    for (const [at, term] of servers.flatMap(({ log }) => [...log.entries()])) {
      const entry = { index: at + 1, term };
      const atRisk = commitment.atRisk.find((each) => each.index === at + 1 && each.term === term);
      const where = `sheet ${seed}, index ${at + 1}, term ${term}`;
      expect(committed[at] === term, where).toBe(atRisk === undefined);
      if (atRisk === undefined) {
        expect(listDestroyers(entry), where).toEqual([]);
        continue;
      }
      const holders = listHolders(servers, entry);
      expect(listDestroyers(entry), where).toEqual(atRisk.winners);
      expect(atRisk, where).toMatchObject({ holders, isFigure8: holders.length >= 3 });
    }
    if (commitment.last !== null)
      expect(commitment.last.holders).toEqual(listHolders(servers, commitment.last));
    // The leaders of the run have committed the same, so the paper's definition agrees.
    expect(committed, `sheet ${seed}`).toHaveLength(sheet.run.committedIndex);
  }
});

/** Whether some leader lacks the entry, in a row of leaders that each replicate little and crash. */
function isLostLater(start: readonly ShownServer[], entry: EntryName, random: Random): boolean {
  let servers = start;
  for (let tries = 0; tries < 6; tries++) {
    const cluster = new SheetCluster(servers);
    const id = random.pick(cluster.ids);
    cluster.elect(id);
    if (cluster.find(id).role !== "Leader") continue;
    if (!listHolders(servers, entry).includes(id)) return true;
    const reached = cluster.ids.filter((other) => other === id || random.happens(500));
    cluster.write(id, reached, random.between(1, 6));
    servers = cluster.show();
  }
  return false;
}

test("no later leader lacks a committed entry, after leaders that crash midway", () => {
  const random = new Random(1);
  for (const { seed, servers, commitment } of SHEETS) {
    if (commitment.last === null) continue;
    for (let tries = 0; tries < 5; tries++)
      expect(isLostLater(servers, commitment.last, random), `sheet ${seed}`).toBe(false);
  }
});

test("logs get no answer if only the second leader from now can overwrite an entry", () => {
  const logs = [[1, 1, 4], [1, 3], [1, 3], [2], []];
  const servers = logs.map((log, at) => ({ id: `s${at + 1}`, currentTerm: 4, log }));
  expect(findCommitment(servers)).toBeNull();

  // Only s1, s2 and s3 can win now, and they hold the first entry.
  expect(new SheetCluster(servers).elect("s4")).toEqual(["s4", "s5"]);
  const random = new Random(1);
  const tries = Array.from({ length: 200 });
  expect(tries.some(() => isLostLater(servers, { index: 1, term: 1 }, random))).toBe(true);
});

test("the follower does with the request what the answer says", () => {
  for (const { seed, servers, request, reaction } of SHEETS) {
    const cluster = new SheetCluster(servers);
    const follower = cluster.find(request.to);
    const entries = request.entries.map((term) => ({ term, command: "sent" }));
    receive(follower, { ...request, id: "", type: "AppendEntriesRequest", entries });

    const { messages, logChangedFrom } = takeOutput(follower);
    const { kind, before, after, matchIndex, commitIndex, conflictIndex } = reaction;
    const answer = matchIndex === null ? { success: false } : { success: true, matchIndex };
    const where = `sheet ${seed}`;
    expect(messages, where).toMatchObject([
      { to: request.from, term: after.currentTerm, ...answer },
    ]);
    expect(cluster.show(), where).toContainEqual(after);
    expect(follower.commitIndex, where).toBe(commitIndex);

    // The reason too: what the core has done shows which case it was.
    const seen = {
      "stale term": follower.knownLeader === null,
      "no previous entry": matchIndex === null && follower.log.lastIndex < request.prevLogIndex,
      "other previous term": matchIndex === null,
      conflict: before.log.some((term, at) => after.log[at] !== term),
      appends: logChangedFrom > 0,
      keeps: true,
    };
    expect(
      REACTION_KINDS.find((each) => seen[each]),
      where,
    ).toBe(kind);
    const firstChange = before.log.findIndex((term, at) => after.log[at] !== term) + 1;
    expect(conflictIndex ?? 0, where).toBe(firstChange);
  }
});

test("some sheets have Figure 8, and each other kind of answer occurs", () => {
  const counts = {
    figure8: countSheets(({ commitment }) => commitment.atRisk.some(({ isFigure8 }) => isFigure8)),
    nothingCommitted: countSheets(({ commitment }) => commitment.last === null),
    allCommitted: countSheets(({ commitment }) => commitment.atRisk.length === 0),
    severalCommitted: countSheets(({ commitment }) => (commitment.last?.index ?? 0) > 1),
    longerLogLoses: countSheets(({ candidacies: all }) =>
      all.some(
        (one) => !one.canWin && all.some((it) => it.canWin && it.last.index < one.last.index),
      ),
    ),
    moreThanThreeCanWin: countSheets(
      ({ candidacies }) => candidacies.filter(({ canWin }) => canWin).length > 3,
    ),
    adoptsTerm: countSheets(({ request, reaction }) => request.term > reaction.before.currentTerm),
    commitsLessThanLeader: countSheets(
      ({ request, reaction }) => (reaction.matchIndex ?? Infinity) < request.leaderCommit,
    ),
    keepsLongerLog: countSheets(
      ({ reaction }) => (reaction.matchIndex ?? Infinity) < reaction.after.log.length,
    ),
    ...Object.fromEntries(
      REACTION_KINDS.map((kind) => [kind, countSheets(({ reaction }) => reaction.kind === kind)]),
    ),
  };

  expect(Object.entries(counts).filter(([, count]) => count === 0)).toEqual([]);
  // The plan for lecturers says "about one sheet in three".
  expect(counts.figure8).toBeGreaterThanOrEqual(25);
  expect(counts.figure8).toBeLessThanOrEqual(45);
  const someLackCommitted = countSheets(
    ({ commitment }) => (commitment.last?.holders.length ?? 5) < 5,
  );
  expect(someLackCommitted).toBeGreaterThan(50);
});

test("a seed repeats its sheet, and the sheets differ", () => {
  const write = (sheet: Sheet) => writeLogs(sheet) + writeQuestions(sheet).join();
  expect(write(makeSheet(1))).toBe(SHEETS.map(write)[0]);
  expect(new Set(SHEETS.map(write)).size).toBe(SHEETS.length);
  const texts = ["0", "42", "999999999", "1000000000", "", "-1", "1.5", "1e3", "x"];
  expect(texts.flatMap((text) => parseSeed(text) ?? [])).toEqual([0, 42, 999_999_999]);
});

test("each answer names a rule of the spec as its reason", () => {
  const rules = readRules().map(({ name }) => name);
  for (const answer of SHEETS.flatMap(writeAnswers)) {
    const named = [...answer.matchAll(/\(`(\w+)`\)/g)].map(([, name]) => name);
    expect(named, answer).not.toEqual([]);
    expect(rules, answer).toEqual(expect.arrayContaining(named));
    expect(answer).not.toMatch(/undefined|null/);
  }
});

test("the book's file has the first sheet", async () => {
  const [introduction] = (FILES["sheets.md"] ?? "").split("\n\n## Sheet 1\n");
  const sheet = makeSheet(1);
  const questions = ["## Sheet 1", SITUATION, writeLogs(sheet), ...writeQuestions(sheet)];
  const page = [introduction, ...questions, "## Answers to sheet 1", ...writeAnswers(sheet)];
  await expect(`${page.join("\n\n")}\n`).toMatchFileSnapshot(join(BOOK, "sheets.md"));
});
