import { expect, test } from "vitest";
import { readDocument } from "../../docs/documents.ts";
import { withLoggers } from "./folder.ts";
import { applyDiff, diffOf, writtenLines } from "./manual.ts";

const HASHICORP = diffOf("hashicorp/raft");
const LAB = diffOf("A Raft on blocking calls");

test("the page's changes fit, and are as short as it says", () => {
  applyDiff(HASHICORP, withLoggers("hashicorp"));
  applyDiff(LAB, withLoggers("lab"));
  const page = readDocument("loggers/go.md");
  const [hashicorp, tester = 0, faults = 0] = [
    ...page.matchAll(/^(?:Write )?(\d+) (?:more )?lines/gm),
  ].map(([, count]) => Number(count));
  expect([writtenLines(HASHICORP), writtenLines(LAB)]).toEqual([hashicorp, tester + faults]);
  expect(Math.max(writtenLines(HASHICORP), writtenLines(LAB))).toBeLessThanOrEqual(20);
});
