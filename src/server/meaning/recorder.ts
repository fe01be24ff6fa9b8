import { type Command, isOfMembers, type Server } from "../../core/index.ts";
import { StateMachineFault } from "../host/machine-calls.ts";
import { beginsLikeTime, timeOf, withTime } from "../host/timestamps.ts";
import type { Wrapper } from "../machine/snapshot-marks.ts";
import { hasMajority } from "../majority.ts";
import { beginsLikeSession, isSessionCommand } from "../session-commands.ts";
import type { ServedMachine } from "../state-machine.ts";
import type { PeerState } from "../transport/transport.ts";
import type { OwnWrappers } from "./own-wrappers.ts";
import { readOpening, writeLimit } from "./session-limit.ts";
import { describeRemedyForMissing } from "./wrapper-check.ts";
import { hasBase64Payload, readPayload, writeRecord } from "./wrapper-record.ts";

interface RecorderOptions {
  readonly core: Server;
  readonly machine: ServedMachine;
  readonly own: OwnWrappers;
  findPeer(id: string): PeerState | null;
}

/** A leader records with its commands each setting that decides what they mean. */
export class Recorder {
  readonly #options: RecorderOptions;
  /** Whether a committed entry has a payload. That can never change again. */
  #isFirstPayloadCommitted = false;

  constructor(options: RecorderOptions) {
    this.#options = options;
  }

  /** A wrapper to search for before these commands can be recorded; null for none. */
  findUnknown(queued: readonly Command[]): Wrapper | null {
    const { own } = this.#options;
    if (own.mayHide("SessionMachine") && queued.some(isSessionCommand)) return "SessionMachine";

    const first = queued[this.#findFirstPayload(queued)];
    const mayBeBytes = first !== undefined && hasBase64Payload(first);
    return mayBeBytes && own.mayHide("BytesMachine") ? "BytesMachine" : null;
  }

  /**
   * The commands as the log stores them.
   *
   * @throws StateMachineFault if their record would stop most servers
   */
  record(queued: readonly Command[], time: number): readonly Command[] {
    const { machine, own } = this.#options;
    const first = this.#findFirstPayload(queued);

    return queued.map((command, position) => {
      const sent = this.#addLimit(command);
      const hasBytes = position === first ? this.#chooseBytes() : null;

      if (hasBytes !== null || beginsLikeSession(sent)) {
        const needsSessions = own.hasSessions === true && beginsLikeSession(sent);
        return writeRecord(sent, time, { needsSessions, hasBytes });
      }
      return machine.timestamps === true || beginsLikeTime(sent) ? withTime(sent, time) : sent;
    });
  }

  #addLimit(command: Command): Command {
    const { machine } = this.#options;
    const opening = machine.sessionLimits === undefined ? null : readOpening(command);
    const maxSessions = opening === null ? undefined : machine.sessionLimits?.[opening.owner];
    if (maxSessions === undefined) return command;

    return writeLimit(command, { maxSessions, endsAllExcess: true });
  }

  /** The position of the command that will be the log's first with a payload; -1 for none. */
  #findFirstPayload(queued: readonly Command[]): number {
    const { log, commitIndex, snapshotIndex } = this.#options.core;
    if (this.#isFirstPayloadCommitted || snapshotIndex > 0) return -1;

    const position = queued.findIndex((command) => readPayload(command) !== null);
    if (position === -1) return -1;

    for (let index = 1; index <= log.lastIndex; index++) {
      const { command } = log.entryAt(index);
      if (command === null || isOfMembers(command)) continue;
      if (readPayload(timeOf(command)[0]) === null) continue;
      this.#isFirstPayloadCommitted = index <= commitIndex;
      return -1;
    }
    return position;
  }

  /** What to record with the first payload; null for nothing. */
  #chooseBytes(): boolean | null {
    const { core, machine, own } = this.#options;
    const hasBytes = own.has("BytesMachine");

    // The first command decides for good, so the majority must not be the ones who stop.
    const differs = (voter: string) => this.#declares(voter, "BytesMachine") === !hasBytes;
    // A leader that hides its wrapper is like peers that declare none.
    const isDeclaredRightly = hasBytes === own.declares("BytesMachine");
    if (isDeclaredRightly && hasMajority(core, differs)) throw describeOddLeader(hasBytes);

    // The store is always text, so it needs no record.
    const isStore = machine.sessionLimits?.KeyValueMachine !== undefined;
    return !hasBytes && isStore ? null : hasBytes;
  }

  /** Undefined if the peer has not said. */
  #declares(peer: string, wrapper: Wrapper): boolean | undefined {
    return this.#options.findPeer(peer)?.wrappers?.includes(wrapper);
  }
}

function describeOddLeader(hasBytes: boolean): StateMachineFault {
  return new StateMachineFault(
    hasBytes
      ? "this server has a BytesMachine, and most voters declare none. Nothing is lost. Start this server without that wrapper. If their objects hide one, name it in their snapshotWrappers"
      : `most voters have a BytesMachine, and this server shows none. Nothing is lost. ${describeRemedyForMissing("BytesMachine")}`,
  );
}
