import { withArticle } from "../support/counted.ts";
import { suggestion } from "../support/suggest.ts";
import { FormatError, WHOLE_VALUE } from "./error.ts";
import {
  ACTIONS,
  MAX_INTEGER,
  MEMBERSHIP_ACTIONS,
  TRACE_VERSION_OF_CHANGES,
  type TraceAction,
  type TraceEvent,
  VARIABLES,
} from "./format.ts";
import { checkSent } from "./message.ts";
import { EVENT_FIELDS, messageToPeer } from "./protocol/index.ts";
import {
  asObject,
  type Check,
  checkElements,
  checkShape,
  describeValue,
  type Shape,
  shape,
  text,
} from "./shape.ts";
import type { ServerProgress, TraceForm } from "./trace-form.ts";
import { checkCommand, checkConfiguration, checkOf, checkVariable } from "./values.ts";

const RECEIVED_ID = /^(.+?):[1-9][0-9]{0,9}:[1-9][0-9]{0,9}$/;

/** The id that a server logs for a message from a server that does not trace. */
const UNTRACED_ID = /^(.+):untraced$/;

const MEMBERSHIP_ACTION_SET: ReadonlySet<TraceAction> = new Set(MEMBERSHIP_ACTIONS);
const TO_PEER = new Map(ACTIONS.map((action) => [action, messageToPeer(action)]));

const changesShape: Shape<TraceForm> = shape<TraceForm>(
  "changed",
  Object.fromEntries(VARIABLES.map((variable) => [variable, checkVariable(variable)])),
  [],
  {
    snapshot:
      "Log snapshotIndex, the last index that the snapshot includes; its state is not traced",
    reads: "Leave it out: the events ReadRequest and AnswerRead show which reads wait",
    action: "It belongs to the event, not to changed",
    command: "It belongs to the event, not to changed",
    index: "It belongs to the event, not to changed",
  },
);

const checkChanged: Check<TraceForm> = (value, form) => checkShape(value, changesShape, form);

/** The checks of the fields that depend on an event's action. */
function parametersOf(action: TraceAction): Readonly<Record<string, Check<TraceForm>>> {
  const fields = Object.entries(EVENT_FIELDS[action]);
  return Object.fromEntries(
    fields.map(([name, kind]) => {
      if (kind === "id") return [name, checkReceived];
      if (kind === "configuration") return [name, checkConfiguration];
      return [name, kind === "command" ? text("a command") : checkOf(name, kind)];
    }),
  );
}

const eventShapes: ReadonlyMap<unknown, Shape<TraceForm>> = new Map(
  ACTIONS.map((action) => [action, eventShape(action)]),
);

/**
 * Checks one parsed event against the header and the earlier events, and records it in `form`.
 * Throws a FormatError.
 *
 * @returns the same value, known to be an event
 */
export function checkEvent(value: unknown, form: TraceForm): TraceEvent {
  const fields = asObject(value, "an event");
  const progress = checkServerAndSeq(fields, form);
  checkShape(value, shapeOfEvent(fields.action), form);
  const event = value as TraceEvent;
  if (!form.membersChange) checkNoMembershipAction(event);
  checkConsistency(event, progress, form);
  return event;
}

function checkNoMembershipAction({ action }: TraceEvent): void {
  if (!MEMBERSHIP_ACTION_SET.has(action)) return;
  throw new FormatError(
    "action",
    `${action} changes the members, which the header says stay`,
    `Write a header with "version":${TRACE_VERSION_OF_CHANGES} and voters: see spec/TRACE.md`,
  );
}

/**
 * Checks that the fields of an event agree with each other and with the earlier events. Then it
 * advances the server's `progress`.
 */
function checkConsistency(event: TraceEvent, progress: ServerProgress, form: TraceForm): void {
  if (event.action === "Restart") checkRestart(event, form);
  checkSentOne(event);
  const log = event.changed?.log;
  if (log !== undefined) {
    checkHole(event, log[0], progress.lastIndex);
    progress.lastIndex = log[0] - 1 + log[1].length;
  }
  progress.seq = form.seq;
}

function checkApplied(value: unknown, form: TraceForm): void {
  checkElements(value, "the commands", checkCommand, form);
}

function eventShape(action: TraceAction): Shape<TraceForm> {
  const parameters = parametersOf(action);
  const misplaced: Record<string, string> = {};
  for (const variable of VARIABLES) misplaced[variable] = "Variables belong into changed";
  for (const other of ["command", "configuration", "index", "round", "received"]) {
    const owners = ACTIONS.filter((owner) => other in EVENT_FIELDS[owner]);
    misplaced[other] = `It belongs to ${owners.join(", ")} and to no other action`;
  }
  const isRestart = action === "Restart";
  const isSend = messageToPeer(action) !== null;
  return shape<TraceForm>(
    `an event ${action}`,
    {
      // `checkServerAndSeq` and `shapeOfEvent` have checked these three.
      server: () => {},
      seq: () => {},
      action: () => {},
      ...parameters,
      ...(action === "Apply" ? { applied: checkApplied } : {}),
      ...(isRestart ? {} : { sent: checkSent }),
      changed: checkChanged,
      note: text("a note"),
    },
    ["server", "seq", "action", ...Object.keys(parameters), ...(isSend ? ["sent"] : [])],
    isRestart
      ? { ...misplaced, sent: "A server that restarts sends nothing in that step" }
      : misplaced,
  );
}

/** The fields of an event of this action. Throws a FormatError for an unknown action. */
export function shapeOfEvent(action: unknown): Shape<TraceForm> {
  const expected = eventShapes.get(action);
  if (expected !== undefined) return expected;
  const guess = typeof action === "string" ? suggestion(action, ACTIONS) : "";
  throw new FormatError(
    "action",
    action === undefined
      ? "the field is missing"
      : `${describeValue(action)} is not an action${guess}`,
    `Write one of ${ACTIONS.join(", ")}`,
  );
}

/**
 * Checks that the server is in the cluster, and that this is its next event. It sets `form.server`
 * and `form.seq`, which the checks of the other fields read, so it must run first.
 */
function checkServerAndSeq(
  fields: { readonly [field in "server" | "seq" | "format"]?: unknown },
  form: TraceForm,
): ServerProgress {
  const { server, seq } = fields;
  const progress = typeof server === "string" ? form.progress.get(server) : undefined;
  if (typeof server !== "string" || progress === undefined) {
    // A line with `format` and without a known server is a second header, and gets its own message.
    const guess = typeof server === "string" ? suggestion(server, form.servers) : "";
    throw new FormatError(
      "server",
      fields.format !== undefined
        ? "a header comes in the middle of the file"
        : server === undefined
          ? "the field is missing"
          : `${describeValue(server)} is not in the cluster${guess}`,
      fields.format !== undefined
        ? "One file is one trace: after a restart, append a Restart to the same file, without a new header"
        : `Name one of the header's servers: ${[...form.servers].join(", ")}`,
    );
  }
  if (form.onlyServer !== null && server !== form.onlyServer) {
    throw new FormatError(
      "server",
      `${describeValue(server)} is not the server of this file, ${describeValue(form.onlyServer)}`,
      "Leave server and execution out of the header where one file has the events of all servers",
    );
  }
  if (seq !== progress.seq + 1) throw wrongSeq(seq, server, progress.seq);
  form.server = server;
  form.seq = progress.seq + 1;
  return progress;
}

function wrongSeq(seq: unknown, server: string, last: number): FormatError {
  if (!Number.isInteger(seq) || Number(seq) < 1 || Number(seq) > MAX_INTEGER) {
    return new FormatError(
      "seq",
      seq === undefined
        ? "the field is missing"
        : `${describeValue(seq)} is not the number of an event`,
      "Number the events of each server from 1, without a gap",
    );
  }
  const expected = `expected seq ${last + 1} for server ${server}`;
  return Number(seq) > last
    ? new FormatError(
        "seq",
        `${expected}, found ${seq}`,
        last === 0
          ? "Trace a server from its first start on: its first step is number 1"
          : "Log every step of every server, and continue counting after a Restart",
      )
    : new FormatError(
        "seq",
        `${expected}, found ${seq} again`,
        "Log every step once, in the order of the steps, and continue counting after a Restart",
      );
}

/** A change must begin inside the log, at its end, or right after a snapshot. */
function checkHole({ server, changed }: TraceEvent, from: number, lastIndex: number): void {
  if (from <= lastIndex + 1 || from === (changed?.snapshotIndex ?? 0) + 1) return;
  throw new FormatError(
    "changed.log[0]",
    `${from} leaves a hole: the log of ${server} ends at ${lastIndex}`,
    "Write the first index that is new or different, counted from 1",
  );
}

/** Checks that the value is the id of a message from another server. */
function checkReceived(value: unknown, form: TraceForm): void {
  const parts = typeof value === "string" ? RECEIVED_ID.exec(value) : null;
  if (parts === null) {
    const [, untraced] = typeof value === "string" ? (UNTRACED_ID.exec(value) ?? []) : [];
    if (untraced !== undefined) throw notTraced(untraced);
    throw new FormatError(
      WHOLE_VALUE,
      `${describeValue(value)} is not the id of a message`,
      "Write the id under which the message was sent: server:seq:k",
    );
  }
  const sender = parts[1] ?? "";
  if (sender === form.server || !form.servers.has(sender)) {
    throw new FormatError(
      WHOLE_VALUE,
      sender === form.server
        ? `${describeValue(value)} is a message from this server itself`
        : `${describeValue(value)} has a sender that is not in the cluster`,
      "Write the id under which another server sent the message: server:seq:k",
    );
  }
}

function notTraced(sender: string): FormatError {
  return new FormatError(
    WHOLE_VALUE,
    `the message came from ${sender}, which did not trace its steps, so that nothing can be said of what came of it`,
    "Trace every server of the cluster, each from its first start on: begin with empty folders",
  );
}

/** A Restart must log the recovered state in full, whatever the trace logged before. */
function checkRestart(event: TraceEvent, form: TraceForm): void {
  for (const variable of ["currentTerm", "votedFor", "log"] as const) {
    if (form.variables.has(variable) && event.changed?.[variable] === undefined) {
      throw new FormatError(
        `changed.${variable}`,
        "the field is missing from a Restart",
        "Write currentTerm, votedFor and the whole log [1,[...]] as they were read from stable storage",
      );
    }
  }
  // `log[0]` is the index of the first logged entry. A whole log begins right after its snapshot.
  const { log, snapshotIndex = 0 } = event.changed ?? {};
  if (log === undefined || log[0] === snapshotIndex + 1) return;
  throw new FormatError(
    "changed.log[0]",
    `${log[0]} is not ${snapshotIndex + 1}: a Restart has the whole log${snapshotIndex === 0 ? "" : " behind its snapshot"}`,
    snapshotIndex === 0
      ? "Write [1,[...]] with all entries; where a snapshot stands for the first of them, log its snapshotIndex too"
      : `Write [${snapshotIndex + 1},[...]] with all entries after snapshotIndex`,
  );
}

/** An action that sends to a peer, such as SendAppendEntries, sends exactly one message. */
function checkSentOne({ action, sent = [] }: TraceEvent): void {
  const type = TO_PEER.get(action) ?? null;
  if (type === null || (sent.length === 1 && sent[0]?.type === type)) return;
  throw new FormatError(
    "sent",
    `${action} sends one ${type}, not ${sent.length === 1 ? withArticle(String(sent[0]?.type)) : `${sent.length} messages`}`,
    `Log one event ${action} for each message`,
  );
}
