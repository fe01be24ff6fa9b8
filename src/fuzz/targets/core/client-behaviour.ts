import type { Random } from "../../../support/random.ts";
import type { FaultCounts } from "../../moves/faults.ts";
import type { SimulationParameters } from "../../moves/parameters.ts";
import type { EventQueue } from "./event-queue.ts";
import type { ScheduledEvent } from "./scheduled-event.ts";

/**
 * Decides when each client sends a request, and to which server. A client asks the server that it
 * believes to lead, follows redirects, and retries after a timeout.
 */
export class ClientBehaviour {
  readonly #parameters: SimulationParameters;
  readonly #random: Random;
  readonly #faults: FaultCounts;
  readonly #queue: EventQueue<ScheduledEvent>;
  readonly #drawDelay: () => number;
  /**
   * By client: the number of its latest timeout. Events cannot be cancelled, so `retry` skips older
   * ones.
   */
  readonly #attempts: number[];
  /** By client: whom it believes to be the leader. */
  readonly #presumedLeaders: number[];
  /** By server: the clients whose requests it has gathered for its next proposal. */
  readonly #gathered: number[][];
  #timeout: number;
  /** How long a client pauses once it has had its answers. */
  #pause = 0;
  /** Whether clients stop for good once they have their answers. */
  #stopsWhenServed = false;
  /** By client: how many answers it still wants. */
  readonly #answersLeft: number[];

  constructor(
    parameters: SimulationParameters,
    random: Random,
    faults: FaultCounts,
    queue: EventQueue<ScheduledEvent>,
    drawDelay: () => number,
  ) {
    this.#parameters = parameters;
    this.#random = random;
    this.#faults = faults;
    this.#queue = queue;
    this.#drawDelay = drawDelay;
    this.#timeout = parameters.patience;
    this.#attempts = new Array<number>(parameters.clients).fill(0);
    this.#answersLeft = this.#attempts.map(() => Number.POSITIVE_INFINITY);
    this.#presumedLeaders = this.#attempts.map(() => random.below(parameters.servers));
    this.#gathered = Array.from({ length: parameters.servers }, () => []);
    for (let client = 0; client < parameters.clients; client++) this.#planNextRequest(client, 0);
  }

  /**
   * From now on a client's timeout is longer than an answer takes. After `answers` answers, a
   * client sends only occasional requests. It must not stop: without empty entries, a leader needs
   * a command of its own term to commit older entries (§5.4.2).
   */
  heal(roundTrip: number, answers: number): void {
    this.#timeout = Math.max(this.#parameters.patience, 3 * roundTrip);
    this.#answersLeft.fill(answers);
    this.#pause = 10 * roundTrip;
  }

  /** Each client sends one last request. The requests are spread over the servers. */
  askOnceMore(servers: readonly { readonly serverIndex: number }[]): void {
    this.#stopsWhenServed = true;
    this.#answersLeft.fill(1);
    for (const client of this.#answersLeft.keys()) {
      const { serverIndex = 0 } = servers[client % servers.length] ?? {};
      this.#planAsk(client, serverIndex, 1 + client);
    }
  }

  /** Whether every client has had its last answer. */
  areServed(): boolean {
    return this.#answersLeft.every((left) => left <= 0);
  }

  /** Call it when a client has its answer. It plans the next request. */
  onAnswered(client: number): void {
    const left = (this.#answersLeft[client] ?? 0) - 1;
    this.#answersLeft[client] = left;
    this.#planNextRequest(client, left > 0 ? 0 : this.#pause);
  }

  #planNextRequest(client: number, pause: number): void {
    const delay = pause + 1 + this.#random.below(this.#parameters.thinkTime + 1);
    this.#planAsk(client, this.#presumedLeaders[client] ?? 0, delay);
    this.#planTimeout(client, delay);
  }

  /**
   * A client's timeout has elapsed. Unless it has been answered, it retries, possibly at another
   * server.
   */
  retry(client: number, attempt: number): void {
    if (this.#attempts[client] !== attempt) return;
    this.#faults.clientRetry++;
    // Half of the retries go to the same server. So a leader that is cut off keeps appending
    // commands that will be overwritten.
    const stays = this.#random.happens(500);
    const serverIndex = stays
      ? (this.#presumedLeaders[client] ?? 0)
      : this.#random.below(this.#parameters.servers);
    this.#presumedLeaders[client] = serverIndex;
    this.#planAsk(client, serverIndex, this.#drawDelay());
    this.#planTimeout(client, 0);
  }

  redirect(client: number, leader: number): void {
    this.#faults.clientRedirect++;
    this.#presumedLeaders[client] = leader;
    this.#planAsk(client, leader, 2 * this.#drawDelay());
  }

  /** A request arrives at a server, which may gather several for one proposal. */
  gather(client: number, serverIndex: number): void {
    const gathered = this.#gathered[serverIndex];
    if (gathered === undefined || gathered.includes(client)) return;
    if (this.#stopsWhenServed && (this.#answersLeft[client] ?? 0) <= 0) return;
    gathered.push(client);
    // The first request has already planned the proposal.
    if (gathered.length > 1) return;
    const { proposalDelay } = this.#parameters;
    const delay = proposalDelay === 0 ? 0 : this.#random.between(1, proposalDelay);
    this.#queue.schedule(delay, { type: "propose", serverIndex });
  }

  /** Takes what a server has gathered. */
  takeGathered(serverIndex: number): readonly number[] {
    const gathered = this.#gathered[serverIndex] ?? [];
    if (gathered.length > 0) this.#gathered[serverIndex] = [];
    return gathered;
  }

  #planAsk(client: number, serverIndex: number, delay: number): void {
    this.#queue.schedule(delay, { type: "ask", client, serverIndex });
  }

  #planTimeout(client: number, after: number): void {
    const attempt = (this.#attempts[client] ?? 0) + 1;
    this.#attempts[client] = attempt;
    const delay = after + this.#timeout + this.#random.below(20);
    this.#queue.schedule(delay, { type: "clientTimeout", client, attempt });
  }
}
