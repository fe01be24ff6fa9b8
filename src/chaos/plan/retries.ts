/**
 * The retries of a calm phase. Only these are evidence that retries work: one under faults may
 * reach a server that has not run its command.
 */
import { type Calm, findLeader } from "./calm.ts";
import type { Cluster, Steps } from "./cluster.ts";
import { listMembers } from "./quorums.ts";
import type { Request } from "./requests.ts";
import { STEADY_WAITS } from "./stalls.ts";
import { COMMIT, ELECTION, REPAIR } from "./traffic.ts";

/** A new leader may reject its first commands. */
const MAX_PROPOSALS = 5;

/**
 * Repeats three acknowledged commands: one at the leader that has run it, and two after a restart of
 * all members. Of those two, one is in the log, and the other is as old as can be, or in a snapshot.
 */
export function* tryRetries(cluster: Cluster, calm: Calm): Steps {
  const client = new Client(cluster, calm);
  const members = listMembers(cluster);
  // After several tries, a late answer could be that of an earlier one.
  const old = cluster.requests.all.find(
    ({ kind, answer, tries }) => kind === "propose" && answer && tries === 1,
  );
  if (old === undefined) return;

  for (const member of members) yield* cluster.compact(member);
  yield* calm.waitFor(COMMIT);
  const [fresh, logged] = [yield* client.commit(), yield* client.commit()];
  if (fresh === undefined || logged === undefined) return;
  const successes = [yield* client.repeat(fresh)];

  yield* cluster.restart(members);
  if ((yield* client.commit()) === undefined) return;
  successes.push(yield* client.repeat(logged), yield* client.repeat(old));
  if (successes.every(Boolean)) cluster.effects.shown.add("retry");
}

/** It has one request at a time, and gives it to the leader. */
class Client {
  readonly #cluster: Cluster;
  readonly #calm: Calm;

  constructor(cluster: Cluster, calm: Calm) {
    this.#cluster = cluster;
    this.#calm = calm;
  }

  /** Proposes new commands until one is acknowledged. */
  *commit(): Steps<Request | undefined> {
    for (let left = MAX_PROPOSALS; left > 0; left--) {
      const request = yield* this.#propose();
      if (request?.outcome === "answered") return request;
      yield* this.#calm.waitFor(REPAIR);
    }
    return undefined;
  }

  /** @returns whether this try is acknowledged */
  *repeat({ id }: Request): Steps<boolean> {
    return (yield* this.#propose(id))?.outcome === "answered";
  }

  /** Waits for the result while that leader leads. Undefined if no server leads. */
  *#propose(id?: string): Steps<Request | undefined> {
    const cluster = this.#cluster;
    const find = () => findLeader(cluster, listMembers(cluster));
    yield* this.#calm.waitFor(ELECTION, () => find() !== undefined);
    const [leader, term] = [find(), cluster.leaderTerm];
    const request = leader && (yield* cluster.ask("propose", leader, id));
    if (request === undefined) return undefined;

    const isOver = () => request.outcome !== undefined || cluster.leaderTerm !== term;
    yield* this.#calm.waitFor(STEADY_WAITS, isOver);
    return request;
  }
}
