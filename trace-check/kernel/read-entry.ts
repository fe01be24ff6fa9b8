/** Reads a logged entry. */
import { type Fields, isObject, list } from "./json.ts";
import type { Reader } from "./reader.ts";
import { need } from "./verdict.ts";

/** Sets of servers, each in ascending order. `newVoters` is empty unless the phase is joint. */
export interface Voters {
  readonly voters: readonly number[];
  readonly newVoters: readonly number[];
  /** The sets between those two, if there are any. */
  readonly middleSets?: readonly (readonly number[])[];
}

/** Gives equal results for equal configurations: the order of the middle sets means nothing. */
export function makeVoters<Servers>(
  voters: Servers,
  middle: readonly Servers[],
  newVoters: Servers,
) {
  if (middle.length === 0) return { voters, newVoters };
  const texts = [...new Set(middle.map((set) => JSON.stringify(set)))].sort();
  return { voters, newVoters, middleSets: texts.map((text): Servers => JSON.parse(text)) };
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
  const [own, all] = reader.split("entry", logged);
  const payload =
    all && own.command === undefined
      ? Object.keys(all)
          .sort()
          .find((it) => reader.mapping.payloads.includes(it))
      : undefined;
  const others = payload === undefined ? all : leaveOut(all as Fields, payload);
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
    command: own[payload ?? "command"],
    commandName: own.command === undefined ? payload : "command",
    others: content === null ? others : { ...others, configuration: content },
    configuration,
    raw: logged as Fields,
  };
}

function leaveOut(fields: Fields, name: string): Fields | undefined {
  const { [name]: _, ...others } = fields;
  return Object.keys(others).length === 0 ? undefined : others;
}

export function readVoters(own: Fields, reader: Reader): Voters | undefined {
  reader.leaveUnread("learners", own.learners);
  const voters = serverSet(own.voters, reader);
  const sets = list(own.voterSets, "voterSets").map((names) => serverSet(names, reader));
  const [first, ...later] = sets;
  if (first === undefined)
    return voters.length === 0
      ? undefined
      : { voters, newVoters: serverSet(own.newVoters, reader) };
  const hasBothForms = voters.length + serverSet(own.newVoters, reader).length > 0;
  need(!hasBothForms, "a configuration has voterSets, and also voters or newVoters");
  need(
    sets.every((set) => set.length > 0),
    "a voter set is empty",
  );
  return makeVoters(first, later.slice(0, -1), later.at(-1) ?? []);
}

/** The servers of a list, each once and in ascending order. */
export function serverSet(names: unknown, reader: Reader): readonly number[] {
  const servers = list(names, "the voters").map((name) => reader.server(name));
  return [...new Set(servers)].sort((a, b) => a - b);
}
