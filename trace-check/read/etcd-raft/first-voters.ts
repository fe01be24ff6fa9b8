/** Finds the voters with which a cluster of etcd's raft begins. Its trace has no header. */

import { sameServers } from "../../../src/trace/same-servers.ts";
import type { EtcdEvent } from "../../kernel/read/etcd-event.ts";

/** Why the lines do not show the first voters. */
export interface Doubt {
  readonly line: number;
  readonly problem: string;
}

export class FirstVoters {
  /** By server: what the last ApplyConfChange of its first start has applied. */
  readonly #applied = new Map<string, readonly string[]>();
  /** By server: its last line with a `conf` before it has committed anything new. */
  readonly #logged = new Map<string, EtcdEvent>();
  /** The first candidate, and each server that it asks. Raft asks all voters, and nobody else. */
  #election: { readonly first: EtcdEvent; readonly asked: Set<string> } | undefined;

  /** Takes a line of a server's first start. */
  takeStart({ server, voters }: EtcdEvent): void {
    if (voters.length > 0) this.#applied.set(server, voters);
  }

  /** Takes any line. @param start the line with the state that its server begins with */
  take(event: EtcdEvent, start: EtcdEvent): void {
    const { server, incoming, commit, role, term, message } = event;
    if (incoming.length > 0 && commit === start.commit) this.#logged.set(server, event);

    if (role !== "Follower") this.#election ??= { first: event, asked: new Set([server]) };
    const { first, asked } = this.#election ?? {};
    if (message?.type === "MsgVote" && message.from === first?.server && term === first.term)
      asked?.add(message.to);
  }

  /** @param servers those that have lines */
  find(servers: readonly string[]): { voters: readonly string[]; doubt?: Doubt | undefined } {
    const [applied] = this.#applied.values();
    if (applied !== undefined) return { voters: applied };

    // A follower may still be applying its first changes. A candidate has applied them all.
    const [any] = this.#logged.values();
    const logged = this.#logged.get(this.#election?.first.server ?? "") ?? any;
    if (logged !== undefined) return { voters: logged.incoming, doubt: this.#findOther(logged) };

    const { first, asked = [] } = this.#election ?? {};
    if (first === undefined || sameServers([...asked], servers)) return { voters: servers };
    const problem = "no line shows the first voters, and this server does not ask all for votes";
    return { voters: servers, doubt: { line: first.line, problem } };
  }

  /** Finds a server that has a further voter at the same commit index. */
  #findOther({ server, incoming, commit, line }: EtcdEvent): Doubt | undefined {
    const other = this.#logged
      .values()
      .find((it) => it.commit === commit && it.incoming.some((voter) => !incoming.includes(voter)));
    if (other === undefined) return undefined;
    const problem = `server ${server} begins with the voters ${incoming.join(", ")}, and server ${other.server} with ${other.incoming.join(", ")}`;
    return { line: Math.min(line, other.line), problem };
  }
}
