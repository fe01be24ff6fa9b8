import type { Message } from "../../../core/index.ts";
import type { Random } from "../../../support/random.ts";
import { serverIndexOf } from "../../moves/cluster.ts";
import type { FaultCounts } from "../../moves/faults.ts";
import { Links } from "../../moves/links.ts";
import type { SimulationParameters } from "../../moves/parameters.ts";
import type { EventQueue } from "./event-queue.ts";
import type { ScheduledEvent } from "./scheduled-event.ts";

/** The value of the parameter `brokenLink` for a link that is cut in one direction. */
const BROKEN_ONE_WAY = 2;

/**
 * The network between the servers. It decides whether, how often and when each message arrives.
 * Once healed, it no longer loses, duplicates or detours messages.
 */
export class Transport {
  readonly #parameters: SimulationParameters;
  readonly #random: Random;
  readonly #faults: FaultCounts;
  readonly #queue: EventQueue<ScheduledEvent>;
  readonly #links: Links;
  /** Servers whose messages, in and out, always take longer. */
  readonly #isSlow: readonly boolean[];
  /** By link: the order of the latest message that arrived, to see which it overtook. */
  readonly #latest: Int32Array;
  #sent = 0;
  #isHealed = false;
  /** The order of the last message before the faults healed. */
  #lastBeforeHealing = 0;
  #isSteady = false;
  /** The number of scheduled deliveries. */
  #inFlight = 0;

  constructor(
    parameters: SimulationParameters,
    random: Random,
    faults: FaultCounts,
    queue: EventQueue<ScheduledEvent>,
  ) {
    this.#parameters = parameters;
    this.#random = random;
    this.#faults = faults;
    this.#queue = queue;
    this.#links = new Links(parameters.servers);
    this.#latest = new Int32Array(parameters.servers * parameters.servers);
    const first = random.below(parameters.servers);
    this.#isSlow = Array.from(
      { length: parameters.servers },
      (_, serverIndex) =>
        (serverIndex - first + parameters.servers) % parameters.servers < parameters.slowServers,
    );
  }

  /** Schedules the arrivals of a message: none if it is lost, two if it is duplicated. */
  send(message: Message): void {
    const { lossRate, duplicateRate, detourRate, delaySpread, electionTimeout } = this.#parameters;
    const random = this.#random;
    const order = ++this.#sent;
    let delay = this.drawDelay();
    if (this.#isSlow[serverIndexOf(message.from)] === true) delay += this.#parameters.slowness;
    if (this.#isSlow[serverIndexOf(message.to)] === true) delay += this.#parameters.slowness;
    if (!this.#isHealed) {
      if (random.happens(lossRate)) {
        this.#faults.messageLost++;
        return;
      }
      if (random.happens(detourRate)) {
        this.#faults.messageDelayed++;
        delay += random.between(1, 5 * (electionTimeout + delaySpread));
      }
      if (random.happens(duplicateRate)) {
        this.#faults.messageDuplicated++;
        // The copy has the same `order`, and may arrive after messages that were sent later.
        const later = delay + random.below(4 * (delaySpread + 5));
        this.#schedule(later, message, order);
      }
    }
    this.#schedule(delay, message, order);
  }

  #schedule(delay: number, message: Message, order: number): void {
    this.#inFlight++;
    this.#queue.schedule(delay, { type: "deliver", message, order });
  }

  /**
   * Call it once for each due delivery.
   *
   * @returns false if a partition cuts its link, so it is lost
   */
  getsThrough(message: Message, order: number): boolean {
    this.#inFlight--;
    const from = serverIndexOf(message.from);
    const to = serverIndexOf(message.to);
    if (this.#links.isCut(from, to)) {
      this.#faults.messageLost++;
      return false;
    }
    const link = from * this.#parameters.servers + to;
    if (order < (this.#latest[link] ?? 0)) this.#faults.messageReordered++;
    else this.#latest[link] = order;
    return true;
  }

  /** Replaces the current partition with a new one. It may isolate the server `alone`. */
  partition(alone: number): void {
    this.#links.heal();
    this.#faults[this.#links.partition(this.#random, alone)]++;
  }

  /** After `heal` it does nothing, so that a link that must stay broken is not repaired. */
  healPartition(): void {
    if (!this.#isHealed) this.#links.heal();
  }

  /** From now on every message arrives once, unless one link stays broken. */
  heal(): void {
    this.#isHealed = true;
    this.#lastBeforeHealing = this.#sent;
    this.#links.heal();
    const { brokenLink } = this.#parameters;
    if (brokenLink > 0)
      this.#links.breakOne(this.#random, { isOneWay: brokenLink === BROKEN_ONE_WAY });
  }

  /**
   * From now on all delays are the shortest, so new messages keep their order.
   *
   * @returns how many are in flight
   */
  beginSteadyState(): number {
    this.#isSteady = true;
    return this.#inFlight;
  }

  /** Whether a message was sent before the faults healed. */
  isLate(order: number): boolean {
    return order <= this.#lastBeforeHealing;
  }

  /** Whether messages pass between two servers, in both directions. */
  areLinked(one: number, other: number): boolean {
    return !this.#links.isCut(one, other) && !this.#links.isCut(other, one);
  }

  drawDelay(): number {
    const { delayMin, delaySpread } = this.#parameters;
    return this.#isSteady ? delayMin : delayMin + this.#random.below(delaySpread + 1);
  }
}
