/**
 * A release before 0.8.0 has opened sessions without a record of `maxSessions`. A replay uses the
 * server's own value for them. So that must not change until a snapshot has replaced those entries.
 */
import type { Command, Index } from "../../core/index.ts";
import { StateMachineFault } from "../host/machine-calls.ts";
import { timeOf } from "../host/timestamps.ts";
import type { Log } from "../monitoring/log.ts";
import type { SessionLimits } from "../state-machine.ts";
import { type Opening, readOpening } from "./session-limit.ts";

type Owner = Opening["owner"];

export interface LimitOptions {
  /** Those that the state machine declares. */
  readonly own: SessionLimits;
  /** Those of the cluster when it wrote no records, as far as this server knows them. */
  readonly known: SessionLimits;
  /** The index of the snapshot that the state machine has; 0 for none. */
  readonly base: Index;
  /** The command of a later entry; undefined after the last one. */
  readCommand(index: Index): Command | null | undefined;
  readonly log: Log;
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
  /** Where the search for the next record goes on. */
  readonly #searched = { SessionMachine: 0, KeyValueMachine: 0 };

  constructor(options: LimitOptions) {
    this.#options = options;
    if (options.base > 0) this.noteRestored();
  }

  noteRestored(): void {
    this.#open = { SessionMachine: Infinity, KeyValueMachine: Infinity };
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

    const { known, log } = this.#options;
    const earlier = known[owner] ?? this.#findNextRecord(owner, index);
    if (earlier === null) {
      const message =
        "the log has sessions without a record of maxSessions: check that this server has the cluster's value";
      if (this.needed[owner] === undefined) log("warn", message, { index, maxSessions: own });
    } else if (earlier !== own && open > Math.min(own, earlier)) {
      throw describeChange(earlier, own);
    }
    this.needed[owner] = earlier ?? own;
    this.lastIndex = index;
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
