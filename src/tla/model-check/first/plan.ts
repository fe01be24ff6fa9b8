/** Chooses the models that `lockstep model First` runs, by what was edited. */
import {
  BYPASSED_LISTS,
  differsByNewActions,
  differsByNewVariables,
} from "../../edits/additions.ts";
import type { Unit } from "../../edits/outline.ts";
import { readModules } from "../../setup/read-modules.ts";
import type { Model } from "../manifest.ts";
import { listEditedModels } from "./model-edits.ts";
import { keyOf, listTaken, type SpecEdits } from "./spec-edits.ts";

export interface Planned {
  readonly model: Model;
  /** More lines for its `.cfg`. */
  readonly added: readonly string[];
}

export interface Plan {
  readonly runs: readonly Planned[];
  /** The edits that none of the runs takes as they are written. */
  readonly unchecked: readonly Unit[];
  /** The models that those edits need, but that cannot run beside the others. */
  readonly leftOut: readonly string[];
}

/** A model and its companions. */
interface Family {
  readonly head: string;
  /** Lines for its `.cfg` that only some edits need. They cost time, or forbid safe designs. */
  readonly onDemand: readonly string[];
  /** What it mentions, but never takes without the line beside it. */
  readonly dormant?: Readonly<Record<string, string>>;
}

const OF_RAFT: Family = {
  head: "First",
  onDemand: [
    "INVARIANT TypeOK",
    "INVARIANT TypeInvariant",
    "INVARIANT AppliedIsCommitted",
    "INVARIANT NextIndexAboveMatchIndex",
    "PROPERTY MatchIndexGrows",
    "PROPERTY TermsBeginWithElections",
  ],
};

const STEPS_OF_READS = "CONSTANT MoreOfReads <- StepOfReads";

const OF_EXTENSIONS: Family = {
  head: "FirstComplete",
  onDemand: [
    "CONSTANT MoreOfSnapshots <- StepOfSnapshots",
    STEPS_OF_READS,
    "CONSTANT MoreOfMembership <- StepOfMembership",
    "CONSTANT MoreOfLeadership <- StepOfLeadership",
    "INVARIANT SnapshotsTypeOK",
    "INVARIANT ReadsTypeOK",
    "INVARIANT NewMessagesTypeOK",
    "PROPERTY SnapshotGrows CONSTANT ExchangesNothing <- SendsNoMessage",
  ],
  // With changing members, RaftComplete takes a copy of this action.
  dormant: { "RaftReads.AnswerRead": STEPS_OF_READS },
};

/** A test tries each of their lines on the unedited spec. */
export const FAMILIES: readonly Family[] = [OF_RAFT, OF_EXTENSIONS];

interface LongerModel {
  readonly name: string;
  /** Whether an edit of an extension needs it. */
  readonly isNeededBy: (unit: Unit) => boolean;
  /** Its VIEW would hide a new variable. */
  readonly hasView?: true;
}

const isOfMembers = ({ module }: Unit) => module === "RaftMembership";

/** They have longer behaviors, servers that go by what they have applied, or servers that apply late. */
const LONGER_MODELS: readonly LongerModel[] = [
  { name: "Complete", isNeededBy: () => true },
  { name: "CompleteApplied", isNeededBy: isOfMembers },
  { name: "MembershipAppliedLate", isNeededBy: isOfMembers, hasView: true },
  { name: "Reads", isNeededBy: (unit) => keyOf(unit) === "RaftReads.AnswerRead", hasView: true },
];

const OBEY_NEXT = "CONSTANT CalmStepIsAllowed <- NextAllowsStep";

/** Without an edit of the spec, the plan has the models of Raft.tla. An edited model always runs. */
export function planFirst(edits: SpecEdits, manifest: readonly Model[]): Plan {
  const { edited, folders } = edits;
  const inRaft = new Set(readModules("MCFirst", folders).keys());
  const inComplete = new Set(readModules("MCFirstComplete", folders).keys());
  const ofExtensions = edited.filter(({ module }) => inComplete.has(module) && !inRaft.has(module));
  const heads = listEditedModels(manifest, folders).map(
    ({ name, actionsCountedBy }) => actionsCountedBy ?? name,
  );
  const planner = new Planner(edits, manifest);

  const isOfRaft = edited.length === 0 || edited.some(({ module }) => inRaft.has(module));
  if (isOfRaft || heads.includes(OF_RAFT.head)) planner.addFamily(OF_RAFT);
  if (ofExtensions.length > 0 || heads.includes(OF_EXTENSIONS.head))
    planner.addFamily(OF_EXTENSIONS);
  if (ofExtensions.some(dependsOnFixedMembers)) planner.repeatWithFixedMembers();

  // The longer models have their own lists, so they could take a step that a guard in ours forbids.
  const hasGuard = planner.hasGuardInList(OF_EXTENSIONS);
  const hasVariable = edited.some(({ kind }) => kind === "variable");
  for (const { name, isNeededBy, hasView } of LONGER_MODELS) {
    const units = ofExtensions.filter(isNeededBy);
    if (units.length === 0) continue;
    if (hasGuard || (hasView && hasVariable)) planner.leaveOut(name, units);
    else planner.add(name);
  }
  return planner.plan;
}

/** Whether a definition has a branch for fixed members. Members may change in all planned models. */
function dependsOnFixedMembers({ words }: Unit): boolean {
  return words.includes("MembersChange");
}

class Planner {
  readonly #edits: SpecEdits;
  readonly #manifest: readonly Model[];
  readonly #runs: Planned[] = [];
  /** By the name of a model that is left out, the edits that it would have checked. */
  readonly #leftOut = new Map<string, readonly Unit[]>();
  #unchecked: readonly Unit[];

  constructor(edits: SpecEdits, manifest: readonly Model[]) {
    this.#edits = edits;
    this.#manifest = manifest;
    // A new variable in the subscript of a Spec allows no other steps.
    this.#unchecked = edits.edited.filter(
      (unit) => !(unit.name.endsWith("Spec") && differsByNewVariables(unit, edits)),
    );
  }

  get plan(): Plan {
    const unchecked = new Set([this.#unchecked, ...this.#leftOut.values()].flat());
    return { runs: this.#runs, unchecked: [...unchecked], leftOut: [...this.#leftOut.keys()] };
  }

  addFamily(family: Family): void {
    const head = this.#find(family.head);
    const added = this.hasGuardInList(family) ? [OBEY_NEXT] : [];
    const keepUnchecked = (lines: readonly string[]) => {
      const taken = listTaken(head, lines, this.#edits.folders);
      for (const [key, line] of Object.entries(family.dormant ?? {}))
        if (!lines.includes(line)) taken.delete(key);
      return this.#unchecked.filter((unit) => !taken.has(keyOf(unit)));
    };

    this.#unchecked = keepUnchecked(added);
    for (const line of family.onDemand) {
      if (this.#unchecked.length === 0) break;
      const left = keepUnchecked([...added, line]);
      if (left.length < this.#unchecked.length) added.push(line);
      this.#unchecked = left;
    }
    for (const name of [family.head, ...(head.companions ?? [])])
      this.#runs.push({ model: { ...this.#find(name), sharesEdits: true }, added });
  }

  /** Adds FirstComplete once more. Its first search has counted the actions. */
  repeatWithFixedMembers(): void {
    const { head } = OF_EXTENSIONS;
    for (const { model, added } of this.#runs.filter(({ model }) => model.name === head))
      this.#runs.push({
        model: { ...model, name: `${head} with fixed members`, actionsCountedBy: head },
        added: [...added, "CONSTANT MembersChange = FALSE"],
      });
  }

  /** Each of these edits that the model would have taken stays unchecked, whatever else runs. */
  leaveOut(name: string, units: readonly Unit[]): void {
    const taken = listTaken(this.#find(name), [], this.#edits.folders);
    const missed = units.filter((unit) => taken.has(keyOf(unit)));
    if (missed.length > 0) this.#leftOut.set(name, missed);
  }

  /** Adds a model that was not made for edits. Its counts may differ, and its actions too. */
  add(name: string): void {
    const model = this.#find(name);
    const asCompanion = { isForEdits: true, actionsCountedBy: OF_EXTENSIONS.head } as const;
    this.#runs.push({ model: { ...model, ...asCompanion, sharesEdits: true }, added: [] });

    const taken = listTaken(model, [], this.#edits.folders);
    this.#unchecked = this.#unchecked.filter((unit) => !taken.has(keyOf(unit)));
  }

  hasGuardInList({ head }: Family): boolean {
    const { uses, edited } = this.#edits;
    return uses
      .find("RaftComplete", BYPASSED_LISTS[this.#find(head).module] ?? [])
      .some((list) => edited.includes(list) && !differsByNewActions(list, this.#edits));
  }

  #find(name: string): Model {
    const model = this.#manifest.find((each) => each.name === name);
    if (model === undefined) throw new Error(`The manifest has no model ${name}.`);
    return model;
  }
}
