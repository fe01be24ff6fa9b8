/** The facts that the proof of the code takes from the spec. The prover proves them of CodeLemmas.tla. */

import { RefusedError } from "../../tla/engine/errors.ts";
import { type DischargeOptions, discharge } from "../prover/discharge.ts";
import { claimOf } from "../prover/kinds.ts";
import { obligationsOf } from "../prover/obligations.ts";
import { outlineOf } from "../prover/outline.ts";
import { scriptOf } from "../prover/script.ts";
import { bodyOf, type ProofTree, Syntax } from "../prover/syntax.ts";
import { digest } from "../prover/terms.ts";
import { Translator } from "../prover/translator.ts";
import { and } from "./logic.ts";
import type { Obligation } from "./machine.ts";

const NEEDED = [
  "FactsOfServers",
  "FactsOfMessages",
  "FactsOfReads",
  "FactsOfClients",
  "ProposalsStayStep",
];

/** Proves the claims that RaftCompleteProof.tla does not have. */
export async function proveFacts(
  tree: ProofTree,
  { z3, workers, seed, cache }: Pick<DischargeOptions, "z3" | "workers" | "seed" | "cache">,
) {
  const syntax = new Syntax(tree);
  const outline = outlineOf(syntax);
  // These are the lists of RaftCompleteProof.tla.
  const old = ["Lemmas", "Consequences", "Steps"]
    .flatMap((name) => syntax.byName.get(name) ?? [])
    .flatMap((list) => syntax.flattened("$Tuple", bodyOf(list)))
    .map((each) => syntax.named(each)?.name);
  const added = [...outline.lemmas, ...outline.consequences, ...outline.steps].filter(
    (name) => !old.includes(name),
  );
  const missing = NEEDED.find((name) => !added.includes(name));
  if (missing !== undefined) throw new RefusedError(`CodeLemmas.tla must prove ${missing}.`);
  const all = [
    ...obligationsOf(new Translator(syntax), outline, new RegExp(`^(${added.join("|")}):`)),
  ];
  const whole = digest(all.map(({ given, goals }) => digest(scriptOf(given, goals))).join());
  const isCached = cache?.has(whole) === true;
  // No hints are searched, because that digest would not cover them.
  const outcomes = isCached ? [] : await discharge(all.values(), { z3, workers, seed });
  const place = "CodeLemmas.tla";
  const lost = outcomes.flatMap((outcome, index): Obligation[] => {
    const { given = [], goals = [] } = all[index] ?? {};
    const obligation = {
      name: claimOf(outcome),
      place,
      isRefusal: false,
      given,
      goal: and(...goals),
    };
    return outcome.provedBy === null ? [obligation] : [];
  });
  return { place, obligations: all.length, digest: whole, isCached, lost };
}
