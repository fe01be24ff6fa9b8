import { describe, expect, test } from "vitest";
import { reviewEdits } from "../../src/cli/model/review-edits.ts";
import { thin } from "../sample.ts";
import { runHere } from "../tla/model-check/run-here.ts";
import {
  addToAction,
  addToRule,
  STRICTER_RULES,
  TAKE_FROM_RULE,
  UNSAFE_EDITS,
} from "./edits.edits.ts";
import { edit, home, read, scratch } from "./edits.setup.ts";

describe("lockstep model", () => {
  const run = (...words: string[]) => runHere(scratch, words);

  test.each(thin(UNSAFE_EDITS, 1))(
    "does not accept %s",
    { timeout: 1_200_000 },
    async (_, file, from, to) => {
      const before = read("accepted.json");
      edit(file, from, to);
      expect(await run("--accept", home, "--trust")).toMatchObject({
        code: 1,
        stdout: expect.stringMatching(/^NOT PROVED/),
      });
      expect(read("accepted.json")).toBe(before);
    },
  );
});

// A stricter rule needs --trust. The same guard in its action does not.
test.each(STRICTER_RULES)(
  "the advice for a stricter %s names %s, and then no trust is needed",
  (rule, action) => {
    edit("Raft.tla", ...addToRule(rule));
    expect(reviewEdits(home).advice).toEqual([
      expect.stringContaining(`guard to ${action} (Raft.tla`),
    ]);

    edit("Raft.tla", ...TAKE_FROM_RULE);
    edit("Raft.tla", ...addToAction(rule));
    expect(reviewEdits(home)).toMatchObject({ uncovered: [], advice: [] });
  },
);
