import type { Call } from "../../../../../trace-check/index.ts";
import { NEW_SERVER, type Summary } from "../protocol/answer.ts";

/**
 * The simulator's record of one server of an adapter.
 *
 * It has what the server's answers have shown, and what outlives a crash. For example, s2 votes and
 * gives a new `disk`. A crash sets `isUp` to false. The restart then passes that `disk` to the call
 * `start`.
 */
export class AdapterHost {
  readonly id: string;
  readonly serverIndex: number;
  isUp = true;
  /** It votes and acknowledges, but neither leads nor applies. */
  isWitness = false;
  state: Summary = NEW_SERVER;
  /** The last `disk` that it gave, which its next start gets; null before the first. */
  disk: unknown = null;
  pendingWrites = 0;
  pendingApplies = 0;
  /** How often it got `failStorage` since its last start. Nobody sees when such a fault strikes. */
  storageFaults = 0;
  /** The voters of the last configuration in its log. */
  voters: readonly string[];
  /** The applied index at which it was last asked for a snapshot. */
  snapshotAskedAt = 0;
  /** The end of its log, with an index from 1. Null while its answers do not show that. */
  lastEntry: { readonly index: number; readonly term: number | undefined } | null = null;

  constructor(id: string, serverIndex: number, voters: readonly string[]) {
    this.id = id;
    this.serverIndex = serverIndex;
    this.voters = voters;
  }

  /** Takes the state of a call, as the checker has read it. */
  noteLog({ log, lastLogIndex, lastLogTerm }: Call["state"]): void {
    const index = log ? log.from + log.entries.length - 1 : lastLogIndex;
    if (index === undefined) return;
    const term = log?.entries.at(-1)?.term ?? lastLogTerm;
    // A snapshot may have taken the last entry out of the log.
    if (term !== undefined || index !== this.lastEntry?.index) this.lastEntry = { index, term };
  }

  get leads(): boolean {
    return this.isUp && this.state.role === "Leader";
  }

  /** Whether it may stop in any call, because its storage fails. */
  get mayStop(): boolean {
    return this.storageFaults > 0;
  }

  /** If the adapter does not show `lastApplied`, all committed entries count as applied. */
  get applied(): number {
    return this.state.lastApplied ?? this.state.commitIndex;
  }
}
