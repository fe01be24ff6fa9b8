/** Counts what happens in a calm phase since its last progress. `stalls.ts` decides what that means. */
import type { Cluster } from "./cluster.ts";
import { isLeaders, type Message } from "./message.ts";
import { NEVER, type Server } from "./server.ts";

/** In waits. A candidate that is silent for so long after its last reply has had the time to read it. */
const QUIET = 3;

/** What one server has last got from a leader, and when it has last answered. */
export interface Exchanges {
  requestAt: number;
  snapshotAt: number;
  replyAt: number;
  rejectionAt: number;
  /** Heartbeats may go on while the leader pauses between its tries. So those count apart. */
  lastRequest: "heartbeat" | "entries" | "snapshot";
  /** How many requests with entries it has rejected in a row, and how many snapshots it has got since any entries. */
  rejections: number;
  snapshots: number;
  /** The end of the longest request. */
  reach: number;
  /** Where its requests have begun. A new place shows that the leader's search or its repair moves on. */
  readonly places: Set<number>;
}

/** The time in which one leader has sent requests. */
export interface Tenure {
  readonly leader: Server;
  readonly term: number;
  readonly since: number;
  until: number;
  requests: number;
  /** When a server has last got a request from a new place, below the end that its log had at first. */
  repairedAt: number;
  readonly end: number;
  readonly places: Set<string>;
  /** When each server has got its first request. */
  readonly reached: Map<Server, number>;
  /** Those that have then sent something at once. */
  readonly prompt: Set<Server>;
}

/** The requests for votes that one server has sent without a pause, and their replies. */
interface Campaign {
  lastAt: number;
  requests: number;
  replies: number;
}

/** What has happened since the last progress. */
export interface Idleness {
  readonly since: number;
  /** By the machine's clock. */
  readonly sinceSeconds: number;
  longestTenure: Tenure | undefined;
  readonly tenures: Tenure[];
  /** By server: the requests of a leader that it has got since its last reply. */
  readonly ignored: Map<Server, number>;
  terms: number;
  campaigns: number;
  /** Campaigns that each other server of the group has answered well before the next began. */
  promptCampaigns: number;
  lastCandidate: Server | undefined;
  /** By server: the requests for a vote that it has got. It is -Infinity once it has sent anything. */
  readonly unanswered: Map<Server, number>;
}

export class Watch {
  readonly group: readonly Server[];
  /** The end of the leader's log when the phase began. Only a repair below it counts as progress. */
  readonly backlog: number;
  idleness: Idleness;
  readonly #cluster: Cluster;
  readonly #readSeconds: () => number;
  readonly #exchanges = new Map<Server, Exchanges>();
  readonly #campaigns = new Map<Server, Campaign>();
  #tenure: Tenure | undefined;
  #term = 0;

  constructor(cluster: Cluster, group: readonly Server[], readSeconds: () => number) {
    this.#cluster = cluster;
    this.#readSeconds = readSeconds;
    this.group = group;
    this.backlog = Math.max(cluster.logs.lastIndex, ...group.map(findLastIndex));
    this.idleness = this.#beginIdleness();
  }

  /** The seconds since the last progress. */
  get idleSeconds(): number {
    return this.#readSeconds() - this.idleness.sinceSeconds;
  }

  /** When the present leader has last moved on in the repair of a log. */
  get repairedAt(): number | undefined {
    return this.#tenure?.repairedAt;
  }

  noteProgress(): void {
    this.idleness = this.#beginIdleness();
    this.#tenure = undefined;
  }

  exchangesOf(server: Server): Exchanges {
    return this.#exchanges.getOrInsertComputed(server, () => ({
      requestAt: NEVER,
      snapshotAt: NEVER,
      replyAt: NEVER,
      rejectionAt: NEVER,
      lastRequest: "heartbeat" as const,
      rejections: 0,
      snapshots: 0,
      reach: -1,
      places: new Set(),
    }));
  }

  noteSent(server: Server, message: Message): void {
    if (!this.group.includes(server)) return;
    const { kind, term, isRejection } = message;
    const { now } = this.#cluster;
    this.idleness.unanswered.set(server, NEVER);
    if (now - (this.#tenure?.reached.get(server) ?? NEVER) <= 1) this.#tenure?.prompt.add(server);
    if (kind === "campaign" && term > this.#term) {
      this.#term = term;
      this.idleness.terms++;
    }
    if (kind === "campaign" || kind === "preVote") this.#noteCampaign(server);
    if (isLeaders(message)) this.#noteRequest(server, term);
    if (kind !== "reply") return;
    const exchanges = this.exchangesOf(server);
    exchanges.replyAt = now;
    this.idleness.ignored.delete(server);
    if (isRejection) exchanges.rejectionAt = now;
    if (exchanges.lastRequest === "entries")
      exchanges.rejections = isRejection ? exchanges.rejections + 1 : 0;
  }

  noteReceived(server: Server, message: Message): void {
    if (!this.group.includes(server)) return;
    const { kind, index, entries } = message;
    if (kind === "vote" || kind === "preVote" || kind === "preVoteReply") this.#noteVote(server);
    const { unanswered } = this.idleness;
    if (kind === "campaign" || kind === "preVote")
      unanswered.set(server, (unanswered.get(server) ?? 0) + 1);
    if (!isLeaders(message)) return;

    const { ignored } = this.idleness;
    if (message.term >= server.term) ignored.set(server, (ignored.get(server) ?? 0) + 1);
    if (message.term === this.#tenure?.term) this.#noteArrival(this.#tenure, server, index);
    const exchanges = this.exchangesOf(server);
    exchanges.requestAt = this.#cluster.now;
    const request = kind === "snapshot" ? kind : entries.length > 0 ? "entries" : "heartbeat";
    exchanges.lastRequest = request;
    if (request === "snapshot") exchanges.snapshotAt = this.#cluster.now;
    if (request !== "heartbeat")
      exchanges.snapshots = kind === "snapshot" ? exchanges.snapshots + 1 : 0;
    if (request !== "heartbeat")
      exchanges.reach = Math.max(exchanges.reach, index + entries.length);
    if (index >= this.backlog || exchanges.places.has(index)) return;
    exchanges.places.add(index);
    this.noteProgress();
  }

  /** Each new leader may repair the same stretch again. That is no progress, and no stall of that leader. */
  #noteArrival(tenure: Tenure, server: Server, index: number): void {
    const { now } = this.#cluster;
    const place = `${server.number} ${index}`;
    tenure.reached.getOrInsert(server, now);
    if (index >= tenure.end || tenure.places.has(place)) return;
    tenure.places.add(place);
    tenure.repairedAt = now;
  }

  #noteRequest(leader: Server, term: number): void {
    const { now } = this.#cluster;
    if (term < (this.#tenure?.term ?? 0)) return;
    if (term !== this.#tenure?.term) {
      const exchanges = { requests: 0, reached: new Map(), prompt: new Set([leader]) };
      const repair = {
        repairedAt: now,
        end: this.#cluster.logs.lastIndex,
        places: new Set<string>(),
      };
      this.#tenure = { leader, term, since: now, until: now, ...exchanges, ...repair };
      this.idleness.tenures.push(this.#tenure);
    }
    const tenure = this.#tenure;
    tenure.until = now;
    tenure.requests++;
    if (tenure.requests > (this.idleness.longestTenure?.requests ?? 0))
      this.idleness.longestTenure = tenure;
  }

  #noteCampaign(server: Server): void {
    const { now, servers } = this.#cluster;
    const last = this.#campaigns.get(server);
    if (last !== undefined && now - last.lastAt < QUIET) {
      last.lastAt = now;
      last.requests++;
      this.idleness.campaigns ||= 1;
      return;
    }

    // A pre-vote and a vote are two rounds. With more, the server's timer has outrun the test's waits.
    const rounds = Math.ceil((last?.requests ?? 0) / (servers.length - 1));
    if (last !== undefined && rounds <= 2 && last.replies >= rounds * (this.group.length - 1))
      this.idleness.promptCampaigns++;
    this.#campaigns.set(server, { lastAt: now, requests: 1, replies: 0 });
    this.idleness.campaigns++;
    this.idleness.lastCandidate = server;
  }

  #noteVote(server: Server): void {
    const campaign = this.#campaigns.get(server);
    // A reply after a pause may have come after the candidate's timeout.
    if (campaign === undefined || this.#cluster.now - campaign.lastAt >= QUIET) return;
    campaign.lastAt = this.#cluster.now;
    campaign.replies++;
  }

  #beginIdleness(): Idleness {
    return {
      since: this.#cluster.now,
      sinceSeconds: this.#readSeconds(),
      longestTenure: undefined,
      tenures: [],
      ignored: new Map(),
      terms: 0,
      campaigns: 0,
      promptCampaigns: 0,
      lastCandidate: undefined,
      unanswered: new Map(),
    };
  }
}

function findLastIndex({ entries }: Server): number {
  let last = 0;
  for (const index of entries.keys()) last = Math.max(last, index);
  return last;
}
