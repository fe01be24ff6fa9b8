import { describe, expect, test } from "vitest";
import { thin } from "../sample.ts";
import { runHere } from "../tla/model-check/run-here.ts";
import { edit, home, read, scratch } from "./edits.setup.ts";

describe("lockstep model", () => {
  const run = (...words: string[]) => runHere(scratch, words);

  test.each(
    thin(
      [
        [
          "a false property",
          "RaftProperties.tla",
          "LeaderCompleteness ==",
          "$& committed = <<>> /\\",
        ],
        ["a broken rule", "Raft.tla", "vote \\in {Nil, m.from}", "TRUE"],
        ["an unsafe disjunct", "Raft.tla", "\\/ Restart(s)", "$& \\/ Lead(s)"],
      ],
      1,
    ),
  )("does not accept %s", { timeout: 1_200_000 }, async (_, file, from, to) => {
    const before = read("accepted.json");
    edit(file, from, to);
    expect(await run("--accept", home, "--trust")).toMatchObject({
      code: 1,
      stdout: expect.stringMatching(/^NOT PROVED/),
    });
    expect(read("accepted.json")).toBe(before);
  });
});
