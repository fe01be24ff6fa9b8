/** How a stopped server leaves its clients, so that each learns the outcome of its requests. */
import type { ServerId } from "../../core/index.ts";
import type { Outcome } from "../running-server.ts";

/**
 * How long a stopping server waits for its clients to read their last answers, and to disconnect.
 * @limit connections
 */
export const DRAIN_MILLISECONDS = 1000;

/** After so long without a request, the busy clients have followed their redirects. */
export const QUIET_MILLISECONDS = 100;

/** What an endpoint needs to send the clients of a stopping server on. */
export interface KnowsLeader {
  /** The other server that leads, also after this one has stopped; null if it knows none. */
  readonly otherLeader?: () => ServerId | null;
}

/** Turns the rejection of a stopping server into a redirect, which a client follows without a pause. */
export function redirectIfStopping(outcome: Outcome, { otherLeader }: KnowsLeader): Outcome {
  if (outcome.status !== "refused" || outcome.code !== "stopping") return outcome;
  const leader = otherLeader?.() ?? null;
  return leader === null ? outcome : { status: "notLeader", leader };
}
