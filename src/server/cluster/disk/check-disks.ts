import { crc32 } from "node:zlib";
import { isOfMembers } from "../../../core/index.ts";
import { decodeCommand, KeyValueStore, type Operation } from "../../../store/index.ts";
import { openStorage } from "../../storage/disk-storage.ts";
import { nodeFiles } from "../../storage/node-files.ts";
import type { StoredState } from "../../storage/storage.ts";
import type { LocalCluster } from "../local-cluster.ts";

/** The state that each server would start with; null if it would not start. */
export type Disks = ReadonlyMap<string, StoredState | null>;

/** Used only for an empty disk: reading any other creates no segment. */
const SEGMENT_BYTES = 64 * 1024;

/**
 * Reads the disks of stopped servers, in the same way as a starting server does.
 *
 * @param ids the voters: a server that has left need not have the later entries
 * @param onDamage called with the reason if a disk cannot be read
 */
export async function readDisks(
  cluster: LocalCluster,
  ids: readonly string[],
  onDamage: (reason: string) => void,
): Promise<Disks> {
  const disks = new Map<string, StoredState | null>();
  for (const id of ids) {
    try {
      const { state, storage } = await openStorage({
        files: nodeFiles,
        folder: cluster.diskFolder(id),
        segmentBytes: SEGMENT_BYTES,
        onTrace: () => {},
      });
      await storage.close();
      disks.set(id, state);
    } catch (error) {
      disks.set(id, null);
      onDamage(
        `the disk of ${id} cannot be read: ${error instanceof Error ? error.message : error}`,
      );
    }
  }
  return disks;
}

/**
 * Compares the state machines of all disks after the committed entry at `index`.
 *
 * A disk is skipped if its log ends earlier, or its snapshot is later. It is also skipped if it has
 * another entry at `index`, left by a deposed leader. Such an entry has a lower term, because every
 * later leader has the committed one (§5.4.3). `Acknowledged.findLost` checks that enough disks
 * have the committed entry.
 *
 * @returns a description of the difference; null if there is none
 */
export function findDifference(disks: Disks, index: number): string | null {
  const terms = [...disks.values()].map((state) => (state === null ? 0 : termAt(state, index)));
  const committed = Math.max(...terms);
  let first: { readonly id: string; readonly text: string } | null = null;
  for (const [id, state] of disks) {
    if (state === null || termAt(state, index) !== committed) continue;
    const text = stateAt(state, index);
    if (text === null) continue;
    first ??= { id, text };
    if (text === first.text) continue;
    return `the state machines of ${first.id} and ${id} differ after the entry at index ${index}: ${firstDifference(first, { id, text })}`;
  }
  return null;
}

/** How much of a state is shown before and after the first difference. */
const SHOWN_CHARACTERS = 40;

function firstDifference(...states: readonly { readonly id: string; readonly text: string }[]) {
  const [one = "", other = ""] = states.map(({ text }) => text);
  let offset = 0;
  while (offset < one.length && one[offset] === other[offset]) offset++;
  const from = Math.max(0, offset - SHOWN_CHARACTERS);
  const shown = states.map(
    ({ id, text }) => `${id} has …${text.slice(from, offset + SHOWN_CHARACTERS)}…`,
  );
  return shown.join(", ");
}

/** The term of the entry at `index`; 0 if the disk does not have it. */
function termAt({ snapshot, entries }: StoredState, index: number): number {
  const base = snapshot?.lastIncludedIndex ?? 0;
  if (base === index) return snapshot?.lastIncludedTerm ?? 0;
  return entries[index - base - 1]?.term ?? 0;
}

/** The state after the entry at `index`, as text; null if the disk does not have it. */
function stateAt({ snapshot, entries }: StoredState, index: number): string | null {
  const base = snapshot?.lastIncludedIndex ?? 0;
  if (base > index || base + entries.length < index) return null;
  const store = new KeyValueStore();
  if (snapshot !== null) store.restore(snapshot.data);
  for (const [offset, { command }] of entries.slice(0, index - base).entries()) {
    // A configuration is not a command of the store, so it is applied as an empty entry.
    store.apply(base + offset + 1, isOfMembers(command) ? null : command);
  }
  return store.describe();
}

/** An acknowledged write that too few disks have. */
export interface LostWrite {
  readonly index: number;
  readonly explanation: string;
}

/** The acknowledged writes, by the index of their log entry. */
export class Acknowledged {
  /** Only a checksum of each operation is kept, to save memory. */
  readonly #writes = new Map<number, number>();
  /** The writes that were rejected, by checksum. They must be in no log. */
  readonly #rejected = new Map<number, Operation>();
  #conflict: LostWrite | null = null;

  get count(): number {
    return this.#writes.size;
  }

  /** The highest index at which a write was acknowledged; 0 for none. */
  get highestIndex(): number {
    let highest = 0;
    for (const index of this.#writes.keys()) highest = Math.max(highest, index);
    return highest;
  }

  /** Records an acknowledged write. `findLost` reports it if its index already has another one. */
  add(index: number, operation: Operation): void {
    const sum = checksum(operation);
    if ((this.#writes.get(index) ?? sum) !== sum) {
      this.#conflict ??= {
        index,
        explanation: `two different writes were acknowledged at index ${index}, of which one is lost`,
      };
    }
    this.#writes.set(index, sum);
  }

  /** Records a rejection: the cluster reports that the operation will never be executed. */
  reject(operation: Operation): void {
    // Only these have a value that no other operation has. An equal delete may rightly be in a log.
    if (operation.type === "put" || operation.type === "compareAndSet") {
      this.#rejected.set(checksum(operation), operation);
    }
  }

  /** Describes a rejected write that is in a log; null if there is none. */
  findRejected(disks: Disks): string | null {
    if (this.#rejected.size === 0) return null;
    for (const [id, state] of disks) {
      const sums = state === null ? [] : sumsOf(state);
      const offset = sums.findIndex((sum) => this.#rejected.has(sum));
      // If none was found, `offset` is -1, and no checksum is -1.
      const operation = this.#rejected.get(sums[offset] ?? -1);
      if (operation === undefined) continue;
      const index = (state?.snapshot?.lastIncludedIndex ?? 0) + offset + 1;
      return `a client was told that ${JSON.stringify(operation)} is not executed, and ${id} has it at index ${index}`;
    }
    return null;
  }

  /**
   * Checks that a majority of the disks has each acknowledged write, in its log or in a snapshot
   * that includes its index. An unreadable disk is null, and has no write.
   */
  findLost(disks: Disks): LostWrite | null {
    if (this.#conflict !== null) return this.#conflict;
    const held = [...disks].map(([id, state]) => ({
      id,
      base: state?.snapshot?.lastIncludedIndex ?? 0,
      sums: state === null ? [] : sumsOf(state),
    }));
    const majority = Math.floor(held.length / 2) + 1;
    for (const [index, sum] of this.#writes) {
      // A snapshot does not show its single writes, so it counts for every index that it covers.
      const holders = held.filter(
        ({ base, sums }) => index <= base || sums[index - base - 1] === sum,
      );
      if (holders.length >= majority) continue;
      const names = holders.map(({ id }) => id).join(", ");
      return {
        index,
        explanation:
          `the write at index ${index} was acknowledged, and of ${held.length} disks ` +
          `${holders.length === 0 ? "none holds it" : `only ${names} ${holders.length === 1 ? "holds" : "hold"} it`} there: ` +
          held
            .map(({ id, base, sums }) => `${id} has entries up to ${base + sums.length}`)
            .join(", "),
      };
    }
    return null;
  }
}

/** The checksum of each entry's operation; -1 for an entry without one. */
function sumsOf({ entries }: StoredState): readonly number[] {
  return entries.map(({ command }) => {
    const decoded = command === null ? "" : decodeCommand(command);
    return typeof decoded === "string" || !("operation" in decoded)
      ? -1
      : checksum(decoded.operation);
  });
}

function checksum(operation: Operation): number {
  const { type, key } = operation;
  const expected = type === "compareAndSet" ? operation.expected : null;
  const value = type === "put" || type === "compareAndSet" ? operation.value : null;
  return crc32(JSON.stringify([type, key, expected, value]));
}
