/**
 * Finds the definitions in the text of a model's modules, to show which variables a property reads.
 */
import { readModules } from "../../setup/read-modules.ts";
import type { CustomModel } from "./types.ts";

export interface Definition {
  readonly file: string;
  /** From 1. */
  readonly line: number;
  readonly text: string;
}

const DEFINITION_START = /^(?:LOCAL\s+)?(\w+)(?:\([^)]*\)|\[[^\]]*\])?\s*==/;
const DEFINITION_END =
  /^(?:\s*$|-{4}|={4}|\(\*|\\\*|(?:VARIABLE|CONSTANT|ASSUME|THEOREM|INSTANCE|RECURSIVE)S?\b)/;

/**
 * The top-level definitions of a model's modules, by name. If two have one name, the first wins.
 */
export function readDefinitions(custom: CustomModel): ReadonlyMap<string, Definition> {
  const modules = readModules(custom.model.module, [custom.folder, ...custom.libraries]);
  const all = [...modules.values()].flatMap(({ file, text }) => [...definitionsOf(file, text)]);
  return new Map(all.reverse());
}

function* definitionsOf(file: string, text: string): Generator<[string, Definition]> {
  const lines = text.split("\n");
  for (const [index, line] of lines.entries()) {
    const name = DEFINITION_START.exec(line)?.[1];
    if (name === undefined) continue;
    const after = lines.slice(index + 1);
    const length = after.findIndex(
      (each) => DEFINITION_END.test(each) || DEFINITION_START.test(each),
    );
    const body = after.slice(0, length < 0 ? after.length : length);
    yield [name, { file, line: index + 1, text: [line, ...body].join("\n") }];
  }
}

/** Which of `names` the definition uses, directly or through other definitions. */
export function namesUsedBy(
  name: string,
  definitions: ReadonlyMap<string, Definition>,
  names: readonly string[],
): readonly string[] {
  const used = new Set<string>();
  const visit = (each: string): void => {
    if (used.has(each)) return;
    used.add(each);
    const code = definitions.get(each)?.text.replaceAll(/\\\*.*|\(\*[\s\S]*?\*\)|"[^"]*"/g, "");
    for (const word of code?.match(/\w+/g) ?? []) visit(word);
  };
  visit(name);
  return names.filter((each) => used.has(each));
}
