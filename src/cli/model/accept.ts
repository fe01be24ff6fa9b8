/**
 * `lockstep model --accept FOLDER`. Once an edit is accepted, checks that have a copy of the old text
 * pass again. So the proofs, which read the text itself, must first show that the edit is safe.
 */

import { existsSync, realpathSync } from "node:fs";
import { join } from "node:path";
import { findBreakingStep } from "../../prove/prover/breaking-step.ts";
import { claimOf } from "../../prove/prover/kinds.ts";
import { packageFolder } from "../../support/environment.ts";
import { keepWhole } from "../../support/keep-whole.ts";
import { ParseError } from "../../tla/compiler/sany.ts";
import { ACCEPTED_FILE, acceptEdits, findHome, locateTable } from "../../tla/edits/accepted.ts";
import { CERTIFYING_FILE } from "../../tla/edits/checker-parts.ts";
import { findUneditedCopies } from "../../tla/edits/find-edits.ts";
import type { Unit } from "../../tla/edits/outline.ts";
import { CLIENT_PROOF } from "../../tla/edits/proved-text.ts";
import type { Modules } from "../../tla/edits/uses.ts";
import { RefusedError } from "../../tla/engine/errors.ts";
import { readModules } from "../../tla/setup/read-modules.ts";
import { specFolders } from "../../tla/setup/spec-folders.ts";
import { describeBreakingStep } from "../breaking-step-text.ts";
import { badInput, type CommandIo, EXIT, type ExitCode } from "../command.ts";
import { NEXT } from "../next-command.ts";
import { writeOut } from "../out-folder.ts";
import { describeHints } from "../prove-report.ts";
import { quoted } from "../quoted.ts";
import { renewSpec } from "../renew-spec.ts";
import { recordClientProof } from "./record-clients.ts";
import { recountModels } from "./recount.ts";
import { type Review, reviewEdits } from "./review-edits.ts";
import { chooseProofs, nameUnit, runProof } from "./safety-proofs.ts";

interface AcceptOptions {
  /** Whether the checker may certify with edits that no proof covers. */
  readonly trusts: boolean;
}

/** @throws CommandError if the folder is not a spec, or an edit cannot be read */
export async function acceptSpec(
  folder: string,
  options: AcceptOptions,
  io: CommandIo,
): Promise<ExitCode> {
  const home = findHome(join(folder, "Raft.tla"));
  if (home === undefined)
    throw badInput(`--accept ${folder}: name Lockstep's folder spec, or a whole copy of it.`);
  try {
    return await proveAndAccept(home, options, io);
  } catch (error) {
    const isOfModule = error instanceof RefusedError || error instanceof ParseError;
    throw isOfModule ? badInput(error.message) : error;
  }
}

async function proveAndAccept(
  home: string,
  { trusts }: AcceptOptions,
  io: CommandIo,
): Promise<ExitCode> {
  await renewSpec(io, home);
  const edits = acceptEdits(home);
  // No checker is built from a copy of spec/, and its models need no trust. An old one lacks the file.
  const hasChecker = home === realpathSync(join(packageFolder(), "spec"));
  const review =
    hasChecker || existsSync(locateTable(home, CERTIFYING_FILE)) ? reviewEdits(home) : null;
  const certifies = review !== null && (trusts || review.uncovered.length === 0);
  if (hasChecker && review !== null && !certifies) {
    io.stdout(describeUncovered(review));
    return EXIT.violated;
  }

  const { proofs, read } = chooseProofs(home, edits);
  const proved = new Map<string, Modules>();
  for (const proof of new Set([...proofs, ...(certifies ? review.proofs : [])])) {
    const modules = await proveOrReport(home, proof, io);
    if (modules === null) return EXIT.violated;
    proved.set(proof, modules);
  }
  const ofClients = hasChecker ? await recordClientProof(home, proved.get(CLIENT_PROOF), io) : [];

  // This compares with accepted.json, so it comes before that is written.
  const copies = describeUneditedCopies(home, edits.edited);
  writeOut(locateTable(home, ACCEPTED_FILE), edits.text, "edit a copy of the folder");
  if (certifies)
    writeOut(locateTable(home, CERTIFYING_FILE), review.text, "edit a copy of the folder");

  const trusted = certifies ? review.uncoveredUnits.map(nameUnit) : [];
  const others = edits.edited.map(nameUnit).filter((name) => !trusted.includes(name));
  const describeBasis = (name: string) =>
    read.has(name)
      ? "Safety is proved with it."
      : "NOT CHECKED: no proof of safety reads it. Run the models that do.";
  const label = certifies ? "TRUSTED WITHOUT PROOF" : "Not accepted for checks of traces";
  const lines = [
    ...others.map((name) => `Accepted: ${name}. ${describeBasis(name)}`),
    ...edits.removed.map((unit) => `Accepted: the removal of ${nameUnit(unit)}.`),
    ...copies,
    ...ofClients,
    ...(review?.uncovered ?? []).map((line) => `${label}: ${line}`),
    ...(hasChecker && proofs.includes("RaftProof") ? await recountModels(io) : []),
  ];
  io.stdout(`${lines.join("\n") || "No definition is new or has changed."}\n`);
  if (hasChecker && lines.length > 0) io.stderr(NEXT.start);
  return EXIT.holds;
}

function describeUncovered({ uncovered, advice }: Review): string {
  return [
    "NOT ACCEPTED  No proof covers these edits, and each certificate would rest on them.\n",
    ...uncovered.map((line) => `  ${line}\n`),
    ...advice.map((line) => `${line}\n`),
    `Undo them, or read them and trust them without proof: ${keepWhole("lockstep model --accept spec --trust")}\n`,
  ].join("");
}

/** A line for each copy that may lack an edit. Once that is accepted, no check names the copy. */
export function describeUneditedCopies(home: string, edited: readonly Unit[]): string[] {
  return findUneditedCopies(readModules("Raft", specFolders(home)), edited).map(
    ({ module, name, originals }) =>
      `NOT CHECKED: ${name} of ${module}.tla is unchanged, but stands for ${originals.join(", ")}. Repeat the edit there, or its checks may ignore it.`,
  );
}

/** @returns the modules that are proved. Or null, after it has printed an obligation that fails. */
async function proveOrReport(home: string, proof: string, io: CommandIo): Promise<Modules | null> {
  const { file, tree, z3, result } = await runProof(home, proof, io);
  for (const line of describeHints(result.foundHints)) io.stderr(`${line}\n`);
  const [first] = result.notProved;
  if (first === undefined) return tree.modules;
  const step = await findBreakingStep(tree, first, z3);
  io.stdout(
    `NOT PROVED  ${claimOf(first)}\n` +
      (first.source === undefined ? "" : `  ${first.source}\n`) +
      (step === null ? "" : `${describeBreakingStep(first.lemma, step).join("\n")}\n`) +
      "  Nothing is accepted. The edit is unsafe, or the proof needs a new lemma (docs/change-the-spec.md).\n" +
      `  To repeat: ${keepWhole(`lockstep prove ${quoted(file)} --only ${first.lemma}:${first.action}`)}\n`,
  );
  return null;
}
