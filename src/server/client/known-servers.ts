/** How long a server that did not answer is avoided, even if others call it the leader. */
const AVOIDED_MILLISECONDS = 500;

/** A server by its id, and its address where that is known. */
export interface NamedServer {
  readonly id: string;
  readonly address: string | null;
}

/** The servers' addresses, configured or reported by servers, and which server to ask next. */
export class KnownServers {
  readonly #addresses: Map<string, string>;
  /** Addresses that servers have reported. One is used when the current address fails. */
  readonly #reported = new Map<string, string>();
  /** For each server that was unreachable or silent: the time until which it is avoided. */
  readonly #avoided = new Map<string, number>();
  #preferred: string;

  /** @param first the one of them that is asked first */
  constructor(addresses: ReadonlyMap<string, string>, first: string) {
    this.#addresses = new Map(addresses);
    this.#preferred = first;
  }

  /** The server that is asked next: the leader, as far as is known. */
  get preferred(): string {
    return this.#preferred;
  }

  get ids(): readonly string[] {
    return [...this.#addresses.keys()];
  }

  addressOf(server: string): string {
    return this.#addresses.get(server) ?? "";
  }

  /** The server with its address, for messages. */
  describe(server: string): string {
    return `${server} (${this.addressOf(server)})`;
  }

  /**
   * Records the addresses that a server reports. A known address is kept until it fails: see
   * `avoid`.
   */
  learn(members: readonly NamedServer[]): void {
    for (const { id, address } of members) {
      if (address === null) continue;
      this.#reported.set(id, address);
      if (!this.#addresses.has(id)) this.#addresses.set(id, address);
    }
  }

  /** Switches to the leader that a server has named. Returns whether that leader can be tried. */
  follow(
    server: string,
    { leader, address }: { readonly leader: string | null; readonly address: string | null },
  ): boolean {
    if (leader !== null) this.learn([{ id: leader, address }]);
    // A server that is cut off may keep naming a leader that is gone.
    if (leader === null || !this.#addresses.has(leader) || this.#isAvoided(leader)) {
      this.preferOther(server);
      return false;
    }
    // Another request may have switched already, and its choice stays.
    if (this.#preferred === server) this.#preferred = leader;
    return true;
  }

  /**
   * Prefers the other servers. If another address was reported for this one, the two change places,
   * so that repeated failures try both. Returns whether the address has changed.
   */
  avoid(server: string): boolean {
    this.#avoided.set(server, performance.now() + AVOIDED_MILLISECONDS);
    this.preferOther(server);
    const reported = this.#reported.get(server);
    const current = this.#addresses.get(server);
    if (reported === undefined || current === undefined || reported === current) return false;
    this.#addresses.set(server, reported);
    this.#reported.set(server, current);
    return true;
  }

  /** Switches to the next server, unless another request has switched already. */
  preferOther(server: string): void {
    if (this.#preferred !== server) return;
    const at = this.ids.indexOf(server) + 1;
    const candidates = [...this.ids.slice(at), ...this.ids.slice(0, at)];
    this.#preferred = candidates.find((id) => !this.#isAvoided(id)) ?? candidates[0] ?? server;
  }

  #isAvoided(server: string): boolean {
    return (this.#avoided.get(server) ?? 0) > performance.now();
  }
}
