import { readFileSync } from "node:fs";
import { resolve } from "node:path";
import { raftRules } from "../../src/core/index.ts";
import { specFile } from "../../src/tla/setup/spec-folders.ts";

const ROOT = resolve(import.meta.dirname, "../..");

/** What spec/data/rules.json says of a rule. */
export interface RuleDescription {
  /** As in spec/Raft.tla. */
  readonly name: string;
  /** What is lost without it; cost: nothing but time, on these bounds. */
  readonly kind: "safety" | "liveness" | "cost";
  /** Of the paper. */
  readonly section: string;
  readonly sentence: string;
  /** The property that is violated without it, or null. */
  readonly lost: string | null;
  /** The model that shows it. */
  readonly model: string;
  /** The model from which `npm run renew` makes that one. */
  readonly modelLike?: string;
  /** Whether our core takes the same steps without it. */
  readonly isRedundant?: true;
  /** The module that has it, where that is not Raft.tla. */
  readonly module?: "RaftSnapshots" | "RaftReads" | "RaftMembership";
}

export function readRules(): readonly RuleDescription[] {
  const { rules }: { rules: RuleDescription[] } = JSON.parse(read("spec/data/rules.json"));
  return rules;
}

/** No run of our core shows that one of these is forgotten. */
export const REDUNDANT_RULES = readRules().flatMap((rule) => (rule.isRedundant ? rule.name : []));

/** What a test says if no run shows that another rule is forgotten. */
export const IS_IT_REDUNDANT =
  'No run differs without this rule. If none can, give its row in spec/data/rules.json "isRedundant": true.';

/** The operators of the sections "Rules" of spec/Raft.tla and the modules on top, in order. */
export function rulesOfSpec(): readonly string[] {
  return ["Raft", "RaftSnapshots", "RaftReads", "RaftMembership"].flatMap(rulesOfModule);
}

function rulesOfModule(module: string): readonly string[] {
  const text = read(`spec/${module}.tla`);
  const begin = text.search(/\(\* Rules[: ]/);
  const end = text.indexOf("\n-----", begin);
  if (begin < 0 || end < 0) throw new Error(`spec/${module}.tla has no section Rules`);
  return [...text.slice(begin, end).matchAll(/^([A-Z]\w*)(?:\([^)]*\))?\s*==/gm)].map(nameIn);
}

/** The rules of the core, in order and as the spec writes them. */
export function rulesOfCore(): readonly string[] {
  return Object.keys(raftRules).map((name) => name.charAt(0).toUpperCase() + name.slice(1));
}

/** The overrides `Rule <- ForgottenRule` of a model's configuration. */
export function forgottenIn(config: string): readonly string[] {
  const overrides = [...read(specFile(config)).matchAll(OVERRIDE)];
  for (const [line, rule, by] of overrides) {
    if (!by?.startsWith(`Forgotten${rule}`))
      throw new Error(`${config}: ${line.trim()} is misnamed`);
  }
  return overrides.map(nameIn);
}

/** A model's configuration with its rules in place again. */
export function rememberedConfig(config: string): string {
  return read(specFile(config)).replaceAll(OVERRIDE, "");
}

const OVERRIDE = /^ +(\w+) <- (Forgotten\w+)\n/gm;

function nameIn(match: RegExpMatchArray): string {
  return match[1] ?? "";
}

function read(file: string): string {
  return readFileSync(resolve(ROOT, file), "utf8");
}
