/**
 * A compact notation for members. `s1,s2/s3,s4+s5` lists the voters, the new voters and the
 * learners.
 */
import {
  type Configuration,
  configurationIn,
  type Entry,
  isJoint,
  isSameSet,
  membersOf,
  type ServerId,
} from "../../../core/index.ts";
import type { ClusterView } from "./view.ts";

const NOTATION = /^([\w,]*)(?:\/([\w,]*))?(?:\+([\w,]*))?$/;

export function parseMembers(text: string): Configuration {
  const [, voters, newVoters, learners] = NOTATION.exec(text) ?? [];
  const list = (names = ""): readonly ServerId[] => names.split(",").filter((name) => name !== "");
  return { voters: list(voters), newVoters: list(newVoters), learners: list(learners) };
}

export function formatMembers({ voters, newVoters, learners }: Configuration): string {
  const joint = newVoters.length > 0 ? `/${newVoters.join()}` : "";
  return `${voters.join()}${joint}${learners.length > 0 ? `+${learners.join()}` : ""}`;
}

/** A command for display. A configuration is shown by its members. */
export function commandWords(command: string): string {
  const configuration = configurationIn(command);
  return configuration === null ? command : formatMembers(configuration);
}

/** The configuration that a server uses: the latest one in its log. */
export function configurationOf(
  { servers }: ClusterView,
  server: ServerId,
  voters: readonly ServerId[],
): Configuration {
  const log = servers.get(server)?.log ?? [];
  const latest = log.findLast(({ command }) => configurationIn(command) !== null);
  return configurationIn(latest?.command ?? null) ?? { voters, newVoters: [], learners: [] };
}

/** A server's role. A follower without a vote is a "Learner", "removed", or still "outside". */
export function roleLabelOf(
  view: ClusterView,
  server: ServerId,
  voters: readonly ServerId[] | null,
): string {
  const role = view.servers.get(server)?.role ?? "Follower";
  if (voters === null || role !== "Follower") return role;
  const changesIn = (log: readonly Entry[]) =>
    log.flatMap(({ command }) => configurationIn(command) ?? []);
  const committed = [{ voters, newVoters: [], learners: [] }, ...changesIn(view.committed)];
  // A server that lags has an old configuration. Only the last committed one and newer ones count.
  const current = [
    ...committed.slice(-1),
    ...[...view.servers.values()].flatMap(({ log }) =>
      // An entry is not committed if no committed entry of its term has its index.
      changesIn(log.filter(({ term }, k) => term !== view.committed[k]?.term)),
    ),
  ];
  if (current.some((each) => [...each.voters, ...each.newVoters].includes(server))) return role;
  if (current.some(({ learners }) => learners.includes(server))) return "Learner";
  return committed.some((each) => membersOf(each).includes(server)) ? "removed" : "outside";
}

/** The changes to offer a leader: a voter comes or goes, a learner comes, a joint phase begins or ends. */
export function nextConfigurations(
  now: Configuration,
  servers: readonly ServerId[],
): readonly Configuration[] {
  const { voters, newVoters, learners } = now;
  if (isJoint(now)) return [{ ...now, voters: newVoters, newVoters: [] }];
  const others = servers.filter((server) => !voters.includes(server));
  const without = (server: ServerId) => learners.filter((learner) => learner !== server);
  return [
    ...others.map((server) => {
      return { ...now, voters: [...voters, server], learners: without(server) };
    }),
    ...others
      .filter((server) => !learners.includes(server))
      .map((server) => ({ ...now, learners: [...learners, server] })),
    ...voters.map((server) => ({ ...now, voters: voters.filter((voter) => voter !== server) })),
    ...(isSameSet(voters, servers) ? [] : [{ ...now, newVoters: servers, learners: [] }]),
  ].filter((next) => next.voters.length > 0);
}
