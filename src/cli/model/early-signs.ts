/** `lockstep model --only-harm`, and the advice that leads to it. */
import { readFileSync, writeFileSync } from "node:fs";
import { basename, join, relative, resolve } from "node:path";
import type { Model } from "../../tla/model-check/manifest.ts";
import { type ModelVerdict, readConfiguration } from "../../tla/model-check/verdict.ts";
import { badInput } from "../command.ts";

const FIGURE_3 = [
  "ElectionSafety",
  "LeaderAppendOnly",
  "LogMatching",
  "LeaderCompleteness",
  "StateMachineSafety",
];

/** Raft keeps these, and most mistakes break one before they do harm. A safe design may too. */
const EARLY_SIGNS = [
  "AppliedIsCommitted",
  "AppliedWasCommitted",
  "CommitIndexGrows",
  "CommitIndexWithinLog",
  "CommittedOnMajority",
  "FollowersIssueNoRequests",
  "LastAppliedGrows",
  "LeaderVotedForItself",
  "LogTermsGrow",
  "MatchIndexGrows",
  "MatchIndexIsTrue",
  "NextIndexAboveMatchIndex",
  "OneVoteATerm",
  "OnlyOwnTermIsCounted",
  "TermGrows",
  "TermsBeginWithElections",
  "TypeInvariant",
  "TypeOK",
];

/** What a pass with `--only-harm` does not say. */
export const NO_HARM_FOUND =
  "No harm was found within these bounds. That does not make an edit safe: harm often needs more steps than its early sign. Raise the bounds, such as Budgets in spec/MCFirst.tla.\n";

/**
 * The model with a copy of its `.cfg` that lacks the early signs.
 *
 * @param folder that of its module
 * @throws CommandError if the model would then look for no harm
 */
export function dropEarlySigns(model: Model, folder: string, scratch: string): Model {
  const { invariants, properties } = readConfiguration(model, folder);
  if (model.expected !== "pass")
    throw badInput(
      `--only-harm: ${model.name} fails on purpose. Name a model that passes, such as First.`,
    );
  if (!checksFigure3([...invariants, ...properties]))
    throw badInput(
      `--only-harm: ${model.config} has no property of Figure 3. Add them: ${FIGURE_3.join(", ")}.`,
    );

  // A name beside `<-` or `=` is a part of an override.
  const names = new RegExp(`(?<!<-\\s*|!)\\b(${EARLY_SIGNS.join("|")})\\b(?!\\s*(<-|=))`, "g");
  const sections = readFileSync(resolve(folder, model.config), "utf8").split(SECTION_START);
  const kept = sections.map((text) =>
    /^(INVARIANT|PROPERT)/.test(text) ? text.replace(names, "") : text,
  );
  const file = join(scratch, basename(model.config));
  writeFileSync(file, kept.join(""));

  const { distinctStates, generatedStates, depth, ...uncounted } = model;
  return { ...uncounted, config: relative(folder, file) };
}

/** A CONSTRAINT may name an early sign too, and must stay. The lookbehind skips comments. */
const SECTION_START = /\b(?=INVARIANT|PROPERT|(?:ACTION_)?CONSTRAINT)(?<!\\\*.*)/;

function checksFigure3(checked: readonly string[]): boolean {
  return FIGURE_3.some((name) => checked.includes(name));
}

/**
 * What to do about an unexpected violation that is no harm yet.
 *
 * @param words those after `lockstep model` that repeat the run
 */
export function adviseOnViolation(
  { violated, expected, checked }: ModelVerdict,
  words: string,
): string[] {
  if (violated === null || expected !== "pass") return [];
  if (violated === "IdealRunElects" || violated === "IdealRunCommits") {
    const lack =
      violated === "IdealRunElects" ? "elects no leader" : "does not commit and apply its command";
    return [
      `  A run without faults ${lack}, so a pass would say nothing. It is stuck after these steps.`,
      "  If it waits for an action that you have added, put that into Reaction in MCFirst.tla.",
    ];
  }
  if (violated === "IdealRunIsOfNext" || violated === "EachStepIsOfNext") {
    return [
      "  Your Next does not allow the last step, so this says nothing about safety.",
      "  Make your edit inside the action, or repeat it in the steps of MCFirst.tla.",
    ];
  }
  if (!EARLY_SIGNS.includes(violated) || !checksFigure3(checked)) return [];
  return [
    `  ${violated} is an early sign of harm. A safe design may break it too.`,
    "  To look for harm by the paper's Figure 3 alone:",
    `    npx lockstep model ${words} --only-harm`,
  ];
}
