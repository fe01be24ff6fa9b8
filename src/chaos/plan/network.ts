/** The links between the servers of a run, and the fate of each message on them. */
import type { Random } from "../../support/random.ts";
import { MAX_SERVERS } from "../settings.ts";
import { happens, type Rates } from "./rates.ts";
import type { Server } from "./server.ts";

/** In waits. The longest outlasts an election, so that a message can arrive in a later term. */
const DELAYS = [1, 1, 2, 4, 8, 15, 25, 40];
/** The delay of a message that waits until the clock jumps. */
const HELD = 100_000;
const NO_COPY = -1;
/** A link's messages of one step take these in turn. */
const FATES_PER_LINK = 3;

const LOST = `\t${NO_COPY}\t${NO_COPY}`;
const AT_ONCE = `\t0\t${NO_COPY}`;

export interface NetworkOptions {
  readonly servers: readonly Server[];
  readonly isOrdered: boolean;
  readonly rates: Rates;
  readonly random: Random;
  /** Writes a line into the run's steps. */
  readonly note: (text: string) => void;
}

export class Network {
  /** Whether single messages are lost, late or repeated. */
  isFaulty = true;
  /** How far the clock is ahead of the waits. */
  skipped = 0;
  rates: Rates;
  readonly #options: NetworkOptions;
  #cut = new Set<number>();
  #held: number | undefined;

  constructor(options: NetworkOptions) {
    this.#options = options;
    this.rates = options.rates;
  }

  /** Cuts the links between this side and the others. All other links heal. */
  split(side: readonly Server[]): void {
    const inward = this.#listInward(side);
    this.#replaceCut([...inward, ...inward.map(reverse)], `cut off ${listNames(side)}`);
  }

  /** Cuts only the links that lead to this server. All other links heal. */
  deafen(server: Server): void {
    this.#replaceCut(this.#listInward([server]), `let nothing reach ${server.name}`);
  }

  heal(): void {
    this.split([]);
  }

  isCut(sender: Server, receiver: Server): boolean {
    return this.#cut.has(toLink([sender, receiver]));
  }

  /** Mends one direction of one link. */
  connect(sender: Server, receiver: Server): void {
    if (this.#cut.delete(toLink([sender, receiver])))
      this.#options.note(`let ${sender.name} reach ${receiver.name}`);
  }

  /** The messages on this link wait for `release`. */
  hold(sender: Server, receiver: Server): void {
    this.#held = toLink([sender, receiver]);
    this.#options.note(`hold what ${sender.name} sends to ${receiver.name}`);
  }

  /** Lets the clock jump, so that each held or late message is due. */
  release(): void {
    if (this.#held !== undefined) this.#options.note("release the held messages");
    this.#held = undefined;
    this.skipped += HELD;
  }

  /** Draws the next fates of all links, as the fields of a line. */
  writeFates(): string {
    const { servers } = this.#options;
    let text = "";
    for (const sender of servers)
      for (const receiver of servers)
        for (let turn = 0; turn < FATES_PER_LINK; turn++) text += this.#drawFate(sender, receiver);
    return text;
  }

  #drawFate(sender: Server, receiver: Server): string {
    const { random, isOrdered } = this.#options;
    const { rates } = this;
    const link = toLink([sender, receiver]);
    if (!sender.runs || sender.hasCrashed || !receiver.isReachable || this.#cut.has(link))
      return LOST;
    if (link === this.#held) return `\t${HELD}\t${NO_COPY}`;
    if (sender === receiver || !this.isFaulty) return AT_ONCE;
    if (happens(random, rates.loss)) return LOST;

    const delay = happens(random, rates.late) ? random.pick(DELAYS) : 0;
    const isRepeated = !isOrdered && happens(random, rates.copy);
    return `\t${delay}\t${isRepeated ? random.pick(DELAYS) : NO_COPY}`;
  }

  #listInward(side: readonly Server[]): Ends[] {
    const others = this.#options.servers.filter((server) => !side.includes(server));
    return others.flatMap((outer) => side.map((inner): Ends => [outer, inner]));
  }

  #replaceCut(links: readonly Ends[], text: string): void {
    if (links.length > 0) this.#options.note(text);
    else if (this.#cut.size > 0) this.#options.note("heal the network");
    this.#cut = new Set(links.map(toLink));
  }
}

type Ends = readonly [sender: Server, receiver: Server];

const toLink = ([sender, receiver]: Ends) => MAX_SERVERS * sender.number + receiver.number;
const reverse = ([sender, receiver]: Ends): Ends => [receiver, sender];

/** The names with blanks between them. */
export function listNames(servers: readonly Server[]): string {
  return servers.map(({ name }) => name).join(" ");
}
