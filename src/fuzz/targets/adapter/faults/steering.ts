/**
 * Moves that have an aim, such as "elect s2 with only s3". They read the cluster while it runs, so
 * they fit any Raft. An aim may be missed. Nothing here gives a verdict.
 */
import { serverIndexOf } from "../../../moves/cluster.ts";
import type { Move } from "../../../moves/move.ts";
import type { Script } from "../../../moves/shrink/script.ts";
import { electionTicksOf } from "../protocol/offers.ts";
import type { AdapterHost } from "../world/host.ts";
import type { AdapterWorld, Packet } from "../world/world.ts";

/** Moves that are made one by one, as those of a {@link Script}. */
export type Moves = Iterable<Move>;

/** The servers that reach each other. All other messages are held back. */
export type Group = readonly AdapterHost[];

/** A cluster that does not come to rest gets the next aim after so many moves. */
const MAX_FLOW_MOVES = 120;
const MAX_CAMPAIGNS = 3;
/** A leader may wait for a heartbeat before it sends a lost entry again. */
const MAX_HEARTBEATS = 2;

/**
 * Turns aims into the moves of one run. For example, `elect(s2, [s2, s3])` lets the timer of s2
 * elapse, and delivers only the messages between s2 and s3. It ends when s2 leads, or after three
 * campaigns. The messages to s1 are held back, and may arrive later.
 */
export class Steering {
  /** The work of one server that does not end for now. */
  stalled: { readonly host: AdapterHost; readonly work: "flush" | "apply" } | null = null;
  readonly #world: AdapterWorld;
  /** In the order of their sending. */
  readonly #undelivered = new Set<Packet>();
  #recordsSeen: number;

  /** @param since the messages of so many first moves are lost */
  constructor(world: AdapterWorld, since = 0) {
    this.#recordsSeen = since;
    this.#world = world;
  }

  /** The messages that were sent and have not arrived, the oldest first. */
  get held(): readonly Packet[] {
    for (const { sent = [], received } of this.#world.records.slice(this.#recordsSeen)) {
      if (received !== undefined) this.#undelivered.delete(received);
      for (const packet of sent) this.#undelivered.add(packet);
    }
    this.#recordsSeen = this.#world.records.length;
    return [...this.#undelivered];
  }

  /** Ends when the candidate leads, so its first entries are held back. */
  *elect(candidate: AdapterHost, group: Group): Moves {
    const voters = group.filter((each) => each !== candidate);
    // A replaced leader does not campaign before it has heard of the later term.
    if (candidate.leads) yield* this.#ask(heartbeat(candidate), group, () => !candidate.leads);
    const term = Math.max(...group.map(({ state }) => state.term));
    // From a rejection it would learn the voters' term, and could no longer campaign in that term.
    for (let left = MAX_CAMPAIGNS; left > 0 && candidate.state.term + 1 < term; left--)
      if (!candidate.state.isPreCandidate) yield timeout(candidate);
    for (let left = MAX_CAMPAIGNS; left > 0 && !candidate.leads; left--) {
      yield* this.#ask(timeout(candidate), group, () => candidate.leads);
      if (candidate.leads || left === 1) return;
      const { isPreCandidate, term: asked } = candidate.state;
      for (const voter of voters)
        if (isPreCandidate || voter.state.term < asked) yield* this.#forgetLeader(voter);
    }
  }

  /** @param endsAtCommit whether to end before the followers hear of the commit */
  *write(leader: AdapterHost, group: Group, endsAtCommit = false): Moves {
    const index = leader.state.lastIndex + 1;
    const isDone = () => leader.applied >= index || !leader.leads;
    const move: Move = { type: "ask", clients: [0], server: leader.serverIndex, held: false };
    yield* this.#ask(move, group, () => endsAtCommit && isDone());
    for (let left = MAX_HEARTBEATS; left > 0 && group.length > 1 && !isDone(); left--)
      yield* this.#ask(heartbeat(leader), group, () => endsAtCommit && isDone());
  }

  *read(host: AdapterHost, group: Group): Moves {
    // A client of its own, because a schedule may repeat the last read of any other.
    const client = this.#world.parameters.clients;
    yield* this.#ask({ type: "read", client, server: host.serverIndex, again: false }, group);
  }

  *change(leader: AdapterHost, voters: Group, learners: Group, group: Group): Moves {
    const indexesOf = (hosts: Group) => hosts.map(({ serverIndex }) => serverIndex).sort();
    const members = { voters: indexesOf(voters), learners: indexesOf(learners) };
    yield* this.#ask(
      { type: "change", server: leader.serverIndex, ...members, held: false },
      group,
    );
    yield* this.#ask(heartbeat(leader), group);
  }

  heartbeat(leader: AdapterHost, group: Group): Moves {
    return this.#ask(heartbeat(leader), group);
  }

  /** One election timeout, whatever comes of it. */
  campaign(candidate: AdapterHost, group: Group): Moves {
    return this.#ask(timeout(candidate), group);
  }

  handOver({ serverIndex: server }: AdapterHost, target: AdapterHost, group: Group): Moves {
    return this.#ask({ type: "handover", server, to: target.serverIndex, held: false }, group);
  }

  *compact(host: AdapterHost): Moves {
    yield* this.#ask({ type: "compact", server: host.serverIndex, held: false }, [host]);
  }

  *restart({ serverIndex: server }: AdapterHost): Moves {
    yield { type: "restart", server };
  }

  /** A campaign whose requests are held back. Old messages arrive in place of the replies. */
  *campaignWith(candidate: AdapterHost, packets: readonly Packet[]): Moves {
    yield* this.#ask(timeout(candidate), [candidate]);
    for (const packet of packets) if (!candidate.leads) yield* this.deliver([packet], [candidate]);
  }

  /** Delivers these messages, and what follows from them in the group. */
  *deliver(packets: readonly Packet[], group: Group): Moves {
    const since = this.#world.records.length;
    for (const packet of packets) yield this.#world.messages.deliveryOf(packet);
    yield* this.#flow(group, since);
  }

  /**
   * Delivers all that was held back within the group.
   *
   * @param endsAtDecision whether to end at an election or a commit, before others hear of it
   */
  settle(group: Group, endsAtDecision: boolean): Moves {
    const before = new Map(group.map((host) => [host, host.leads && host.state.commitIndex]));
    const hasDecided = (host: AdapterHost) =>
      host.leads && before.get(host) !== host.state.commitIndex;
    return this.#flow(group, 0, () => endsAtDecision && group.some(hasDecided));
  }

  /** With pre-votes or CheckQuorum, a server votes only after its own timeout. */
  *#forgetLeader(voter: AdapterHost): Moves {
    const { offers } = this.#world;
    if (voter.state.role === "Follower") yield timeout(voter);
    const ticks = offers.ticks ? 2 * electionTicksOf(offers) : 0;
    for (let left = ticks; left > 0 && voter.leads; left--) yield heartbeat(voter);
  }

  *#ask(move: Move, group: Group, isDone?: () => boolean): Moves {
    const since = this.#world.records.length;
    if (!this.#world.isPossible(move)) return;
    yield move;
    yield* this.#flow(group, since, isDone);
  }

  /** Ends the group's work, and delivers the messages that it sends from the move `since` on. */
  *#flow(group: Group, since: number, isDone?: () => boolean): Moves {
    const { hosts, messages } = this.#world;
    const reaches = (id: string) => {
      const host = hosts[serverIndexOf(id)];
      return host?.isUp === true && group.includes(host);
    };
    const arrives = ({ from, to, sentIn }: Packet) =>
      sentIn >= since && reaches(from) && reaches(to);
    for (let left = MAX_FLOW_MOVES; left > 0 && !isDone?.(); left--) {
      const work = this.#workIn(group);
      const packet = work ? undefined : this.held.find(arrives);
      const move = work ?? (packet && messages.deliveryOf(packet));
      if (move === undefined) return;
      yield move;
    }
  }

  #workIn(group: Group): Move | undefined {
    return group
      .flatMap((host) =>
        (["flush", "apply"] as const)
          .filter((work) => this.stalled?.host !== host || this.stalled.work !== work)
          .map((type) => ({ type, server: host.serverIndex })),
      )
      .find((move) => this.#world.isPossible(move));
  }
}

function timeout({ serverIndex: server }: AdapterHost): Move {
  return { type: "timeout", server, held: false };
}

function heartbeat({ serverIndex: server }: AdapterHost): Move {
  return { type: "heartbeat", server, held: false };
}
