/**
 * The leader records with a command which wrappers it needs. The record travels with the entry, so
 * it protects a restarted server and a new one alike.
 */

import { type Command, type Entry, type Index, isOfMembers } from "../../core/index.ts";
import { isBase64 } from "../bytes.ts";
import { assertWrappers, MissingWrapper } from "../machine/checked-restore.ts";
import type { Wrapper } from "../machine/snapshot-marks.ts";
import { beginsLikeSession, decodeSessionCommand } from "../session-commands.ts";
import type { AnyStateMachine } from "../state-machine.ts";
import { faultOf, StateMachineFault } from "./machine-calls.ts";
import { readWrappers, timeOf } from "./timestamps.ts";

const ANSWER_OF_SESSION =
  /^\{"status":"(done|noSession|superseded|answerForgotten|tooManyUnderWay)"/;

const NEEDLESS_BYTES =
  "the log has text, so it was written without a BytesMachine, and this server has one. Nothing is lost. " +
  "If the cluster runs no BytesMachine, start this server without that wrapper. " +
  "If it does, set the state machine's snapshotWrappers to [] until it has a snapshot";

/** Keeps commands from a state machine that has other wrappers than they need. */
export class LogWrappers {
  readonly #machine: AnyStateMachine;
  /** Those that the state machine declares, or has shown. */
  readonly #present: Set<Wrapper>;
  /**
   * Whether this server keeps its choice between bytes and text, whatever later leaders record.
   * Otherwise one leader with a needless BytesMachine would stop all others, for good. A server is
   * only ever stopped by what the log has, and not by a missing record or by its own earlier start.
   */
  #isDecided: boolean;
  #isFirst = true;

  /** @param base the index of the snapshot that the state machine has; 0 for none */
  constructor(machine: AnyStateMachine, base: Index) {
    this.#machine = machine;
    this.#present = new Set(machine.snapshotWrappers);
    this.#isDecided = base > 0;
  }

  /**
   * The wrappers to record with a new command; null for no record. Other commands do not need a
   * SessionMachine, so the servers can get one in a rolling restart. A session's command has a
   * record even without wrappers, so that no client can make a server demand one.
   */
  listNeeded(command: Command): readonly Wrapper[] | null {
    if (beginsLikeSession(command)) return [...this.#present];
    return !this.#isDecided && this.#present.has("BytesMachine") ? ["BytesMachine"] : null;
  }

  noteRestored(): void {
    this.#isDecided = true;
  }

  /** A hidden SessionMachine shows when it opens a session. */
  noteAnswer(answer: string, index: Index, command: Command): void {
    if (this.#present.has("SessionMachine") || readWrappers(command) === null) return;
    const isOpened = answer === JSON.stringify({ status: "registered", session: index });
    if (isOpened && beginsLikeSession(timeOf(command)[0])) this.#present.add("SessionMachine");
  }

  /**
   * Verifies a stored command before it is applied. Throws or rejects with a StateMachineFault.
   *
   * @param isReplayed whether the start has seen it, together with all other commands of the folder
   * @returns a promise if it calls `snapshot`, to look for a hidden wrapper; otherwise null
   */
  verify(command: Command, index: Index, isReplayed: boolean): Promise<void> | null {
    const recorded = readWrappers(command);
    if (recorded === null && this.#isDecided) return null;
    if (!this.#isDecided) this.#weigh(command, isReplayed);
    const needed = (recorded ?? []).filter((one) => one !== "BytesMachine" || !this.#isDecided);
    if (needed.every((wrapper) => this.#present.has(wrapper))) return null;
    return assertWrappers(this.#machine, needed).then(
      () => {
        for (const wrapper of needed) this.#present.add(wrapper);
      },
      (error) => Promise.reject(describeFault(index, error)),
    );
  }

  #weigh(command: Command, isReplayed: boolean): void {
    const form = readForm(command);
    if (!this.#present.has("BytesMachine"))
      this.#isDecided = form === "text" || (form !== null && !recordsBytes(command));
    else if (recordsBytes(command)) this.#isDecided = true;
    else if (form === "text" && this.#isFirst && !isReplayed)
      throw new StateMachineFault(NEEDLESS_BYTES);
    if (form !== null) this.#isFirst = false;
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

/**
 * Verifies a folder's log at a start.
 *
 * @param base the index before the first entry
 */
export async function verifyWrappers(
  machine: AnyStateMachine,
  entries: readonly Entry[],
  base: Index,
): Promise<void> {
  const wrappers = new LogWrappers(machine, base);
  const counts = { text: 0, base64: 0 };
  let mayBeText = base === 0 && machine.snapshotWrappers?.includes("BytesMachine");
  for (const [offset, { command }] of entries.entries()) {
    if (command === null || isOfMembers(command)) continue;
    mayBeText &&= !recordsBytes(command);
    const form = mayBeText ? readForm(command) : null;
    if (form !== null) counts[form]++;
    const search = wrappers.verify(command, base + offset + 1, true);
    if (search !== null) await search;
  }
  // A client may have sent a string to a cluster of bytes by mistake, so one text is not enough.
  if (mayBeText && counts.text > counts.base64) throw new StateMachineFault(NEEDLESS_BYTES);
}

function recordsBytes(command: Command): boolean {
  return readWrappers(command)?.includes("BytesMachine") ?? false;
}

/** What the client's own command looks like. Null for the opening of a session, which has none. */
function readForm(command: Command): "text" | "base64" | null {
  const [sent] = timeOf(command);
  const ofSession = decodeSessionCommand(sent);
  if (ofSession?.type === "register") return null;
  return isBase64(ofSession?.command ?? sent) ? "base64" : "text";
}

function describeFault(index: Index, error: unknown): StateMachineFault {
  return faultOf("apply", `for the command at index ${index}`, error);
}
