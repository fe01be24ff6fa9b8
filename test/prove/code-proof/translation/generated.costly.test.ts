/** The translation of random programs says what Node does. Each seed gives the same program everywhere. */
import { expect, test } from "vitest";
import { RealCore } from "../../../../src/prove/code-replay/real-core.ts";
import { randomScene } from "../../../../src/prove/code-replay/scenes.ts";
import { Random } from "../../../../src/support/random.ts";
import { chooseCount, isLong, SEED_OFFSET } from "../../../sample.ts";
import { Comparison } from "./comparison.ts";
import { Generator } from "./generator.ts";
import { CORE, executeProgram, PARAMETERS, subjectOf, TYPES } from "./tools.ts";

const PROGRAMS = chooseCount({ daily: 8, long: 24, soak: 300 });
const RUNS = isLong ? 6 : 3;

test("generated programs do what their translations say", { timeout: 3_600_000 }, async () => {
  const texts = Array.from({ length: PROGRAMS }, (_, seed) => {
    return `function program${seed}(${PARAMETERS}) {\n${new Generator(new Random(SEED_OFFSET + seed)).program()}\n}`;
  });
  const sources = new Map(CORE).set("programs.ts", [TYPES, ...texts].join("\n"));
  const subject = await subjectOf(sources);
  const core = new RealCore(sources);
  const total = { same: 0, excused: 0 };
  for (const [seed, text] of texts.entries()) {
    const name = `program${seed}`;
    const node = subject.program.functions.get(name) ?? expect.unreachable();
    const execution = executeProgram(subject, node);
    const comparison = new Comparison(subject, node, [execution]);
    const random = new Random(SEED_OFFSET + seed);
    for (let run = 0; run < RUNS; run++) {
      const scene = randomScene(core, comparison.parameters, random, { size: 2 + (run % 4) });
      const call = core.run(name, scene.args) ?? expect.unreachable();
      expect(call.error, text).toBeUndefined();
      expect(() => total[comparison.compare(scene, call, random, false)]++, text).not.toThrow();
    }
  }
  // A run is excused if it gets to unsupported code. That compares nothing.
  expect(total.excused).toBeLessThan(total.same / 10);
});
