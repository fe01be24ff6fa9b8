import type { Index, ServerId } from "../../core/index.ts";
import { otherHistoryText } from "./advice.ts";
import {
  type ClusterMembers,
  type Member,
  type MemberChange,
  MembersError,
  type MembersStep,
} from "./types.ts";

/**
 * What a change needs next. `carryOut` takes a new `text` for progress, unless it differs only in
 * numbers that follow a space.
 */
export type NextStep =
  | { readonly type: "done" }
  /** The change makes progress while `reached` changes. A long snapshot moves it in one jump. */
  | {
      readonly type: "wait";
      readonly text: string;
      readonly reached: Index;
      /** The awaited server is connected. `carryOut` then waits longer for progress. */
      readonly isAlive: boolean;
    }
  | { readonly type: "step"; readonly text: string; readonly step: MembersStep };

/**
 * Plans the next step of a change from the current members. It is called again after each step, so
 * an interrupted change continues where it stopped, whoever began it.
 *
 * @param caughtUpTo a new server has caught up when it has all entries up to this index
 * @param hasBegun whether a step was taken already: then a missing server was removed by this
 * change
 * @throws MembersError if the change is impossible
 */
export function nextStep(
  current: ClusterMembers,
  change: MemberChange,
  caughtUpTo: Index,
  { hasBegun }: { hasBegun: boolean },
): NextStep {
  if (current.isChanging) {
    const text = "the change is being committed";
    return { type: "wait", text, reached: current.index, isAlive: false };
  }
  switch (change.type) {
    case "add":
      return nextStepToAdd(current, change, null, caughtUpTo, { hasBegun: false });
    case "replace":
      return nextStepToAdd(current, change, change.old, caughtUpTo, { hasBegun });
    case "remove":
      return nextStepToRemove(current, change.id, { hasBegun });
    case "demote":
      return nextStepToDemote(current, change.id);
    case "move":
      return nextStepToMove(current, change.id, change.address);
  }
}

/**
 * The next step of an addition or a replacement: the server joins as a learner, catches up, and
 * then gets its vote. In that last step `old` loses its own.
 *
 * @param old the server that is replaced; null for an addition
 */
function nextStepToAdd(
  current: ClusterMembers,
  { id, address, ...rest }: Extract<MemberChange, { readonly type: "add" | "replace" }>,
  old: ServerId | null,
  caughtUpTo: Index,
  { hasBegun }: { hasBegun: boolean },
): NextStep {
  const member = memberOf(current, id);
  const leaving = old === null ? undefined : memberOf(current, old);
  if (old === id)
    throw new MembersError(`${id} cannot replace itself: give the new server a new name`);
  if (current.left.includes(id) && member?.role !== "voter") {
    throw new MembersError(
      `${id} was a voter of this cluster before, and an empty server under that name could vote twice: give the new server a new name`,
    );
  }
  // A missing `old` is fine if this call has begun the change, or the new server votes already.
  if (old !== null && leaving === undefined && !hasBegun && member?.role !== "voter") {
    throw notAMemberError(current, old);
  }
  if (member === undefined) {
    const step = stepAfter(current, {
      learners: [...idsOf(current, "learner"), id],
      addresses: { [id]: address },
    });
    return { type: "step", text: `${id} joins as a learner`, step };
  }
  if (member.address !== address) {
    throw new MembersError(
      `${id} is a member already, at ${member.address}: to change its address, move it`,
    );
  }
  const staysLearner = "learner" in rest && rest.learner === true;
  if (staysLearner && member.role === "voter") {
    throw new MembersError(`${id} is a voter already: to make it a learner, demote it`);
  }
  // The new server has its final role. Only the removal of `old` may remain.
  if (member.role === "voter" || staysLearner) {
    if (leaving === undefined) return { type: "done" };
    return nextStepToRemove(current, leaving.id, { hasBegun: true });
  }
  // `caughtUpTo` is the leader's last index at the previous poll. Under load a learner might never
  // reach the current one.
  if ((member.lastIndex ?? 0) < caughtUpTo) {
    const { lastIndex, isUp } = member;
    const [text, isAlive] = [catchUpText(member, current), isUp === true];
    return { type: "wait", text, reached: lastIndex ?? 0, isAlive };
  }
  const voters = [...idsOf(current, "voter").filter((voter) => voter !== old), id];
  const learners = idsOf(current, "learner").filter((learner) => learner !== id && learner !== old);
  const text = old === null ? `${id} becomes a voter` : `${id} takes the place of ${old}`;
  return { type: "step", text, step: stepAfter(current, { voters, learners }) };
}

function catchUpText(
  { id, address, isUp, lastIndex, hasOtherHistory }: Member,
  { lastIndex: last }: ClusterMembers,
): string {
  if (hasOtherHistory === true) return otherHistoryText(id);
  if (isUp === false) {
    return `${id} does not answer at ${address}: start it there, with --join`;
  }
  return `${id} catches up: entry ${lastIndex ?? 0} of ${last}`;
}

function nextStepToRemove(
  current: ClusterMembers,
  id: ServerId,
  { hasBegun }: { hasBegun: boolean },
): NextStep {
  const member = memberOf(current, id);
  if (member === undefined) {
    if (hasBegun || current.left.includes(id)) return { type: "done" };
    throw notAMemberError(current, id);
  }
  const voters = votersWithout(current, id);
  const learners = idsOf(current, "learner").filter((learner) => learner !== id);
  return { type: "step", text: `${id} leaves`, step: stepAfter(current, { voters, learners }) };
}

function nextStepToDemote(current: ClusterMembers, id: ServerId): NextStep {
  const member = memberOf(current, id);
  if (member === undefined) throw notAMemberError(current, id);
  if (member.role === "learner") return { type: "done" };
  const learners = [...idsOf(current, "learner"), id];
  const step = stepAfter(current, { voters: votersWithout(current, id), learners });
  return { type: "step", text: `${id} becomes a learner`, step };
}

function votersWithout(current: ClusterMembers, id: ServerId): readonly ServerId[] {
  const voters = idsOf(current, "voter").filter((voter) => voter !== id);
  if (voters.length === 0) throw new MembersError(`${id} is the only voter: add another one first`);
  return voters;
}

function nextStepToMove(current: ClusterMembers, id: ServerId, address: string): NextStep {
  const member = memberOf(current, id);
  if (member === undefined) throw notAMemberError(current, id);
  if (member.address === address) return { type: "done" };
  const step = stepAfter(current, { addresses: { [id]: address } });
  return { type: "step", text: `${id} is to move to ${address}`, step };
}

/** A step that keeps the current members, except for the fields in `change`. */
function stepAfter(
  current: ClusterMembers,
  change: Partial<Omit<MembersStep, "after">>,
): MembersStep {
  const { voters = idsOf(current, "voter"), learners = idsOf(current, "learner") } = change;
  const addresses: Record<ServerId, string> = {};
  for (const id of [...voters, ...learners]) {
    const address = change.addresses?.[id] ?? memberOf(current, id)?.address ?? null;
    if (address !== null) addresses[id] = address;
  }
  return { after: current.index, voters, learners, addresses };
}

function idsOf({ members }: ClusterMembers, role: Member["role"]): readonly ServerId[] {
  return members.filter((member) => member.role === role).map(({ id }) => id);
}

function memberOf({ members }: ClusterMembers, id: ServerId): Member | undefined {
  return members.find((member) => member.id === id);
}

function notAMemberError(current: ClusterMembers, id: ServerId): MembersError {
  const ids = current.members.map((member) => member.id).join(", ");
  return new MembersError(`${id} is not a member of the cluster; there are: ${ids}`);
}
