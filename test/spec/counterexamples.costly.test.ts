/**
 * TLC on every model that forgets a rule: the expected property is violated, with the counts of
 * the manifest. With the rule in place again, nothing is violated. The shortest counterexample is
 * the one that spec/counterexamples keeps, as text and as a trace. Scenarios likewise, whose
 * counterexample is what they show. Those of changing members are kept as text only: the trace
 * format has no configurations.
 *
 * LOCKSTEP_MEASURE=1 writes the counts of all small models into the manifest and spec/MODELS.md,
 * and `vitest -u` the counterexamples, in place of comparing.
 */
import { writeFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { afterAll, describe, test } from "vitest";
import type { ModelChecker } from "../../src/tla/model-check/check-model.ts";
import { folderOf, type Model, readManifest } from "../../src/tla/model-check/manifest.ts";
import { runTlc } from "../../src/tla/model-check/run-tlc.ts";
import type { PrintedState } from "../../src/tla/model-check/tlc-report.ts";
import { type ModelVerdict, verdictOnModel } from "../../src/tla/model-check/verdict.ts";
import { TlcPool } from "../../src/tla/setup/tlc-pool.ts";
import { sample } from "../sample.ts";
import { makeTemporaryFolder } from "../temporary.ts";
import { atMost, findChecker, TLC_MILLISECONDS } from "./checker.ts";
import { counterexampleText } from "./counterexample-text.ts";
import { counterexampleTrace } from "./counterexample-trace.ts";
import { isChanged, isMeasuring, type Measurement, writeMeasurements } from "./measurements.ts";
import { rememberedConfig } from "./rule-names.ts";

const COUNTEREXAMPLES = resolve(import.meta.dirname, "../../spec/counterexamples");

const checker = await findChecker();
const isOfMembers = ({ name }: Model): boolean => name.startsWith("MembershipForget");
const isKept = (model: Model): boolean =>
  model.kind === "forgotten" || model.kind === "scenario" || isOfMembers(model);
const models = readManifest()
  .filter(({ size }) => size === "smoke")
  .filter(isMeasuring ? isChanged : isKept);
const oneACore = atMost(2);
const measured: Measurement[] = [];
// A start of Java takes longer than most of these searches.
const pool = typeof checker === "string" ? undefined : new TlcPool(checker);
const scratch = makeTemporaryFolder();

describe
  .skipIf(typeof checker === "string")
  .concurrent("without the rule, or for a scenario", () => {
    for (const model of models) {
      test(
        `${model.rule ?? model.name}: ${model.expected === "pass" ? "nothing is violated" : `${model.expected} is violated`}`,
        async ({ expect }) => {
          const files = ["txt", "ndjson"].map((ending) => {
            return join(COUNTEREXAMPLES, `${model.name}.${ending}`);
          });
          const [file = "", trace = ""] = files;
          const { verdict, printed } = await check(model);
          expect(verdict.problems).toEqual([]);
          measured.push({ name: model.name, verdict });
          if (verdict.violated === null || !isKept(model)) return;
          const text = counterexampleText(model, verdict.counterexample);
          await expect(text).toMatchFileSnapshot(file);
          if (isOfMembers(model)) return;
          await expect(counterexampleTrace(model, printed)).toMatchFileSnapshot(trace);
        },
        TLC_MILLISECONDS,
      );
    }
  });

describe.skipIf(typeof checker === "string").concurrent("with the rule in place again", () => {
  // Each of these is a whole search.
  const all = models.filter(({ remembered }) => remembered !== undefined);
  for (const model of isMeasuring ? all : sample(all, (_, position) => position % 4 === 0)) {
    const { remembered } = model;
    if (remembered === undefined) continue;
    test(
      `${model.rule}: ${remembered.expected === "pass" ? "nothing is violated" : `${remembered.expected} is violated`}`,
      async ({ expect }) => {
        const config = join(scratch, model.config);
        writeFileSync(config, rememberedConfig(model.config));
        const whole = { ...model, ...remembered, config };
        const { verdict } = await check(whole);
        measured.push({ name: model.name, remembered: verdict });
        expect(verdict.problems).toEqual([]);
      },
      TLC_MILLISECONDS,
    );
  }
});

afterAll(async () => {
  await pool?.close();
  if (isMeasuring) writeMeasurements(measured);
});

interface Checked {
  readonly verdict: ModelVerdict;
  /** The counterexample as TLC prints it. */
  readonly printed: readonly PrintedState[];
}

/** Runs TLC on one worker. Its counts are not compared where they are being measured. */
async function check(model: Model): Promise<Checked> {
  if (typeof checker === "string") throw new Error(checker);
  const found: ModelChecker = checker;
  return oneACore(async () => {
    const begin = performance.now();
    const report = await runTlc({
      ...found,
      pool,
      folder: folderOf(model),
      model: { ...model, seconds: 1 },
      workers: 1,
      coverage: false,
    });
    const seconds = (performance.now() - begin) / 1000;
    const expected = isMeasuring ? uncounted(model) : model;
    const verdict = verdictOnModel(expected, {
      report,
      seconds,
      workers: 1,
      folder: folderOf(model),
    });
    return { verdict, printed: report.counterexample };
  });
}

function uncounted(model: Model): Model {
  const { distinctStates, generatedStates, depth, ...rest } = model;
  return rest;
}
