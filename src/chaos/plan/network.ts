/** The links between the servers of a run, and the fate of each message on them. */
import type { Random } from "../../support/random.ts";
import { happens, type Rates } from "./rates.ts";
import type { Server } from "./server.ts";
import { type Fate, type Link, type LinkChange, splitLink, toLink } from "./tape.ts";

/** In waits. The longest outlasts an election, so that a message can arrive in a later term. */
const DELAYS = [1, 1, 2, 4, 8, 15, 25, 40];
/** The delay of a message that waits until the clock jumps. */
const HELD = 100_000;
/** A link's messages of one step take these in turn. */
export const FATES_PER_LINK = 3;

const writeFate = ([delay = -1, copy = -1]: Fate) => `\t${delay}\t${copy}`;
const ALL_LOST = writeFate([]).repeat(FATES_PER_LINK);
const ALL_HELD = writeFate([HELD]).repeat(FATES_PER_LINK);
const ALL_AT_ONCE = writeFate([0]).repeat(FATES_PER_LINK);

export interface NetworkOptions {
  readonly servers: readonly Server[];
  readonly isOrdered: boolean;
  readonly rates: Rates;
  readonly random: Random;
}

/** A change of the links counts from the next `publish` on, because the client learns of it only then. */
export class Network {
  /** Whether single messages are lost, late or repeated. */
  isFaulty = true;
  /** How far the clock is ahead of the waits. */
  skipped = 0;
  rates: Rates;
  /** In this step, by link. A link that is left out delivers each message at once. */
  readonly fates = new Map<Link, readonly Fate[]>();
  /** Whatever else is cut, nobody hears this server. */
  muted: Server | undefined;
  readonly #options: NetworkOptions;
  #cut = new Set<Link>();
  #held = new Set<Link>();
  #isReleased = false;
  #published = { cut: new Set<Link>(), held: new Set<Link>() };

  constructor(options: NetworkOptions) {
    this.#options = options;
    this.rates = options.rates;
  }

  /** Cuts these links. All others heal. */
  cutOnly(links: readonly Link[]): void {
    this.#cut = new Set(links);
  }

  /** Cuts the links between this side and the others. All other links heal. */
  split(side: readonly Server[]): void {
    this.cutOnly(this.#list((from, to) => side.includes(from) !== side.includes(to)));
  }

  /** Cuts only the links that lead to this server. All other links heal. */
  deafen(server: Server): void {
    this.cutOnly(this.#list((_, to) => to === server));
  }

  /** Lets nobody reach anybody. */
  cutAll(): void {
    this.cutOnly(this.#list(() => true));
  }

  heal(): void {
    this.cutOnly([]);
  }

  /** Cuts one direction of one link too. */
  cut(sender: Server, receiver: Server): void {
    this.#cut.add(toLink(sender.number, receiver.number));
  }

  /** Mends one direction of one link. */
  connect(sender: Server, receiver: Server): void {
    this.#cut.delete(toLink(sender.number, receiver.number));
  }

  isCut(sender: Server, receiver: Server): boolean {
    return this.#published.cut.has(toLink(sender.number, receiver.number));
  }

  /** The messages on this link wait for `release`, unless it is cut. */
  hold(sender: Server, receiver: Server): void {
    this.#held.add(toLink(sender.number, receiver.number));
  }

  /** Lets the clock jump, so that each held or late message is due. */
  release(): void {
    this.#held = new Set();
    this.#isReleased = true;
  }

  /** Lets all changes of the links count, and gives them. */
  publish(): readonly LinkChange[] {
    const changes: LinkChange[] = [];
    if (this.#isReleased) {
      changes.push({ kind: "release" });
      this.skipped += HELD;
      this.#published.held = new Set();
      this.#isReleased = false;
    }

    const { muted } = this;
    const cut = this.#cut.union(new Set(muted && this.#list((from) => from === muted)));
    const newlyHeld = [...this.#held.difference(this.#published.held)];
    if (newlyHeld.length > 0) changes.push({ kind: "hold", links: newlyHeld });
    if (cut.symmetricDifference(this.#published.cut).size > 0)
      changes.push({ kind: "cut", links: [...cut].sort((one, other) => one - other) });
    this.#published = { cut, held: new Set(this.#held) };
    return changes;
  }

  /** Draws the fates of all links for the next step. */
  drawFates(): void {
    const { loss, late, copy } = this.rates;
    if (!this.isFaulty || loss + late + (this.#options.isOrdered ? 0 : copy) === 0) return;
    for (const link of this.#list(() => true)) {
      const fates = [this.#drawFate(), this.#drawFate(), this.#drawFate()];
      if (!fates.every(isAtOnce)) this.fates.set(link, fates);
    }
  }

  /** Whether a fate of this step has two copies. */
  get repeatsSomething(): boolean {
    return this.fates.values().some((fates) => fates.some((fate) => fate.length > 1));
  }

  /** Whether the next fates of a link apply, because nothing else decides about its messages. */
  takesFates(link: Link): boolean {
    const { cut, held } = this.#published;
    return !cut.has(link) && !held.has(link);
  }

  /** The fates of all links, as the fields of a line. */
  writeFates(): string {
    const { servers } = this.#options;
    let text = "";
    for (const sender of servers)
      for (const receiver of servers) text += this.#writeLink(sender, receiver);
    return text;
  }

  /** The two ends of a link. */
  findEnds(link: Link): readonly [sender: Server, receiver: Server] {
    const [from, to] = splitLink(link).map((number) => this.#options.servers[number]);
    return [from as Server, to as Server];
  }

  #writeLink(sender: Server, receiver: Server): string {
    const link = toLink(sender.number, receiver.number);
    const { cut, held } = this.#published;
    if (!sender.runs || sender.hasCrashed || !receiver.isReachable || cut.has(link))
      return ALL_LOST;
    if (held.has(link)) return ALL_HELD;
    return this.fates.get(link)?.map(writeFate).join("") ?? ALL_AT_ONCE;
  }

  #drawFate(): Fate {
    const { random, isOrdered } = this.#options;
    const { rates } = this;
    if (happens(random, rates.loss)) return [];
    const delay = happens(random, rates.late) ? random.pick(DELAYS) : 0;
    const isRepeated = !isOrdered && happens(random, rates.copy);
    return isRepeated ? [delay, random.pick(DELAYS)] : [delay];
  }

  #list(fits: (sender: Server, receiver: Server) => boolean): Link[] {
    const links: Link[] = [];
    for (const from of this.#options.servers)
      for (const to of this.#options.servers)
        if (from !== to && fits(from, to)) links.push(toLink(from.number, to.number));
    return links;
  }
}

/** Whether a message with this fate arrives once, and without a delay. */
export function isAtOnce(fate: Fate): boolean {
  return fate.length === 1 && fate[0] === 0;
}

/** The names with blanks between them. */
export function listNames(servers: readonly Server[]): string {
  return servers.map(({ name }) => name).join(" ");
}
