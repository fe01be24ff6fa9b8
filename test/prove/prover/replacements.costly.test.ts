/**
 * The proof Replacements is about the four operators of SafeSteps.cfg, and about the guards that read
 * what they change. It covers an engine only as long as nothing else in a step reads that.
 */
import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { type Definition, subexpressions } from "../../../src/tla/compiler/tree.ts";
import { specFile } from "../../../src/tla/setup/spec-folders.ts";
import { treeOf } from "./tools.ts";

test("only these four operators are replaced", () => {
  const pairs = readFileSync(specFile("SafeSteps.cfg"), "utf8").match(/\w+ <- \w+/g);
  expect(pairs).toEqual([
    "Send <- SendToEngine",
    "CanReceive <- WasHandedOver",
    "CommittedAfter <- AppendCommitted",
    "LogsMatch <- LogsMatchStepwise",
  ]);
});

test("a step reads `messages` and `committed` only where the proof has looked", async () => {
  const tree = await treeOf(specFile("TraceSafeRaft.tla"));
  const steps = [...tree.definitions.values()].filter(({ name }) => /^Do(ForClients)?$/.test(name));
  const reached = new Set<Definition>(steps);
  const readers = { messages: new Set<string>(), committed: new Set<string>() };
  for (const { name, body } of reached) {
    const all = [...subexpressions(body)];
    const isBuiltin = (e: (typeof all)[number], operator: string) =>
      e.kind === "apply" && e.operator.kind === "builtin" && e.operator.name === operator;
    const unchanged = all
      .filter((e) => isBuiltin(e, "UNCHANGED"))
      .flatMap((e) => [...subexpressions(e)]);
    for (const e of all) {
      if (e.kind !== "apply" || e.operator.kind === "builtin" || unchanged.includes(e)) continue;
      const definition = tree.definitions.get(e.operator.id);
      if (definition !== undefined) reached.add(definition);
      const variable = tree.declarations.get(e.operator.id)?.name;
      if (variable === "messages" || variable === "committed") readers[variable].add(name);
    }
  }
  expect(readers).toEqual({
    messages: new Set(["Send", "CanReceive"]),
    // CommitUpTo only assigns it.
    committed: new Set(["CommitUpTo", "CommittedAfter", "WasCommittedBy", "CommitIsNotAhead"]),
  });
});
