/** Edits after which the rules object to nothing, so that only the kernel can reject a trace. */
import type { Edit } from "./changed-copy.ts";

/** No difference and no harm fails a line. A line whose mapping stops keeps its steps so far. */
// biome-ignore format: one edit a line
const BLIND: readonly Edit[] = [
  ["search/calls/checker.ts", "if («violation !== null») throw", "false"],
  ["search/calls/checker.ts", "server.listedUpTo = «violation» ? 0", "false"],
  ["search/calls/checker.ts", "if («!(error instanceof LineFails)») throw", "false"],
  ["search/calls/checker.ts", "«this.#fail({ fault: error.fault, call, server, before })»", "this.cluster.spec.endCall()"],
  ["search/calls/checker.ts", "return «false»;\n    } finally", "true"],
  ["search/calls/checker.ts", "if («!pending») return", "true"],
  ["search/safe-raft/phases/apply.ts", "if («actual === undefined || actual === expected») return", "true"],
  ["search/safe-raft/matching.ts", "if («difference !== null») mismatch", "false"],
  ["search/safe-raft/logs.ts", 'if («server.isLoggedAs(server.entryAt(index), entry, "log")») return', "true"],
  ["checks/wire.ts", "const found = «[broken, ...harms]»", "[]"],
  ["checks/harm-of-calls.ts", "if («!invariants.hasLists») return", "true"],
];

/** A step is taken although its guard is false. */
const TAKES_ANY_STEP: Edit = [
  "search/safe-raft/allowed.ts",
  "const rule = «this.#ruleFor(last)»",
  'isRule(guard.name) ? "" : null',
];

/** Nobody counts that as an allowed rule. */
const COUNTS_NOTHING: Edit = [
  "search/safe-raft/allowed.ts",
  "«this.#inCurrentLine.add(rule)»",
  "null",
];

/** A step whose guard is false is left out, and the mapping goes on. */
const LEAVES_OUT_STEP: Edit = [
  "search/safe-raft/spec.ts",
  "if («after !== null») return this.#moveTo(after, step);\n    const again",
  "true",
];
const MOVES_NOWHERE: Edit = [
  "search/safe-raft/spec.ts",
  "return «this.#moveTo(after, step)»;\n    const again",
  "after && this.#moveTo(after, step)",
];

/** Three ways to continue where the spec does not allow a step. */
export const GULLIBLE = {
  "takes the step": [...BLIND, TAKES_ANY_STEP, COUNTS_NOTHING],
  "leaves the step out": [...BLIND, LEAVES_OUT_STEP, MOVES_NOWHERE],
  "ends the line": BLIND,
} satisfies Record<string, readonly Edit[]>;
