/** `lockstep model First`, or another model for edits: several searches, and one answer. */
import { DEFINED } from "../../../prove/prover/kinds.ts";
import { keepWhole } from "../../../support/keep-whole.ts";
import { withScratchFolder } from "../../../support/scratch.ts";
import { showUnit } from "../../../tla/edits/unchecked.ts";
import { RefusedError } from "../../../tla/engine/errors.ts";
import { adviseOnConstant } from "../../../tla/engine/unproved.ts";
import { findUnassigned } from "../../../tla/model-check/first/constants.ts";
import { listEditedModels } from "../../../tla/model-check/first/model-edits.ts";
import { type Plan, planFirst } from "../../../tla/model-check/first/plan.ts";
import { RANDOM_STEPS, RandomSearch } from "../../../tla/model-check/first/random/random-search.ts";
import { readSpecEdits, type SpecEdits } from "../../../tla/model-check/first/spec-edits.ts";
import { folderOf, type Model, readManifest } from "../../../tla/model-check/manifest.ts";
import type { ModelVerdict } from "../../../tla/model-check/verdict.ts";
import { specFolders } from "../../../tla/setup/spec-folders.ts";
import { badInput, type CommandIo, EXIT, type ExitCode } from "../../command.ts";
import { jsonText, mark } from "../../io.ts";
import { NEXT } from "../../next-command.ts";
import { duration } from "../../progress.ts";
import type { ModelArguments } from "../arguments.ts";
import { listAllowed, NO_HARM_FOUND } from "../early-signs.ts";
import { announceIgnored, countsText, verdictText } from "../text.ts";
import { UNPROVED } from "./acceptance.ts";
import { decide, describeAnswer, type Findings, listBroken } from "./answer.ts";
import { findOtherChecks } from "./other-checks.ts";
import { type Run, searchInTurn, toRun } from "./search.ts";

/** So many edits are named before the search. */
const NAMED_EDITS = 5;

/** @param check runs one model on the chosen engine */
export async function checkEdits(
  named: Model,
  check: (model: Model) => Promise<ModelVerdict>,
  options: ModelArguments,
  io: CommandIo,
): Promise<ExitCode> {
  const edits = readEdits();
  const plan = named.name === "First" ? planFirst(edits, readManifest()) : planNamed(named);
  const models = plan.runs.map(({ model }) => model);
  const allowed = listAllowed(
    options,
    models.map((model) => ({ model, folder: folderOf(model) })),
  );
  requireValues(models, edits);
  announce(models, edits, io);

  const runs: Run[] = [];
  const searched: Findings = {
    runs,
    unchecked: findOtherChecks(plan, edits),
    leftOut: plan.leftOut,
    proof: null,
    accepted: options.acceptedGaps,
  };
  const needsProof = named.name === "First" && (await hasEdits(edits));
  const { coverage, proof } = await withScratchFolder("lockstep-first-", async (scratch) => {
    const random = new RandomSearch(plan.runs, {
      edits,
      randomSteps: options.randomSteps ?? RANDOM_STEPS,
      announce: (line) => io.stderr(`${line}\n`),
      scratch,
      check,
    });
    const report = (run: Run) => {
      runs.push(run);
      if (!options.json) io.stdout(describeRun(run, runs, models.length === 1, io));
    };
    for await (const run of searchInTurn(plan.runs, { edits, allowed, scratch, check, random }))
      report(run);
    const { coverage } = random;
    if (!needsProof || decide(searched) !== "holds") return { coverage, proof: null };

    const { proveEdits } = await import("./proof.ts");
    const skipsProofs = options.acceptedGaps.includes(UNPROVED);
    const proof = await proveEdits(edits, { skipsProofs, allowed: options.allowed }, io);
    const { gap } = proof;
    if (gap?.kind !== "lost" || gap.lemma === DEFINED) return { coverage, proof };

    const aimed = await random.aimAt(gap);
    if (aimed === null) return { coverage, proof };
    if (aimed.harm !== null) report(toRun(aimed.harm));
    return { coverage, proof: { ...proof, gap: { ...gap, stepsToLemma: aimed.stepsToLemma } } };
  });

  const findings = { ...searched, proof };
  const answer = decide(findings);
  if (options.json) {
    const leftOut = options.engine === "compiled" && { leftOut: [] };
    const verdicts = runs.map(({ verdict }) => verdict);
    const { unchecked } = findings;
    const unreached = runs.flatMap((run) => run.unreached);
    io.stdout(
      jsonText({
        models: verdicts,
        ...leftOut,
        answer,
        broken: listBroken(runs),
        unchecked,
        unreached,
        random: coverage,
        proof,
      }),
    );
  } else {
    const engine = options.engine === "compiled" ? " --engine compiled" : "";
    const onlyHarm = options.looksOnlyForHarm ? " --only-harm" : "";
    const command = keepWhole(`npx lockstep model ${named.name}${engine}${onlyHarm}`);
    const { randomSteps } = options;
    const allowed = [...options.allowed, ...options.acceptedGaps];
    const limits = describeLimits(models, edits, engine);
    const lines = describeAnswer(findings, { command, allowed, limits, coverage, randomSteps });
    io.stdout(`${lines.join("\n")}\n`);
  }
  if (answer === "holds" && options.looksOnlyForHarm && !proof?.proved.length)
    io.stderr(NO_HARM_FOUND);
  if (answer === "holds" && edits.edited.length > 0) io.stderr(NEXT.fuzz);
  return answer === "holds" ? EXIT.holds : EXIT.violated;
}

/** An edit of a theorem counts too, although no model reads it. */
export async function hasEdits({ edited, removed, folders: [home = ""] }: SpecEdits) {
  if (edited.length + removed.length > 0) return true;
  const { reviewEdits } = await import("../review-edits.ts");
  return reviewEdits(home).restated.length > 0;
}

function readEdits(): SpecEdits {
  try {
    return readSpecEdits(specFolders());
  } catch (error) {
    throw error instanceof RefusedError ? badInput(error.message) : error;
  }
}

/** @throws CommandError if a `.cfg` lacks a constant that the user has added to the spec */
function requireValues(models: readonly Model[], { folders }: SpecEdits): void {
  const lines = [...findUnassigned(models, folders)].flatMap(([name, configs]) => [
    `The constant ${name} has no value. Give it one in one of two ways:`,
    `  For these models only: add the line CONSTANT ${name} = … to ${[...configs].join(", ")}.`,
    `  For every command: ${adviseOnConstant(name)}`,
  ]);
  if (lines.length > 0) throw badInput(lines.join("\n"));
}

/** Each of these models says by itself which edits it ignores. */
function planNamed(named: Model): Plan {
  const companions = readManifest().filter(({ name }) => named.companions?.includes(name));
  return {
    runs: [named, ...companions].map((model) => ({ model, added: [] })),
    unchecked: [],
    leftOut: [],
  };
}

function announce(models: readonly Model[], { edited, folders }: SpecEdits, io: CommandIo): void {
  const more = edited.length > NAMED_EDITS ? `, and ${edited.length - NAMED_EDITS} more` : "";
  const ofModels = listEditedModels(readManifest(), folders).map(({ name }) => `the model ${name}`);
  const names = [...ofModels, ...edited.slice(0, NAMED_EDITS).map(showUnit)].join(", ");
  io.stderr(`Edited: ${names || "nothing"}${more}\n`);
  io.stderr(`Models: ${models.map(({ name }) => name).join(", ") || "none"}\n`);
  for (const model of models.slice(0, 1)) announceIgnored(model, io);
}

function describeRun(run: Run, runs: readonly Run[], isOnly: boolean, io: CommandIo): string {
  const { model, verdict, broken, needless } = run;
  const note = `  Note: with your edit, these actions are never taken: ${needless.join(", ")}\n`;
  if (broken === null) {
    const lacksSome = listBroken(runs).length > 0;
    return (
      verdictText(model, verdict, isOnly, io, { lacksSome }) + (needless.length > 0 ? note : "")
    );
  }
  const result = verdict.result === "error" ? "has no value" : "is violated";
  const next = run.isRandom
    ? "No random behavior has ended in harm."
    : "The search goes on from there, and then begins again without it.";
  return (
    `${mark(io, false)} ${model.name}: ${broken} ${result}${countsText(verdict)}, ${duration(verdict.seconds)}\n` +
    `  That is an early sign, and no harm yet. ${next}\n`
  );
}

function describeLimits(models: readonly Model[], { edited }: SpecEdits, engine: string): string[] {
  const withExtensions = models.some(({ name }) => name.startsWith("FirstComplete"));
  const [module, proof] = withExtensions
    ? ["MCFirstComplete", "RaftComplete"]
    : ["MCFirst", "Raft"];
  const lines = [
    `  A pass is no proof: spec/${module}.tla says what it cannot see. For a proof, run: ${keepWhole(`npx lockstep prove ${proof}`)}`,
  ];
  if (!withExtensions && edited.length > 0)
    lines.push(
      `  These models have no snapshots, reads or changes of members. For those, run: ${keepWhole(`npx lockstep model FirstComplete${engine}`)}`,
    );
  return lines;
}
