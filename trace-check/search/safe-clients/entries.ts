/** The commands of clients in a server's log. */
import type { Asked, LoggedEntry } from "../../read/handlers/call.ts";
import { hasMoreThanCommand } from "../../read/handlers/empty-entries.ts";
import { batchOf, carries, flatNameOf, hasMore, isInBatch } from "../../read/handlers/entries.ts";
import { commandAsValue } from "../../read/handlers/read-entry.ts";
import type { Server } from "../safe-raft/cluster.ts";
import { commandOf, type ServerView } from "../safe-raft/state.ts";
import type { ClientSpec } from "./spec.ts";

/** The indexes of the entries that a server has appended as a leader in one call. */
export function appendedBy(server: Server, before: ServerView): readonly number[] {
  const isLed = (view: ServerView, index: number) =>
    view.role === "Leader" && server.termAt(index) === view.term;
  const indexes: number[] = [];
  for (let index = before.lastIndex + 1; index <= server.lastIndex; index++)
    if (isLed(server, index) || isLed(before, index)) indexes.push(index);
  return indexes;
}

/** The command of an entry as JSON; undefined if no line has logged it. */
export function commandAt(server: Server, index: number): string | undefined {
  if (index < 1 || index > server.lastIndex) return undefined;
  return server.cluster.commands.logged(server.entryAt(index)).command;
}

/**
 * Whether an entry has a client's command: as its own, in its batch, or as fields beside its term.
 */
export function hasCommand(server: Server, index: number, command: string): boolean {
  const entry = server.cluster.commands.logged(server.entryAt(index));
  if (entry.command === command || isInBatch(entry, command)) return true;
  const value = commandAsValue(command);
  return value.entry !== undefined && carries(entry, value) && !hasMore(value.entry, entry);
}

/** Whether an entry is a client's command, and has no part of another one. */
export function isExactly(entry: LoggedEntry, { command, flatName }: Asked): boolean {
  if (entry.command === command) return !hasMoreThanCommand(entry.fields);
  // Beside the term of an entry, a command loses its own fields of these names.
  return flatName === flatNameOf(entry) && !/"(term|index)":/i.test(command ?? "");
}

/** The commands of several clients that an entry may have, if its command is a list. */
export function partsOf(command: string): readonly string[] {
  return [...(batchOf({ command })?.keys() ?? [])];
}

/** In the spec, the command of each entry has a number of its own. It is 0 if there is no entry. */
export function numberAt(server: Server, index: number): number {
  return index < 1 || index > server.lastIndex ? 0 : commandOf(server.entryAt(index));
}

/**
 * Takes the step that answers a client at an index.
 *
 * @param command the client's command, by its number in the spec. By default that of the entry, so
 * that only the index is checked.
 * @throws LineFails
 */
export function answerAt(
  spec: ClientSpec,
  server: Server,
  index: number,
  command = numberAt(server, index),
): void {
  spec.requireStep({ action: "AnswerCommand", server: server.id, operands: [command, index] });
}
