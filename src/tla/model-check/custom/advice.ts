/** What to do about a model that an engine could not check. */
import { basename } from "node:path";
import type { Configuration } from "../../compiler/configuration.ts";
import { readModules } from "../../setup/read-modules.ts";
import { readDefinitions } from "./definitions.ts";
import type { CustomModel } from "./types.ts";

interface Advice {
  readonly pattern: RegExp;
  readonly text: (custom: CustomModel, ...found: readonly string[]) => string;
}

const ADVICE: readonly Advice[] = [
  {
    pattern:
      /(\w+)(?: specified in the configuration file\s+is not defined|, which module \w+ does not define)/,
    text: ({ model, folder, libraries }, name) => {
      const fact = new RegExp(`\\b(THEOREM|LEMMA|PROPOSITION|COROLLARY|ASSUME)\\s+${name}\\s*==`);
      const modules = [...readModules(model.module, [folder, ...libraries]).values()];
      return modules.some(({ text }) => fact.test(text))
        ? `A .cfg cannot name a theorem or an ASSUME. Write My${name} == ${name} in ${model.module}.tla, and name My${name}.`
        : `Correct ${name} in ${model.config}, or define it in ${model.module}.tla.`;
    },
  },
  {
    pattern: /constant parameter (\w+) is not assigned a value/,
    text: ({ model }, name) =>
      `Give it one under CONSTANTS in ${model.config}: ${name} = 3, or ${name} <- SomeOperator.`,
  },
  {
    pattern: /specified by action (\w+) [\s\S]*not assigned: ([\w, ]+)/,
    text: (custom, action = "", variables = "") => {
      const [first = ""] = variables.split(",");
      return `In ${locationOf(custom, action)}, say what ${first}' is, or UNCHANGED ${first}.`;
    },
  },
];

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
    // A section of a later TLC is noted as `KEYWORD (line …)`. The other entries are constants.
    ...onlyForTlc.flatMap((each) => /^([A-Z_]+) \(line/.exec(each)?.[1] ?? []),
  ];
}

/** Advice for an engine's error. Null if the error needs none. */
export function adviceOn(problem: string, custom: CustomModel): string | null {
  const keywords = listLaterKeywords(custom.configuration);
  // TLC may fail at the unknown keyword, or take it for a name that the spec does not define.
  const isAboutKeyword =
    /expecting/.test(problem) || keywords.some((each) => problem.includes(each));
  if (keywords.length > 0 && /configuration file/.test(problem) && isAboutKeyword) {
    return `This TLC lacks the keyword ${keywords.join(" or ")}. Remove it, or set TLA2TOOLS_JAR to the path of a later tla2tools.jar.`;
  }
  for (const { pattern, text } of ADVICE) {
    const found = pattern.exec(problem);
    if (found !== null) return text(custom, ...found.slice(1));
  }
  return null;
}
