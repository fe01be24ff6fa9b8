/** How a script prints messages and servers. The names are those of `src/core/types.ts`. */
import { configurationIn, type Entry, type Message, type Server } from "../../../src/core/index.ts";

/** `term:command`, with `-` for an empty entry and the voters for a configuration. */
function entryText({ term, command }: Entry): string {
  const configuration = configurationIn(command);
  if (configuration === null) return `${term}:${command ?? "-"}`;
  const sets = [configuration.voters, configuration.newVoters].filter((set) => set.length > 0);
  return `${term}:${sets.map((set) => `{${set.join(",")}}`).join("+")}`;
}

function entriesText(entries: readonly Entry[]): string {
  return `[${entries.map(entryText).join(" ")}]`;
}

export function messageText(message: Message): string {
  const { id: _id, type, from, to, ...fields } = message;
  const values = Object.entries(fields).map(
    ([name, value]) => `${name}=${Array.isArray(value) ? entriesText(value) : value}`,
  );
  return `${from} → ${to}  ${type} ${values.join(" ")}`;
}

/** The variables that a reader follows. A step prints those that it has changed. */
export function variablesOf(server: Server): Record<string, string> {
  const { log } = server;
  const matches = [...server.matchIndex].filter(([, index]) => index > 0);
  return {
    role: server.role,
    currentTerm: `${server.currentTerm}`,
    votedFor: server.votedFor ?? "null",
    votesGranted: `{${[...server.votesGranted].join(",")}}`,
    snapshotIndex: `${server.snapshotIndex}`,
    log: entriesText(log.slice(log.snapshotIndex + 1, log.lastIndex)),
    matchIndex: `{${matches.map(([peer, index]) => `${peer}:${index}`).join(",")}}`,
    commitIndex: `${server.commitIndex}`,
    lastApplied: `${server.lastApplied}`,
    round: `${server.round}`,
    reads: `[${server.reads.map(({ round, index }) => `(round ${round}, index ${index})`).join(" ")}]`,
  };
}

/** One row of the table that `show` prints. */
export function serverText(server: Server): string {
  const { id, role, currentTerm, commitIndex, snapshotIndex } = server;
  const snapshot = snapshotIndex === 0 ? "" : `snapshotIndex=${snapshotIndex} `;
  const state = `currentTerm=${currentTerm} commitIndex=${commitIndex}`;
  return `${id}  ${role.padEnd(9)} ${state} ${snapshot}log=${variablesOf(server).log}`;
}
