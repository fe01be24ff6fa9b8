/**
 * Holds back the writes of one server while several things happen to it. The code that runs when a
 * write ends often assumes the term, the role and the log with which the write began.
 */
import type { Random } from "../../../../support/random.ts";
import { switchesIn } from "../../../moves/scheduler/switches.ts";
import type { AdapterHost } from "../world/host.ts";
import { LogView } from "../world/log-view.ts";
import type { AdapterWorld } from "../world/world.ts";
import { type Group, type Moves, Steering } from "./steering.ts";

/** What can happen to the slow server, each with its weight. */
const EVENTS = {
  /** The leader sends it an entry, and commits that. */
  entry: 3,
  /** Only it gets the entry, so a later leader may replace that. */
  loneEntry: 2,
  snapshot: 4,
  newLeader: 5,
  campaign: 1,
  transfer: 1,
  change: 1,
} as const;

type Event = keyof typeof EVENTS;

/** A slow write begins with one of these series, which independent events rarely give. */
const OPENINGS: readonly (readonly Event[])[] = [
  ["newLeader", "snapshot"],
  ["snapshot", "newLeader"],
  ["snapshot", "newLeader", "snapshot"],
  ["snapshot"],
  ["entry", "newLeader", "entry"],
  ["loneEntry", "newLeader"],
  ["entry"],
];

const MAX_FURTHER_EVENTS = 2;

/** In thousandths: the events after which the slow server learns the commit index, and compacts. */
const COMPACTION_RATE = 400;
/** In thousandths: the slow servers that begin as a follower. */
const FOLLOWER_RATE = 700;

/** A leader may need one heartbeat to notice a follower, and one to find out what that lacks. */
const HEARTBEATS_FOR_A_SNAPSHOT = 2;

/**
 * Chooses the moves of one slow write, while they are made. All rates are in thousandths.
 *
 * For example, s2 gets an entry and begins to write it. It gets no `flush` while another server is
 * elected and sends a second entry. Only then do its writes end. A wrong Raft now acknowledges the
 * first entry in the new term.
 */
export class SlowWrite {
  readonly #world: AdapterWorld;
  readonly #random: Random;
  readonly #steering: Steering;
  readonly #logs: LogView;

  constructor(world: AdapterWorld, random: Random) {
    this.#world = world;
    this.#random = random;
    this.#steering = new Steering(world, world.records.length);
    this.#logs = new LogView(world);
  }

  *moves(): Moves {
    const [random, steering] = [this.#random, this.#steering];
    const { hosts, members, parameters } = this.#world;

    for (const host of hosts) if (!host.isUp) yield* steering.restart(host);
    if (this.#leader === undefined) yield* this.#elect(hosts, hosts);
    const leader = this.#leader;
    if (leader === undefined) return;
    yield* steering.heartbeat(leader, hosts);
    yield* steering.write(leader, hosts);

    const followers = members.possibleMembers(hosts).filter((each) => each !== leader);
    const slow =
      followers.length > 0 && random.happens(FOLLOWER_RATE) ? random.pick(followers) : leader;
    const events = (Object.keys(EVENTS) as Event[]).filter((each) => this.#allows(each));

    const opening = random.pick(OPENINGS.filter((all) => all.every((it) => events.includes(it))));
    const further = Array.from({ length: random.between(1, MAX_FURTHER_EVENTS) }, () =>
      random.pickWeighted(events, (each) => EVENTS[each]),
    );
    yield* this.#causeAll([...opening, ...further], slow);

    // Only a restart shows whether the disk has what the first writes have acknowledged.
    if (random.happens(400) && switchesIn(parameters).hasCrashes) {
      for (let left = random.between(1, Math.max(1, slow.pendingWrites)); left > 0; left--)
        yield { type: "flush", server: slow.serverIndex };
      yield* steering.restart(slow);
    }
    steering.stalled = null;
    yield* steering.settle(hosts, false);
  }

  /** The disk stalls at once, or when a first snapshot arrives: asking for that may need a write. */
  *#causeAll(events: readonly Event[], slow: AdapterHost): Moves {
    const stall = { host: slow, work: "flush" } as const;
    for (const [position, event] of events.entries()) {
      if (position > 0 || event !== "snapshot") this.#steering.stalled = stall;

      for (const move of this.#cause(event, slow)) {
        yield move;
        const received = this.#world.records.at(-1)?.lines?.[0]?.received;
        if (received?.type === "InstallSnapshotRequest") this.#steering.stalled = stall;
      }

      // A waiting write or message may still refer to the entries that this removes.
      if (this.#allows("snapshot") && this.#random.happens(COMPACTION_RATE)) {
        const leader = this.#leader;
        if (leader !== undefined) yield* this.#steering.heartbeat(leader, this.#world.hosts);
        yield* this.#steering.compact(slow);
      }
    }
  }

  #allows(event: Event): boolean {
    const { parameters } = this.#world;
    if (event === "snapshot") return parameters.compactEvery > 0;
    if (event === "transfer") return switchesIn(parameters).hasTransfers;
    return event !== "change" || parameters.firstVoters > 0;
  }

  *#cause(event: Event, slow: AdapterHost): Moves {
    const [random, steering] = [this.#random, this.#steering];
    const { hosts } = this.#world;
    const others = hosts.filter((each) => each !== slow);

    if (event === "newLeader" || this.#leader === undefined)
      yield* this.#elect(others, random.happens(500) ? others : hosts);
    const leader = this.#leader;
    if (leader === undefined) return;

    switch (event) {
      case "newLeader":
        // Otherwise the next event may be the first that the slow server hears of this leader.
        if (random.happens(600)) yield* steering.settle(hosts, false);
        return;
      case "entry":
        return yield* steering.write(leader, hosts);
      case "loneEntry":
        return yield* steering.write(leader, [leader, slow]);
      case "snapshot":
        return yield* this.#sendSnapshot(leader, leader === slow ? hosts : others);
      case "campaign":
        return yield* steering.campaign(slow, hosts);
      case "transfer":
        return yield* steering.handOver(leader, slow, hosts);
      case "change": {
        const toggled = random.pick(hosts);
        const voters = hosts.filter((it) => leader.voters.includes(it.id) !== (it === toggled));
        if (voters.length > 0) yield* steering.change(leader, voters, [], hosts);
      }
    }
  }

  /** The leader commits with the group, and compacts. The other servers then need its snapshot. */
  *#sendSnapshot(leader: AdapterHost, group: Group): Moves {
    const steering = this.#steering;

    // Some Rafts keep a few entries behind their snapshot.
    for (let left = this.#random.between(1, 3); left > 0; left--)
      yield* steering.write(leader, group);
    yield* steering.compact(leader);

    for (let left = HEARTBEATS_FOR_A_SNAPSHOT; left > 0; left--)
      yield* steering.heartbeat(leader, this.#world.hosts);

    // A leader that believes its entries to be under way may learn better only from the next one.
    yield* steering.write(leader, this.#world.hosts);
  }

  /** @param voters those whose votes can arrive in time @param group those that get the request */
  *#elect(voters: Group, group: Group): Moves {
    const findCandidates = () =>
      voters.filter((each) => !each.leads && this.#logs.isElectable(each, voters));

    // In a small cluster, a candidate needs the vote of the leader, and so all its entries.
    const leader = this.#leader;
    if (leader !== undefined && findCandidates().length === 0)
      yield* this.#steering.write(leader, voters);

    const candidates = findCandidates();
    if (candidates.length > 0) yield* this.#steering.elect(this.#random.pick(candidates), group);
  }

  /** The leader of the latest term. */
  get #leader(): AdapterHost | undefined {
    const leaders = this.#world.hosts.filter(({ leads }) => leads);
    return leaders.sort((one, other) => other.state.term - one.state.term)[0];
  }
}
