/**
 * A release before 0.8.0 has opened sessions without a record of `maxSessions`. A replay uses the
 * server's own value for them. So that must not change until a snapshot has replaced those entries.
 */
import type { Command, Index } from "../../core/index.ts";
import { StateMachineFault } from "../host/machine-calls.ts";
import { timeOf } from "../host/timestamps.ts";
import type { Log } from "../monitoring/log.ts";
import type { SessionLimits } from "../state-machine.ts";
import type { PeerLimits } from "./peer-limits.ts";
import { type Opening, OWNERS, readOpening } from "./session-limit.ts";

type Owner = Opening["owner"];

export interface LimitOptions {
  /** Those that the state machine declares. */
  readonly own: SessionLimits;
  /** Those of the cluster when it wrote no records, as far as this server knows them. */
  readonly known: SessionLimits;
  /** A start has not heard them yet. */
  readonly peers?: PeerLimits;
  /** The index of the snapshot that the state machine has; 0 for none. */
  readonly base: Index;
  /** The command of a later entry; undefined after the last one. */
  readCommand(index: Index): Command | null | undefined;
  readonly log: Log;
}

/** For each fault: the limits that the next start must have. */
const DEMANDED = new WeakMap<Error, SessionLimits>();

/**
 * The limits to keep after a server has stopped for another `maxSessions`. Without them, its next
 * start would look like an upgrade, and would believe its own value.
 */
export function findDemandedLimits(error: unknown): SessionLimits | undefined {
  return error instanceof Error ? DEMANDED.get(error) : undefined;
}

/** Keeps an opening without a record from a state machine that would end other sessions for it. */
export class UnrecordedLimits {
  /** The limits that the checked openings need. Later starts must keep them. */
  readonly needed: Partial<Record<Owner, number>> = {};
  /** The last checked opening without a record; 0 for none. */
  lastIndex: Index = 0;
  readonly #options: LimitOptions;
  /** The most sessions that can be open. */
  #open = { SessionMachine: 0, KeyValueMachine: 0 };
  /** The same at the last opening without a record. */
  #openWithoutRecord = { SessionMachine: 0, KeyValueMachine: 0 };
  /** Where the search for the next record goes on. */
  readonly #searched = { SessionMachine: 0, KeyValueMachine: 0 };

  constructor(options: LimitOptions) {
    this.#options = options;
    if (options.base > 0) this.noteRestored();
  }

  noteRestored(): void {
    this.#open = { SessionMachine: Infinity, KeyValueMachine: Infinity };
    this.#openWithoutRecord = { SessionMachine: 0, KeyValueMachine: 0 };
  }

  /** The limits for such openings, also for those that are not applied yet. The peers get them. */
  get inUse(): SessionLimits {
    return { ...this.#options.known, ...this.needed };
  }

  /** Whether the result of a command depends on this server's own limit. */
  isUnrecorded(stored: Command | null): boolean {
    return this.#readOpening(stored)?.limit === null;
  }

  /** Throws a StateMachineFault if the next command could give other data than on its leader. */
  verify(stored: Command, index: Index): void {
    const opening = this.#readOpening(stored);
    if (opening === null) return;
    const { owner, limit, own } = opening;
    const open = ++this.#open[owner];
    if (limit !== null) return;

    const { known, peers, log } = this.#options;
    const earlier =
      peers?.findOfMajority(owner) ??
      known[owner] ??
      peers?.findOfLeader(owner) ??
      this.#findNextRecord(owner, index);
    this.#openWithoutRecord[owner] = open;
    if (earlier === null) {
      const message =
        "the log has sessions without a record of maxSessions: check that this server has the cluster's value";
      if (this.needed[owner] === undefined) log("warn", message, { index, maxSessions: own });
    } else {
      this.#assertSameData(owner, earlier);
    }
    this.needed[owner] = earlier ?? own;
    this.lastIndex = index;
  }

  /**
   * A server may replay its log before it has heard a majority. Until a snapshot replaces those
   * entries, a start with the right value still gives the right data.
   *
   * @throws StateMachineFault
   */
  verifyApplied(snapshotIndex: Index): void {
    if (this.lastIndex <= snapshotIndex) return;
    for (const owner of OWNERS) {
      const agreed = this.#options.peers?.findOfMajority(owner);
      if (agreed !== undefined) this.#assertSameData(owner, agreed);
    }
  }

  #assertSameData(owner: Owner, earlier: number): void {
    const own = this.#options.own[owner] ?? earlier;
    if (earlier === own || this.#openWithoutRecord[owner] <= Math.min(own, earlier)) return;

    const fault = describeChange(earlier, own);
    DEMANDED.set(fault, { ...this.inUse, [owner]: earlier });
    throw fault;
  }

  /** Null also if the state machine declares no limit for that opening. */
  #readOpening(stored: Command | null): (Opening & { readonly own: number }) | null {
    const opening = stored === null ? null : readOpening(timeOf(stored)[0]);
    if (opening === null) return null;
    const own = this.#options.own[opening.owner];
    return own === undefined ? null : { ...opening, own };
  }

  /** An upgrade must keep the value, so the first record after it has the earlier one. */
  #findNextRecord(owner: Owner, after: Index): number | null {
    for (let index = Math.max(after + 1, this.#searched[owner]); ; index++) {
      this.#searched[owner] = index;
      const command = this.#options.readCommand(index);
      if (command === undefined) return null;
      const opening = this.#readOpening(command);
      if (opening?.owner === owner && opening.limit !== null) return opening.limit.maxSessions;
    }
  }
}

function describeChange(earlier: number, own: number): StateMachineFault {
  return new StateMachineFault(
    `maxSessions has changed from ${earlier} to ${own}, but the log has sessions that were opened without a record of it, as before release 0.8.0. ` +
      "They need the value that the cluster had then. " +
      `If that was ${earlier}, start with it, call takeSnapshot on all servers, and then change it. ` +
      `If it was ${own}, set the state machine's sessionLimits to {} until it has a snapshot`,
  );
}
