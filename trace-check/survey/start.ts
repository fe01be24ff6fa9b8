/** Whether a handler trace shows how its servers began. */

import type { Call, HandlerHeader, LoggedMessage } from "../read/handlers/call.ts";
import { LATE_START } from "../read/late-start.ts";
import type { Doubted } from "../verdict/doubt.ts";
import type { Accusation, Unknown } from "../verdict/findings.ts";
import { Question } from "../verdict/question.ts";
import { QUESTIONS } from "../verdict/questions.ts";

/** A line that shows something which has happened before the trace. */
interface SignOfPast {
  readonly call: Call;
  /** What it shows, as a clause. */
  readonly clause: string;
}

/** What the first lines of one server show. */
interface Beginning {
  /** Whether its first line is an initial state, or the state of a new server. */
  readonly isShown: boolean;
  /** The highest term in that line. */
  readonly term: number;
  readonly past: SignOfPast | null;
  /** The terms in which it has asked for votes, up to the first that it leads. */
  readonly campaigns: Set<number>;
  /** The lowest term in which a leader can have given it entries. */
  firstLeaderTerm: number;
}

/** The search lets a server begin empty. That is only a default, and the lines may show a past. */
export class Start implements Unknown {
  readonly doubts: Doubted = ["start"];
  readonly #voters: readonly string[];
  readonly #isLate: boolean;
  readonly #servers = new Map<string, Beginning>();
  /** A sign that the whole cluster has run before, and the term in which it shows. */
  #past: (SignOfPast & { readonly term: number }) | null = null;

  constructor({ voters, lateStart = false }: HandlerHeader) {
    this.#isLate = lateStart;
    this.#voters = voters;
  }

  /** Whether a line of this server was seen. */
  hasSeen(server: string): boolean {
    return this.#servers.has(server);
  }

  /** Whether some server has run before its first line. */
  get seemsLate(): boolean {
    if (this.#isLate && this.#servers.values().some(({ isShown }) => !isShown)) return true;
    return this.#pastOfCluster !== null || this.#servers.values().some(({ past }) => past);
  }

  /** The lines of each server must come in their order. */
  take(call: Call): void {
    const server = this.#servers.get(call.server) ?? this.#begin(call);
    if (server === null || Number.isFinite(server.firstLeaderTerm)) return;

    if (call.received !== null && isOfLeader(call.received))
      server.firstLeaderTerm = call.received.term;
    for (const message of call.sent) this.#takeSent(server, message, call);
  }

  askAbout(accusation: Accusation): Question | null {
    if (this.#isLate) return null;
    const past = this.#findPastBehind(accusation) ?? this.#pastOfCluster;
    if (past === null) return null;

    return new Question(past.call, {
      ...LATE_START,
      problem: `the trace seems to begin in the middle of a run: ${past.clause}`,
      remedy: `${QUESTIONS.lateStart.next}. Or log the state of each server first, in a line with "initial":true`,
    });
  }

  /** After the first leader of the trace, a missing election or an unexplained log is a fault. */
  get #pastOfCluster(): SignOfPast | null {
    const terms = [...this.#servers.values()].map(({ firstLeaderTerm }) => firstLeaderTerm);
    return this.#past !== null && this.#past.term <= Math.min(...terms) ? this.#past : null;
  }

  /** The past of the one server that an accusation is about. */
  #findPastBehind({ call, reads }: Accusation): SignOfPast | null {
    if (call === undefined) return null;
    const own = this.#servers.get(call.server)?.past;
    if (own?.call.line === call.line) return own;

    if (call.received === null || !reads.includes("sending")) return null;
    const { from, term } = call.received;
    const sender = this.#servers.get(from);
    if (sender === undefined || sender.isShown || term > sender.term) return null;
    if (term === sender.term) return sender.past;
    const clause = `this message is of term ${term}, and the lines of ${from} begin in term ${sender.term}`;
    return { call, clause };
  }

  /** Null for a line that shows nothing of its server. */
  #begin(call: Call): Beginning | null {
    const { state, received, sent, isInitial } = call;
    const messages = [received ?? [], sent].flat().filter(({ type }) => type !== "PreVote");
    if (!isInitial && state.currentTerm === undefined && messages.length === 0) return null;

    const term = Math.max(state.currentTerm ?? 0, ...messages.map((message) => message.term));
    const clause = isInitial ? null : describePast(call, this.#isSoleVoter(call.server));
    const server = {
      isShown: isInitial || (term === 0 && clause === null),
      term,
      past:
        clause === null ? null : { call, clause: `in its first line, ${call.server} ${clause}` },
      campaigns: new Set<number>(),
      firstLeaderTerm: Number.POSITIVE_INFINITY,
    };
    this.#servers.set(call.server, server);
    return server;
  }

  #takeSent(server: Beginning, message: LoggedMessage, call: Call): void {
    const { type, term, lastLogTerm = 0 } = message;
    const notePast = (clause: string) => {
      const isExplained = server.isShown || this.#isSoleVoter(call.server);
      if (!isExplained && term < (this.#past?.term ?? Number.POSITIVE_INFINITY))
        this.#past = { call, term, clause: `${call.server} ${clause}` };
    };

    if (type === "RequestVoteRequest") {
      // It may have won an earlier campaign, and have appended without sending.
      if (lastLogTerm > 0 && !server.campaigns.has(lastLogTerm))
        notePast(`has an entry of term ${lastLogTerm}, and no line shows where it came from`);
      server.campaigns.add(term);
    } else if (isOfLeader(message)) {
      if (term === server.term && !server.campaigns.has(term))
        notePast(`leads term ${term}, and no line shows its election`);
      server.firstLeaderTerm = term;
    }
  }

  #isSoleVoter(server: string): boolean {
    return this.#voters.length === 1 && this.#voters[0] === server;
  }
}

function isOfLeader({ type }: LoggedMessage): boolean {
  return type === "AppendEntriesRequest" || type === "InstallSnapshotRequest";
}

/** What a first call shows that a new server cannot have; null for nothing. */
function describePast(call: Call, isSoleVoter: boolean): string | null {
  const { state, received, sent, asked = [], isRestart } = call;
  if (received?.type.endsWith("Response")) return "gets a reply, and no line has the request";

  // A sole voter needs no message to lead. It may append its members, a no-op and what it is asked.
  const asks = sent.some(({ type }) => type === "RequestVoteRequest");
  const leads = state.role === "Leader" || sent.some(isOfLeader);
  if (leads && !asks && !isSoleVoter) return "leads already";
  const own = isSoleVoter && !isRestart ? 2 + asked.length : 0;

  if (received?.type === "InstallSnapshotRequest") return null;
  // An entry of term 0 is a placeholder.
  const { from = 1, entries = [] } = state.log ?? {};
  const inLog = Math.max(0, from - 1) + entries.filter(({ term }) => term !== 0).length;
  const byEnd = state.lastLogTerm === 0 ? 0 : (state.lastLogIndex ?? 0);
  const byCommit = isSoleVoter ? (state.commitIndex ?? 0) : 0;
  const hasMore = Math.max(inLog, byEnd, byCommit) > own + (received?.entries?.length ?? 0);
  return hasMore ? "has entries that no line has given it" : null;
}
