/**
 * The rules of spec/extensions/RaftPreVote.tla that the lines of one server can show. Pre-votes promise nothing
 * about safety, so a trace only gets a note. The fuzzer fails a Raft that has offered to keep them.
 */

import type { Call, HandlerHeader, PreVote } from "../read/handlers/call.ts";

/** Each name is that of a definition in spec/extensions/RaftPreVote.tla. */
export const PRE_VOTE_RULES = {
  HandleQuestion: "A pre-vote must change neither the term nor the vote of its receiver.",
  LogCouldWin: "A server must compare the logs before it grants a pre-vote, as for a vote.",
  TermCouldWin: "A server must reject a pre-vote of an earlier term.",
  MayCampaign: "An election needs the pre-votes of a majority.",
  LeaderRejects: "A leader must reject a pre-vote.",
  FollowerRejects:
    "A server must reject a pre-vote if it has heard its leader within the shortest election timeout.",
  PreVotesUnderLeader: "A server that hears a leader must drop the pre-votes that it has got.",
} as const;

export type PreVoteRule = keyof typeof PRE_VOTE_RULES;

export interface BrokenPreVote {
  readonly rule: PreVoteRule;
  /** What the server did, as a sentence without its full stop. */
  readonly text: string;
  /** Whether the server has gone to a higher term at the pre-vote. */
  readonly raisesTerm?: true;
}

/** What a simulator knows of a call, and no line shows. */
export interface PreVoteCircumstances {
  /** The leader that the server has certainly heard just now. */
  readonly heardLeader?: string | undefined;
  /** Whether the received request may belong to a transfer of leadership. */
  readonly mayBeForced?: boolean;
  /** Whether the server's disk is behind its memory. It may compare either log. */
  readonly isWriting?: boolean;
  /** Whether these servers may elect it. */
  readonly mayElect?: (granters: readonly string[]) => boolean;
}

type Request = PreVote & { kind: "request" };

/** A request without a reply so far. */
interface OpenRequest {
  readonly request: Request;
  readonly isForced: boolean;
  /** The rules that have forbidden a grant at each moment since it arrived. */
  objections: readonly BrokenPreVote[];
}

/** A server may ignore requests. It no longer answers one that so many others have followed. */
const MAX_OPEN_REQUESTS = 32;
const NONE: readonly BrokenPreVote[] = [];

/** What the lines of one server have shown since its start. Undefined is what they have not. */
class Voter {
  term: number | undefined;
  vote: string | null | undefined;
  role: string | undefined;
  lastIndex: number | undefined;
  lastTerm: number | undefined;
  /** The latest term of another message. It may handle that message in a later call. */
  heardTerm = 0;
  /** Who has granted it a pre-vote since its last election. It may count one from any round. */
  readonly granters = new Set<string>();
  /** False until a line shows a request. A trace may begin after the first grants. */
  hasAsked = false;
  open: OpenRequest[] = [];

  takeState({ state, received }: Pick<Call, "state" | "received">): void {
    const campaigns =
      state.role === "Candidate" && (state.currentTerm ?? 0) > (this.term ?? Infinity);
    if (campaigns) this.granters.clear();
    // A line that lacks a value does not show that the value has stayed.
    this.term = state.currentTerm;
    this.vote = state.votedFor;
    this.role = state.role;

    const { log, snapshotIndex = 0 } = state;
    const index = log ? log.from + log.entries.length - 1 : state.lastLogIndex;
    if (index === undefined && received === null) return;
    const earlier = index === this.lastIndex ? this.lastTerm : undefined;
    const compacted = index === 0 ? 0 : state.snapshotTerm;
    this.lastTerm =
      log?.entries.at(-1)?.term ??
      state.lastLogTerm ??
      (index !== undefined && index <= snapshotIndex ? compacted : earlier);
    this.lastIndex = index;
  }
}

/**
 * Follows the calls of one execution. A reply may wait for a write, and does not name its request.
 * So a grant breaks a rule only if that rule forbids it for each open request of that peer, at each
 * moment since the request arrived.
 *
 * For example, s2 has the entries 1 to 5, and gets a request whose log ends at 3. Three calls later
 * it sends a grant, and has had no other request of that peer. That breaks `LogCouldWin`.
 */
export class PreVoteWatch {
  readonly #voters = new Map<string, Voter>();
  /** Null if the lines do not show whose pre-votes are enough. */
  #fixedVoters: readonly string[] | null;

  constructor({
    voters,
    commitQuorum,
  }: Pick<HandlerHeader, "voters"> & { commitQuorum?: number | null }) {
    this.#fixedVoters = commitQuorum ? null : voters;
  }

  /** Takes the state of a server whose first line this watch does not get. */
  begin(server: string, state: Call["state"]): void {
    const voter = new Voter();
    voter.takeState({ state, received: null });
    this.#voters.set(server, voter);
  }

  /**
   * @param call with indexes from 1
   * @param shift what must be added to an index of a pre-vote, so that it counts from 1 too
   * @returns the rules that this call breaks
   */
  take(call: Call, shift: number, known: PreVoteCircumstances = {}): readonly BrokenPreVote[] {
    let voter = this.#voters.get(call.server);
    if (voter === undefined || call.isRestart) {
      voter = new Voter();
      this.#voters.set(call.server, voter);
    }
    const heard = call.received?.term ?? call.otherReceived?.term ?? 0;
    if (heard > voter.heardTerm) voter.heardTerm = heard;
    if (this.#fixedVoters !== null && mayChangeMembers(call)) this.#fixedVoters = null;

    if (call.preVotes === undefined && voter.open.length === 0) {
      voter.takeState(call);
      return NONE;
    }
    return this.#takePreVotes(voter, call, shift, known);
  }

  #takePreVotes(voter: Voter, call: Call, shift: number, known: PreVoteCircumstances) {
    const { received, sent = [] } = call.preVotes ?? {};
    const object = (open: Omit<OpenRequest, "objections">) =>
      listObjections(call.server, voter, open, shift, known);
    const broken: BrokenPreVote[] = [];

    if (received?.kind === "request") {
      const open = { request: received, isForced: received.isForced || known.mayBeForced === true };
      voter.open = [
        ...voter.open.slice(1 - MAX_OPEN_REQUESTS),
        { ...open, objections: object(open) },
      ];
      broken.push(...findChange(voter, call, received));
    } else if (received !== undefined) {
      if (received.isGranted) voter.granters.add(received.peer);
      broken.push(...this.#findEarlyElection(voter, call, known));
    }

    voter.takeState(call);
    for (const open of voter.open) {
      if (open.objections.length === 0) continue;
      const still = object(open).map(({ rule }) => rule);
      open.objections = open.objections.filter(({ rule }) => still.includes(rule));
    }
    for (const message of sent) {
      if (message.kind === "reply") broken.push(...closeRequest(voter, message));
      else voter.hasAsked = true;
    }
    return broken;
  }

  /** Only an election that begins at a reply counts. Any other may be due to a transfer. */
  #findEarlyElection(voter: Voter, { server, state }: Call, known: PreVoteCircumstances) {
    const { term, hasAsked } = voter;
    const campaigns = state.role === "Candidate" && state.votedFor === server;
    if (!campaigns || term === undefined || state.currentTerm !== term + 1) return NONE;

    const begins = `${server} begins the election of term ${term + 1}`;
    if (known.heardLeader !== undefined) {
      const text = `${begins} at the reply to a pre-vote, although it has just heard its leader ${known.heardLeader}`;
      return [{ rule: "PreVotesUnderLeader", text } as const];
    }
    const mayElect = known.mayElect ?? ((all: readonly string[]) => this.#isMajority(all));
    const granters = [server, ...voter.granters].sort();
    if (!hasAsked || mayElect(granters)) return NONE;
    const text = `${begins} with only the pre-votes of ${granters.join(", ")}`;
    return [{ rule: "MayCampaign", text } as const];
  }

  #isMajority(granters: readonly string[]): boolean {
    const voters = this.#fixedVoters;
    return !voters || 2 * voters.filter((each) => granters.includes(each)).length > voters.length;
  }
}

function mayChangeMembers({ state, received }: Call): boolean {
  if ((state.snapshotIndex ?? 0) > 0) return true;
  // A leader appends a change by itself, so it is the last entry of some line.
  return (received?.entries ?? state.log?.entries)?.at(-1)?.configuration !== undefined;
}

/** Call it while the voter still has its state from before the call. */
function findChange(voter: Voter, { server, state }: Call, { peer }: Request) {
  const { currentTerm: term, votedFor: vote } = state;
  // Its own election is no result of the request.
  if (voter.term === undefined || term === undefined || vote === server) return NONE;

  if (term > Math.max(voter.term, voter.heardTerm)) {
    const text = `${server} goes from term ${voter.term} to term ${term} at a pre-vote of ${peer}`;
    return [{ rule: "HandleQuestion", text, raisesTerm: true } as const];
  }
  const hasChanged = voter.vote !== undefined && vote !== undefined && vote !== voter.vote;
  if (term !== voter.term || !hasChanged) return NONE;
  const text = `${server} changes its vote in term ${term} from ${voter.vote ?? "none"} to ${vote ?? "none"} at a pre-vote of ${peer}`;
  return [{ rule: "HandleQuestion", text } as const];
}

/** The rules that forbid a grant now. */
function listObjections(
  server: string,
  voter: Voter,
  { request, isForced }: Omit<OpenRequest, "objections">,
  shift: number,
  { heardLeader, isWriting }: PreVoteCircumstances,
): readonly BrokenPreVote[] {
  const { peer, term, lastLogIndex, lastLogTerm } = request;
  const all: BrokenPreVote[] = [];
  const add = (rule: PreVoteRule, reason: string) =>
    all.push({ rule, text: `${server} grants ${peer} a pre-vote, although ${reason}` });

  if (!isWriting && isBehind(request, voter, shift)) {
    const own = `${(voter.lastIndex ?? 0) - shift} of term ${voter.lastTerm}`;
    add(
      "LogCouldWin",
      `its log ends at ${own}, and that of ${peer} at ${lastLogIndex} of term ${lastLogTerm}`,
    );
  }
  // A request has the term of its sender, or the next one. Many encoders write 0 for no term.
  const isStale = Boolean(term) && (term ?? 0) < (voter.term ?? 0);
  if (isStale) add("TermCouldWin", `it is in term ${voter.term}, and the request has term ${term}`);

  // Such a request may be the one that has led to this vote. Its grant begins no election.
  const mayBeOutdated = term === voter.term && voter.vote === peer;
  if (isForced || isStale || mayBeOutdated) return all;
  if (voter.role === "Leader") add("LeaderRejects", `it leads term ${voter.term}`);
  else if (heardLeader !== undefined && heardLeader !== peer)
    add("FollowerRejects", `it has just heard its leader ${heardLeader}`);
  return all;
}

function isBehind({ lastLogIndex, lastLogTerm }: Request, own: Voter, shift: number): boolean {
  if (lastLogIndex === undefined || lastLogTerm === undefined) return false;
  if (own.lastIndex === undefined || own.lastIndex === 0 || own.lastTerm === undefined)
    return false;
  return (lastLogTerm - own.lastTerm || lastLogIndex + shift - own.lastIndex) < 0;
}

/** Pairs a reply with the open request that suits it best. @returns the rules that it breaks */
function closeRequest(voter: Voter, { peer, isGranted }: PreVote & { kind: "reply" }) {
  const ofPeer = voter.open.filter(({ request }) => request.peer === peer);
  const closed =
    ofPeer.find(({ objections }) => isGranted === (objections.length === 0)) ?? ofPeer[0];
  voter.open = voter.open.filter((each) => each !== closed);
  if (closed === undefined || !isGranted) return NONE;
  return closed.objections.filter(({ rule }) =>
    ofPeer.every(({ objections }) => objections.some((each) => each.rule === rule)),
  );
}
