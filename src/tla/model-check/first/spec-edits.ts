/** All edits of the spec's modules, whichever check uses them. */
import { readFileSync } from "node:fs";
import { parseConfiguration } from "../../compiler/configuration.ts";
import { isAccepted, readHome } from "../../edits/accepted.ts";
import type { EditedSpec } from "../../edits/additions.ts";
import type { Unit } from "../../edits/outline.ts";
import { listEvaluated } from "../../edits/unchecked.ts";
import { Uses } from "../../edits/uses.ts";
import { readModules } from "../../setup/read-modules.ts";
import { specFile } from "../../setup/spec-folders.ts";
import { describeModel } from "../describe-model.ts";
import type { Model } from "../manifest.ts";

export interface SpecEdits extends EditedSpec {
  /** The folders that the modules were read from. */
  readonly folders: readonly string[];
  /** The definitions and variables that are new, or differ from accepted.json. */
  readonly edited: readonly Unit[];
  /** Those of accepted.json that are gone. */
  readonly removed: readonly Pick<Unit, "module" | "name">[];
}

/** @throws RefusedError if accepted.json or copies.json is damaged */
export function readSpecEdits(folders: readonly string[]): SpecEdits {
  const { accepted } = readHome(readModules("Raft", folders));
  const modules = new Map(Object.keys(accepted).flatMap((name) => [...readModules(name, folders)]));
  const uses = new Uses(modules);
  const edited = uses.units.filter((unit) => !isAccepted(unit, accepted));
  const present = new Set(uses.units.map(keyOf));
  const removed = Object.entries(accepted)
    .flatMap(([module, row]) => Object.keys(row).map((name) => ({ module, name })))
    .filter((unit) => !present.has(keyOf(unit)));
  return { folders, modules, uses, accepted, edited, removed };
}

/** Units are compared by this, because each check may read its own. */
export function keyOf({ module, name }: Pick<Unit, "module" | "name">): string {
  return `${module}.${name}`;
}

/** The keys of the units that a model takes as they are written, with more lines in its `.cfg`. */
export function listTaken(
  model: Model,
  added: readonly string[],
  folders: readonly string[],
): Set<string> {
  const text = [readFileSync(specFile(model.config, folders), "utf8"), ...added].join("\n");
  const check = describeModel(model.module, parseConfiguration(text), folders);
  return new Set(listEvaluated(check).map(keyOf));
}
