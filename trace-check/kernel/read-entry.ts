/** Reads a logged entry. */
import { type Fields, isObject, list } from "./json.ts";
import type { Reader } from "./reader.ts";

/** Two sets of servers, each in ascending order. `newVoters` is empty unless the phase is joint. */
export interface Voters {
  readonly voters: readonly number[];
  readonly newVoters: readonly number[];
}

export interface Entry {
  readonly term: number | undefined;
  readonly index: number | undefined;
  readonly command: unknown;
  /** The field that has the command. Its name may be part of the command, as in `{"Incr":"x"}`. */
  readonly commandName: string | undefined;
  /** All its other fields. They belong to its content, as the command does. */
  readonly others: Fields | undefined;
  readonly configuration: Voters | undefined;
  /** The entry as the line has it. */
  readonly raw: Fields;
}

export function readEntry(logged: unknown, reader: Reader): Entry {
  const [own, others] = reader.split("entry", logged);
  reader.leaveUnread("$types", own.$types);
  const [members, rest] = isObject(own.configuration)
    ? reader.split("configuration", own.configuration)
    : [{}];
  const configuration = readVoters(members, reader);
  // A `configuration` without voters is not a change of members. It belongs to the command.
  const content = (configuration === undefined ? own.configuration : rest) ?? null;
  return {
    term: reader.term(own.term, "an entry's term"),
    index: reader.position(own.index, "an entry's index"),
    command: own.command,
    commandName: own.command === undefined ? undefined : commandNameIn(logged as Fields, reader),
    others: content === null ? others : { ...others, configuration: content },
    configuration,
    raw: logged as Fields,
  };
}

function commandNameIn(logged: Fields, reader: Reader): string | undefined {
  if ("command" in logged) return "command";
  const names = Object.keys(logged).sort();
  const name = names.find((key) => reader.ownName("entry", key, logged) === "command");
  return name === "Command" ? "command" : name;
}

export function readVoters(own: Fields, reader: Reader): Voters | undefined {
  reader.leaveUnread("learners", own.learners);
  const voters = serverSet(own.voters, reader);
  return voters.length === 0 ? undefined : { voters, newVoters: serverSet(own.newVoters, reader) };
}

/** The servers of a list, each once and in ascending order. */
export function serverSet(names: unknown, reader: Reader): readonly number[] {
  const servers = list(names, "the voters").map((name) => reader.server(name));
  return [...new Set(servers)].sort((a, b) => a - b);
}
