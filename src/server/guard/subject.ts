/** The user's object, as the guard sees it. */
import { StateMachineFault } from "../host/machine-calls.ts";
import { type Form, WrongResult } from "../machine/checks.ts";
import { type Fingerprint, Fingerprinter, NO_TEXT } from "../machine/fingerprint.ts";
import { findInnermost, findInnermostForm, type Layer } from "../machine/layers.ts";
import { readUnwatched, takeAll } from "../machine/read-snapshot.ts";
import { type Sightings, watch } from "../machine/sightings.ts";
import { findCursor, withCursor } from "../machine/stable-cursor.ts";
import { KeyValueMachine, type ServedMachine } from "../state-machine.ts";
import { type MaybePromise, mapResult } from "../thenable.ts";

interface LookOptions {
  /** A stable cursor is ended behind this length. It is then known to differ from any shorter text. */
  readonly maxLength?: number | undefined;
  /** Whether a result of a wrong type is a StateMachineFault. */
  readonly needsRightType?: boolean;
}

/** Looks at the snapshots of the object inside all wrappers. Those of a wrapper change by themselves. */
export class Subject {
  readonly served: ServedMachine;
  readonly object: Layer;
  readonly sightings: Sightings;
  readonly #form: Form<string | Uint8Array>;

  constructor(served: ServedMachine) {
    this.served = served;
    this.object = findInnermost(served);
    this.sightings = watch(this.object);
    this.#form = findInnermostForm(served);
    if (this.mayBeEmpty) this.sightings.watchesSnapshots = false;
  }

  /** The program itself sees to it that no command counts twice. */
  get isReusable(): boolean {
    return this.object.isReusable === true;
  }

  /** The program says that its `snapshot` is no stub. */
  get mayBeEmpty(): boolean {
    return this.object.mayBeEmpty === true;
  }

  /** Our store has no state outside its object. Its user could not correct it, or give an option. */
  get isOurStore(): boolean {
    return this.object.constructor === KeyValueMachine;
  }

  /**
   * Calls `snapshot`. The result is NO_TEXT if that fails: an object that keeps a snapshot ready
   * may have none before its first command.
   */
  look({ maxLength, needsRightType = false }: LookOptions = {}): MaybePromise<Fingerprint> {
    const { object, sightings } = this;
    const wasUsed = sightings.isUsed;
    const note = (seen: Fingerprint): Fingerprint => {
      sightings.add(seen, wasUsed);
      return seen;
    };
    const fail = (error: unknown): Fingerprint => {
      if (needsRightType && error instanceof WrongResult && !error.isNothing) rejectType(error);
      return note(NO_TEXT);
    };
    try {
      const pieces = readUnwatched(object, this.#form, maxLength);
      const cursor = findCursor(pieces);
      const fingerprinter = new Fingerprinter();
      const read = mapResult(pieces, (all) =>
        takeAll(object, all, (piece) => fingerprinter.add(piece)),
      );
      const seen = mapResult(read, () => fingerprinter.finish());
      if (!(seen instanceof Promise)) return note(seen);
      // A cursor that the server has cancelled says nothing about the object.
      const failLater = (error: unknown) =>
        cursor?.isCancelled ? Promise.reject(error) : fail(error);
      return withCursor(seen.then(note, failLater), cursor);
    } catch (error) {
      return fail(error);
    }
  }
}

/** The first real snapshot would stop the server, and that may be long after the deployment. */
function rejectType({ what, expected }: WrongResult): never {
  throw new StateMachineFault(
    `the state machine's snapshot ${what} before the first command: ${expected}. Nothing is lost. Correct it, and start the server again`,
  );
}
