import { MESSAGES } from "../../trace/protocol/index.ts";

/**
 * One thing that happens to a simulated cluster. A list of moves is a schedule. With the
 * parameters, it defines a whole execution without any randomness.
 *
 * As in the spec, the network is the set of all messages ever sent. So loss, delay, duplication,
 * reordering and partitions need no moves: a message is delivered never, later, or again. A move
 * names a message by its link, its type, and its age among those. That name survives when earlier
 * moves are removed.
 *
 * A step is persisted at once, unless its move is `held`. It then waits for a `persist` move.
 */
export type Move =
  | { readonly type: "timeout"; readonly server: number; readonly held: boolean }
  | { readonly type: "heartbeat"; readonly server: number; readonly held: boolean }
  | {
      readonly type: "deliver";
      readonly from: number;
      readonly to: number;
      readonly message: string;
      /** How many of its type were sent later on this link. */
      readonly age: number;
      readonly held: boolean;
    }
  | {
      /** Clients send their next request to a server, or repeat their last one. */
      readonly type: "ask";
      readonly clients: readonly number[];
      readonly server: number;
      readonly held: boolean;
    }
  | { readonly type: "answer"; readonly client: number }
  /** A server takes a snapshot of what it has applied, and compacts its log. */
  | { readonly type: "compact"; readonly server: number; readonly held: boolean }
  | {
      /** A leader is asked to change the members, to these voters and learners. */
      readonly type: "change";
      readonly server: number;
      readonly voters: readonly number[];
      readonly learners: readonly number[];
      readonly held: boolean;
    }
  | {
      /** A leader is asked to hand over. With an adapter, another server may be asked too. */
      readonly type: "handover";
      readonly server: number;
      readonly to: number;
      readonly held: boolean;
    }
  | { readonly type: "persist"; readonly server: number }
  | {
      /**
       * A server's state machine executes waiting entries. This is a move only if execution is
       * delayed.
       */
      readonly type: "execute";
      readonly server: number;
      /** The maximum number of entries. */
      readonly entries: number;
    }
  | {
      readonly type: "crash";
      readonly server: number;
      /** Of the steps not persisted yet, how many still reach the disk. */
      readonly survive: number;
    }
  | { readonly type: "restart"; readonly server: number }
  /** Only for an adapter: its oldest write ends, its state machine works, or its clock ticks. */
  | { readonly type: "flush" | "apply" | "tick"; readonly server: number }
  /** Only for an adapter: the server's next write or load fails. */
  | { readonly type: "failStorage"; readonly server: number }
  | {
      /** Only for an adapter: a client asks a server for a read. */
      readonly type: "read";
      readonly client: number;
      readonly server: number;
      /** Whether the client repeats its last read, with the same id. */
      readonly again: boolean;
    };

/** The indexes of all servers that a move names. */
export function serversOf(move: Move): readonly number[] {
  switch (move.type) {
    case "deliver":
      return [move.from, move.to];
    case "change":
      return [move.server, ...move.voters, ...move.learners];
    case "handover":
      return [move.server, move.to];
    case "answer":
      return [];
    default:
      return [move.server];
  }
}

/** A move in one line, such as `deliver s1 to s2 RequestVoteRequest`. */
export function formatMove(move: Move): string {
  switch (move.type) {
    case "timeout":
    case "heartbeat":
    case "compact":
      return `${move.type} s${move.server + 1}${held(move.held)}`;
    case "deliver": {
      const age = move.age === 0 ? "" : ` ~${move.age}`;
      const link = `s${move.from + 1} to s${move.to + 1}`;
      return `deliver ${link} ${move.message}${age}${held(move.held)}`;
    }
    case "ask": {
      const clients = move.clients.map((client) => `c${client + 1}`).join(",");
      return `ask ${clients} s${move.server + 1}${held(move.held)}`;
    }
    case "change": {
      const learners = move.learners.length === 0 ? "" : ` with ${names(move.learners)}`;
      return `change s${move.server + 1} to ${names(move.voters)}${learners}${held(move.held)}`;
    }
    case "handover":
      return `handover s${move.server + 1} to s${move.to + 1}${held(move.held)}`;
    case "answer":
      return `answer c${move.client + 1}`;
    case "persist":
    case "restart":
    case "flush":
    case "apply":
    case "tick":
    case "failStorage":
      return `${move.type} s${move.server + 1}`;
    case "read":
      return `read c${move.client + 1} s${move.server + 1}${move.again ? " again" : ""}`;
    case "execute":
      return `execute s${move.server + 1} ${move.entries}`;
    case "crash":
      return `crash s${move.server + 1}${move.survive === 0 ? "" : ` after ${move.survive}`}`;
  }
}

function names(servers: readonly number[]): string {
  return servers.map((server) => `s${server + 1}`).join(",");
}

function held(isHeld: boolean): string {
  return isHeld ? " held" : "";
}

/**
 * Parses a move; null if the line is not one. With `hasOwnTypes`, it accepts an adapter's moves and
 * message types.
 */
export function parseMove(
  line: string,
  options: { readonly hasOwnTypes?: boolean } = {},
): Move | null {
  const text = line.trim();
  const isHeld = text.endsWith(" held");
  const words = (isHeld ? text.slice(0, -" held".length) : text).split(/\s+/);
  const [type, first = "", second = "", third = "", fourth = "", fifth = ""] = words;
  // Each case must read what `formatMove` writes. In `ask`, `answer` and `read`, the first name is
  // a client's, and `server` is not used.
  const server = parseName("s", first);
  switch (type) {
    case "timeout":
    case "heartbeat":
    case "compact":
      return server === null || words.length !== 2 ? null : { type, server, held: isHeld };
    case "deliver": {
      const to = second === "to" ? parseName("s", third) : null;
      const message =
        options.hasOwnTypes && fourth !== "" ? fourth : MESSAGES.find((name) => name === fourth);
      const age = fifth === "" ? 0 : parseAge(fifth);
      if (server === null || to === null || message === undefined || age === null) return null;
      return { type, from: server, to, message, age, held: isHeld };
    }
    case "ask": {
      const clients = parseNames("c", first);
      const asked = parseName("s", second);
      if (asked === null || clients === null || words.length !== 3) return null;
      return { type, clients, server: asked, held: isHeld };
    }
    case "change": {
      const voters = second === "to" ? parseNames("s", third) : null;
      if (fourth !== "" && fourth !== "with") return null;
      const learners = fourth === "with" ? parseNames("s", fifth) : [];
      if (server === null || voters === null || learners === null || words.length > 6) return null;
      if (voters.some((voter) => learners.includes(voter))) return null;
      return { type, server, voters, learners, held: isHeld };
    }
    case "handover": {
      const to = second === "to" ? parseName("s", third) : null;
      if (server === null || to === null || words.length !== 4) return null;
      return { type, server, to, held: isHeld };
    }
    case "answer": {
      const client = parseName("c", first);
      return client === null ? null : { type, client };
    }
    case "persist":
    case "restart":
      return server === null ? null : { type, server };
    case "flush":
    case "apply":
    case "tick":
    case "failStorage":
      return server === null || words.length !== 2 || !options.hasOwnTypes
        ? null
        : { type, server };
    case "read": {
      const client = parseName("c", first);
      const asked = parseName("s", second);
      const again = third === "again";
      if (client === null || asked === null || words.length !== (again ? 4 : 3)) return null;
      return options.hasOwnTypes ? { type, client, server: asked, again } : null;
    }
    case "execute": {
      const entries = parseCount(second);
      if (server === null || entries === null || entries === 0 || words.length !== 3) return null;
      return { type, server, entries };
    }
    case "crash": {
      const survive = second === "after" ? parseCount(third) : 0;
      return server === null || survive === null ? null : { type, server, survive };
    }
    default:
      return null;
  }
}

/** The indexes in a list of names such as `s1,s3`; null if it is not such a list. */
function parseNames(prefix: string, names: string): readonly number[] | null {
  const indexes: number[] = [];
  for (const name of names.split(",")) {
    const index = parseName(prefix, name);
    if (index === null) return null;
    indexes.push(index);
  }
  return indexes;
}

/** The index in a name. Names count from 1 and indexes from 0, so `s2` has index 1. */
function parseName(prefix: string, name: string): number | null {
  const number = name.startsWith(prefix) ? parseCount(name.slice(prefix.length)) : null;
  return number === null || number === 0 ? null : number - 1;
}

/** The number of messages in `~2`. */
function parseAge(word: string): number | null {
  return word.startsWith("~") ? parseCount(word.slice(1)) : null;
}

function parseCount(digits: string): number | null {
  return /^\d{1,6}$/.test(digits) ? Number(digits) : null;
}
