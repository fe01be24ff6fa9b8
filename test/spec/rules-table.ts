import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, relative, resolve, sep } from "node:path";
import { parseConfiguration } from "../../src/tla/compiler/configuration.ts";
import { type Model, readManifest } from "../../src/tla/model-check/manifest.ts";
import { specFile } from "../../src/tla/setup/spec-folders.ts";
import { type RuleDescription, readRules } from "./rule-names.ts";

const PAGE = resolve(import.meta.dirname, "../../spec/MODELS.md");
const BEGIN = "<!-- rules: written by UPDATE_README=1 -->";
const END = "<!-- end of rules -->";
const BEGIN_BOUNDS = "<!-- bounds: written by UPDATE_README=1 -->";
const END_BOUNDS = "<!-- end of bounds -->";

/** The table of the rules, as Markdown: what TLC finds without each. */
export function rulesTable(): string {
  const models = readManifest();
  const forgetting = models.filter(({ name }) => /^(Reads|Snapshots|Membership)?Forget/.test(name));
  return [
    "| rule, section of the paper | without it |",
    "| --- | --- |",
    ...forgetting.map((model) => {
      const rule = readRules().find(({ name }) => name === model.rule);
      if (rule === undefined) throw new Error(`there is no rule ${model.rule}`);
      const name = `[\`${rule.name}\`](${linkTo(model.module)})`;
      return `| ${name} §${rule.section} | ${lossOf(rule, model, models)}. ${model.shows} |`;
    }),
  ].join("\n");
}

/** What is violated, with a link to the counterexample. */
function lossOf(rule: RuleDescription, model: Model, models: readonly Model[]): string {
  if (model.expected !== "pass") {
    const file = `counterexamples/${model.name}.txt`;
    const lost = `**${model.expected}**`;
    return existsSync(resolve(PAGE, "..", file)) ? `[${lost}](${file})` : lost;
  }
  const liveness = models.find(
    ({ kind, rule: name, expected }) =>
      kind === "liveness" && name === rule.name && expected !== "pass",
  );
  if (rule.kind === "liveness" && liveness !== undefined) {
    return `[**${liveness.expected}**](${linkTo(liveness.module)}) (liveness)`;
  }
  return rule.kind === "cost" ? "only time" : "nothing unsafe";
}

/** The models that pass with nothing forgotten. */
export function boundsTable(): string {
  const passing = readManifest().filter(
    ({ kind, expected }) => expected === "pass" && kind !== "forgotten",
  );
  return [
    "| model | bounds | faults | properties | states |",
    "| --- | --- | --- | --- | ---: |",
    ...passing.map((model) => {
      const { name, module, bounds, faults = "", distinctStates } = model;
      const states = distinctStates?.toLocaleString("en") ?? (model.simulate ? "random" : "all");
      const cells = [shortened(bounds), shortened(faults), propertiesOf(model), states];
      return `| [${name}](${linkTo(module)}) | ${cells.join(" | ")} |`;
    }),
  ].join("\n");
}

/** What many models of the manifest say, and the short form that spec/MODELS.md explains. */
const SHORT_FORMS: readonly (readonly [RegExp, string])[] = [
  [/^(\d+) servers, (\d+) terms?, (\d+) entr(?:y|ies)/, "$1/$2/$3"],
  [
    /[,;] (restarts without bound|a partial partition|random behaviours|bounds hold until timing is kind)/g,
    "",
  ],
  [/ \(a command or an empty entry\)/, ""],
  [/all slices sent together/, "batched"],
  [/one schedule( of leaders)?/, "scheduled"],
  [/after the first (commit|election)/, "after $1"],
  [/without empty entries and Apply/, "commands only, no Apply"],
  [/without empty entries/, "commands only"],
  [/without client commands/, "no commands"],
  [/one partition a term, delay/, "splits"],
  [/all, until timing is kind/, "all, then none"],
  [/;/g, ","],
];

function shortened(text: string): string {
  return SHORT_FORMS.reduce((rest, [long, short]) => rest.replace(long, short), text);
}

const FIGURE_3 = [
  "ElectionSafety",
  "LeaderAppendOnly",
  "LogMatching",
  "LeaderCompleteness",
  "StateMachineSafety",
];

/** What the model's configuration checks, with a link to it. */
function propertiesOf({ config }: Model): string {
  const { invariants, properties } = parseConfiguration(readFileSync(specFile(config), "utf8"));
  const all = [...properties, ...invariants];
  const hasFigure = FIGURE_3.every((name) => all.includes(name));
  const others = all.filter((name) => !(hasFigure && FIGURE_3.includes(name)));
  const main = others.filter((name) => MAIN.includes(name));
  const named =
    hasFigure || (main.length > 0 && properties.length === 0) ? main : others.slice(0, 2);
  const rest = others.length - named.length;
  const words = [...(hasFigure ? ["Figure 3"] : []), ...named].join(", ");
  return `[${words}${rest > 0 ? ` +${rest}` : ""}](${linkTo(config, "")})`;
}

/** What a module on top of Raft promises. */
const MAIN = [
  "ReadsSeeEarlierAnswers",
  "ReadsSeeWhatWasCommitted",
  "CompactedEntriesAgree",
  "CommittedIsDurable",
  "LeaderKeepsMajority",
];

function linkTo(name: string, ending = ".tla"): string {
  return relative(dirname(PAGE), specFile(name + ending)).replaceAll(sep, "/");
}

/** A table of spec/MODELS.md, between two comments. */
interface Place {
  readonly begin: string;
  readonly end: string;
  readonly table: () => string;
}

const RULES: Place = { begin: BEGIN, end: END, table: rulesTable };
const BOUNDS: Place = { begin: BEGIN_BOUNDS, end: END_BOUNDS, table: boundsTable };
const PLACES: readonly Place[] = [BOUNDS, RULES];

/** The parts of spec/MODELS.md that are written here, and what they are to be. */
export function readTables(): readonly { readonly is: string; readonly shouldBe: string }[] {
  const text = readFileSync(PAGE, "utf8");
  return PLACES.map(({ begin, end, table }) => ({
    is: text.slice(text.indexOf(begin) + begin.length, text.indexOf(end)).trim(),
    shouldBe: table(),
  }));
}

export function updateRulesTable(): void {
  const text = PLACES.reduce(withTable, readFileSync(PAGE, "utf8"));
  writeFileSync(PAGE, text);
}

function withTable(text: string, { begin, end, table }: Place): string {
  const from = text.indexOf(begin);
  const to = text.indexOf(end);
  if (from < 0 || to < from) throw new Error(`${PAGE} has no place for the rules: ${begin}`);
  return `${text.slice(0, from + begin.length)}\n\n${table()}\n\n${text.slice(to)}`;
}
