/**
 * The members of a cluster, and how the log stores them (§6).
 *
 * A configuration is the command of an ordinary entry. So servers agree on the order of changes for
 * the same reason as on any commands, and a configuration is as durable as the log. `membership.ts`
 * says which configuration may follow which, and why.
 */

import type { Command, Index } from "./entries.ts";

/** The name of a server, unique in its cluster. */
export type ServerId = string;

/**
 * The members of the cluster. An entry of the log has them, and a server uses the latest ones in
 * its log.
 */
export interface Configuration {
  readonly voters: readonly ServerId[];
  /** The new set of voters in a joint phase, otherwise empty. */
  readonly newVoters: readonly ServerId[];
  /** Servers that get entries but have no vote, such as new ones that catch up. */
  readonly learners: readonly ServerId[];
  /** The addresses of the members, for the host. Raft never reads them. */
  readonly addresses?: Readonly<Record<ServerId, string>>;
  /** Former voters. A new server with such a name could vote twice in a term. */
  readonly left?: readonly ServerId[];
}

/** A configuration and the index of its entry. */
export interface PlacedConfiguration {
  readonly index: Index;
  readonly configuration: Configuration;
}

/**
 * The prefix of a configuration's command. A client's command must not begin with it, so that a
 * client with access to data cannot change the members.
 */
const PREFIX = "§members ";

/** The code of `§`. */
const FIRST_OF_PREFIX = 0xa7;

/** The command of an entry that has a configuration. */
export function commandOf(configuration: Configuration): Command {
  const { voters, newVoters, learners, addresses, left } = configuration;
  return PREFIX + JSON.stringify({ voters, newVoters, learners, addresses, left });
}

/** Whether a command has a configuration. */
export function isOfMembers(command: Command | null): boolean {
  // This runs for every entry, and one comparison is enough for most.
  return (
    command !== null && command.charCodeAt(0) === FIRST_OF_PREFIX && command.startsWith(PREFIX)
  );
}

/** The configuration in a command; null if the command is a client's. */
export function configurationIn(command: Command | null): Configuration | null {
  if (command === null || !isOfMembers(command)) return null;
  return JSON.parse(command.slice(PREFIX.length)) as Configuration;
}

/** Whether this is the configuration of a joint phase. */
export function isJoint(configuration: Configuration): boolean {
  return configuration.newVoters.length > 0;
}

/** The configuration after a joint phase: the new voters alone. */
export function newVotersAlone(joint: Configuration): Configuration {
  return { ...joint, voters: joint.newVoters, newVoters: [] };
}

/** All servers that a leader sends entries to, each once. */
export function membersOf({ voters, newVoters, learners }: Configuration): readonly ServerId[] {
  return [...new Set([...voters, ...newVoters, ...learners])];
}

/** The `left` of the configuration that follows `now` and has these voters. */
export function listLeft(now: Configuration, voters: readonly ServerId[]): readonly ServerId[] {
  const leaving = [...now.voters, ...now.newVoters].filter((voter) => !voters.includes(voter));
  return [...new Set([...(now.left ?? []), ...leaving])];
}

/** Whether two configurations have the same members, in any order. */
export function isSameConfiguration(one: Configuration, other: Configuration): boolean {
  return (
    isSameSet(one.voters, other.voters) &&
    isSameSet(one.newVoters, other.newVoters) &&
    isSameSet(one.learners, other.learners)
  );
}

/** Whether two lists have the same servers. */
export function isSameSet(one: readonly ServerId[], other: readonly ServerId[]): boolean {
  return one.length === other.length && one.every((server) => other.includes(server));
}
