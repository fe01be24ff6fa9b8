import type { Command, Index } from "../../core/index.ts";
import type { Wrapper } from "../machine/snapshot-marks.ts";
import type { OwnWrappers } from "./own-wrappers.ts";
import { type LimitOptions, UnrecordedLimits } from "./unrecorded-limits.ts";
import { WrapperCheck } from "./wrapper-check.ts";

/**
 * Checks that a command means on this server what it meant to its leader. Each command passes here
 * before it is applied, wherever it came from. A start runs the same check ahead, to fail early.
 */
export class MeaningCheck {
  readonly limits: UnrecordedLimits;
  readonly #wrappers: WrapperCheck;

  constructor(own: OwnWrappers, options: LimitOptions) {
    this.#wrappers = new WrapperCheck(own, options.base);
    this.limits = new UnrecordedLimits(options);
  }

  /** The state machine has got a snapshot. */
  noteRestored(): void {
    this.#wrappers.noteRestored();
    this.limits.noteRestored();
  }

  /**
   * Checks the next command of the log.
   *
   * @returns null if it may be applied; otherwise a wrapper to search for, before a further call
   * @throws StateMachineFault
   */
  verify(stored: Command, index: Index): Wrapper | null {
    const unknown = this.#wrappers.verify(stored, index);
    if (unknown === null) this.limits.verify(stored, index);
    return unknown;
  }
}
