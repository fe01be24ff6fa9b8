import type { Command, Index } from "../../core/index.ts";
import { StateMachineFault } from "../host/machine-calls.ts";
import { timeOf } from "../host/timestamps.ts";
import type { Wrapper } from "../machine/snapshot-marks.ts";
import type { OwnWrappers } from "./own-wrappers.ts";
import { hasBase64Payload, readPayload, readRecord } from "./wrapper-record.ts";

/** What to do without a wrapper that the cluster has. */
export function describeRemedyForMissing(wrapper: Wrapper): string {
  return `Wrap the state machine in a ${wrapper}. If your own object hides that wrapper, name it in the object's snapshotWrappers`;
}

/** Keeps each command from a state machine whose wrappers differ from the command's record. */
export class WrapperCheck {
  readonly #own: OwnWrappers;
  /**
   * Only the first payload of a log says whether the cluster has bytes or text. So a later leader
   * cannot stop the others. A snapshot says it by its own mark.
   */
  #awaitsFirstPayload: boolean;

  /** @param base the index of the snapshot that the state machine has; 0 for none */
  constructor(own: OwnWrappers, base: Index) {
    this.#own = own;
    this.#awaitsFirstPayload = base === 0;
  }

  noteRestored(): void {
    this.#awaitsFirstPayload = false;
  }

  /**
   * Checks the next command of the log.
   *
   * @returns null if it may be applied; otherwise a wrapper to search for, before a further call
   * @throws StateMachineFault
   */
  verify(stored: Command, index: Index): Wrapper | null {
    const record = readRecord(stored);
    const own = this.#own;

    if (record?.needsSessions === true) {
      if (own.mayHide("SessionMachine")) return "SessionMachine";
      if (!own.has("SessionMachine")) throw describeMissing("SessionMachine", index);
      own.areSessionsInUse = true;
    }

    if (!this.#awaitsFirstPayload) return null;
    const [sent] = timeOf(stored);
    if (readPayload(sent) === null) return null;

    const hasBytes = record?.hasBytes ?? null;
    if (hasBytes !== null) {
      // The leader has searched in the same cases, so the same program gets the same result.
      if (own.mayHide("BytesMachine") && (hasBytes || hasBase64Payload(sent)))
        return "BytesMachine";
      if (hasBytes && !own.has("BytesMachine")) throw describeMissing("BytesMachine", index);
      if (!hasBytes && own.has("BytesMachine")) throw describeNeedlessBytes(index);
    }
    this.#awaitsFirstPayload = false;
    return null;
  }
}

function describeMissing(wrapper: Wrapper, index: Index): StateMachineFault {
  return new StateMachineFault(
    `the command at index ${index} was written with a ${wrapper}, and this server shows none. Nothing is lost. ${describeRemedyForMissing(wrapper)}`,
  );
}

function describeNeedlessBytes(index: Index): StateMachineFault {
  return new StateMachineFault(
    `the command at index ${index} was written without a BytesMachine, and this server has one. Nothing is lost. ` +
      "Start this server without that wrapper. A cluster cannot change from text to bytes: found a new one for that",
  );
}
