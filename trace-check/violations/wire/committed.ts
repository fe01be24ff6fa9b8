/** Goes through the terms in their order: what may be committed, and what must then stay. */

import { firstPosition } from "../../../src/support/collections.ts";
import { truncate } from "../../../src/support/text.ts";
import type { LoggedEntry } from "../../read/handlers/call.ts";
import { carries, entryJson } from "../../read/handlers/entries.ts";
import type { At } from "../../read/wire/format.ts";
import { NO_INDEX } from "../../read/wire/format.ts";
import { highestBelief, highestStandingClaim } from "./commit-claims.ts";
import { contrastCommands } from "./contrast.ts";
import type { Applied, Claim, WireServer } from "./facts.ts";
import { type Ended, Leadership, mayCommitUnseen } from "./leaders.ts";
import { type CarriedEntry, type LogPoint, nameOf } from "./logs.ts";

/** How much may be committed when a term ends. */
interface TermReach {
  readonly term: number;
  readonly index: number;
  /** How much the leaders up to this term have decided. */
  readonly claimed: number;
}

const MAX_COMMAND_LENGTH = 60;

export const commandText = (json: string | undefined) =>
  truncate(json ?? "nothing", MAX_COMMAND_LENGTH);

/**
 * By term: the highest commit that no lines can justify, and none need to. It is in a snapshot of a
 * single voter, in a snapshot whose sending is not logged, or named by another message.
 */
function uncheckedCommits({ facts, members }: Ended): ReadonlyMap<number, number> {
  const highest = new Map(facts.named);
  for (const server of facts.servers.values()) {
    for (const [term, { commits, heardSnapshot }] of server.tenures) {
      const heard = heardSnapshot?.index ?? NO_INDEX;
      const sent = commits.findLast(({ isSnapshot }) => isSnapshot)?.index ?? NO_INDEX;
      // A receiver has logged a snapshot beyond all that its sender's lines call committed.
      const unlogged = heard > (commits.at(-1)?.index ?? NO_INDEX) ? heard : NO_INDEX;
      const index = members.mayLeadAlone.has(server.name) ? Math.max(heard, sent) : unlogged;
      if (index > (highest.get(term) ?? NO_INDEX)) highest.set(term, index);
    }
  }
  return highest;
}

export class Commits {
  /** The highest index that a leader has called committed, or has applied by its own count. */
  claimed = NO_INDEX;
  readonly #ended: Ended;
  readonly #reaches: TermReach[] = [];

  /**
   * Checks the leader of each term, the earliest first. It carries two values from term to term.
   * `reach` is the most that may be committed, and excuses later commits up to there. `mustStay` is
   * the highest entry that a leader has decided, which each later leader must have.
   */
  constructor(ended: Ended) {
    this.#ended = ended;
    const { leaders, logs } = ended.facts;
    let reach = ended.start;
    let mustStay: (LogPoint & { readonly at: At }) | undefined;
    const unchecked = uncheckedCommits(ended);
    for (const term of [...new Set([...leaders.keys(), ...unchecked.keys()])].sort(
      (a, b) => a - b,
    )) {
      const server = leaders.get(term)?.server;
      if (server !== undefined) reach = new Leadership(ended, term, server, reach).check();
      reach = Math.max(reach, unchecked.get(term) ?? NO_INDEX);
      if (server !== undefined && mustStay !== undefined) this.#requireKept(mustStay, term);
      const decided = server && this.#decidedBy(server, term, reach);
      this.claimed = Math.max(this.claimed, decided?.index ?? NO_INDEX);
      this.#reaches.push({ term, index: reach, claimed: this.claimed });
      const believed = server && highestBelief(ended.facts, server.tenure(term));
      const claim =
        (believed?.index ?? NO_INDEX) > (decided?.index ?? NO_INDEX) ? believed : decided;
      if (claim === undefined) continue;
      const point = logs.pointAt(term, Math.min(claim.index, logs.endOf(term)?.index ?? NO_INDEX));
      if (point && point.index > (mustStay?.index ?? ended.start))
        mustStay = { ...point, at: claim.at };
    }
  }

  /**
   * The highest index that a leader has rightly called committed, or has applied by its own count.
   *
   * @param reach how much may be committed when the term ends
   */
  #decidedBy(server: WireServer, term: number, reach: number): Claim | undefined {
    const { start } = this.#ended;
    const tenure = server.tenure(term);
    let highest = highestStandingClaim(this.#ended.facts, tenure);
    if (mayCommitUnseen(this.#ended, server, term)) return highest;
    for (const applied of tenure.counted) {
      const isHigher = applied.index > Math.max(start, highest?.index ?? NO_INDEX);
      if (isHigher && !applied.isEarly && applied.index <= reach) highest = applied;
    }
    return highest;
  }

  /**
   * The committed entry at an index, or else that of the last leader. Undefined if no line shows
   * it.
   */
  entryAt(index: number): LoggedEntry | undefined {
    const { logs } = this.#ended.facts;
    const term = [...this.#committers(index)].at(-1) ?? this.#reaches.at(-1)?.term;
    const point = term === undefined ? undefined : logs.pointAt(term, index);
    return point && logs.entryAt(point)?.entry;
  }

  /** How much may be committed when a term ends. */
  committedBy(term: number): number {
    const position = firstPosition(this.#reaches, (it) => it.term > term);
    const { start, findHiddenCommit } = this.#ended;
    return Math.max(this.#reaches[position - 1]?.index ?? start, findHiddenCommit(term));
  }

  /**
   * Checks OneEntryPerIndex: as far as messages show it, the log of a later leader has the
   * committed entry.
   */
  #requireKept(committed: LogPoint & { readonly at: At }, term: number): void {
    const { logs, findings } = this.#ended.facts;
    const end = logs.endOf(term);
    if (end === undefined) return;
    // Messages may show only the beginning of the leader's log. A different term at the last index
    // that both reach is enough, since equal entries have equal logs before them.
    const index = Math.min(committed.index, end.index);
    const was = logs.pointBelow(committed, index);
    const is = logs.pointAt(term, index);
    if (!was || !is) this.#requireWrittenBehind(committed, term);
    if (!was || !is || was.term === is.term || index <= this.#ended.start) return;
    const text = `${nameOf(was)} was committed, but the leader of term ${term} has an entry of term ${is.term} there`;
    const at = (is.term === term ? logs.entryAt(is)?.firstSent : undefined) ?? end.at;
    findings.add({
      rule: "OneEntryPerIndex",
      term,
      at,
      evidence: [committed.at],
      text,
      indexes: [index],
    });
  }

  /** Missing lines may hide the term of a committed entry. It is still earlier than this leader's. */
  #requireWrittenBehind(committed: LogPoint & { readonly at: At }, term: number): void {
    const { logs, findings, servers } = this.#ended.facts;
    const own = logs.stretches.get(term);
    if (own === undefined || own.low > committed.index || own.low <= this.#ended.start) return;
    if (![...servers.values()].some(({ missing }) => missing.isAny)) return;

    const text = `the log up to ${nameOf(committed)} was committed, but the leader of term ${term} has an entry of its own at index ${own.low}`;
    findings.add({
      rule: "OneEntryPerIndex",
      term,
      at: own.lowAt,
      evidence: [committed.at],
      text,
      indexes: [committed.index, own.low],
    });
  }

  /** Any server may send a snapshot, but only of what is committed. */
  checkSnapshots(): void {
    const { facts } = this.#ended;
    for (const server of facts.servers.values()) {
      for (const [term, { commits }] of server.tenures) {
        const claim = commits.findLast(({ isSnapshot }) => isSnapshot);
        if (!claim || claim.index <= this.committedBy(term)) continue;
        const text = `${server.name} sends a snapshot up to index ${claim.index} in term ${term}, but no leader can have committed that index`;
        const finding = { term, at: claim.at, evidence: [], text };
        const lacksMajority = this.#hasLed(server.name);
        facts.findings.add({ rule: "IsCommitted", ...finding, lacksMajority });
      }
    }
  }

  #hasLed(name: string): boolean {
    return [...this.#ended.facts.leaders.values()].some(({ server }) => server.name === name);
  }

  /** All servers must apply the same command at an index, and only a committed one. */
  checkApplied(): void {
    for (const [index, all] of this.#ended.facts.applied) {
      // A record has no command if its line logs none, or is a witness's. Such a record agrees with
      // any.
      const [first, second] = all.filter(({ command }) => command !== undefined);
      const other = all.find((it) => it.command && it.command.json !== first?.command?.json);
      if (first && second && other) {
        const [one, two] = contrastCommands(first.command?.json, other.command?.json);
        const text = `${first.server} applies ${one} at index ${index}, and ${other.server} applies ${two}`;
        const term = this.#ended.facts.lastTerm;
        const finding = { term, at: other.at, evidence: [first.at], text, isBetweenApplied: true };
        this.#ended.facts.findings.add({ rule: "OneEntryPerIndex", ...finding, indexes: [index] });
      }
      // The entries of the start count as committed, and no leader of the trace has written them.
      if (index <= this.#ended.start) continue;
      for (const each of all) {
        this.#requireCommitted(each, index);
        this.#requireCommand(each, index);
      }
    }
  }

  /**
   * The terms whose entry at an index may be the committed one. If no leader has called it
   * committed, that is any term that may have committed it.
   */
  *#committers(index: number): Generator<number> {
    const reaches = this.#reaches;
    const claimed = reaches[firstPosition(reaches, (it) => it.claimed >= index)];
    if (claimed !== undefined) yield claimed.term;
    else
      for (let at = firstPosition(reaches, (it) => it.index >= index); at < reaches.length; at++)
        yield (reaches[at] as TermReach).term;
  }

  /** Checks MayApply: some leader may have committed the index, and the server can know that. */
  #requireCommitted({ server, at, isEarly, count }: Applied, index: number): void {
    const { facts, members } = this.#ended;
    // Undefined if no term can have committed the index. `isEarly` says that nothing which the
    // server had received showed the index as committed.
    const [term] = this.#committers(index);
    if (term !== undefined && !isEarly) return;
    if (members.mayLeadAlone.has(server)) return;
    // Missing lines may have the commit, and may have told the server of it.
    const { missing } = facts.server(server);
    const lastHidden = missing.findLastTerm(at);
    const told = missing.findReceived(Math.max(lastHidden, 0), at);
    if (index <= Math.min(told, this.committedBy(lastHidden))) return;
    if (!isEarly && index <= this.committedBy(facts.lastTerm)) return;
    const why =
      term === undefined
        ? "which no leader can have committed"
        : "before it can know that it is committed";
    const text = `${server} applies index ${index}, ${why}${count ? `: ${count.text}` : ""}`;
    const evidence = count?.evidence ?? this.#lastRequestBefore(server, at);
    const finding = {
      term: count?.term ?? term ?? facts.lastTerm,
      at,
      evidence,
      text,
      indexes: [index],
    };
    const lacksMajority = count !== undefined || (term === undefined && this.#hasLed(server));
    facts.findings.add({ rule: "MayApply", ...finding, lacksMajority });
  }

  /**
   * A Raft may number its commands without the empty entries, and missing lines hide how many those
   * are. Each term adds one at most.
   */
  #mayBeRenumbered(command: NonNullable<Applied["command"]>, index: number): boolean {
    const { facts } = this.#ended;
    if (![...facts.servers.values()].some(({ missing }) => missing.isAny)) return false;

    for (let later = index + 1; later <= index + facts.lastTerm; later++) {
      const entry = this.entryAt(later);
      if (entry === undefined) return later <= this.claimed;
      if (carries(entry, command)) return true;
    }
    return false;
  }

  /**
   * The last request with entries that a server has received before a line. It shows a commit
   * index.
   */
  #lastRequestBefore(server: string, at: At): At[] {
    const { receipts } = this.#ended.facts.server(server);
    const last = receipts[firstPosition(receipts, (it) => it.request.at > at) - 1];
    return last === undefined ? [] : [last.request.at];
  }

  /**
   * Checks MayApply: the command is that of an entry which may be the committed one. An unknown
   * entry fits any.
   */
  #requireCommand({ server, at, command, term: shownTerm }: Applied, index: number): void {
    if (command === undefined) return;
    const { facts } = this.#ended;
    // `MayCommitOwn` of spec/checker/Wire.tla.
    if (index > this.claimed && this.#ended.members.soleVoters.has(server)) return;
    // A leader whose lines are missing may have committed another entry.
    if (index > this.claimed && index <= this.#ended.findHiddenCommit(facts.lastTerm)) return;
    // The first entry that contradicts the command. It is reported only if no other term's entry
    // fits.
    let other:
      | { readonly term: number; readonly point: LogPoint; readonly shown: CarriedEntry }
      | undefined;
    for (const term of this.#committers(index)) {
      const point = facts.logs.pointAt(term, index);
      const shown = point && facts.logs.entryAt(point);
      if (!point || !shown || carries(shown.entry, command)) return;
      other ??= { term, point, shown };
    }
    // No term can have committed the index. `#requireCommitted` has checked that.
    if (other === undefined || this.#mayBeRenumbered(command, index)) return;
    const { term, point, shown } = other;
    const { command: own, fields } = shown.entry;
    const content = own ?? (fields && entryJson({ fields }));
    const [applied, committed] = contrastCommands(command.json, content);
    const text = `${server} applies ${applied} at index ${index}, but the committed ${nameOf(point)} has ${committed}`;
    // The cause of a wrong entry may lie in a later term than its commit, and should be named
    // first.
    const late = Math.max(term, shownTerm);
    const finding = { term: late, at, evidence: [shown.at], text, isWrongCommand: true };
    facts.findings.add({ rule: "MayApply", ...finding, indexes: [index, point.index] });
  }
}
