import { randomBytes } from "node:crypto";
import type { Server, ServerId } from "../../core/index.ts";
import { hasMajority } from "../majority.ts";
import { replaceAdvice } from "../members/advice.ts";
import { type Log, type QuietLog, quietLog } from "../monitoring/log.ts";
import type { ServerStatus } from "../running-server.ts";
import type { Admission } from "../transport/admission.ts";
import { type Conflict, conflictOf, isAhead, merged } from "./compare.ts";
import { compareLogs, type History, type Introduction, RECOVERY_TERMS } from "./history.ts";

/** The history in a server's folder. */
export interface StoredHistory {
  readonly history: History;
  save(history: History): Promise<void>;
}

interface KeeperOptions extends StoredHistory {
  readonly core: Server;
  readonly log: Log;
  /** The members that this leader knows to have lost data. */
  lostData(): readonly ServerId[];
  /** A peer reports that its folder was emptied. */
  onEmptied(peer: ServerId): void;
  /** Work that waited for the history may continue. */
  onProgress(): void;
  onFailure(error: unknown): void;
}

/** A rejected server dials again within a second. After this silence it is gone. */
const GONE_MILLISECONDS = 3000;

/**
 * Keeps the identity of a server's data, its `History`. It agrees on that with the peers, and
 * rejects peers with a different one.
 */
export class HistoryKeeper implements Admission {
  onChange: () => void = () => {};
  readonly #options: KeeperOptions;
  readonly #log: QuietLog;
  #history: History;
  /** Peers are sent only what is durable. */
  #durable: History;
  #saving: Promise<void> | null = null;
  #writingSince: number | null = null;
  /** The last introduction of each admitted peer. */
  readonly #peers = new Map<ServerId, Introduction>();
  /** When each peer was last rejected, and whether for a better log than the recovered one. */
  readonly #rejected = new Map<ServerId, { readonly at: number; readonly isBetter: boolean }>();
  /**
   * The core's configuration at the last `#advance`. The core makes a new object for each change.
   */
  #followed: Server["configuration"] | null = null;
  /** A peer has shown that this server's folder was emptied. From then on it admits nobody. */
  #isEmptied = false;
  #isClosed = false;

  constructor(options: KeeperOptions) {
    this.#options = options;
    this.#log = quietLog(options.log);
    this.#history = options.history;
    this.#durable = options.history;
  }

  /**
   * While this is true, no entry is stored or sent: the history must be durable before its entries.
   */
  get isSaving(): boolean {
    return this.#saving !== null;
  }

  /** When the current write began; null if there is none. */
  get writingSince(): number | null {
    return this.#writingSince;
  }

  /** Commands wait for a settled history. */
  get takesCommands(): boolean {
    return this.#history.isSettled;
  }

  /** Whether this server's folder was emptied, or its leader has found entries missing. */
  get hasLostData(): boolean {
    const { id, knownLeader } = this.#options.core;
    return this.#isEmptied || this.#peers.get(knownLeader ?? "")?.lostData.includes(id) === true;
  }

  /** The survivors that a recovery still waits for: any of them may have the best log. */
  get #awaited(): readonly ServerId[] {
    const { id, recovery } = this.#history;
    if (recovery === null || id !== null) return [];
    return recovery.members.filter((member) => {
      const peer = this.#peers.get(member);
      if (member === this.#options.core.id) return false;
      const wasNeverAdmitted = peer === undefined;
      return wasNeverAdmitted || isAhead(this.#history, peer);
    });
  }

  /** What a recovery waits for; null if nothing. */
  get obstacle(): string | null {
    const awaited = this.#awaited;
    if (awaited.length === 0) return null;
    this.#forgetGone();
    const better = awaited.find((member) => this.#rejected.get(member)?.isBetter === true);
    return better === undefined
      ? `the recovery waits for ${awaited.join(", ")}`
      : `${better} has a better log than the folder that was recovered: recover its folder too`;
  }

  /** After a recovery only a server with the best recovered log may lead. */
  get mayLead(): boolean {
    const { recovery } = this.#history;
    if (recovery === null) return !this.#isEmptied;
    const { lastTerm, lastIndex } = recovery;
    // The best log ends with the entry that `recover` has appended.
    const best = { lastTerm: lastTerm + RECOVERY_TERMS, lastIndex: lastIndex + 1 };
    return this.#awaited.length === 0 && compareLogs(this.#options.core.log, best) >= 0;
  }

  status(): Pick<ServerStatus, "history" | "otherHistory"> {
    const { id, isSettled } = this.#history;
    this.#forgetGone();
    // The advice for another history would make an operator empty the best folder.
    const others = [...this.#rejected].flatMap(([id, { isBetter }]) => (isBetter ? [] : [id]));
    return {
      ...(isSettled && id !== null ? { history: id } : {}),
      ...(others.length === 0 ? {} : { otherHistory: others.sort() }),
    };
  }

  introduction(): Introduction {
    return this.#introduce(this.#durable);
  }

  admits(peer: Introduction): boolean {
    const { server } = peer;
    if (peer.isEmptied) {
      if (this.#history.voters.includes(server)) this.#options.onEmptied(server);
      return false;
    }
    const conflict = this.#conflictOf(peer);
    // `#conflictOf` may have set this just now, and has logged it then.
    if (this.#isEmptied) return false;
    if (conflict !== null) {
      this.#report(server, conflict, peer);
      return false;
    }
    this.#peers.set(server, peer);
    this.#change(merged(this.#history, peer));
    this.#advance();
    this.#options.onProgress();
    return true;
  }

  noteRejection(server: ServerId): void {
    this.#report(server, "otherHistory", null);
  }

  /** Called after the core has taken steps. */
  follow(): void {
    if (this.#history.isSettled && this.#followed === this.#options.core.configuration) return;
    this.#advance();
  }

  /** Resolves when the last write has finished. */
  async close(): Promise<void> {
    this.#isClosed = true;
    await this.#saving;
  }

  /**
   * The conflict with a peer, or null. A peer that is ahead and knows this server as a voter shows
   * that this server has lost its data.
   */
  #conflictOf(peer: Introduction): Conflict | null {
    const { core, log } = this.#options;
    const own = this.#history;
    if (own.isSettled || !peer.voters.includes(core.id) || !isAhead(peer, own)) {
      return conflictOf(this.#introduce(own), peer);
    }
    // An operator has started such a history on purpose.
    if (own.isRestored || own.recovery !== null) return "otherHistory";
    if (!this.#isEmptied) {
      const what = `this server has lost its data: ${peer.server} knows it with another folder`;
      log("error", what, { remedy: replaceAdvice(core.id) });
    }
    this.#isEmptied = true;
    return "otherHistory";
  }

  /**
   * Takes the next step towards a settled history, or keeps the voters of a settled one up to date.
   */
  #advance(): void {
    const { core } = this.#options;
    this.#followed = core.configuration;
    if (this.#history.isSettled) this.#noteVoters();
    else if (core.role === "Leader" && this.mayLead) this.#propose();
  }

  /** One round of Paxos. The election was its first phase: each vote came after an introduction. */
  #propose(): void {
    const { core } = this.#options;
    const { id: self, currentTerm: term } = core;
    if (this.#history.term < term) {
      // `admits` has merged the voters' introductions, so this is the latest id that any of them
      // had.
      const id = this.#history.id ?? randomBytes(8).toString("hex");
      this.#change({ ...this.#history, id, term });
    }
    const hasAccepted = (voter: ServerId): boolean => {
      const known = voter === self ? this.#introduce(this.#history) : this.#peers.get(voter);
      // A voter in a later term does not count: it may have voted for another leader before it
      // stored this id.
      return known?.id === this.#history.id && known.term === term && known.currentTerm <= term;
    };
    if (!hasMajority(core, hasAccepted)) return;
    this.#change({ ...this.#history, isSettled: true });
  }

  /**
   * Adds the voters that are known to have settled this history. If one of them later lacks it, it
   * has lost its data.
   */
  #noteVoters(): void {
    const { id: self, configuration } = this.#options.core;
    const { id, voters } = this.#history;
    const more = [...new Set([...configuration.voters, ...configuration.newVoters])].filter(
      (voter) => {
        const known = voter === self ? this.#history : this.#peers.get(voter);
        return !voters.includes(voter) && known?.isSettled === true && known.id === id;
      },
    );
    if (more.length > 0) this.#change({ ...this.#history, voters: [...voters, ...more] });
  }

  /** Takes a new history, and begins to save it. */
  #change(history: History): void {
    if (history === this.#history || this.#isClosed) return;
    if (history.isSettled && !this.#history.isSettled) {
      this.#options.log("info", "history", { history: history.id });
    }
    this.#history = history;
    // This may call `#change` again, so `#history` must be set before.
    if (history.isSettled) this.#noteVoters();
    // A save that is under way also writes this history: it loops until the newest one is durable.
    this.#saving ??= this.#save().catch(this.#options.onFailure);
  }

  async #save(): Promise<void> {
    // Changes of the same step are written together. Peers that no longer belong are dropped now.
    await null;
    this.onChange();
    while (this.#durable !== this.#history) {
      const history = this.#history;
      this.#writingSince = performance.now();
      await this.#options.save(history);
      this.#writingSince = null;
      this.#durable = history;
      this.onChange();
    }
    this.#saving = null;
    this.#options.onProgress();
  }

  #introduce(history: History): Introduction {
    const { core, lostData } = this.#options;
    const { lastIndex, lastTerm } = core.log;
    return {
      ...history,
      server: core.id,
      currentTerm: core.currentTerm,
      logEnd: { lastIndex, lastTerm },
      isMigrating: !history.isSettled && !history.isRestored && hasCommands(core),
      isEmptied: this.#isEmptied,
      lostData: lostData(),
    };
  }

  /** Remembers and logs a peer's rejection. `peer` is null if it has not introduced itself. */
  #report(server: ServerId, conflict: Conflict, peer: Introduction | null): void {
    this.#forgetGone();
    const own = this.#history;
    // Both sides see the conflict `betterLog`. The side that was recovered has the worse log.
    const isBetter = conflict === "betterLog" && peer !== null && isAhead(own, peer);
    this.#rejected.set(server, { at: performance.now(), isBetter });
    if (conflict === "betterLog" && peer !== null) {
      const [better, { recovery }] = isBetter ? [server, own] : [this.#options.core.id, peer];
      const remedy = `stop ${better}, run lockstep recover --folder DIR --members ${recovery?.members.join(",")} --yes on its folder too, and start it again`;
      const what = `${better} has a better log than the folder that was recovered`;
      this.#log("error", what, server, { peer: server, remedy }, conflict);
      return;
    }
    const remedy =
      "find out which side has your data, and stop the other one. A new server needs an empty folder and --join";
    const what = `${server} has another history (cluster identity): the two servers exchange no data and no votes`;
    const fields = { peer: server, history: own.id, peerHistory: peer?.id ?? null, remedy };
    this.#log("error", what, server, fields, conflict);
  }

  #forgetGone(): void {
    for (const [server, { at }] of this.#rejected) {
      if (performance.now() - at > GONE_MILLISECONDS) this.#rejected.delete(server);
    }
  }
}

/**
 * A snapshot counts as commands. A leader's empty entry does not: it is appended before the history
 * is settled.
 */
function hasCommands({ log }: Server): boolean {
  if (log.snapshotIndex > 0) return true;
  for (let index = 1; index <= log.lastIndex; index++) {
    if (log.entryAt(index).command !== null) return true;
  }
  return false;
}
