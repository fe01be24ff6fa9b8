import { expect, test } from "vitest";
import { readContainer } from "../../../src/prove/code-proof/container.ts";
import { proveCode } from "../../../src/prove/code-proof/prove-code.ts";
import { cacheOf, earlierOf, inputsOf } from "../../../src/prove/code-proof/record.ts";
import { Z3 } from "../prover/tools.ts";
import { AN_HOUR, changed, core, makeRecord, tree } from "./whole-proof.setup.ts";

test("a function that nothing proves is found", AN_HOUR, async () => {
  const more = new Map(core).set("more.ts", "export function more(): void {}");
  const cache = cacheOf(await makeRecord(), inputsOf(core));
  const { holds, missed } = await proveCode(more, await tree(), { ...Z3, cache });
  expect({ holds, missed }).toEqual({
    holds: false,
    missed: [{ name: "more", place: "more.ts:1" }],
  });
});

test(
  "a branch that no proof reaches is found, also where the record has the rest",
  AN_HOUR,
  async () => {
    // The type checker must not see that the branch is dead.
    const guard = "if (server.round > 5) { if (server.round < 5) server.heard.clear(); }";
    const more = changed("reads.ts", "server.round++;", `server.round++; ${guard}`);
    const earlier = earlierOf(await makeRecord(), inputsOf(more));
    const cache = cacheOf(await makeRecord(), inputsOf(core));
    const { holds, deadBranches } = await proveCode(more, await tree(), { ...Z3, earlier, cache });
    expect({ holds, deadBranches }).toMatchObject({
      holds: false,
      deadBranches: [{ name: "confirmLeadership", what: "server.round < 5 is true" }],
    });
  },
);

test("a method that nothing proves is found", AN_HOUR, async () => {
  const container = new Map(
    [...readContainer()].map(([name, text]) => [
      name,
      text.replace("  push(entry", "  clear(): void {}\n\n  push(entry"),
    ]),
  );
  const cache = cacheOf(await makeRecord(), inputsOf(core));
  const { holds, missed } = await proveCode(core, await tree(), { ...Z3, container, cache });
  expect({ holds, missed }).toMatchObject({ holds: false, missed: [{ name: "clear" }] });
});
