import type { Command, Index, Server, ServerId } from "../../core/index.ts";
import { isCostlyJson, TOO_MANY_PARTS } from "../../store/costly-json.ts";
import { CHARACTER_BYTES, PAIR_BYTES } from "../../store/values.ts";
import { STORE_IS_FULL } from "../codec/client.ts";
import { computeCommandBytes, computeStoreBytes } from "../heap-shares.ts";
import { findInnermost } from "../machine/layers.ts";
import { readPayload } from "../meaning/wrapper-record.ts";
import { SettingError } from "../settings/settings.ts";
import { KeyValueMachine, type ServedMachine, type StoreRoom } from "../state-machine.ts";
import type { PeerState } from "../transport/transport.ts";
import type { Execution } from "./execution.ts";
import { type Proposals, TOO_MANY_COMMANDS } from "./proposals.ts";
import { type Rejection, toRejection } from "./rejection.ts";

interface StoreLimitOptions {
  readonly core: Server;
  readonly machine: ServedMachine;
  readonly proposals: Proposals;
  readonly execution: Pick<Execution, "executed" | "isRestoring">;
  findPeer(id: ServerId): PeerState | null;
}

/** Latin-1 takes half of what is counted. So a user with such values may double the default. */
const MOST_OF_DEFAULT = 2;

const MAY_FILL = "the writes before this one may fill the store: try again";

/**
 * Keeps a key-value store within its limit. Only the leader does that, before it appends a write.
 * The store itself must not: servers with unequal limits would get unequal data.
 */
export class StoreLimit {
  readonly #options: StoreLimitOptions;
  readonly #store: StoreRoom["store"];
  readonly #ownBytes: number;
  /** The largest store that this server has room for. */
  readonly capacity: number;
  /** The limit in force: its own, or the capacity of a member with a smaller heap. */
  #maxBytes: number;
  #smallest: ServerId | null = null;
  /** Writes that do not grow take memory too, for as long as they wait. */
  readonly #maxWaitingBytes = computeCommandBytes();
  /** The most that the entries of earlier leaders add to the store, until `last` is executed. */
  #inherited = { term: 0, last: 0, bytes: 0 };

  /** Null if the state machine is no key-value store. */
  static of(options: StoreLimitOptions): StoreLimit | null {
    const machine = findInnermost(options.machine);
    return machine instanceof KeyValueMachine ? new StoreLimit(options, machine.room) : null;
  }

  private constructor(options: StoreLimitOptions, { store, maxBytes }: StoreRoom) {
    this.#options = options;
    this.#store = store;
    this.#ownBytes = maxBytes ?? computeStoreBytes();
    this.#maxBytes = this.#ownBytes;
    this.capacity = Math.max(this.#ownBytes, computeStoreBytes());
  }

  /** Called once in each heartbeat interval. A follower must store all that its leader takes. */
  followPeers(): void {
    const { core, findPeer } = this.#options;
    this.#maxBytes = this.#ownBytes;
    this.#smallest = null;
    for (const peer of core.peers) {
      const bytes = findPeer(peer)?.report?.storeBytes ?? Infinity;
      if (bytes >= this.#maxBytes) continue;
      this.#maxBytes = bytes;
      this.#smallest = peer;
    }
  }

  /** Why this leader must not append the command; null if it may. */
  whyRejected(sent: Command): Rejection | null {
    const command = readPayload(sent) ?? "";
    if (isCostlyJson(command))
      return toRejection(`the state machine's store rejects it: ${TOO_MANY_PARTS}`);

    const { proposals } = this.#options;
    const inherited = this.#measureInherited();
    const waiting = estimateGrowth(proposals.queued + proposals.inLog, proposals.size);
    if (waiting > this.#maxWaitingBytes) return toRejection(TOO_MANY_COMMANDS);
    const room = this.#maxBytes - this.#store.bytes;
    const isRoomLeft = (growth: number) => inherited + waiting + growth <= room;
    // Most commands need not be parsed here.
    if (isRoomLeft(estimateGrowth(1, command.length))) return null;

    const growth = this.#store.measureGrowth(command, { isNext: inherited + waiting === 0 });
    if (growth === 0 || isRoomLeft(growth)) return null;
    if (growth <= room || inherited > 0) return toRejection(MAY_FILL);
    const whose = this.#smallest === null ? "" : `, by the heap of ${this.#smallest}`;
    const reason = `${STORE_IS_FULL}: it takes ${this.#store.bytes} bytes, this write needs ${growth} more, and the limit is ${this.#maxBytes}${whose}. Delete keys. Or give Node a larger heap with --max-old-space-size, and raise --max-store-bytes (the option maxStoreBytes) if you have set it`;
    return { status: "refused", reason, code: "storeIsFull" };
  }

  /** After a restart, the store looks empty until the log is replayed. */
  #measureInherited(): number {
    const { core, execution } = this.#options;
    if (execution.isRestoring) return Number.POSITIVE_INFINITY;
    if (this.#inherited.term !== core.currentTerm) {
      const last = core.log.lastIndex;
      this.#inherited = { term: core.currentTerm, last, bytes: this.#measureUpTo(last) };
    }
    return execution.executed < this.#inherited.last ? this.#inherited.bytes : 0;
  }

  #measureUpTo(last: Index): number {
    const { core, execution } = this.#options;
    let bytes = 0;
    for (let index = execution.executed + 1; index <= last && bytes <= this.#maxBytes; index++) {
      const { command } = core.log.entryAt(index);
      if (command !== null) bytes += estimateGrowth(1, command.length);
    }
    return bytes;
  }
}

/** Throws a SettingError if the store would run out of memory before its limit. */
export function assertStoreFitsHeap(machine: ServedMachine): void {
  const innermost = findInnermost(machine);
  const maxBytes = innermost instanceof KeyValueMachine ? (innermost.room.maxBytes ?? 0) : 0;
  const most = MOST_OF_DEFAULT * computeStoreBytes();
  if (maxBytes <= most) return;
  throw new SettingError(
    `--max-store-bytes (the option maxStoreBytes) is ${maxBytes}, but this heap has room for ${most}. Lower it, or give Node a larger heap with --max-old-space-size.`,
  );
}

/** The most that the log grows between two snapshots, so that it fits beside a full store. */
export function computeMaxLogGrowth(machine: ServedMachine): number {
  const isStore = findInnermost(machine) instanceof KeyValueMachine;
  return isStore ? computeCommandBytes() : Infinity;
}

/** The most that so many commands with so many characters add to the store. */
function estimateGrowth(commands: number, characters: number): number {
  return commands * PAIR_BYTES + characters * CHARACTER_BYTES;
}
