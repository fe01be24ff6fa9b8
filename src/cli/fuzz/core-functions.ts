/** The functions of src/core that a failure of `lockstep fuzz` leads to. */
import { findMeaning } from "../../fuzz/targets/core/oracles/meanings.ts";
import type { ReplayResult } from "../../fuzz/targets/core/schedule.ts";
import { packageFilesIn, readPackageFile } from "../../support/environment.ts";

export interface CoreFunction {
  readonly name: string;
  /** Such as `src/core/election.ts:80`. The single file has no sources, and gives only the folder. */
  readonly place: string;
}

const FOLDER = "src/core";

/** A function, or a rule in `raftRules`. */
const DECLARATION = /^(?:export )?function (\w+)|^ {2}(\w+): \(/;

/** Of a stack, a report names this many calls. */
const MAX_CALLS = 3;

/** The place of each function of the core, by its name. */
export function readCoreFunctions(): ReadonlyMap<string, string> {
  const places = new Map<string, string>();
  for (const file of packageFilesIn(FOLDER).filter((name) => name.endsWith(".ts"))) {
    for (const [index, line] of readPackageFile(`${FOLDER}/${file}`).split("\n").entries()) {
      const [, declared, rule] = DECLARATION.exec(line) ?? [];
      const name = declared ?? (file === "rules.ts" ? rule : undefined);
      if (name !== undefined) places.set(name, `${FOLDER}/${file}:${index + 1}`);
    }
  }
  return places;
}

/** An action or a rule has the same name in the core, with a small first letter. */
export function toFunctionName(name: string): string {
  return name.charAt(0).toLowerCase() + name.slice(1);
}

interface WrongStep {
  readonly action: string;
  readonly because: readonly { readonly name: string }[];
}

/** The first wrong step is the cause, if there is one. Otherwise the violation says where to look. */
export function locateInCore(
  { violation, events, stack = "" }: Pick<ReplayResult, "violation" | "events" | "stack">,
  wrongStep: WrongStep | undefined,
): CoreFunction[] {
  const places = readCoreFunctions();
  const isInCore = (name: string) => places.has(name);
  const locate = (names: readonly string[]) =>
    [...new Set(names)].map((name) => ({ name, place: places.get(name) ?? FOLDER }));

  if (wrongStep !== undefined) {
    const rules = wrongStep.because.map(({ name }) => toFunctionName(name)).filter(isInCore);
    return locate([toFunctionName(wrongStep.action), ...rules]);
  }
  if (violation === null) return [];
  const calls = [...stack.matchAll(/^\s*at (?:\w+\.)?(\w+) .*src[\\/]core[\\/]/gm)].map(
    ([, name = ""]) => name,
  );
  if (calls.some(isInCore)) return locate(calls.filter(isInCore).slice(0, MAX_CALLS));
  const lastStep = events.slice(-1).map(({ action }) => toFunctionName(action));
  return locate(findMeaning(violation)?.functions ?? lastStep);
}
