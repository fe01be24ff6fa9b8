/** Mistakes of a logger that make a correct server look wrong. */

import type { CallChecker, Failure } from "../../../search/calls/checker.ts";
import { loggedLastIndex } from "../../../search/safe-raft/logs.ts";
import { EXPLAINED_RULES } from "../rules/index.ts";

/** Advice about possible mistakes in the logger or the header. */
export function adviceFor(checker: CallChecker, failure: Failure, rule: string): readonly string[] {
  return [
    ...restartAdvice(checker, failure, rule),
    ...missingFieldAdvice(checker, failure, rule),
    tooEarlyAdvice(checker, failure),
    ...headerAdvice(checker, failure),
    ...(EXPLAINED_RULES.get(rule)?.hints ?? []),
  ].filter((advice) => typeof advice === "string");
}

/** One piece of advice. False and undefined both mean that it does not apply. */
type PossibleAdvice = string | false | undefined;

/** A server that restarts empty may be another run, or another server. */
function restartAdvice(
  { cluster, order }: CallChecker,
  { call }: Failure,
  rule: string,
): PossibleAdvice[] {
  const { server: who, state, isRestart } = call;
  // Term 1 counts as empty too, because the line may show the first election of a new run.
  const isEmpty = (loggedLastIndex(state) ?? 0) === 0 && (state.currentTerm ?? 0) <= 1;
  if (!isRestart || !isEmpty || EXPLAINED_RULES.get(rule)?.recovers === undefined) return [];
  // A new run would restart every server. So one that goes on without a restart rules that out.
  const othersContinue = cluster.servers.some(({ name }) => {
    const later = order.waiting(name);
    return name !== who && later.length > 0 && !later.some((each) => each.isRestart);
  });
  return [
    !othersContinue &&
      'Does another run of the tests begin here? Empty the folder of the traces before each run, or give each run another "execution".',
    `Was ${who} removed from the voters, and its disk wiped? Then it is a new server: log it under a new name from here on.`,
  ];
}

/** What the lines leave out may make the mapping guess wrongly. */
function missingFieldAdvice(
  { cluster }: CallChecker,
  { call, before }: Failure,
  rule: string,
): PossibleAdvice[] {
  const { server: who, state, received } = call;
  const end = loggedLastIndex(state) ?? 0;
  // The log has grown by a request that counts as a heartbeat, because it has no `entries`.
  const grewWithoutEntries =
    received?.type === "AppendEntriesRequest" &&
    cluster.showsEntries &&
    received.entries === undefined &&
    end > before.lastIndex;
  return [
    rule === "VoteIsRecorded" &&
      "If the logger cannot see the vote, leave votedFor out. In Go and Rust, call LeaveOut or leave_out.",
    rule === "LastAppliedGrows" &&
      `Did ${who} restart here? Then log "restarted":true in this line.`,
    grewWithoutEntries &&
      "Does every request show its entries? Once one does, a request without that field has none.",
    rule === "TermIsStale" &&
      call.sent.some((reply) => reply.success === true && reply.matchIndex === undefined) &&
      "If success does not mean that the entries were accepted, as in etcd's raft, log the reply's matchIndex.",
  ];
}

/** A line without a message shows a commit that only the server's next message explains. */
function tooEarlyAdvice({ order }: CallChecker, { call, before }: Failure): PossibleAdvice {
  const { commitIndex = 0 } = call.state;
  const isUnprompted = call.received === null && call.sent.length === 0 && !call.isRestart;
  const [next] = order.waiting(call.server);
  const indexInNext = next?.received?.leaderCommit ?? next?.received?.matchIndex ?? 0;
  const isExplainedLater = commitIndex > before.commitIndex && indexInNext >= commitIndex;
  return (
    isUnprompted &&
    isExplainedLater &&
    `Was this line logged too early? The message on line ${next?.line} has that index.`
  );
}

/** The failure fits a design that the header can declare. */
function headerAdvice(
  { cluster }: CallChecker,
  { call, server, fault }: Failure,
): PossibleAdvice[] {
  const { server: who, state } = call;
  const { voters, commitQuorum } = cluster.header;
  const isCommit = fault.kind === "notEnabled" && fault.guard.name === "MayCommit";
  // Only a commit that is not enabled has holders. Other failures get no advice about the quorum.
  const index = isCommit ? Number(fault.step.args[0]) : 0;
  const holders = index > 0 ? server.matches.filter((match) => match >= index).length : 0;
  return [
    // A log that differs and has no commands may be that of a witness.
    fault.kind === "mismatch" &&
      fault.name === "log" &&
      state.log?.entries.every((entry) => entry.command === undefined) &&
      `If ${who} stores no commands by design, write "witnesses":["${who}"] in the header.`,
    2 * holders === voters.length &&
      commitQuorum === null &&
      `If half of the voters commit by design, write "commitQuorum":${holders} in the header.`,
  ];
}
