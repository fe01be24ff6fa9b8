/**
 * The entries that a server must still have, because it has acknowledged them. It goes by the logged
 * requests and replies alone. Where those leave a doubt, an entry counts as not kept.
 */
import { NONE } from "../read/json.ts";
import type { Message } from "../read/read-message.ts";

/** What a server has acknowledged to earlier leaders is forgotten. */
const MAX_LEADERS = 16;

/** What a server has got from the leader of one term. */
interface Share {
  readonly term: number;
  /** By the term of an entry: the highest index in a request. One term's entries follow each other. */
  readonly lastIndexes: Map<number, number>;
  /** The lowest index in a request at which the leader's entry has the leader's term. */
  ownIndex: number;
  /** The server has acknowledged the leader's log up to here, and no later leader has replaced it. */
  kept: number;
  /** The server may have stored entries up to here. */
  reach: number;
  /** The same for the entries of leaders that have no share of their own. */
  otherReach: number;
  /** Whether a request that no line has may have replaced its entries. */
  mayBeReplaced: boolean;
}

export class KeptEntries {
  /** How often a later leader may have replaced acknowledged entries. */
  replacements = 0;
  /** How often it may have stored entries. */
  stores = 0;
  /** The earliest term first. */
  #shares: Share[] = [];
  /** An upper bound for its commit index. */
  #committed: number;
  /** The highest snapshot that it has received. */
  #snapshot: number;

  /** @param start how many committed entries it may begin with */
  constructor(start: number) {
    this.#committed = start;
    this.#snapshot = start;
  }

  /** Whether it must have this entry when a request of a term arrives. */
  has(index: number, indexTerm: number | undefined, term: number): boolean {
    if (indexTerm === undefined) return false;
    for (const share of this.#shares) {
      const isSafe = !share.mayBeReplaced || term <= share.term + 1;
      if (isSafe && index <= share.kept && index <= (share.lastIndexes.get(indexTerm) ?? 0))
        return true;
    }
    return false;
  }

  /**
   * Whether a snapshot may have taken the place of an entry. A server then cannot compare its term.
   * But it knows the term of the last entry of its log, unless a leader's snapshot ends there.
   *
   * @param mayFollow whether a request without a reply may have brought the next entry
   */
  mayBeCompacted(index: number, { mayFollow }: { mayFollow: boolean }): boolean {
    if (index <= this.#snapshot) return true;
    const mayHaveLater = this.#shares.some((it) => Math.max(it.reach, it.otherReach) > index);
    return index <= this.#committed && (mayFollow || mayHaveLater);
  }

  /** It rejects a leader's request behind this index. So it lacks that entry, if no snapshot has it. */
  lack(term: number, index: number): void {
    const share = this.#findShare(term);
    if (share !== undefined && index > Math.max(this.#committed, this.#snapshot, share.kept))
      share.reach = Math.min(share.reach, index - 1);
  }

  /** It may know that the entries up to here are committed. */
  learnCommit(index = 0): void {
    this.#committed = Math.max(this.#committed, index);
  }

  /** It may have stored the log of one term's leader up to here. */
  store(term: number, index: number): void {
    this.stores++;
    const [share, oldest] = [this.#findShare(term), this.#shares[0]];
    if (share !== undefined) share.reach = Math.max(share.reach, index);
    else if (oldest !== undefined) oldest.otherReach = Math.max(oldest.otherReach, index);
  }

  /** It may lead a term. A leader may write entries, and never send them. */
  lead(term: number): void {
    this.#enter(term);
    this.store(term, Number.POSITIVE_INFINITY);
  }

  /** It may have handled a request that no line has. */
  missRequest(): void {
    for (const share of this.#shares) share.mayBeReplaced = true;
  }

  /** It receives an AppendEntries or a snapshot. */
  receive(request: Message, term: number): void {
    const { kind, index, indexTerm, entries = NONE, leaderCommit } = request;
    if (kind === "Commit")
      this.#snapshot = Math.max(this.#snapshot, index ?? Number.POSITIVE_INFINITY);
    else this.learnCommit(leaderCommit ?? Number.POSITIVE_INFINITY);

    this.#enter(term);
    if ((this.#shares[0]?.term ?? term) < term) this.#replace(request, term);
    const share = this.#findShare(term);
    if (share === undefined || index === undefined) return;
    addEntry(share, index, indexTerm);
    let at = index;
    for (const entry of entries) addEntry(share, ++at, entry.term);
  }

  /** It acknowledges the log of one term's leader up to an index. */
  acknowledge(term: number, index: number): void {
    const share = this.#shares.at(-1);
    // A thread may send the reply after a later leader has replaced those entries.
    if (share?.term !== term) return;
    share.kept = Math.max(share.kept, index);
    share.mayBeReplaced = false;
    // With an entry of this term, its log has nothing that this leader lacks.
    if (index >= share.ownIndex && this.#shares.length > 1) this.#shares = [share];
  }

  /** A request changes a log only from the first entry that the log does not have. */
  #replace({ index = 0, indexTerm, entries }: Message, term: number): void {
    let first = index;
    if (index === 0 || this.has(index, indexTerm, term)) {
      const offset = entries?.findIndex((it, at) => !this.has(index + at + 1, it.term, term)) ?? 0;
      if (offset < 0) return;
      first = index + offset + 1;
    }
    for (const share of this.#shares)
      if (share.term < term && share.kept >= first) {
        share.kept = first - 1;
        this.replacements++;
      }
  }

  #findShare(term: number): Share | undefined {
    return this.#shares.findLast((it) => it.term === term);
  }

  #enter(term: number): void {
    if (term <= (this.#shares.at(-1)?.term ?? -1)) return;
    const oldest = this.#shares.length >= MAX_LEADERS ? this.#shares.shift() : undefined;
    this.#shares.push({
      term,
      lastIndexes: new Map(),
      ownIndex: Number.POSITIVE_INFINITY,
      kept: 0,
      reach: 0,
      otherReach: Math.max(oldest?.reach ?? 0, oldest?.otherReach ?? 0),
      mayBeReplaced: false,
    });
  }
}

function addEntry(share: Share, index: number, term: number | undefined): void {
  if (term && index > (share.lastIndexes.get(term) ?? 0)) share.lastIndexes.set(term, index);
  if (term === share.term) share.ownIndex = Math.min(share.ownIndex, index);
}
