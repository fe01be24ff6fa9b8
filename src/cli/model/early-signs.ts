/** `lockstep model --only-harm` and `--allow`, and the advice that leads to them. */
import { keepWhole } from "../../support/keep-whole.ts";
import { closestName } from "../../support/suggest.ts";
import {
  EARLY_SIGNS,
  FIGURE_3,
  isStricter,
  listNeedlessSigns,
  reconfigure,
} from "../../tla/model-check/first/properties.ts";
import { listNewActions } from "../../tla/model-check/first/random/new-actions.ts";
import { readSpecEdits } from "../../tla/model-check/first/spec-edits.ts";
import type { Model } from "../../tla/model-check/manifest.ts";
import { type ModelVerdict, readConfiguration } from "../../tla/model-check/verdict.ts";
import { specFolders } from "../../tla/setup/spec-folders.ts";
import { badInput } from "../command.ts";
import type { ModelArguments } from "./arguments.ts";

/** What a pass with `--only-harm` does not say. */
export const NO_HARM_FOUND =
  "No harm was found within these bounds. That does not make an edit safe: harm often needs more steps than its early sign. Raise the bounds, such as Budgets in spec/MCFirst.tla.\n";

/** A model, and the folder of its module. */
interface Located {
  readonly model: Model;
  readonly folder: string;
}

/** Whether the options take properties out of a model. */
export function dropsProperties({ looksOnlyForHarm, allowed }: ModelArguments): boolean {
  return looksOnlyForHarm || allowed.length > 0;
}

/**
 * The properties that `--only-harm` and `--allow` take out of these models.
 *
 * @throws CommandError if one cannot be allowed, or a model would then look for no harm
 */
export function listAllowed(options: ModelArguments, models: readonly Located[]): string[] {
  if (!dropsProperties(options)) return [];
  const option = options.looksOnlyForHarm ? "--only-harm" : "--allow";
  const known = [...EARLY_SIGNS];
  for (const { model, folder } of models) {
    const { invariants, properties } = readConfiguration(model, folder);
    if (model.expected !== "pass")
      throw badInput(
        `${option}: ${model.name} fails on purpose. Name a model that passes, such as First.`,
      );
    if (!checksFigure3([...invariants, ...properties]))
      throw badInput(
        `${option}: ${model.config} has no property of Figure 3. Add them: ${FIGURE_3.join(", ")}.`,
      );
    known.push(...invariants, ...properties);
  }

  for (const name of options.allowed) {
    if (!isStricter(name))
      throw badInput(`--allow ${name}: a pass would say nothing without that property.`);
    if (known.includes(name)) continue;
    const closest = closestName(name, known);
    const advice =
      closest === null ? "Give each name its own --allow." : `Did you mean ${closest}?`;
    throw badInput(`--allow ${name}: the model has no such property. ${advice}`);
  }
  return [...options.allowed, ...(options.looksOnlyForHarm ? listNeedlessSigns(known) : [])];
}

/** The model with a copy of its `.cfg` that lacks those properties. */
export function dropAllowed(located: Located, options: ModelArguments, scratch: string): Model {
  const dropped = listAllowed(options, [located]);
  return reconfigure(located.model, { dropped }, located.folder, scratch);
}

function checksFigure3(checked: readonly string[]): boolean {
  return FIGURE_3.some((name) => checked.includes(name));
}

function adviseOnStall(model: string): string {
  const edits = readSpecEdits(specFolders());
  const added = listNewActions(edits, model !== "MCFirst").filter(({ isHandler }) => !isHandler);
  return added.length === 0
    ? `  Read the guards of the step that should come next, in the spec and in ${model}.tla.`
    : `  If it waits for ${added.map(({ name }) => name).join(" or ")}, put that into Reaction in ${model}.tla.`;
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
      `  The model's run without faults ${lack}, so a pass would say nothing. It is stuck after these steps.`,
      adviseOnStall("MCFirst"),
    ];
  }
  if (violated === "OpeningSucceeds") {
    return [
      "  The model's run without faults does not elect, commit, read and restart, so a pass would say nothing. It is stuck after these steps.",
      adviseOnStall("MCFirstComplete"),
    ];
  }
  if (violated === "IdealRunIsOfNext" || violated === "EachStepIsOfNext") {
    return [
      "  Your Next does not allow the last step, so this says nothing about safety.",
      "  Make your edit inside the action, or repeat it in the steps of MCFirst.tla.",
    ];
  }
  if (!listNeedlessSigns(checked).includes(violated) || !checksFigure3(checked)) return [];
  return [
    `  ${violated} is an early sign of harm. A safe design may break it too.`,
    "  To look for harm by the paper's Figure 3 alone:",
    keepWhole(`    npx lockstep model ${words} --only-harm`),
  ];
}
