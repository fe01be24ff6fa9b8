/** The moves of a failure as data for the explorer. Each move becomes one call, with its number. */
import { changeLog, type Recording, shownCall } from "../../../../../trace-check/index.ts";
import type { TraceAction, TraceMessage } from "../../../../trace/format.ts";
import { ACTIONS } from "../../../../trace/protocol/index.ts";
import { withNormalizedNames } from "../protocol/answer.ts";
import type { MoveRecord } from "../world/move-record.ts";

type RecordedCall = Recording["calls"][number];
type Log = RecordedCall["added"][number][];

/**
 * The drawing of a failure, without the words that explain it.
 *
 * It is data for the explorer. For example, a move that appends an entry to a log of two has `kept:
 * 2`, and that entry in `added`.
 */
export type Drawing = Pick<Recording, "servers" | "initial" | "calls">;

/** @param textOf the words for a move; null for the first start of a server */
export function drawingOf(
  servers: readonly string[],
  records: readonly MoveRecord[],
  textOf: (record: MoveRecord) => Pick<RecordedCall, "where" | "text" | "result" | "output"> | null,
): Drawing {
  const logs = servers.map((): Log => []);
  const terms = servers.map(() => 0);
  const initial: Recording["initial"][number][] = [];
  const calls: RecordedCall[] = [];
  for (const record of records) {
    const { id: server, serverIndex } = record.host;
    const shown = (record.lines ?? []).map(shownCall);
    const log = logs[serverIndex] ?? [];
    const old = [...log];
    for (const each of shown) changeLog(log, each);
    // Entries are compared by identity: `changeLog` leaves the objects of the kept ones in place.
    // If none differs, the log is the same or was only cut.
    const changed = log.findIndex((entry, at) => entry !== old[at]);
    const kept = changed < 0 ? log.length : changed;
    const change = {
      server,
      variables: Object.assign({}, ...shown.map(({ variables }) => variables)),
      kept,
      added: log.slice(kept),
    };
    const text = textOf(record);
    if (text === null) {
      initial.push({ ...change, where: "the start" });
      continue;
    }
    // A crash has no state, and keeps the last known term.
    const term = record.state?.term ?? terms[serverIndex] ?? 0;
    const event = {
      server,
      seq: calls.length + 1,
      action: actionOf(record),
      ...(record.received && { received: String(record.received.logged.id) }),
      sent: shown.flatMap(({ sent }) => sent.map((message) => withRound(message, record))),
      changed: {
        ...(term !== terms[serverIndex] && { currentTerm: term }),
        ...(kept < Math.max(old.length, log.length) && { log: [kept + 1, change.added] }),
      },
    } as RecordedCall["event"];
    terms[serverIndex] = term;
    calls.push({
      ...change,
      ...text,
      event,
      isDown: record.move?.type === "crash" || record.move?.type === "stop",
    });
  }
  return { servers, initial, calls };
}

/** The checker does not read the round of a confirmation, but the drawing shows it. */
function withRound(message: TraceMessage, { sent = [] }: MoveRecord): TraceMessage {
  const packet = sent.find(({ logged }) => String(logged.id) === message.id);
  const { round } = withNormalizedNames(packet?.logged ?? {});
  return typeof round === "number" ? Object.assign({}, message, { round }) : message;
}

const ACTION_OF_MOVE: Readonly<Record<string, TraceAction>> = {
  heartbeat: "SendAppendEntries",
  ask: "ClientRequest",
  read: "ReadRequest",
  compact: "CompactLog",
  change: "ChangeConfiguration",
  handover: "SendTimeoutNow",
  apply: "Apply",
  crash: "Restart",
  restart: "Restart",
};

/** The nearest action of Raft.tla. The explorer needs one, but shows the move's own words. */
function actionOf({ move, received, lines }: MoveRecord): TraceAction {
  const handler = `Handle${lines?.[0]?.received?.type ?? received?.type}`;
  return ACTIONS.find((each) => each === handler) ?? ACTION_OF_MOVE[move?.type ?? ""] ?? "Timeout";
}
