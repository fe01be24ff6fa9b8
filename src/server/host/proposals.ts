import {
  type Command,
  type Entry,
  type Index,
  positionIn,
  type Receipt,
  type ServerId,
  type Term,
} from "../../core/index.ts";
import type { Outcome } from "../running-server.ts";
import type { HostLimits } from "../settings/options.ts";

export type Done = (outcome: Outcome) => void;

interface Proposal {
  readonly command: Command;
  readonly size: number;
  readonly done: Done;
}

/** Why a command is rejected while others fill the queue. */
export const TOO_MANY_COMMANDS = "too many commands wait: try again";

const REPLACED = "an entry of another leader took its place";

type ProposalLimits = Pick<HostLimits, "maxCommands" | "maxCharacters">;

/** Commands that entered the log together. `proposals[i]` has the log index `first + i`. */
interface CommandBatch {
  readonly first: Index;
  readonly receipt: Receipt;
  /** null for one whose client has its answer. */
  readonly proposals: (Proposal | null)[];
}

/**
 * The commands that clients wait for. They wait first in a queue, until the server appends all of
 * them at once, and then in the log, until they are executed. One limit covers both.
 *
 * Commands in the log are kept in short-lived batches, not in one Map. A Map's outgrown table stays
 * alive until a full garbage collection, and keeps its last values alive too.
 */
export class Proposals {
  readonly #limits: ProposalLimits;
  readonly #sizeOf: (command: Command) => number;
  #queue: Proposal[] = [];
  /** Sorted by log index. */
  #batches: CommandBatch[] = [];
  #inLog = 0;
  #size = 0;

  /** @param sizeOf the size of a command, for the limit of their total size */
  constructor(limits: ProposalLimits, sizeOf: (command: Command) => number) {
    this.#limits = limits;
    this.#sizeOf = sizeOf;
  }

  /** The total size of the waiting commands. */
  get size(): number {
    return this.#size;
  }

  get queued(): number {
    return this.#queue.length;
  }

  get inLog(): number {
    return this.#inLog;
  }

  get isEmpty(): boolean {
    return this.#queue.length === 0 && this.#inLog === 0;
  }

  /** Returns false if there are too many already. Then `done` is never called. */
  add(command: Command, done: Done): boolean {
    const { maxCommands, maxCharacters } = this.#limits;
    const count = this.#queue.length + this.#inLog;
    const size = this.#sizeOf(command);
    if (count >= maxCommands || this.#size + size > maxCharacters) return false;
    this.#queue.push({ command, size, done });
    this.#size += size;
    return true;
  }

  /** The commands of the queue, in order. */
  queuedCommands(): readonly Command[] {
    return this.#queue.map(({ command }) => command);
  }

  /** The whole queue has been appended to the log, from index `first` on and in this term. */
  enterLog(first: Index, term: Term): void {
    const proposals = this.#queue;
    this.#queue = [];
    this.#batches.push({ first, receipt: { first, count: proposals.length, term }, proposals });
    this.#inLog += proposals.length;
  }

  /** Counts the batches that have an entry after `index`, and their commands. */
  batchesAfter(index: Index): { readonly batches: number; readonly commands: number } {
    const after = this.#batches.filter((batch) => lastOf(batch) > index);
    const commands = after.reduce((sum, { proposals }) => sum + proposals.length, 0);
    return { batches: after.length, commands };
  }

  /** Whether a client waits for the answer of the entry at `index`, the next to be executed. */
  isAwaited(index: Index): boolean {
    const [batch] = this.#batches;
    return batch !== undefined && (batch.proposals[index - batch.first] ?? null) !== null;
  }

  /**
   * The entry at `index` was executed, and so were those before it. So only the first batch can
   * have it. No client waits here for an entry before that batch.
   */
  answer(index: Index, entry: Entry, answer: string): void {
    const [batch] = this.#batches;
    if (batch === undefined || index < batch.first) return;
    const position = positionIn(batch.receipt, index, entry);
    if (position !== null) this.#endAt(batch, position, { status: "executed", index, answer });
    else this.#endAt(batch, index - batch.first, { status: "unknown", reason: REPLACED });
    if (index === lastOf(batch)) this.#batches.shift();
  }

  /** Redirects all queued commands, because this server does not lead. */
  redirect(leader: ServerId | null): void {
    const queue = this.#queue;
    this.#queue = [];
    for (const proposal of queue) this.#end(proposal, { status: "notLeader", leader });
  }

  /** Rejects all queued commands, or the chosen ones. */
  rejectQueue(reason: string, isChosen: (command: Command) => boolean = () => true): void {
    const chosen = this.#queue.filter(({ command }) => isChosen(command));
    this.#queue = this.#queue.filter(({ command }) => !isChosen(command));
    for (const proposal of chosen) this.#end(proposal, { status: "refused", reason });
  }

  /** Answers `unknown` for all commands in the log: they may or may not be executed. */
  abandonLog(reason: string): void {
    this.#abandon(reason, () => true);
  }

  /** Answers `unknown` for the commands after `index`. The earlier ones are committed. */
  abandonAfter(index: Index, reason: string): void {
    this.#abandon(reason, (entryIndex) => entryIndex > index);
  }

  /** Answers `unknown` for the commands up to `index`. They were executed on another server. */
  abandonUpTo(index: Index, reason: string): void {
    this.#abandon(reason, (entryIndex) => entryIndex <= index);
  }

  /** Ends the chosen commands in the log with the outcome "unknown". */
  #abandon(reason: string, isAbandoned: (index: Index) => boolean): void {
    for (const batch of this.#batches) {
      for (const offset of batch.proposals.keys()) {
        if (isAbandoned(batch.first + offset)) {
          this.#endAt(batch, offset, { status: "unknown", reason });
        }
      }
    }
    // Trims answered commands from the end of each batch: new commands may get their indexes.
    for (const { proposals } of this.#batches) while (proposals.at(-1) === null) proposals.pop();
    this.#batches = this.#batches.filter(({ proposals }) => proposals.length > 0);
  }

  #endAt({ proposals }: CommandBatch, offset: number, outcome: Outcome): void {
    const proposal = proposals[offset] ?? null;
    if (proposal === null) return;
    proposals[offset] = null;
    this.#inLog--;
    this.#end(proposal, outcome);
  }

  #end({ size, done }: Proposal, outcome: Outcome): void {
    this.#size -= size;
    done(outcome);
  }
}

function lastOf({ first, proposals }: CommandBatch): Index {
  return first + proposals.length - 1;
}
