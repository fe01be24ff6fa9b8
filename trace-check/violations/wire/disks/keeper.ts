/**
 * Holds the disk of one server against its promises, line by line: the promises and the rules of
 * spec/extensions/PowerLoss.tla. Each promised entry is compared once, and then only if a write
 * touches it.
 */
import { firstPosition } from "../../../../src/support/collections.ts";
import type { Store } from "../../../kernel/read/decode-stored.ts";
import type { At } from "../../../read/wire/format.ts";
import type { DiskChange } from "../../../read/wire/stored.ts";
import type { DiskDoubt } from "../../../verdict/assumptions.ts";
import type { WireFinding } from "../findings.ts";
import { type Logs, nameOf } from "../logs.ts";
import { Disk, type Replaced } from "./disk.ts";
import type { DiskRuleName } from "./rules.ts";
import type { Unlogged } from "./steps.ts";

/** What all servers of a trace share. */
export interface Surroundings {
  readonly stores: readonly Store[];
  readonly start: number;
  readonly logs: Logs;
  accuse(finding: WireFinding): void;
  doubt(name: DiskDoubt | "hiddenChange", at: At): void;
}

/** A line that others rely on, and the request that it answers. */
export interface Promising {
  readonly term: number;
  readonly at: At;
  readonly request?: At | undefined;
  /** What the server does there, such as "votes for n1". */
  readonly deed: string;
}

const eventsOf = ({ at, request }: Promising) => (request === undefined ? [at] : [request, at]);

export class Keeper {
  readonly disk: Disk;
  /** The last write of each part of the disk. */
  readonly lastWrite: { ballot?: At; log?: At } = {};
  readonly #name: string;
  readonly #around: Surroundings;
  /** The last term that others rely on, and the vote in it. */
  #shown: (Promising & { readonly vote: string }) | undefined;
  /** It must keep the log of that term's leader up to this index. */
  #promised: (Promising & { readonly index: number }) | undefined;
  /** Its last request for votes. Those votes may arrive after a restart. */
  #campaign: { readonly term: number; readonly at: At } | undefined;
  /** The terms of the leaders that it has heard, in rising order. */
  readonly #heard: number[] = [];
  /** Each `term server` that has asked it for a vote, or has sent it entries. */
  readonly #askers = new Set<string>();
  readonly #leaders = new Set<string>();
  /** The `term server` of a vote that its disk has had since before that server asked. */
  #tornVote: string | undefined;
  /** The highest term that it has been asked in. */
  #askedIn = 0;
  /** The disk may have any entry of at most this term, up to this index. */
  #unlogged: Unlogged = { term: -1, index: -1 };
  /** Whether the lines show these, or an unlogged write may have changed them. */
  readonly #knows = { term: true, vote: true };

  constructor(name: string, around: Surroundings) {
    this.#name = name;
    this.#around = around;
    this.disk = new Disk(around.start, { logsSnapshots: around.stores.includes("snapshots") });
  }

  // What the server learns.

  takeUnlogged({ term, index }: Unlogged): void {
    const old = this.#unlogged;
    this.#unlogged = { term: Math.max(old.term, term), index: Math.max(old.index, index) };
    Object.assign(this.#knows, { term: false, vote: false });
  }

  takeRequest(term: number, peer: string): void {
    this.#askers.add(`${term} ${peer}`);
    this.#askedIn = Math.max(this.#askedIn, term);
  }

  /** A later leader that lacks a promised entry ends the promise there. Nobody can commit that entry. */
  hearLeader(term: number, peer: string): void {
    this.#leaders.add(`${term} ${peer}`);
    if (this.#around.logs.endOf(term) === undefined) return;
    const position = firstPosition(this.#heard, (it) => it >= term);
    if (this.#heard[position] !== term) this.#heard.splice(position, 0, term);

    const promised = this.#promised;
    if (promised === undefined || promised.term >= term) return;
    this.#promised = { ...promised, index: this.#findShared(promised.term, promised.index, term) };
  }

  /** Without lines for snapshots, a received one counts as stored. */
  receiveSnapshot(index: number): void {
    if (!this.#logs("snapshots")) this.disk.cover(index);
  }

  // What it promises.

  /** A request for votes binds nobody until the candidate counts the votes. */
  ask(term: number, at: At): void {
    if (term > (this.#campaign?.term ?? 0)) this.#campaign = { term, at };
    if (!this.hasTerm(term)) this.#around.doubt("CampaignIsStored", at);
    this.#checkCampaign(at);
    if (this.disk.oldTail) this.#doubtLog("LogHasNoOldTail", at);
  }

  /** Others rely on this term, and on this vote unless it is "". */
  show(line: Promising, vote = ""): void {
    const shown = this.#shown;
    const isNews = line.term > (shown?.term ?? 0) || (line.term === shown?.term && vote !== "");
    if (!isNews) return;
    this.#shown = { ...line, vote };
    this.#checkBallot(line.at);
  }

  /** Others rely on its copy of the log of that term's leader, up to an index. */
  promise(line: Promising, end: number): void {
    const { term, at } = line;
    // A thread may log a reply after a later leader has ended the promise.
    const later = this.#heard.slice(firstPosition(this.#heard, (it) => it > term));
    const index = later.reduce((low, each) => this.#findShared(term, low, each), end);
    const old = this.#promised;
    const kept = old?.index ?? this.#around.start;
    if (index > kept || old === undefined) this.#promised = { ...line, index };
    else if (term > old.term) this.#promised = { ...old, term };
    if (this.disk.oldTail && index >= this.disk.base.index) this.#doubtLog("LogHasNoOldTail", at);

    const held = Math.max(kept, this.disk.base.index, this.#findUnloggedEnd(term));
    for (let each = Math.min(held + 1, index); each <= index; each++) {
      if (this.hasEntry(term, each)) continue;
      const found = this.disk.termAt(each);
      const has = found === undefined ? `no entry ${each}` : nameOf({ index: each, term: found });
      const text = `${this.#name} ${line.deed}, but its disk has ${has}`;
      this.#accuse("EntryIsStored", line, at, text, [this.lastWrite.log]);
      return;
    }
  }

  // What its disk has.

  hasTerm(term: number): boolean {
    const highest = this.#knows.term ? this.disk.term : this.#unlogged.term;
    return !this.#logs("term") || highest >= term;
  }

  /** Whether the disk had this vote before its candidate asked, and has kept it. */
  hasTornVote(term: number, candidate: string): boolean {
    return this.#tornVote === `${term} ${candidate}`;
  }

  /** Whether the disk has the entry that the leader of a term has at an index. */
  hasEntry(term: number, index: number): boolean {
    if (!this.#logs("entries") || index <= this.disk.base.index) return true;
    const wanted = this.#around.logs.pointAt(term, index)?.term;
    const found = this.disk.termAt(index);
    return (found !== undefined && found === (wanted ?? found)) || this.mayHave(index, wanted);
  }

  /** Whether an unlogged write may have stored this entry. */
  mayHave(index: number, term = 0): boolean {
    return index <= this.#unlogged.index && term <= this.#unlogged.term;
  }

  /** How far the log on the disk may reach. */
  get reach(): number {
    return this.#logs("entries") ? Math.max(this.disk.last, this.#unlogged.index) : Infinity;
  }

  write(changes: readonly DiskChange[], at: At): void {
    const replaced = this.disk.write(changes);
    for (const change of changes) this.#learnFrom(change);

    if (changes.some((it) => (it.term ?? it.vote ?? it.voteTerm) !== undefined)) {
      if (this.#logs("term")) this.#checkBallot(at);
      if (this.#logs("term")) this.#checkAsked(at);
      this.lastWrite.ballot = at;
    }
    if (replaced.size > 0 || changes.some((it) => it.snapshot !== undefined)) {
      this.#checkReplaced(replaced, at);
      this.#checkShape(at);
      this.lastWrite.log = at;
    }
  }

  /** A logged write ends the doubt about what it overwrites. */
  #learnFrom({ term, vote, first = 0, terms = [] }: DiskChange): void {
    const unlogged = this.#unlogged;
    if (vote !== undefined) this.#knows.vote = true;
    if (term !== undefined && !this.#knows.term) {
      this.#knows.term = true;
      this.#unlogged = { ...unlogged, term: Math.min(unlogged.term, term) };
    }
    const later = terms.findIndex((it) => it > this.#unlogged.term);
    if (later >= 0 && first + later <= unlogged.index)
      this.#unlogged = { ...this.#unlogged, index: first + later - 1 };
  }

  #checkBallot(at: At): void {
    const shown = this.#shown;
    if (shown === undefined) return;
    const { term, vote, deed } = shown;
    const say = (has: string) =>
      at === shown.at
        ? `${this.#name} ${deed}, but its disk has ${has}`
        : `${this.#name} ${deed}, and then its disk has ${has}`;

    if (!this.hasTerm(term)) {
      const text = say(`term ${this.disk.term}`);
      this.#accuse("TermIsStored", shown, at, text, [this.lastWrite.ballot]);
    } else if (vote !== "" && !this.#keepsVote(term, vote)) {
      const found = this.disk.voteIn(term);
      const text = say(`${found === "" ? "no vote" : `a vote for ${found}`} in that term`);
      this.#accuse("VoteIsStored", shown, at, text, [this.lastWrite.ballot]);
    }
  }

  #keepsVote(term: number, vote: string): boolean {
    const { disk } = this;
    const isKnown = this.#knows.vote && this.#knows.term;
    if (!this.#logs("vote") || (!isKnown && term <= this.#unlogged.term)) return true;
    // Without lines for the term, a vote may belong to any term that the server has reached.
    const mayHaveLeft = this.#logs("term") ? disk.term > term : this.#askedIn > term;
    const found = this.#logs("term") ? disk.voteIn(term) : disk.vote;
    // Some Rafts store the term's leader as their vote. No other candidate can win that term.
    return mayHaveLeft || found === vote || this.#leaders.has(`${term} ${found}`);
  }

  #checkAsked(at: At): void {
    const { vote, voteTerm, term } = this.disk;
    const isKnown = this.#knows.vote && (voteTerm ?? term) > this.#unlogged.term;
    const ballot = `${voteTerm ?? term} ${vote}`;
    const isUnasked = vote !== "" && vote !== this.#name && !this.#askers.has(ballot);
    this.#tornVote = isUnasked || this.#tornVote === ballot ? ballot : undefined;
    if (isKnown && isUnasked) this.#around.doubt("VoteWasAsked", at);
  }

  #checkReplaced(replaced: Replaced, at: At): void {
    const promised = this.#promised;
    if (promised === undefined) return;
    for (const [index, term] of replaced) {
      if (term === undefined || index > promised.index || this.mayHave(index, term)) continue;
      if (this.disk.termAt(index) === term || this.hasEntry(promised.term, index)) continue;
      const text = `${this.#name} ${promised.deed}, and then deletes ${nameOf({ index, term })} from its disk`;
      this.#accuse("EntryIsStored", promised, at, text, [], index);
      return;
    }
  }

  #checkShape(at: At): void {
    const { base, last, hasGap, oldTail } = this.disk;
    if (hasGap) this.#doubtLog("LogHasNoGap", at);
    // A restart can see that a log conflicts with the snapshot, so that may last until the reply.
    if (oldTail?.followsSnapshot === false) this.#doubtLog("LogHasNoOldTail", at);
    if (!this.hasTerm(this.disk.termAt(last) ?? 0)) this.#around.doubt("TermCoversLog", at);
    this.#checkCampaign(at);
    if (this.hasTerm(base.term)) return;
    const text = `${this.#name} stores a snapshot up to ${nameOf(base)}, but its disk has term ${this.disk.term}`;
    this.#accuse("TermIsStored", { term: base.term, at, deed: "" }, at, text, [
      this.lastWrite.ballot,
    ]);
  }

  /** After a crash it could win an unstored term, with entries of a later one in its log. */
  #checkCampaign(at: At): void {
    const { last } = this.disk;
    const [campaign, term = 0] = [this.#campaign, this.disk.termAt(last)];
    if (campaign === undefined || term < campaign.term || this.hasTerm(campaign.term)) return;
    const text = `${this.#name} asks for votes in term ${campaign.term} and stores ${nameOf({ index: last, term })}, but its disk has term ${this.disk.term}`;
    this.#accuse("TermIsStored", { ...campaign, deed: "" }, at, text, [this.lastWrite.ballot]);
  }

  /** Unlogged writes may have filled a gap, or deleted a tail. */
  #doubtLog(name: DiskDoubt, at: At): void {
    if (this.#unlogged.index <= this.disk.base.index) this.#around.doubt(name, at);
  }

  /** How much of the log of a term's leader may be in unlogged writes. */
  #findUnloggedEnd(term: number): number {
    const { term: highest, index } = this.#unlogged;
    if (!this.#logs("entries")) return Infinity;
    return Math.min(index, this.#around.logs.lastUpTo(term, highest)?.index ?? this.#around.start);
  }

  /** How much of one leader's log up to an index a later leader is known to have. */
  #findShared(term: number, index: number, later: number): number {
    const { logs, start } = this.#around;
    const point = logs.pointAt(term, index);
    return Math.min(index, (point && logs.shared(point, later))?.index ?? start);
  }

  #logs(store: Store): boolean {
    return this.#around.stores.includes(store);
  }

  #accuse(
    rule: DiskRuleName,
    line: Promising,
    at: At,
    text: string,
    writes: readonly (At | undefined)[],
    index?: number,
  ): void {
    const evidence = [...eventsOf(line), ...writes].filter((it) => it !== undefined && it !== at);
    const indexes = index === undefined ? [] : [index];
    this.#around.accuse({ rule, term: line.term, at, evidence: evidence as At[], text, indexes });
  }
}
