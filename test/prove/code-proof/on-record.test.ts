/** A change of the core that was not proved fails `npm test`. The nightly run ignores the record. */
import { join } from "node:path";
import { expect, test } from "vitest";
import { proveCode } from "../../../src/prove/code-proof/prove-code.ts";
import { earlierOf, inputsOf, readRecord } from "../../../src/prove/code-proof/record.ts";
import { digestOfSources, readSources } from "../../../src/prove/code-proof/source.ts";
import { packageFolder } from "../../../src/support/environment.ts";
import { ACTIONS } from "../../../src/trace/format.ts";
import { nightly } from "../../nightly.ts";
import { treeOf, Z3 } from "../prover/tools.ts";

const core = readSources(join(packageFolder(), "src", "core"));
const tree = () => treeOf(join(packageFolder(), "spec", "proofs", "CodeLemmas.tla"));
const AN_HOUR = { timeout: 3_600_000 };

function changed(file: string, old: string, text: string): Map<string, string> {
  expect(core.get(file)).toContain(old);
  return new Map(core).set(file, core.get(file)?.replace(old, text) ?? "");
}

test("the core is proved as it is now", () => {
  const record = readRecord();
  expect(record, "Run npx lockstep prove Code --record").toMatchObject(inputsOf(core));
  const functions = ACTIONS.map((name) => name.charAt(0).toLowerCase() + name.slice(1));
  expect(Object.keys(record?.functions ?? {})).toEqual(expect.arrayContaining(functions));
});

test("code and contracts make the record stale, and other comments do not", () => {
  const isStale = (file: string, old: string, text: string) =>
    digestOfSources(changed(file, old, text)) !== digestOfSources(core);
  expect(isStale("sending.ts", "let sent = false;", "// Not yet.\nlet sent  = false;")).toBe(false);
  expect(isStale("sending.ts", "let sent = false;", "const sent = false;")).toBe(true);
  expect(isStale("sending.ts", "@invariant Keeps", "@invariant !Keeps")).toBe(true);
  expect(isStale("election.ts", "@requires Knows", "@requires !Knows")).toBe(true);
  expect(isStale("reads.ts", "server.round++", "server.round--")).toBe(true);
});

nightly.each([0, 1, 2])("the core is proved with the seed %i", AN_HOUR, async (seed) => {
  const { functions, holds, missed, trusted, unneededExcuses } = await proveCode(
    core,
    await tree(),
    {
      ...Z3,
      seed,
    },
  );
  const lost = functions.filter((each) => each.lost.length > 0).map(({ name }) => name);
  expect({ holds, lost, missed, trusted, unneededExcuses }).toEqual({
    holds: true,
    lost: [],
    missed: [],
    trusted: [],
    unneededExcuses: [],
  });
});

nightly("a function that nothing proves is found", AN_HOUR, async () => {
  const more = new Map(core).set("more.ts", "export function more(): void {}");
  const cache = new Set(Object.values(readRecord()?.functions ?? {}));
  const { holds, missed } = await proveCode(more, await tree(), { ...Z3, cache });
  expect({ holds, missed }).toEqual({
    holds: false,
    missed: [{ name: "more", place: "more.ts:1" }],
  });
});

nightly(
  "a branch that no proof reaches is found, also where the record has the rest",
  AN_HOUR,
  async () => {
    // The type checker must not see that the branch is dead.
    const guard = "if (server.round > 5) { if (server.round < 5) server.heard.clear(); }";
    const more = changed("reads.ts", "server.round++;", `server.round++; ${guard}`);
    const earlier = earlierOf(readRecord(), inputsOf(more));
    const cache = new Set(Object.values(readRecord()?.functions ?? {}));
    const { holds, deadBranches } = await proveCode(more, await tree(), { ...Z3, earlier, cache });
    expect({ holds, deadBranches }).toMatchObject({
      holds: false,
      deadBranches: [{ name: "confirmLeadership", what: "server.round < 5 is true" }],
    });
  },
);

test("the record spares no execution once a module or the prover has changed", () => {
  const record = readRecord();
  const { functions: _, footprints: __, ...inputs } = record ?? expect.unreachable();
  expect(earlierOf(record, { ...inputs, core: "other" })).toHaveProperty("apply.footprint");
  for (const name of Object.keys(inputs).filter((each) => each !== "core")) {
    expect(earlierOf(record, { ...inputs, [name]: "other" }), name).toEqual({});
  }
});
