import type { Random } from "../../support/random.ts";
import type { FaultKind } from "./faults.ts";

/** The kinds of partitions. */
type PartitionKind = Extract<FaultKind, "partition" | "oneWayPartition" | "partialPartition">;

/** Which links of the network carry messages now. A link has a direction. */
export class Links {
  readonly #servers: number;
  readonly #cut: Uint8Array;

  constructor(servers: number) {
    this.#servers = servers;
    this.#cut = new Uint8Array(servers * servers);
  }

  isCut(from: number, to: number): boolean {
    return this.#cut[from * this.#servers + to] === 1;
  }

  heal(): void {
    this.#cut.fill(0);
  }

  /** Cuts the link of two servers, or one of its directions. There must be two servers or more. */
  breakOne(random: Random, { isOneWay }: { isOneWay: boolean }): void {
    const from = random.below(this.#servers);
    const to = (from + 1 + random.below(this.#servers - 1)) % this.#servers;
    this.#cut[from * this.#servers + to] = 1;
    if (!isOneWay) this.#cut[to * this.#servers + from] = 1;
  }

  /**
   * Makes a random partition, of one of three kinds: two sides that cannot reach each other, two
   * sides with a cut in one direction, or cuts between random pairs. There must be two servers or
   * more.
   *
   * @param alone a server that may be alone on its side
   */
  partition(random: Random, alone: number): PartitionKind {
    const kind = random.pick<PartitionKind>(["partition", "oneWayPartition", "partialPartition"]);
    // Each bit is the side of one server. Neither side is empty.
    const sides = random.happens(500) ? 1 << alone : random.between(1, 2 ** this.#servers - 2);
    if (kind === "partialPartition") this.#cutSomePairs(random);
    else this.#cutInTwo(sides, { isOneWay: kind === "oneWayPartition" });
    return kind;
  }

  /** Cuts one server off from all others. */
  isolate(server: number): PartitionKind {
    this.#cutInTwo(1 << server, { isOneWay: false });
    return "partition";
  }

  /**
   * Cuts the links between two sides. Bit `n` of `sides` is the side of server `n`. A one-way cut
   * blocks only the messages from side 1.
   */
  #cutInTwo(sides: number, { isOneWay }: { isOneWay: boolean }): void {
    for (let from = 0; from < this.#servers; from++) {
      for (let to = 0; to < this.#servers; to++) {
        const fromSide = (sides >> from) & 1;
        const toSide = (sides >> to) & 1;
        if (fromSide === toSide || (isOneWay && fromSide === 0)) continue;
        this.#cut[from * this.#servers + to] = 1;
      }
    }
  }

  #cutSomePairs(random: Random): void {
    for (let one = 0; one < this.#servers; one++) {
      for (let other = 0; other < one; other++) {
        if (!random.happens(500)) continue;
        this.#cut[one * this.#servers + other] = 1;
        this.#cut[other * this.#servers + one] = 1;
      }
    }
  }
}
