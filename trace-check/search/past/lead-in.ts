import type { Message } from "../../kernel/read/read-message.ts";
import { findKnownCommit } from "./demands.ts";
import type { LateServer, Offer } from "./late-servers.ts";
import { findNamed, findToldCommit, isOfLeader } from "./made-up.ts";
import type { Player, Stage } from "./stage.ts";
import type { Log } from "./tree.ts";

export class LeadIn {
  readonly #stage: Stage;
  readonly #server: LateServer;
  readonly #player: Player;
  /** Those from the leader of the present term. */
  #offers: readonly Offer[] = [];

  /** @param stage the past has been played on it */
  constructor(stage: Stage, server: LateServer) {
    this.#stage = stage;
    this.#server = server;
    this.#player = stage.get(server.id);
  }

  play(): void {
    const terms = new Set(this.#server.offers.map(({ request }) => request.term ?? 0));
    for (const term of [...terms].sort((a, b) => a - b))
      if (term >= this.#stage.demands.lastLed) this.#playTerm(term);
  }

  #playTerm(term: number): void {
    const { tree, demands, opening } = this.#stage;
    const { id, offers, answers } = this.#server;
    this.#stage.beginTerm(term);
    this.#offers = offers.filter(({ request }) => request.term === term && isOfLeader(request));

    const own = [...answers].filter(([reply]) => reply.term === term);
    for (const [reply, offer] of own.sort(([, a], [, b]) => a.line.position - b.line.position)) {
      if (offer.request.kind === "Entries") this.#reach(findNamed(offer.request));
      this.#receive(offer, opening.inFlight.has(reply) ? [reply] : []);
    }

    for (const log of demands.newLogs.get(id) ?? [])
      this.#reach(tree.share(log, tree.findLog(term)));
    this.#learnCommit();
  }

  /** Takes the earliest requests that bring a log, as far as there are any. */
  #reach(goal: Log): void {
    const { tree } = this.#stage;
    const player = this.#player;
    while (!tree.has(player.log, goal)) {
      const reached = tree.share(player.log, goal).index;
      const useful = this.#offers.filter(
        (it) => this.#fits(it) && tree.share(it.log, goal).index > reached,
      );
      const offer = useful.find(({ log }) => log.index <= goal.index) ?? useful[0];
      if (offer === undefined) return;
      this.#receive(offer, []);
    }
  }

  /** Takes a request with the commit index that the first lines show. */
  #learnCommit(): void {
    const { log, opening, commitIndex } = this.#player;
    const shown = opening.lines.map(findKnownCommit).find((it) => it > 0) ?? 0;
    const held = this.#offers.filter((it) => this.#stage.tree.has(log, it.log));
    const offer = held.find(({ request }) => findToldCommit(request) >= shown) ?? held.at(-1);
    if (offer !== undefined && shown > commitIndex) this.#receive(offer, []);
  }

  #fits({ request }: Offer): boolean {
    if (request.kind !== "Entries") return request.isDone === true;
    return this.#stage.tree.has(this.#player.log, findNamed(request));
  }

  #receive(offer: Offer, sent: readonly Message[]): void {
    const { request, line, log } = offer;
    const player = this.#player;
    const isNews = this.#fits(offer) && !this.#stage.tree.has(player.log, log);
    const state = request.kind === "Ask" ? { votedFor: request.from } : { role: "Follower" };

    const after = { server: line.server, position: line.position };
    this.#stage.write(
      player,
      { received: [request], sent, state, after },
      isNews ? log : player.log,
    );
  }
}
