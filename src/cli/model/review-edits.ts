/** Decides which edits of the checker a proof can cover. Any other edit needs `--trust`. */
import { describeTraceSpecs } from "../../tla/compiler/describe-trace-specs.ts";
import {
  compareParts,
  listCheckerParts,
  type Part,
  STATEMENTS,
  showPart,
  tabulateParts,
} from "../../tla/edits/checker-parts.ts";
import { digestWords, type Unit } from "../../tla/edits/outline.ts";
import { listEvaluated } from "../../tla/edits/unchecked.ts";
import { Uses } from "../../tla/edits/uses.ts";
import { readModules } from "../../tla/setup/read-modules.ts";
import { specFolders } from "../../tla/setup/spec-folders.ts";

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
  const parts = [...ofChecker, ...proofs.map(({ statement }) => statement)];
  const { changed, removed } = compareParts(home, parts);

  const stated = new Set(proofs.flatMap((each) => each.stated).map(keyOf));
  const proved = new Set(proofs.flatMap((each) => each.steps).map(keyOf));
  const bounding = new Set(proofs.flatMap((each) => each.bounding).map(keyOf));
  const run = new Set(listRun(folders).map(keyOf));
  const findGap = ({ file, unit }: Part): string | null => {
    const key = unit === undefined ? "" : keyOf(unit);
    if (file === STATEMENTS || stated.has(key)) return "It changes what a proof claims or assumes.";
    if (!proved.has(key)) return "No proof of safety has it in a step.";
    if (!run.has(key))
      return "The proof covers this definition, but the checker of traces uses its own version of it.";
    if (!bounding.has(key)) return null;
    return "The proof covers this action only with the arguments that the next-state relation gives it. A trace may give others, so its guards must reject those.";
  };
  const uncovered = changed.filter((part) => findGap(part) !== null);

  const touched = new Set([...changed, ...removed].map(({ file }) => file));
  const isTouched = (proof: string) =>
    touched.has(STATEMENTS) ||
    [...readModules(proof, folders).keys()].some((module) => touched.has(`${module}.tla`));
  return {
    text: `${JSON.stringify(tabulateParts(parts), null, 2)}\n`,
    proofs: [...CERTIFYING_PROOFS, REPLACEMENTS_PROOF].filter(isTouched),
    uncovered: uncovered.map((part) => `${showPart(part)}. ${findGap(part)}`),
    uncoveredUnits: uncovered.flatMap(({ unit }) => unit ?? []),
  };
}

/** What the checker takes as it is written. It calls the actions of CompleteNext one by one. */
function listRun(folders: readonly string[]): Unit[] {
  return describeTraceSpecs(folders).flatMap((check) =>
    listEvaluated({ ...check, behavior: ["TraceInit", "TraceNext"] }),
  );
}

/** Separates the steps that a proof is about from what it states of them. Lemmas are in neither. */
function splitProof(root: string, folders: readonly string[], ofChecker: ReadonlySet<string>) {
  const uses = new Uses(readModules(root, folders));
  const next = uses.find(root, ["ProofNext"]);
  const relations = next.flatMap(({ module, words }) => uses.find(module, words));
  const facts = uses.units.filter(({ kind }) => kind === "theorem" || kind === "assumption");
  const roots = [...facts, ...next, ...uses.find(root, ["ProofInit"])];
  const stated = [...uses.reach(roots, undefined, relations)];
  const steps = [...uses.reach(next)];

  const lists = steps.filter(({ name }) => RELATIONS.includes(name));
  const bounding = lists.flatMap((relation) => listBounding(relation, uses));

  const own = [...stated, ...steps].filter(({ module }) => !ofChecker.has(`${module}.tla`));
  const digest = digestWords(own.map((unit) => unit.digest).sort());
  return {
    stated,
    steps,
    bounding,
    statement: { file: STATEMENTS, name: `what ${root} states`, digest },
  };
}

/**
 * The definitions that may keep a trace within the bounds of a relation's quantifiers. Under
 * `\E i \in 0 .. LastIndex(s)`, a proof does not miss the guard `i <= LastIndex(s)`. The checker does.
 */
function listBounding({ module, words }: Unit, uses: Uses): Unit[] {
  const receipt = uses.find(module, ["CanReceive"]);
  const receives = (unit: Unit) => receipt.some((each) => uses.reach([unit]).has(each));

  return words.flatMap((word, at) => {
    const [action] = uses.find(module, [word]);
    if (action === undefined || words[at + 1] !== "(") return [];
    const parts = [...uses.reach([action])];
    const given = words.slice(at + 2, words.indexOf(")", at)).join("");

    // A definition that is no action is a part of a bound.
    if (!uses.isAction(action)) return parts;
    if (given === "s") return [];
    // Only the definitions on the way to CanReceive demand that the message was sent.
    return given === "s,m" && receives(action) ? parts.filter(receives) : parts;
  });
}
