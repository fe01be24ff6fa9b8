/** The options of `lockstep fuzz`. `targets.ts` says which target takes each. */

import { availableParallelism } from "node:os";
import { allowableNames } from "../../../trace-check/index.ts";
import { SCENARIO_NAMES } from "../../fuzz/maelstrom/fault-scenarios.ts";
import { FAULTS } from "../../fuzz/maelstrom/network.ts";
import { MAX_SERVERS } from "../../fuzz/moves/cluster.ts";
import { forgetRule, RULE_NAMES } from "../../fuzz/moves/forgotten-rules.ts";
import { HARM_MOVES } from "../../fuzz/targets/adapter/explain/harm.ts";
import { ALLOWABLE_DEMANDS, findFaultInNames } from "../../fuzz/targets/adapter/search/allowing.ts";
import { ADAPTER_SIZES } from "../../fuzz/targets/adapter/search/campaign.ts";
import { keepWhole } from "../../support/keep-whole.ts";
import { suggestion } from "../../support/suggest.ts";
import { allowOption } from "../check/allow.ts";
import { badInput, type Choices } from "../command.ts";
import { JSON_OPTION, type OptionValues, parseFlags } from "../option-table.ts";
import {
  ENGINES,
  type EngineName,
  given,
  integerOption,
  oneOf,
  parseDuration,
  requireNonEmpty,
} from "../options.ts";
import { LOCKSTEP } from "../quoted.ts";
import { reportChoices, reportOptions } from "../report-files.ts";
import {
  LABRPC_OPTIONS,
  MAELSTROM_OPTIONS,
  type MaelstromOptions,
  maelstromOptions,
  type SharedOptions,
} from "./maelstrom-options.ts";
import { chooseTarget, type TargetName } from "./targets.ts";

export type FuzzOptions = Readonly<ReturnType<typeof parseOptions>>;

export const REPORT_FORMATS = ["text", "json", "junit", "github", "markdown", "html"] as const;
export type ReportFormat = (typeof REPORT_FORMATS)[number];

export const FAILURE_FOLDER = "fuzz-failures";
const DEFAULT_RUNS = 200;
const EXPLAIN_SECONDS = 60;
/** More runs with a forgotten rule, because the failure may be rare. */
const DEFAULT_RUNS_WITH_FORGET = 500;
/** All sizes, the usual ones more often. */
export const DEFAULT_SIZES: readonly number[] = [1, 2, 3, 3, 3, 3, 4, 4, 5, 5, 5, 6, 7];

/** With more runs than this, TLC checks a sample of so many traces and not every one. */
const MAX_CHECKED_BY_TLC = 1000;
const MAX_SEED = 2 ** 31 - 1;
const MAX_RUNS = 100_000_000;

export const COMMON_OPTIONS = {
  "runs N": `number of runs (200; 500 with --forget; with --exec up to 2000, more for an adapter
    with more features)`,
  "for DURATION": "search for this long, on all cores: 90s, 10m, 1h30m",
  "workers N": "processes that make runs (1; all cores with --for); the result is the same",
  "keep-going": `continue after a failure, and end with a table of the causes, the harmful ones
    first. --for then includes shrinking and the search for harm`,
  "corpus DIR": `save the runs that reach new states in this folder, so that the next search
    begins with them`,
  "seed S": "the seed of the first run; each further run has the next one (1)",
  "engine compiled|tlc|both": `what compares the steps with the spec: compiled (the default: during
    the run, which ends at the first wrong step), tlc (after the run), or both`,
  "servers 3,5": "sizes of clusters to choose from, each of 1 to 7 (all of them)",
  "whole-servers": `test our whole server and not only its core, with simulated files,
    connections and operator's tasks`,
  "forget RULE": "remove a rule of the spec from the servers, and see whether that is caught",
  "list-rules": "list the rules that can be removed",
  "replay FILE": "run the schedule of a failure again",
  "out DIR": `write the traces to this folder, as NDJSON (a failure is always written, to
    ${FAILURE_FOLDER} unless this option names another folder)`,
  "check-every N": `compare every Nth run with the spec (every one; with TLC every one up to 1000
    runs, then a sample of 1000)`,
  verbose: "also count each kind of fault, each hard case and each tested rule",
  "format FORMAT": `the report on standard output: text (the default), json, junit, github
    (annotations for GitHub Actions), markdown, html`,
  "report FORMAT=FILE...": "write another report to a file",
  ...JSON_OPTION,
};

export const EXEC_OPTIONS = {
  "exec COMMAND": "run the Raft behind this adapter, by default with 3 to 5 servers",
  strict: "fail also where the Raft differs from the paper in a safe way",
  "allow NAME...":
    "accept a failure that you know, by the name that its report gives: a rule, a safe design, an assumption, a cause of UNCERTIFIED, a liveness check or the place of an exception. The proof covers no run that breaks a rule",
  "harm-moves N": `after a broken rule, try up to N more steps to cause harm, such as a lost
    entry (100000; with --replay 0)`,
  "explain-for DURATION": `time for shrinking a failure and for the search for harm (1m for each
    failure; no limit with --harm-moves). With --replay, do both for that schedule`,
  "timeout SECONDS": `seconds that your program may take to answer (5; six times as many for the
    first)`,
  open: "play a failure in the browser",
};

export const FUZZ_OPTIONS = {
  ...COMMON_OPTIONS,
  ...EXEC_OPTIONS,
  ...MAELSTROM_OPTIONS,
  ...LABRPC_OPTIONS,
};

type Values = OptionValues<typeof FUZZ_OPTIONS>;

/** What a shell offers for the options. */
export function fuzzChoices(): Choices {
  const rules = { forget: RULE_NAMES, allow: [...allowableNames(), ...ALLOWABLE_DEMANDS] };
  const scenarios = [...SCENARIO_NAMES, "none"];
  return { options: { ...reportChoices(REPORT_FORMATS), ...rules, faults: FAULTS, scenarios } };
}

/** @throws CommandError, or an error of `parseArgs`, for bad usage */
export function parseOptions(args: readonly string[]) {
  const values = parseFlags(args, FUZZ_OPTIONS);
  requireNonEmpty("--out", values.out);
  requireNonEmpty("--corpus", values.corpus);
  const name = chooseTarget(values);
  const engine = chooseEngine(name, values);
  checkListing(values);
  const forgotten = parseRule(values.forget);
  const defaultRuns = forgotten === null ? DEFAULT_RUNS : DEFAULT_RUNS_WITH_FORGET;
  const duration = parseDuration("--for", values.for);
  const explainSeconds = parseDuration("--explain-for", values["explain-for"]);
  const runs =
    integerOption("--runs", values.runs, 1, MAX_RUNS) ??
    (duration === null ? defaultRuns : MAX_RUNS);
  // The compiled spec is fast enough to check every run.
  const defaultCheckEvery =
    engine === "compiled" ? 1 : Math.max(1, Math.ceil(runs / MAX_CHECKED_BY_TLC));
  const workers = integerOption("--workers", values.workers, 1, 1024) ?? null;
  const sizes = parseSizes(values.servers);
  const seconds = answerSeconds(values.timeout);
  const out = values.out ?? null;
  return {
    engine,
    runs,
    /** Whether neither --runs nor --for says how long the search is. */
    hasDefaultLength: values.runs === undefined && duration === null,
    /** The seconds after which the search ends; null for no limit. */
    duration,
    /** How many processes make runs. */
    workers: workers ?? (duration === null ? 1 : availableParallelism()),
    /** How many cores the search leaves idle, unless --workers has asked for that. */
    idleCores: workers === null && duration === null ? availableParallelism() - 1 : 0,
    /** The folder of the schedules that searches share; null for none. */
    corpus: values.corpus ?? null,
    // Each run takes the next seed, and the last one must not exceed MAX_SEED.
    seed: integerOption("--seed", values.seed, 0, MAX_SEED - runs) ?? 1,
    /** Sizes of clusters to draw from. */
    sizes: sizes ?? (name === "exec" ? ADAPTER_SIZES : DEFAULT_SIZES),
    /** Whether --servers is given. */
    hasOwnSizes: sizes !== null,
    /** As they were given, for a command that repeats them. */
    args,
    target: parseTarget(name, values, {
      // --maelstrom has other defaults, so it gets null for each option that was not given.
      runs: values.runs === undefined ? null : runs,
      duration,
      workers,
      sizes,
      out,
      initSeconds: 6 * seconds,
    }),
    /** How long an adapter may take for an answer. */
    seconds,
    ...parseExplaining(values, explainSeconds),
    keepsGoing: values["keep-going"],
    isStrict: values.strict,
    allow: allowOption(values.allow, name === "exec" ? findFaultInNames : undefined),
    opens: values.open,
    ...reportOptions(values, REPORT_FORMATS),
    /** Where traces go; null: only a failure is written, to FAILURE_FOLDER. */
    out,
    /** The rule that the servers forget; null for none. */
    forgotten,
    /** A schedule's file to replay; null for none. */
    replay: values.replay ?? null,
    /** The trace of every Nth run is checked. */
    checkEvery:
      integerOption("--check-every", values["check-every"], 1, MAX_SEED) ?? defaultCheckEvery,
    listsRules: values["list-rules"],
    isVerbose: values.verbose,
    isJson: values.json,
  };
}

/** What a command runs, with the settings that only this target has. */
export type Target =
  | { readonly kind: "core" }
  | { readonly kind: "whole-servers" }
  | { readonly kind: "exec"; readonly command: string }
  | { readonly kind: "nodes"; readonly settings: MaelstromOptions };

function parseTarget(name: TargetName, values: Values, shared: SharedOptions): Target {
  switch (name) {
    case "core":
    case "whole-servers":
      return { kind: name };
    case "exec":
      return { kind: "exec", command: values.exec ?? "" };
    case "maelstrom":
    case "labrpc":
      return { kind: "nodes", settings: maelstromOptions(values, shared) };
  }
}

/** The limits of the work that follows a failure of an adapter. */
function parseExplaining(values: Values, explainSeconds: number | null) {
  return {
    /** After a broken rule, how many moves are searched for a second failure; 0 for no search. */
    harmMoves:
      integerOption("--harm-moves", values["harm-moves"], 0, 2 ** 31 - 1) ??
      (values.replay === undefined || explainSeconds !== null ? HARM_MOVES : 0),
    /** For shrinking one failure, and for its harm. Who names a number of moves gets all of them. */
    explainSeconds:
      explainSeconds ?? (values["harm-moves"] === undefined ? EXPLAIN_SECONDS : Infinity),
    /** Whether a replay is shrunk too. */
    hasExplainTime: explainSeconds !== null,
  };
}

/** How long an adapter may take for an answer. */
export function answerSeconds(text: string | undefined): number {
  return integerOption("--timeout", text, 1, 86_400, "seconds") ?? 5;
}

/** Only a search of our core that ends at its first failure, or a replay of it, can use TLC. */
function chooseEngine(target: TargetName, values: Values): EngineName {
  const engine = oneOf("--engine", values.engine ?? "compiled", ENGINES);
  if (engine === "compiled") return engine;
  if (target === "exec")
    throw badInput(
      "--exec uses the compiled engine. For TLC, write the traces with --out and run lockstep check.",
    );
  if (values["keep-going"])
    throw badInput(
      "--keep-going uses the compiled engine: leave --engine out, and give it to the replay of a row.",
    );
  if (target !== "core")
    throw badInput(`--${target} does not take --engine: leave one of them out.`);
  return engine;
}

/** `--list-rules` prints only text or JSON. */
function checkListing(values: Values): void {
  const [report] = given(values, values.format === "json" ? ["report"] : ["format", "report"]);
  if (values["list-rules"] && report !== undefined)
    throw badInput(`--list-rules makes no report: leave --${report} out.`);
}

function parseSizes(text: string | undefined): readonly number[] | null {
  if (text === undefined) return null;
  return text.split(",").flatMap((size) => integerOption("--servers", size, 1, MAX_SERVERS) ?? []);
}

function parseRule(name: string | undefined): string | null {
  if (name === undefined) return null;
  if (forgetRule(name) !== null) return name;
  throw badInput(
    `--forget ${name}: there is no such rule${suggestion(name, RULE_NAMES)}. ` +
      `${keepWhole("lockstep fuzz --list-rules")} lists them.`,
  );
}

/**
 * The command that repeats one run of a campaign, and shrinks it if it fails.
 *
 * @param first the seed of the campaign's first run, if this run depends on the runs before it
 */
export function replayBySeed(
  seed: number,
  { forgotten, sizes }: Pick<FuzzOptions, "forgotten" | "sizes">,
  first = seed,
): string {
  const forget = forgotten === null ? "" : ` --forget ${forgotten}`;
  return `${LOCKSTEP} fuzz --seed ${first} --runs ${seed - first + 1} --servers ${sizes.join(",")}${forget}`;
}
