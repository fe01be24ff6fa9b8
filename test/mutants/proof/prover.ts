/** Proves many changed cores in one process. Only what a change touches is proved again. */
import { join } from "node:path";
import { chooseZ3 } from "../../../src/cli/z3.ts";
import {
  type CodeOptions,
  type CodeResult,
  proveCode,
} from "../../../src/prove/code-proof/prove-code.ts";
import { readSources } from "../../../src/prove/code-proof/source.ts";
import { readProof } from "../../../src/prove/prover/modules.ts";
import { Solver } from "../../../src/prove/prover/solver.ts";
import { packageFolder } from "../../../src/support/environment.ts";
import { RefusedError } from "../../../src/tla/engine/errors.ts";
import { locateModelChecker } from "../../../src/tla/model-check/check-model.ts";
import type { Defect } from "../defect.ts";
import { plant } from "../plant.ts";
import { readSource } from "../workshop.ts";

export const CORE = "src/core/";

export interface Verdict {
  readonly kind: "proved" | "lost" | "unsupported";
  /** The function and the obligation, or what is not understood. */
  readonly why: string;
}

export type Change = Pick<Defect, "name" | "planted">;

/** A false goal uses up every attempt, so there are no more than the unchanged core needs. */
const ATTEMPTS = 1;

/**
 * Proves the unchanged core first, with the same attempts as each change gets. So a change does not
 * lose an obligation only because z3 had too few.
 *
 * @throws Error if the unchanged core is not proved
 */
export async function startProver() {
  const core = readSources(join(packageFolder(), CORE));
  const lemmas = join(packageFolder(), "spec", "proofs", "CodeLemmas.tla");
  const tree = await readProof(lemmas, await locateModelChecker(process.env));
  const z3 = await chooseZ3(process.env, console.error);
  const solver = new Solver(z3);
  const proved = new Set<string>();
  const common = { z3, solver, workers: 1, attempts: ATTEMPTS, stopsEarly: true, proved };
  const unchanged = await proveCode(core, tree, common);
  if (!unchanged.holds) {
    await solver.close();
    throw new Error(`The unchanged core is not proved: ${verdictOn(unchanged).why}`);
  }
  const earlier = Object.fromEntries(unchanged.functions.map((each) => [each.name, each]));
  const cache = new Set(unchanged.functions.map(({ digest }) => digest));
  return {
    async prove(change: Change, options: Pick<CodeOptions, "attempts"> = {}): Promise<Verdict> {
      const sources = new Map(core);
      for (const [file, text] of plant(change, readSource)) {
        if (file.startsWith(CORE)) sources.set(file.slice(CORE.length), text);
      }
      try {
        return verdictOn(await proveCode(sources, tree, { ...common, earlier, cache, ...options }));
      } catch (error) {
        if (error instanceof RefusedError) return { kind: "unsupported", why: error.message };
        throw error;
      }
    },
    close: () => solver.close(),
  };
}

function verdictOn({ holds, functions, missed, deadBranches = [] }: CodeResult): Verdict {
  if (holds) return { kind: "proved", why: "" };
  for (const { name, lost } of functions) {
    const [first] = lost;
    if (first === undefined) continue;
    const why = `${name}: ${first.name} (${first.place})`;
    return { kind: first.isRefusal ? "unsupported" : "lost", why };
  }
  const [dead] = deadBranches;
  if (dead !== undefined) {
    return {
      kind: "unsupported",
      why: `${dead.name}: remove the dead branch ${dead.what} (${dead.place})`,
    };
  }
  // Every obligation is proved, so this is a core that the proof accepts but for its dead code.
  return { kind: "proved", why: `nothing calls ${missed.map(({ name }) => name).join(", ")}` };
}
