/** Decides which edits of the checker a proof can cover. Any other edit needs `--trust`. */
import { describeTraceSpecs } from "../../tla/compiler/describe-trace-specs.ts";
import { type Accepted, locateTable, readDigests } from "../../tla/edits/accepted.ts";
import { differsByNewVariables } from "../../tla/edits/additions.ts";
import { digestAxioms } from "../../tla/edits/axioms.ts";
import {
  CERTIFYING_FILE,
  compareParts,
  listCheckerParts,
  type Part,
  readCheckerModules,
  STATEMENTS,
  showPart,
  tabulateParts,
} from "../../tla/edits/checker-parts.ts";
import {
  demandsReceipt,
  hasGuard,
  isNarrowedAction,
  isNarrowedType,
  readsMessages,
} from "../../tla/edits/narrowing.ts";
import { digestWords, readTokens, type Unit } from "../../tla/edits/outline.ts";
import { listEvaluated, showUnit } from "../../tla/edits/unchecked.ts";
import { type Modules, Uses } from "../../tla/edits/uses.ts";
import { readModules } from "../../tla/setup/read-modules.ts";
import { specFolders } from "../../tla/setup/spec-folders.ts";
import { PROOFS } from "./safety-proofs.ts";

/** A pass of a step trace rests on the first, and a certificate on the second. */
const CERTIFYING_PROOFS = ["RaftCompleteProof", "SafeRaftProof"];

/** It shows that the replacements of SafeSteps.cfg change no step. */
const REPLACEMENTS_PROOF = "ReplacementsProof";

/** The proofs call the actions through these. The checker calls them directly. */
const RELATIONS = ["CompleteNext", "ReceiveAny", "ClientsNext", "Next"];

export interface Review {
  /** The next text of certifying.json. */
  readonly text: string;
  /** The proofs that must hold before it is written. */
  readonly proofs: readonly string[];
  /** A line for each edit that those do not cover, with the reason. */
  readonly uncovered: readonly string[];
  /** The units among those edits. */
  readonly uncoveredUnits: readonly Unit[];
  /** The modules of the proofs whose theorems or axioms have changed. */
  readonly restated: readonly string[];
  /** How to make such an edit so that it needs no trust. */
  readonly advice: readonly string[];
}

const keyOf = ({ module, name }: Unit) => `${module}.${name}`;

/**
 * An edit is covered only if the proof and the checker both take it as a part of a step, with the
 * same arguments, and the theorems say what they said before. A removal needs only the proofs:
 * whatever used the removed part is edited too.
 */
export function reviewEdits(home: string): Review {
  const folders = specFolders(home);
  const ofChecker = listCheckerParts(home);
  const files = new Set(ofChecker.map(({ file }) => file));
  const proofs = CERTIFYING_PROOFS.map((name) => splitProof(name, folders, files));
  const ofCertificates = [digestAxioms(folders), ...proofs.map(({ statement }) => statement)];
  const ofOthers = PROOFS.filter((name) => !CERTIFYING_PROOFS.includes(name)).map((name) =>
    digestTheorems(name, folders),
  );
  const statements = [...ofCertificates, ...ofOthers];
  const parts = [...ofChecker, ...statements];
  const { changed, removed } = compareParts(home, parts);

  const stated = new Set(proofs.flatMap((each) => each.stated).map(keyOf));
  const proved = new Set(proofs.flatMap((each) => each.steps).map(keyOf));
  const bounding = new Set(proofs.flatMap((each) => each.bounding).map(keyOf));
  const run = new Set(listRun(folders).map(keyOf));
  const receiving = new Set(proofs.flatMap((each) => each.receiving).map(keyOf));
  const narrowing = new Narrowing(home);
  const findGap = ({ file, unit }: Part): string | null => {
    const key = unit === undefined ? "" : keyOf(unit);
    if (file === STATEMENTS || stated.has(key)) return "It changes what a proof claims or assumes.";
    // The checker only tests a type invariant, and the proof has it as a lemma.
    if (unit !== undefined && !proved.has(key) && narrowing.addsTypes(unit)) return null;
    if (!proved.has(key)) return "No proof of safety has it in a step.";
    if (!run.has(key))
      return "The proof covers this definition, but the checker of traces uses its own version of it.";
    if (unit !== undefined && narrowing.readsMessages(unit))
      return "It asks which messages were sent. The proof has all of them, but the checker forgets old ones.";
    if (!bounding.has(key) && !receiving.has(key)) return null;
    if (unit !== undefined && narrowing.addsGuards(unit)) return null;
    if (unit !== undefined && !bounding.has(key) && narrowing.demandsReceipt(unit)) return null;
    return "The proof covers this action only with the arguments that the next-state relation gives it. A trace may give others, so its guards must reject those.";
  };
  const uncovered = changed
    // A variable does nothing by itself. Each definition that gives it a value is an edit too.
    .filter(({ unit }) => unit === undefined || !narrowing.namesVariables(unit))
    .filter((part) => findGap(part) !== null);
  // A new item in the list of such an action passes `findGap`.
  const mayNarrow = (key: string) => proved.has(key) && run.has(key) && !stated.has(key);
  const advice = uncovered.flatMap(({ unit }) => {
    const actions = unit === undefined ? [] : narrowing.listGuardedBy(unit);
    if (actions.length === 0 || !actions.map(keyOf).every(mayNarrow)) return [];
    const places = actions.map(showUnit).join(" and ");
    return `If you have only made ${unit?.name} stricter, undo that. Add your guard to ${places} as a new item of the /\\ list. That needs no trust.`;
  });

  const touched = new Set([...changed, ...removed].map(({ file }) => file));
  const isTouched = (proof: string) =>
    ofCertificates.some((part) => changed.includes(part)) ||
    readModules(proof, folders)
      .keys()
      .some((module) => touched.has(`${module}.tla`));
  return {
    text: `${JSON.stringify(tabulateParts(parts), null, 2)}\n`,
    proofs: [
      ...[...CERTIFYING_PROOFS, REPLACEMENTS_PROOF].filter(isTouched),
      ...ofOthers.filter((part) => changed.includes(part)).map(({ root }) => root),
    ],
    uncovered: uncovered.map((part) => `${showPart(part)}. ${findGap(part)}`),
    uncoveredUnits: uncovered.flatMap(({ unit }) => unit ?? []),
    restated: statements.filter((part) => changed.includes(part)).map(({ root }) => root),
    advice,
  };
}

/** What the modules of `proofs` add to a proof's claims. The other modules have their own digests. */
function digestTheorems(root: string, folders: readonly string[]) {
  const modules = readModules(root, folders);
  const uses = new Uses(modules);
  const facts = uses.units.filter(({ kind }) => kind === "theorem" || kind === "assumption");
  const own = [...uses.reach([...facts, ...uses.find(root, ["ProofInit", "ProofNext"])])].filter(
    ({ module }) => /(Proof|Lemmas)$/.test(module),
  );
  const digest = digestWords(own.map((unit) => unit.digest).sort());
  return { file: STATEMENTS, name: `what ${root} states`, digest, root };
}

/** Compares the edited definitions of the checker with certifying.json. */
class Narrowing {
  readonly #modules: Modules;
  readonly #uses: Uses;
  readonly #before: Accepted;

  constructor(home: string) {
    this.#modules = readCheckerModules(specFolders(home));
    this.#uses = new Uses(this.#modules);
    this.#before = readDigests(locateTable(home, CERTIFYING_FILE));
  }

  /** Whether it is a new variable, or has only gained new variables in its tuples. */
  namesVariables(unit: Unit): boolean {
    const accepted = Object.fromEntries(
      Object.entries(this.#before).map(([file, row]) => [file.replace(/\.tla$/, ""), row]),
    );
    const spec = { modules: this.#modules, uses: this.#uses, accepted };
    const isOfRaft = unit.module.startsWith("Raft");
    return isOfRaft && (unit.kind === "variable" || differsByNewVariables(unit, spec));
  }

  addsTypes(unit: Unit): boolean {
    const isOfRaft = unit.module.startsWith("Raft") && unit.name.includes("TypeOK");
    return isOfRaft && isNarrowedType(this.#tokensOf(unit), this.#digestOf(unit));
  }

  /**
   * Only an action counts: any other definition may stand under a negation, where a further conjunct
   * allows more. But a new one bounds nothing that was bounded, and each of its users is an edit too.
   */
  addsGuards(unit: Unit): boolean {
    const [own] = this.#uses.find(unit.module, [unit.name]);
    if (own === undefined) return false;
    if (!this.#uses.isAction(own))
      return Object.values(this.#before).every((names) => !(unit.name in names));
    return isNarrowedAction(this.#tokensOf(unit), this.#digestOf(unit));
  }

  /** The actions of Raft's modules that have this rule as an item. Empty for anything but a rule. */
  listGuardedBy({ module, name }: Unit): Unit[] {
    const [rule] = this.#uses.find(module, [name]);
    if (rule === undefined || this.#uses.isAction(rule) || this.#digestOf(rule) === "") return [];
    return this.#uses.units.filter(
      (unit) =>
        unit.module.startsWith("Raft") &&
        this.#uses.find(unit.module, unit.words).includes(rule) &&
        this.#uses.isAction(unit) &&
        hasGuard(this.#tokensOf(unit), name),
    );
  }

  readsMessages(unit: Unit): boolean {
    return unit.module.startsWith("Raft") && readsMessages(this.#tokensOf(unit));
  }

  demandsReceipt(unit: Unit): boolean {
    return demandsReceipt(this.#tokensOf(unit));
  }

  #tokensOf(unit: Unit) {
    return readTokens(this.#modules.get(unit.module)?.text ?? "", unit);
  }

  #digestOf({ module, name }: Unit): string {
    return this.#before[`${module}.tla`]?.[name] ?? "";
  }
}

/** What the checker takes as it is written. It calls the actions of CompleteNext one by one. */
function listRun(folders: readonly string[]): Unit[] {
  return describeTraceSpecs(folders).flatMap((check) =>
    listEvaluated({ ...check, behavior: ["TraceInit", "TraceNext"] }),
  );
}

/** Separates the steps that a proof is about from what it states of them. Lemmas are in neither. */
export function splitProof(
  root: string,
  folders: readonly string[],
  ofChecker: ReadonlySet<string>,
) {
  const uses = new Uses(readModules(root, folders));
  const next = uses.find(root, ["ProofNext"]);
  const relations = next.flatMap(({ module, words }) => uses.find(module, words));
  const facts = uses.units.filter(({ kind }) => kind === "theorem" || kind === "assumption");
  const roots = [...facts, ...next, ...uses.find(root, ["ProofInit"])];
  const stated = [...uses.reach(roots, undefined, relations)];
  const steps = [...uses.reach(next)];

  const lists = steps.filter(({ name }) => RELATIONS.includes(name));
  const bounds = lists.flatMap((relation) => listBounds(relation, uses));

  const own = [...stated, ...steps].filter(({ module }) => !ofChecker.has(`${module}.tla`));
  const digest = digestWords(own.map((unit) => unit.wholeDigest).sort());
  return {
    stated,
    steps,
    bounding: bounds.flatMap(({ bounding = [] }) => bounding),
    receiving: bounds.flatMap(({ receiving = [] }) => receiving),
    statement: { file: STATEMENTS, name: `what ${root} states`, digest, root },
  };
}

interface Bounds {
  readonly bounding?: Unit[];
  /** Their only bound is that the message was sent. */
  readonly receiving?: Unit[];
}

/**
 * The definitions that may keep a trace within the bounds of a relation's quantifiers. Under
 * `\E i \in 0 .. LastIndex(s)`, a proof does not miss the guard `i <= LastIndex(s)`. The checker does.
 */
function listBounds({ module, words }: Unit, uses: Uses): Bounds[] {
  const receipt = uses.find(module, ["CanReceive"]);
  const receives = (unit: Unit) => receipt.some((each) => uses.reach([unit]).has(each));

  return words.flatMap((word, at): Bounds | [] => {
    const [action] = uses.find(module, [word]);
    if (action === undefined || words[at + 1] !== "(") return [];
    const parts = [...uses.reach([action])];
    const given = words.slice(at + 2, words.indexOf(")", at)).join("");

    // A definition that is no action is a part of a bound.
    if (!uses.isAction(action)) return { bounding: parts };
    if (given === "s") return [];
    // Only the definitions on the way to CanReceive demand that the message was sent.
    const isHandler = given === "s,m" && receives(action);
    return isHandler ? { receiving: parts.filter(receives) } : { bounding: parts };
  });
}
