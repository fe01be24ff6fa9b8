/** The moves of which fault scenarios are made. Jepsen calls the part that injects faults a nemesis. */
import type { Random } from "../../../support/random.ts";
import type { Choice, Fault, Network } from "../network.ts";
import type { Nodes } from "../nodes.ts";
import type { Moment, Observer } from "../observer.ts";
import type { Service } from "../service.ts";
import type { Timers } from "../timers.ts";
import { across, isAcknowledgement, isCampaign } from "./choices.ts";

/** What fault scenarios act on. */
export interface Stage {
  readonly nodes: Nodes;
  readonly network: Network;
  readonly observer: Observer;
  readonly timers: Timers;
  readonly random: Random;
  readonly faults: ReadonlySet<Fault>;
  readonly service: Service | null;
  /** A client sends this server a write. */
  write(server: string): void;
  /** Whether clients hold their requests back. */
  isQuiet: boolean;
  /** A server takes a snapshot within so many commands; 0 if none is known to. */
  snapshotEvery: number;
}

/** All times are in election timeouts. */
export class Nemesis {
  readonly stage: Stage;

  constructor(stage: Stage) {
    this.stage = stage;
  }

  /** Before a leader was seen, each use draws another random server. */
  get leader(): string {
    const { observer, random, nodes } = this.stage;
    return observer.leader?.server ?? random.pick(nodes.names);
  }

  get majority(): number {
    return Math.floor(this.stage.nodes.names.length / 2) + 1;
  }

  /** So many servers other than the leader, at random. */
  followers(count: number): readonly string[] {
    const leader = this.leader;
    const followers = this.stage.nodes.names.filter((server) => server !== leader);
    while (followers.length > count) followers.splice(this.stage.random.below(followers.length), 1);
    return followers;
  }

  /** Draws a rate in thousandths for each fault of messages that is allowed. Losses get half. */
  setRates(choices: readonly number[]): void {
    const { network, faults, random } = this.stage;
    const rate = (fault: Fault) => (faults.has(fault) ? random.pick(choices) : 0);
    network.rates = { lose: rate("lose") / 2, repeat: rate("repeat"), delay: rate("delay") };
  }

  /**
   * From now on, exactly these messages are blocked. A call replaces the earlier block, so repeat
   * in `choice` whatever must stay blocked. `network.hold` is separate: a message that it releases
   * arrives even if it is blocked.
   */
  block(choice: Choice): void {
    this.stage.network.counts.split++;
    this.stage.network.blocks = choice;
  }

  /** Cuts a server off, and may also pause or restart it. All others can talk again. */
  async stop(server: string): Promise<void> {
    const { random, faults, network, nodes } = this.stage;
    this.block(across([server]));
    const fault = random.pick<Fault>(["split", "pause", "restart"]);
    if (!faults.has(fault)) return;
    if (fault === "restart") await this.restart(server);
    if (fault !== "pause") return;
    network.counts.pause++;
    nodes.pause(server);
  }

  restart(server: string): Promise<void> {
    this.stage.network.counts.restart++;
    return this.stage.nodes.restart(server);
  }

  /**
   * Gives the leader a write, and waits until a follower acknowledges entries from it.
   * Null if none does in time.
   */
  async entriesAcknowledged(leader: string): Promise<Moment | null> {
    this.stage.write(leader);
    const reached = new Set<string>();
    return await this.next(
      (moment) => {
        const { event, from, to, entries } = moment;
        if (event === "received" && from === leader && entries > 0) reached.add(to);
        return isAcknowledgement(moment) && reached.has(from);
      },
      { withinTimeouts: 1 },
    );
  }

  /** The first request of the next leader; null if none comes in time. */
  newLeader(): Promise<Moment | null> {
    const old = this.stage.observer.leader?.term ?? -1;
    return this.next(({ kind, term }) => kind === "AppendEntriesRequest" && term > old, {
      withinTimeouts: 4,
    });
  }

  /** The next moment that fits. Null if none comes within so many election timeouts. */
  next(
    fits: (moment: Moment) => boolean,
    { withinTimeouts: timeouts }: { withinTimeouts: number },
  ): Promise<Moment | null> {
    return this.stage.observer.next(fits, timeouts * this.stage.network.timeout);
  }

  /** Waits for a random time, from `least` to `most` election timeouts. */
  sleep(least: number, most: number): Promise<void> {
    const { timers, random, network } = this.stage;
    return timers.sleep((least + ((most - least) * random.below(1000)) / 1000) * network.timeout);
  }

  /** Gives a server so many writes at once. */
  write(server: string, count: number): void {
    for (let written = 0; written < count; written++) this.stage.write(server);
  }

  /** The clients rest from now on, and the logs become equal. @returns the leader */
  async settle(): Promise<string> {
    this.stage.isQuiet = true;
    await this.entriesAcknowledged(this.leader);
    await this.sleep(0.5, 0.8);
    return this.leader;
  }

  /** Restarts a server in two of three cases, if restarts are allowed. @returns whether it did */
  async restartAtRandom(server: string): Promise<boolean> {
    const restarts = this.stage.faults.has("restart") && this.stage.random.happens(667);
    if (restarts) await this.restart(server);
    return restarts;
  }

  /** The next RequestVote of this server, in a term above `term`. */
  awaitCampaign(server: string, term = 0): Promise<Moment | null> {
    return this.next((each) => isCampaign(each) && each.from === server && each.term > term, {
      withinTimeouts: 3,
    });
  }

  /** Cuts a follower off, and may restart it. Its campaign then shows its term and the end of its log. */
  async reveal(server: string): Promise<void> {
    this.block(across([server]));
    await this.sleep(0.1, 0.2);
    await this.restartAtRandom(server);
    await this.awaitCampaign(server);
  }

  /** Only this server's requests arrive, so no other can be elected. The `absent` are cut off. */
  favour(server: string, absent: readonly string[] = []): void {
    this.block(
      (packet) =>
        across(absent)(packet) ||
        (packet.from !== server && packet.gist?.kind.endsWith("Request") === true),
    );
  }

  /**
   * The leader is cut off, and gets `lost` writes. The next leader commits `kept` others in their place.
   *
   * @returns the old leader, which is still cut off; null if no other was elected
   */
  async diverge({ lost, kept }: { lost: number; kept: number }): Promise<string | null> {
    const old = await this.settle();
    this.block(across([old]));
    this.write(old, lost);
    const first = await this.newLeader();
    if (first === null) return null;
    this.write(first.from, kept - 1);
    await this.settle();
    return old;
  }
}
