/** One move of another Raft, in words. */

import { counted } from "../../../../support/counted.ts";
import { excerpt } from "../../../../support/text.ts";
import { formatMove } from "../../../moves/move.ts";
import type { Summary } from "../protocol/answer.ts";
import type { ClientAnswer } from "../protocol/protocol.ts";
import type { MoveRecord, Packet } from "../world/move-record.ts";

const MAX_NOTE_LENGTH = 200;

const MAX_FIELDS_LENGTH = 120;

/** One move in words. */
export interface MoveText {
  readonly move: string;
  /** The server's state after it, and what it sent. */
  readonly result: string;
  /** What the adapter printed during it. */
  readonly output: string;
}

const ENVELOPE_FIELDS = ["type", "from", "to", "id"];

/** Describes a move and its result. */
export function describeMove(record: MoveRecord): MoveText {
  const { note, output = "" } = record;
  const parts = [moveText(record)];
  if (note !== undefined) parts.push(excerpt(note.replaceAll("\n", " "), MAX_NOTE_LENGTH));
  return { move: parts.join(": "), result: resultText(record), output };
}

function moveText({ move, host, call, received }: MoveRecord): string {
  if (move === null) return `start ${host.id}`;
  // The call has details that the move lacks, such as the command and the id.
  if (call?.do === "propose")
    return `propose ${call.command} to ${host.id}${call.id ? ` as ${call.id}` : ""}`;
  if (call?.do === "read")
    return `read ${call.id} at ${host.id}${"again" in move && move.again ? " again" : ""}`;
  if (call?.do === "change") {
    const learners = call.learners.length === 0 ? "" : `, and the learners ${call.learners}`;
    return `change at ${host.id} to the voters ${call.voters}${learners}${call.id ? `, as ${call.id}` : ""}`;
  }
  if (call?.do === "snapshot") return `snapshot ${host.id}`;
  if (call?.do === "failStorage") return `the next write or load of ${host.id} will fail`;
  if (move.type === "timeout" && call?.do === "tick") return `tick ${host.id} until its timeout`;
  return received === undefined ? formatMove(move) : deliveryText(received);
}

function deliveryText({ from, to, type, logged }: Packet): string {
  const fields = Object.entries(logged)
    .filter(([name]) => !ENVELOPE_FIELDS.includes(name))
    .map(([name, value]) => {
      // Go writes an empty list as null.
      if (/^entries$/i.test(name) && (value === null || Array.isArray(value)))
        return value?.length ? counted(value.length, "entry", "entries") : "no entries";
      return `${name} ${Array.isArray(value) ? value.length : JSON.stringify(value)}`;
    });
  const details = fields.length === 0 ? "" : ` (${excerpt(fields.join(", "), MAX_FIELDS_LENGTH)})`;
  return `deliver ${from} to ${to} ${type}${details}`;
}

/**
 * The server's state after a move, and what it has sent and answered. Empty if the move had no
 * answer. `explain/determinism.ts` compares this text, so it must be the same in a repeated run.
 */
function resultText({
  move,
  host,
  state,
  sent = [],
  answered = [],
  remarks = [],
  pendingWrites = 0,
  hasStopped,
}: MoveRecord): string {
  const writes = counted(pendingWrites, "pending write");
  if (move?.type === "crash" && pendingWrites > 0) return `${host.id} loses ${writes}`;
  if (state === undefined) return "";
  const sends = [...new Set(sent.map(({ type }) => type))].map((type) => {
    const receivers = sent.filter((each) => each.type === type).map(({ to }) => to);
    return `sends ${type} to ${receivers.join(", ")}`;
  });
  const parts = [stateText(state), ...(pendingWrites > 0 ? [writes] : []), ...sends];
  const stop = hasStopped ? ["stops"] : [];
  return `${host.id}: ${[...parts, ...answered.map(answerText), ...remarks, ...stop].join("; ")}`;
}

function answerText({ id, index }: ClientAnswer): string {
  return index === undefined ? `rejects ${id}` : `answers ${id} with index ${index}`;
}

/** A server's state in one line. */
export function stateText(state: Summary): string {
  const { role, isPreCandidate, term, vote, lastIndex, commitIndex, lastApplied, snapshotIndex } =
    state;
  return [
    isPreCandidate ? "PreCandidate" : role,
    `term ${term}`,
    ...(vote === undefined ? [] : [`vote ${vote ?? "none"}`]),
    `last index ${lastIndex}`,
    `commit ${commitIndex < 0 ? "none" : commitIndex}`,
    ...((lastApplied ?? commitIndex) === commitIndex ? [] : [`applied ${lastApplied}`]),
    ...(snapshotIndex > 0 ? [`snapshot ${snapshotIndex}`] : []),
  ].join(", ");
}
