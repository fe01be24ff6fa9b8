/** Proves the edited spec, after a search that has found nothing. */
import { existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { type BreakingStep, findBreakingStep } from "../../../prove/prover/breaking-step.ts";
import type { ObligationOutcome } from "../../../prove/prover/discharge.ts";
import type { FoundHint } from "../../../prove/prover/prove.ts";
import { digest } from "../../../prove/prover/terms.ts";
import { packageFolder } from "../../../support/environment.ts";
import { EnvironmentError } from "../../../support/environment-error.ts";
import { markedMessageOf } from "../../../support/keep-whole.ts";
import { ParseError } from "../../../tla/compiler/sany.ts";
import { findUneditedCopies } from "../../../tla/edits/find-edits.ts";
import { RefusedError } from "../../../tla/engine/errors.ts";
import type { SpecEdits } from "../../../tla/model-check/first/spec-edits.ts";
import type { CommandIo } from "../../command.ts";
import { reviewEdits } from "../review-edits.ts";
import { chooseProofs, nameUnit, runProof } from "../safety-proofs.ts";
import { type Coverage, findCoverage } from "./coverage.ts";

/** Why safety is not proved. */
export type ProofGap =
  | ({ readonly kind: "lost"; readonly proof: string } & Lost)
  | { readonly kind: "lacksTool" | "unsupported"; readonly message: string }
  | { readonly kind: "unprovedSteps" };

interface Lost extends Pick<ObligationOutcome, "lemma" | "action" | "arms" | "source"> {
  readonly step: BreakingStep | null;
  /** Of the shortest random behavior that violates the lemma. Null if none does. Absent if none was tried. */
  readonly stepsToLemma?: number | null;
}

export interface EditProof extends Coverage {
  /** The proofs that hold, by the names that `lockstep prove` takes. */
  readonly proved: readonly string[];
  readonly foundHints: readonly FoundHint[];
  /** The copies of edited actions that lack the edit. The proofs have their earlier text. */
  readonly uneditedCopies: readonly string[];
  /** Null if all proofs hold, or if the user has left them out. */
  readonly gap: ProofGap | null;
}

interface ProofOptions {
  readonly skipsProofs: boolean;
  /** The stricter properties that are not checked. */
  readonly allowed: readonly string[];
}

/**
 * The digests of the scripts that z3 has refuted in this clone. A script is all that z3 gets, with
 * each hypothesis and each hint that was found. So no edit can make a digest stand for another claim.
 */
const RECORD_FILE = join(packageFolder(), ".lockstep", "proved-obligations.txt");

/** All proofs together have a few thousand. */
const MAX_RECORDED = 20_000;

/** `--allow` takes these out of the search, but safety rests on them. */
const ALWAYS_PROVED = ["AppliedIsCommitted", "ReadsSeeWhatWasCommitted"];

export async function proveEdits(
  edits: SpecEdits,
  { skipsProofs, allowed }: ProofOptions,
  io: CommandIo,
): Promise<EditProof> {
  const [home = ""] = edits.folders;
  const review = reviewEdits(home);
  const coverage = findCoverage(edits, review.restated);
  const proved: string[] = [];
  const foundHints: FoundHint[] = [];
  const uneditedCopies = findUneditedCopies(edits.modules, edits.edited)
    .filter(({ module }) => !module.endsWith("Reduced") && !module.startsWith("Trace"))
    .map(nameUnit);
  const finish = (gap: ProofGap | null) => ({
    proved,
    foundHints,
    uneditedCopies,
    gap,
    ...coverage,
  });
  if (skipsProofs) return finish(null);
  if (coverage.unprovedSteps.length > 0) return finish({ kind: "unprovedSteps" });

  const without = allowed
    .filter((name) => !ALWAYS_PROVED.includes(name))
    .flatMap((name) => [name, `${name}Step`]);
  const cache = readRecord();
  const onOutcome = ({ provedBy }: ObligationOutcome, script: string) => {
    if (provedBy === "z3") cache.add(digest(script));
  };
  try {
    for (const module of new Set([...chooseProofs(home, edits).proofs, ...review.proofs])) {
      const { tree, z3, result } = await runProof(home, module, io, { cache, without, onOutcome });
      const proof = module.replace(/Proof$/, "");
      foundHints.push(...result.foundHints);
      const [lost] = result.notProved;
      if (lost !== undefined) {
        const { provedBy, steps, goal, ...named } = lost;
        const step = await findBreakingStep(tree, lost, z3);
        return finish({ kind: "lost", proof, ...named, step });
      }
      proved.push(proof);
    }
    return finish(null);
  } catch (error) {
    if (error instanceof RefusedError || error instanceof ParseError)
      return finish({ kind: "unsupported", message: markedMessageOf(error) });
    if (!(error instanceof EnvironmentError)) throw error;
    return finish({ kind: "lacksTool", message: markedMessageOf(error) });
  } finally {
    writeRecord(cache);
  }
}

function readRecord(): Set<string> {
  return new Set(existsSync(RECORD_FILE) ? readFileSync(RECORD_FILE, "utf8").split("\n") : []);
}

function writeRecord(digests: ReadonlySet<string>): void {
  mkdirSync(dirname(RECORD_FILE), { recursive: true });
  writeFileSync(RECORD_FILE, [...digests].slice(-MAX_RECORDED).join("\n"));
}
