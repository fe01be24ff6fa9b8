import { Link } from "./link.ts";

/** A server's own port, by its id. */
export type Ports = ReadonlyMap<string, number>;

/** A fault of the traffic from one server to another. */
export interface Condition {
  readonly from: string;
  readonly to: string;
  readonly isHeld: boolean;
  readonly delayMilliseconds: number;
}

/**
 * The links between all servers of a local cluster. Each ordered pair has one link, and a second
 * one to the address that the receiver may move to.
 */
export class Network {
  readonly servers: readonly string[];
  readonly #links: ReadonlyMap<string, ReadonlyMap<string, readonly Link[]>>;

  private constructor(links: ReadonlyMap<string, ReadonlyMap<string, readonly Link[]>>) {
    this.#links = links;
    this.servers = [...links.keys()];
  }

  /** @param ports the ports that the servers listen on @param others their ports after a move */
  static async open(ports: Ports, others: Ports = new Map()): Promise<Network> {
    const links = new Map<string, Map<string, readonly Link[]>>();
    for (const from of ports.keys()) {
      const linksFrom = new Map<string, readonly Link[]>();
      for (const [to, port] of ports) {
        if (to === from) continue;
        // `port` relies on this order: the first address, and then the one after a move.
        const both = [port, ...(others.has(to) ? [others.get(to) ?? 0] : [])];
        linksFrom.set(to, await Promise.all(both.map((target) => Link.open(target))));
      }
      links.set(from, linksFrom);
    }
    return new Network(links);
  }

  /** The port that `from` dials to reach `to`, before or after `to` has moved. */
  port(from: string, to: string, hasMoved = false): number {
    return this.#linksOf(from, to)[hasMoved ? 1 : 0]?.port ?? 0;
  }

  /** Replaces all conditions. All other traffic is delivered at once. */
  set(conditions: readonly Condition[]): void {
    for (const link of this.#all()) {
      for (const passage of [link.forward, link.backward]) {
        passage.isHeld = false;
        passage.delayMilliseconds = 0;
      }
    }
    for (const condition of conditions) this.#impose(condition);
    for (const link of this.#all()) link.update();
  }

  /** Ends the connections between the two. */
  cut(one: string, other: string): void {
    for (const link of [...this.#linksOf(one, other), ...this.#linksOf(other, one)]) link.cut();
  }

  async close(): Promise<void> {
    await Promise.all([...this.#all()].map((link) => link.close()));
  }

  /** Applies to the traffic from `from` to `to`, whichever of them has dialled. */
  #impose({ from, to, isHeld, delayMilliseconds }: Condition): void {
    const dialled = this.#linksOf(from, to).map(({ forward }) => forward);
    const accepted = this.#linksOf(to, from).map(({ backward }) => backward);
    for (const passage of [...dialled, ...accepted]) {
      passage.isHeld ||= isHeld;
      passage.delayMilliseconds += delayMilliseconds;
    }
  }

  *#all(): Iterable<Link> {
    for (const linksFrom of this.#links.values()) {
      for (const links of linksFrom.values()) yield* links;
    }
  }

  #linksOf(from: string, to: string): readonly Link[] {
    const links = this.#links.get(from)?.get(to);
    if (links === undefined) throw new RangeError(`there is no link from ${from} to ${to}`);
    return links;
  }
}
