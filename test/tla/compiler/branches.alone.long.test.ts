/** The branches of the compiler that the generated tests reach, by V8's block coverage. */
import { writeFileSync } from "node:fs";
import { Session } from "node:inspector/promises";
import { join } from "node:path";
import { expect, test } from "vitest";
import { withScratchFolder } from "../../../src/support/scratch.ts";

/** Compiles what the tests of constructs and of random models compare with TLC. */
async function compileGenerated(folder: string): Promise<void> {
  // V8 counts blocks only in code that it loads after it was asked to.
  const { locateModelChecker } = await import("../../../src/tla/model-check/check-model.ts");
  const { parseModule } = await import("../../../src/tla/model-check/compiled/with-sany.ts");
  const { parseConfiguration } = await import("../../../src/tla/compiler/configuration.ts");
  const { generate } = await import("../../../src/tla/compiler/generate.ts");
  const { RefusedError } = await import("../../../src/tla/engine/errors.ts");
  const { Evaluators } = await import("./terms.ts");
  const { singleQuestions } = await import("./questions.ts");
  const { randomModel } = await import("./random-models.ts");
  const { compileTexts } = await import("../liveness/both-engines.ts");
  const { makeFairModel } = await import("../liveness/random-fair-models.ts");
  for (let seed = 1; seed <= 100; seed++) compileTexts(makeFairModel(seed)).cached?.();
  const { bagModel, SEEN_THROUGH, TRAPS } = await import("../engine/bag-models.ts");
  const { smallModel } = await import("../engine/small-models.ts");
  for (const bag of [...SEEN_THROUGH, ...TRAPS]) (await smallModel(bagModel(bag))).cached?.();
  const checker = await locateModelChecker(process.env);
  const evaluators = await Evaluators.in(folder, checker);
  evaluators.engine(singleQuestions(evaluators, 4));
  for (let seed = 1; seed <= 80; seed++) {
    const files = randomModel(seed);
    for (const [name, text] of Object.entries(files)) writeFileSync(join(folder, name), text);
    const spec = await parseModule("Root", checker, [folder]);
    try {
      const configuration = parseConfiguration(files["Root.cfg"] ?? "");
      generate({ spec, configuration });
      // random-models.costly.test.ts requires the same result from the cached code.
      generate({ spec, configuration, isCached: true });
    } catch (error) {
      if (!(error instanceof RefusedError)) throw error;
    }
  }
}

/** Files that read SANY's output or a configuration, and those that only our own specs use. */
const NOT_MEASURED = /\/(sany|xml|read|configuration.*|shapes|exports)\.[jt]s$/;

/** A block that only throws, or only fills in what SANY never leaves out. */
const NEEDS_NO_TEST =
  /^(case \S+ )?\W*(return )?(throw |unsupported\(|null\W*$|\[\]\W*$|$)|^\?[?.]/;

/** Node leaves spaces where it strips a type. They must not show when only a type changes. */
function squeeze(code: string): string {
  return code
    .replace(/\s+/g, " ")
    .replace(/ (?=[,;)])|(?<=\() /g, "")
    .trim();
}

test("the generated tests reach the branches of the compiler", { timeout: 600_000 }, async () => {
  const session = new Session();
  session.connect();
  await session.post("Debugger.enable");
  await session.post("Profiler.enable");
  await session.post("Profiler.startPreciseCoverage", { callCount: true, detailed: true });
  await withScratchFolder("lockstep-branches-", compileGenerated);
  const { result } = await session.post("Profiler.takePreciseCoverage");
  const unreached: string[] = [];
  for (const { url, scriptId, functions } of result) {
    if (!url.includes("/src/tla/compiler/") || NOT_MEASURED.test(url)) continue;
    const { scriptSource } = await session.post("Debugger.getScriptSource", { scriptId });
    for (const { functionName, ranges } of functions) {
      for (const { startOffset, endOffset, count } of ranges) {
        const text = squeeze(scriptSource.slice(startOffset, endOffset));
        if (count > 0 || NEEDS_NO_TEST.test(text)) continue;
        unreached.push(
          `${url.split("/").at(-1)?.slice(0, -3)} ${functionName}: ${text.slice(0, 110)}`,
        );
      }
    }
  }
  session.disconnect();
  // What is left throws, or serves the options of our own specs: shapes, alternatives, foreign
  // definitions and typed output. test/trace-check compares those with TLC. Some branches of the
  // cached code are left too: test/tla/engine compares that code with the plain code on whole
  // specs. So are those that only name the steps of a counterexample, and `reachDefinitions`, which
  // generates no code.
  // For a new line, add a text to constructs.ts.
  await expect(`${unreached.sort().join("\n")}\n`).toMatchFileSnapshot("unreached.txt");
});
