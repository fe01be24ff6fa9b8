import { joined } from "../../support/text.ts";
import { parseTypedJson } from "../../support/typed-text.ts";
import { errorText, isObject } from "../../support/unknown.ts";
import { MAX_SERVERS } from "./cluster.ts";
import { forgetRule } from "./forgotten-rules.ts";
import { formatMove, type Move, parseMove, serversOf } from "./move.ts";
import { faultFreeParameters, type SimulationParameters } from "./parameters.ts";
import { CLOSING_PHASES, DELIVERY_ORDERS, type Schedule, type StoredDemand } from "./schedule.ts";

const FORMAT = "lockstep-schedule";
const VERSION = 1;
const FIELDS = ["format", "version", "forgotten", "adapter", "healingSeed", "dials", "moves"];

/** The demands that each flag of a file stands for. A file without the flag does not have them. */
const DEMANDS_OF_FLAG: Readonly<Record<string, readonly StoredDemand[]>> = {
  demandsFollowing: ["following"],
  demandsLastEntry: ["lastEntry", "presentLeader"],
};

/** A stored name of an exception may end with a line of our own code, which has moved since. */
const OWN_LINE = /(?<=:\d+ at function-adapter\.[jt]s):\d+$/;

/** A text is not a valid schedule. */
export class ScheduleFormatError extends Error {
  constructor(message: string) {
    super(message);
    this.name = "ScheduleFormatError";
  }
}

/** A schedule as JSON that a person can edit, with one line for each move. */
export function formatSchedule(schedule: Schedule): string {
  const { parameters, forgotten, adapter, healingSeed, moves } = schedule;
  const document = {
    format: FORMAT,
    version: VERSION,
    forgotten,
    adapter: adapter && formatAdapter(adapter),
    healingSeed,
    dials: parameters,
    moves: moves.map(formatMove),
  };
  return `${JSON.stringify(document, null, 2)}\n`;
}

function formatAdapter(adapter: NonNullable<Schedule["adapter"]>): object {
  const { seed, heals, staysDown, demands = [], ...others } = adapter;
  const flags = Object.entries(DEMANDS_OF_FLAG)
    .filter(([, named]) => named.every((each) => demands.includes(each)))
    .map(([flag]) => [flag, true]);
  return { seed, heals, staysDown, ...Object.fromEntries(flags), ...others };
}

/** The same on one line, and without the parameters that have their default. */
export function formatCompactly(schedule: Schedule): string {
  const dials = Object.entries(schedule.parameters).filter(
    ([name, value]) => faultFreeParameters[name as keyof SimulationParameters] !== value,
  );
  return JSON.stringify({
    ...JSON.parse(formatSchedule(schedule)),
    dials: Object.fromEntries(dials),
  });
}

/**
 * Parses a schedule. A parameter that it leaves out has the value of `faultFreeParameters`.
 *
 * @throws ScheduleFormatError
 */
export function parseSchedule(text: string): Schedule {
  const document = parseObject(text);
  if (document.format !== FORMAT) {
    throw new ScheduleFormatError(`it is not a schedule: "format" is not "${FORMAT}"`);
  }
  if (document.version !== VERSION) {
    throw new ScheduleFormatError(
      `its version is ${JSON.stringify(document.version)}, and only ${VERSION} is known`,
    );
  }
  for (const name of Object.keys(document)) {
    if (!FIELDS.includes(name)) throw new ScheduleFormatError(`"${name}" is not a field of it`);
  }
  const parameters = parseParameters(document.dials);
  const forgotten = parseForgotten(document.forgotten);
  const healing = parseHealing(document.healingSeed);
  // A cluster can fail to make progress without any move before that. `parseMoves` allows the same
  // for an adapter.
  const mayHaveNoMoves =
    "healingSeed" in healing && Array.isArray(document.moves) && !document.moves.length;
  const moves = mayHaveNoMoves ? [] : parseMoves(document.moves, document.adapter !== undefined);
  checkServers(moves, parameters.servers);
  return { parameters, forgotten, moves, ...healing, ...parseAdapter(document.adapter) };
}

function parseHealing(value: unknown): Pick<Schedule, "healingSeed"> {
  if (value === undefined) return {};
  if (Number.isSafeInteger(value)) return { healingSeed: Number(value) };
  throw new ScheduleFormatError('"healingSeed": a whole number is expected');
}

function parseAdapter(value: unknown): Pick<Schedule, "adapter"> {
  if (value === undefined) return {};
  if (isObject(value) && Number.isSafeInteger(value.seed) && typeof value.heals === "boolean") {
    const staysDown = value.staysDown === true && { staysDown: true };
    const demands = Object.entries(DEMANDS_OF_FLAG).flatMap(([flag, named]) =>
      value[flag] === true ? named : [],
    );
    return {
      adapter: {
        seed: Number(value.seed),
        heals: value.heals,
        ...staysDown,
        ...(demands.length > 0 && { demands }),
        ...(value.order !== undefined && {
          order: parseWord("order", value.order, DELIVERY_ORDERS),
        }),
        ...(value.closingPhase !== undefined && {
          closingPhase: parseWord("closingPhase", value.closingPhase, CLOSING_PHASES),
        }),
        ...(value.skips !== undefined && {
          skips: parseNames("skips", value.skips).map((name) => name.replace(OWN_LINE, "")),
        }),
        ...(value.allow !== undefined && { allow: parseNames("allow", value.allow) }),
      },
    };
  }
  throw new ScheduleFormatError(
    '"adapter": an object such as {"seed":1,"heals":false} is expected',
  );
}

function parseWord<Word>(field: string, value: unknown, words: readonly Word[]): Word {
  const word = words.find((each) => each === value);
  if (word !== undefined) return word;
  const quoted = words.map((each) => `"${each}"`);
  throw new ScheduleFormatError(`"adapter.${field}": ${joined(quoted, "or")} is expected`);
}

function parseNames(field: string, value: unknown): readonly string[] {
  if (Array.isArray(value) && value.every((each) => typeof each === "string")) return value;
  throw new ScheduleFormatError(`"adapter.${field}": a list of names is expected`);
}

function parseObject(text: string): Readonly<Record<string, unknown>> {
  let value: unknown;
  try {
    value = parseTypedJson(text);
  } catch (error) {
    if (text.includes(`"${FORMAT}"`))
      throw new ScheduleFormatError(`it is not JSON (${errorText(error)})`);
    throw new ScheduleFormatError(
      "it is not JSON. Name a *.schedule.json file, or give a trace to lockstep replay",
    );
  }
  if (!isObject(value)) throw new ScheduleFormatError("it is not a JSON object");
  return value;
}

function parseForgotten(value: unknown): string | null {
  if (value === null) return null;
  if (typeof value === "string" && forgetRule(value) !== null) return value;
  throw new ScheduleFormatError(`"forgotten": ${JSON.stringify(value)} is not a rule, nor null`);
}

/** The parameters. Saved schedules have them under "dials", and must still replay. */
function parseParameters(value: unknown): SimulationParameters {
  if (!isObject(value)) throw new ScheduleFormatError('"dials": an object is expected');
  for (const [name, setting] of Object.entries(value)) {
    if (!(name in faultFreeParameters))
      throw new ScheduleFormatError(`"dials.${name}" is not a parameter`);
    const isRight =
      typeof faultFreeParameters[name as keyof SimulationParameters] === "boolean"
        ? typeof setting === "boolean"
        : typeof setting === "number" && Number.isSafeInteger(setting) && setting >= 0;
    if (isRight) continue;
    throw new ScheduleFormatError(`"dials.${name}": ${JSON.stringify(setting)} is not a setting`);
  }
  const parameters: SimulationParameters = { ...faultFreeParameters, ...value };
  if (parameters.servers < 1 || parameters.servers > MAX_SERVERS) {
    throw new ScheduleFormatError(`"dials.servers": 1 to ${MAX_SERVERS} are expected`);
  }
  if (parameters.firstVoters > parameters.servers) {
    throw new ScheduleFormatError('"dials.firstVoters": no more than "dials.servers" are expected');
  }
  for (const name of [
    "keys",
    "maxSessions",
    "maxEntriesPerRequest",
    "maxRequestsInFlight",
    "maxEntriesPerApply",
  ] as const) {
    if (parameters[name] < 1)
      throw new ScheduleFormatError(`"dials.${name}": 1 or more is expected`);
  }
  return parameters;
}

/** Rejects a move that names a server outside the cluster, because it could never be made. */
function checkServers(moves: readonly Move[], servers: number): void {
  moves.forEach((move, index) => {
    if (serversOf(move).every((server) => server < servers)) return;
    throw new ScheduleFormatError(
      `"moves", number ${index + 1}: "${formatMove(move)}" names a server beyond s${servers} (dials.servers)`,
    );
  });
}

function parseMoves(value: unknown, isOfAdapter: boolean): readonly Move[] {
  if (!Array.isArray(value) || (value.length === 0 && !isOfAdapter)) {
    throw new ScheduleFormatError('"moves": a list of one move or more is expected');
  }
  return value.map((line: unknown, index) => {
    const move = typeof line === "string" ? parseMove(line, { hasOwnTypes: isOfAdapter }) : null;
    if (move !== null) return move;
    throw new ScheduleFormatError(
      `"moves", number ${index + 1}: ${JSON.stringify(line)} is not a move ` +
        '(one is, for example, "deliver s1 to s2 RequestVoteRequest")',
    );
  });
}
