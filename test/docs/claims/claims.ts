import { readFileSync } from "node:fs";
import { resolve } from "node:path";

const ROOT = resolve(import.meta.dirname, "../../..");

/** A claim of the paper that is used here. */
export interface Claim {
  /** By which the tags `@claim` in code and tests name it. */
  readonly name: string;
  /** In one sentence. */
  readonly claim: string;
  /** Of the paper. */
  readonly section: string;
  /** The operators of the specification that say it. */
  readonly spec: readonly string[];
  /** The name of a proof, and its theorems or lemmas that give the claim. */
  readonly proof?: string;
  readonly theorems?: readonly string[];
  /** Or the claims of CodeLemmas.tla that give it. */
  readonly ofCode?: readonly string[];
  /** For another claim: the model that checks it, or why none can. */
  readonly model?: string;
  readonly onlyTested?: string;
  /** For a claim about time: the anchor of its section in docs/measurements.md. */
  readonly measured?: string;
}

/** The claims of spec/data/claims.json, in their order. */
export function readClaims(): readonly Claim[] {
  const text = readFileSync(resolve(ROOT, "spec/data/claims.json"), "utf8");
  const { claims }: { claims: Claim[] } = JSON.parse(text);
  return claims;
}
