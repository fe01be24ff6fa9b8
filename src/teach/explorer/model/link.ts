/**
 * A compact notation for moves, so that an execution fits in the address of the page.
 *
 * `n=3&s=T1.RV2-1-1-1.k1` has three servers and three moves, with dots between them. A move begins
 * with letters: the `mark` of an action in capitals, or a small letter for any other move. Then
 * come the number of its server and its parameters, with dashes between them. The message `s1:1:1`
 * is written `1-1-1`. Users keep links, so no letter may change its meaning.
 */
import { commandOf, configurationIn, type ServerId } from "../../../core/index.ts";
import { ACTION_WORDS, ACTIONS } from "../../../trace/protocol/index.ts";
import { formatMembers, parseMembers } from "./members.ts";
import { type Choice, choice, type Move, parametersBy } from "./move.ts";

/** What a link carries. */
export interface Link {
  readonly servers: number;
  /** How many of them vote at first; null if the members cannot change. */
  readonly voters: number | null;
  readonly moves: readonly Move[];
  /** The current position in the execution. */
  readonly position: number;
  /** The state of the random generator; null if no random step was taken. */
  readonly seed: number | null;
}

/** A link writes the number of a server as one digit. */
const MAX_SERVERS = 9;

const FAULTS = { drop: "d", duplicate: "u", hold: "h", release: "l" } as const;

const numberOf = (server: ServerId): string => server.slice(1);
const idOf = (message: string): string => message.replace(/^s/, "").replaceAll(":", "-");

/** The part of an address after its #. */
export function formatLink({ servers, voters, moves, position, seed }: Link): string {
  const parts = [`n=${servers}`];
  if (voters !== null) parts.push(`v=${voters}`);
  if (moves.length > 0) parts.push(`s=${moves.map(formatMove).join(".")}`);
  if (position !== moves.length) parts.push(`at=${position}`);
  if (seed !== null) parts.push(`seed=${seed}`);
  return parts.join("&");
}

/** Parses the part of an address after its #; null if it is not an execution. */
export function parseLink(text: string): Link | null {
  const fields = new Map(
    text.split("&").map((part): [string, string] => {
      const sign = part.indexOf("=");
      return sign < 0 ? [part, ""] : [part.slice(0, sign), part.slice(sign + 1)];
    }),
  );
  const servers = Number(fields.get("n"));
  if (!Number.isInteger(servers) || servers < 1 || servers > MAX_SERVERS) return null;
  const voters = fields.has("v") ? Number(fields.get("v")) : null;
  if (voters !== null && !(Number.isInteger(voters) && voters > 0 && voters <= servers))
    return null;
  const words = (fields.get("s") ?? "").split(".").filter((word) => word !== "");
  if (!words.every(isDecodable)) return null;
  const moves = words.map((word) => parseMove(word));
  if (moves.some((move) => move === null)) return null;
  // A bad position or seed is ignored, since the execution can be shown without them.
  const position = fields.has("at") ? Number(fields.get("at")) : moves.length;
  const seed = fields.has("seed") ? Number(fields.get("seed")) : null;
  return {
    servers,
    voters,
    moves: moves.filter((move): move is Move => move !== null),
    position: Number.isInteger(position) ? position : moves.length,
    seed: seed === null || !Number.isInteger(seed) ? null : seed,
  };
}

/** False for a link that was cut off inside an escape, such as `%2`. */
function isDecodable(word: string): boolean {
  try {
    decodeURIComponent(word);
    return true;
  } catch {
    return false;
  }
}

function formatMove(move: Move): string {
  switch (move.kind) {
    case "step":
      return formatChoice(move.choice);
    case "drop":
    case "duplicate":
    case "hold":
    case "release":
      return `${FAULTS[move.kind]}${idOf(move.message)}`;
    case "crash":
      return `k${numberOf(move.server)}`;
    case "partition":
      return `g${move.groups.map((group) => group.map(numberOf).join("")).join("-")}`;
    case "heal":
      return "e";
    case "forget":
      if (move.forgotten === null) return "f";
      return `${move.forgotten.where === "code" ? "c" : "f"}-${move.forgotten.rule}`;
  }
}

function formatChoice({ action, server, received, command, index, slice, peer, round }: Choice) {
  // `parseStep` reads the parameters by position, so their order is part of the format.
  const parts = [`${ACTION_WORDS[action].mark}${numberOf(server)}`];
  if (received !== null) parts.push(idOf(received));
  // Members are written without the "s" of their names. In any other command a dot is escaped,
  // because dots separate moves.
  const members = configurationIn(command);
  if (members !== null) parts.push(formatMembers(members).replaceAll("s", ""));
  else if (command !== null) parts.push(encodeURIComponent(command).replaceAll(".", "%2E"));
  if (slice !== null) parts.push(numberOf(slice.peer), `${slice.prevLogIndex}`, `${slice.count}`);
  if (peer !== null) parts.push(numberOf(peer));
  if (round !== 0) parts.push(`${round}`);
  if (index !== 0) parts.push(`${index}`);
  return parts.join("-");
}

function parseMove(word: string): Move | null {
  const [head = "", ...rest] = word.split("-");
  const letters = /^[A-Za-z]+/.exec(head)?.[0] ?? "";
  const digits = head.slice(letters.length);
  const server = `s${digits}`;
  const fault = Object.entries(FAULTS).find(([, letter]) => letter === letters)?.[0];
  if (fault !== undefined) {
    const kind = fault as keyof typeof FAULTS;
    return { kind, message: messageId([digits, ...rest]) };
  }
  switch (letters) {
    case "k":
      return { kind: "crash", server };
    case "g":
      return {
        kind: "partition",
        groups: [digits, ...rest].map((group) => group.split("").map((number) => `s${number}`)),
      };
    case "e":
      return { kind: "heal" };
    case "f":
    case "c": {
      const [rule] = rest;
      if (rule === undefined) return { kind: "forget", forgotten: null };
      return { kind: "forget", forgotten: { rule, where: letters === "c" ? "code" : "both" } };
    }
    default:
      return parseStep(letters, server, rest);
  }
}

function parseStep(mark: string, server: ServerId, rest: readonly string[]): Move | null {
  const action = ACTIONS.find((each) => ACTION_WORDS[each].mark === mark);
  if (action === undefined || !/^s\d$/.test(server)) return null;
  const [first = 0, second = 0, third = 0] = rest.map(Number);
  const peer = `s${rest[0]}`;
  const parameters = parametersBy(action, {
    received: () => messageId(rest),
    command: () =>
      action === "ChangeConfiguration"
        ? commandOf(parseMembers((rest[0] ?? "").replaceAll(/\d/g, "s$&")))
        : decodeURIComponent(rest.join("-")),
    index: () => first,
    // `formatChoice` leaves out a round or an index of 0.
    read: () => (rest.length === 2 ? { round: first, index: second } : { round: 0, index: first }),
    slice: () => ({ peer, prevLogIndex: second, count: third }),
    peer: () => peer,
  });
  return { kind: "step", choice: choice(action, server, parameters) };
}

function messageId(parts: readonly string[]): string {
  return `s${parts.join(":")}`;
}
