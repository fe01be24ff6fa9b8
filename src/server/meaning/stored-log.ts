/** The checks of a folder's log at a start, before the state machine gets any command. */
import { type Command, type Entry, type Index, isOfMembers } from "../../core/index.ts";
import { StateMachineFault } from "../host/machine-calls.ts";
import { timeOf } from "../host/timestamps.ts";
import { assertUnused } from "../machine/used-machines.ts";
import type { Log } from "../monitoring/log.ts";
import { decodeSessionCommand } from "../session-commands.ts";
import { DEFAULT_MAX_SESSIONS } from "../state-machine/index.ts";
import type { AnyStateMachine } from "../state-machine.ts";
import { OwnWrappers } from "./own-wrappers.ts";
import { readOpening } from "./session-limit.ts";
import { WrapperCheck } from "./wrapper-check.ts";
import { readPayload, readRecord } from "./wrapper-record.ts";

/** A folder's log. */
interface StoredLog {
  readonly entries: readonly Entry[];
  /** The index of its snapshot, which the state machine has restored; 0 for none. */
  readonly base: Index;
}

/** Rejects with a StateMachineFault if this state machine would make other data of the log. */
export async function verifyLog(
  machine: AnyStateMachine,
  { entries, base }: StoredLog,
  log: Log,
): Promise<void> {
  const own = new OwnWrappers(machine);
  const check = new WrapperCheck(own, base);
  const commands: Command[] = [];
  let index = base;
  for (const { command } of entries) {
    index++;
    if (command === null || isOfMembers(command)) continue;
    commands.push(command);
    for (let unknown = check.verify(command, index); unknown !== null; ) {
      await own.search(unknown);
      unknown = check.verify(command, index);
    }
  }

  if (base === 0 && commands.length > 0) assertUnused(machine);
  if (base === 0 && own.declares("BytesMachine")) assertDecodable(commands);
  if (!own.has("SessionMachine") && commands.some(isUnrecordedOfSession)) {
    const remedy = "wrap it in one, or name a hidden one in snapshotWrappers";
    log("warn", "the log has sessions, and the state machine declares no SessionMachine", {
      remedy,
    });
  }
  verifyUnrecordedOpenings(machine, commands, base, log);
}

function isUnrecordedOfSession(stored: Command): boolean {
  return readRecord(stored) === null && decodeSessionCommand(timeOf(stored)[0]) !== null;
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

/**
 * An opening without a record is replayed with this server's own `maxSessions`. So that must not
 * change until a snapshot has replaced the opening. The next record says which value the cluster had.
 */
function verifyUnrecordedOpenings(
  { sessionLimits }: AnyStateMachine,
  commands: readonly Command[],
  base: Index,
  log: Log,
): void {
  if (sessionLimits === undefined) return;
  const all = commands.flatMap((stored) => readOpening(timeOf(stored)[0]) ?? []);

  for (const [name, own] of Object.entries(sessionLimits)) {
    const openings = all.filter(({ owner }) => owner === name);
    const count = openings.findLastIndex(({ limit }) => limit === null) + 1;
    if (count === 0) continue;

    const recorded = openings[count]?.limit?.maxSessions;
    const endsNoSession = base === 0 && count <= Math.min(own, recorded ?? 0);
    if (recorded === own || endsNoSession) continue;

    if (recorded !== undefined) {
      throw new StateMachineFault(
        `maxSessions is ${own}, but the cluster had ${recorded}, and the log still has sessions that were opened without a record of it. Nothing is lost. ` +
          `Start with maxSessions ${recorded}, call takeSnapshot on all servers, and then change the value. ` +
          `If those sessions were opened under ${own}, set the state machine's sessionLimits to {} until it has a snapshot`,
      );
    }
    if (own !== DEFAULT_MAX_SESSIONS) {
      const remedy =
        "keep the value that the cluster had, until takeSnapshot has run on all servers";
      log("warn", "the log has sessions without a record of maxSessions", {
        maxSessions: own,
        remedy,
      });
    }
  }
}
