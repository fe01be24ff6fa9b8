/**
 * What a host may ask the core, and what it then gets. This is a part of the theorem. Each call is
 * written as a host makes it, so a parameter that a host leaves out has its real default.
 */

/** A call that changes nothing. The expressions are contracts: see contracts.ts. */
export interface Query {
  /** The call is proved for all values of these. A `server` is any that represents one of the spec. */
  readonly given: string;
  readonly call: string;
  /** The type of its result. An array that is not `readonly` is a new one. */
  readonly returns: string;
  /** It throws a RangeError exactly where this holds. By default it throws nothing. */
  readonly throwsIf?: string;
  readonly ensures: readonly string[];
  /** The result may be a part of the server, which later calls change. */
  readonly followsTheServer?: boolean;
}

const SERVER = "server: Server";
const AT_INDEX = "server: Server, index: Index";
const WITH_DURABLE = "server: Server, durable: Durable";
const STILL_STORED = "StillStored(server, durable.index)";

function exactly(given: string, call: string, returns: string, value: string): Query {
  return { given, call, returns, ensures: [`result === ${value}`] };
}

/** By the name of an export, of a member of `Log`, or of one of the server's `rules`. */
export const HOST_QUERIES: Readonly<Record<string, Query>> = {
  "Log.lastIndex": exactly(SERVER, "server.log.lastIndex", "Index", "LastIndex()"),
  "Log.lastTerm": exactly(SERVER, "server.log.lastTerm", "Term", "LastTerm()"),
  "Log.snapshotIndex": exactly(SERVER, "server.log.snapshotIndex", "Index", "Compacted()"),
  "Log.snapshotTerm": exactly(SERVER, "server.log.snapshotTerm", "Term", "TermOf(Compacted())"),
  "Log.termAt": {
    ...exactly(AT_INDEX, "server.log.termAt(index)", "Term", "TermOf(index)"),
    throwsIf: "index < Compacted() || index > LastIndex()",
  },
  "Log.entryAt": {
    given: AT_INDEX,
    call: "server.log.entryAt(index)",
    returns: "Entry",
    throwsIf: "index <= Compacted() || index > LastIndex()",
    ensures: ["IsEntryAt(index, result)"],
  },
  "Log.slice": {
    given: "server: Server, first: Index, last: Index",
    call: "server.log.slice(first, last)",
    returns: "Entry[]",
    throwsIf: "first <= Compacted()",
    ensures: ["IsSlice(first, last, result)"],
  },
  "Log.configurations": {
    given: SERVER,
    call: "server.log.configurations",
    returns: "readonly PlacedConfiguration[]",
    ensures: ["ArePlaced(server, result)"],
    followsTheServer: true,
  },
  "Log.snapshotConfiguration": {
    given: SERVER,
    call: "server.log.snapshotConfiguration",
    returns: "Configuration | null",
    ensures: ["DescribesSnapshot(result)"],
  },
  "rules.takesCommands": exactly(
    SERVER,
    "server.rules.takesCommands(server)",
    "boolean",
    "Leads()",
  ),
  "rules.mayCompact": exactly(
    AT_INDEX,
    "server.rules.mayCompact(server, index)",
    "boolean",
    "MayCompact(index)",
  ),
  "rules.latestChangeIsCommitted": exactly(
    SERVER,
    "server.rules.latestChangeIsCommitted(server)",
    "boolean",
    "LatestChangeIsCommitted()",
  ),
  "rules.ownTermIsCommitted": exactly(
    SERVER,
    "server.rules.ownTermIsCommitted(server)",
    "boolean",
    "OwnTermIsCommitted()",
  ),
  canRead: exactly(SERVER, "canRead(server)", "boolean", "(Leads() && HasCommittedInTerm())"),
  canCompactLog: exactly(
    AT_INDEX,
    "canCompactLog(server, index)",
    "boolean",
    "(index > Compacted() && index <= LastIndex() && MayCompact(index))",
  ),
  isOfMembers: exactly(
    "command: Command | null",
    "isOfMembers(command)",
    "boolean",
    "HasMembers(command)",
  ),
  configurationIn: {
    given: "command: Command | null",
    call: "configurationIn(command)",
    returns: "Configuration | null",
    ensures: ["IsConfigurationIn(command, result)"],
  },
  commandOf: {
    given: "configuration: Configuration",
    call: "commandOf(configuration)",
    returns: "Command | null",
    ensures: ["!IsWellFormed(configuration) || IsCommandOf(result, configuration)"],
  },
  isJoint: exactly(
    "configuration: Configuration",
    "isJoint(configuration)",
    "boolean",
    "HasNewVoters(configuration)",
  ),
  membersOf: {
    given: "configuration: Configuration",
    call: "membersOf(configuration)",
    returns: "readonly ServerId[]",
    ensures: ["AreMembersOf(configuration, result)"],
  },
  listLeft: {
    given: "now: Configuration, voters: readonly ServerId[]",
    call: "listLeft(now, voters)",
    returns: "readonly ServerId[]",
    ensures: ["HaveLeft(now, voters, result)"],
  },
  isSameSet: exactly(
    "one: readonly ServerId[], other: readonly ServerId[]",
    "isSameSet(one, other)",
    "boolean",
    "AreEqual(one, other)",
  ),
  countWithin: {
    given: "entries: readonly Entry[], begin: number, end: number, characters: number",
    call: "countWithin(entries, begin, end, characters)",
    returns: "number",
    ensures: ["result >= 1 && (result === 1 || result <= end - begin)"],
  },
  positionIn: {
    given:
      "server: Server, receipt: Receipt, index: Index, entry: Entry, commands: readonly Command[]",
    call: "positionIn(receipt, index, entry)",
    returns: "number | null",
    ensures: [
      "(result !== null) === (receipt.first <= index && index < receipt.first + receipt.count && entry.term === receipt.term)",
      "result === null || AnswersItsCommand(receipt, commands, index, entry, result ?? -1)",
    ],
  },
  durableAtStart: {
    given: SERVER,
    call: "durableAtStart(server)",
    returns: "Durable",
    ensures: [
      "IsWriteOf(result) && HasWritten(result)",
      "result.committed === server.commitIndex && result.ledTerm === -1",
    ],
  },
  noteLeads: {
    given: WITH_DURABLE,
    call: "noteLeads(server, durable)",
    returns: "Durable",
    ensures: [
      "IsUpdate(durable, result, durable.index, durable.committed, server.currentTerm)",
      "SameWrite(durable, result)",
    ],
  },
  mustStore: exactly(SERVER, "mustStore(server)", "boolean", "MustStore(server)"),
  storesOnlyUncommitted: exactly(
    WITH_DURABLE,
    "storesOnlyUncommitted(server, durable)",
    "boolean",
    `(!server.output.voteChanged && server.output.snapshot === null && server.commitIndex <= ${STILL_STORED})`,
  ),
  beginWrite: {
    given: WITH_DURABLE,
    call: "beginWrite(server, durable)",
    returns: "Durable",
    ensures: [
      `IsUpdate(durable, result, ${STILL_STORED}, durable.committed, durable.ledTerm)`,
      "IsWriteOf(result)",
    ],
  },
  endWrite: {
    given: "durable: Durable",
    call: "endWrite(durable)",
    returns: "Durable",
    ensures: [
      "SameWrite(durable, result) && HasWritten(result) && result.ledTerm === durable.ledTerm",
      "result.committed === Max(durable.committed, durable.write.commitIndex)",
    ],
  },
  noteCommits: {
    given: WITH_DURABLE,
    call: "noteCommits(server, durable)",
    returns: "Durable",
    ensures: [
      "IsUpdate(durable, result, durable.index, NeedNotWait(server, durable) ? server.commitIndex : durable.committed, durable.ledTerm)",
      "SameWrite(durable, result)",
    ],
  },
  executableIndex: exactly(
    WITH_DURABLE,
    "executableIndex(server, durable)",
    "Index",
    `Min(Min(server.lastApplied, durable.committed), ${STILL_STORED})`,
  ),
};
