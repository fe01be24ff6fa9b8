/** verdicts.tsv has a stored trace for each question. Two need more than a row can say. */
import { join } from "node:path";
import { expect, onTestFinished, test, vi } from "vitest";
import { checkTraces, HandlerChecker } from "../../../src/check.ts";
import { MAX_RECORDED_BYTES } from "../../../trace-check/live/recorded-lines.ts";
import { StoredTexts } from "../../../trace-check/live/stored-texts.ts";
import { KNOWN_FAULTS } from "../../../trace-check/verdict/known-faults.ts";
import { QUESTIONS } from "../../../trace-check/verdict/questions.ts";
import { NEXT_STEPS } from "../../../trace-check/verdict/uncertified.ts";
import { readDocument } from "../../docs/documents.ts";
import { readRows } from "../table/rows.ts";

const NAMES = Object.keys(QUESTIONS);

test("each question has a stored trace, and each stored question is in the list", () => {
  const stored = readRows().flatMap(({ verdict, cause }) =>
    verdict === "NO VERDICT" ? cause : [],
  );
  expect(new Set([...stored, "ignoredName", "unkeptLines"])).toEqual(new Set(NAMES));
});

test("ignoredName needs a whole mapping", async () => {
  const trace = join(import.meta.dirname, "samples/ignored-name.ndjson");
  expect(await checkTraces(trace, { mapping: "line.ignore=rebooted\n" })).toMatchObject({
    malformed: [{ cause: "ignoredName", kind: "mapping" }],
    rows: [{ causes: [{ name: "NO_VERDICT", cause: "ignoredName", kind: "mapping" }] }],
  });
});

test("unkeptLines needs a HandlerChecker whose store is full", () => {
  const add = vi.spyOn(StoredTexts.prototype, "add").mockImplementation(function (
    this: StoredTexts,
  ) {
    this.characters = MAX_RECORDED_BYTES;
  });
  onTestFinished(() => add.mockRestore());

  const texts = readDocument("docs/examples/without-log.ndjson").trim().split("\n");
  const [header, ...calls] = texts.map((text) => JSON.parse(text));
  const checker = new HandlerChecker(header);
  expect(() => {
    for (const call of calls) checker.take(call);
    checker.finish();
  }).toThrow(expect.objectContaining({ cause: "unkeptLines" }));
});

test("no question has the name of another cause, whose expectations would then accept it", () => {
  const designs = readDocument("docs/safe-designs.md");
  const isTaken = (name: string) =>
    name in NEXT_STEPS || name in KNOWN_FAULTS || designs.includes(`\`${name}\``);
  expect(NAMES.filter(isTaken)).toEqual([]);
});
