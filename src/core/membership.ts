/**
 * Changes of the members (§6): why two majorities still share a server.
 *
 * Servers learn of a change at different times, so the old and the new voters may decide at once.
 * That is safe if every majority of one configuration overlaps every majority of the next. This
 * holds if only one voter comes or goes. A larger change goes through a joint phase, in which each
 * decision needs a majority of the old voters and a majority of the new ones.
 *
 * Configurations that are two changes apart need not overlap. So a change begins only when the last
 * one is committed. A leader may also not know of a change that an earlier leader began. Before a
 * change without a joint phase, it commits an entry of its own term: then a server with that other
 * change can no longer win an election.
 */

import {
  type Configuration,
  commandOf,
  isJoint,
  isSameConfiguration,
  isSameSet,
  newVotersAlone,
} from "./configuration.ts";
import { ActionNotEnabled, completeStep, type Server, writeLog } from "./server.ts";

/**
 * Whether `next` may follow the leader's configuration: it begins a joint phase, ends one, or
 * changes at most one voter. Learners may always come and go.
 */
export function mayFollow(server: Server, next: Configuration): boolean {
  const { configuration: now, rules } = server;
  if (isJoint(now)) return isSameConfiguration(next, newVotersAlone(now));
  if (isJoint(next)) return isSameSet(next.voters, now.voters);
  return (
    !isSameConfiguration(next, now) &&
    rules.isOneVoterApart(now.voters, next.voters) &&
    rules.ownTermIsCommitted(server)
  );
}

/**
 * The leader appends a configuration, and uses it from now on.
 *
 * @action ChangeConfiguration §6
 * @claim MembersChange
 * @throws ActionNotEnabled if it does not lead, an earlier change is not committed yet, or `next`
 *   may not follow its configuration
 * @requires IsWellFormed(next)
 */
export function changeConfiguration(server: Server, next: Configuration): void {
  if (server.role !== "Leader" || !server.rules.latestChangeIsCommitted(server)) {
    throw new ActionNotEnabled("ChangeConfiguration", server, "a leader changes one at a time");
  }
  if (!mayFollow(server, next)) {
    throw new ActionNotEnabled("ChangeConfiguration", server, "it may not follow the present one");
  }
  const command = commandOf(next);
  writeLog(server, server.log.lastIndex, [{ term: server.currentTerm, command }]);
  const { voters, newVoters, learners } = next;
  const configuration = { voters, newVoters, learners };
  completeStep(server, "ChangeConfiguration", { command, configuration });
}

/** Whether the configuration without this server is committed. */
export function isRemoved(server: Server): boolean {
  const { configuration, rules } = server;
  return (
    !isJoint(configuration) &&
    !configuration.voters.includes(server.id) &&
    rules.latestChangeIsCommitted(server)
  );
}
