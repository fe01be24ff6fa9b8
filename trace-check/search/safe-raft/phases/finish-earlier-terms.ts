/** Phase 3: the steps that a call takes before the server enters the term of the line. */
import type { Call } from "../../../read/handlers/call.ts";
import type { Server } from "../cluster.ts";
import { commitUpTo, learnCommits } from "../commits.ts";
import { followLog, propose } from "../logs.ts";
import type { Message } from "../state.ts";
import { raiseTerm, recordVote, voteInMessages } from "../terms.ts";
import { appendUnsentEntries, settleLog } from "../unlogged-logs.ts";
import { passUnloggedTerms } from "../unlogged-terms.ts";

/** After a restart, the state machine begins again. */
const NOTHING_APPLIED = 0;

/**
 * Takes the steps that need a term before `term`, which is the server's term after the call.
 *
 * @throws LineFails
 */
export function finishEarlierTerms(
  server: Server,
  call: Call,
  request: Message | null,
  term: number,
): void {
  unapply(server, call);
  const staysInTerm = term === server.term;
  if (!staysInTerm || call.state.role === "Follower")
    appendUnsentEntries(server, call, { mayResume: staysInTerm });
  settleLog(server, call, term);
  if (term > server.term && server.role === "Leader") finishLeading(server, call, request);
  // The unlogged terms stop at that of the request, so that it can still be handled in its term.
  if (server.omitsTerm) passUnloggedTerms(server, Math.min(term, request?.term ?? term));
  // A request of the line's own term is left to the later phases.
  if (request !== null && request.term >= server.term && request.term < term)
    handleInItsTerm(server, call, request);
}

/** A leader may append and commit, and then learn of a later term in the same call. */
function finishLeading(server: Server, call: Call, request: Message | null): void {
  const { log, commitIndex = 0 } = call.state;
  // The entries after the request's prevLogIndex come from the new leader.
  const lastOwn = request?.type === "Entries" ? request.index : Number.POSITIVE_INFINITY;
  while (log !== undefined && server.lastIndex < lastOwn) {
    const next = log.entries[server.lastIndex + 1 - log.from];
    if (next?.term !== server.term) break;
    propose(server, next, call);
  }
  commitUpTo(server, commitIndex);
}

/**
 * A call may take entries or grant a vote in the term of its message, and then move to a later
 * term.
 */
function handleInItsTerm(server: Server, call: Call, request: Message): void {
  raiseTerm(server, request.term);
  if (request.type === "Entries") followLog(server, call, request);
  // Leaving the term forgets how much of the log matches its leader's, and a commit needs that.
  learnCommits(server);
  recordVote(server, voteInMessages(server, call));
}

/**
 * Lowers lastApplied if the line does. Call it before the log changes, because Drop lowers
 * lastApplied too.
 *
 * @throws LineFails
 */
function unapply(server: Server, { state, isRestart }: Call): void {
  const { lastApplied = server.lastApplied } = state;
  if (isRestart) server.take("Apply", NOTHING_APPLIED);
  else if (lastApplied < server.lastApplied) {
    if (lastApplied === server.unloaded?.index) server.use("LoadSnapshot", server.unloaded);
    else server.take("ApplyMore", lastApplied);
    server.cluster.notes.add("SnapshotIsNews");
    server.unloaded = null;
  }
}
