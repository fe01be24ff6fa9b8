/** The page that is made from the sentences of the checker's reports. */
import { EXPLAINED_RULES } from "../../../trace-check/report/explain/rules/index.ts";
import { CLIENT_RULES, SAFE_RULES } from "../../../trace-check/report/explain/rules/safe-rules.ts";
import { OUTCOME_PROPERTIES } from "../../../trace-check/violations/invariants/violation.ts";
import { DISK_RULES } from "../../../trace-check/violations/wire/disks/rules.ts";
import { LACK_RULES } from "../../../trace-check/violations/wire/obligation-rules.ts";
import { HARMS, WIRE_RULES } from "../../../trace-check/violations/wire/rules.ts";
import {
  ANSWER_RULES,
  CLIENT_HARMS,
  ERROR_RULES,
  STALL_RULES,
} from "../../../trace-check/violations/wire/service-rules.ts";
import { code, codeList, page, table } from "./markdown.ts";

function sentences(rules: Readonly<Record<string, { readonly sentence: string }>>): string {
  const rows = Object.entries(rules).map(([name, { sentence }]) => [code(name), sentence]);
  return table(["rule", "requires"], rows);
}

function safeDesigns(): string {
  const rows = [...EXPLAINED_RULES].flatMap(([name, { safeDesign }]) =>
    safeDesign === undefined ? [] : [[code(name), ...safeDesign]],
  );
  return table(["rule", "is broken by a Raft that", "allow it only if"], rows);
}

/** docs/reference/rules.md */
export function rulesPage(): string {
  const outcome = Object.entries(OUTCOME_PROPERTIES).map(([name, [, text]]) => [code(name), text]);
  return page(
    "# Rules",
    "This page is generated from the sentences that reports print. [What a verdict means](../verdicts.md) explains the two checks.",
    "## The conformance check",
    "It has [the rules of the paper](../../spec/MODELS.md#every-rule-matters), and these:",
    sentences(SAFE_RULES),
    "### Clients",
    sentences(CLIENT_RULES),
    "### Rules that a safe design may break",
    safeDesigns(),
    "## The invariant check",
    table(["property", "requires"], outcome),
    "## Messages",
    sentences(WIRE_RULES),
    `\`--allow\` does not apply to ${codeList(HARMS.filter((it) => it in WIRE_RULES))}.`,
    "## Disks",
    "These apply to a wire trace that [logs its writes](../traces.md#writes).",
    sentences(DISK_RULES),
    "## The chaos test",
    "[A chaos test](../chaos.md) also checks what its clients see, and that the Raft makes progress. Only `--expect` accepts a failure of these.",
    sentences({ ...CLIENT_HARMS, ...ANSWER_RULES, ...ERROR_RULES, ...STALL_RULES }),
    "These say that the test has not shown something. `--allow` accepts each by its name.",
    sentences(LACK_RULES),
  );
}
