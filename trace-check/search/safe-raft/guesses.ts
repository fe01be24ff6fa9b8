/**
 * If lines leave a field out, the mapping has to guess. A step that fails because of a guess is not
 * the program's fault. So the trace is rejected as incomplete, and the error names the field.
 */
import { FormatError } from "../../../src/trace/error.ts";
import type { Call, LoggedMessage } from "../../read/handlers/call.ts";
import type { Server } from "./cluster.ts";
import type { Fault } from "./faults.ts";
import { loggedLastIndex } from "./logs.ts";
import { voterSets } from "./state.ts";

/** After a call has passed, records what its missing fields leave unknown. */
export function noteGuesses(server: Server, { state, received, sent, isRestart }: Call): void {
  const { guesses } = server;
  // A line that shows the end of the log ends both guesses about the log.
  const omitsLog = loggedLastIndex(state) === undefined;
  // A crash may lose entries that were not acknowledged, or undo a truncation.
  const crashMayChangeLog = () =>
    server.promised < server.lastIndex ||
    server.cluster.spec.beforeTruncations(server.id).length > 0;
  // Without a reply, nothing shows whether the server has stored the entries.
  const mayHaveTaken = (received?.entries?.length ?? 0) > 0 && sent.length === 0;
  guesses.mayHaveAppended = omitsLog && (guesses.mayHaveAppended || server.role === "Leader");
  guesses.mayHaveOtherLog ||= mayHaveTaken || (isRestart && crashMayChangeLog());
  guesses.mayHaveOtherLog &&= omitsLog;
  guesses.hasOmittedSnapshotIndex ||= sent.some(omitsSnapshotIndex);
}

function omitsSnapshotIndex(message: LoggedMessage | null): boolean {
  return message?.type === "InstallSnapshotRequest" && message.lastIncludedIndex === undefined;
}

/** The rule that is false, or the part of a line that differs. */
function subjectOf(fault: Fault): string {
  if (fault.kind === "notEnabled") return fault.guard.name;
  return fault.kind === "mismatch" ? fault.part : fault.kind;
}

/** These fail if a vote, or a request for one, comes from a different log than the guessed one. */
const LOG_END_SUBJECTS = ["LogIsUpToDate", "ClaimsOwnLog", "lastLogIndex", "lastLogTerm"];

/**
 * These fail if a later line shows the real log, because that call then seems to have changed it.
 */
const LOG_CHANGE_SUBJECTS = ["TakesCommands", "IsCandidate"];

/** These fail if a server leads, and no line has logged that. */
const LEADER_SUBJECTS = ["TakesCommands", "ReadHasLeader"];

/** These fail if a leader commits with a voter that an unsent change has added. */
const COMMIT_SUBJECTS = ["MayCommit", "MayApply", "AnswerIsCommitted"];

function hearsNonVoter(server: Server): boolean {
  const voters = [server.id, ...voterSets(server.configuration()).flat()];
  return server.matches.some(
    (match, position) => match > server.commitIndex && !voters.includes(position + 1),
  );
}

/** A sole voter asks nobody for a vote. */
function mayLeadUnseen(
  { cluster: { header }, name, role, lastLogged }: Server,
  call: Call,
): boolean {
  const voters = header.voters ?? header.servers;
  const isSole = voters.length === 1 && voters[0] === name;
  return isSole && role !== "Leader" && (call.state.role ?? lastLogged.role) === undefined;
}

function unknownLog(server: Server, which: string): never {
  const problem = `this call cannot be checked: no line shows which entries ${server.name} ${which}`;
  throw new FormatError("state", problem, "Log its log, or lastLogIndex and lastLogTerm");
}

/**
 * Throws if a fault may come from a guess: about a server's log, about a sole voter's
 * role, or about a snapshot's index.
 *
 * @throws FormatError
 */
export function requireNoGuess({
  server,
  call,
  fault,
}: {
  server: Server;
  call: Call;
  fault: Fault;
}): void {
  const { state, received, sent } = call;
  const subject = subjectOf(fault);
  // Each test pairs a guess with the faults that it can cause. A test that is too wide turns a real
  // failure into invalid input. One that is too narrow accuses a correct program.
  const claimsMore = sent.some(({ lastLogIndex = 0 }) => lastLogIndex > server.lastIndex);
  if (server.guesses.mayHaveAppended && claimsMore) unknownLog(server, "appended as a leader");

  if (server.guesses.mayHaveAppended && COMMIT_SUBJECTS.includes(subject) && hearsNonVoter(server))
    unknownLog(server, "appended as a leader");

  const showsChange = loggedLastIndex(state) !== undefined && LOG_CHANGE_SUBJECTS.includes(subject);
  if (server.guesses.mayHaveOtherLog && (showsChange || LOG_END_SUBJECTS.includes(subject))) {
    unknownLog(server, "had");
  }

  if (LEADER_SUBJECTS.includes(subject) && mayLeadUnseen(server, call)) {
    const problem = `this call cannot be checked: no message shows whether the sole voter ${server.name} leads`;
    throw new FormatError("state", problem, "Log its role");
  }

  // `sendSnapshot` has guessed the index. A wrong guess shows at the sender, or as a receipt that
  // matches no sent snapshot.
  const isOfSnapshot = ["lastIncludedTerm", "IsCommitted", "notSent"].includes(subject);
  const isFromOmittedIndex =
    received?.type === "InstallSnapshotRequest" &&
    server.cluster.server(received.from).guesses.hasOmittedSnapshotIndex;
  if (isOfSnapshot && (isFromOmittedIndex || sent.some(omitsSnapshotIndex))) {
    const problem = "this call cannot be checked: its snapshot was sent without this field";
    throw new FormatError("lastIncludedIndex", problem, "Log it for each snapshot");
  }
}
