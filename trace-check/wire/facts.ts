/** What the lines of a wire trace have shown. The rules read this when the trace has ended. */
import type { AppliedValue } from "../handlers/call.ts";
import { obtain } from "./collections.ts";
import { Findings } from "./findings.ts";
import type { At, WireHeader } from "./format.ts";
import { NO_INDEX } from "./format.ts";
import { Logs } from "./logs.ts";
import { Numbering } from "./numbering.ts";
import { RequestRoute, type Shown, type WireRequest } from "./requests.ts";

/** An index that a message names, and where. */
export interface Claim {
  readonly index: number;
  readonly at: At;
  /** For an acknowledgement: the request that it answers, if that is known. */
  readonly request?: At | undefined;
}

/** The events that show a claim. */
export const eventsOf = ({ at, request }: Claim) => (request === undefined ? [at] : [request, at]);

/** An acknowledgement that a leader has received. */
export interface Credit extends Claim {
  readonly from: string;
  /**
   * If it answers a heartbeat: its id. It then counts only if its sender may have had the entry.
   */
  readonly heartbeat?: string | undefined;
}

/** The follower's lines set this key, and the judge of the leader looks it up. */
export const heartbeatKey = (leader: string, id: string) => `${leader} ${id}`;

/** A request for votes that a server has sent, or granted. */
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
  readonly credits: Credit[] = [];
  /** By follower: the highest of the credits that always count. */
  readonly credited = new Map<string, number>();
  /**
   * What it has called committed, in rising order. An index comes twice if a snapshot repeats a
   * leaderCommit.
   */
  readonly commits: (Claim & { readonly isSnapshot: boolean })[] = [];
  /** The highest leaderCommit and the highest snapshot that others have received from it. */
  heardCommit: Claim | undefined;
  heardSnapshot: Claim | undefined;
  /** Whom it has voted for, first. */
  vote: { readonly to: string; readonly at: At } | undefined;
  readonly ballots: Ballot[] = [];
  /** The highest index that it has acknowledged. */
  promise: Claim | undefined;
  /** The highest index that requests of this term have shown to it. */
  compared = NO_INDEX;
  /** The highest index that it has acknowledged beyond that. */
  uncompared: Claim | undefined;
  /** The first request of this term that could change its log. */
  heard: At | undefined;
}

/** A yes to entries behind an entry that the server's own lines do not show it to have. */
export interface Unfounded {
  readonly at: At;
  readonly term: number;
  /** Of the requests that it may answer, the one that names the lowest index. */
  readonly request: WireRequest;
}

export class WireServer {
  readonly name: string;
  hasLines = false;
  readonly tenures = new Map<number, Tenure>();
  readonly restarts: At[] = [];
  /**
   * The highest index that a message to it has called committed, or has acknowledged. Infinity
   * after a message of an unknown type, which may name any commit.
   */
  mayKnow = NO_INDEX;
  readonly sent = new Map<string, RequestRoute>();
  readonly received = new Map<string, RequestRoute>();
  /** The highest term that it has shown to others. Undefined until it shows one. */
  shown: Shown | undefined;
  /** Its last restart, and what it had shown before that. Undefined if it had shown no term. */
  restart: { readonly at: At; readonly shown: Shown } | undefined;
  /** By term: the indexes of the entries that it has received. */
  readonly entries = new Map<number, Set<number>>();
  highestSnapshot = NO_INDEX;
  /**
   * The highest committed entry that a message to it has named with its term, besides a snapshot.
   */
  highestNamed = NO_INDEX;
  /** The highest term that an entry of its log may have. */
  highestEntryTerm = 0;
  /** Its requests for votes that claim a higher term than that. */
  readonly overclaims: WireRequest[] = [];
  readonly unfounded: Unfounded[] = [];
  /**
   * By `heartbeatKey`: whether it may have had the entry in any yes to that heartbeat. A key is
   * missing if its own lines have no such yes. Only `false` takes the leader's credit away.
   */
  readonly heartbeats = new Map<string, boolean>();

  constructor(name: string) {
    this.name = name;
  }

  tenure(term: number): Tenure {
    return obtain(this.tenures, term, () => new Tenure());
  }

  /** The requests that it has sent to a peer, or else those that it has received from that peer. */
  route(isSent: boolean, peer: string): RequestRoute {
    return obtain(isSent ? this.sent : this.received, peer, () => new RequestRoute());
  }
}

export interface Applied {
  readonly server: string;
  readonly at: At;
  /** Undefined if the line has no command, or if the server is a witness. */
  readonly command: AppliedValue | undefined;
  /** Whether no earlier line of the server lets it know that the index is committed. */
  readonly isEarly: boolean;
  /** The highest term that the server had shown. */
  readonly term: number;
}

export class Facts {
  readonly header: WireHeader;
  readonly findings = new Findings();
  readonly logs = new Logs(this.findings);
  readonly numbering = new Numbering();
  readonly servers = new Map<string, WireServer>();
  /** By term: who sends entries, and where first. */
  readonly leaders = new Map<number, { readonly server: WireServer; readonly at: At }>();
  /**
   * By index: who applied it. A server has one record for each different command, up to a limit.
   */
  readonly applied = new Map<number, Applied[]>();
  /** By term: the highest lastLogIndex of a request for votes, with an entry of an earlier term. */
  readonly longestCandidate = new Map<number, number>();
  /**
   * By the entry's term: the highest entry that a message has named as committed, besides a
   * snapshot.
   */
  readonly named = new Map<number, number>();
  /** Where a rule holds only because no message can rule something out. A pass lists these. */
  readonly admissions = new Set<string>();
  /** The lowest and the highest term of a request. */
  firstTerm = Number.POSITIVE_INFINITY;
  lastTerm = 0;

  constructor(header: WireHeader) {
    this.header = header;
    for (const name of header.servers) this.server(name);
  }

  server(name: string): WireServer {
    return obtain(this.servers, name, () => new WireServer(name));
  }
}
