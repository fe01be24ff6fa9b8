/** The servers while their past is played, and the lines that it has so far. */
import type { Line, State } from "../../kernel/read-line.ts";
import type { Message } from "../../kernel/read-message.ts";
import { areSame, type Configuration } from "../wire/log-tree.ts";
import type { Counting } from "../wire/quorums.ts";
import type { Demands } from "./demands.ts";
import { makeEntries, makeLine } from "./made-up.ts";
import type { Opening, PlacedLine, ServerOpening } from "./opening.ts";
import type { Log, LogTree } from "./tree.ts";

export interface FirstState {
  /** 0 for none. */
  readonly leader: number;
  readonly committed: Log;
  /** By server, from 0. */
  readonly logs: readonly Log[];
  readonly voters: readonly number[];
}

/** A made-up line that follows a logged line of another server. */
export interface LeadInLine extends Line {
  /** The logged line that sends what it receives. */
  readonly after: Pick<PlacedLine, "server" | "position">;
}

/** One server while the past is played. */
export interface Player {
  readonly id: number;
  readonly opening: ServerOpening;
  log: Log;
  promised: Log;
  commitIndex: number;
  /** In the present term: its vote, and how much it has acknowledged. */
  vote: number;
  acknowledged: number;
}

export class Stage {
  readonly lines: Line[] = [];
  /** Those of leaders that have received logged acknowledgements before their own first lines. */
  readonly lateReceipts: LeadInLine[] = [];
  readonly demands: Demands;
  readonly opening: Opening;
  readonly tree: LogTree;
  readonly first: FirstState;
  readonly players: readonly Player[];
  term = 0;

  constructor(demands: Demands, first: FirstState) {
    const { opening } = demands;
    this.demands = demands;
    this.opening = opening;
    this.tree = opening.tree;
    this.first = first;
    this.players = opening.servers.map((own, at) => {
      const log = first.logs[at] as Log;
      const commitIndex = opening.tree.share(log, first.committed).index;
      return {
        id: own.id,
        opening: own,
        log,
        promised: log,
        commitIndex,
        vote: 0,
        acknowledged: 0,
      };
    });
  }

  beginTerm(term: number): void {
    this.term = term;
    for (const player of this.players) Object.assign(player, { vote: 0, acknowledged: 0 });
  }

  get(server: number): Player {
    return this.players[server - 1] as Player;
  }

  listInFlight(kind: Message["kind"]): Message[] {
    return [...this.demands.inFlight].filter((it) => it.kind === kind && it.term === this.term);
  }

  listOrphans(kind: Message["kind"]): Message[] {
    return this.demands.orphans.filter((it) => it.kind === kind && it.term === this.term);
  }

  /** @param log what the server has after the line */
  write(player: Player, parts: Partial<Line>, log = player.log): void {
    this.lines.push(this.advance(player, parts, log));
  }

  /** Gives a server a log, and returns the line that shows it. */
  advance(player: Player, parts: Partial<Line>, log: Log): Line {
    const kept = this.tree.share(player.log, log).index;
    const entries = makeEntries(this.tree, log, kept);
    player.log = log;
    player.promised = this.tree.share(player.promised, log);
    const state = {
      currentTerm: this.term,
      log: { from: kept + 1, entries },
      commitIndex: 0,
      ...parts.state,
    };
    return makeLine(player.id, { ...parts, state });
  }

  /** The other servers that may have been in this term, the likeliest first. */
  listPeers({ id }: Player): Player[] {
    const isLikely = ({ opening }: Player) => Number(opening.likelyTerm >= this.term);
    const peers = this.players.filter((it) => it.id !== id && it.opening.highestTerm >= this.term);
    return peers.sort((a, b) => isLikely(b) - isLikely(a));
  }

  /** A server's first logged state, if that is of this term. */
  findState({ opening }: Player): State {
    const state = opening.lines[0]?.state;
    return state?.currentTerm === this.term ? state : {};
  }

  count(log: Log, commitIndex: number): Counting {
    const { voters, committed } = this.first;
    let latest: Configuration = { voters, newVoters: [], index: 0, previous: undefined };
    for (const { index, voters: next } of this.tree.listVoters(log))
      if (index > committed.index && !areSame(next, latest))
        latest = { ...next, index, previous: latest };
    return { header: this.opening.header, latest, commitIndex };
  }
}
