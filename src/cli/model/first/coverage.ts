/** What a proof of the edited spec leaves open, even if it holds. */
import { differsByNewActions, differsByNewVariables } from "../../../tla/edits/additions.ts";
import { hasItem, isNarrowedAction } from "../../../tla/edits/narrowing.ts";
import { readTokens, type Unit } from "../../../tla/edits/outline.ts";
import { showUnit } from "../../../tla/edits/unchecked.ts";
import { keyOf, type SpecEdits } from "../../../tla/model-check/first/spec-edits.ts";
import { readModules } from "../../../tla/setup/read-modules.ts";
import { splitProof } from "../review-edits.ts";

/** An edit after which the theorems may say less. Only the user can tell. */
export interface ChangedClaim {
  /** For `--allow Edited:NAME`. */
  readonly name: string;
  /** With its module and line. */
  readonly definition: string;
  readonly kind: "property" | "start" | "assumption" | "history" | "theorem";
}

export interface Coverage {
  readonly changedClaims: readonly ChangedClaim[];
  /** The edited steps that no proof of safety has, each with its module and line. */
  readonly unprovedSteps: readonly string[];
  /** The new variables that no property reads. */
  readonly unreadVariables: readonly string[];
}

const PROOFS = ["RaftProof", "RaftCompleteProof"];

/** The proofs have these as lemmas. No property of safety says less if one of them does. */
const TYPE_INVARIANT = /TypeOK|TypeInvariant/;

/** The properties believe what these definitions of the accepted spec record. */
export const RECORDERS = [
  "Lead",
  "Commit",
  "CommittedAfter",
  "ReadRequest",
  "Answer",
  "AnsweredAfter",
];

/** The actions that record through one of those. Each has the item by which it does so. */
export const RECORDING_ITEMS: Readonly<Record<string, string>> = {
  BecomeLeader: "Lead(s)",
  BecomeLeaderByVoters: "Lead(s)",
  AdvanceCommitIndex: "Commit(s, index)",
  AdvanceCommitIndexByVoters: "Commit(s, index)",
  AnswerRead: "Answer(s, read)",
  AnswerReadByVoters: "Answer(s, read)",
};
const WRITES_HISTORY = /\b(elections|committed|answered) '|\bcommittedBefore (\|->|=)/;

/** @param restated the parts of the proof modules that state or assume something else than before */
export function findCoverage(edits: SpecEdits, restated: readonly string[]): Coverage {
  const { uses, edited, removed, folders, accepted } = edits;
  const proofs = PROOFS.map((root) => splitProof(root, folders, new Set()));
  const stated = new Set(proofs.flatMap((proof) => proof.stated).map(keyOf));
  const proved = new Set(proofs.flatMap((proof) => proof.steps).map(keyOf));
  const relations = [...uses.scope("RaftComplete").values()].filter(isRelation);
  const steps = uses.reach(relations);
  const isClaim = (unit: Unit) =>
    !isRelation(unit) &&
    !TYPE_INVARIANT.test(unit.name) &&
    (stated.has(keyOf(unit)) || !steps.has(unit));

  const changed = edited.filter(
    (unit) => unit.kind !== "variable" && !differsByNewVariables(unit, edits),
  );
  const classify = (unit: Unit): ChangedClaim["kind"] | null => {
    if (unit.kind === "assumption") return "assumption";
    // Something new changes a claim only through an edit of what uses it.
    if (accepted[unit.module]?.[unit.name] !== undefined && isClaim(unit))
      return unit.name.endsWith("Init") ? "start" : "property";
    return steps.has(unit) && changesHistory(unit, edits) ? "history" : null;
  };
  const lacksTheorem = !readModules("RaftProof", folders).has("RaftTheorem");
  const changedClaims = [
    ...changed.flatMap((unit): ChangedClaim | [] => {
      const kind = classify(unit);
      return kind === null ? [] : { name: dropKeyword(unit), definition: showUnit(unit), kind };
    }),
    ...[
      ...removed.filter(({ name }) => name.startsWith("THEOREM ")).map(({ module }) => module),
      ...restated,
      ...(lacksTheorem ? ["RaftProof"] : []),
    ].map((name): ChangedClaim => ({ name, definition: `${name}.tla`, kind: "theorem" })),
  ];

  const isProved = (unit: Unit) =>
    proved.has(keyOf(unit)) || gainsProvedActions(unit, proved, edits);
  const properties = uses.units.filter(
    (unit) => isClaim(unit) && !/(Init|Spec|[vV]ars)$/.test(unit.name),
  );
  return {
    changedClaims,
    unprovedSteps: changed.filter((unit) => steps.has(unit) && !isProved(unit)).map(showUnit),
    unreadVariables: edited
      .filter(({ kind }) => kind === "variable")
      .map(({ name }) => name)
      .filter((name) => !properties.some(({ words }) => words.includes(name))),
  };
}

function isRelation({ name }: Unit): boolean {
  return name.endsWith("Next");
}

/** The name of `ASSUME Name == …` has that keyword in front. */
function dropKeyword({ name }: Unit): string {
  return name.slice(name.indexOf(" ") + 1);
}

/** An action may get other guards, while each of its steps still makes the same record. */
function changesHistory(unit: Unit, { modules, accepted }: SpecEdits): boolean {
  const tokens = readTokens(modules.get(unit.module)?.text ?? "", unit);
  if (RECORDERS.includes(unit.name))
    return !isNarrowedAction(tokens, accepted[unit.module]?.[unit.name] ?? "");
  const item = RECORDING_ITEMS[unit.name];
  if (item !== undefined && !hasItem(tokens, item)) return true;
  return WRITES_HISTORY.test(tokens.map(({ text }) => text).join(" "));
}

/** Whether a list such as `ReadStep` has only gained actions, and the proofs have each as DoXxx. */
function gainsProvedActions(list: Unit, proved: ReadonlySet<string>, edits: SpecEdits): boolean {
  const { uses, edited } = edits;
  const callers = uses.find("RaftComplete", ["Next", "CompleteNext", "ReceiveAny"]);
  const isCalled = (name: string) => callers.some(({ words }) => words.includes(name));
  return (
    differsByNewActions(list, edits) &&
    uses
      .find(list.module, list.words)
      .filter((unit) => edited.includes(unit) && uses.isAction(unit))
      .every(
        (unit) => proved.has(keyOf(unit)) && (isCalled(unit.name) || isCalled(`Do${unit.name}`)),
      )
  );
}
