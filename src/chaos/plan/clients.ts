/** In a calm phase, a steady leader must end each request, and some must succeed. */
import { type Calm, findLeader, type Hindrance, VOTERS_CHANGED } from "./calm.ts";
import type { Cluster, Steps } from "./cluster.ts";
import type { Request } from "./requests.ts";
import type { Server } from "./server.ts";
import { STARVED, STEADY_WAITS } from "./stalls.ts";

/** In waits: the first pause after a burst in which all requests of a kind have failed. */
const FIRST_PAUSE = 5;

/** The obligation that each kind of request serves. */
const SUCCEEDS = { propose: "ClientsAreAnswered", read: "ReadWorks" } as const;

export type ClientKind = keyof typeof SUCCEEDS;

export class Clients {
  /** Whether a leader has had the time to end all requests. */
  haveWaited = false;
  /** The requests that a steady leader has left open for all that time. */
  abandoned: readonly Request[] = [];
  /** The kinds of which none has succeeded in that time. */
  failedKinds: readonly ClientKind[] = [];
  /** That leader, and for how many waits it has led with requests. */
  steady: { readonly server: Server; readonly waits: number } | undefined;
  readonly #cluster: Cluster;
  readonly #calm: Calm;

  constructor(cluster: Cluster, calm: Calm) {
    this.#cluster = cluster;
    this.#calm = calm;
  }

  /** Whether a request of this kind has succeeded without faults. */
  haveSucceeded(kind: ClientKind): boolean {
    return this.#cluster.requests.all.some(
      (it) => it.kind === kind && it.isCalm && it.outcome === "answered",
    );
  }

  /** Gives the leader bursts of requests, until it has ended them all, and some have succeeded. */
  *serve(group: readonly Server[]): Steps<Hindrance> {
    if (this.steady !== undefined) return undefined;
    const [cluster, calm] = [this.#cluster, this.#calm];
    const { newest } = cluster.requests;
    let reigns = 0;
    let reign = { term: Number.NaN, since: 0, nextBurst: 0, hasBurst: false };
    const isDone = () =>
      reign.hasBurst &&
      reign.term === cluster.leaderTerm &&
      this.#listOpen(group, newest).length === 0 &&
      this.#haveAllSucceeded(newest);

    const ask = function* (this: Clients): Steps {
      const { now, leaderTerm: term } = cluster;
      const server = findLeader(cluster, group);
      if (server === undefined) return;
      // While leaders come and go, their bursts would only leave a long log to repair.
      if (reign.term !== term)
        reign = {
          term,
          since: now,
          nextBurst: now + FIRST_PAUSE * Math.min(reigns++, 4),
          hasBurst: false,
        };
      if (now < reign.nextBurst || (reign.hasBurst && this.#haveAllSucceeded(newest))) return;
      // Each pause is as long as all before it, so that the log stays short.
      reign.nextBurst = now + Math.max(FIRST_PAUSE, now - reign.since);
      reign.hasBurst = true;
      yield* calm.burst(server);
    }.bind(this);

    const hindrance = yield* calm.persist(group, { listBehind: () => (isDone() ? null : []), ask });
    this.haveWaited ||= hindrance === undefined;
    if (hindrance === undefined || hindrance === VOTERS_CHANGED) return hindrance;

    // Only a leader that still leads, and has had nothing to repair, has had its chance.
    const server = findLeader(cluster, group);
    const waits = cluster.now - Math.max(reign.since, calm.watch?.repairedAt ?? 0);
    const isSteady =
      server !== undefined && reign.term === cluster.leaderTerm && waits >= STEADY_WAITS;
    const abandoned = this.#listOpen(group, newest).filter(
      ({ askedAt }) => cluster.now - askedAt >= STEADY_WAITS,
    );
    const failedKinds = this.#listFailed(newest);
    if (!isSteady || abandoned.length + failedKinds.length === 0)
      return cluster.settings.clock === "real" ? STARVED : hindrance;
    Object.assign(this, { haveWaited: true, steady: { server, waits }, abandoned, failedKinds });
    return undefined;
  }

  #haveAllSucceeded(after: number): boolean {
    return this.#listFailed(after).length === 0;
  }

  /** The kinds that must succeed, and have not since this request. */
  #listFailed(after: number): readonly ClientKind[] {
    const { requests, settings } = this.#cluster;
    const kinds: ClientKind[] = settings.offers.includes("read")
      ? ["propose", "read"]
      : ["propose"];
    const succeeded = requests.all.filter((it) => it.number > after && it.outcome === "answered");
    return kinds.filter(
      (kind) =>
        !settings.allowed.includes(SUCCEEDS[kind]) && !succeeded.some((it) => it.kind === kind),
    );
  }

  /** What the present leader has got without faults, and has not ended. */
  #listOpen(group: readonly Server[], after: number): readonly Request[] {
    const { requests, settings, leaderTerm, leader } = this.#cluster;
    if (settings.allowed.includes("RequestsEnd")) return [];
    const { all } = requests;
    // If a test reports nothing for a kind, one other obligation says so.
    const reported = new Set(all.filter((it) => it.outcome !== undefined).map((it) => it.kind));
    const isOwed = ({ reign, number, askedAt }: Request) =>
      group.length === 1 ? number > after : reign === leaderTerm && askedAt > leader.stoppedAt;
    return all.filter(
      (it) =>
        it.kind in SUCCEEDS && it.isCalm && !it.outcome && reported.has(it.kind) && isOwed(it),
    );
  }
}
