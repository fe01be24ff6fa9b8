/** Compares the front end with SANY on one root module. */
import { basename, dirname, join } from "node:path";
import { packageFolder } from "../../../src/support/environment.ts";
import { standardOperator } from "../../../src/tla/compiler/operators.ts";
import { readSpec } from "../../../src/tla/compiler/read.ts";
import { exportXml, ParseError } from "../../../src/tla/compiler/sany.ts";
import {
  type Argument,
  type Definition,
  type Id,
  type Operator,
  type SpecTree,
  sourceOf,
} from "../../../src/tla/compiler/tree.ts";
import type { SourceLocation } from "../../../src/tla/engine/errors.ts";
import { axiomsIn } from "../../../src/tla/model-check/compiled/with-sany.ts";
import { readTree } from "../../../src/tla/parser/in-node.ts";
import { MistakeError, UnreadError } from "../../../src/tla/parser/mistake.ts";
import { STANDARD_TEXTS } from "../../../src/tla/parser/standard-modules.ts";
import { JvmPool } from "../../../src/tla/setup/jvm-pool.ts";

/** Our standard modules have other lines than TLC's. */
function placeText({ module, line, column }: SourceLocation): string {
  return STANDARD_TEXTS.has(module) ? module : `${module}:${line}:${column}`;
}

/**
 * All that the root module reaches, with every place, as lines without ids. What SANY orders by a
 * hash table is sorted: the declarations, and the substitutions and definitions of an instance.
 */
export function linesOf(tree: SpecTree): readonly string[] {
  const reached = new Set<Id>(tree.rootDefinitions);
  const named = (id: Id): string => {
    const each = tree.definitions.get(id) ?? tree.declarations.get(id) ?? tree.parameters.get(id);
    if (each === undefined) throw new Error(`The tree lacks ${id}.`);
    if (tree.definitions.has(id)) reached.add(id);
    const arity = "arity" in each ? each.arity : each.parameters.length;
    const isStandardParameter = "arity" in each && STANDARD_TEXTS.has(each.place.module);
    return `${isStandardParameter ? "" : each.name}/${arity}@${placeText(each.place)}`;
  };
  const operatorText = (operator: Operator): string =>
    operator.kind === "builtin" ? operator.name : `${operator.kind} ${named(operator.id)}`;
  const contents = (node: Argument): unknown => {
    switch (node.kind) {
      case "apply": {
        const bounds = node.bounds.map(({ parameters, isTuple, domain }) => {
          // SANY's XML gives the name of a recursive function the flag of its first bound.
          return `[${parameters.map(named)} ${domain && isTuple} ${domain && text(domain)}]`;
        });
        const name = operatorText(node.operator);
        // SANY puts the tuple of `![a, b].c` at another step of the path.
        return `${name}${bounds}(${node.operands.map(name === "$Seq" ? contents : text)})`;
      }
      case "operator":
        return operatorText(node.operator);
      case "let":
        return `${inOrder(node.definitions)} IN ${text(node.body)}`;
      case "instantiated": {
        const all = node.substitutions.map(
          (it) => `${named(it.declaration)}<-${text(it.argument)}`,
        );
        return `${all.sort()} IN ${text(node.body)}`;
      }
      case "unsupported":
        return node.what;
      case "at":
        return "";
      default:
        return JSON.stringify(node.value);
    }
  };
  const text = (node: Argument): string =>
    STANDARD_TEXTS.has(node.place.module)
      ? node.place.module
      : `${node.kind}@${placeText(node.place)} ${contents(node)}`;
  const inOrder = (ids: readonly Id[]): readonly string[] => {
    const isCopy = (id: Id): boolean => {
      const definition = tree.definitions.get(id) as Definition;
      const { module } = sourceOf(definition.body).place;
      return module !== definition.place.module || standardOperator(definition) !== null;
    };
    return [...ids.filter((id) => !isCopy(id)).map(named), ...ids.filter(isCopy).map(named).sort()];
  };
  const declarations = tree.rootDeclarations.map(
    (id) => `${tree.declarations.get(id)?.kind} ${named(id)}`,
  );
  const head = [
    `declarations ${declarations.sort()}`,
    `definitions ${tree.rootDefinitions.map(named).sort()}`,
    ...new Set(tree.assumptions.map((each) => `ASSUME ${text(each)}`)),
  ];
  const definitions: string[] = [];
  for (const id of reached) {
    const { parameters, isRecursive, body } = tree.definitions.get(id) as Definition;
    definitions.push(`${named(id)}(${parameters.map(named)}) ${isRecursive} == ${text(body)}`);
  }
  return [...head, ...definitions.sort()];
}

export interface Comparison {
  /** The last three are faults of the front end. */
  readonly outcome:
    | "same tree"
    | "both reject"
    | "left to SANY"
    | "only we reject"
    | "only we accept"
    | "different trees";
  readonly detail: string;
}

/** Gives SANY's tree of a file, or its error. */
export type Sany = (file: string, libraries: readonly string[]) => Promise<SpecTree | ParseError>;

/** SANY as the prover runs it. */
export function sanyOf(tools: { java: string; jar: string }): Sany {
  return (file, libraries) =>
    exportXml({ ...tools, file, libraries }).then(
      (xml) => readSpec(xml, axiomsIn([dirname(file), ...libraries])),
      (error: unknown) => {
        if (error instanceof ParseError) return error;
        throw error;
      },
    );
}

/** SANY in one warm JVM. `exportXml` would start two more to explain each rejected module. */
export function warmSanyOf({ java, jar }: { java: string; jar: string }): Sany {
  const pool = new JvmPool({
    java,
    classPath: [jar],
    flags: ["-Xmx1g", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-Dfile.encoding=UTF-8"],
    program: join(packageFolder(), "src", "tla", "compiler", "SanyLoop.java"),
  });
  return async (file, libraries) => {
    const folders = [dirname(file), ...libraries].flatMap((each) => ["-I", each]);
    let written = "";
    const done = await pool.run(() => ["-o", ...folders, file].join("\t"), {
      onText: (text) => {
        written += text;
      },
      onError: () => undefined,
    });
    if (done === null) throw new Error("This Java cannot keep SANY warm. Install a JDK.");
    const start = written.indexOf("<?xml");
    const messages = start < 0 ? written : written.slice(0, start);
    if (done.code !== 0 || start < 0 || messages.includes("*** Errors:"))
      return new ParseError(messages);
    return readSpec(
      written.slice(start, written.lastIndexOf(">") + 1),
      axiomsIn([dirname(file), ...libraries]),
    );
  };
}

export async function compare(
  sany: Sany,
  file: string,
  libraries: readonly string[],
): Promise<Comparison> {
  const ours = await readTree(basename(file, ".tla"), [dirname(file), ...libraries]).catch(
    (error: unknown) => {
      if (error instanceof MistakeError || error instanceof UnreadError) return error;
      throw error;
    },
  );
  if (ours instanceof UnreadError) return { outcome: "left to SANY", detail: ours.what };
  const theirs = await sany(file, libraries);
  if (ours instanceof MistakeError) {
    const outcome = theirs instanceof ParseError ? "both reject" : "only we reject";
    return { outcome, detail: `${placeText(ours.place)} ${ours.message}` };
  }
  if (theirs instanceof ParseError) return { outcome: "only we accept", detail: theirs.message };
  const [a, b] = [linesOf(ours).join("\n"), linesOf(theirs).join("\n")];
  if (a === b) return { outcome: "same tree", detail: "" };
  let at = 0;
  while (a[at] === b[at]) at++;
  const around = (all: string): string => all.slice(Math.max(0, at - 100), at + 100);
  return { outcome: "different trees", detail: `ours ${around(a)}\nSANY ${around(b)}` };
}
