/** What `lockstep model FILE.cfg` prints about a custom model. */

import { basename, relative } from "node:path";
import { RULE_NAMES } from "../../fuzz/moves/forgotten-rules.ts";
import { keepWhole } from "../../support/keep-whole.ts";
import { showSteps } from "../../tla/model-check/counterexample.ts";
import type { Reason } from "../../tla/model-check/custom/reason.ts";
import type { CustomModel } from "../../tla/model-check/custom/types.ts";
import type { ModelVerdict } from "../../tla/model-check/verdict.ts";
import type { CommandIo } from "../command.ts";
import { mark, styled } from "../io.ts";
import { counted, duration } from "../progress.ts";
import { quoted, quotedAll } from "../quoted.ts";
import type { Confirmation } from "./confirm.ts";
import { adviseOnViolation } from "./early-signs.ts";
import { actionsText, checkedLines, countsText, resultText } from "./text.ts";
import { type WithoutOverrides, withoutOverridesText } from "./without-overrides.ts";

/** One engine's result for a custom model. */
export interface CustomVerdict extends ModelVerdict {
  readonly engine: "tlc" | "compiled";
  /** Null unless TLC has passed the model, as the only chosen engine. */
  readonly confirmation: Confirmation | null;
  /** Present if only a doubt of `confirmation` keeps the model from being ok. */
  readonly isInDoubt?: true;
  /** False if the compiled engine may count states differently from TLC. */
  readonly countsAsTlc: boolean;
  /** The operators that the configuration replaces: `VoteIsFree <- MyVoteIsFree`. */
  readonly overrides: readonly string[];
  /** Null if nothing is violated. */
  readonly why: Reason | null;
  /** The result without the overrides. Null if there are none, or nothing unexpected was found. */
  readonly without: WithoutOverrides | null;
  /** The file with the counterexample as a trace. Null unless its steps are those of Raft.tla. */
  readonly trace: string | null;
}

export const COUNTS_MAY_DIFFER =
  "With both SYMMETRY and VIEW, the engines may count different states.";

export function customVerdictText(
  custom: CustomModel,
  verdict: CustomVerdict,
  io: CommandIo,
): string {
  const { name, engine, ok, counterexample, why, overrides, actions, neverTaken } = verdict;
  // `result` is what the search found. `ok` says whether that was expected, so a violation may be
  // ok.
  const hasPassed = verdict.result === "pass";
  const sign = verdict.isInDoubt ? "?" : mark(io, ok);
  const result = customResultText(custom, verdict) + countsText(verdict);
  const engineName = engine === "tlc" ? "TLC" : "the compiled engine";
  const lines = [`${sign} ${name}: ${result}, ${duration(verdict.seconds)}, by ${engineName}`];
  for (const problem of problemsOf(verdict)) lines.push(`  ${styled(io, "red", problem)}`);
  lines.push(...checkedLines(verdict));
  if (verdict.confirmation !== null) lines.push(`  ${verdict.confirmation.text}`);
  if (hasPassed && !verdict.countsAsTlc) lines.push(`  ${COUNTS_MAY_DIFFER}`);
  if (why !== null) lines.push(...whyLines(why));
  if (counterexample.length > 0) lines.push("  The steps:", showSteps(counterexample));
  if (hasPassed && Object.keys(actions).length > 0) lines.push(actionsText(verdict));
  if (neverTaken.length > 0) {
    lines.push(
      `  Never taken, and so not checked: ${neverTaken.join(", ")}. See their guards, and the bounds.`,
    );
  }
  if (overrides.length > 0) {
    lines.push(`  ${basename(custom.model.config)} replaces operators: ${overrides.join(", ")}`);
  }
  lines.push(...adviceLines(custom, verdict));
  return `${lines.join("\n")}\n`;
}

function customResultText({ configuration, model }: CustomModel, verdict: CustomVerdict): string {
  if (verdict.isInDoubt) return "TLC has found no violation, but that is in doubt";
  if (verdict.result === "pass" && !verdict.ignoresSpec && model.simulate !== undefined) {
    return `nothing is violated in ${counted(model.simulate.behaviours, "random behavior")}`;
  }
  if (verdict.violated === "Deadlock") return "deadlock";
  return resultText(verdict, { unnamed: `one of ${configuration.properties.join(", ")}` });
}

/** The problems that the first line does not already show. */
function problemsOf({ problems, result, expected }: CustomVerdict): readonly string[] {
  // `verdictOnModel` puts the problem with the result first: "X does not hold".
  return result === "fail" && expected === "pass" ? problems.slice(1) : problems;
}

function whyLines({ definition, state, repeatsFrom, values }: Reason): readonly string[] {
  const where =
    definition === null
      ? []
      : [
          `  ${displayPath(definition.file)}, line ${definition.line}:`,
          ...definition.text.split("\n").map((line) => `      ${line}`),
        ];
  const valueLines = Object.entries(values).map(
    ([name, value]) => `      ${name} = ${value.join(", then ")}`,
  );
  const when =
    repeatsFrom === null
      ? `In state ${state}:`
      : `States ${repeatsFrom} to ${state} repeat for ever:`;
  return valueLines.length === 0 ? where : [...where, `  ${when}`, ...valueLines];
}

function displayPath(file: string): string {
  const near = relative("", file);
  return near.startsWith("..") ? file : near;
}

/**
 * The flag that makes the implementation forget the rule that the model replaces. Without it, the
 * replay would diverge.
 */
function forgetFlag(without: WithoutOverrides | null): string {
  const names = (without?.overrides ?? []).map((override) => override.split(" <- ")[0] ?? "");
  const [rule, ...others] = names.filter((name) => RULE_NAMES.includes(name));
  return rule === undefined || others.length > 0 ? "" : `--forget ${rule} `;
}

function adviceLines(
  { files: named, flags, model, configuration }: CustomModel,
  verdict: CustomVerdict,
): readonly string[] {
  if (verdict.isInDoubt) {
    const allow = verdict.confirmation?.doubts.flatMap(({ name }) => ["--allow", name]) ?? [];
    const simulate = model.simulate ? ["--simulate", `${model.simulate.behaviours}`] : [];
    return [
      "  Remove what keeps the compiled engine from confirming it, or set TLA2TOOLS_JAR to a TLC without the bug.",
      "  If you have read these places, and trust TLC there:",
      keepWhole(`    npx lockstep model ${quotedAll([...named, ...flags, ...simulate, ...allow])}`),
    ];
  }
  if (verdict.violated === "Deadlock") {
    return [
      `  No action is possible in the last state. If the spec may end there, write CHECK_DEADLOCK FALSE into ${model.config}.`,
    ];
  }
  // The rest is advice on a violation that the user did not expect.
  if (verdict.result !== "fail" || verdict.expected !== "pass") return [];
  const files = quotedAll(named);
  if (verdict.violated === null) {
    return [
      `  TLC does not say which one. Name one at a time in ${model.config}: ${configuration.properties.join(", ")}.`,
    ];
  }
  const engine = verdict.engine === "compiled" ? ["--engine", "compiled"] : [];
  return [
    ...adviseOnViolation(verdict, quotedAll([...named, ...flags, ...engine])),
    ...(verdict.without === null ? [] : withoutOverridesText(verdict.without)),
    ...(verdict.trace === null
      ? []
      : [
          "  To take the same steps in the implementation:",
          keepWhole(
            `    npx lockstep replay ${forgetFlag(verdict.without)}${quoted(verdict.trace)}`,
          ),
          "  To see them, the spec and the code side by side:",
          keepWhole(`    npx lockstep explore ${files}`),
        ]),
    "  To keep this result in CI:",
    keepWhole(
      `    npx lockstep model ${quotedAll([...named, ...flags])} --expect violated:${verdict.violated}`,
    ),
  ];
}
