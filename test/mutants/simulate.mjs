// Runs simulations and checks each step against the spec, as `lockstep fuzz` does, in the folder in which
// it is started. It prints the first thing that goes wrong: what nobody reads is not worth shrinking.
// @ts-check
import { join } from "node:path";
import { pathToFileURL } from "node:url";

const [runs, seed] = process.argv.slice(2).map(Number);

/** @param {string} module */
const load = (module) => import(pathToFileURL(join(process.cwd(), module)).href);

const { runCampaign } = await load("src/fuzz/targets/core/campaign.ts");
const { runUnlessEndless } = await load("src/cli/fuzz/time-limit.ts");
const { Watch } = await load("trace-check/index.ts");

const { failure } = await runCampaign({
  seed,
  runs,
  sizes: [1, 2, 3, 4, 5, 6, 7],
  forgotten: null,
  checker: null,
  checkEvery: 1,
  runUnlessEndless,
  watch: (/** @type {string} */ name, /** @type {unknown} */ header) => new Watch(name, header),
});
if (failure !== null) {
  const { violation, divergence } = failure;
  process.stdout.write(
    violation?.property ?? `${divergence.action} ${divergence.findings[0]?.name}`,
  );
}
