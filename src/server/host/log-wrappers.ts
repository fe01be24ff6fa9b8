/**
 * The leader records with a command which wrappers it needs. The record travels with the entry, so
 * it protects a restarted server and a new one alike.
 */
import { type Command, type Entry, type Index, isOfMembers } from "../../core/index.ts";
import { assertWrappers, MissingWrapper } from "../machine/checked-restore.ts";
import type { Wrapper } from "../machine/snapshot-marks.ts";
import { beginsLikeSession, decodeSessionCommand } from "../session-commands.ts";
import type { AnyStateMachine } from "../state-machine.ts";
import { faultOf, StateMachineFault } from "./machine-calls.ts";
import { readWrappers } from "./timestamps.ts";

const ANSWER_OF_SESSION =
  /^\{"status":"(done|noSession|superseded|answerForgotten|tooManyUnderWay)"/;

/**
 * The wrappers to record with a new command; null for no record. Other commands do not need a
 * SessionMachine, so the servers can get one in a rolling restart. A session's command has a record
 * even without wrappers, so that no client can make a server demand one.
 */
export function listNeededWrappers(
  machine: AnyStateMachine,
  command: Command,
): readonly Wrapper[] | null {
  if (beginsLikeSession(command)) return machine.snapshotWrappers ?? [];
  return machine.snapshotWrappers?.includes("BytesMachine") ? ["BytesMachine"] : null;
}

/** Keeps commands from a state machine that lacks their wrappers. */
export class LogWrappers {
  readonly #machine: AnyStateMachine;
  /** Those that the state machine declares, or has shown. */
  readonly #present: Set<Wrapper>;

  constructor(machine: AnyStateMachine) {
    this.#machine = machine;
    this.#present = new Set(machine.snapshotWrappers);
  }

  /** Whether a stored command needs `verify` before it is applied. */
  isUnverified(command: Command): boolean {
    return readWrappers(command)?.some((wrapper) => !this.#present.has(wrapper)) === true;
  }

  /** Rejects with a StateMachineFault. It may call `snapshot`, to look for a hidden wrapper. */
  async verify(command: Command, index: Index): Promise<void> {
    const needed = readWrappers(command) ?? [];
    await assertWrappers(this.#machine, needed).catch((error) => {
      throw describeFault(index, error);
    });
    for (const wrapper of needed) this.#present.add(wrapper);
  }

  /**
   * Verifies a folder's log at a start.
   *
   * @param base the index before the first entry
   * @param first the wrappers of the folder's first start; undefined if it does not say
   */
  async verifyLog(entries: readonly Entry[], base: Index, first: unknown): Promise<void> {
    let [index, hasText, hasBytes] = [base, false, false];
    for (const { command } of entries) {
      index++;
      if (command === null || isOfMembers(command)) continue;
      if (this.isUnverified(command)) await this.verify(command, index);
      if (readWrappers(command)?.includes("BytesMachine")) hasBytes = true;
      else hasText = true;
    }
    // A command without a record may be one of an earlier release, so the first start decides.
    const isAdded =
      Array.isArray(first) && !first.includes("BytesMachine") && this.#present.has("BytesMachine");
    // A BytesMachine itself rejects a snapshot of text.
    if (!isAdded || base > 0 || hasBytes || !hasText) return;
    throw new StateMachineFault(
      "the log was written without a BytesMachine, and this server has one. Nothing is lost: start it without that wrapper. " +
        "If your own object hid the wrapper until now, start the server as before, and call takeSnapshot first",
    );
  }

  /**
   * Earlier releases wrote no record. But a client numbers its commands only after a SessionMachine
   * has opened its session, so the answer to a replayed one must pass `verifyAnswer`.
   */
  isUnrecorded(command: Command, sent: Command): boolean {
    if (this.#present.has("SessionMachine")) return false;
    return decodeSessionCommand(sent)?.type === "numbered" && readWrappers(command) === null;
  }

  /** Throws a StateMachineFault unless this is the answer of a SessionMachine. */
  verifyAnswer(answer: string, index: Index): string {
    if (ANSWER_OF_SESSION.test(answer)) return answer;
    const finding = "a SessionClient sent it, and this server has no sessions";
    throw describeFault(index, new MissingWrapper("cannot be used", finding, "SessionMachine"));
  }
}

function describeFault(index: Index, error: unknown): StateMachineFault {
  return faultOf("apply", `for the command at index ${index}`, error);
}
