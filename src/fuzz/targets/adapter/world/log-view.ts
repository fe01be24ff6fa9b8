/** What the logs of a running cluster allow: who could be elected, and who lacks a committed entry. */
import type { AdapterHost } from "./host.ts";
import { isMajority } from "./members.ts";
import type { AdapterWorld } from "./world.ts";

/**
 * It only guides a search. If an adapter does not show its log, the guesses are worse.
 *
 * For example, a wrong commit has left entry 4 on only one of three servers. For each of the
 * others, `lacksCommitted` and `isElectable` may both be true. The search for harm then tries to
 * elect it.
 */
export class LogView {
  readonly #world: AdapterWorld;
  /** By server: the term of each entry, by index. */
  readonly #terms: number[][];
  /** The last entry that any server has reported as committed. */
  #committed = { index: 0, term: 0 };
  #recordsSeen = 0;

  constructor(world: AdapterWorld) {
    this.#world = world;
    this.#terms = world.hosts.map(() => []);
  }

  /** The running servers whose logs allow a vote for this one. It is among them. */
  supportersOf(candidate: AdapterHost): readonly AdapterHost[] {
    this.#catchUp();
    const lastTerm = (host: AdapterHost) => this.#termAt(host, host.state.lastIndex);
    const lead = (voter: AdapterHost) =>
      lastTerm(candidate) - lastTerm(voter) || candidate.state.lastIndex - voter.state.lastIndex;
    return this.#world.hosts.filter((voter) => voter.isUp && lead(voter) >= 0);
  }

  /** Whether it is a voter whose supporters in this group are a quorum, by the members that it knows. */
  isElectable(candidate: AdapterHost, group: readonly AdapterHost[]): boolean {
    const votes = this.supportersOf(candidate).filter((each) => group.includes(each));
    const ids = votes.map(({ id }) => id);
    const { voterSets } = this.#world.members.inUse(candidate);
    const isVoter = voterSets.some((voters) => voters.includes(candidate.id));
    const mayLead = candidate.isUp && isVoter && !candidate.isWitness;
    return mayLead && voterSets.every((voters) => isMajority(ids, voters));
  }

  lacksCommitted(host: AdapterHost): boolean {
    this.#catchUp();
    const { index, term } = this.#committed;
    const { lastIndex, snapshotIndex } = host.state;
    return index > snapshotIndex && (index > lastIndex || this.#termAt(host, index) !== term);
  }

  #termAt({ serverIndex }: AdapterHost, index: number): number {
    return this.#terms[serverIndex]?.[index] ?? 0;
  }

  #catchUp(): void {
    const { records } = this.#world;
    for (const { host, state, lines = [] } of records.slice(this.#recordsSeen)) {
      const terms = this.#terms[host.serverIndex];
      if (state === undefined || terms === undefined) continue;
      for (const { log, snapshotTerm } of lines.map((line) => line.state)) {
        if (snapshotTerm !== undefined) terms[state.snapshotIndex] = snapshotTerm;
        log?.entries.forEach(({ term = 0 }, offset) => {
          terms[log.from + offset] = term;
        });
      }
      const index = state.commitIndex;
      if (index > this.#committed.index)
        this.#committed = { index, term: this.#termAt(host, index) };
    }
    this.#recordsSeen = records.length;
  }
}
