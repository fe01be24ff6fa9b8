/** An object that an earlier server of this process has used, perhaps with another folder. */
import { StateMachineFault } from "../host/machine-calls.ts";
import type { Fingerprint } from "../machine/fingerprint.ts";
import { NO_TEXT } from "../machine/fingerprint.ts";
import { hasSessions } from "../machine/layers.ts";
import type { Subject } from "./subject.ts";

/** A server that has given an object commands or a snapshot. */
export interface User {
  isRunning(): boolean;
}

const users = new WeakMap<object, User>();

/** The server that has used the object last. */
export function findUser({ object }: Subject): User | undefined {
  return users.get(object);
}

/** A server is about to change the object. */
export function noteUser({ object }: Subject, user: User): void {
  users.set(object, user);
}

const ADVICE = {
  shared: "Another server still runs this one",
  oldSessions: "A cleared one needs new wrappers, because its SessionMachine still has sessions",
  notCleared:
    "Or clear this one, so that it gives the same snapshot as then. " +
    "If that cannot show it, or it skips known indexes, give it isReusable: true",
  notShown:
    "The snapshots of this one cannot show that it is cleared. If you clear it, give it isReusable: true",
};

/** Why an object must not get the log from its first entry. */
export type Reuse = keyof typeof ADVICE;

/** Whether another server runs the object, and the program has not allowed that. */
export function isShared(subject: Subject): boolean {
  return findUser(subject)?.isRunning() === true && !subject.isReusable;
}

/** What shows without a call of the object; null for nothing. */
export function findPlainReuse(subject: Subject): Reuse | null {
  if (findUser(subject) === undefined) return null;
  if (isShared(subject)) return "shared";
  return hasSessions(subject.served) ? "oldSessions" : null;
}

/** What the object's present snapshot shows; null if the object is new or cleared. */
export function findShownReuse(subject: Subject, now: Fingerprint): Reuse | null {
  const { isUsed, first, isFirstInitial, haveDiffered } = subject.sightings;
  if (!isUsed) return null;
  if (!isFirstInitial || first === NO_TEXT || now === NO_TEXT) return "notShown";
  if (now.digest !== first?.digest) return "notCleared";
  // A stub gives its first snapshot again too.
  return haveDiffered || subject.mayBeEmpty ? null : "notShown";
}

/** The error for such an object. */
export function describeReuse(reuse: Reuse): StateMachineFault {
  return new StateMachineFault(
    "this state machine object has had commands already, and would get them twice. Nothing is lost. " +
      `Give each call of startServer a new state machine, in its state before the first command. ${ADVICE[reuse]}`,
  );
}
