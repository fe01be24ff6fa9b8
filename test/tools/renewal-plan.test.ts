import { expect, test } from "vitest";
import { listFiles } from "../../src/support/stamps.ts";
import { ROOT } from "../../tools/build/prepare.ts";
import { planRenewal, TESTS_ELSEWHERE } from "../../tools/scripts/renewal-plan.mjs";

const plan = (...changed: string[]) =>
  planRenewal(changed)
    .map(({ command }) => command.join(" "))
    .join("\n");

test("a new guard is proved before it is compiled, and compiled before it is tested", () => {
  expect(plan("spec/Raft.tla", "src/core/election.ts")).toMatch(
    /--accept.*build\.mjs.*prove Code.*counterexamples.*docs\/readme.*--project=quick\*$/s,
  );
});

test("a change of the server needs no proof, and no change needs nothing", () => {
  expect(plan("src/server/storage/node-files.ts")).toMatch(
    /vitest\.mjs run test\/server\/storage\/$/,
  );
  expect(plan("src/server/storage/node-files.ts")).not.toMatch(/prove|compile/);
  expect(plan()).toBe("");
});

test("the files that a first run has written add no step to a second", () => {
  const edited = ["spec/Raft.tla", "spec/data/rules.json", "src/core/rules.ts"];
  const written =
    "spec/data/accepted.json spec/README.md spec/models/manifest.json " +
    "src/trace/protocol/generated.ts docs/reference/api-reference.md " +
    "docs/scripts/01.txt test/docs/book/summary.test.ts";
  expect(plan(...edited, ...written.split(" "))).toBe(plan(...edited));
});

test("files that test/ does not mirror get their tests, and those exist", () => {
  expect(plan("lab/python/raft.py")).toMatch(/run test\/teach\/lab\/$/);
  expect(plan("src/check.ts")).toMatch(/--project=quick\*$/);
  expect(plan("docs/book/specs/Votes.tla")).toMatch(/exercises\/check.test -u.*book\/commands/s);
  const files = listFiles(ROOT, "test").filter((file) => /(?<!long)\.test\.ts$/.test(file));
  const starts = Object.values(TESTS_ELSEWHERE).flatMap((tests) => tests.split(" "));
  expect(starts.filter((start) => !files.some((file) => file.startsWith(`test/${start}`)))).toEqual(
    [],
  );
});
