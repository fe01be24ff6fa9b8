/** Writes a behavior of SafeRaft as a trace. */
import {
  commandOf,
  configurationOf,
  indexOf,
  votersOf,
} from "../../../../trace-check/kernel/entries.ts";
import { itemsOf, termOf, type Value } from "../../../../trace-check/kernel/spec.ts";
import type { SpecMessage } from "../../../../trace-check/kernel/spec-message.ts";
import type { Event } from "./walk.ts";

const nameServer = (server: number) => `n${server}`;
const listBetween = (after: number, last: number) =>
  Array.from({ length: last - after }, (_, position) => after + position + 1);

export function writeHandlerTrace(events: readonly Event[], size: number): object[] {
  const lines = listCalls(events).map(({ after, sent, applied, ...call }) => ({
    ...call,
    sent: sent ? [sent] : [],
    applied: applied.map(({ command }) => command),
    state: {
      currentTerm: after.term,
      votedFor: after.vote === 0 ? null : nameServer(after.vote),
      role: after.role,
      commitIndex: after.commitIndex,
      lastApplied: after.lastApplied,
      log: listBetween(0, after.lastIndex).map((index) => writeEntry(after.entryAt(index), index)),
    },
  }));
  return [writeHeader("handlers", size), ...lines];
}

export function writeWireTrace(events: readonly Event[], size: number): object[] {
  const lines = listCalls(events).flatMap(({ server, restarted, received, sent, applied }) => [
    restarted && { server, restarted },
    received && { server, received },
    sent && { server, sent },
    applied[0] && { server, applied },
  ]);
  const votersChange = events.some(({ actions }) => actions.includes("ChangeVoterSets"));
  return [
    { ...writeHeader("wire", size), votersChange },
    ...lines.filter((it) => it !== undefined),
  ];
}

function writeHeader(format: string, size: number): object {
  return {
    format: `lockstep-raft-${format}`,
    version: 1,
    servers: listBetween(0, size).map(nameServer),
  };
}

/** A message arrives when an incarnation first needs it. One to oneself is not logged. */
function listCalls(events: readonly Event[]) {
  let arrived: SpecMessage[] = [];
  return events.map(({ isRestart, before, after, used, sent }) => {
    if (isRestart) arrived = arrived.filter(({ to }) => to !== after.id);
    const received = used && !arrived.includes(used) ? used : undefined;
    if (received) arrived.push(received);

    const applied = listBetween(before.lastApplied, after.lastApplied).map((index) => ({
      index,
      command: writeEntry(after.entryAt(index), index).command,
    }));
    return {
      server: nameServer(after.id),
      restarted: isRestart || undefined,
      received: writeMessage(received),
      sent: writeMessage(sent),
      applied,
      after,
    };
  });
}

function writeMessage(message: SpecMessage | undefined): object | undefined {
  if (message === undefined || message.from === message.to) return undefined;
  return {
    from: nameServer(message.from),
    to: nameServer(message.to),
    term: message.term,
    ...writeBody(message),
  };
}

function writeBody({ type, index, indexTerm, entries, count, leaderCommit }: SpecMessage): object {
  switch (type) {
    case "Ask":
      return { type: "RequestVote", lastLogIndex: index, lastLogTerm: indexTerm };
    case "Vote":
      return { type: "RequestVoteReply", voteGranted: true };
    case "Entries":
      return {
        type: "AppendEntries",
        prevLogIndex: index,
        prevLogTerm: indexTerm,
        leaderCommit,
        entries: itemsOf(entries).map((it, position) => writeEntry(it, index + position + 1)),
      };
    case "Ack":
      return { type: "AppendEntriesReply", success: true, matchIndex: index };
    case "Commit":
      return {
        type: "InstallSnapshot",
        lastIncludedIndex: index,
        lastIncludedTerm: indexTerm,
        done: count > 0,
      };
    case "Log":
      throw new Error("a stored log goes only to its own server");
  }
}

function writeEntry(entry: Value, index: number) {
  const { voters, newVoters } = votersOf(configurationOf(entry));
  const isChange = indexOf(configurationOf(entry)) === index;
  return {
    term: termOf(entry),
    command: `c${commandOf(entry)}`,
    ...(isChange && {
      configuration: { voters: voters.map(nameServer), newVoters: newVoters.map(nameServer) },
    }),
  };
}
