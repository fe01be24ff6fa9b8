/** Reads a logged entry. */

import { decodeMembers } from "./decode.ts";
import { decodeAt, index, termAtIndex } from "./forms.ts";
import { type Fields, isObject } from "./json.ts";
import type { Reader } from "./reader.ts";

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

/** @param sets the oldest first */
export function joinSets<Server>([first = [], ...later]: readonly (readonly Server[])[]) {
  return makeVoters(first, later.slice(0, -1), later.at(-1) ?? []);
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

/** An applied value may be an entry too. Its form is checked only here. */
export function readEntry(own: Fields, reader: Reader): Entry {
  const all = reader.findOthers("entry", own);
  const payload =
    all && own.command === undefined
      ? Object.keys(all)
          .sort()
          .find((it) => reader.mapping.payloads.includes(it))
      : undefined;
  const others = payload === undefined ? all : leaveOut(all as Fields, payload);
  reader.leaveUnread("$types", own.$types);
  const configuration = own.configuration
    ? readVoters(decodeMembers(own.configuration), reader)
    : undefined;
  const rest = configuration && reader.findOthers("configuration", own.configuration as Fields);
  // A `configuration` without voters is not a change of members. It belongs to the command.
  const content = (configuration === undefined ? own.configuration : rest) ?? null;
  return {
    term: (own.term ?? null) === null ? undefined : termAtIndex(own.term),
    index:
      (own.index ?? null) === null
        ? undefined
        : reader.position(decodeAt("an entry's index", index, own.index)),
    command: own[payload ?? "command"],
    commandName: own.command === undefined ? payload : "command",
    others: content === null ? others : { ...others, configuration: content },
    configuration,
    raw: own,
  };
}

/**
 * Whether an applied value is a whole entry that names the members, in the format's own names. It
 * then logs that entry, as a message would. A single voter may send its change to nobody.
 */
export function isWholeChange(value: unknown): value is Fields & { readonly term: number } {
  if (!isObject(value) || value.command !== null || typeof value.term !== "number") return false;
  const { configuration } = value;
  return (
    Object.keys(value).length === 3 &&
    isObject(configuration) &&
    Array.isArray(configuration.voters)
  );
}

function leaveOut(fields: Fields, name: string): Fields | undefined {
  const { [name]: _, ...others } = fields;
  return Object.keys(others).length === 0 ? undefined : others;
}

export function readVoters(
  members: ReturnType<typeof decodeMembers>,
  reader: Reader,
): Voters | undefined {
  reader.leaveUnread("learners", members?.learners);
  return members && joinSets(members.sets.map((names) => reader.serverSet(names)));
}
