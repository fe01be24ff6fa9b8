import {
  changeMembers,
  compactLog,
  createServer,
  electionTimeout,
  heartbeat,
  leaderTimeout,
  propose,
  receive,
  requestRead,
  restart,
  stepDown,
  takeOutput,
  transferLeadership,
} from "../../core/index.ts";

/**
 * All functions with which the server changes its core. The simulator of whole servers wraps them,
 * to check the contract that the proof of the code assumes of a host.
 */
export const calls = {
  changeMembers,
  compactLog,
  createServer,
  electionTimeout,
  heartbeat,
  leaderTimeout,
  propose,
  receive,
  requestRead,
  restart,
  stepDown,
  takeOutput,
  transferLeadership,
};
