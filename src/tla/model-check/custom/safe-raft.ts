/** What the text of a model on SafeRaft shows before its search. */
import { readFileSync } from "node:fs";
import { dirname, join, resolve } from "node:path";
import { packageFolder } from "../../../support/environment.ts";
import { Uses } from "../../edits/uses.ts";
import { RefusedError } from "../../engine/errors.ts";
import { readModules } from "../../setup/read-modules.ts";
import { describeModel } from "../describe-model.ts";
import { listUsed } from "../unused-overrides.ts";
import type { CustomModel } from "./types.ts";

/** A stored `.cfg` may have this comment. It chose a SafeRaft with other steps than today's. */
const ASKS_FOR_EARLIER_TEXT =
  /[\\(]\*+\s*SafeRaft\s*[:=]\s*(?:release|version)?\s*"?v?(0\.[0-7])\b/i;

/** @throws RefusedError if the model would silently get another spec than the one that it asks for */
export function requireCurrentSafeRaft({ model, folder, libraries }: CustomModel): void {
  const [, asked] =
    ASKS_FOR_EARLIER_TEXT.exec(readFileSync(resolve(folder, model.config), "utf8")) ?? [];
  if (asked === undefined) return;
  // The user's own copy counts. `--export` writes one.
  const file = readModules(model.module, [folder, ...libraries]).get("SafeRaft")?.file;
  if (file === undefined || dirname(file) !== join(packageFolder(), "spec", "checker")) return;
  throw new RefusedError(
    `A comment asks for SafeRaft ${asked}, but Lockstep has only the current text, with more steps. Remove the comment to check that. Or put the SafeRaft.tla of that release beside your module.`,
  );
}

/** The advice for a model whose `Next` tries all values of `MiddleSets`; null for any other. */
export function adviseOnMiddleSets(custom: CustomModel): string | null {
  const { model, folder, libraries, configuration } = custom;
  const { constants, overrides } = configuration;
  if (constants.has("MiddleSets") || overrides.some(({ name }) => name === "MiddleSets"))
    return null;
  const check = describeModel(model.module, configuration, [folder, ...libraries]);
  if (!check.modules.has("SafeRaft")) return null;

  const used = [...listUsed(check, new Uses(check.modules))];
  if (!used.some(({ module, name }) => module === "SafeRaft" && name === "MiddleSets")) return null;
  return `Next tries any number of voter sets, which is slow. For at most two, add this line to ${model.config}: CONSTANT MiddleSets = {{}}`;
}
