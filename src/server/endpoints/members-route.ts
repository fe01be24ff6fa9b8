import { setTimeout as wait } from "node:timers/promises";
import { carryOut, leaderAccess, NotLeading } from "../members/carry-out.ts";
import { faultOfChange } from "../members/change-form.ts";
import { type MemberChange, MembersError } from "../members/types.ts";
import type { RunningServer } from "../running-server.ts";
import { errorReply, HttpError, parseJsonBody, type Reply } from "./http-messages.ts";

/** An HTTP client gets an answer after this time, even if the change is still in progress. */
const MAX_WAIT_MILLISECONDS = 5000;

/** A change that the leader rejects for this long is answered with 409, before the 202 is due. */
const REJECTED_MILLISECONDS = 3000;

const EXAMPLE = '{"type":"add","id":"s4","address":"HOST:PORT"}';

/** The reply to `GET /members`. */
export function membersReply(server: RunningServer, status = 200): Reply {
  const members = server.members?.();
  if (members === undefined) return errorReply(404, "this server does not report its members");
  return { status, body: members };
}

/**
 * The leader's reply to `POST /members`: 200 when the change is done, 202 while it is in progress.
 * The client may repeat the request to learn the progress.
 */
export async function changeReply(server: RunningServer, body: string): Promise<Reply> {
  const change = changeIn(body);
  const { stepMembers, members } = server;
  if (stepMembers === undefined || members === undefined) return membersReply(server);
  const leader = leaderAccess(server as Parameters<typeof leaderAccess>[0]);
  const done = carryOut(change, leader, {}, REJECTED_MILLISECONDS).then(
    () => membersReply(server),
    (error: unknown) => {
      // The change may succeed: the same request is redirected to the new leader.
      if (error instanceof NotLeading) return membersReply(server, 202);
      if (!(error instanceof MembersError)) throw error;
      return errorReply(409, error.message);
    },
  );
  // If this reply comes first, the change still goes on.
  const inProgressReply = wait(MAX_WAIT_MILLISECONDS, null, { ref: false }).then(() =>
    membersReply(server, 202),
  );
  return await Promise.race([done, inProgressReply]);
}

/** Throws an HttpError. */
function changeIn(body: string): MemberChange {
  const change = parseJsonBody(body);
  const fault = faultOfChange(change);
  if (fault === null) return change as MemberChange;
  throw new HttpError(400, `the body is not a change of the members, such as ${EXAMPLE}: ${fault}`);
}
