/** The text of `src/trace/protocol/generated.ts`. */
import { isLogged } from "../../../src/tla/declared/types.ts";
import type { Vocabulary } from "./vocabulary.ts";

/** The header of every file that is generated from the spec. */
export const GENERATED = `// Generated from the spec by the build. Change that, not this.
// biome-ignore-all format: generated
// biome-ignore-all lint: generated
// biome-ignore-all assist: generated`;

const HEAD = `${GENERATED}
/** The protocol, as spec/Raft.tla and the modules on top of it define it. Imports nothing. */
`;

/**
 * The types that the generated file exports. The facts of actions are only looked up, so they need
 * no literal types.
 */
const TYPES = `
export type ModuleName = keyof typeof MODULE;
/** The name of an action of the spec. */
export type ActionName = (typeof ACTIONS)[number];
/** The type of a message. */
export type MessageName = (typeof MESSAGES)[number];
export type VariableName = (typeof VARIABLES)[number];
/** The name of a variable that a trace logs. */
export type LoggedVariable = (typeof LOGGED_VARIABLES)[number];
export type RuleName = (typeof RULES)[number];
export type ParameterName = (typeof PARAMETERS)[number];

/** What the spec says of an action, in the form that it has with snapshots and reads. */
export interface ActionFacts {
  /** Where it is defined. */
  readonly module: ModuleName;
  readonly line: number;
  /** Its parameters besides the server that takes it. */
  readonly parameters: readonly ParameterName[];
  /** The type of message that it handles. */
  readonly receives: MessageName | null;
  /** The types of messages that it may send. */
  readonly sends: readonly MessageName[];
  /** The variables on which it depends what the action does. */
  readonly reads: readonly VariableName[];
  /** The variables that it may change. */
  readonly writes: readonly VariableName[];
  /** The rules that it asks, those that other rules ask included. */
  readonly rules: readonly RuleName[];
}
`;

/** @param diagnosis the text of TraceDiagnosis.tla */
export function vocabularyText(vocabulary: Vocabulary, diagnosis: string): string {
  const { actions, messages, variables, rules } = vocabulary;
  const all = [actions, messages, variables, rules];
  const modules = new Set(all.flatMap((named) => [...named.values()].map(({ module }) => module)));
  const namesIn = (named: ReadonlyMap<string, { readonly module: string }>, module: string) =>
    [...named].filter(([, each]) => each.module === module).map(([name]) => name);
  const logged = new Map([...variables].filter(([, facts]) => isLogged(facts)));
  const parameters = new Set([...actions.values()].flatMap((action) => action.parameters));
  const uncounted = [...rules.keys()].filter((name) => !diagnosis.includes(`"${name}"`));
  const actionRows = [...actions];
  const messageRows = [...messages].map(
    ([type, { invariant: _, invariantLine: __, ...facts }]) => [type, facts] as const,
  );
  const invariantRows = [...messages].map(
    ([type, { invariant, invariantLine }]) =>
      [type, { name: invariant, line: invariantLine }] as const,
  );
  return [
    HEAD,
    "/** The names of the actions, in the spec's order. */",
    constant("ACTIONS", [...actions.keys()]),
    "/** The types of messages. */",
    constant("MESSAGES", [...messages.keys()]),
    "/** The variables that each server has. */",
    constant("VARIABLES", [...variables.keys()]),
    "/** Those that a trace logs: all but the reads that wait, of which the actions on them tell. */",
    constant("LOGGED_VARIABLES", [...logged.keys()]),
    "/** The rules: what a server must not forget. */",
    constant("RULES", [...rules.keys()]),
    "/** The rules that `RuleAnswers` lacks, so that no count can say whether a trace has used them. */",
    `export const UNCOUNTED_RULES: readonly string[] = ${inline(uncounted)};\n`,
    "/** The actions by which an entry becomes committed. */",
    `export const COMMITTING_ACTIONS: readonly ActionName[] = ${inline(vocabulary.committing)};\n`,
    "/** The actions by which a server wins a term. */",
    `export const ELECTING_ACTIONS: readonly ActionName[] = ${inline(vocabulary.electing)};\n`,
    "/** The parameters that actions have, by the names of the spec. */",
    constant("PARAMETERS", [...parameters]),
    "/** What each module defines. */",
    table(
      "MODULE",
      [...modules].map((module) => [
        module,
        {
          actions: namesIn(actions, module),
          messages: namesIn(messages, module),
          variables: namesIn(variables, module),
          loggedVariables: namesIn(logged, module),
          rules: namesIn(rules, module),
        },
      ]),
      " as const",
    ),
    TYPES,
    table("ACTION", actionRows, "", "Readonly<Record<ActionName, ActionFacts>>"),
    "/**",
    " * Of each type of message the action that handles it, and the forms that it has: the fields of",
    " * each, with what they may be (`natural` from 0, `positive` from 1).",
    " */",
    table("MESSAGE", messageRows, " as const"),
    "/** The type invariant that declares the fields of each type of message. */",
    table("MESSAGE_INVARIANT", invariantRows, " as const"),
    "/** Of each variable what it may be, and whether it has such a value for each other server. */",
    table("VARIABLE", [...variables], " as const"),
    "/** Where each rule is defined, and its forgotten form if that is TRUE or FALSE. */",
    table("RULE", [...rules], " as const"),
  ]
    .join("\n")
    .replaceAll(/\n{3,}/g, "\n\n");
}

function constant(name: string, values: readonly string[]): string {
  const lines = values.map((value) => `  ${JSON.stringify(value)},`);
  return `export const ${name} = [\n${lines.join("\n")}\n] as const;\n`;
}

function table(
  name: string,
  rows: readonly (readonly [string, object])[],
  ending: string,
  type?: string,
): string {
  const lines = rows.map(([key, value]) => `  ${key}: ${literal(value)},`);
  const declared = type === undefined ? name : `${name}: ${type}`;
  return `export const ${declared} = {\n${lines.join("\n")}\n}${ending};\n`;
}

const LINE_WIDTH = 100;

/** A value as TypeScript, an object's fields on lines of their own where they are long. */
function literal(value: object): string {
  const line = inline(value);
  if (line.length <= LINE_WIDTH) return line;
  const fields = Object.entries(value).map(([name, each]) => `    ${name}: ${inline(each)},`);
  return `{\n${fields.join("\n")}\n  }`;
}

function inline(value: unknown): string {
  if (Array.isArray(value)) return `[${value.map(inline).join(", ")}]`;
  if (typeof value !== "object" || value === null) return JSON.stringify(value);
  const fields = Object.entries(value).map(([name, each]) => `${name}: ${inline(each)}`);
  return `{ ${fields.join(", ")} }`;
}
