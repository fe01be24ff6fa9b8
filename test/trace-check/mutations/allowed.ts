import type {
  TraceAction,
  TraceChanges,
  TraceEvent,
  TraceHeader,
  TraceMessage,
  TraceVariable,
} from "../../../src/trace/index.ts";
import { fieldsOf } from "../../../trace-check/read/files/fields.ts";
import type { Mutation } from "./mutate.ts";
import { canonical, contentOf } from "./replay.ts";

/**
 * The reasons why Raft may allow a mutated trace. Each is decided from the original events and the
 * mutation alone, without any checker.
 */
export const REASONS = {
  sameState: "the changed event logs the same state in other words",
  sameContent: "another message of the same content was received",
  sameEffect: "another message was received, sent before to this server, with the same effect",
  anySlice: "a leader may send any slice of its log, and whoever received it did the same",
  notLogged: "the trace does not log the variable that would show it",
  freeNextIndex: "nextIndex is a guess that a leader chooses",
  commutes: "steps of different servers without a message between them commute",
  independent: "steps of one server that change different variables may come in either order",
  equalSteps: "the two steps are the same step",
  withoutEffect: "the dropped step changed nothing, and nobody received what it sent",
  lastOfServer: "the dropped step was its server's last, and nobody received what it sent",
  loggedAgain: "later steps log again all that the dropped step changed, and did not need it",
  notNeeded: "an application, a response or a crash may fail to come, and no later step needed it",
  again: "messages may be sent and arrive twice, and a server may restart twice",
} as const;
export type Reason = keyof typeof REASONS;

/** The reason why the mutation is allowed. Null if none is known. */
export function reasonFor(
  header: TraceHeader,
  original: readonly TraceEvent[],
  mutation: Mutation,
  mutated: readonly TraceEvent[],
): Reason | null {
  switch (mutation.kind) {
    case "change":
      return reasonForChange(header, original, mutation, mutated);
    case "drop":
      return reasonForDrop(original, mutation.other);
    case "repeat":
      return reasonForRepeat(original[mutation.other]);
    case "swap":
      return reasonForSwap(original, mutation.position, mutation.other);
  }
}

function reasonForChange(
  header: TraceHeader,
  original: readonly TraceEvent[],
  { position, path }: Mutation,
  mutated: readonly TraceEvent[],
): Reason | null {
  const [before, after] = [original[position], mutated[position]];
  if (before === undefined || after === undefined) return null;
  if (path[0] === "received") return reasonForReceipt(original, position, after.received ?? "");
  if (before.action === "SendAppendEntries" && path[0] === "sent") {
    return "anySlice";
  }
  const variable = LOGGED_BY_INDEX[before.action];
  if (path[0] === "index" && variable !== undefined) {
    return header.variables.includes(variable) ? null : "notLogged";
  }
  const loggedBefore = loggedAfter(header, original, position);
  const loggedNow = loggedAfter(header, mutated, position);
  if (canonical(loggedBefore) === canonical(loggedNow)) return "sameState";
  const withoutNext = ({ nextIndex: _next, ...rest }: Logged) => canonical(rest);
  return withoutNext(loggedBefore) === withoutNext(loggedNow) ? "freeNextIndex" : null;
}

/** The variable in which the index of an action shows. */
const LOGGED_BY_INDEX: Readonly<Partial<Record<TraceAction, TraceVariable>>> = {
  AdvanceCommitIndex: "commitIndex",
  Apply: "lastApplied",
  CompactLog: "snapshotIndex",
};

function reasonForReceipt(
  original: readonly TraceEvent[],
  position: number,
  id: string,
): Reason | null {
  const event = original[position];
  const isNamed = (name: string | undefined) => (message: TraceMessage) => message.id === name;
  const sent = original.slice(0, position).flatMap((each) => each.sent ?? []);
  const was = sent.find(isNamed(event?.received));
  const is = sent.find(isNamed(id));
  if (event === undefined || was === undefined || is === undefined) return null;
  if (contentOf(was) === contentOf(is)) return "sameContent";
  return is.to === event.server && event.action === `Handle${is.type}` ? "sameEffect" : null;
}

const BY_PEER: ReadonlySet<string> = new Set(["nextIndex", "matchIndex", "confirmedRound"]);
const OF_A_LEADER: ReadonlySet<string> = new Set([...BY_PEER, "round"]);

interface Logged {
  readonly [variable: string]: unknown;
  readonly nextIndex?: unknown;
}

/** What the trace has logged about the event's server and that step, right after the step. */
function loggedAfter(header: TraceHeader, events: readonly TraceEvent[], position: number): Logged {
  const { server } = events[position] ?? {};
  const { changed: _changed, sent = [], ...step } = events[position] ?? {};
  let reported: Record<string, unknown> = { currentTerm: 0, votedFor: null, role: "Follower" };
  Object.assign(reported, { commitIndex: 0, lastApplied: 0, log: [], snapshotIndex: 0, round: 0 });
  for (const event of events.slice(0, position + 1)) {
    if (event.server === server) reported = loggedWith(reported, event.changed ?? {});
  }
  const isCompared = (variable: string): boolean => {
    if (variable === "votesGranted") return reported.role === "Candidate";
    return !OF_A_LEADER.has(variable) || reported.role === "Leader";
  };
  const compared = Object.entries(reported).filter(
    ([variable]) => isCompared(variable) && header.variables.some((each) => each === variable),
  );
  return { ...Object.fromEntries(compared), step: canonical(step), sent: canonical(sent) };
}

function loggedWith(
  reported: Record<string, unknown>,
  changed: TraceChanges,
): Record<string, unknown> {
  const { log, nextIndex, matchIndex, confirmedRound, votesGranted, ...plain } = changed;
  const isNewRole = changed.role !== undefined && changed.role !== reported.role;
  const ofRole = { nextIndex: {}, matchIndex: {}, votesGranted: [], round: 0, confirmedRound: {} };
  const role = isNewRole ? ofRole : {};
  const next: Record<string, unknown> = { ...reported, ...role, ...plain };
  if (log !== undefined) {
    const former: unknown = reported.log;
    next.log = [...(Array.isArray(former) ? former.slice(0, log[0] - 1) : []), ...log[1]];
  }
  if (votesGranted !== undefined) next.votesGranted = [...votesGranted].sort();
  const at = (values: unknown, base: number): Record<string, number> =>
    Object.fromEntries(
      Object.entries(fieldsOf(values)).filter(([, index]) => index !== base),
    ) as Record<string, number>;
  next.nextIndex = at({ ...fieldsOf(next.nextIndex), ...nextIndex }, 1);
  next.matchIndex = at({ ...fieldsOf(next.matchIndex), ...matchIndex }, 0);
  next.confirmedRound = at({ ...fieldsOf(next.confirmedRound), ...confirmedRound }, 0);
  return next;
}

/** The changes of an event. A variable with a value for each peer is listed peer by peer. */
function changedBy(event: TraceEvent): ReadonlyMap<string, string> {
  const changes = Object.entries(event.changed ?? {}).flatMap(
    ([variable, value]: [string, unknown]): [string, string][] =>
      BY_PEER.has(variable)
        ? Object.entries(fieldsOf(value)).map(([peer, index]) => [
            `${variable} ${peer}`,
            `${index}`,
          ])
        : [[variable, canonical(value)]],
  );
  return new Map(changes);
}

function reasonForDrop(original: readonly TraceEvent[], position: number): Reason | null {
  const event = original[position];
  if (event === undefined) return null;
  const later = original.slice(position + 1);
  if (later.some((each) => receivesFrom(each, event))) return null;
  const changed = [...changedBy(event).keys()].filter((name) => !name.startsWith("nextIndex"));
  if (changed.length === 0) return "withoutEffect";
  const ofServer = later.filter(({ server }) => server === event.server);
  if (ofServer.length === 0) return "lastOfServer";
  const isLoggedAgain = (name: string) => ofServer.some((each) => changedBy(each).has(name));
  if (changed.every(isLoggedAgain)) return "loggedAgain";
  return MAY_FAIL_TO_COME.has(event.action) ? "notNeeded" : null;
}

const MAY_FAIL_TO_COME: ReadonlySet<string> = new Set([
  "Apply",
  "CompactLog",
  "HandleConfirmLeadershipResponse",
  "HandleRequestVoteResponse",
  "HandleAppendEntriesResponse",
  "Restart",
]);

function reasonForRepeat(event: TraceEvent | undefined): Reason | null {
  if (event === undefined) return null;
  const mayComeAgain = event.received !== undefined || MAY_COME_AGAIN.has(event.action);
  return mayComeAgain ? "again" : null;
}

/** A read that is asked twice is one read: it waits for the same. */
const MAY_COME_AGAIN: ReadonlySet<string> = new Set([
  "SendAppendEntries",
  "SendInstallSnapshot",
  "SendTimeoutNow",
  "ReadRequest",
  "Restart",
]);

function reasonForSwap(
  original: readonly TraceEvent[],
  first: number,
  second: number,
): Reason | null {
  const [a, b] = [original[first], original[second]];
  if (a === undefined || b === undefined) return null;
  const between = original.slice(first, second + 1);
  const [early, late] = [between.slice(1), between.slice(0, -1)];
  const isFree =
    !early.some((event) => event.server === a.server || receivesFrom(event, a)) &&
    !late.some((event) => event.server === b.server || receivesFrom(b, event));
  if (isFree) return "commutes";
  const sent = [a, b].map((event) => canonical((event.sent ?? []).map(contentOf)));
  const step = (event: TraceEvent) => canonical({ ...event, seq: 0, sent: [] });
  if (a.server === b.server && step(a) === step(b) && sent[0] === sent[1]) return "equalSteps";
  const isSentBefore =
    !early.some((event) => receivesFrom(event, a)) && !late.some((event) => receivesFrom(b, event));
  const isUndisturbed =
    !early.some((event) => disturb(a, event)) && !late.some((event) => disturb(b, event));
  return isSentBefore && isUndisturbed ? "independent" : null;
}

/** Whether two steps of one server give a variable different values; nextIndex is free. */
function disturb(a: TraceEvent, b: TraceEvent): boolean {
  if (a.server !== b.server) return false;
  const [of, values] = [changedBy(a), changedBy(b)];
  return [...of].some(
    ([variable, value]) =>
      !variable.startsWith("nextIndex") && values.has(variable) && values.get(variable) !== value,
  );
}

function receivesFrom(event: TraceEvent, sender: TraceEvent): boolean {
  return (sender.sent ?? []).some(({ id }) => id === event.received);
}
