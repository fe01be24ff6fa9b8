/** The page that is made from the sentences of the checker's reports. */
import { GAPS } from "../../../trace-check/clients/clients.ts";
import { EXPLAINED_RULES } from "../../../trace-check/explaining/rules/index.ts";
import { CLIENT_RULES, SAFE_RULES } from "../../../trace-check/explaining/rules/safe-rules.ts";
import { REASONS } from "../../../trace-check/handlers/undecided.ts";
import { APPLIED_GAPS } from "../../../trace-check/outcome/applied-gaps.ts";
import { INFERENCE_LINES } from "../../../trace-check/outcome/inferences.ts";
import { OUTCOME_PROPERTIES } from "../../../trace-check/outcome/violation.ts";
import { HARMLESS_LINES } from "../../../trace-check/safety/harmless-values.ts";
import { HARMS, WIRE_RULES } from "../../../trace-check/wire/rules.ts";
import { code, codeList, page, table } from "./markdown.ts";

function sentences(rules: Readonly<Record<string, { readonly sentence: string }>>): string {
  const rows = Object.entries(rules).map(([name, { sentence }]) => [code(name), sentence]);
  return table(["rule", "demands"], rows);
}

function safeDesigns(): string {
  const rows = [...EXPLAINED_RULES].flatMap(([name, { safeDesign }]) =>
    safeDesign === undefined ? [] : [[code(name), ...safeDesign]],
  );
  return table(["rule", "is broken by a Raft that", "allow it only if"], rows);
}

function bullets(lines: Readonly<Record<string, string>>): string {
  return Object.values(lines)
    .map((line) => `- ${line}`)
    .join("\n");
}

/** docs/rules.md */
export function rulesPage(): string {
  const outcome = Object.entries(OUTCOME_PROPERTIES).map(([name, [, text]]) => [code(name), text]);
  return page(
    "# Rules",
    "This page is generated from the sentences that reports print. [What a verdict means](verdict.md) explains the judges.",
    "## The first judge",
    "It has [the rules of the paper](../spec/README.md#every-rule-matters), and these:",
    sentences(SAFE_RULES),
    "### Clients",
    sentences(CLIENT_RULES),
    "### Rules that a safe design may break",
    safeDesigns(),
    "## The second judge",
    table(["property", "demands"], outcome),
    "## Messages",
    sentences(WIRE_RULES),
    `\`--allow\` does not apply to ${codeList(HARMS)}.`,
    "## Not compared",
    "The field `basis.notCompared` of `--json` may list these gaps of the rules, beside those of fields that the trace lacks. The other reports list the unread values instead.",
    "### Requests that are not decided",
    bullets(REASONS),
    "### Other gaps of requests",
    bullets(GAPS),
    "### Applied commands",
    bullets(APPLIED_GAPS),
    "### Outside the exact form",
    bullets(INFERENCE_LINES),
    "### Values that do no harm if they are wrong",
    bullets(HARMLESS_LINES),
  );
}
