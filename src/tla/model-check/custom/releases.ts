/**
 * Chooses the text of SafeRaft.tla for a model. Releases have changed its variables, its records and
 * its steps, so no one text fits all models. spec/released has the earlier ones.
 */
import { readFileSync } from "node:fs";
import { dirname, join, resolve } from "node:path";
import { packageFolder } from "../../../support/environment.ts";
import { readHome } from "../../edits/accepted.ts";
import { outlineModule, splitTokens, type Unit } from "../../edits/outline.ts";
import type { Check } from "../../edits/unchecked.ts";
import { Uses } from "../../edits/uses.ts";
import { describeModel } from "../describe-model.ts";
import { listUsed } from "../unused-overrides.ts";
import { readReleaseLine } from "./release-line.ts";
import type { CustomModel, Release } from "./types.ts";

/** The last release of each text with at most two voter sets, the latest first. */
const EARLIER = ["0.6.0", "0.3.0"] as const;

/** 0.7.0 has kept these names, but has changed what they mean or when they apply. */
const REDEFINED = [
  "IsOneVoterApart",
  "BeginsJointPhase",
  "EndsJointPhase",
  "GoesBack",
  "MayFollow",
];

/** With four servers, `Next` would try 16 million changes for each server in each state. */
const MAX_SERVERS_FOR_ALL_SETS = 3;

/** The model on an earlier text. `why` is null if the `.cfg` asks for it. */
export function withRelease(
  { undated, ...custom }: CustomModel,
  release: Release,
  why: string | null,
): CustomModel {
  const libraries = [releasedFolder(release), ...custom.libraries];
  return { ...custom, libraries, earlier: { release, why } };
}

/**
 * Gives the model an earlier text if it asks for one, or cannot have been written for the current one.
 *
 * @throws RefusedError if it asks for a text that it cannot get
 */
export function chooseRelease(custom: CustomModel): CustomModel {
  const { model, folder, libraries, configuration } = custom;
  const check = describeModel(model.module, configuration, [folder, ...libraries]);
  const file = check.modules.get("SafeRaft")?.file;
  if (file === undefined) return custom;

  const asked = readReleaseLine(readFileSync(resolve(folder, model.config), "utf8"));
  // The user's own copy always counts. `--export` writes one.
  if (asked === "current" || dirname(file) !== join(packageFolder(), "spec")) return custom;
  if (asked !== null) return withRelease(custom, asked, null);

  const signs = new Signs(custom, check);
  // An earlier text would hide the edit.
  if (signs.isSpecEdited()) return custom;
  const possible = EARLIER.filter((release) => signs.fits(release));
  for (const release of [...possible].reverse()) {
    const why = signs.whyNoLaterThan(release);
    if (why !== null) return withRelease(custom, release, why);
  }
  if (possible.length === 0) return chooseAmongLater(custom, signs);
  const isSlow = signs.takesAllSets() && signs.countServers() > 1;
  return { ...custom, undated: { possible, isSlow, usesRedefined: signs.usesRedefined() } };
}

/** The text of 0.7.0 has one difference from the current one: `Next` skips ChangeConfiguration. */
function chooseAmongLater(custom: CustomModel, signs: Signs): CustomModel {
  if (!signs.replaces("ChangeConfiguration") || !signs.takesNext()) return custom;
  if (signs.replaces("ChangeVoterSets"))
    return withRelease(custom, "0.7.0", "it replaces both ChangeVoterSets and ChangeConfiguration");
  return { ...custom, undated: { possible: ["0.7.0"], isSlow: false, usesRedefined: true } };
}

function releasedFolder(release: Release): string {
  return join(packageFolder(), "spec", "released", release);
}

function readNames(release: Release): ReadonlySet<string> {
  const text = readFileSync(join(releasedFolder(release), "SafeRaft.tla"), "utf8");
  return new Set(outlineModule("SafeRaft", text).units.map(({ name }) => name));
}

/** What the text of a model shows about the release that it was written for. */
class Signs {
  readonly #custom: CustomModel;
  readonly #check: Check;
  readonly #uses: Uses;
  /** The units of the current SafeRaft, and those of all other modules. */
  readonly #spec: readonly Unit[];
  readonly #others: readonly Unit[];
  /** The tokens of all other modules, with a space between them. */
  readonly #code: string;
  readonly #replaced: readonly string[];
  /** The names of SafeRaft that the other modules or the `.cfg` use. */
  readonly #named: readonly string[];

  constructor(custom: CustomModel, check: Check) {
    const { overrides, constants } = custom.configuration;
    const uses = new Uses(check.modules);
    this.#custom = custom;
    this.#check = check;
    this.#uses = uses;
    this.#spec = uses.units.filter(({ module }) => module === "SafeRaft");
    this.#others = uses.units.filter(({ module }) => module !== "SafeRaft");
    this.#code = [...check.modules]
      .flatMap(([name, { text }]) => (name === "SafeRaft" ? [] : splitTokens(text)))
      .map(({ text }) => text)
      .join(" ");

    const inSpec = (units: Unit[]) =>
      units.flatMap(({ module, name }) => (module === "SafeRaft" ? name : []));
    this.#replaced = inSpec([
      ...overrides.flatMap(({ name, module }) => uses.find(module ?? check.root, [name])),
      ...uses.find(check.root, [...constants.keys()]),
    ]);
    const configured = [
      ...check.behavior,
      ...check.claims,
      ...overrides.map((each) => each.target),
    ];
    const called = this.#others.flatMap(({ module, words }) => uses.find(module, words));
    this.#named = [...this.#replaced, ...inSpec([...called, ...uses.find(check.root, configured)])];
  }

  isSpecEdited(): boolean {
    const digests = readHome(this.#check.modules).accepted.SafeRaft;
    return this.#spec.some(({ name, digest }) => digests?.[name] !== digest);
  }

  /** Whether the model uses nothing that came after this release. */
  fits(release: Release): boolean {
    if (/\bmiddleSets\b/.test(this.#code)) return false;
    if (release === "0.3.0" && /\b(witnesses \|->|shown < -)/.test(this.#code)) return false;
    const names = readNames(release);
    return this.#named.every((name) => names.has(name));
  }

  /** Why the text that followed this release does not fit the model. Null if nothing shows that. */
  whyNoLaterThan(release: Release): string | null {
    const later = readNames(release === "0.3.0" ? "0.6.0" : "0.7.0");
    const known = readNames(release);
    const added = [...later].filter((name) => !known.has(name));
    const clash = this.#others.find(
      ({ module, name }) => added.includes(name) && this.#extendsSpec(module),
    );
    if (clash !== undefined) return `it defines ${clash.name}, which SafeRaft now has too`;

    if (release === "0.3.0")
      return this.#lacksVariables() ? "its INSTANCE lacks shown, lastLed and exits" : null;
    if (this.#writesConfiguration()) return "it writes a configuration without middleSets";
    if (this.replaces("Successor") && !this.#isUsed("Successor"))
      return "it replaces Successor, and not NextVoterSets";
    if (!this.takesAllSets()) return null;
    if (this.replaces("ChangeConfiguration"))
      return "it replaces ChangeConfiguration, and lacks the bound MiddleSets = {{}}";
    return this.countServers() > MAX_SERVERS_FOR_ALL_SETS
      ? `it has ${this.countServers()} servers, and lacks the bound MiddleSets = {{}}`
      : null;
  }

  /** For a model that fits an earlier text, and so does not bound `MiddleSets`. */
  takesAllSets(): boolean {
    return this.#isUsed("MiddleSets");
  }

  takesNext(): boolean {
    return this.#isUsed("Next");
  }

  replaces(name: string): boolean {
    return this.#replaced.includes(name);
  }

  usesRedefined(): boolean {
    return this.#named.some((name) => REDEFINED.includes(name));
  }

  /** 0 unless the `.cfg` or a definition lists the servers, or gives their interval. */
  countServers(): number {
    const { constants, overrides } = this.#custom.configuration;
    const value = constants.get("Server");
    if (typeof value === "object" && "set" in value) return value.set.length;
    const target = overrides.find(({ name }) => name === "Server")?.target ?? "Server";
    const text = this.#uses.find(this.#check.root, [target])[0]?.words.join("") ?? "";
    const [, first, last] = /^(\d+)\.\.(\d+)$/.exec(text) ?? [];
    if (last !== undefined) return Number(last) - Number(first) + 1;
    return /^\{[\w",]+\}$/.test(text) ? text.split(",").length : 0;
  }

  #isUsed(name: string): boolean {
    const used = listUsed(this.#check, this.#uses);
    return this.#spec.some((unit) => unit.name === name && used.has(unit));
  }

  #extendsSpec(module: string): boolean {
    return this.#uses.scope(module).get("IsDialect")?.module === "SafeRaft";
  }

  #lacksVariables(): boolean {
    const hasInstance = this.#others.some(
      ({ kind, words }) => kind === "instance" && words[0] === "SafeRaft",
    );
    const inherits = this.#uses.scope(this.#check.root).has("lastLed");
    return hasInstance && !inherits && !/\blastLed\b/.test(this.#code);
  }

  /** Whether a record, or a set of records, has exactly the three fields of 0.6.0. */
  #writesConfiguration(): boolean {
    const open: string[][] = [];
    for (const [token, field] of this.#code.matchAll(/\[|\]|(?<=[[,] )(\w+) (?:\|->|:)/g)) {
      if (field !== undefined) open.at(-1)?.push(field);
      else if (token === "[") open.push([]);
      else if (open.pop()?.sort().join() === "index,newVoters,voters") return true;
    }
    return false;
  }
}
