/** Explores models alternately with the compiled engine and with TLC on one worker. */
import { builtProgram } from "../../fuzz/cluster/processes/programs.ts";
import { locateModelChecker, type ModelChecker } from "../../tla/model-check/check-model.ts";
import { folderOf, type Model, readManifest } from "../../tla/model-check/manifest.ts";
import { runTlc } from "../../tla/model-check/run-tlc.ts";
import { TLC_CODE, type TlcMessage } from "../../tla/model-check/tlc-messages.ts";
import { type Bench, type Benchmark, type Figure, figure } from "./benchmark.ts";
import { alternating, medianOf, medianRatio, resultOf } from "./measuring.ts";

/** A search of fewer states is over before it can be measured. */
const MIN_STATES = 1000;

/** Models that take minutes: each is explored once. */
const LARGE = ["Reads", "Snapshots", "Reduced3x2"];

/**
 * Distinct states a second of both engines on the models that pass, from the first state to the
 * last: the start of Java and of Node, and the reading of the spec, are left out on both sides.
 */
export const exploreBenchmark: Benchmark = {
  name: "explore",
  summary: "models explored, compiled and by TLC with one worker: distinct states a second",
  async measure(bench) {
    const checker = await locateModelChecker(process.env, bench.progress);
    const models = readManifest();
    const smoke = models.filter(
      ({ size, expected, distinctStates = 0 }) =>
        size === "smoke" && expected === "pass" && distinctStates >= MIN_STATES,
    );
    const large = models.filter(({ name }) => LARGE.includes(name));
    const figures: Figure[] = [];
    for (const model of bench.isSmall ? smoke.slice(0, 1) : [...smoke, ...large]) {
      const runs = large.includes(model) ? 1 : bench.runs;
      figures.push(...(await measureModel(model, checker, { ...bench, runs })));
    }
    return figures;
  },
};

async function measureModel(model: Model, checker: ModelChecker, bench: Bench): Promise<Figure[]> {
  const engines = { ours: () => byEngine(model), theirs: () => byTlc(model, checker) };
  const { ours = [], theirs = [] } = await alternating(bench, model.name, engines, (run) => run());
  const what = `${model.name}, ${model.distinctStates} states`;
  const unit = "distinct states a s";
  const asked = model.size === "smoke" ? { least: 1 } : null;
  return [
    figure(`${what}: compiled by TLC with one worker`, medianRatio(ours, theirs), "times", asked),
    figure(`${what}: compiled`, medianOf(ours), unit),
    figure(`${what}: TLC`, medianOf(theirs), unit),
  ];
}

/** Runs in a new process, as for a user, so V8's compilation time is included. */
async function byEngine({ name }: Model): Promise<number> {
  const program = builtProgram(import.meta.url, "../main");
  const args = [program, "model", name, "--engine", "compiled", "--json"];
  const { models } = await resultOf<{
    readonly models: readonly [{ distinctStates: number; seconds: number; ok: boolean }];
  }>(process.execPath, args);
  const [{ distinctStates, seconds, ok }] = models;
  if (!ok) throw new Error(`${name} is not as the manifest says: nothing was measured`);
  return distinctStates / seconds;
}

/** Measures from the first state to the last, by the times of TLC's messages. */
async function byTlc(model: Model, checker: ModelChecker): Promise<number> {
  let begin = Number.NaN;
  let end = Number.NaN;
  const onMessage = ({ code }: TlcMessage): void => {
    if (code === TLC_CODE.computingInit) begin = performance.now();
    if (code === TLC_CODE.success) end = performance.now();
  };
  const folder = folderOf(model);
  const report = await runTlc({
    ...checker,
    model,
    folder,
    workers: 1,
    coverage: false,
    onMessage,
  });
  if (report.result !== "pass") throw new Error(`${model.name}: ${report.problem}`);
  return (report.distinctStates ?? Number.NaN) / ((end - begin) / 1000);
}
