import { join } from "node:path";
import { expect, test } from "vitest";
import { Container, readContainer } from "../../../src/prove/code-proof/container.ts";
import { type CodeResult, FACTS, proveCode } from "../../../src/prove/code-proof/prove-code.ts";
import {
  cacheOf,
  earlierOf,
  inputsOf,
  readRecord,
  writeRecord,
} from "../../../src/prove/code-proof/record.ts";
import { digestOfSources, readSources } from "../../../src/prove/code-proof/source.ts";
import { targetsOf } from "../../../src/prove/code-proof/targets.ts";
import { packageFolder } from "../../../src/support/environment.ts";
import { ACTIONS } from "../../../src/trace/format.ts";
import { isLong, isSoak } from "../../sample.ts";
import { treeOf, writeModules, Z3 } from "../prover/tools.ts";
import { subjectOf } from "./translation/tools.ts";

const core = readSources(join(packageFolder(), "src", "core"));
const tree = () => treeOf(join(packageFolder(), "spec", "proofs", "CodeLemmas.tla"));
const AN_HOUR = { timeout: 3_600_000 };

function changed(file: string, old: string, text: string): Map<string, string> {
  expect(core.get(file)).toContain(old);
  return new Map(core).set(file, core.get(file)?.replace(old, text) ?? "");
}

const proofs = new Map<number, CodeResult>();

async function proveOnce(seed: number): Promise<CodeResult> {
  const proof = proofs.get(seed) ?? (await proveCode(core, await tree(), { ...Z3, seed }));
  proofs.set(seed, proof);
  return proof;
}

async function makeRecord() {
  const file = join(writeModules({}), "new", "record.json");
  writeRecord(inputsOf(core), await proveOnce(0), file);
  return readRecord(file) ?? expect.unreachable();
}

test("the proof has each action, each target, and nothing else", AN_HOUR, async () => {
  const proved = (await proveOnce(0)).functions.map(({ name }) => name);
  const functions = ACTIONS.map((name) => name.charAt(0).toLowerCase() + name.slice(1));
  expect(proved).toEqual(expect.arrayContaining(functions));
  const subject = await subjectOf(core);
  const targets = [...targetsOf(subject), ...new Container(subject, readContainer()).targets];
  expect(proved).toEqual([...targets.map(({ name }) => name), FACTS]);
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

test.each(isSoak ? [0, 1, 2] : [0])(
  "the core is proved with the seed %i",
  AN_HOUR,
  async (seed) => {
    const { functions, holds, missed, trusted, unneededExcuses } = await proveOnce(seed);
    const lost = functions.filter((each) => each.lost.length > 0).map(({ name }) => name);
    expect({ holds, lost, missed, trusted, unneededExcuses }).toEqual({
      holds: true,
      lost: [],
      missed: [],
      trusted: [],
      unneededExcuses: [],
    });
  },
);

test(
  "the record spares no execution once a module or the prover has changed",
  AN_HOUR,
  async () => {
    const record = await makeRecord();
    const { functions: _, footprints: __, ...inputs } = record;
    expect(earlierOf(record, { ...inputs, core: "other" })).toHaveProperty("apply.footprint");
    for (const name of Object.keys(inputs).filter((each) => each !== "core")) {
      expect(earlierOf(record, { ...inputs, [name]: "other" }), name).toEqual({});
    }
  },
);

// In a file of their own, these would prove the whole core again for its record.
if (isLong) {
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
      const { holds, deadBranches } = await proveCode(more, await tree(), {
        ...Z3,
        earlier,
        cache,
      });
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
}
