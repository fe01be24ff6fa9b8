/**
 * What a wire trace leaves out. If a rule may be false only because of such a gap, no server is
 * blamed. A question names what to log.
 */

import { withArticle } from "../../../src/support/counted.ts";
import { FormatError } from "../../../src/trace/error.ts";
import type { FileLocation } from "../../read/files/traces.ts";
import type { LoggedMessage } from "../../read/handlers/call.ts";
import { entryJson, wordsOf } from "../../read/handlers/entries.ts";
import type { MessageEvent } from "../../read/wire/format.ts";
import { NO_INDEX } from "../../read/wire/format.ts";
import { findQuestion, readsAny, type Value } from "../../verdict/doubt.ts";
import { Question } from "../../verdict/question.ts";
import type { QuestionCause } from "../../verdict/questions.ts";
import type { Facts } from "./facts.ts";
import type { WireFinding } from "./findings.ts";
import type { Ended } from "./leaders.ts";
import { type LogPoint, nameOf } from "./logs.ts";
import type { Voters } from "./members.ts";
import { isSameSet } from "./quorums.ts";
import { ALL_WIRE_RULES, WIRE_RULES, type WireRuleName } from "./rules.ts";

/** What programs call an entry that changes the members. */
const WORDS_OF_CHANGES = /conf(ig|_?change)|member|voter|(add|remove)_?(node|server|peer)/i;

type Field = keyof LoggedMessage;

/** The fields that the rules need, by the type of message. */
const NEEDED: Readonly<Record<string, readonly Field[]>> = {
  RequestVoteRequest: ["lastLogIndex", "lastLogTerm"],
  RequestVoteResponse: ["voteGranted"],
  AppendEntriesRequest: ["prevLogIndex", "prevLogTerm", "leaderCommit", "entries"],
  AppendEntriesResponse: ["success"],
};

/** By field: the values that are in doubt if it is never logged. */
const DOUBTED_WITHOUT: Partial<Record<Field, readonly Value[]>> = {
  lastLogIndex: ["logEnd"],
  lastLogTerm: ["logEnd"],
  voteGranted: ["receivedVotes", "ownEntries"],
  prevLogIndex: ["acknowledgements", "requestEnd", "entryIndex"],
  entries: ["acknowledgements", "requestEnd"],
  success: ["acknowledgements"],
  leaderCommit: ["receivedCommit"],
};

/** One lost line puts these in doubt. */
const IN_ANY_LINE: readonly Value[] = [
  "message",
  "receivedVotes",
  "acknowledgements",
  "receivedEntries",
];

/** Whether a finding rests on the absence of a line, so that a lost one could explain it. */
export function restsOnAbsence({ rule, isWrongCommand }: WireFinding): boolean {
  return !isWrongCommand && readsAny(ALL_WIRE_RULES[rule], IN_ANY_LINE);
}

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
    const rules = isLacking ? Object.entries(WIRE_RULES) : [];
    return rules.filter(([, rule]) => readsAny(rule, ["logEnd"])).map(([name]) => name);
  }

  get #neverLogged(): readonly (readonly [Field, FileLocation])[] {
    return [...this.#missing].filter(([field]) => !this.#logged.has(field));
  }

  /**
   * The question, if a rule may be false only because this design does not show what it needs.
   *
   * @param where the event that breaks the rule
   */
  askAboutDesign(
    { facts }: Ended,
    { rule, term }: WireFinding,
    where: FileLocation,
  ): Question | null {
    const ofFields = this.#neverLogged.map(([field, first]) => ({
      doubts: DOUBTED_WITHOUT[field] ?? [],
      askAbout: () => ask(rule, first, this.#describeLack(field)),
    }));
    const askAboutAppointment = () => {
      const problem = term === facts.firstTerm && appointmentIn(facts, term);
      return problem ? ask(rule, where, { cause: "appointedLeader", problem }) : null;
    };
    return findQuestion(ALL_WIRE_RULES[rule], [
      ...ofFields,
      { doubts: ["receivedVotes"], askAbout: askAboutAppointment },
    ]);
  }

  /** The same, if the logger leaves out receipts, ids or the voters. */
  askAboutLogging(ended: Ended, { rule, term }: WireFinding, where: FileLocation): Question | null {
    // A quorum needs the replies, and the right voters.
    const askAboutQuorum = (type: string) =>
      this.#askForReceipts(rule, type) ??
      ask(rule, where, findOtherFirstVoters(ended)) ??
      ask(rule, this.#orphans.get(type), WITHOUT_ID) ??
      ask(rule, where, findUnknownChange(ended, term));

    return findQuestion(ALL_WIRE_RULES[rule], [
      {
        doubts: ["receivedEntries"],
        askAbout: () => this.#askForReceipts(rule, "AppendEntriesRequest"),
      },
      { doubts: ["receivedVotes"], askAbout: () => askAboutQuorum("RequestVoteResponse") },
      { doubts: ["acknowledgements"], askAbout: () => askAboutQuorum("AppendEntriesResponse") },
    ]);
  }

  #describeLack(field: Field): Lack {
    const others = this.#neverLogged.flatMap(([other]) => (other === field ? [] : other));
    const nor = others.length === 0 ? "" : `, nor ${others.join(" or ")}`;
    const remedy = nor === "" ? "Log it" : "Log them";
    return { cause: "missingField", field, problem: `no message has this field${nor}`, remedy };
  }

  #askForReceipts(rule: WireRuleName, type: string): Question | null {
    if (this.#received.has(type)) return null;
    const problem = `no line logs ${withArticle(type)} as received`;
    return ask(rule, this.#sent.get(type), {
      cause: "unloggedHandler",
      problem,
      remedy: "Log each message at the server that gets it too",
    });
  }
}

/** What a trace lacks. */
interface Lack {
  readonly cause: QuestionCause;
  readonly field?: string;
  readonly problem: string;
  readonly remedy?: string;
}

const WITHOUT_ID: Lack = {
  cause: "missingReplyId",
  field: "id",
  problem: "this reply has no id, and no request has its term",
};

/** Null unless there is a lack, and a line that shows it. */
function ask(
  rule: WireRuleName,
  where: FileLocation | undefined,
  lack: Lack | null,
): Question | null {
  if (where === undefined || lack === null) return null;
  return new Question(where, { ...lack, problem: `${rule} cannot be checked: ${lack.problem}` });
}

/** A quorum cannot be counted if the header contradicts the first configuration. */
function findOtherFirstVoters(ended: Ended): Lack | null {
  const first = configurationOfStart(ended);
  if (first === undefined || isSameSet(first.voters, ended.facts.header.voters)) return null;
  return {
    cause: "wrongVoters",
    problem: `the first configuration has the voters ${first.voters.join(", ")}, and the header has others`,
  };
}

/** A quorum cannot be counted if the voters seem to change without a configuration. */
function findUnknownChange(ended: Ended, term: number): Lack | null {
  const { facts, members } = ended;
  const unlisted = [...facts.servers.keys()].slice(facts.header.servers.length);
  if (unlisted.length > 0 && !members.mayChange)
    return {
      cause: "missingConfiguration",
      problem: `neither the header nor a configuration names ${unlisted.join(", ")}`,
    };

  const unmarked = unmarkedChange(ended, term);
  if (unmarked === undefined) return null;
  return {
    cause: "missingConfiguration",
    problem: `${nameOf(unmarked)} seems to change the members, but has no "configuration"`,
    remedy: "Give it one, with the voters from there on, even if they stay the same",
  };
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

/** The last configuration among the entries that all servers begin with. */
function configurationOfStart({ facts, start }: Ended): Voters | undefined {
  let last: { readonly index: number; readonly members: Voters } | undefined;
  for (const { entries } of facts.logs.stretches.values())
    for (const [index, { entry }] of entries)
      if (entry.configuration && index <= start && index > (last?.index ?? NO_INDEX))
        last = { index, members: entry.configuration };
  return last?.members;
}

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
