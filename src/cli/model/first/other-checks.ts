/** Names the checks that use an edit which the models for edits do not. */

import { readdirSync } from "node:fs";
import { dirname } from "node:path";
import { describeProof } from "../../../prove/prover/describe-proof.ts";
import { listEvaluated, showUnit } from "../../../tla/edits/unchecked.ts";
import type { Plan } from "../../../tla/model-check/first/plan.ts";
import { keyOf, listTaken, type SpecEdits } from "../../../tla/model-check/first/spec-edits.ts";
import { type Model, readManifest } from "../../../tla/model-check/manifest.ts";
import { readModules } from "../../../tla/setup/read-modules.ts";
import { specFile } from "../../../tla/setup/spec-folders.ts";

export interface UncheckedEdit {
  /** With its module and line. */
  readonly definition: string;
  /** Of the quickest model and of a proof that use it. Empty if nothing does. */
  readonly commands: readonly string[];
}

interface OtherCheck {
  readonly name: string;
  readonly command: string;
  readonly listTaken: () => ReadonlySet<string>;
}

export function findOtherChecks(
  { unchecked, leftOut }: Plan,
  { folders }: SpecEdits,
): UncheckedEdit[] {
  if (unchecked.length === 0) return [];
  const kinds = [listModels(folders), listProofs(folders)];
  return unchecked.map((unit) => ({
    definition: showUnit(unit),
    commands: kinds.flatMap((checks) => {
      // Of the models that were left out, a later one was made for fewer edits.
      const needed = leftOut
        .toReversed()
        .flatMap((each) => checks.filter(({ name }) => name === each));
      // The model Leases was made for RaftLeases.tla.
      const own = checks.filter(({ name }) => [name, `Raft${name}`].includes(unit.module));
      const takes = (check: OtherCheck) => check.listTaken().has(keyOf(unit));
      return [...needed, ...own, ...checks].find(takes)?.command ?? [];
    }),
  }));
}

function listModels(folders: readonly string[]): OtherCheck[] {
  const costOf = ({ seconds = Number.MAX_VALUE }: Model) => seconds;
  return readManifest()
    .filter(({ expected, kind }) => expected === "pass" && kind !== "forgotten")
    .sort((a, b) => costOf(a) - costOf(b))
    .map((model) => ({
      name: model.name,
      command: `npx lockstep model ${model.name}`,
      listTaken: once(() => listTaken(model, [], folders)),
    }));
}

function listProofs(folders: readonly string[]): OtherCheck[] {
  return readdirSync(dirname(specFile("RaftProof.tla", folders)))
    .flatMap((file) => /^(\w+)Proof\.tla$/.exec(file)?.[1] ?? [])
    .map((name) => ({
      name,
      command: `npx lockstep prove ${name}`,
      listTaken: once(() => {
        const root = `${name}Proof`;
        return new Set(listEvaluated(describeProof(root, readModules(root, folders))).map(keyOf));
      }),
    }));
}

function once<T>(compute: () => T): () => T {
  let value: T | undefined;
  return () => (value ??= compute());
}
