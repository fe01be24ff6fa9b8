/** The options of a chaos test, as its client sends them. docs/chaos.md explains each. */
import { PLACES } from "../../trace-check/index.ts";
import { suggestion } from "../support/suggest.ts";
import { isObject } from "../support/unknown.ts";

export const OFFERS = [
  "compact",
  "read",
  "inspect",
  "members",
  "transfer",
  "unplug",
  "alone",
  "retry",
] as const;
export type Offer = (typeof OFFERS)[number];

/** No run has more servers. */
export const MAX_SERVERS = 16;
/** So that a seed has 32 bits in each language. */
export const MAX_SEED = 999_999_999;

const OPTIONS = [
  "ordered",
  "runs",
  "together",
  "virtual",
  "offers",
  "names",
  "header",
  "check",
  "onlyNetwork",
  "secondsLeft",
];
/** The plan reads the header too, and knows only the format's own names. */
const HEADER_FIELDS = [...PLACES.header, "read", "groups", "seed", "implementation", "note"];
const NAMES = ["n1", "n2", "n3", "n4", "n5"];
const MAX_TOGETHER = 64;

/** The test, or its client, has used the plan wrongly. The message says what to do. */
export class ClientMistake extends Error {}

/**
 * What the test's waits and its Raft's timers run on. The client simulates a "seeded" clock, with
 * the chance of each run. The test or its runtime simulates its "own".
 */
export type Clock = "real" | "seeded" | "own";

const CLOCKS = new Map<unknown, Clock>([
  [false, "real"],
  [true, "seeded"],
  ["own", "own"],
]);

export interface Settings {
  readonly isOrdered: boolean;
  /** Undefined if the plan chooses how many runs it makes. */
  readonly runs: number | undefined;
  readonly together: number;
  /** Until the test's runner ends it. */
  readonly secondsLeft: number;
  readonly clock: Clock;
  readonly offers: readonly Offer[];
  readonly names: readonly string[];
  /** The same as the test logs them, which may be as numbers. */
  readonly loggedNames: readonly (string | number)[];
  readonly header: Readonly<Record<string, unknown>>;
  /** More arguments of `lockstep check`. */
  readonly check: readonly string[];
  /** The names that those arguments, or the header, accept in each run. */
  readonly allowed: readonly string[];
  /** Whether the test takes only the faults of the network, by `networkSeed`. */
  readonly isOnlyNetwork: boolean;
  readonly networkSeed: number;
  /** What the header declares. */
  readonly voters: readonly string[] | undefined;
  readonly witnesses: readonly string[];
  readonly commitQuorum: number | undefined;
}

/** @throws ClientMistake */
export function readSettings(options: unknown): Settings {
  if (!isObject(options)) reject("The first line", options, "Write the options as an object");
  for (const name of Object.keys(options).filter((it) => !OPTIONS.includes(it)))
    throw new ClientMistake(`There is no option ${name}${suggestion(name, OPTIONS) || "."}`);

  const { ordered, runs, together = 1, offers = [], names = NAMES, check = [] } = options;
  const { header = {}, onlyNetwork, virtual = false } = options;
  if (typeof ordered !== "boolean")
    reject(
      "ordered",
      ordered,
      "Give true if each link keeps its order, as one TCP connection does, or else false",
    );
  if (!isListOf(offers, (it): it is Offer => OFFERS.includes(it as Offer)))
    reject("offers", offers, `Give a list with some of ${OFFERS.join(", ")}`);
  // With sessions a log may have a command twice, so the applied lines cannot show a second run.
  if (offers.includes("retry") && !offers.includes("inspect") && !offers.includes("read"))
    throw new ClientMistake(
      'The offer "retry" needs "inspect" or "read", because only a state shows that a command ran twice. Offer one of them too.',
    );
  if (!isListOf(check, (it) => typeof it === "string"))
    reject("check", check, 'Give a list of arguments, such as ["--mapping", "raft.mapping"]');
  if (!isObject(header)) reject("header", header, 'Give its fields, such as {"firstIndex": 0}');
  for (const name of Object.keys(header).filter((it) => !HEADER_FIELDS.includes(it)))
    throw new ClientMistake(
      `A header has no field ${name}${suggestion(name, HEADER_FIELDS) || "."}`,
    );
  const fixed = ["voters", "witnesses", "commitQuorum"].find((it) => header[it] !== undefined);
  if (offers.includes("alone") && fixed !== undefined)
    throw new ClientMistake(
      `The offer "alone" lets the plan choose the voters. Leave out that offer, or ${fixed} of the header.`,
    );
  const clock =
    CLOCKS.get(virtual) ??
    reject("virtual", virtual, 'Give true, false, or "own" if the test simulates the time itself');
  const mayPlayTogether = readCount("together", together, MAX_TOGETHER);

  const isOnlyNetwork = onlyNetwork !== undefined;
  const loggedNames = readNames(names, isOnlyNetwork);
  const listNames = (value: unknown) => (Array.isArray(value) ? value.map(String) : undefined);
  return {
    isOrdered: ordered,
    runs: runs === undefined ? undefined : readCount("runs", runs, MAX_SEED),
    // The timers and the chance of a process can serve only one run.
    together: clock === "seeded" ? 1 : mayPlayTogether,
    clock,
    secondsLeft: typeof options.secondsLeft === "number" ? options.secondsLeft : Infinity,
    offers,
    names: loggedNames.map(String),
    loggedNames,
    header,
    check,
    allowed: listNames(header.allow) ?? [],
    isOnlyNetwork,
    // A test may take its seed from a clock.
    networkSeed: 1 + (Math.abs(Math.trunc(Number(onlyNetwork) || 0)) % MAX_SEED),
    voters: listNames(header.voters),
    witnesses: listNames(header.witnesses) ?? [],
    commitQuorum: typeof header.commitQuorum === "number" ? header.commitQuorum : undefined,
  };
}

function readNames(names: unknown, isOnlyNetwork: boolean): readonly (string | number)[] {
  const [least, most] = isOnlyNetwork ? [1, MAX_SERVERS] : [NAMES.length, NAMES.length];
  const advice = `Give ${isOnlyNetwork ? `1 to ${most}` : "five"} different names`;
  if (!isListOf(names, (it) => typeof it === "string" || typeof it === "number"))
    reject("names", names, advice);
  const count = new Set(names.map(String)).size;
  if (count < names.length || count < least || count > most) reject("names", names, advice);
  return names;
}

function readCount(name: string, value: unknown, most: number): number {
  if (typeof value === "number" && Number.isInteger(value) && value >= 1 && value <= most)
    return value;
  return reject(name, value, `Give a whole number from 1 to ${most}`);
}

function isListOf<Item>(value: unknown, isItem: (it: unknown) => it is Item): value is Item[] {
  return Array.isArray(value) && value.every(isItem);
}

function reject(name: string, value: unknown, advice: string): never {
  throw new ClientMistake(`${name} is ${JSON.stringify(value) ?? "missing"}. ${advice}.`);
}
