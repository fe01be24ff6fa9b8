import { isCostlyJson } from "../../store/costly-json.ts";
import type { MembersStep } from "../members/types.ts";
import type { Outcome, RunningServer } from "../running-server.ts";
import { isObject } from "../settings/settings.ts";

/** Returns the members for an empty text, or performs a step of a change. Only a leader answers. */
export async function membersOutcome(server: RunningServer, text: string): Promise<Outcome> {
  const members = server.members?.();
  if (members === undefined || server.stepMembers === undefined) {
    return { status: "refused", reason: "this server does not change members" };
  }
  if (members.leader !== members.id) return { status: "notLeader", leader: members.leader };
  if (text === "") return executed(members);
  const step = stepIn(text);
  return executed(
    step === null ? { refusal: "this is not a step of a change" } : await server.stepMembers(step),
  );
}

function executed(answer: object): Outcome {
  return { status: "executed", index: 0, answer: JSON.stringify(answer) };
}

/** Null if the text does not have the form of a step. The gate checks its content. */
function stepIn(text: string): MembersStep | null {
  if (isCostlyJson(text)) return null;
  try {
    const step: unknown = JSON.parse(text);
    if (!isObject(step) || !Number.isSafeInteger(step.after) || !isObject(step.addresses))
      return null;
    const areNames = [step.voters, step.learners].every(
      (names) => Array.isArray(names) && names.every((name) => typeof name === "string"),
    );
    return areNames ? (step as unknown as MembersStep) : null;
  } catch {
    return null;
  }
}
