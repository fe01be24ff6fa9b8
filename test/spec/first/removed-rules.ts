/** For each safety rule of the extensions, the edit that removes it. */
import { readFileSync } from "node:fs";
import { specFile } from "../../../src/tla/setup/spec-folders.ts";
import { before, define, extend, type SpecEdit, swap, within } from "./text-edits.ts";

const tla = String.raw;

interface Rule {
  readonly name: string;
  readonly module?: string;
  readonly kind: string;
  readonly without?: string | boolean;
}

const RULES: readonly Rule[] = JSON.parse(readFileSync(specFile("rules.json"), "utf8")).rules;

/** Each action of RaftComplete.tla gets a conjunct more. */
const inEachAction = (conjunct: string) => (text: string) =>
  text.replace(
    /^Do(\w+)(\([^)]*\)) *==.*(\n .*)*/gm,
    (action, name, parameters) =>
      `${action.replace("Do", "Go")}\nDo${name}${parameters} == Go${name}${parameters} /\\ ${conjunct}`,
  );

/** A configuration that survives the truncation of its entry needs a variable. */
const KEPT_CONFIGURATION: SpecEdit = {
  RaftMembership: [
    before("ConfigurationOf", "VARIABLE keptMembers"),
    define(
      "ConfigurationOf",
      tla`ConfigurationOf(s) == IF ConfigurationIndexes(log[s]) = {} THEN keptMembers[s] ELSE LatestConfiguration(LogOfMembers(s))`,
    ),
  ],
  RaftComplete: [
    swap("<<vars, snapshotIndex, readVars>>", "<<vars, snapshotIndex, readVars, keptMembers>>"),
    before(
      "KeepsRole",
      tla`KeepsConfigurations ==
  keptMembers' = [s \in Server |-> IF ConfigurationIndexes(log'[s]) = {} THEN keptMembers[s] ELSE LatestConfiguration(log'[s])]`,
    ),
    inEachAction("KeepsConfigurations"),
    extend("CompleteInit", tla`  /\ keptMembers = [s \in Server |-> InitialConfiguration]`),
  ],
};

function removeRule({ name, module = "Raft", without }: Rule): SpecEdit {
  if (name === "ConfigurationOf") return KEPT_CONFIGURATION;
  const body = typeof without === "boolean" ? String(without).toUpperCase() : without;
  return { [module]: [within(name, (text) => `${text.split("==")[0]}== ${body}`)] };
}

export const REMOVED_RULES: Readonly<Record<string, SpecEdit>> = Object.fromEntries(
  RULES.filter(({ module, kind }) => module !== undefined && kind === "safety").map((rule) => [
    rule.name,
    removeRule(rule),
  ]),
);
