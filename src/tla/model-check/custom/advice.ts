/** What to do about a model that an engine could not check. */
import { basename } from "node:path";
import type { Configuration } from "../../compiler/configuration.ts";
import type { ErrorFacts, Reason } from "../../engine/errors.ts";
import { readModules } from "../../setup/read-modules.ts";
import { isAboutKeyword } from "../error-text.ts";
import { readDefinitions } from "./definitions.ts";
import type { CustomModel } from "./types.ts";

function adviseOnReason(reason: Reason | undefined, custom: CustomModel): string | null {
  switch (reason?.code) {
    case "undefinedName":
      return adviseOnName(reason.name, custom);
    case "unassignedConstant":
      return `Give it one under CONSTANTS in ${custom.model.config}: ${reason.name} = 3, or ${reason.name} <- SomeOperator.`;
    case "incompleteStep": {
      const {
        action,
        variables: [first],
      } = reason;
      if (action === "") return null;
      return `In ${locationOf(custom, action)}, say what ${first}' is, or UNCHANGED ${first}.`;
    }
    default:
      return null;
  }
}

function adviseOnName(name: string, { model, folder, libraries }: CustomModel): string {
  const fact = new RegExp(
    `\\b(THEOREM|LEMMA|PROPOSITION|COROLLARY|ASSUME)\\s+${RegExp.escape(name)}\\s*==`,
  );
  const modules = readModules(model.module, [folder, ...libraries]).values();
  return modules.some(({ text }) => fact.test(text))
    ? `A .cfg cannot name a theorem or an ASSUME. Write My${name} == ${name} in ${model.module}.tla, and name My${name}.`
    : `Correct ${name} in ${model.config}, or define it in ${model.module}.tla.`;
}

function locationOf(custom: CustomModel, name: string): string {
  const definition = readDefinitions(custom).get(name);
  return definition === undefined
    ? name
    : `${name}, ${basename(definition.file)}, line ${definition.line}`;
}

/** The keywords in a configuration that only a later TLC may know. */
export function listLaterKeywords({ alias, postcondition, onlyForTlc }: Configuration): string[] {
  return [
    ...(alias ? ["ALIAS"] : []),
    ...(postcondition ? ["POSTCONDITION"] : []),
    ...onlyForTlc.filter(({ isKeyword }) => isKeyword).map(({ text }) => text),
  ];
}

/** Advice for an engine's error. Null if the error needs none. */
export function adviceOn(
  problem: string,
  { reason }: ErrorFacts,
  custom: CustomModel,
): string | null {
  const keywords = listLaterKeywords(custom.configuration);
  if (isAboutKeyword(problem, keywords))
    return `This TLC lacks the keyword ${keywords.join(" or ")}. Remove it, or set TLA2TOOLS_JAR to the path of a later tla2tools.jar.`;
  return adviseOnReason(reason, custom);
}
