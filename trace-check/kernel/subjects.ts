/** What a trace can be about. A pass says nothing about a subject that no line shows. */
import type { Line } from "./read/read-line.ts";
import type { Message } from "./read/read-message.ts";

const hasMembers = (it: Pick<Message, "configuration" | "entries">): boolean =>
  it.configuration !== undefined || it.entries?.some(hasMembers) === true;

/** In a handler trace, logs and commits count only in states: messages show those of leaders. */
export const SUBJECTS: Readonly<Record<string, (line: Line, isWire: boolean) => boolean>> = {
  votes: ({ sent, state }) => Boolean(state.votedFor) || sent.some(({ kind }) => kind === "Vote"),
  logs: ({ sent, state }, isWire) =>
    isWire ? sent.some(({ count }) => count) : Boolean(state.log?.entries.length),
  commits: ({ sent, state }, isWire) =>
    isWire
      ? sent.some((it) => it.leaderCommit || it.commit)
      : Boolean(state.commitIndex || state.lastApplied),
  "applied commands": ({ applied }) => applied?.some(({ value }) => value !== undefined) === true,
  members: ({ sent, state: { log } }) =>
    sent.some(hasMembers) || (log !== undefined && hasMembers(log)),
};
