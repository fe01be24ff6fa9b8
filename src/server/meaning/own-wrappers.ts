import { answerOf } from "../host/machine-calls.ts";
import { showsWrapper } from "../machine/checked-restore.ts";
import type { Wrapper } from "../machine/snapshot-marks.ts";
import { PROBE } from "../session-commands.ts";
import type { ServedMachine } from "../state-machine.ts";

/**
 * What a server knows of its own wrappers. An object of the user's may hide one without declaring
 * it. Then the server asks it, and looks for the wrapper's mark in a snapshot.
 */
export class OwnWrappers {
  /** Whether a command of the log has needed the SessionMachine. */
  areSessionsInUse = false;
  readonly #machine: ServedMachine;
  /** The result of each search. */
  readonly #shown = new Map<Wrapper, boolean>();
  #hasOpenedSession = false;

  constructor(machine: ServedMachine) {
    this.#machine = machine;
  }

  declares(wrapper: Wrapper): boolean {
    return this.#machine.snapshotWrappers?.includes(wrapper) === true;
  }

  /** Whether the wrapper is declared, or `search` has found it. */
  has(wrapper: Wrapper): boolean {
    return this.declares(wrapper) || this.#shown.get(wrapper) === true;
  }

  /** Whether `search` could still change the result of `has`. */
  mayHide(wrapper: Wrapper): boolean {
    return !this.declares(wrapper) && !this.#shown.has(wrapper);
  }

  /** Calls `query` and `snapshot`, so the state machine must be idle. */
  async search(wrapper: Wrapper): Promise<void> {
    const hasAnswered =
      wrapper === "SessionMachine" && answerOf(this.#machine, PROBE.query, 0) === PROBE.answer;
    this.#shown.set(wrapper, hasAnswered || (await showsWrapper(this.#machine, wrapper)));
  }

  /** The state machine has answered the opening of a session as a SessionMachine does. */
  noteOpenedSession(): void {
    this.#hasOpenedSession = true;
  }

  /** Whether there is a SessionMachine; null if that is not certain. */
  get hasSessions(): boolean | null {
    if (this.declares("SessionMachine")) return true;

    // One sign is not enough. A client may have stored the mark in a state without sessions. And
    // an object may hide both the mark and the query, so that no later start would find the wrapper.
    const isShown = this.has("SessionMachine");
    return isShown === this.#hasOpenedSession ? isShown : null;
  }
}
