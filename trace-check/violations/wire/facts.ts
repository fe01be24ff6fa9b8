/** What the lines of a wire trace have logged. The rules read this when the trace has ended. */

import type { AppliedValue, LoggedConfiguration } from "../../read/handlers/call.ts";
import type { AppliedEvent, At, MessageEvent, WireHeader } from "../../read/wire/format.ts";
import { NO_INDEX } from "../../read/wire/format.ts";
import { ApplyOrder, type Jump } from "./applying.ts";
import { type Claim, Exchange, LineOrder, UnknownMessages } from "./exchange.ts";
import { Findings } from "./findings.ts";
import { type LogPoint, Logs } from "./logs.ts";
import { MissingLines } from "./missing-lines.ts";
import { Numbering } from "./numbering.ts";
import { RequestRoute, type Shown, type WireRequest } from "./requests.ts";

export type { Claim };

/** The events that show a claim. */
export const eventsOf = ({ at, request }: Claim) => (request === undefined ? [at] : [request, at]);

/** An acknowledgement that a leader has received. */
export interface Credit extends Claim {
  readonly from: string;
  /**
   * If it answers a heartbeat: its id. It then counts only if its sender may have had the entry.
   */
  readonly heartbeat?: string | undefined;
  /**
   * Whether the reply has no id and no matchIndex. It then counts only as far as its sender got.
   */
  readonly isBare?: boolean;
}

/** The follower's lines set this key, and the check of the leader looks it up. */
export const heartbeatKey = (leader: string, id: string) => `${leader} ${id}`;

/** A RequestVote that a server has sent, or granted. */
export interface Ballot {
  readonly request: WireRequest;
  /** The request itself, or the vote. */
  readonly at: At;
  readonly candidate: string;
}

/** What one server has done in one term. */
export class Tenure {
  /** Its first request with entries, or heartbeat. */
  led: At | undefined;
  /** The votes that it has received, each with its first receipt. */
  readonly voters = new Map<string, At>();
  /** In the order of its lines. A credit that says nothing new is left out. */
  credits: Credit[] = [];
  /** By follower: the highest of the credits that always count. */
  readonly credited = new Map<string, number>();
  /** By follower: the highest of the credits that are bare. */
  readonly creditedBare = new Map<string, number>();
  /** What it has applied by its own count, while this was the last term that it had led. */
  counted: Applied[] = [];
  /**
   * What it has called committed, in rising order. An index comes twice if a snapshot repeats a
   * leaderCommit.
   */
  readonly commits: (Claim & { readonly isSnapshot: boolean })[] = [];
  /** The events of those `commits` that no acknowledgements justify. */
  readonly refuted = new Set<At>();
  /** The events of those that it has sent after it went on to a later term, and that nothing backs. */
  readonly strayed = new Set<At>();
  /** The highest leaderCommit and the highest snapshot that others have received from it. */
  heardCommit: Claim | undefined;
  heardSnapshot: Claim | undefined;
  /** Whom it has voted for, first. */
  vote: { readonly to: string; readonly at: At } | undefined;
  readonly ballots: Ballot[] = [];
  /** The highest index that it has acknowledged. */
  promise: Claim | undefined;
  /** Each of its acknowledgements that is higher than all before it. */
  readonly acknowledgements: Claim[] = [];
  /** As a leader: each commit for which it has counted itself, in rising order. */
  readonly ownCounts: Claim[] = [];
  /** The highest index that requests of this term have shown to it. */
  compared = NO_INDEX;
  /** What it has acknowledged beyond that, in rising order. */
  readonly uncompared: Claim[] = [];
  /** The first request of this term that could change its log. */
  heard: At | undefined;
  /** By peer. */
  readonly exchanges = new Map<string, Exchange>();

  exchange(peer: string): Exchange {
    return this.exchanges.getOrInsertComputed(peer, () => new Exchange());
  }
}

/** A received request with entries. */
export interface Receipt {
  readonly request: WireRequest;
  /** Its last entry of each term. */
  readonly runs: readonly LogPoint[];
}

/** A positive reply that a server has sent, with the requests that it may answer. */
export interface Acceptance {
  readonly at: At;
  readonly requests: readonly WireRequest[];
}

/** Where a server's log ends, by a pre-vote or a rejection that it has sent. */
export interface ShownEnd extends Claim {
  readonly isPreVote: boolean;
  /** Of its last entry; 0 if the message does not have it. */
  readonly indexTerm: number;
  /** The server has looked at its log in this term or a later one, and after this event. */
  readonly term: number;
  readonly after: At;
}

export class WireServer {
  readonly name: string;
  /** Its first event and its last. */
  firstAt: At = Number.POSITIVE_INFINITY;
  lastAt: At = Number.NEGATIVE_INFINITY;
  /** The receipt that directly follows its last line, if that line is the send. */
  answeredAt: At | undefined;
  readonly tenures = new Map<number, Tenure>();
  readonly restarts: At[] = [];
  readonly missing = new MissingLines();
  /** The highest index that a received message has announced as committed. */
  announcedCommit = NO_INDEX;
  readonly unknown = new UnknownMessages();
  /** The highest index that any server has acknowledged to it. */
  acknowledged = NO_INDEX;
  /** The highest term in which it has sent entries or a heartbeat. */
  lastLed: number | undefined;
  applyOrder = new ApplyOrder();
  /** The highest index that it has sent, received or applied. */
  reach = NO_INDEX;
  readonly sent = new Map<string, RequestRoute>();
  readonly received = new Map<string, RequestRoute>();
  /** The highest term that it has shown to others. Undefined until it shows one. */
  shown: Shown | undefined;
  /** Its last restart, and what it had shown before that. Undefined if it had shown no term. */
  restart: { readonly at: At; readonly shown: Shown } | undefined;
  /** The requests that have come since that restart, also again, with a term below the one that it had shown. */
  readonly staleSinceRestart = new Set<WireRequest>();
  readonly receipts: Receipt[] = [];
  readonly logEnds: ShownEnd[] = [];
  /** The indexes of its lines `applied` that have neither a command nor a digest. */
  readonly appliedWithoutCommand = new Set<number>();
  /** The snapshots that it has received. */
  readonly snapshots: WireRequest[] = [];
  /** By term: its first message with it, and its first such reply to a leader of a later term. */
  readonly signs = new Map<number, { readonly firstSent: At; ignoresLater?: At }>();
  /** The snapshots that it has rejected, or that are only a part. */
  readonly uninstalled = new Set<At>();
  /** Its granted votes that its disk had before their candidate asked. */
  readonly tornVotes = new Set<At>();
  /** By the line of each snapshot that it has stored: its voters. */
  readonly storedSnapshots = new Map<At, LoggedConfiguration>();
  /** Its replies whose matchIndex covers a snapshot, each with the requests that it may answer. */
  readonly installations: { at: At; term: number; requests: readonly WireRequest[] }[] = [];
  /**
   * The highest committed entry that a message to it has named with its term, besides a snapshot.
   */
  highestNamed = NO_INDEX;
  /** Each acknowledgement that claims that it has the entry before the new ones. */
  readonly acceptances: Acceptance[] = [];
  /** By `heartbeatKey`: its last acknowledgement of that heartbeat. If any is valid, this is. */
  readonly heartbeats = new Map<string, Acceptance>();
  /** The types of the replies that it has logged as sent. */
  readonly replyTypes = new Set<string>();
  /** The rejections that it has sent, by type, term and receiver. */
  readonly rejections = new Map<string, At[]>();

  constructor(name: string) {
    this.name = name;
  }

  get hasLines(): boolean {
    return this.firstAt <= this.lastAt;
  }

  tenure(term: number): Tenure {
    return this.tenures.getOrInsertComputed(term, () => new Tenure());
  }

  /** Forgets old requests, and replies that say nothing new. A correct trace may then break a rule. */
  forget(): void {
    for (const route of [...this.sent.values(), ...this.received.values()]) route.forget();
    this.rejections.clear();
    const isPromised = ({ term, index }: WireRequest) =>
      index <= (this.tenures.get(term)?.promise?.index ?? 0);
    for (const [key, { requests }] of this.heartbeats)
      if (requests.every(isPromised)) this.heartbeats.delete(key);
    const tenure = this.tenures.get(this.lastLed ?? -1);
    if (tenure === undefined) return;
    const last = new Map<string, number>();
    tenure.credits = tenure.credits.filter(({ from, index, isBare }) => {
      const isRepeated = isBare && last.get(from) === index;
      last.set(from, index);
      return !isRepeated;
    });
  }

  /** The requests that it has sent to a peer, or else those that it has received from that peer. */
  route(isSent: boolean, peer: string): RequestRoute {
    return (isSent ? this.sent : this.received).getOrInsertComputed(peer, () => new RequestRoute());
  }
}

export interface Applied {
  readonly server: string;
  readonly index: number;
  readonly at: At;
  /** Undefined if the line has no command, or if the server is a witness. */
  readonly command: AppliedValue | undefined;
  /**
   * Whether no earlier line of the server lets it know that the index is committed. The check of a
   * leader clears this if the leader's own count does.
   */
  isEarly: boolean;
  /** For a leader whose count is too low: what it had counted. */
  count?: { readonly term: number; readonly text: string; readonly evidence: readonly At[] };
  /** The highest term that the server had shown. */
  readonly term: number;
}

export class Facts {
  readonly header: WireHeader;
  readonly findings = new Findings();
  /** The first commit by half of the voters in a cluster whose voters change. Only advice reads it. */
  halfCommit: { readonly term: number; readonly text: string } | undefined;
  readonly logs = new Logs(this.findings);
  readonly lineOrder = new LineOrder();
  readonly numbering: Numbering;
  readonly servers = new Map<string, WireServer>();
  /** Both ends of each message about votes or logs. */
  readonly participants = new Set<string>();
  /** Whether a receipt would break WasSent, if no lines of its sender were missing. */
  hasExcusedReceipt = false;
  /** By term: who sends entries, and where first. */
  readonly leaders = new Map<number, { readonly server: WireServer; readonly at: At }>();
  /**
   * By index: who applied it. A server has one record for each different command, up to a limit.
   */
  readonly applied = new Map<number, Applied[]>();
  readonly jumps: Jump[] = [];
  /** By index: the first digest of a state machine. */
  readonly digests = new Map<number, Pick<AppliedEvent, "server" | "at" | "stateDigest">>();
  hasComparedDigests = false;
  /** The snapshots that name their voters. */
  readonly snapshotVoters: MessageEvent[] = [];
  /** By term: the highest lastLogIndex of a RequestVote, with an entry of an earlier term. */
  readonly longestCandidate = new Map<number, number>();
  /**
   * By the entry's term: the highest entry that a message has named as committed, besides a
   * snapshot.
   */
  readonly named = new Map<number, number>();
  /** The lowest and the highest term of a request. */
  firstTerm = Number.POSITIVE_INFINITY;
  lastTerm = 0;

  constructor(header: WireHeader) {
    this.header = header;
    this.numbering = new Numbering(header.firstIndex);
    for (const name of header.servers) this.server(name);
  }

  server(name: string): WireServer {
    return this.servers.getOrInsertComputed(name, () => {
      const server = new WireServer(name);
      if (this.header.lateStart) server.missing.add(0);
      return server;
    });
  }
}
