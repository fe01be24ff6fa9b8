/**
 * SafeRaft begins with the voters of the header. So no change of them may be under way at the
 * start.
 */
import { FormatError } from "../../../src/trace/error.ts";
import { sameServers } from "../../../src/trace/same-servers.ts";
import { atLine } from "../../read/files/traces.ts";
import type { Call } from "../../read/handlers/call.ts";
import { isSameVoters, type Voters } from "../../violations/wire/members.ts";
import { listSets } from "../../violations/wire/quorums.ts";

interface Change {
  readonly index: number;
  readonly term: number | undefined;
  readonly configuration: Voters;
}

/**
 * Rejects initial states in which a change of the voters is under way.
 *
 * @param upToDate the initial states that have all committed entries. Only they can win an
 * election.
 * @param all every initial state that was read
 * @param committed the highest index that any of them shows as committed
 * @throws TraceFormatError
 */
export function requireSettledVoters(
  upToDate: readonly Call[],
  all: readonly Call[],
  committed: number,
  voters: readonly string[],
): void {
  for (const call of upToDate) {
    atLine(call.file, call.line, () => {
      const changes = changesIn(call);
      const last = changes.at(-1)?.configuration;
      if (last && (last.newVoters.length > 0 || !sameServers(last.voters, voters))) {
        const problem = `its last configuration differs from the first voters, ${voters.join(", ")}`;
        throw new FormatError(
          "state.log",
          problem,
          'List the same servers as "voters" in the header',
        );
      }
      const open = changes.find((change, position) => {
        const before = changes[position - 1];
        return before !== undefined && change.index > committed && !isSettled(before, change, all);
      });
      if (open === undefined) return;
      const problem = `entry ${open.index} changes the voters, and no initial state shows it as committed`;
      const remedy =
        "Take the initial states after the change is committed, with commitIndex or lastApplied";
      throw new FormatError("state.log", problem, remedy);
    });
  }
}

/** The entries of an initial log that have a configuration. */
function changesIn({ state: { log } }: Call): readonly Change[] {
  return (log?.entries ?? []).flatMap(({ term, configuration }, position) =>
    configuration ? [{ index: (log?.from ?? 1) + position, term, configuration }] : [],
  );
}

/**
 * Whether a change that no state shows as committed is complete all the same. Stopped servers may
 * not know what is committed. It is enough that all old and new voters have the change.
 */
function isSettled({ configuration: old }: Change, change: Change, all: readonly Call[]): boolean {
  if (isSameVoters(old, change.configuration)) return true;
  const holders = all.filter(
    ({ state: { log } }) => log?.entries[change.index - log.from]?.term === change.term,
  );
  const names = new Set(holders.map(({ server }) => server));
  return [old, change.configuration]
    .flatMap(listSets)
    .flat()
    .every((name) => names.has(name));
}
