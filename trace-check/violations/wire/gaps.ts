/**
 * What a wire trace leaves out. If a rule may be false only because of such a gap, no server is
 * blamed. The trace is invalid then, and the error names what to log.
 */
import { withArticle } from "../../../src/support/counted.ts";
import { FormatError } from "../../../src/trace/error.ts";
import { type FileLocation, invalid } from "../../read/files/traces.ts";
import type { LoggedMessage } from "../../read/handlers/call.ts";
import { entryJson, wordsOf } from "../../read/handlers/entries.ts";
import type { MessageEvent } from "../../read/wire/format.ts";
import { NO_INDEX } from "../../read/wire/format.ts";
import type { Facts, WireServer } from "./facts.ts";
import type { WireFinding } from "./findings.ts";
import type { Ended } from "./leaders.ts";
import { type LogPoint, nameOf } from "./logs.ts";
import type { Voters } from "./members.ts";
import { isSameSet } from "./quorums.ts";
import type { WireRuleName } from "./rules.ts";

type Field = keyof LoggedMessage;

/** The fields that the rules need, by the type of message. */
const NEEDED: Readonly<Record<string, readonly Field[]>> = {
  RequestVoteRequest: ["lastLogIndex", "lastLogTerm"],
  RequestVoteResponse: ["voteGranted"],
  AppendEntriesRequest: ["prevLogIndex", "prevLogTerm", "leaderCommit", "entries"],
  AppendEntriesResponse: ["success"],
};

/** These rules rest on the acknowledgements that a leader has received. */
const COUNTING: readonly WireRuleName[] = [
  "IsCommitted",
  "EntryIsOfThisTerm",
  "LatestChangeIsCommitted",
  "OwnTermIsCommitted",
  "MayApply",
];

/** These rules rest on the requests that a server has received. */
const RECEIVING: readonly WireRuleName[] = [
  "ClaimsOwnLog",
  "PreviousTermMatches",
  "AcknowledgedIndex",
  "MayApply",
];

/** By field: the rules that may be false if it is never logged. */
const RESTING_ON: Partial<Record<Field, readonly WireRuleName[]>> = {
  lastLogIndex: ["KeepsPromise", "LogIsUpToDate"],
  lastLogTerm: ["KeepsPromise", "LogIsUpToDate"],
  voteGranted: ["IsMajority", "ClaimsOwnLog", "PreviousTermMatches"],
  prevLogIndex: [
    ...COUNTING,
    "OneEntryPerIndex",
    "LogMatching",
    "LeaderAppendOnly",
    "AcknowledgedIndex",
    "ClaimsOwnLog",
  ],
  entries: [...COUNTING, "ClaimsOwnLog", "AcknowledgedIndex"],
  success: COUNTING,
  leaderCommit: ["MayApply"],
};

export class Gaps {
  readonly #isByHandler: boolean;
  readonly #logged = new Set<Field>();
  /** By field: the first message without it. It is a gap only if no other message has the field. */
  readonly #missing = new Map<Field, FileLocation>();
  /** By type: the first message that is logged as sent. */
  readonly #sent = new Map<string, FileLocation>();
  readonly #received = new Set<string>();
  /** By type: the first positive reply without an id that fits no request of its own term. */
  readonly #orphans = new Map<string, FileLocation>();

  constructor(isByHandler: boolean) {
    this.#isByHandler = isByHandler;
  }

  /** Notes the fields that a message has and lacks. @throws FormatError */
  saw(event: MessageEvent): void {
    const { message } = event;
    if (event.kind === "received") this.#received.add(message.type);
    else if (!this.#sent.has(message.type)) this.#sent.set(message.type, event);
    for (const field of NEEDED[message.type] ?? []) {
      if (message[field] !== undefined) this.#logged.add(field);
      else this.#lack(field, event);
    }
  }

  /**
   * Notes a missing field. In a wire trace it counts as 0. In a handler trace it is unknown, so
   * it is an error, except in a heartbeat and for leaderCommit.
   */
  #lack(field: Field, event: MessageEvent): void {
    if (!this.#missing.has(field)) this.#missing.set(field, event);
    const isHeartbeat =
      event.message.type === "AppendEntriesRequest" && !event.message.entries?.length;
    if (this.#isByHandler && !isHeartbeat && field !== "leaderCommit")
      throw new FormatError(field, "the field is missing", "Log it");
  }

  /**
   * Notes a positive reply that cannot be paired with one request for certain.
   *
   * @param hasRequest whether any request fits it
   */
  notePositiveReply(event: MessageEvent, hasRequest: boolean): void {
    const { type, id, matchIndex } = event.message;
    if (id !== undefined) return;
    if (!hasRequest && matchIndex === undefined && !this.#orphans.has(type))
      this.#orphans.set(type, event);
  }

  /** The rules that nothing can confirm if the RequestVotes do not say where the log ends. */
  get rulesWithoutLogEnd(): readonly string[] {
    const isLacking = this.#neverLogged.some(([field]) => field.startsWith("lastLog"));
    return isLacking ? (RESTING_ON.lastLogIndex ?? []) : [];
  }

  get #neverLogged(): readonly (readonly [Field, FileLocation])[] {
    return [...this.#missing].filter(([field]) => !this.#logged.has(field));
  }

  /**
   * Throws if a trace logs messages of a type only as sent.
   *
   * @param cannot begins the error
   * @throws TraceFormatError
   */
  #requireReceipts(type: string, cannot: string): void {
    const sent = this.#sent.get(type);
    if (sent === undefined || this.#received.has(type)) return;
    const problem = `${cannot}: no line logs ${withArticle(type)} as received`;
    invalid(sent, "", problem, "Log each message at the server that gets it too");
  }

  /**
   * A rule may be false only because the trace leaves something out. Then this throws, and blames
   * no server.
   *
   * @param where the event that breaks the rule
   * @throws TraceFormatError
   */
  requireNoDoubt(ended: Ended, { rule, term }: WireFinding, where: FileLocation): void {
    const cannot = `${rule} cannot be checked`;
    for (const [field, first] of this.#neverLogged) {
      if (!RESTING_ON[field]?.includes(rule)) continue;
      const others = this.#neverLogged.flatMap(([other]) => (other === field ? [] : other));
      const nor = others.length === 0 ? "" : `, nor ${others.join(" or ")}`;
      const problem = `${cannot}: no message has this field${nor}`;
      invalid(first, field, problem, nor === "" ? "Log it" : "Log them");
    }
    const { facts } = ended;
    const isElection = rule === "IsMajority";
    const appointment = isElection && term === facts.firstTerm && appointmentIn(facts, term);
    if (appointment)
      invalid(where, "", `${cannot}: ${appointment}`, "If it has asked for votes, log that");
    const restsOnRequests = RECEIVING.includes(rule);
    if ((isElection || restsOnRequests) && mayBeginLate(ended, rule, term)) {
      const problem = `${cannot}: the trace begins in term ${facts.firstTerm}, and no line shows its election`;
      const remedy =
        'Log from the first start of the cluster. If it begins with one voter, write that in "voters"';
      invalid(where, "", problem, remedy);
    }
    if (restsOnRequests) this.#requireReceipts("AppendEntriesRequest", cannot);
    // The rest is for rules that count a quorum. They need the replies, and the right voters.
    if (!isElection && !COUNTING.includes(rule)) return;
    const type = isElection ? "RequestVoteResponse" : "AppendEntriesResponse";
    this.#requireReceipts(type, cannot);
    requireFirstVoters(ended, cannot, where);
    const orphan = this.#orphans.get(type);
    if (orphan !== undefined) {
      const problem = `${cannot}: this reply has no id, and no request has its term`;
      invalid(orphan, "id", problem, "Give each reply the id of its request");
    }
    requireKnownChanges(ended, term, cannot, where);
  }
}

/**
 * A quorum cannot be counted if the header contradicts the first configuration.
 *
 * @throws TraceFormatError
 */
function requireFirstVoters(ended: Ended, cannot: string, where: FileLocation): void {
  const first = configurationOfStart(ended);
  if (first === undefined || isSameSet(first.voters, ended.facts.header.voters)) return;
  const problem = `${cannot}: the first configuration has the voters ${first.voters.join(", ")}, and the header has others`;
  invalid(where, "", problem, 'Write the first voters in "voters"');
}

/**
 * A quorum cannot be counted if the voters seem to change without a configuration.
 *
 * @throws TraceFormatError
 */
function requireKnownChanges(
  ended: Ended,
  term: number,
  cannot: string,
  where: FileLocation,
): void {
  const { facts, members } = ended;
  const unlisted = [...facts.servers.keys()].slice(facts.header.servers.length);
  if (unlisted.length > 0 && !members.mayChange) {
    const problem = `${cannot}: neither the header nor a configuration names ${unlisted.join(", ")}`;
    const remedy =
      'List all servers, and give each entry that changes the voters a "configuration"';
    invalid(where, "", problem, remedy);
  }
  const unmarked = unmarkedChange(ended, term);
  if (unmarked === undefined) return;
  const problem = `${cannot}: ${nameOf(unmarked)} seems to change the members, but has no "configuration"`;
  invalid(
    where,
    "",
    problem,
    "Give it one, with the voters from there on, even if they stay the same",
  );
}

/**
 * A clause that names a server, not the leader, that has collected the votes of a term; or null.
 */
export function appointmentIn({ leaders, servers }: Facts, term: number): string | null {
  const leader = leaders.get(term)?.server;
  const ballots = leader?.tenures.get(term)?.ballots ?? [];
  if (!leader || ballots.some(({ candidate }) => candidate === leader.name)) return null;
  const other = [...servers.values()].find(
    (it) => it !== leader && it.tenures.get(term)?.voters.size,
  );
  if (other === undefined) return null;
  return `${leader.name} leads term ${term}, but did not collect the votes itself: ${other.name} did`;
}

/** Whether a rule may be false only because the servers have run before the first line. */
function mayBeginLate({ facts }: Ended, rule: WireRuleName, term: number): boolean {
  const { firstTerm, header, servers, leaders } = facts;
  if (header.voters.length === 1) return false;
  const leader = leaders.get(firstTerm)?.server;
  const hasAsked = (server: WireServer) =>
    server.tenures.get(firstTerm)?.ballots.some((it) => it.candidate === server.name);
  const showsElection = leader ? hasAsked(leader) : [...servers.values()].some(hasAsked);
  // The first election of a new cluster is in term 1, or in term 2 behind a first configuration.
  if (rule === "ClaimsOwnLog") return !showsElection || firstTerm > 2;
  return !showsElection && term === firstTerm;
}

/** The last configuration among the entries that all servers begin with. */
function configurationOfStart({ facts, start }: Ended): Voters | undefined {
  let last: { readonly index: number; readonly members: Voters } | undefined;
  for (const { entries } of facts.logs.stretches.values())
    for (const [index, { entry }] of entries)
      if (entry.configuration && index <= start && index > (last?.index ?? NO_INDEX))
        last = { index, members: entry.configuration };
  return last?.members;
}

const WORDS_OF_CHANGES = /conf(ig|_?change)|member|voter|(add|remove)_?(node|server|peer)/i;

/**
 * An entry up to a term that speaks of members and names a server, if no entry is a configuration.
 */
function unmarkedChange({ facts, start }: Ended, lastTerm: number): LogPoint | undefined {
  let found: LogPoint | undefined;
  for (const { term, entries } of facts.logs.stretches.values()) {
    for (const [index, { entry }] of entries) {
      // One configuration anywhere shows that the logger marks changes. So the search goes on after
      // a find.
      if (entry.configuration !== undefined) return undefined;
      if (found !== undefined || term > lastTerm || index <= start) continue;
      const json = entryJson({ ...entry, term: undefined });
      if (WORDS_OF_CHANGES.test(json) && wordsOf(json).some((word) => facts.servers.has(word)))
        found = { index, term };
    }
  }
  return found;
}
