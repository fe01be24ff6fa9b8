import { basename, join } from "node:path";
import { expect, test } from "vitest";
import { explanationLines } from "../../../src/cli/prove-counterexample.ts";
import type { Sources } from "../../../src/prove/code-proof/source.ts";
import { type Explanation, explainerOf } from "../../../src/prove/code-replay/counterexample.ts";
import { packageFolder } from "../../../src/support/environment.ts";
import { DEFECTS } from "../../mutants/defects/index.ts";
import { treeOf } from "../prover/tools.ts";
import { type Edit, edited } from "./translation/tools.ts";

async function explained(sources: Sources, name: string): Promise<Explanation> {
  const tree = await treeOf(join(packageFolder(), "spec", "proofs", "CodeLemmas.tla"));
  const explanation = explainerOf(sources, tree, 0)({ name, lost: [] });
  if (explanation === undefined) throw new Error(`${name} is not a function.`);
  return explanation;
}

function withDefect(name: string): Sources {
  const { planted = [] } = DEFECTS.find((each) => each.name === name) ?? {};
  return edited(...planted.map(({ file, find, by }): Edit => [basename(file), find, by]));
}

test("a stale vote is shown with its state, its call and its line", async () => {
  const sources = withDefect("CountsStaleVotes");
  const text = explanationLines(await explained(sources, "handleRequestVoteResponse")).join("\n");
  const lines = sources.get("election.ts")?.split("\n") ?? [];
  const line = lines.findIndex((each) => each.includes("votesGranted.add(message.from)")) + 1;
  const term = Number(/role +Candidate\n +currentTerm +(\d+)\n/.exec(text)?.[1]);
  expect(text).toContain(`RequestVoteResponse(from s2, to s1, term ${term - 1}, voteGranted true)`);
  expect(text).toContain(`votesGranted  code:  {s1, s2}  (election.ts:${line})`);
  expect(text).toContain("spec:  {s1}");
});

test("a state has the fields that the spec does not have", async () => {
  const end = "  server.commitIndex = index;";
  const fault = "  server.commitIndex = server.successor === null ? index : index - 1;";
  const found = await explained(edited(["commitment.ts", end, fault]), "advanceCommitIndex");
  expect(found.counterexample?.state.successor).toMatch(/^s\d$/);
});
