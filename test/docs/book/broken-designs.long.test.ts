/** The long cases of broken-designs.test.ts. */
import { cpSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { packageFolder } from "../../../src/support/environment.ts";
import { makeScratchFolder } from "../../../src/support/scratch.ts";
import { checkTexts } from "../../../src/tla/model-check/texts/check-texts.ts";
import { parserInNode } from "../../../src/tla/parser/in-node.ts";
import { lockstepAgain } from "../../cli/program.ts";
import { FILES, SPECS } from "./book.ts";
import {
  DELETED_LINES,
  HALF_IS_MAJORITY,
  WITHOUT_FIGURE_8,
  WRONG_FOLLOWERS,
  WRONG_SNAPSHOTS,
} from "./broken-designs.edits.ts";

const textOf = (file: string): string => FILES[`specs/${file}`] ?? "";

function replaced(text: string, from: string, to: string): string {
  expect(text).toContain(from);
  return text.replace(from, to);
}

/** Runs `lockstep prove` in a copy of a folder, in which one file is changed. */
async function proveChanged(source: string, change: readonly string[], args: readonly string[]) {
  const [file = "", from = "", to = ""] = change;
  const { folder, remove } = makeScratchFolder("lockstep-book-");
  onTestFinished(remove);
  cpSync(source, folder, { recursive: true });
  writeFileSync(join(folder, file), replaced(readFileSync(join(folder, file), "utf8"), from, to));
  return await lockstepAgain(["prove", ...args, "--workers", "1"], { cwd: folder });
}

test.each([
  ["s1, s2, s3", "holds"],
  ["s1, s2, s3, s4", "violated"],
  ["s1, s2, s3, s4, s5", "holds"],
])("with half as a majority, the model of %s: %s", async (servers, result) => {
  const modules = { Votes: replaced(textOf("Votes.tla"), ...HALF_IS_MAJORITY) };
  const configuration = replaced(textOf("Votes.cfg"), "s1, s2, s3", servers);
  const found = checkTexts(await parserInNode(), { root: "Votes", modules, configuration });
  expect(found).toMatchObject({ result });
});

const SMALL_PROOF = ["AnySizeProof.tla", "--attempts", "1"];

test("one attempt is enough for the unchanged proof", async () => {
  const { exitCode, stdout } = await lockstepAgain(["prove", ...SMALL_PROOF], { cwd: SPECS });
  expect(exitCode, stdout).toBe(0);
});

test.each(DELETED_LINES)(
  "the reader's change loses the obligation: %s",
  async (obligation, file, deleted) => {
    const { exitCode, stdout } = await proveChanged(SPECS, [file, deleted], SMALL_PROOF);
    expect(stdout.match(/^NOT PROVED.*/gm)).toEqual([`NOT PROVED  ${obligation}`]);
    expect(exitCode).toBe(1);
    expect(FILES["answers.md"]).toContain(`"${obligation}"`);
  },
);

test("the code is not proved without the rule of Figure 8", async () => {
  const { exitCode, stdout } = await proveChanged(
    join(packageFolder(), "src/core"),
    WITHOUT_FIGURE_8,
    ["Code", "--only", "AdvanceCommitIndex", "--core", "."],
  );
  expect(stdout).toContain("NOT PROVED");
  expect(exitCode).toBe(1);
});

// The bounds are those of Messages.cfg, or of a row of checks.md.
test.each(WRONG_FOLLOWERS)(
  "a model of chapter 6b fails if a follower %s",
  async (_, from, to, terms) => {
    const modules = {
      Logs: textOf("Logs.tla"),
      Commits: textOf("Commits.tla"),
      Messages: replaced(textOf("Messages.tla"), from, to),
    };
    const configuration = replaced(textOf("Messages.cfg"), "MaxTerm = 2", `MaxTerm = ${terms}`);
    const found = checkTexts(await parserInNode(), { root: "Messages", modules, configuration });
    expect(found).toMatchObject({ result: "violated" });
  },
);

test.each(WRONG_SNAPSHOTS)("the model of chapter 7b fails if a server %s", async (_, from, to) => {
  const modules = {
    Logs: textOf("Logs.tla"),
    Commits: textOf("Commits.tla"),
    Snapshots: replaced(textOf("Snapshots.tla"), from, to),
  };
  const configuration = textOf("Snapshots.cfg");
  const found = checkTexts(await parserInNode(), { root: "Snapshots", modules, configuration });
  expect(found).toMatchObject({ result: "violated" });
});
