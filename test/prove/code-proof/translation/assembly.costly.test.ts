/**
 * The obligations leave nothing out. Each test spoils the core in one way, and finds a real run of
 * which the hypotheses of an obligation are true and its goal is false. So no solver could prove it.
 */
import { expect, test } from "vitest";
import { emptyOutput } from "../../../../src/core/index.ts";
import { variablesOf } from "../../../../src/prove/code-replay/binding.ts";
import { RealCore } from "../../../../src/prove/code-replay/real-core.ts";
import { randomScene } from "../../../../src/prove/code-replay/scenes.ts";
import { Random } from "../../../../src/support/random.ts";
import { beforeCall, CHANGES, isRefuted } from "./assembly.setup.ts";
import { CORE, subjectOf } from "./tools.ts";

/** Safety does not depend on these parts of the output. */
const NOT_FOR_SAFETY = ["droppedReads", "electionTimerReset"];

/** The spec has them only to state its properties. */
const HISTORY = ["elections", "committed", "answered"];

test("each variable of the spec and each field of the output has a change below", async () => {
  const variables = [...(await subjectOf(CORE)).spec.anyState("v").keys()];
  const changed = CHANGES.map(([what]) => what);
  const all = [...variables, ...Object.keys(emptyOutput())];
  expect([...changed, ...NOT_FOR_SAFETY, ...HISTORY].sort()).toEqual(all.sort());
  const { server } = randomScene(new RealCore(CORE), [], new Random(1), { size: 1 });
  expect([...Object.keys(variablesOf(server, [], [])), ...HISTORY].sort()).toEqual(
    variables.sort(),
  );
});

test("a step function that changes the vote is noticed", async () => {
  expect(await isRefuted("handOver", /^SameVote,/, [beforeCall("server.votedFor = null;")])).toBe(
    true,
  );
});
