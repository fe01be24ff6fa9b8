import { jsonText } from "../../../cli/io.ts";
import { table } from "../../../cli/progress.ts";
import { replaceAdvice } from "../../members/advice.ts";
import type { ClusterMembers, Member } from "../../members/types.ts";

/** A table of the members, or the document of `--json`. */
export function membersText(members: ClusterMembers, json: boolean): string {
  if (json) return jsonText(members);
  const rows = members.members.map((member) => rowOf(member, members));
  return `${table(rows)}\n${members.isChanging ? "a change is under way\n" : ""}`;
}

function rowOf(member: Member, { leader }: ClusterMembers): readonly string[] {
  const { id, address, role, lastIndex, isUp, change, hasLostData, hasOtherHistory } = member;
  const notes: string[] = [];
  if (id === leader) notes.push("leads");
  if (change !== undefined) notes.push(change);
  // `isUp` and `lastIndex` are null if the answer is not from a leader. Null does not mean down.
  if (isUp === false)
    notes.push(hasOtherHistory ? "has another cluster identity" : "does not answer");
  if (hasLostData) notes.push(`has lost data: ${replaceAdvice(id)}`);
  return [id, address ?? "", role, `log up to ${lastIndex ?? "?"}`, notes.join(", ")];
}
