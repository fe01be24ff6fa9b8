/** Edits after which the rules object to nothing, so that only the kernel can reject a trace. */
import type { Edit } from "./changed-copy.ts";

/** No difference and no harm fails a line. A line whose mapping stops keeps its steps so far. */
// biome-ignore format: one edit a line
const BLIND: readonly Edit[] = [
  ["call-judge/judge.ts", "if («violation !== null») throw", "false"],
  ["call-judge/judge.ts", "server.listedUpTo = «violation» ? 0", "false"],
  ["call-judge/judge.ts", "if («!(error instanceof LineFails)») throw", "false"],
  ["call-judge/judge.ts", "«this.#fail({ fault: error.fault, call, server, before }, violation)»", "this.cluster.spec.endCall()"],
  ["call-judge/judge.ts", "return «false»;\n    } finally", "true"],
  ["call-judge/judge.ts", "if («!pending») return", "true"],
  ["safety/phases/apply.ts", "if («actual === undefined || actual === expected») return", "true"],
  ["safety/matching.ts", "if («difference !== null») mismatch", "false"],
  ["safety/logs.ts", 'if («server.isLoggedAs(server.entryAt(index), entry, "log")») return', "true"],
  ["wire/check.ts", "judged: «explained(whole, picture, drawn, { first, header, hints, fieldNames })»", "null"],
];

/** A step is taken although its guard is false. */
const TAKES_ANY_STEP: Edit = [
  "safety/allowed.ts",
  "const rule = «this.#ruleFor(last)»",
  'isRule(guard.name) ? "" : null',
];

/** Nobody counts that as an allowed rule. */
const COUNTS_NOTHING: Edit = ["safety/allowed.ts", "«this.#inCurrentLine.add(rule)»", "null"];

/** A step whose guard is false is left out, and the mapping goes on. */
const LEAVES_OUT_STEP: Edit = [
  "safety/spec.ts",
  "if («after !== null») return this.#moveTo(after, step);\n    const again",
  "true",
];
const MOVES_NOWHERE: Edit = [
  "safety/spec.ts",
  "return «this.#moveTo(after, step)»;\n    const again",
  "after && this.#moveTo(after, step)",
];

/** Three ways to go on where the spec refuses a step. */
export const GULLIBLE = {
  "takes the step": [...BLIND, TAKES_ANY_STEP, COUNTS_NOTHING],
  "leaves the step out": [...BLIND, LEAVES_OUT_STEP, MOVES_NOWHERE],
  "ends the line": BLIND,
} satisfies Record<string, readonly Edit[]>;
