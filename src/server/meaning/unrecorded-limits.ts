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

/** Nobody has recorded the earlier value. Each of these is only evidence of it. */
const SOURCES = {
  majority: "most voters",
  start: "this server's server.json",
  leader: "the leader alone, which may be the one that is wrong",
  record: "a later entry",
} as const;

interface Evidence {
  readonly limit: number;
  readonly source: keyof typeof SOURCES;
}

/** For each fault: the limits that the next start must have. */
const DEMANDED = new WeakMap<Error, SessionLimits>();

/**
 * The limits to keep after a majority has stopped a server. Its next start would otherwise believe
 * its own value. No weaker evidence is kept, or one wrong server could lock a right one out.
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

  /** The peers with another value, as they were last logged. */
  readonly #logged = { SessionMachine: "", KeyValueMachine: "" };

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

    const { log } = this.#options;
    const earlier = this.#findEvidence(owner, index);
    this.#openWithoutRecord[owner] = open;
    if (earlier === null) {
      const message =
        "the log has sessions without a record of maxSessions: check that this server has the cluster's value";
      if (this.needed[owner] === undefined) log("warn", message, { index, maxSessions: own });
    } else {
      this.#assertSameData(owner, earlier);
    }
    // The peers get this value, and must not count that of the leader twice.
    this.needed[owner] = earlier === null || earlier.source === "leader" ? own : earlier.limit;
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
      if (agreed !== undefined) this.#assertSameData(owner, { limit: agreed, source: "majority" });
      this.#logDisagreement(owner);
    }
  }

  /** The strongest that there is. */
  #findEvidence(owner: Owner, index: Index): Evidence | null {
    const { known, peers } = this.#options;
    const from = (source: Evidence["source"], limit: number | null = null) =>
      limit === null ? null : { limit, source };
    return (
      from("majority", peers?.findOfMajority(owner)) ??
      from("start", known[owner]) ??
      from("leader", peers?.findOfLeader(owner)) ??
      from("record", this.#findNextRecord(owner, index))
    );
  }

  #mayGiveOtherData(owner: Owner, limit: number): boolean {
    const own = this.#options.own[owner] ?? limit;
    return limit !== own && this.#openWithoutRecord[owner] > Math.min(own, limit);
  }

  #assertSameData(owner: Owner, earlier: Evidence): void {
    if (!this.#mayGiveOtherData(owner, earlier.limit)) return;

    const fault = describeChange(earlier, this.#options.own[owner]);
    if (earlier.source === "majority")
      DEMANDED.set(fault, { ...this.inUse, [owner]: earlier.limit });
    throw fault;
  }

  /** Without a majority against it, a server cannot know who is wrong. So both sides say it. */
  #logDisagreement(owner: Owner): void {
    const { own, peers, log } = this.#options;
    const others = (peers?.describe(owner, (it) => this.#mayGiveOtherData(owner, it)) ?? []).join(
      ", ",
    );
    if (others === "" || others === this.#logged[owner]) return;

    this.#logged[owner] = others;
    const remedy =
      "restart those that lack the value from before the upgrade, before they take a snapshot";
    const fields = { maxSessions: own[owner] ?? null, others, remedy };
    log(
      "error",
      "the servers replay old sessions with different maxSessions, so their data may differ",
      fields,
    );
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

function describeChange(
  { limit: earlier, source }: Evidence,
  own: number | undefined,
): StateMachineFault {
  return new StateMachineFault(
    `maxSessions has changed from ${earlier} to ${own}, but the log has sessions that were opened without a record of it, as before release 0.8.0. ` +
      `They need the value that the cluster had then. The ${earlier} comes from ${SOURCES[source]}. ` +
      `If that was ${earlier}, start with it, call takeSnapshot on all servers, and then change it. ` +
      (source === "leader"
        ? `If it was ${own}, correct the leader, and start this server again`
        : `If it was ${own}, set the state machine's sessionLimits to {} until it has a snapshot`),
  );
}
