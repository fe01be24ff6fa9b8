/**
 * Finds the missing rules that would make an event valid, and the conjunct of the spec that it
 * violates.
 */

import { contrast } from "../../../src/support/contrast.ts";
import { truncate } from "../../../src/support/text.ts";
import { failedConjuncts } from "../../../src/tla/engine/failed-conjuncts.ts";
import { Len } from "../../../src/tla/engine/runtime.ts";
import { show } from "../../../src/tla/engine/show.ts";
import type { Conjunct } from "../../../src/tla/engine/spec.ts";
import { ACTION, fileOfModule, MODULE } from "../../../src/trace/protocol/index.ts";
import type { TraceToCheck } from "../../read/files/traces.ts";
import type { Divergence } from "../../search/steps/engine.ts";
import { contextAt, ifDefined, type StepContext } from "./context.ts";

/** A conjunct of an action of the spec that the event does not fit. */
export interface ExplainedConjunct {
  /** Its location, such as "spec/Raft.tla:490". */
  readonly place: string;
  /** What the spec says there, on one line. */
  readonly text: string;
  /** Its values, such as `2 \in 1..1` or `s = n1, index = 2`. Null if the text is enough. */
  readonly values: string | null;
}

/** Maps SANY's names of operators to their spelling in the spec. */
const AS_WRITTEN: Readonly<Record<string, string>> = { "\\leq": "<=", "\\geq": ">=", "/=": "#" };

/** A longer value is truncated. */
const MAX_VALUE_LENGTH = 80;

/**
 * Runs the spec again on the diverging event, without each rule in turn. `looksLike` has each rule
 * whose removal alone makes the event a step of the spec.
 */
export function diagnose(
  trace: TraceToCheck,
  divergence: Divergence,
  rules: readonly string[],
  context = contextAt(trace, divergence.event),
): { readonly looksLike: readonly string[]; readonly conjunct: ExplainedConjunct | null } {
  const { kind } = divergence;
  if (context === null || kind === "notSent" || kind === "violated")
    return { looksLike: [], conjunct: null };
  const { before, server } = context;
  const record = context.recordOf();
  const explains = (rule: string) => {
    const walk = context.walkWithout([rule]);
    const after = walk.take(before, record);
    return after !== null && Len(walk.on(record).Differences(before, after, record, server)) === 0;
  };
  const conjunct =
    kind === "mismatch" ? assigningConjunct(context, divergence) : falseGuard(context);
  return { looksLike: rules.filter((rule) => ifDefined(() => explains(rule))), conjunct };
}

/** The first false guard, with its values. Null if no guard is false. */
function falseGuard({ walk, before, names, recordOf }: StepContext): ExplainedConjunct | null {
  const take = () => walk.take(before, recordOf());
  for (const failed of failedConjuncts.during(take, { waivesGuards: false }).failed) {
    const guard = walk.spec.conjuncts[failed.conjunct];
    if (guard?.kind !== "guard") continue;
    const { comparison, operands = [] } = guard;
    const texts = failed.values
      // The spec calls the servers s1, s2 and so on. The report has the names of the trace.
      .map((value) => show(value).replace(/"(s\d+)"/g, (all, it) => names.serverNamed(it) ?? all));
    const [left = "", right = ""] = texts;
    const values =
      comparison !== undefined && texts.length === 2
        ? contrast(left, right, MAX_VALUE_LENGTH).join(` ${AS_WRITTEN[comparison] ?? comparison} `)
        : operands
            .map(
              (name, position) => `${name} = ${truncate(`${texts[position]}`, MAX_VALUE_LENGTH)}`,
            )
            .join(", ");
    const { place, text } = locateConjunct(guard);
    return { place, text, values: values || null };
  }
  return null;
}

/**
 * The action's first conjunct that assigns the differing variable. Null if a helper operator
 * assigns it.
 */
function assigningConjunct(
  { walk }: StepContext,
  { action, findings }: Divergence,
): ExplainedConjunct | null {
  const { module, line: start } = ACTION[action];
  const starts = MODULE[module].actions.map((other) => ACTION[other].line);
  // An action reaches to the next one in its module. For the last one, this is Infinity.
  const end = Math.min(...starts.filter((line) => line > start));
  const [first] = walk.spec.conjuncts
    .filter(({ kind, name }) => kind === "variable" && name === findings[0]?.name)
    .map(locateConjunct)
    .filter((each) => each.module === module && each.line >= start && each.line < end)
    .sort((a, b) => a.line - b.line);
  return first === undefined ? null : { place: first.place, text: first.text, values: null };
}

/** The location of a conjunct in the files of the spec, and its text. */
export function locateConjunct({ place, name, text = name }: Conjunct) {
  const [, module = "", line] = /^module (\w+), line (\d+)/.exec(place) ?? [];
  return { module, line: Number(line), place: `${fileOfModule(module)}:${line}`, text };
}
