/** The clients of the stage key-value. Each sends one request at a time, and retries it. */
import type { ExtraClients } from "../../fuzz/targets/adapter/world/checks/extra-checker.ts";
import type { AdapterHost } from "../../fuzz/targets/adapter/world/host.ts";
import type { MoveRecord } from "../../fuzz/targets/adapter/world/move-record.ts";
import type { ClientRequest } from "../../fuzz/targets/adapter/world/requests.ts";

const NAMES = ["alice", "bob"] as const;
export type ClientName = (typeof NAMES)[number];

/**
 * What a client can send. "next" becomes a retry while the last request has no reply. "retry" also
 * stands for a reply that was lost. "late" is a delayed copy of the request before the last one.
 * "next" is here twice, so that random runs choose it more often.
 */
const SENDINGS = ["next", "retry", "late", "next"] as const;
export type Sending = (typeof SENDINGS)[number];

/** A move names only the number of a client. So each pair of a name and a sending gets one. */
export const CLIENT_NUMBERS = NAMES.length * SENDINGS.length;

/** The number by which a move says who sends what. */
export function clientNumber(name: ClientName, sending: Sending): number {
  return SENDINGS.indexOf(sending) * NAMES.length + NAMES.indexOf(name);
}

export interface Reply {
  readonly client: string;
  readonly number: number;
  readonly result: unknown;
}

/** Most requests append to one key, where a second execution shows. A put keeps the values short. */
function commandOf(client: ClientName, number: number): string {
  const what = ["append y", "append x", "append x", "put x"][number % 4];
  return `${client} ${number} ${what} ${client[0]}${number}`;
}

/** The request in a command; null if it is none. */
export function parseRequest(command: string) {
  const [, client, number, operation, key, value] =
    /^(\w+) (\d+) (put|append) (\w+) (\w+)$/.exec(command) ?? [];
  if (client === undefined || key === undefined || value === undefined) return null;
  return { client, number: Number(number), operation, key, value };
}

export class ServiceClients implements ExtraClients {
  /** By client, the last number that was queued, that reached a server, and that got a reply. */
  readonly #queued = new Map<string, number>();
  readonly #sent = new Map<string, number>();
  readonly #answered = new Map<string, number>();
  /** The attempts that can still get a reply. */
  #waiting: { host: AdapterHost; client: string; number: number; asked: ClientRequest }[] = [];

  /**
   * The command for a number of `clientNumber`, and the number of what is really sent. A client
   * begins with "next", and retries while it has no reply. A replay may know of a reply sooner than
   * the run did, so a "next" that became a retry is recorded as one.
   */
  commandOf(wanted: number): { client: number; command: string } {
    // This reverses `clientNumber`. `last` is the client's latest request, or 0 before its first.
    const name = NAMES[wanted % NAMES.length] ?? NAMES[0];
    const last = this.#queued.get(name) ?? 0;
    let sending = SENDINGS[Math.floor(wanted / NAMES.length)] ?? "next";
    if (last === 0) sending = "next";
    else if (sending === "next" && last > (this.#answered.get(name) ?? 0)) sending = "retry";
    const number = { next: last + 1, retry: last, late: Math.max(1, last - 1) }[sending];
    this.#queued.set(name, Math.max(last, number));
    return { client: clientNumber(name, sending), command: commandOf(name, number) };
  }

  /** A request opens a connection to its server, and a restart ends it. */
  noteMove({ host, call, asked }: MoveRecord): void {
    if (call?.do === "start") this.#waiting = this.#waiting.filter((each) => each.host !== host);
    const sent = asked?.command ? parseRequest(asked.command) : null;
    if (asked === undefined || sent === null) return;
    const { client, number } = sent;
    this.#sent.set(client, Math.max(number, this.#sent.get(client) ?? 0));
    this.#waiting.push({ host, client, number, asked });
  }

  /** Whether the client has sent no later request. */
  isCurrent({ client, number }: Reply): boolean {
    return number >= (this.#sent.get(client) ?? 0);
  }

  /**
   * Delivers a right reply, if the client waits at that server. The client's attempts with earlier
   * requests stop waiting, at all servers.
   */
  noteReply(from: AdapterHost, reply: Reply): void {
    this.#waiting = this.#waiting.filter(({ host, client, number, asked }) => {
      if (client !== reply.client) return true;
      // Another attempt of this client keeps waiting, unless it has an earlier request.
      if (host !== from || number !== reply.number) return number >= reply.number;
      asked.answer = { id: asked.id, index: host.applied };
      this.#answered.set(client, number);
      return false;
    });
  }
}
