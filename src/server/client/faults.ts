import type { Answer } from "./server-connection.ts";

/** The request was not sent: the server is unreachable, or is not the intended one. */
export interface NoConnection {
  readonly status: "unreachable" | "misdirected";
  readonly reason: string;
}

/** Any answer other than `executed`. */
export type Fault = Exclude<Answer, { readonly status: "executed" }> | NoConnection;

/** The order of faults in a message: the most informative comes first. */
const RANKS: Readonly<Record<Fault["status"], number>> = {
  misdirected: 0,
  refused: 1,
  notLeader: 2,
  unknown: 3,
  lost: 3,
  unreachable: 4,
};

/** The latest fault of each server, for the error message of a failed request. */
export class Faults {
  readonly #byServer = new Map<string, { readonly fault: Fault; readonly text: string }>();

  /** Records a fault and returns its description. `name` is the server's name in that text. */
  note(server: string, name: string, fault: Fault): string {
    const text = `${name}${textOf(fault)}`;
    this.#byServer.set(server, { fault, text });
    return text;
  }

  /** Whether none of the servers is the intended one, so that a retry would not help. */
  areAllMisdirected(servers: readonly string[]): boolean {
    return servers.every((server) => this.#byServer.get(server)?.fault.status === "misdirected");
  }

  /** Describes all faults, the most informative first. */
  toString(): string {
    const found = [...this.#byServer.values()];
    found.sort((a, b) => RANKS[a.fault.status] - RANKS[b.fault.status]);
    return found.map(({ text }) => text).join("; ");
  }
}

function textOf(fault: Fault): string {
  switch (fault.status) {
    case "notLeader":
      return " does not lead";
    case "refused":
      return ` rejects it: ${fault.reason}`;
    default:
      return `: ${fault.reason}`;
  }
}
