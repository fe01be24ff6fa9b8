import { SERVER_NAME } from "../../trace/format.ts";
import type { Outcome, RunningServer } from "../running-server.ts";
import { isObject } from "../settings/settings.ts";
import { errorReply, HttpError, parseJsonBody, type Reply } from "./http-messages.ts";

/** The reply to `GET /leader`: the leader, as far as this server knows. */
export function leaderReply(server: RunningServer): Reply {
  const { knownLeader: leader, currentTerm: term, leaderSince: since } = server.status();
  return { status: leader === null ? 503 : 200, body: { leader, term, since } };
}

/** The reply to `POST /leader`, by the leader: it hands over, to the voter that is named or to any. */
export async function handoverReply(server: RunningServer, body: string): Promise<Reply> {
  const to = successorIn(body);
  const answer = await server.handOver?.(to);
  if (answer === undefined) return errorReply(404, "this server does not hand over");
  return answer.refusal === null ? leaderReply(server) : errorReply(409, answer.refusal);
}

/** The same transfer for a client over TCP. An empty text means any voter. */
export async function handoverOutcome(server: RunningServer, text: string): Promise<Outcome> {
  const { id, knownLeader: leader } = server.status();
  if (leader !== id) return { status: "notLeader", leader };
  const answer = await server.handOver?.(text === "" ? null : text);
  if (answer === undefined) return { status: "refused", reason: "this server does not hand over" };
  return { status: "executed", index: 0, answer: JSON.stringify(answer) };
}

/** The server that the body names; null for any voter. Throws an HttpError. */
function successorIn(body: string): string | null {
  if (body.trim() === "") return null;
  const named = parseJsonBody(body);
  if (isObject(named)) {
    const { leader = null } = named;
    if (leader === null || (typeof leader === "string" && SERVER_NAME.test(leader))) return leader;
  }
  throw new HttpError(400, 'the body names no server: {"leader":"s2"} is expected, or nothing');
}
