import { expect, test } from "vitest";
import { Container, readContainer } from "../../../src/prove/code-proof/container.ts";
import { FACTS } from "../../../src/prove/code-proof/prove-code.ts";
import { earlierOf } from "../../../src/prove/code-proof/record.ts";
import { digestOfSources } from "../../../src/prove/code-proof/source.ts";
import { targetsOf } from "../../../src/prove/code-proof/targets.ts";
import { ACTIONS } from "../../../src/trace/format.ts";
import { sampled } from "../../sample.ts";
import { subjectOf } from "./translation/tools.ts";
import { AN_HOUR, changed, core, makeRecord, proveOnce } from "./whole-proof.setup.ts";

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

sampled([0, 1, 2], (seed) => seed === 0)(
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
