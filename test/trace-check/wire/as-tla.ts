/** Writes a wire trace as a value of TLA+, for spec/checker/Wire.tla. */
import type { Line } from "../damage/correct-runs.ts";

/** No log of a script is longer. */
const MAX_INDEX = 9;

const TYPES: Readonly<Record<string, string>> = {
  RequestVoteRequest: "Ask",
  RequestVoteResponse: "Vote",
  AppendEntriesRequest: "Entries",
  AppendEntriesResponse: "Ack",
  InstallSnapshotRequest: "Snapshot",
  InstallSnapshotResponse: "Ack",
  ReadReply: "Commit",
};

function tla(value: unknown): string {
  if (typeof value === "boolean") return value ? "TRUE" : "FALSE";
  if (typeof value !== "object" || value === null) return JSON.stringify(value);
  if (value instanceof Set) return `{${[...value].map(tla)}}`;
  if (Array.isArray(value)) return `<<${value.map(tla)}>>`;
  return `[${Object.entries(value).map(([name, each]) => `${name} |-> ${tla(each)}`)}]`;
}

const isContent = (field: string) => !["type", "term", "from", "to"].includes(field);

function eventOf({ server, sent, received, applied, stored }: Line): Line {
  if (stored) return { server, kind: "stored", ...writeOf([stored].flat()) };
  const message = sent ?? received;
  if (applied)
    return {
      server,
      kind: "applied",
      index: applied.index,
      command: applied.command ?? "",
      digest: applied.stateDigest ?? "",
    };
  if (!message) return { server, kind: "restarted" };
  const { from = server, to = server, term, id = [], entries = [], matchIndex = -1 } = message;
  const type = message.preVote ? "PreVote" : (TYPES[message.type] ?? "Other");
  const isRejection = (message.success ?? message.voteGranted) === false;
  return {
    server,
    kind: sent ? "sent" : "received",
    ...(isRejection ? { type: "Refusal", of: type } : { type }),
    ...(type === "Other" && { of: message.type, hasContent: Object.keys(message).some(isContent) }),
    from,
    to,
    term,
    ids: new Set([id].flat()),
    index: message.lastLogIndex ?? message.prevLogIndex ?? message.lastIncludedIndex ?? 0,
    indexTerm:
      message.lastLogTerm ??
      message.prevLogTerm ??
      message.lastIncludedTerm ??
      message.commitTerm ??
      0,
    commit: message.leaderCommit ?? message.lastIncludedIndex ?? message.commit ?? 0,
    matchIndex,
    logEnd: message.lastLogIndex ?? -1,
    ...toSets(message.configuration),
    entries: entries.map(({ term, command, configuration }: Line) => ({
      term,
      command,
      form: /[a-z]+/i.exec(command)?.[0] ?? "",
      ...toSets(configuration),
    })),
  };
}

/** Joins the changes of one write. A deletion must come before the entries that replace it. */
function writeOf(changes: readonly Line[]): Line {
  const { first, terms, deleteFrom, deleteTo, snapshot, snapshotTerm, configuration, ...ballot } =
    Object.assign({}, ...changes);
  const entries = terms?.map((term: number, at: number) => ({ index: first + at, term })) ?? [];
  const isDeleted = (index: number) =>
    (deleteFrom ?? deleteTo) && index >= (deleteFrom ?? 0) && index <= (deleteTo ?? index);
  const write = {
    ...ballot,
    ...(snapshot && { snapshot: { index: snapshot, term: snapshotTerm } }),
    entries: new Set(entries),
    deleted: new Set(Array.from({ length: MAX_INDEX + 1 }, (_, index) => index).filter(isDeleted)),
  };
  const isChange = configuration && terms;
  return {
    write,
    changes: new Set(isChange ? [{ ...entries.at(-1), ...toSets(configuration) }] : []),
  };
}

function toSets(configuration: Line | undefined) {
  const lists: string[][] = configuration?.voterSets ?? [
    configuration?.voters,
    configuration?.newVoters,
  ];
  const [voters, ...later] = lists.map((list) => new Set(list));
  return { voters, newVoters: later.at(-1) ?? new Set(), middleSets: new Set(later.slice(0, -1)) };
}

/** The constant `Trace` of a trace. */
export function traceOf([header = {}, ...lines]: readonly Line[]): string {
  const { servers, voters = servers, goesByApplied = false, commitQuorum = 0 } = header;
  const sets = { servers: new Set(servers), voters: new Set(voters) };
  return tla({
    ...sets,
    votersChange: header.votersChange ?? false,
    goesByApplied,
    commitQuorum,
    startIndex: 0,
    events: lines.map(eventOf),
  });
}
