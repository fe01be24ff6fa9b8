/** Phase 4: the server enters the term of the line, and takes what its leader has sent. */
import type { Call, LoggedEntry } from "../../../read/handlers/call.ts";
import type { Server } from "../cluster.ts";
import { learnCommits } from "../commits.ts";
import { followLog } from "../logs.ts";
import type { Message } from "../state.ts";
import { raiseTerm } from "../terms.ts";
import { passUnloggedTerms } from "../unlogged-terms.ts";

/** The term of a server after a call. */
interface LastTerm {
  readonly term: number;
  /** Whether `term` is only the lowest possible one, because the line lacks currentTerm. */
  readonly omitsTerm: boolean;
}

/**
 * Raises the term, and makes the log what the line shows.
 *
 * @returns the entries at the end of the logged log that no message brought. `decide` appends them.
 * @throws LineFails
 */
export function follow(
  server: Server,
  call: Call,
  request: Message | null,
  { term, omitsTerm }: LastTerm,
): readonly LoggedEntry[] {
  // `server.omitsTerm` is still about the line before this one.
  if (server.omitsTerm) passUnloggedTerms(server, term);
  raiseTerm(server, term);
  const mayBeCandidate = (call.state.role ?? "Candidate") === "Candidate";
  server.omitsTerm = omitsTerm;
  server.mayHaveCampaigned = omitsTerm && (server.mayHaveCampaigned || mayBeCandidate);

  // Entering the term has delivered the messages that waited for it. They may commit entries that
  // the server has. `followLog` needs that, to know where the entries of a request begin.
  learnCommits(server);
  const ownEntries = followLog(server, call, request);
  // The same messages may commit the new entries too.
  learnCommits(server);
  return ownEntries;
}
