/**
 * Compares the members that a state shows with those of the log. Wrong members break a rule only
 * when they decide an election or a commit, and few runs get that far.
 */

import { excerpt } from "../../../../../support/text.ts";
import {
  type Fields,
  isObject,
  normalizeName,
  withNormalizedNames,
} from "../../protocol/answer.ts";
import { AdapterError, writeExactly } from "../../protocol/protocol.ts";
import type { AdapterHost } from "../host.ts";
import type { Configuration, Members } from "../members.ts";
import type { AdvisedViolation } from "./extra-checker.ts";

export const MEMBERS_MATCH_LOG = "MembersMatchLog";

type Field = "configuration" | "snapshotConfiguration";

const FIELDS: ReadonlyMap<string, Field> = new Map([
  ["configuration", "configuration"],
  ["snapshotconfiguration", "snapshotConfiguration"],
]);

const ADVICE: Readonly<Record<Field, string>> = {
  configuration:
    "A server should take its members from its log and its snapshot. It should do so again when it restarts, installs a snapshot, or removes an entry that changed them.",
  snapshotConfiguration:
    "A snapshot should store the members as of its last entry: with each change up to that entry, and with no later one.",
};

/** The value of such a field. No set of voters is empty. */
interface Shown {
  readonly voterSets: readonly (readonly string[])[];
  /** Undefined if the field does not show them. */
  readonly learners: readonly string[] | undefined;
}

/** The state for the trace, whose format does not have these fields. */
export function withoutShownMembers(state: Fields): Fields {
  const names = Object.keys(state);
  const others = names.filter((name) => !FIELDS.has(normalizeName(name)));
  if (others.length === names.length) return state;
  return Object.fromEntries(others.map((name) => [name, state[name]]));
}

/**
 * Compares the states of one run.
 *
 * A state shows its members if it has the field `configuration` or `snapshotConfiguration`. For
 * example, s2 has applied the entry that adds s4, and restarts from a snapshot. If it then shows
 * only the voters s1, s2 and s3, the run fails by `MembersMatchLog`.
 */
export class ShownMembers {
  readonly #members: Members;
  readonly #servers: readonly string[];
  readonly #note: (kind: string, text: string) => void;
  /** The highest index that each server has applied, in any incarnation. */
  readonly #everApplied = new Map<AdapterHost, number>();
  /** Whether a state's voters include its own server. A Raft may list only the peers. */
  #listsItself: boolean | "unknown" = "unknown";

  /** @param note gets the reason why a field was not compared */
  constructor(
    members: Members,
    servers: readonly string[],
    note: (kind: string, text: string) => void,
  ) {
    this.#members = members;
    this.#servers = servers;
    this.#note = note;
  }

  /** @param shift 1 if the Raft may count its indexes from 0 */
  compare(host: AdapterHost, state: Fields, shift: number): AdvisedViolation | null {
    const { applied, pendingWrites, pendingApplies } = host;
    const { snapshotIndex } = host.state;
    const everApplied = Math.max(this.#everApplied.get(host) ?? 0, applied, snapshotIndex);
    this.#everApplied.set(host, everApplied);
    // A Raft may update its members only when that work ends.
    if (pendingWrites + pendingApplies > 0) return null;

    for (const name in state) {
      const field = FIELDS.get(normalizeName(name));
      if (field === undefined || state[name] === null) continue;
      if (field === "snapshotConfiguration" && snapshotIndex <= 0) continue;
      const shown = this.#read(field, state[name]);
      if (shown === null) continue;

      // A log may keep some entries of its snapshot. That then ends after `snapshotIndex`.
      const possible =
        field === "configuration"
          ? this.#members.listUsable(host, shift)
          : this.#members.listBetween(snapshotIndex, everApplied + shift);
      if (this.#listsOnlyPeers(host, shown, possible)) continue;
      if (possible.some((each) => fits(shown, each))) continue;
      if (field === "configuration" && mayBeUnaware(host, shown, possible)) continue;

      const explanation = this.#explain(field, host, shown, possible);
      return { property: MEMBERS_MATCH_LOG, explanation, advice: ADVICE[field] };
    }
    return null;
  }

  /** @throws AdapterError if the field has another form, since the check would then be off */
  #read(field: Field, value: unknown): Shown | null {
    const shown = readShown(value, this.#servers);
    if (shown === null)
      throw new AdapterError(
        `A state's "${field}" is ${excerpt(writeExactly(value))}. Give only lists with the names of servers, as in {"voters":["s1","s2"],"learners":[]}. Or leave the field out.`,
      );
    if (this.#members.knowsLogs) return shown;
    this.#noteUnread(field, 'Give "log" in place of "lastLogIndex"');
    return null;
  }

  /** The first voter that shows its members decides this for the run. */
  #listsOnlyPeers({ id }: AdapterHost, shown: Shown, possible: readonly Configuration[]): boolean {
    if (this.#listsItself !== "unknown") return !this.#listsItself;
    if (shown.voterSets.flat().includes(id)) this.#listsItself = true;

    const fitsPeers = ({ voterSets }: Configuration) =>
      voterSets.flat().includes(id) &&
      nameSet(shown.voterSets.flat()) === nameSet(voterSets.flat().filter((each) => each !== id));
    if (shown.voterSets.length === 0 || !possible.some(fitsPeers)) return false;

    this.#listsItself = false;
    const remedy = `The voters of ${id} leave out ${id}. List each voter, also the server itself`;
    this.#noteUnread("configuration", remedy);
    return true;
  }

  #noteUnread(field: Field, remedy: string): void {
    this.#note(field, `A state's "${field}" was not compared with the log. ${remedy}`);
  }

  #explain(field: Field, host: AdapterHost, shown: Shown, possible: readonly Configuration[]) {
    if (field === "configuration")
      return `${host.id} uses ${describe(shown)}, but its log gives ${describe(this.#members.inUse(host))}`;
    const [expected = this.#members.committed] = possible;
    return `the snapshot of ${host.id} has ${describe(shown)}, but the log up to index ${host.state.snapshotIndex} gives ${describe(expected)}`;
  }
}

/** Null if the value is not a configuration of these servers. */
function readShown(value: unknown, servers: readonly string[]): Shown | null {
  if (!isObject(value)) return null;
  const { voters, newvoters, votersets, learners, ...rest } = withNormalizedNames(value);
  if (voters === undefined && votersets === undefined) return null;
  // Another key may change what these mean, as `votersOutgoing` does in etcd's ConfState.
  if (Object.keys(rest).length > 0) return null;

  const isNames = (list: unknown): list is readonly string[] =>
    Array.isArray(list) && list.every((id) => servers.includes(id));
  // Null is an empty list, as Go writes it.
  const sets = votersets ?? [voters ?? [], newvoters ?? []];
  const others = learners ?? [];
  if (!Array.isArray(sets) || !sets.every(isNames) || !isNames(others)) return null;
  // Of more than two sets, `Members` knows only the oldest and the newest.
  const filled = sets.filter((set) => set.length > 0);
  return {
    voterSets: filled.filter((_, position) => position === 0 || position === filled.length - 1),
    learners: learners === undefined ? undefined : others,
  };
}

function fits(shown: Shown, logged: Configuration): boolean {
  const nameSets = ({ voterSets }: Shown) => nameSet(voterSets.map(nameSet));
  // In a joint phase, a voter that is being demoted may be listed as a learner too.
  const nameMembers = ({ voterSets, learners = [] }: Shown) =>
    nameSet([...voterSets.flat(), ...learners]);

  if (nameSets(shown) !== nameSets(logged)) return false;
  return shown.learners === undefined || nameMembers(shown) === nameMembers(logged);
}

/** A new server may start with any members, and a removed one may drop them all. */
function mayBeUnaware({ id }: AdapterHost, shown: Shown, possible: readonly Configuration[]) {
  return possible.some(({ index, members }) => {
    const isOutside = !members.includes(id);
    return shown.voterSets.length === 0 ? isOutside || index === 0 : isOutside && index === 0;
  });
}

function nameSet(items: readonly string[]): string {
  return `{${[...new Set(items)].sort().join(", ")}}`;
}

/** Such as "the voters {s1, s2} and the learners {s3}". */
function describe({ voterSets, learners = [] }: Shown): string {
  const sets = voterSets.map(nameSet).join(" joint with ");
  const voters = voterSets.length === 0 ? "no voters" : `the voters ${sets}`;
  return learners.length === 0 ? voters : `${voters} and the learners ${nameSet(learners)}`;
}
