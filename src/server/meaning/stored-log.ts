/** The checks of a folder's log at a start, before the state machine gets any command. */
import { type Command, type Entry, type Index, isOfMembers } from "../../core/index.ts";
import { StateMachineFault } from "../host/machine-calls.ts";
import { timeOf } from "../host/timestamps.ts";
import { silentLog } from "../monitoring/log.ts";
import { decodeSessionCommand } from "../session-commands.ts";
import type { ServedMachine, SessionLimits } from "../state-machine.ts";
import { MeaningCheck } from "./meaning-check.ts";
import { OwnWrappers } from "./own-wrappers.ts";
import { describeRemedyForMissing } from "./wrapper-check.ts";
import { readPayload, readRecord } from "./wrapper-record.ts";

/** A folder's log. */
export interface StoredLog {
  readonly entries: readonly Entry[];
  /** The index of its snapshot, which the state machine has restored; 0 for none. */
  readonly base: Index;
  /** The result of `verifyLog` at the previous start. */
  readonly keptLimits: SessionLimits;
}

/**
 * Rejects with a StateMachineFault if this state machine would make other data of the log.
 *
 * @returns the `maxSessions` that later starts must keep
 */
export async function verifyLog(
  machine: ServedMachine,
  { entries, base, keptLimits }: StoredLog,
): Promise<SessionLimits> {
  const own = new OwnWrappers(machine);
  const check = new MeaningCheck(own, {
    own: machine.sessionLimits ?? {},
    known: keptLimits,
    base,
    readCommand: (index) => entries[index - base - 1]?.command,
    // Each upgrade finds openings without a record.
    log: silentLog,
  });
  const commands: Command[] = [];
  let index = base;
  for (const { command } of entries) {
    index++;
    if (command === null || isOfMembers(command)) continue;
    commands.push(command);
    for (let unknown = check.verify(command, index); unknown !== null;) {
      await own.search(unknown);
      unknown = check.verify(command, index);
    }
  }

  if (base === 0 && own.declares("BytesMachine")) assertDecodable(commands);
  if (commands.some(isUnrecordedOfSession)) await assertHasSessions(own);
  return machine.sessionLimits === undefined ? keptLimits : check.limits.needed;
}

/** An opening shows nothing: a client may have sent it to a cluster without sessions. */
function isUnrecordedOfSession(stored: Command): boolean {
  if (readRecord(stored) !== null) return false;
  const command = decodeSessionCommand(timeOf(stored)[0]);
  return command !== null && command.type !== "register";
}

/** Without the wrapper, the state machine would take the JSON of a session for a command. */
async function assertHasSessions(own: OwnWrappers): Promise<void> {
  if (own.mayHide("SessionMachine")) await own.search("SessionMachine");
  if (own.has("SessionMachine")) return;
  throw new StateMachineFault(
    `the log has commands of sessions, and this server shows no SessionMachine. Nothing is lost. ${describeRemedyForMissing("SessionMachine")}`,
  );
}

/**
 * Release 0.7.0 records nothing for text, and still keeps a BytesMachine from such a log. Its users
 * keep that protection, where the wrapper would drop characters of most commands.
 */
function assertDecodable(commands: readonly Command[]): void {
  if (commands.some((stored) => readRecord(stored)?.hasBytes === true)) return;

  const payloads = commands.flatMap((stored) => readPayload(timeOf(stored)[0]) ?? []);
  const damaged = payloads.filter((payload) => !survivesDecoding(payload)).length;
  if (2 * damaged <= payloads.length) return;

  throw new StateMachineFault(
    `${damaged} of the log's ${payloads.length} commands are not base64, so this server's BytesMachine would damage them. Nothing is lost. ` +
      "If the cluster runs no BytesMachine, start this server without that wrapper. " +
      "If it does, set the state machine's snapshotWrappers to [] until it has a snapshot",
  );
}

/** Node's decoder also reads base64url, line breaks, and a text without padding. */
function survivesDecoding(text: string): boolean {
  const digits = text.replace(/[\s=]/g, "").replaceAll("+", "-").replaceAll("/", "_");
  return Buffer.from(text, "base64").toString("base64url") === digits;
}
