import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { resolve } from "node:path";
import { parseConfiguration } from "../../src/compiler/configuration.ts";
import { type Model, readManifest } from "../../src/model-check/manifest.ts";
import { modulePath, specFile } from "../../src/setup/spec-folders.ts";
import { type RuleDescription, readRules } from "./rule-names.ts";

const README = resolve(import.meta.dirname, "../../spec/README.md");
const BEGIN =
  "<!-- rules: written by LOCKSTEP_MEASURE=1, from rules.json and models/manifest.json -->";
const END = "<!-- end of rules -->";
const BEGIN_BOUNDS = "<!-- bounds: written by LOCKSTEP_MEASURE=1, from models/manifest.json -->";
const END_BOUNDS = "<!-- end of bounds -->";
const BEGIN_CHANGES =
  "<!-- bounds of members: written by LOCKSTEP_MEASURE=1, from models/manifest.json -->";
const END_CHANGES = "<!-- end of bounds of members -->";

/** The table of the rules, as Markdown: what TLC finds without each. */
export function rulesTable(): string {
  const models = readManifest();
  const forgetting = models.filter(({ name }) => /^(Reads|Snapshots|Membership)?Forget/.test(name));
  return [
    "| rule | § | without it |",
    "| --- | --- | --- |",
    ...forgetting.map((model) => {
      const rule = readRules().find(({ name }) => name === model.rule);
      if (rule === undefined) throw new Error(`there is no rule ${model.rule}`);
      const name = `[\`${rule.name}\`](${linkTo(model.module)})`;
      return `| ${name} | ${rule.section} | ${lossOf(rule, model, models)}. ${model.shows} |`;
    }),
  ].join("\n");
}

/** What is violated, with a link to the counterexample. */
function lossOf(rule: RuleDescription, model: Model, models: readonly Model[]): string {
  if (model.expected !== "pass") {
    const file = `counterexamples/${model.name}.txt`;
    const lost = `**${model.expected}**`;
    return existsSync(resolve(README, "..", file)) ? `[${lost}](${file})` : lost;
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

/** The models that pass with nothing forgotten, and have fixed members. */
export function boundsTable(): string {
  return passingTable((name) => !/^(Membership|Complete)/.test(name));
}

/** The same across changes of the members. */
export function changesTable(): string {
  return passingTable((name) => /^(Membership|Complete)/.test(name));
}

function passingTable(isListed: (name: string) => boolean): string {
  const passing = readManifest().filter(
    ({ name, kind, expected }) => expected === "pass" && kind !== "forgotten" && isListed(name),
  );
  return [
    "| model | bounds | faults | properties | distinct states |",
    "| --- | --- | --- | --- | ---: |",
    ...passing.map((model) => {
      const { name, module, bounds, faults, distinctStates } = model;
      const limits = bounds.replace(", restarts without bound", "");
      return `| [${name}](${linkTo(module)}) | ${limits} | ${faults} | ${propertiesOf(model)} | ${grouped(distinctStates)} |`;
    }),
  ].join("\n");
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
  const named = hasFigure ? others.filter((name) => MAIN.includes(name)) : others.slice(0, 4);
  const rest = others.length - named.length;
  const words = [
    ...(hasFigure ? ["Figure 3"] : []),
    ...named,
    ...(rest > 0 ? [`${rest} more`] : []),
  ];
  return `[${words.join(", ")}](models/${config})`;
}

/** What a module on top of Raft promises. */
const MAIN = [
  "ReadsSeeWhatWasCommitted",
  "CompactedEntriesAgree",
  "CommittedIsDurable",
  "LeaderKeepsMajority",
];

function linkTo(module: string): string {
  return modulePath(module).slice("spec/".length);
}

function grouped(count: number | undefined): string {
  return count === undefined ? "–" : count.toLocaleString("en");
}

/** A table of spec/README.md, between two comments. */
interface Place {
  readonly begin: string;
  readonly end: string;
  readonly table: () => string;
}

const RULES: Place = { begin: BEGIN, end: END, table: rulesTable };
const BOUNDS: Place = { begin: BEGIN_BOUNDS, end: END_BOUNDS, table: boundsTable };
const CHANGES: Place = { begin: BEGIN_CHANGES, end: END_CHANGES, table: changesTable };
const PLACES: readonly Place[] = [BOUNDS, RULES, CHANGES];

/** The parts of spec/README.md that are written here, and what they are to be. */
export function tablesInReadme(): readonly { readonly is: string; readonly shouldBe: string }[] {
  const text = readFileSync(README, "utf8");
  return PLACES.map(({ begin, end, table }) => ({
    is: text.slice(text.indexOf(begin) + begin.length, text.indexOf(end)).trim(),
    shouldBe: table(),
  }));
}

export function updateRulesTable(): void {
  const text = PLACES.reduce(withTable, readFileSync(README, "utf8"));
  writeFileSync(README, text);
}

function withTable(text: string, { begin, end, table }: Place): string {
  const from = text.indexOf(begin);
  const to = text.indexOf(end);
  if (from < 0 || to < from) throw new Error(`${README} has no place for the rules: ${begin}`);
  return `${text.slice(0, from + begin.length)}\n\n${table()}\n\n${text.slice(to)}`;
}
