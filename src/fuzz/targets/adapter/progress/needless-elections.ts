/**
 * Watches a phase without faults for elections against a working leader. Such an election repairs
 * many bugs, so the cluster makes progress all the same.
 *
 * A correct Raft may begin one too, as when a server with a higher priority takes over. So each is
 * counted, and only a server that has ignored the leader fails.
 */
import type { Summary } from "../protocol/answer.ts";
import { describeStall, type Stall } from "../world/checks/stall-causes.ts";
import type { AdapterHost } from "../world/host.ts";
import type { AdapterWorld, MoveRecord } from "../world/world.ts";

/** The property that such a server violates. */
export const LEADER_IS_FOLLOWED = "LeaderIsFollowed";

/** In the units of the phase's clock. */
interface Times {
  /** A server has handled a request after this time, even if it waits for its next tick. */
  readonly toHandle: number;
  /** A leader has reached each member after this time. */
  readonly toReach: number;
}

/** The time in which one server leads the latest term. */
interface Leadership {
  readonly leader: AdapterHost;
  readonly term: number;
  readonly since: number;
  /** When each server got the first AppendEntries. */
  readonly firstHeard: Map<AdapterHost, number>;
  /** When those arrived that each server got since it last acted as a follower. */
  readonly ignored: Map<AdapterHost, readonly number[]>;
}

/**
 * Watches one phase. It makes no move, and draws no random number.
 *
 * For example, s1 leads, and s2 campaigns although the heartbeats of s1 arrive. That is a needless
 * election, and the report counts it. The run fails only if s2 has got AppendEntries at two
 * different times, and has not acted as a follower since.
 */
export class ElectionWatch {
  readonly #world: AdapterWorld;
  readonly #times: Times;
  readonly #states: Map<AdapterHost, Summary>;
  #leadership: Leadership | null = null;

  constructor(world: AdapterWorld, times: Times) {
    this.#world = world;
    this.#times = times;
    this.#states = new Map(world.hosts.map((host) => [host, host.state]));
  }

  /** Call it after each move, while every message arrives. */
  observe(record: MoveRecord, leader: AdapterHost | undefined, now: number): void {
    const { host } = record;
    const before = this.#states.get(host) ?? host.state;
    this.#states.set(host, host.state);

    if (before.role === "Leader" && !host.leads) this.#noteResignation(record, now);

    const leadership = this.#followLeadership(leader, now);
    if (leadership === null || host === leader) return;

    if (!campaignsByTimer(record, before)) noteContact(leadership, record, now);
    else if (before.term <= leadership.term && this.#isNeedless(host, leadership, now))
      this.#report(host, leadership, now);
  }

  /** An earlier check of the quorum may still count the time with faults. */
  #noteResignation({ host, move }: MoveRecord, now: number): void {
    const isByTimer = move?.type === "tick" || move?.type === "heartbeat";
    const isVoter = this.#world.members
      .lastInLog(host)
      .voterSets.every((all) => all.includes(host.id));
    if (!isByTimer || !isVoter || host.mayStop || now <= 2 * this.#times.toReach) return;
    if (host !== this.#leadership?.leader) return;

    this.#world.noteProgress(
      "resignation",
      "Without faults, a leader stepped down at its own timer. If that is no design of yours, suspect its check of the quorum",
    );
  }

  #followLeadership(leader: AdapterHost | undefined, since: number): Leadership | null {
    const known = this.#leadership;
    if (leader === undefined) this.#leadership = null;
    else if (known?.leader !== leader || known.term !== leader.state.term) {
      const { term } = leader.state;
      this.#leadership = { leader, term, since, firstHeard: new Map(), ignored: new Map() };
    }
    return this.#leadership;
  }

  #isNeedless(candidate: AdapterHost, leadership: Leadership, now: number): boolean {
    const { hosts, members, records } = this.#world;
    const { leader, term, since, firstHeard } = leadership;

    // Its timer may elapse just before the first heartbeat.
    const hasHeard = now - (firstHeard.get(candidate) ?? now) >= this.#times.toHandle;
    if (!hasHeard && now - since <= this.#times.toReach) return false;

    // The leader is replaced already, and does not know it yet.
    const others = hosts.filter((each) => each.isUp && each !== candidate);
    if (others.some(({ state }) => state.term > term)) return false;

    // A failed write may have cost a request or its reply.
    const both = [candidate, leader];
    if (both.some(({ mayStop }) => mayStop)) return false;

    // A server need not talk to one that it does not know as a voter.
    const voterSets = both
      .flatMap((host) => [members.inUse(host), members.lastInLog(host)])
      .flatMap((configuration) => configuration.voterSets);
    if (!voterSets.every((voters) => both.every(({ id }) => voters.includes(id)))) return false;

    // The target of a transfer may wait for its next tick.
    return !records.some(({ move, state }) => move?.type === "handover" && state?.term === term);
  }

  #report(candidate: AdapterHost, { leader, term, ignored }: Leadership, now: number): void {
    const world = this.#world;
    const what = `${candidate.id} begins an election, although ${leader.id} leads term ${term}`;
    world.needlessElections.push(`on line ${world.trace.lines.length} of its trace, ${what}`);

    const arrivals = ignored.get(candidate) ?? [];
    const [first = now] = arrivals;
    const hasIgnored = now - first >= this.#times.toHandle && arrivals.some((at) => at > first);
    if (!hasIgnored || !world.demands.following || world.skips.has(LEADER_IS_FOLLOWED)) return;

    const cause: Stall = {
      kind: "leaderIgnored",
      server: candidate.id,
      leader: leader.id,
      term,
      requests: arrivals.length,
    };
    world.fail({
      property: LEADER_IS_FOLLOWED,
      cause,
      explanation: `without faults, ${describeStall(cause)}`,
      advice:
        "At an AppendEntries of its own or a later term, a server should become a follower of that term, reset its election timer, and reply. It should do so whomever it has voted for.",
    });
  }
}

/** A pre-vote counts too. A pre-candidate that only asks again does not. */
function campaignsByTimer({ move, host: { state } }: MoveRecord, before: Summary): boolean {
  if (move?.type !== "tick" && move?.type !== "timeout") return false;
  return state.role === "Candidate" && (before.role === "Follower" || state.term > before.term);
}

/** Notes a request of the leader, and whether its receiver acts as a follower. */
function noteContact(leadership: Leadership, record: MoveRecord, now: number): void {
  const { leader, term, firstHeard, ignored } = leadership;
  const { host, lines, sent = [] } = record;

  const request = lines?.[0]?.received;
  if (request?.type === "AppendEntriesRequest" && request.term === term) {
    if (!firstHeard.has(host)) firstHeard.set(host, now);
    ignored.set(host, [...(ignored.get(host) ?? []), now]);
  }

  // A follower that has the whole log need not answer a heartbeat.
  const { state } = host;
  const owesNothing =
    state.lastIndex === leader.state.lastIndex || sent.some(({ to }) => to === leader.id);
  if (state.role === "Follower" && state.term === term && owesNothing) ignored.delete(host);
}
