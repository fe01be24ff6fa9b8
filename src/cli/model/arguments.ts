/** The command line of `lockstep model`. */

import { resolve } from "node:path";
import { statsOf } from "../../support/folders.ts";
import { keepWhole } from "../../support/keep-whole.ts";
import { closestName } from "../../support/suggest.ts";
import { type Checkpoints, latestCheckpoint } from "../../tla/model-check/checkpoints.ts";
import { isDoubtName } from "../../tla/model-check/custom/doubts.ts";
import { isModelFile } from "../../tla/model-check/custom/find-model.ts";
import { LOOPBACK } from "../../tla/model-check/distributed.ts";
import { type Model, readManifest, SIZES } from "../../tla/model-check/manifest.ts";
import { badInput } from "../command.ts";
import { parseWords } from "../option-table.ts";
import { ENGINES, given, integerOption, oneOf, requireNonEmpty } from "../options.ts";
import { isAboutProof } from "./first/acceptance.ts";

/** The parsed options of `lockstep model`. */
export type ModelArguments = Readonly<ReturnType<typeof parseModelArguments>>;

/** Options for several machines and for checkpoints. They need TLC and a model of the manifest. */
const LONG_RUN_OPTIONS = ["join", "listen", "distributed", "checkpoints", "every", "resume"];

export const CUSTOM_MODEL_OPTIONS = {
  "expect RESULT...": `with violated:NAME, succeed only if this property is violated; with states:N,
    fail unless there are N distinct states`,
  "library PATH...": "a folder or jar with more modules, such as the Community Modules",
  "format itf": "print the counterexample in the Informal Trace Format",
  "out FOLDER": `where the counterexample of a model on Raft.tla goes, as a trace for lockstep
    replay and explore (counterexamples)`,
  "simulate N": `explore N random behaviors of up to 50 states, not all states; --out writes them
    to a folder, for lockstep replay`,
};

export const COMMON_OPTIONS = {
  "new NAME": "write NAME.tla and NAME.cfg, a model on Raft.tla to begin with",
  "export FOLDER":
    "copy one model with all its modules into a flat folder, for TLC without Lockstep",
  "accept FOLDER": `after an edit of spec/, run the proofs again. If they hold, record the edit
    as accepted, so that traces can be certified again`,
  trust: "with --accept: also accept the edits of the checker that no proof covers, and list them",
  "engine tlc|compiled|both": `what explores the states: TLC (the default), or the spec compiled to
    JavaScript, which does not support all of TLA+, and needs Java only to
    read rare syntax, such as labels; or, for a model of your own, both, which must agree`,
  "only-harm": `check only the safety properties of the paper's Figure 3. Leave out stricter
    ones, such as MatchIndexIsTrue, which a safe design may break`,
  "allow NAME...": `leave out just this stricter property, or accept this doubt about a pass of
    TLC. For First, Unproved leaves out the proofs, and Edited:NAME accepts an edit of what they
    claim. The report prints the ones to name`,
  "random-steps N": `for First and its companions: the steps of the random behaviors that look for
    harm beyond the budgets; 0 takes none (200000)`,
  "size smoke|full|deep": "the models of this size: seconds, minutes, hours (smoke)",
  "workers N": `how many threads work (one a core; TLC has one for a model of your own, and for a
    model whose count of states depends on the workers)`,
  "memory MB": `the most memory for the compiled engine, which stops there and reports how far it got
    (85 % of the machine's)`,
  distributed: `TLC's distributed mode: a server, and --workers processes that work for it, all
    on loopback; needs a JDK; for models that have only invariants: others are unsupported`,
  "listen HOST": `like --distributed, but for workers on other machines too, which reach this one
    by HOST. It listens on every address`,
  "join HOST": `run a worker for the server of --listen, with --workers threads, until the server
    is done; it waits for the server. TLC's server has no authentication: use it only in a
    network that you trust`,
  "checkpoints FOLDER": "save the states found to FOLDER, for a long run that may be stopped",
  "every MINUTES": "with --checkpoints: how often the states are saved (30)",
  "resume FOLDER": "continue the run that was saved in FOLDER",
  list: "list the models, and run none",
  json: `one JSON document: models[] of name, expected, result, violated, distinctStates,
    generatedStates, depth, seconds, ok; of the compiled engine also leftOut[] of name, why;
    of First also answer, broken[], unchecked[], random and proof`,
};

export const MODEL_OPTIONS = { ...CUSTOM_MODEL_OPTIONS, ...COMMON_OPTIONS };

/** @throws CommandError for invalid options */
// biome-ignore lint/complexity/noExcessiveCognitiveComplexity: split it before it grows
export function parseModelArguments(args: readonly string[]) {
  const { values, positionals } = parseWords(args, MODEL_OPTIONS);
  const requireNone = (names: readonly string[], why: string): void => {
    const [first] = given(values, names);
    if (first !== undefined) throw badInput(`--${first} ${why}.`);
  };
  if (values.accept === undefined) requireNone(["trust"], "needs --accept");
  if (
    values.accept !== undefined &&
    (args.length > (values.trust ? 3 : 2) || positionals.length > 0)
  )
    throw badInput("--accept takes a folder, and no model or other option but --trust.");
  if (values.export !== undefined) {
    const others = Object.keys(values).filter((name) => name !== "export" && name !== "library");
    requireNone(others, "does not go with --export");
  }
  const engine = oneOf("--engine", values.engine ?? "tlc", ENGINES);
  if (engine !== "tlc") {
    const why = "needs TLC: the compiled engine explores a model in one process, in memory";
    requireNone([...LONG_RUN_OPTIONS, "simulate"], why);
  } else {
    requireNone(["memory"], "needs --engine compiled: TLC keeps its states on disk");
  }
  for (const name of given(values, ["only-harm", "allow"])) {
    requireNone([...LONG_RUN_OPTIONS, "list", "new"], `does not go with --${name}`);
    if (positionals.length === 0) throw badInput(`--${name} needs a model, such as First.`);
  }
  if (positionals.length !== 1 || !/^First\w*$/.test(positionals[0] ?? ""))
    requireNone(["random-steps"], "needs the model First, or one of its companions");
  const gap = values.allow?.find(isAboutProof);
  if (gap !== undefined && positionals.join() !== "First")
    throw badInput(`--allow ${gap} needs the model First: no other model runs the proofs.`);
  if (values["random-steps"] !== undefined)
    requireNone([...LONG_RUN_OPTIONS, "list"], "does not go with --random-steps");
  if (values.format !== undefined) oneOf("--format", values.format, ["itf"]);
  if (positionals.some(isModelFile)) {
    requireNone(["size", "list", ...LONG_RUN_OPTIONS, "new"], "does not go with a model's file");
  } else {
    requireNone(
      ["expect", "format", "out", "simulate", "library"],
      "needs a model's file, such as MyModel.cfg",
    );
    if (engine === "both") {
      requireNone(
        ["engine"],
        "both needs a model's file: name one engine for models of the manifest",
      );
    }
  }
  for (const name of ["checkpoints", "resume", "join", "listen"] as const) {
    requireNonEmpty(`--${name}`, values[name]);
  }
  // These modes exclude each other. --listen is a form of --distributed.
  const distributed = values.listen === undefined ? "distributed" : "listen";
  const [mode, other] = given(values, ["join", distributed, "checkpoints", "resume", "list"]);
  if (other !== undefined) throw badInput(`--${mode} and --${other} do not go together.`);
  if (values.join !== undefined && positionals.length > 0) {
    throw badInput("--join takes no NAME: the server chooses the model.");
  }
  return {
    names: positionals,
    size: values.size === undefined ? undefined : oneOf("--size", values.size, SIZES),
    workers: integerOption("--workers", values.workers, 1, 9999),
    megabytes: integerOption("--memory", values.memory, 1, 99_999_999),
    list: values.list,
    json: values.json,
    /** The host name under which workers reach the server. Null unless the run is distributed. */
    listen: values.listen ?? (values.distributed ? LOOPBACK : null),
    /** Whether workers on other machines may join. */
    acceptsRemoteWorkers: values.listen !== undefined,
    /** The server that this process joins as a worker. */
    join: values.join ?? null,
    checkpoints: checkpointsOf(values),
    engine,
    looksOnlyForHarm: values["only-harm"] === true,
    /** The stricter properties that are not checked. */
    allowed: (values.allow ?? []).filter((name) => !isDoubtName(name) && !isAboutProof(name)),
    /** What `model First` accepts without a proof. */
    acceptedGaps: (values.allow ?? []).filter(isAboutProof),
    /** The doubts that leave a pass of TLC green. */
    acceptedDoubts: (values.allow ?? []).filter(isDoubtName),
    /** The bound of the random behaviors of a model for edits. */
    randomSteps: integerOption("--random-steps", values["random-steps"], 0, 1_000_000_000),
    ...expectationOf(values.expect ?? []),
    /** Folders and jars with modules. */
    libraries: values.library ?? [],
    isItf: values.format === "itf",
    /** The folder for a custom model's counterexample. Null means `counterexamples`. */
    out: values.out ?? null,
    /** How many random behaviors to explore. Null means an exhaustive search. */
    simulate: integerOption("--simulate", values.simulate, 1, 1_000_000_000) ?? null,
    /** The name of the model that `--new` creates. */
    newModel: values.new ?? null,
    /** The folder that `--export` fills. */
    exportTo: values.export ?? null,
    /** The folder whose edits `--accept` records. */
    accept: values.accept ?? null,
    /** Whether it also records those that no proof covers. */
    trusts: values.trust === true,
  };
}

/** Parses `--expect violated:Name` and `--expect states:N`. By default all properties must hold. */
function expectationOf(texts: readonly string[]) {
  let expected: string | null = null;
  let expectedStates: number | null = null;
  for (const text of texts) {
    const [, violated, states] = /^(?:violated:(\w+)|states:(\d{1,15}))$/.exec(text) ?? [];
    if (violated === undefined && states === undefined) {
      throw badInput(`--expect ${text} is neither violated:PROPERTY nor states:NUMBER.`);
    }
    // Each text sets one of the two and keeps the other. Of two texts of one kind, the last counts.
    expected = violated ?? expected;
    expectedStates = states === undefined ? expectedStates : Number(states);
  }
  return { expected, expectedStates };
}

/** Where checkpoints are saved, and which one is resumed. */
function checkpointsOf(values: {
  readonly checkpoints?: string | undefined;
  readonly every?: string | undefined;
  readonly resume?: string | undefined;
}): Checkpoints | null {
  const { checkpoints, every = "30", resume } = values;
  if (!/^[1-9]\d{0,3}$/.test(every)) {
    throw badInput(`--every ${every} is not a number of minutes, such as 30.`);
  }
  if (resume === undefined) {
    if (checkpoints !== undefined) {
      // TLC itself would answer with a stack trace.
      if (statsOf(checkpoints)?.isDirectory() === false) {
        throw badInput(`--checkpoints ${checkpoints} is not a folder: name another.`);
      }
      return { folder: resolve(checkpoints), minutes: Number(every), resume: null };
    }
    if (values.every === undefined) return null;
    throw badInput("--every needs --checkpoints FOLDER or --resume FOLDER.");
  }
  const saved = latestCheckpoint(resolve(resume));
  if (saved === null) {
    const why = `${resume} holds no checkpoint. \`${keepWhole(`lockstep model NAME --checkpoints ${resume}`)}\` saves one.`;
    throw badInput(why);
  }
  return { folder: resolve(resume), minutes: Number(every), resume: saved };
}

/**
 * The models that were asked for, in the order of the manifest.
 *
 * @throws CommandError for an unknown name
 */
export function selectModels({ names, size, list }: ModelArguments): readonly Model[] {
  const models = readManifest();
  const known = models.map(({ name }) => name);
  for (const name of names) {
    if (known.includes(name)) continue;
    const closest = known.find((each) => each === `Forget${name}`) ?? closestName(name, known);
    const suggestion = closest === null ? "" : ` Did you mean ${closest}?`;
    throw badInput(
      `there is no model ${name}.${suggestion} ${keepWhole("lockstep model --list")} lists them; a model of your own is named by its file, such as ${name}.cfg.`,
    );
  }
  if (names.length > 0) {
    const named = models.filter(({ name }) => names.includes(name));
    const other = named.find((model) => size !== undefined && model.size !== size);
    if (other === undefined) return named;
    throw badInput(`${other.name} has the size ${other.size}: leave --size ${size} out.`);
  }
  // Without a size, --list shows all models, but a run takes only the smoke models.
  const wanted = size ?? (list ? undefined : "smoke");
  return models.filter((model) => wanted === undefined || model.size === wanted);
}
