import {
  type Configuration,
  type Index,
  isJoint,
  listLeft,
  type Message,
  membersOf,
  type Server,
  type ServerId,
} from "../../core/index.ts";
import { readStall } from "../codec/stall.ts";
import { hasMajority } from "../majority.ts";
import { replaceAdvice } from "../members/advice.ts";
import { type Gate, rejectionOf, type Traceable } from "../members/gate.ts";
import type { ClusterMembers, Member, MembersStep, MembersStepAnswer } from "../members/types.ts";
import type { Log, LogFields } from "../monitoring/log.ts";
import type { ServerStatus } from "../running-server.ts";
import type { PeerState, Transport } from "../transport/transport.ts";
import { calls } from "./core-calls.ts";
import type { HeardPeers } from "./heard-peers.ts";
import { leaderOf } from "./leadership.ts";

export interface MembersOptions {
  readonly core: Server;
  /**
   * The configured addresses of the other servers. Those in a configuration entry have priority.
   */
  readonly configured: Readonly<Record<ServerId, string>>;
  /** The option `listen`; null if the server listens on its configured address. */
  readonly listen: string | null;
  readonly heard: HeardPeers;
  readonly electionTimeoutMs: number;
  readonly traceable: Traceable | null;
  readonly log: Log;
  /** What this server would tell its peers of its state machine. */
  describeOwnHang(): string | null;
}

/** An address to listen on that leaves the host or the port open. No peer can dial it. */
const ANY_HOST_OR_PORT = /^(0\.0\.0\.0|\[::\]):|:0$/;

/** The cluster's membership (§6). Follows the core's configuration, and changes it on a leader. */
export class Members {
  readonly gate: Gate;
  readonly #options: MembersOptions;
  #transport: Transport | null = null;
  /** What `follow` saw last: the core's own object, and whether it was committed. */
  #followed: Configuration | null = null;
  #wasCommitted = true;
  /** Members that lack what they had acknowledged to this leader. */
  readonly #lost = new Set<ServerId>();
  /** The last result of `checkLeftOut`, which runs only at an election timeout. */
  #wasLeftOut = false;

  constructor(options: MembersOptions) {
    this.#options = options;
    const { core, traceable, heard, electionTimeoutMs } = options;
    this.gate = {
      core,
      traceable,
      addressOf: (id) => this.addressOf(id),
      answers: (id) =>
        id === core.id ||
        (this.isUp(id) && heard.hears(id, electionTimeoutMs) && !this.#lost.has(id)),
      isPaused: (id) => this.isPaused(id),
      hangs: (id) => this.#hangs(id),
    };
  }

  /** The transport follows the members from now on. */
  start(transport: Transport): void {
    this.#transport = transport;
    if (this.#configurationIndex > 0) this.follow();
  }

  /** Called after the core has taken steps. Connects to new members, and drops those that left. */
  follow(): void {
    const { core, log } = this.#options;
    const { configuration } = core;
    const isCommitted = core.rules.latestChangeIsCommitted(core);
    if (configuration === this.#followed && isCommitted === this.#wasCommitted) return;
    // The first call finds no change if the log has no configuration: the transport began with
    // these members.
    const isChange = this.#followed !== null || this.#configurationIndex > 0;
    this.#followed = configuration;
    this.#wasCommitted = isCommitted;
    if (!isChange) return;
    for (const id of this.#lost) if (!core.peers.includes(id)) this.#lost.delete(id);
    const addresses = membersOf(configuration).map((id) => [id, this.#addressesOf(id)]);
    this.#transport?.follow?.({
      addresses: Object.fromEntries(addresses.filter(([, known = []]) => known.length > 0)),
      announced: this.#configurationIndex === 0 ? null : this.#ownAddress,
    });
    log("info", "members", {
      index: this.#configurationIndex,
      isCommitted,
      voters: configuration.voters.join(", "),
      newVoters: configuration.newVoters.join(", "),
      learners: configuration.learners.join(", "),
    });
  }

  /**
   * Whether a server is outside the cluster: the latest configuration is committed, and lacks it.
   */
  isOutsider(server: ServerId): boolean {
    const { core } = this.#options;
    const leader = leaderOf(core);
    // Without a leader, this server's configuration may be out of date. A leader that it does not
    // list may have been added by an entry that is still to come.
    if (this.#configurationIndex === 0 || leader === null || leader === server) return false;
    return (
      core.rules.latestChangeIsCommitted(core) && !membersOf(core.configuration).includes(server)
    );
  }

  /**
   * Whether the others have removed this server. Its elections would only increase the term. The
   * result is kept for the status, and a removal is logged once.
   */
  checkLeftOut(): boolean {
    const { core } = this.#options;
    const isShutOut = core.peers.some((peer) => this.#transport?.peer?.(peer)?.isShutOut === true);
    // A peer that rejects it may only lack the entry that added it. So it still campaigns while it
    // could win.
    const isLeftOut = isShutOut && !this.#reachesMajority;
    if (isLeftOut && !this.#wasLeftOut) {
      const advice = "stop it; its folder is of no use any more";
      this.#options.log("warn", "this server was removed from the cluster", { advice });
    }
    this.#wasLeftOut = isLeftOut;
    return isLeftOut;
  }

  get #reachesMajority(): boolean {
    const { core } = this.#options;
    return hasMajority(
      core,
      (voter) => voter === core.id || this.#transport?.peer?.(voter)?.isConnected === true,
    );
  }

  /** The additional status fields, which a voter in a healthy cluster does not have. */
  status(): Pick<ServerStatus, "standing" | "lostData"> {
    const standing = this.#standing;
    return {
      ...(standing === null ? {} : { standing }),
      ...(this.#lost.size === 0 ? {} : { lostData: this.lost }),
    };
  }

  /** This server's place in the cluster; null for a voter. */
  get #standing(): "learner" | "joining" | "removed" | null {
    const { id, configuration, knownLeader } = this.#options.core;
    // A removed server may never get the entry that removes it, so its own configuration can still
    // name it. If it has heard a leader since the last check, that check is out of date.
    if (this.#wasLeftOut && knownLeader === null) return "removed";
    if (configuration.learners.includes(id)) return "learner";
    // A server that joins knows no voters until it gets a configuration from the leader.
    if (configuration.voters.length === 0) return "joining";
    return membersOf(configuration).includes(id) ? null : "removed";
  }

  /** Members that lack what they had acknowledged. */
  get lost(): readonly ServerId[] {
    return [...this.#lost.keys()].sort();
  }

  addressOf(server: ServerId): string | null {
    return this.#addressesOf(server)[0] ?? null;
  }

  /** @param hasStopped the core still names the leader that it knew last */
  view(hasStopped: boolean): ClusterMembers {
    const { core } = this.#options;
    const leader = hasStopped ? null : leaderOf(core);
    const { configuration } = core;
    return {
      id: core.id,
      leader,
      members: membersOf(configuration).map((id) => this.#memberOf(id, leader === core.id)),
      index: this.#configurationIndex,
      isChanging: isJoint(configuration) || !core.rules.latestChangeIsCommitted(core),
      lastIndex: core.log.lastIndex,
      left: configuration.left ?? [],
    };
  }

  /** Appends a configuration, if this server leads and the gate lets it pass. */
  change(step: MembersStep): MembersStepAnswer {
    const { core } = this.#options;
    if (core.role !== "Leader") return { refusal: `server ${core.id} does not lead` };
    const rejected = rejectionOf(this.gate, step);
    if (rejected !== null) return rejected;
    const { voters, learners, addresses } = step;
    // A server that was removed in this term, and of which the core still has a matchIndex.
    const returning = [...voters, ...learners].find(
      (id) => !core.peers.includes(id) && (core.matchIndex.get(id) ?? 0) > 0,
    );
    if (returning !== undefined) {
      // Its folder may be empty now. Only a new term also voids acknowledgements that arrive late.
      calls.stepDown(core);
      calls.electionTimeout(core);
      return { refusal: `the leader begins a new term, to forget what ${returning} had before` };
    }
    const left = listLeft(core.configuration, voters);
    const index = calls.changeMembers(core, { voters, learners, addresses, left });
    return { refusal: index === null ? "another change is under way" : null };
  }

  /**
   * Inspects a follower's response before the core does. Within a term, a follower's log never ends
   * before an index that it has acknowledged, unless its disk was emptied or replaced by an old
   * copy.
   */
  note(message: Message): void {
    const { core } = this.#options;
    if (message.type !== "AppendEntriesResponse") return;
    if (core.role !== "Leader" || message.term !== core.currentTerm) return;
    const { from } = message;
    const acknowledged = core.matchIndex.get(from) ?? 0;
    if (message.success) {
      // It was started with its own folder again.
      if (this.#lost.size > 0 && message.matchIndex >= acknowledged) this.#lost.delete(from);
      return;
    }
    const { lastLogIndex } = message;
    if (lastLogIndex < acknowledged) this.noteLost(from, { acknowledged, lastIndex: lastLogIndex });
  }

  /** A peer has lost data. A leader reports it, and `demoteLost` later takes its vote away. */
  noteLost(peer: ServerId, fields: LogFields = {}): void {
    const { core, log } = this.#options;
    if (core.role !== "Leader" || !core.peers.includes(peer) || this.#lost.has(peer)) return;
    this.#lost.add(peer);
    const what = `${peer} has lost entries that it had acknowledged: it must not vote any more`;
    log("error", what, { peer, ...fields, remedy: replaceAdvice(peer) });
  }

  /** The role or term has changed, so the knowledge about lost data is outdated. */
  forget(): void {
    this.#lost.clear();
  }

  /** Demotes a voter that lost data to a learner, as soon as a change is possible. */
  demoteLost(): void {
    const { core } = this.#options;
    const { configuration } = core;
    const lost = configuration.voters.find((voter) => this.#lost.has(voter));
    if (lost === undefined || core.role !== "Leader" || isJoint(configuration)) return;
    // A leader may change the voters only after a commit in its term (§6). The only voter must
    // stay.
    if (!core.rules.ownTermIsCommitted(core) || configuration.voters.length === 1) return;
    const addresses = membersOf(configuration).map((id) => [id, this.addressOf(id) ?? ""]);
    // A rejection is ignored: the voter stays in `#lost`, so a later call tries again.
    this.change({
      after: this.#configurationIndex,
      voters: configuration.voters.filter((voter) => voter !== lost),
      learners: [...configuration.learners, lost],
      addresses: Object.fromEntries(addresses),
    });
  }

  /** The index of the latest configuration entry; 0 for the initial configuration. */
  get #configurationIndex(): Index {
    return this.#options.core.log.configurations.at(-1)?.index ?? 0;
  }

  /** The known addresses of a server: first the one in the log, then the configured one. */
  #addressesOf(server: ServerId): readonly string[] {
    const { core, configured } = this.#options;
    const known = [
      core.configuration.addresses?.[server],
      Object.hasOwn(configured, server) && configured[server],
    ];
    return [...new Set(known.filter((address) => typeof address === "string"))];
  }

  /** Prefers the listen address, since this server may have moved. Peers also try the old one. */
  get #ownAddress(): string {
    const { core, listen } = this.#options;
    const canBeDialled = listen !== null && !ANY_HOST_OR_PORT.test(listen);
    return canBeDialled ? listen : (this.addressOf(core.id) ?? "");
  }

  #memberOf(id: ServerId, isLeader: boolean): Member {
    const { core } = this.#options;
    const { voters, newVoters, learners } = core.configuration;
    const lastIndex = id === core.id ? core.log.lastIndex : (core.matchIndex.get(id) ?? 0);
    // Outside a joint phase there are no new voters, and nobody joins or leaves.
    const keepsVote = newVoters.length === 0 || (voters.includes(id) && newVoters.includes(id));
    const isLearner = learners.includes(id);
    return {
      id,
      address: this.addressOf(id),
      role: isLearner ? "learner" : "voter",
      ...(keepsVote || isLearner ? {} : { change: newVoters.includes(id) ? "joins" : "leaves" }),
      // Only a leader knows these two.
      lastIndex: isLeader ? lastIndex : null,
      isUp: isLeader ? this.isUp(id) : null,
      ...(this.#lost.has(id) ? { hasLostData: true } : {}),
      ...(this.#transport?.peer?.(id)?.hasOtherHistory === true ? { hasOtherHistory: true } : {}),
    };
  }

  /** The state of the connection to a server; null if the transport does not know it. */
  findPeer(server: ServerId): PeerState | null {
    return this.#transport?.peer?.(server) ?? null;
  }

  #hangs(server: ServerId): boolean {
    const { core, describeOwnHang } = this.#options;
    const reason = server === core.id ? describeOwnHang() : this.findPeer(server)?.whyUnfitToLead;
    const stall = readStall(reason ?? null);

    // It is usual for a new server to catch up. A restarted voter may hang at the same entry again.
    if (stall === "catchesUp") return core.configuration.voters.includes(server);
    return stall === "hangs";
  }

  /** Whether another voter is ready and could lead, so that clients have a better choice. */
  get hasFitVoter(): boolean {
    const { core } = this.#options;
    return core.configuration.voters.some((voter) => {
      if (voter === core.id) return false;
      const whyUnfit = this.findPeer(voter)?.whyUnfitToLead;

      // A transport of the user's does not carry this. Then only the leader counts as fit.
      if (whyUnfit === undefined) return voter === core.knownLeader;

      // The connection to a frozen server stays open for seconds. Only a leader hears all voters.
      const isAlive = core.role === "Leader" ? this.gate.answers(voter) : this.isUp(voter);
      return whyUnfit === null && isAlive;
    });
  }

  /** Whether a server has asked for no more entries, because its backlog is full. */
  isPaused(server: ServerId): boolean {
    return this.#transport?.peer?.(server)?.isBacklogFull === true;
  }

  /** While a server receives a snapshot, only its connection shows that it is alive. */
  isUp(server: ServerId): boolean {
    const { core, heard } = this.#options;
    if (server === core.id) return true;
    return this.#transport?.peer?.(server)?.isConnected ?? heard.hears(server);
  }
}
