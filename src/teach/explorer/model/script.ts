/**
 * Parses and plays the lessons' notation for moves. Each line is one of these:
 *
 * - `s1 Timeout`, `s1 Apply 2`: a server, an action, and its parameters.
 * - `s2 HandleRequestVoteRequest s1`: s2 receives the newest such message from s1.
 * - `s1 SendAppendEntries s2 2+1`: see `sliceOf`.
 * - `drop s1 s3 RequestVoteRequest`: sender, receiver and type. Likewise `duplicate`, `hold` and
 *   `release`.
 * - `drop all`, `crash s1`, `partition s1 s2 | s3`, `heal`, `forget RULE`, `forget nothing`.
 */
import { type Action, commandOf } from "../../../core/index.ts";
import type { TraceMessage } from "../../../trace/format.ts";
import { ACTION } from "../../../trace/protocol/index.ts";
import type { Lesson } from "../lessons/lesson.ts";
import type { Frame } from "./frame.ts";
import { parseMembers } from "./members.ts";
import { choice, type Move, parametersBy } from "./move.ts";
import { frameOf, goTo, makeMove, newSession, type Session } from "./session.ts";
import { viewOf } from "./view.ts";

const FAULTS = ["drop", "duplicate", "hold", "release"] as const;

/** Makes the moves that lines stand for. @throws Error that names the line that cannot be made */
export function play(session: Session, lines: readonly string[]): Session {
  let now = session;
  for (const line of lines) {
    for (const move of line === "drop all" ? dropAll(now) : [moveOf(now, line)]) {
      const next = makeMove(now, move);
      if (typeof next === "string") throw new Error(`"${line}" is not possible: ${next}`);
      now = next;
    }
  }
  return now;
}

/** The network loses what a lesson no longer needs, so that it does not clutter the stage. */
function dropAll(session: Session): Move[] {
  return frameOf(session).network.inFlight.map(({ message }) => ({
    kind: "drop",
    message: message.id,
  }));
}

/** Parses the move of one line. @throws Error if its message is not in flight */
export function moveOf(session: Session, line: string): Move {
  const frame = frameOf(session);
  const [first = "", second = "", ...rest] = line.split(/\s+/);
  const fault = FAULTS.find((kind) => kind === first);
  if (fault !== undefined) {
    return { kind: fault, message: messageIn(frame, second, rest[0] ?? "", rest[1] ?? "").id };
  }
  switch (first) {
    case "crash":
      return { kind: "crash", server: second };
    case "heal":
      return { kind: "heal" };
    case "partition": {
      const groups = line.slice("partition".length).split("|");
      return { kind: "partition", groups: groups.map((group) => group.trim().split(/\s+/)) };
    }
    case "forget":
      return {
        kind: "forget",
        forgotten: second === "nothing" ? null : { rule: second, where: "both" },
      };
    default: {
      const action = second as Action;
      const [word = "", other] = rest;
      const parameters = parametersBy(action, {
        received: () => messageIn(frame, word, first, ACTION[action].receives ?? "").id,
        command: () => (action === "ChangeConfiguration" ? commandOf(parseMembers(word)) : word),
        index: () => Number(word),
        read: () => ({ round: Number(word), index: Number(other) }),
        slice: () => sliceOf(session, first, word, other),
        peer: () => word,
      });
      return { kind: "step", choice: choice(action, first, parameters) };
    }
  }
}

/** `2+1` is one entry after index 2; without it, what the peer lacks by nextIndex. */
function sliceOf(session: Session, server: string, peer: string, words: string | undefined) {
  if (words !== undefined) {
    const [prevLogIndex = 0, count = 0] = words.split("+").map(Number);
    return { peer, prevLogIndex, count };
  }
  const view = viewOf(frameOf(session).state, session.spec.servers, session.spec.names);
  const { nextIndex = {}, log = [] } = view.servers.get(server) ?? {};
  const prevLogIndex = Math.min((nextIndex[peer] ?? 1) - 1, log.length);
  return { peer, prevLogIndex, count: log.length - prevLogIndex };
}

/** The newest message of a type on its way from one server to another. */
function messageIn(frame: Frame, from: string, to: string, type: string): TraceMessage {
  const found = frame.network.inFlight.findLast(
    ({ message }) => message.from === from && message.to === to && message.type === type,
  );
  if (found === undefined) throw new Error(`there is no ${type} on its way from ${from} to ${to}`);
  return found.message;
}

export interface PlayedLesson {
  /** At its first page. */
  readonly session: Session;
  /** For each page, its position in the execution. */
  readonly positions: readonly number[];
}

/**
 * Plays a lesson. @throws Error if one of its moves is not possible, which is a bug in the lesson
 */
export function playLesson(lesson: Lesson): PlayedLesson {
  let session = newSession(lesson.servers, lesson.voters);
  const positions: number[] = [];
  for (const page of lesson.pages) {
    session = play(session, page.moves);
    positions.push(session.position);
  }
  return { session: goTo(session, positions[0] ?? 0), positions };
}
