/** Sorts the variables of any state into what the drawing has: servers, logs, messages, and the rest. */
import { type PrintedValue, showValue } from "../../../../../tla/engine/printed-value.ts";

export type State = ReadonlyMap<string, PrintedValue>;

export interface Shown {
  readonly name: string;
  readonly text: string;
  readonly hasChanged: boolean;
}

/** A sequence of numbers, such as the terms of a log's entries. */
export type Cells = readonly {
  readonly number: number;
  readonly hasChanged: boolean;
  /** Whether the server's `snapshotIndex` covers the entry. */
  readonly isInSnapshot: boolean;
}[];

/** How many variables stand in a server's circle. */
const MAX_LABELS = 2;

export interface ServerView {
  readonly name: string;
  /** The variables that stand in its circle. */
  readonly labels: readonly Shown[];
  readonly vote: Shown | null;
  readonly isDown: boolean;
  readonly hasChanged: boolean;
  /** Null if the design has no logs. */
  readonly log: Cells | null;
  readonly others: readonly Shown[];
}

export interface MessageView {
  readonly from: string;
  readonly to: string;
  readonly label: string;
  readonly term: number;
  readonly text: string;
  readonly isNew: boolean;
}

export interface StateView {
  readonly servers: readonly ServerView[];
  readonly messages: readonly MessageView[];
  /** Sequences of numbers that belong to no server, such as `committed`. */
  readonly rows: readonly { readonly name: string; readonly cells: Cells }[];
  /** All other variables. A set of records has one part for each record. */
  readonly rest: readonly { readonly name: string; readonly parts: readonly Shown[] }[];
}

/** More circles do not fit on a phone. Then every variable is shown as text. */
const MAX_SERVERS = 7;

/** A longer label does not fit in a circle. */
const MAX_LABEL_LENGTH = 9;

/** Every variable of the state is somewhere in the result. */
export function viewOfState(state: State, before: State = state): StateView {
  const names = serversOf(state);
  const isPerServer = (value: PrintedValue) =>
    value.kind === "function" && [...value.parts.keys()].join() === names.join();
  const perServer = [...state].flatMap(([name, value]) => (isPerServer(value) ? [name] : []));
  const global = [...state].filter(([name]) => !perServer.includes(name));
  const isRow = (name: string, value: PrintedValue) =>
    isSequenceOfNumbers(value) && (name === "log" || name === "committed");
  return {
    servers: serverViews(names, perServer, state, before),
    messages: global.flatMap(([name, value]) => messagesIn(name, value, before.get(name), names)),
    rows: global
      .filter(([name, value]) => isRow(name, value))
      .map(([name, value]) => ({ name, cells: cellsOf(value, before.get(name)) })),
    rest: global
      .filter(([name, value]) => !isRow(name, value))
      .map(([name, value]) => ({ name, parts: partsOf(name, value, before.get(name)) })),
  };
}

/** The domain of the first function counts as the servers. */
function serversOf(state: State): readonly string[] {
  const first = [state.get("role"), ...state.values()].find((value) => value?.kind === "function");
  const isFew = first?.kind === "function" && first.parts.size <= MAX_SERVERS;
  return isFew ? [...first.parts.keys()] : [];
}

function serverViews(
  servers: readonly string[],
  variables: readonly string[],
  state: State,
  before: State,
): readonly ServerView[] {
  const at = (name: string, server: string) => partOf(state.get(name), server);
  const holdsForAll = (name: string, test: (value?: PrintedValue) => boolean) =>
    variables.includes(name) && servers.every((server) => test(at(name, server)));
  const fits = (name: string) =>
    holdsForAll(name, (value) => labelOf(name, plain(value)).length <= MAX_LABEL_LENGTH) &&
    holdsForAll(name, (value) => value?.kind === "atom");
  const hasVotes = holdsForAll("votedFor", (value) => value?.kind === "atom");
  const hasLogs = holdsForAll("log", isSequenceOfNumbers);
  // The labels in a server's circle: variables that are short at every server, with role and term
  // first.
  const inCircle = [...new Set(["role", "term", ...variables])]
    .filter((name) => name !== "votedFor" && fits(name))
    .slice(0, MAX_LABELS);
  // The variables that have a place in the picture. All others are listed as text.
  const drawn = [...inCircle, hasVotes && "votedFor", hasLogs && "log"];
  const isDown = (server: string, when: State) => textsIn(when.get("down")).includes(server);
  return servers.map((server) => {
    const old = (name: string) => partOf(before.get(name), server);
    const shown = (name: string) => shownOf(name, at(name, server), old(name));
    const snapshotIndex = Number(plain(at("snapshotIndex", server)));
    return {
      name: server.replaceAll('"', ""),
      labels: inCircle.map(shown),
      vote: hasVotes ? shown("votedFor") : null,
      isDown: isDown(server, state),
      hasChanged:
        variables.some((name) => shown(name).hasChanged) ||
        isDown(server, state) !== isDown(server, before),
      log: hasLogs ? cellsOf(at("log", server), old("log"), snapshotIndex) : null,
      others: variables.filter((name) => !drawn.includes(name)).map(shown),
    };
  });
}

/** The words for a variable in a circle. A role needs no name. */
export function labelOf(name: string, text: string): string {
  return name === "role" ? text : `${name} ${text}`;
}

/** The records of a set that go `from` one server `to` another. */
function messagesIn(
  variable: string,
  value: PrintedValue,
  before: PrintedValue | undefined,
  servers: readonly string[],
): readonly MessageView[] {
  return itemsOf(value).flatMap((item) => {
    const field = (name: string) => plain(partOf(item, name));
    const [from, to] = [field("from"), field("to")];
    if (from === to || !servers.includes(from) || !servers.includes(to)) return [];
    // Without a type, the set's name in the singular is the label: `votes` gives "vote".
    const label = field("type") || variable.replace(/s$/, "");
    const isNew = !textsIn(before).includes(showValue(item));
    return { from, to, label, term: Number(field("term")) || 0, text: plain(item), isNew };
  });
}

function partsOf(name: string, value: PrintedValue, before?: PrintedValue): readonly Shown[] {
  const items = value.kind === "set" ? value.items : [];
  if (!items.some(({ kind }) => kind === "record")) return [shownOf(name, value, before)];
  return items.map((item) => ({
    name,
    text: plain(item),
    hasChanged: !textsIn(before).includes(showValue(item)),
  }));
}

function shownOf(name: string, value?: PrintedValue, before?: PrintedValue): Shown {
  return { name, text: plain(value), hasChanged: plain(value) !== plain(before) };
}

function cellsOf(value?: PrintedValue, before?: PrintedValue, snapshotIndex = 0): Cells {
  const old = textsIn(before);
  return textsIn(value).map((text, index) => ({
    number: Number(text),
    hasChanged: text !== old[index],
    isInSnapshot: index < snapshotIndex,
  }));
}

function isSequenceOfNumbers(value?: PrintedValue): boolean {
  return value?.kind === "sequence" && textsIn(value).every((text) => /^\d+$/.test(text));
}

function partOf(value: PrintedValue | undefined, key: string): PrintedValue | undefined {
  return value !== undefined && "parts" in value ? value.parts.get(key) : undefined;
}

function itemsOf(value?: PrintedValue): readonly PrintedValue[] {
  return value !== undefined && "items" in value ? value.items : [];
}

function textsIn(value?: PrintedValue): readonly string[] {
  return itemsOf(value).map(showValue);
}

/** As `lockstep model` prints values: without quotes, and without the arrows of records and functions. */
function plain(value?: PrintedValue): string {
  if (value === undefined) return "";
  return showValue(value)
    .replaceAll(/ (\|->|:>) /g, ":\u00a0")
    .replaceAll(" @@", ",")
    .replaceAll('"', "");
}
