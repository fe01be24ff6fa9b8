/**
 * If lines leave a field out, the mapping has to guess. A step that fails because of a guess is not
 * the program's fault. So the trace is rejected as incomplete, and the error names the field.
 */
import { FormatError } from "../../../src/trace/error.ts";
import type { Call, LoggedMessage } from "../../read/handlers/call.ts";
import { listReads } from "../../verdict/call-rules.ts";
import { ALL_VALUES, type Doubt, findQuestion, type Reader } from "../../verdict/doubt.ts";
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

function unknownLog(server: Server, which: string): FormatError {
  const problem = `this call cannot be checked: no line shows which entries ${server.name} ${which}`;
  return new FormatError("state", problem, "Log its log, or lastLogIndex and lastLogTerm");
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
  const reads = listReads(subjectOf(fault));
  const question = findQuestion({ reads }, listGuesses(server, call));
  if (question !== null) throw question;
}

/**
 * A guess that doubts too much turns a real failure into invalid input. One that doubts too little
 * accuses a correct program.
 */
function listGuesses(server: Server, call: Call): readonly Doubt<Reader, FormatError>[] {
  const { mayHaveAppended, mayHaveOtherLog } = server.guesses;
  const claimsMore = call.sent.some(({ lastLogIndex = 0 }) => lastLogIndex > server.lastIndex);
  const showsLog = loggedLastIndex(call.state) !== undefined;
  const askAboutAppended = () =>
    mayHaveAppended ? unknownLog(server, "appended as a leader") : null;
  const askAboutLog = () => (mayHaveOtherLog ? unknownLog(server, "had") : null);

  return [
    { doubts: ALL_VALUES, askAbout: () => (claimsMore ? askAboutAppended() : null) },
    // An unsent change may have added that voter.
    {
      doubts: ["acknowledgements"],
      askAbout: () => (hearsNonVoter(server) ? askAboutAppended() : null),
    },
    { doubts: ["acknowledgements"], askAbout: () => askAboutSoleVoter(server, call) },
    { doubts: ["logEnd", "claimedEntry"], askAbout: askAboutLog },
    // The first call that shows the real log seems to have changed it.
    { doubts: ["logChange"], askAbout: () => (showsLog ? askAboutLog() : null) },
    { doubts: ["role"], askAbout: () => askAboutRole(server, call) },
    { doubts: ["snapshotIndex"], askAbout: () => askAboutSnapshot(server, call) },
  ];
}

/** A sole voter commits entries that no message shows. */
function askAboutSoleVoter(server: Server, { state }: Call): FormatError | null {
  const voters = voterSets(server.configuration()).flat();
  const isSole = voters.length === 1 && voters[0] === server.id;
  const mayHaveLed = server.guesses.mayHaveAppended || (state.role ?? "Leader") === "Leader";
  if (!isSole || !mayHaveLed || server.hasLoggedLog) return null;
  return unknownLog(server, "appended as the sole voter");
}

function askAboutRole(server: Server, call: Call): FormatError | null {
  if (!mayLeadUnseen(server, call)) return null;
  const problem = `this call cannot be checked: no message shows whether the sole voter ${server.name} leads`;
  return new FormatError("state", problem, "Log its role");
}

/** `sendSnapshot` has guessed the index. A wrong guess shows at the sender, or at the receiver. */
function askAboutSnapshot({ cluster }: Server, { received, sent }: Call): FormatError | null {
  const isFromOmittedIndex =
    received?.type === "InstallSnapshotRequest" &&
    cluster.server(received.from).guesses.hasOmittedSnapshotIndex;
  if (!isFromOmittedIndex && !sent.some(omitsSnapshotIndex)) return null;
  const problem = "this call cannot be checked: its snapshot was sent without this field";
  return new FormatError("lastIncludedIndex", problem, "Log it for each snapshot");
}
