/**
 * A model that goes on from the state of an early sign, with a new budget. A behavior has often
 * spent its own when it gets there, and the harm is an election further.
 */
import { readFileSync, writeFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { parseState, showValue } from "../../engine/printed-value.ts";
import type { CounterexampleStep } from "../counterexample.ts";
import { folderOf, type Model } from "../manifest.ts";
import { readConfiguration } from "../verdict.ts";
import { HARM, reconfigure } from "./properties.ts";

const MODULE = "MCOnward";

/** The new values of the variables that hold the budget, by the module that has them. */
const OF_FIRST = {
  left: "= Budget(IF Cardinality(Server) > 4 THEN 1 ELSE 2, 1, 2, 0)",
  isIdeal: "= FALSE",
};
const OF_FIRST_COMPLETE = { left: "\\in FurtherBudgets" };

/** With these, FirstFive follows a plan that is made for its own budget. */
const PLAN = /\b(MaySpend|MayCampaign)\s*<-\s*\w+/g;

/** A string, or else a name that is no field of a record. */
const STRING_OR_NAME = /"(?:\\.|[^"\\])*"|\b[A-Za-z_]\w*\b(?! \|->)/g;

/**
 * Null for a model without budgets.
 *
 * @param state the last one of a counterexample of `model`, as it was printed
 * @param scratch the folder for the new module and its `.cfg`
 */
export function continueFrom(model: Model, state: string, scratch: string): Model | null {
  if (!model.module.startsWith("MCFirst")) return null;
  const renewed = model.module.startsWith("MCFirstComplete") ? OF_FIRST_COMPLETE : OF_FIRST;

  // A model value such as c1 may have no name in the module, so each gets a constant.
  const values = new Set<string>();
  const nameValue = (word: string) => {
    if (/^("|TRUE$|FALSE$)/.test(word)) return word;
    values.add(word);
    return `Onward_${word}`;
  };
  const variables = parseState(state);
  const conjuncts = [...variables].map(([name, value]) => {
    const kept = () => `= ${showValue(value).replace(STRING_OR_NAME, nameValue)}`;
    return `  /\\ ${name} ${Reflect.get(renewed, name) ?? kept()}`;
  });
  const lines = [
    `---- MODULE ${MODULE} ----`,
    `EXTENDS ${model.module}, TLC`,
    ...[...values].map((word) => `CONSTANT Onward_${word}`),
    "OnwardInit ==",
    ...conjuncts,
    `OnwardSpec == OnwardInit /\\ [][FirstNext]_<<${[...variables.keys()].join(", ")}>>`,
    "====\n",
  ];
  writeFileSync(join(scratch, `${MODULE}.tla`), lines.join("\n"));

  const folder = folderOf(model);
  const config = `${MODULE}.cfg`;
  const text = readFileSync(resolve(folder, model.config), "utf8")
    .replace(/\bSPECIFICATION\s+\w+/, "SPECIFICATION OnwardSpec")
    .replace(PLAN, "");
  writeFileSync(join(scratch, config), text);

  const { invariants, properties } = readConfiguration(model, folder);
  const change = {
    added: [...values].map((word) => `CONSTANT Onward_${word} = ${word}`),
    dropped: [...invariants, ...properties].filter((name) => !HARM.includes(name)),
  };
  const name = `${model.name} from that sign`;
  const onward = { ...model, name, module: MODULE, config, folder: scratch };
  return { ...reconfigure(onward, change, scratch, scratch), actionsCountedBy: model.name };
}

/** The steps up to the sign, and then those from there. */
export function joinSteps(
  toSign: readonly CounterexampleStep[],
  onward: readonly CounterexampleStep[],
): CounterexampleStep[] {
  const rest = onward.slice(1).map((step, at) => ({ ...step, number: toSign.length + at + 1 }));
  return [...toSign, ...rest];
}
