import { expect, test } from "vitest";
import { planRenewal } from "../renewal-plan.mjs";

const plan = (...changed: string[]) =>
  planRenewal(changed)
    .map(({ command }) => command.join(" "))
    .join("\n");

test("a new guard is proved before it is compiled, and compiled before it is tested", () => {
  expect(plan("spec/Raft.tla", "src/core/election.ts")).toMatch(
    /--accept.* compile.*prove Code.*counterexamples.*docs\/readme.*test\/spec\/ test\/core\/$/s,
  );
});

test("a change of the server needs no proof, and no change needs nothing", () => {
  expect(plan("src/server/storage/node-files.ts")).toMatch(
    /vitest\.mjs run test\/server\/storage\/$/,
  );
  expect(plan("src/server/storage/node-files.ts")).not.toMatch(/prove|compile/);
  expect(plan()).toBe("");
});
