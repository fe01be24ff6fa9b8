/** The one gate that every change of the members passes before a leader appends it. */
import { isSameSet, membersOf, type Server, type ServerId } from "../../core/index.ts";
import { SERVER_NAME } from "../../trace/format.ts";
import { SettingError } from "../settings/settings.ts";
import { isAddress } from "../transport/address.ts";
import { otherHistoryText } from "./advice.ts";
import type { AskServer } from "./ask-server.ts";
import type { MembersStep, MembersStepAnswer } from "./types.ts";

/** Which changes a server's trace can show. */
export interface Traceable {
  readonly servers: readonly ServerId[];
  /** False for a trace of version 1. */
  readonly hasChanges: boolean;
}

/** What the leader knows. */
export interface Gate {
  readonly core: Server;
  /** Null without a trace. */
  readonly traceable: Traceable | null;
  addressOf(server: ServerId): string | null;
  /** Whether it has answered within an election timeout, and has its data. */
  answers(server: ServerId): boolean;
  /** Whether it takes no entries, because its backlog is full. */
  isPaused(server: ServerId): boolean;
  /** Whether its state machine hangs, or has not caught up since its start. */
  hangs(server: ServerId): boolean;
}

/** Why the step cannot be appended now; null if it can. */
export function rejectionOf(gate: Gate, step: MembersStep): MembersStepAnswer | null {
  // A step lists all members. If it was planned from an older configuration, it would undo a
  // change.
  if (step.after !== (gate.core.log.configurations.at(-1)?.index ?? 0)) {
    return { refusal: "the members have changed meanwhile" };
  }
  // A fault is final, and ends the change. An obstacle may pass, so the caller tries again.
  const fault = faultOf(gate, step) ?? traceFaultOf(gate, step);
  if (fault !== null) return { refusal: fault, isFinal: true };
  const refusal = obstacleOf(gate, step);
  return refusal === null ? null : { refusal };
}

/**
 * Asks each server that joins, gets a vote or moves, at the address in the step. A new learner may be
 * started later, since nobody depends on it.
 *
 * @param history the id of the leader's history; undefined until that is settled
 * @returns why the step is rejected; null if it is not
 */
export async function rejectionAtAddresses(
  gate: Gate,
  { voters, learners, addresses }: MembersStep,
  ask: AskServer,
  history: string | undefined,
): Promise<MembersStepAnswer | null> {
  const { configuration } = gate.core;
  for (const id of [...voters, ...learners]) {
    const address = addresses[id] ?? "";
    const isNew = !membersOf(configuration).includes(id);
    const getsVote = voters.includes(id) && !configuration.voters.includes(id);
    if (!isNew && !getsVote && address === gate.addressOf(id)) continue;
    try {
      const status = await ask(id, address);
      if (status === "busy") return { refusal: "too many changes are being checked" };
      if (status === null) {
        if (isNew && !getsVote) continue;
        return {
          refusal: `${id} does not answer at ${address}: start it there, or correct the address`,
        };
      }
      // Only a voter reports no standing. A server that waits to be added reports "joining".
      const seesItselfAsVoter = status.standing === undefined;
      // A folder of an earlier release names no history, so its entries may be of any cluster.
      const hasOwnLog = isNew && (seesItselfAsVoter || status.lastIndex > 0);
      const isOther = status.history === undefined ? hasOwnLog : status.history !== history;
      if (isOther) return { refusal: otherHistoryText(id), isFinal: true };
    } catch (error) {
      if (!(error instanceof SettingError)) throw error;
      return { refusal: error.message.replace(/\.$/, ""), isFinal: true };
    }
  }
  return null;
}

/** What is wrong with the step itself; null if nothing is. */
function faultOf({ core }: Gate, { voters, learners, addresses }: MembersStep): string | null {
  const members = [...voters, ...learners];
  if (voters.length === 0) return "a cluster needs a voter";
  if (new Set(members).size !== members.length) return "a server is a member once";
  for (const id of members) {
    if (!SERVER_NAME.test(id)) return `${id} is not a name that a server can have`;
    if (!isAddress(addresses[id])) return `${id} has no address: HOST:PORT is expected`;
  }
  // `left` has the former voters. An empty server under such a name could vote twice in one term.
  const { voters: before, left = [] } = core.configuration;
  const again = voters.find((id) => !before.includes(id) && left.includes(id));
  return again === undefined ? null : `${again} was a voter before: a name is not used again`;
}

/** Why the server's trace cannot show this step; null if it can, or if there is no trace. */
function traceFaultOf({ core, traceable }: Gate, { voters, learners }: MembersStep): string | null {
  if (traceable === null) return null;
  const advice = "Start the servers again without a trace, and ask again";
  const unknown = [...voters, ...learners].find((id) => !traceable.servers.includes(id));
  if (unknown !== undefined) {
    return `the trace cannot show ${unknown}: --trace-later or traceMembers did not name it at the first start. ${advice}`;
  }
  const now = core.configuration;
  // Only addresses change.
  const isMove = isSameSet(voters, now.voters) && isSameSet(learners, now.learners);
  if (traceable.hasChanges || isMove) return null;
  return `the trace has version 1, which cannot show a change of the members. ${advice}`;
}

/** Why the cluster cannot take the step now, as a server does not answer; null if it can. */
function obstacleOf({ core, answers, isPaused, hangs }: Gate, step: MembersStep): string | null {
  const before = core.configuration.voters;
  const silent = step.voters.find((id) => !before.includes(id) && !answers(id));
  if (silent !== undefined) return `${silent} does not answer, so it gets no vote`;
  // The change is committed only by a majority of the old voters and one of the new voters.
  // A hung server takes entries until its backlog is full. So it can still commit its own removal,
  // but the new voters must not depend on it.
  const majorities = [
    { voters: before, isStuck: isPaused },
    { voters: step.voters, isStuck: (id: ServerId) => isPaused(id) || hangs(id) },
  ];
  for (const { voters, isStuck } of majorities) {
    const ready = voters.filter(answers);
    if (2 * ready.length <= voters.length) {
      return `of the voters ${voters.join(", ")} only ${ready.join(", ") || "nobody"} answers: more than half have to run`;
    }
    const stuck = ready.filter(isStuck);
    if (2 * (ready.length - stuck.length) > voters.length) continue;
    return `the voters ${voters.join(", ")} need ${stuck.join(" or ")} for a majority, whose state machine hangs or is far behind: wait for that server, or restart it if it hangs`;
  }
  return null;
}
