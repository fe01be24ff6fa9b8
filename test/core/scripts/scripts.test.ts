import { readdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { raftRules } from "../../../src/core/index.ts";
import { ROOT, readDocument } from "../../docs/documents.ts";
import { play } from "./play.ts";

const SCRIPTS = readdirSync(join(ROOT, "docs/scripts")).filter((name) => name.endsWith(".txt"));

test.each(SCRIPTS)("docs/scripts/%s shows what the core does", async (name) => {
  const path = `docs/scripts/${name}`;
  const played = await play(path, readDocument(path));
  if (process.env.UPDATE_README === "1") writeFileSync(join(ROOT, path), played);
  const advice = "to rewrite the output: UPDATE_README=1 npx vitest run test/core/scripts";
  expect(readDocument(path), advice).toBe(played);
});

test("the core's README leads to every script, in their order", () => {
  const linked = readDocument("src/core/README.md").matchAll(/docs\/scripts\/([\w-]+\.txt)/g);
  expect([...linked].map(([, name]) => name)).toEqual(SCRIPTS.toSorted());
});

describe("a script", () => {
  test("gets the real output in place of a wrong one, and keeps its text", async () => {
    const played = await play(
      "a.txt",
      "Text.\n> cluster 1\n> timeout s1 quietly\n> show\n  wrong\n",
    );
    expect(played).toBe(
      "Text.\n> cluster 1\n> timeout s1 quietly\n> show\n  s1  Leader    currentTerm=1 commitIndex=0 log=[]\n",
    );
  });

  test("is not rewritten from a core that breaks the specification", async () => {
    const wrong = { ...raftRules, voteIsFree: () => true };
    const script = "> cluster 3\n> timeout s1\n> timeout s2\n> settle";
    await expect(play("a.txt", script, wrong)).rejects.toThrow(
      /^a\.txt: s2 voted twice .*VoteIsFree/,
    );
  });

  test.each([
    ["> cluster 3\n> members s1 s2", 'a.txt:2: write "members LEADER to'],
    ["Only text.", "a.txt has no command"],
    ["> timeout s1", 'a.txt:1: begin with "cluster SIZE'],
    ["> cluster 3\n> elect s1", 'a.txt:2: there is no command "elect"'],
    ["> cluster 3\n> settle s1 s4", "a.txt:2: no server s4"],
    ["> cluster 3\n> deliver s1 s2", "a.txt:2: no message is on its way from s1 to s2"],
    ["> cluster 3\n> release", "a.txt:2: no message is delayed"],
    ["> cluster 3\n> again without Luck", "a.txt:2: there is no rule Luck"],
    ["> cluster 3\n> timeout s1\n> again without VoteIsFree", "a.txt:3: the script passes without"],
  ])("%j is rejected", async (script, why) => {
    await expect(play("a.txt", script)).rejects.toThrow(why);
  });
});
