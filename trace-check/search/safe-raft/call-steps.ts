/**
 * Maps a call to steps of SafeRaft. A line shows only the end of a call, so the steps between are
 * chosen here, always in the same order. No step that a message rests on is undone.
 *
 * The spec checks each step. So a wrong choice here cannot hide an unsafe step, but it can stop
 * a correct program: see guesses.ts. A logged value is checked only if some phase compares it with the spec.
 */
import type { Call } from "../../read/handlers/call.ts";
import type { Server } from "./cluster.ts";
import { repeatsOnly } from "./idle-lines.ts";
import type { Sent } from "./inbox.ts";
import { apply } from "./phases/apply.ts";
import { decide } from "./phases/decide.ts";
import { finishEarlierTerms } from "./phases/finish-earlier-terms.ts";
import { follow } from "./phases/follow.ts";
import { receive } from "./phases/receive.ts";
import { recover } from "./phases/recover.ts";
import { send } from "./phases/send.ts";
import type { Message } from "./state.ts";
import { isTermUnknown, lowestTerm, withoutVotes } from "./unlogged-terms.ts";

/**
 * Takes the steps of one call, in seven phases. Each phase has a file in `phases/`.
 *
 * @param found the received message, if `sentAs` has found it already. Otherwise it is looked up.
 * @returns the received message in the spec; null if there is none, or if it claims nothing
 * @throws LineFails
 */
export function takeSteps(server: Server, logged: Call, found: Sent | undefined): Message | null {
  // An idle line that repeats known values takes no step, so adding one changes no verdict. After a
  // restart it still counts: it may be the first to show which term and vote the disk has kept.
  if (server.recovery === null && repeatsOnly(server, logged)) return null;
  // A logged vote means nothing without its term. Then only the messages show the votes.
  const omitsTerm = isTermUnknown(server, logged);
  const call = omitsTerm ? withoutVotes(logged) : logged;

  // 1. Catch up with a crash before the call: add a last call that was not logged, and take back
  //    what the disk has lost. A term that goes back without a crash is also checked here.
  recover(server, call);

  // 2. Hand the message to the server. It is the evidence that the later phases rest on.
  const request = receive(server, call, found);

  // 3. Lower lastApplied, after a restart or if the line does, while the log is still unchanged.
  //    Then do what the call did before it reached its last term. The spec forbids that afterwards.
  const term = call.state.currentTerm ?? lowestTerm(server, call);
  finishEarlierTerms(server, call, request, term);

  // 4. Enter that term, and take entries and commits from its leader. A vote depends on the log.
  const ownEntries = follow(server, call, request, { term, omitsTerm });

  // 5. Vote, become leader, append and commit. The messages of the call report these decisions.
  decide(server, call, request, ownEntries);

  // 6. Send the messages. One of them may show a commit that the state in the line leaves out.
  send(server, call, request);

  // 7. Apply what is now committed, and compare the last values. If the server still leads, and the
  //    line shows another role, it steps down last: its commits and messages needed a leader. A
  //    restart, a new term or another leader's entries have made it step down in an earlier phase.
  apply(server, call);
  return request;
}
