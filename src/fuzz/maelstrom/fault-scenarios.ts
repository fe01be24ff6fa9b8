/** The faults of a run. Most wait for a moment at which a Raft is easy to get wrong. */
import type { Random } from "../../support/random.ts";
import { across, isAcknowledgement, isCampaign, isVote } from "./choices.ts";
import { type Choice, type Fault, MAX_DELAY, type Network, NONE } from "./network.ts";
import type { Nodes } from "./nodes.ts";
import type { Moment, Observer } from "./observer.ts";
import type { Service } from "./service.ts";
import type { Timers } from "./timers.ts";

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
}

/** A fault scenario with the faults that it needs. */
type FaultScenario = readonly [needs: readonly Fault[], play: () => Promise<void>];

/** Plays one fault scenario after the other. All times are in election timeouts. */
export class FaultScenarios {
  readonly #stage: Stage;
  readonly #scenarios: readonly FaultScenario[];
  /** The scenarios that are left in this round. A short run thus meets as many as it can. */
  #left: FaultScenario[] = [];

  constructor(stage: Stage) {
    this.#stage = stage;
    const scenarios: readonly FaultScenario[] = [
      [[], () => this.#badLinks()],
      [["split"], () => this.#partition()],
      [["pause"], () => this.#pause()],
      [["restart"], () => this.#restartSome()],
      [["split"], () => this.#stopAfterVote()],
      [["split", "delay"], () => this.#lateVotes()],
      [["split"], () => this.#stopNewLeaders()],
      [["split"], () => this.#stopBeforeCommit()],
      [["split"], () => this.#favourShortLog()],
      [["split", "delay"], () => this.#overtake()],
      [["split", "delay"], () => this.#rivals()],
      // Of fewer than five servers, a leader and one follower may commit.
      ...(this.#majority > 2 ? [[["split", "delay"], () => this.#leadAgain()] as const] : []),
      ...(stage.service?.takesSnapshots
        ? [[["split"], () => this.#stopAfterSnapshot()] as const]
        : []),
    ];
    this.#scenarios = scenarios.filter(([needs]) =>
      needs.every((fault) => stage.faults.has(fault)),
    );
  }

  /** Plays a scenario, ends its faults, and gives the cluster a moment to recover. */
  async playOne(): Promise<void> {
    const { random, network, nodes, faults } = this.#stage;
    if (this.#left.length === 0) this.#left = [...this.#scenarios];
    const [scenario] = this.#left.splice(random.below(this.#left.length), 1);
    network.retryRate = faults.has("delay") ? random.pick([0, 300]) : 0;
    this.#setRates([0, 0, 30]);
    await scenario?.[1]();
    network.heal();
    nodes.resumeAll();
    await this.#next(isAcknowledgement, { withinTimeouts: 3 });
    await this.#sleep(0.1, 0.6);
  }

  async #badLinks(): Promise<void> {
    this.#setRates([100, 200, 400]);
    await this.#sleep(1, 3);
  }

  /** Two sides, or links that fail in one direction, or two sides that one server joins. */
  async #partition(): Promise<void> {
    const { random, nodes } = this.#stage;
    const side = [
      this.#leader,
      ...this.#followers(random.below(Math.floor(nodes.names.length / 2))),
    ];
    const bridge = random.pick(nodes.names);
    this.#block(
      random.pick<Choice>([
        across(side),
        across(side),
        ({ from, to }) => side.includes(from) && !side.includes(to),
        ({ from, to }) => !side.includes(from) && side.includes(to),
        (packet) => across(side)(packet) && packet.from !== bridge && packet.to !== bridge,
      ]),
    );
    await this.#sleep(1.5, 3);
  }

  async #pause(): Promise<void> {
    const { random, nodes, network } = this.#stage;
    network.counts.pause++;
    nodes.pause(random.pick([this.#leader, this.#leader, ...this.#followers(1)]));
    await this.#sleep(1, 3);
  }

  /** Restarts a follower just after it has acknowledged entries, or a majority, or all. */
  async #restartSome(): Promise<void> {
    const { random, nodes } = this.#stage;
    const leader = this.#leader;
    const acknowledged = await this.#entriesAcknowledged(leader);
    const one = [acknowledged?.from ?? leader];
    const servers = random.pick([one, this.#followers(this.#majority), nodes.names]);
    if (this.#stage.faults.has("split")) this.#block(across([leader]));
    await Promise.all(servers.map((server) => this.#restart(server)));
    await this.#newLeader();
  }

  async #stopAfterVote(): Promise<void> {
    this.#block(across([this.#leader]));
    const vote = await this.#next((moment) => isVote(moment) && moment.event === "received", {
      withinTimeouts: 4,
    });
    if (vote === null) return;
    this.#stage.observer.cases.afterVote++;
    await this.#stop(vote.to);
    await this.#newLeader();
  }

  /** Votes arrive when their candidate has begun its next election. */
  async #lateVotes(): Promise<void> {
    const { network } = this.#stage;
    this.#block(across([this.#leader]));
    network.hold(({ gist }) => gist?.kind === "RequestVoteResponse");
    const vote = await this.#next(isVote, { withinTimeouts: 4 });
    if (vote === null) return;
    // Without rivals, the same server campaigns again.
    this.#block(({ gist }) => gist?.kind.endsWith("Request") === true);
    await this.#next((moment) => isCampaign(moment) && moment.from === vote.to, {
      withinTimeouts: MAX_DELAY,
    });
    network.hold(NONE);
    await this.#sleep(0.1, 0.2);
  }

  /** Each leader gets entries that few others have. The logs then differ as in Figure 8. */
  async #stopNewLeaders(): Promise<void> {
    const { random, observer, write } = this.#stage;
    this.#block(across([this.#leader]));
    write(this.#leader);
    for (let count = random.between(1, 3); count > 0; count--) {
      const first = await this.#newLeader();
      if (first === null) return;
      observer.cases.firstEntries++;
      write(first.from);
      if (random.happens(500)) {
        this.#block(across([first.from, first.to]));
        await this.#entriesAcknowledged(first.from);
      }
      // Only this leader is cut off. The one before it can talk again, as in Figure 8.
      this.#block(across([first.from]));
    }
    await this.#newLeader();
  }

  /** The next leader inherits an entry, and for a while gets none of its own term. */
  async #stopBeforeCommit(): Promise<void> {
    const stage = this.#stage;
    const leader = this.#leader;
    const reached = this.#followers(stage.random.between(1, this.#majority - 1));
    this.#block(({ from, to }) => to === leader || (from === leader && !reached.includes(to)));
    if ((await this.#entriesAcknowledged(leader)) === null) return;
    stage.observer.cases.uncommitted++;
    stage.isQuiet = true;
    await this.#stop(leader);
    await this.#newLeader();
    await this.#sleep(0.5, 1);
    stage.isQuiet = false;
  }

  /** A bare majority commits entries. Then only servers that lack them may ask for votes. */
  async #favourShortLog(): Promise<void> {
    const leader = this.#leader;
    const behind = this.#followers(this.#stage.nodes.names.length - this.#majority);
    this.#block(across(behind));
    await this.#entriesAcknowledged(leader);
    await this.#sleep(0.2, 0.5);
    this.#block(
      (packet) =>
        across([leader])(packet) ||
        (packet.gist?.kind === "RequestVoteRequest" && !behind.includes(packet.from)),
    );
    await this.#next((moment) => moment.kind === "RequestVoteResponse", { withinTimeouts: 4 });
    await this.#sleep(0.2, 1);
  }

  /** An old request reaches each follower last. The next election shows what they have kept. */
  async #overtake(): Promise<void> {
    const { network } = this.#stage;
    const leader = this.#leader;
    const firstTo = new Map<string, number>();
    network.hold(({ gist, from, to, id }) => {
      if (from !== leader || gist?.kind !== "AppendEntriesRequest") return false;
      if (!firstTo.has(to)) firstTo.set(to, id);
      return firstTo.get(to) === id;
    });
    for (let count = 0; count < 3; count++) await this.#entriesAcknowledged(leader);
    this.#block(across([leader]));
    network.hold(NONE);
    await this.#newLeader();
  }

  /** Two candidates of one term ask the old leader, which restarts between them if it may. */
  async #rivals(): Promise<void> {
    const { network, observer, faults, random } = this.#stage;
    const voter = this.#leader;
    // With equal logs, both candidates deserve the vote.
    this.#stage.isQuiet = true;
    await this.#entriesAcknowledged(voter);
    await this.#sleep(0.5, 0.8);
    // Nobody hears the leader, so the followers campaign. Their requests to the voter are saved.
    this.#block(() => true);
    network.hold(({ gist, to }) => gist?.kind === "RequestVoteRequest" && to === voter);
    const isAsked = (moment: Moment) => isCampaign(moment) && moment.to === voter;
    const firstOfTerm = new Map<number, Moment>();
    const isRival = (moment: Moment) => {
      if (!firstOfTerm.has(moment.term)) firstOfTerm.set(moment.term, moment);
      return firstOfTerm.get(moment.term)?.from !== moment.from;
    };
    const second = await this.#next((each) => isAsked(each) && isRival(each), {
      withinTimeouts: 5,
    });
    const first = second && firstOfTerm.get(second.term);
    if (first && second) {
      // Only the two requests and the voter's grants can pass. The next line releases the first.
      const asks = [first.id, second.id];
      this.#block(
        ({ from, id, gist }) => !asks.includes(id) && (from !== voter || !gist?.isPositive),
      );
      network.hold(({ gist, id }) => gist?.kind === "RequestVoteRequest" && id !== first.id);
      const vote = await this.#next((moment) => isVote(moment) && moment.from === voter, {
        withinTimeouts: 1,
      });
      if (vote !== null && faults.has("restart") && random.happens(800)) {
        observer.cases.restartAfterVote++;
        await this.#restart(voter);
      }
      // This releases the second request. A voter that has forgotten its vote grants it too.
      network.hold(({ gist, id }) => gist?.kind === "RequestVoteRequest" && id !== second.id);
      await this.#sleep(0.1, 0.3);
    }
    this.#stage.isQuiet = false;
  }

  /** A leader loses entries and leads again. Only then does it get their acknowledgements. */
  async #leadAgain(): Promise<void> {
    const stage = this.#stage;
    const { network } = stage;
    const leader = this.#leader;
    const late = this.#followers(1);
    stage.isQuiet = true;
    this.#block(across([leader, ...late]));
    network.hold(({ from, to }) => late.includes(from) && to === leader);
    for (let count = 0; count < 5; count++) stage.write(leader);
    const between = await this.#newLeader();
    if (between !== null) {
      // The old leader is connected again, and the new one replaces its entries.
      this.#block(across(late));
      await this.#entriesAcknowledged(between.from);
      await this.#next((moment) => isAcknowledgement(moment) && moment.from === leader, {
        withinTimeouts: 1,
      });
      // Only the old leader can ask for votes, so no other server can be elected.
      this.#block(({ from, gist }) => from !== leader && gist?.kind.endsWith("Request") === true);
      const again = await this.#newLeader();
      this.#block(across([leader, between.from]));
      if (again !== null) await this.#entriesAcknowledged(leader);
      network.hold(NONE);
      await this.#sleep(0.3, 0.6);
    }
    stage.isQuiet = false;
  }

  /** A follower gets a snapshot, and nothing more. Its next election shows what it has kept. */
  async #stopAfterSnapshot(): Promise<void> {
    const stage = this.#stage;
    const leader = this.#leader;
    const [behind = leader] = this.#followers(1);
    this.#block(across([behind]));
    for (let count = 0; count < 12; count++) stage.write(leader);
    for (let count = 0; count < 3; count++) await this.#entriesAcknowledged(leader);
    // The snapshot of the next leader ends in an earlier term than its own.
    stage.isQuiet = true;
    this.#block(stage.random.pick([NONE, across([leader])]));
    const snapshot = await this.#next(
      ({ event, kind }) => event === "received" && kind === "InstallSnapshotRequest",
      { withinTimeouts: 5 },
    );
    stage.isQuiet = false;
    if (snapshot === null) return;
    this.#block(across([snapshot.to]));
    await this.#sleep(0.2, 0.4);
    if (stage.faults.has("restart") && stage.random.happens(500)) await this.#restart(snapshot.to);
    await this.#next((moment) => isCampaign(moment) && moment.from === snapshot.to, {
      withinTimeouts: 3,
    });
  }

  /** Before a leader was seen, each use draws another random server. */
  get #leader(): string {
    const { observer, random, nodes } = this.#stage;
    return observer.leader?.server ?? random.pick(nodes.names);
  }

  get #majority(): number {
    return Math.floor(this.#stage.nodes.names.length / 2) + 1;
  }

  /** So many servers other than the leader, at random. */
  #followers(count: number): readonly string[] {
    const leader = this.#leader;
    const followers = this.#stage.nodes.names.filter((server) => server !== leader);
    while (followers.length > count)
      followers.splice(this.#stage.random.below(followers.length), 1);
    return followers;
  }

  /** Draws a rate in thousandths for each fault of messages that is allowed. Losses get half. */
  #setRates(choices: readonly number[]): void {
    const { network, faults, random } = this.#stage;
    const rate = (fault: Fault) => (faults.has(fault) ? random.pick(choices) : 0);
    network.rates = { lose: rate("lose") / 2, repeat: rate("repeat"), delay: rate("delay") };
  }

  /**
   * From now on, exactly these messages are blocked. A call replaces the earlier block, so repeat
   * in `choice` whatever must stay blocked. `network.hold` is separate: a message that it releases
   * arrives even if it is blocked.
   */
  #block(choice: Choice): void {
    this.#stage.network.counts.split++;
    this.#stage.network.blocks = choice;
  }

  /** Cuts a server off, and may also pause or restart it. All others can talk again. */
  async #stop(server: string): Promise<void> {
    const { random, faults, network, nodes } = this.#stage;
    this.#block(across([server]));
    const fault = random.pick<Fault>(["split", "pause", "restart"]);
    if (!faults.has(fault)) return;
    if (fault === "restart") await this.#restart(server);
    if (fault !== "pause") return;
    network.counts.pause++;
    nodes.pause(server);
  }

  #restart(server: string): Promise<void> {
    this.#stage.network.counts.restart++;
    return this.#stage.nodes.restart(server);
  }

  /**
   * Gives the leader a write, and waits until a follower acknowledges entries from it.
   * Null if none does in time.
   */
  async #entriesAcknowledged(leader: string): Promise<Moment | null> {
    this.#stage.write(leader);
    const reached = new Set<string>();
    return await this.#next(
      (moment) => {
        const { event, from, to, entries } = moment;
        if (event === "received" && from === leader && entries > 0) reached.add(to);
        return isAcknowledgement(moment) && reached.has(from);
      },
      { withinTimeouts: 1 },
    );
  }

  /** The first request of the next leader; null if none comes in time. */
  #newLeader(): Promise<Moment | null> {
    const old = this.#stage.observer.leader?.term ?? -1;
    return this.#next(({ kind, term }) => kind === "AppendEntriesRequest" && term > old, {
      withinTimeouts: 4,
    });
  }

  /** The next moment that fits. Null if none comes within so many election timeouts. */
  #next(
    fits: (moment: Moment) => boolean,
    { withinTimeouts: timeouts }: { withinTimeouts: number },
  ): Promise<Moment | null> {
    return this.#stage.observer.next(fits, timeouts * this.#stage.network.timeout);
  }

  /** Waits for a random time, from `least` to `most` election timeouts. */
  #sleep(least: number, most: number): Promise<void> {
    const { timers, random, network } = this.#stage;
    return timers.sleep((least + ((most - least) * random.below(1000)) / 1000) * network.timeout);
  }
}
