/**
 * A logged commitIndex may be less than the spec's. So a made-up past could commit entry 3 while its
 * leader shows 2, and excuse a follower that shows 3. In a late handler trace, no line of a term may
 * therefore be ahead of that term's leader. That includes an answer whose request no line has.
 */
import type { Lines, Place } from "../read/lines.ts";
import type { Line } from "../read/read-line.ts";
import type { Spec } from "../spec.ts";
import { LASTING, need } from "../verdict.ts";

const IS_AHEAD = "this line takes more for committed than its leader shows";
const AHEAD = { ...LASTING, cause: "aheadOfLeader" } as const;

interface Term {
  /** The most that is committed, by the lines of its leader. Undefined until one shows that. */
  limit?: number;
  /** The highest index that its leader has logged as acknowledged or as committed. */
  supported: number;
  /** The lines that take more for committed, by rising index. */
  ahead: (Place & { readonly index: number })[];
}

export class ShownCommits {
  readonly #terms = new Map<number, Term>();
  /** By server: the last term that it has led. A leader may commit and step down in one call. */
  readonly #led = new Map<number, number>();
  readonly #lines: Lines;
  readonly #spec: Spec;
  /** The last entry that a made-up line has had. Later commits rest on logged acknowledgements. */
  #lastOld = 0;
  /** The end of the longest log in the first state. */
  readonly #lastAtStart: number;
  /** The highest index that any line has logged as acknowledged or as committed. */
  #supported = 0;

  constructor(lines: Lines, spec: Spec) {
    this.#lines = lines;
    this.#spec = spec;
    this.#lastAtStart = Math.max(
      ...[...lines.reader.servers.values()].map((it) => spec.lastIndex(it)),
    );
  }

  /** Call it after the steps of a made-up line. */
  takeAssumed({ server }: Line): void {
    this.#lastOld = Math.max(this.#lastOld, this.#spec.lastIndex(server));
  }

  /** Call it after the steps of a logged line. */
  takeLogged(line: Line): void {
    const { server, state, received, sent } = line;
    const end = this.#spec.lastIndex(server);
    for (const { kind, index = end, leaderCommit = 0 } of [...received, ...sent])
      this.#supported = Math.max(this.#supported, kind === "Ack" ? index : leaderCommit);

    if (this.#spec.of<string>("role", server) === "Leader")
      this.#led.set(server, this.#spec.of("currentTerm", server));
    const led = this.#led.get(server);
    if (led !== undefined) this.#takeLeader(line, led);

    const told = sent.map(({ leaderCommit }) => leaderCommit);
    for (const index of [state.commitIndex, state.lastApplied, state.snapshotIndex, ...told])
      if (index !== undefined && index <= this.#lastOld) this.#claim(server, index);
  }

  /** The present line answers a request that no line has. No past can commit a new entry. */
  takeAnswer(server: number, index: number): void {
    const old = Math.max(this.#lastAtStart, this.#lastOld);
    need(index <= Math.max(old, this.#supported, this.#spec.committed()), IS_AHEAD, AHEAD);
    this.#claim(server, index);
  }

  /** The present line takes an index for committed. */
  #claim(server: number, index: number): void {
    const { limit = 0, ahead } = this.#getTerm(this.#spec.of("currentTerm", server));
    if (index > Math.max(limit, ahead.at(-1)?.index ?? 0))
      ahead.push({ ...this.#lines.place, index });
  }

  finish(): void {
    for (const { limit, ahead } of this.#terms.values()) {
      if (limit === undefined) continue;
      const [first] = ahead;
      if (first) Object.assign(this.#lines.place, { file: first.file, line: first.line });
      need(first === undefined, IS_AHEAD, AHEAD);
    }
  }

  /** A line without its state may commit too, but no more than the logged messages support. */
  #takeLeader(line: Line, led: number): void {
    const { server, state, received, sent } = line;
    const term = this.#getTerm(led);
    const end = this.#spec.lastIndex(server);
    term.supported = Math.max(
      this.#lines.header.voters.length === 1 ? end : term.supported,
      state.commitIndex ?? 0,
      state.lastApplied ?? 0,
      ...received.map(({ kind, index = end }) => (kind === "Ack" ? index : 0)),
      ...sent.map(({ leaderCommit = 0 }) => leaderCommit),
    );

    this.#supported = Math.max(this.#supported, term.supported);

    const limit = this.#findLimit(line, led);
    if (limit !== undefined) this.#raiseLimit(term, limit);
    else if (term.limit !== undefined) this.#raiseLimit(term, term.supported);
  }

  /**
   * Until a leader commits in its own term, all of its log may be committed already. The same holds
   * if it knows only its snapshot: openraft restarts from there, and goes on leading.
   */
  #findLimit({ server, state }: Line, term: number): number | undefined {
    const { commitIndex = 0, lastApplied = 0, snapshotIndex, log, lastLogIndex } = state;
    if (this.#spec.termAt(server, commitIndex) === term && commitIndex !== snapshotIndex)
      return Math.max(commitIndex, lastApplied);
    return (log ?? lastLogIndex) === undefined ? undefined : this.#spec.lastIndex(server);
  }

  /** In the order of time, a later commit excuses nothing. But a leader's first line shows its past. */
  #raiseLimit(term: Term, limit: number): void {
    const hasTime = this.#lines.isOneFile && this.#lines.isInOrder;
    if (term.limit === undefined || !hasTime)
      term.ahead = term.ahead.filter(({ index }) => index > limit);
    term.limit = Math.max(term.limit ?? 0, limit);
  }

  #getTerm(term: number): Term {
    if (!this.#terms.has(term)) this.#terms.set(term, { supported: 0, ahead: [] });
    return this.#terms.get(term) as Term;
  }
}
