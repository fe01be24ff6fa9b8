/** The servers while their past is played, and the lines that it has so far. */
import type { Line, State } from "../../kernel/read/read-line.ts";
import type { Message } from "../../kernel/read/read-message.ts";
import type { Counting } from "../wire/quorums.ts";
import type { Demands } from "./demands.ts";
import type { FirstState } from "./first-state.ts";
import { makeEntries, makeLine } from "./made-up.ts";
import type { Opening, PlacedLine, ServerOpening } from "./opening.ts";
import type { Log, LogTree } from "./tree.ts";

/** A made-up line that may have to wait for a line of another server. */
export interface LeadInLine extends Line {
  /** The logged line that sends what it receives. */
  readonly after?: Pick<PlacedLine, "server" | "position">;
}

/** One server while the past is played. */
export interface Player {
  readonly id: number;
  readonly opening: ServerOpening;
  /** Its made-up lines that follow a logged line of another server. */
  readonly leadIn: LeadInLine[];
  /** Whether the past has used one of its logged lines. It then gets no more made-up ones. */
  hasBegun: boolean;
  log: Log;
  promised: Log;
  commitIndex: number;
  /** In the present term: its vote, and how much it has acknowledged. */
  vote: number;
  acknowledged: number;
}

export class Stage {
  /** Those that come before all logged lines. */
  readonly lines: Line[] = [];
  readonly demands: Demands;
  readonly opening: Opening;
  readonly tree: LogTree;
  readonly first: FirstState;
  readonly players: readonly Player[];
  term = 0;
  /** By each sent message: whether a lead-in sends it. */
  readonly #isSentLate = new Map<Message, boolean>();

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
        leadIn: [],
        hasBegun: false,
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

  hasSent(message: Message): boolean {
    return this.#isSentLate.has(message);
  }

  /** @param log what the server has after the line */
  write(player: Player, parts: Partial<LeadInLine>, log = player.log): void {
    const line = this.#advance(player, parts, log);
    const isLate =
      parts.after !== undefined ||
      player.leadIn.length > 0 ||
      line.received.some((it) => this.#isSentLate.get(it));
    (isLate ? player.leadIn : this.lines).push(line);
    for (const message of line.sent) this.#isSentLate.set(message, isLate);
  }

  /**
   * A server whose lines begin earlier may have logged a reply that this one gets before its own.
   *
   * @returns whether there is such a reply in the present term
   */
  receiveLogged(player: Player, sender: Player, fits: (reply: Message) => boolean): boolean {
    const [first] = player.opening.lines;
    if (first === undefined) return false;

    for (const { server, file, position, sent } of sender.opening.lines) {
      if (file === first.file && position > first.position) break;
      const reply = sent.find((it) => it.to === player.id && it.term === this.term && fits(it));
      if (reply === undefined) continue;
      this.write(player, { received: [reply], after: { server, position } });
      sender.hasBegun = true;
      return true;
    }
    return false;
  }

  /** Gives a server a log, and returns the line that shows it. */
  #advance(player: Player, parts: Partial<Line>, log: Log): Line {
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
  listPeers({ id, leadIn }: Player): Player[] {
    const isLikely = ({ opening }: Player) => Number(opening.likelyTerm >= this.term);
    // A server without any line takes part only before the whole trace.
    const isFree = (it: Player) =>
      !it.hasBegun && (it.opening.lines.length > 0 || leadIn.length === 0);
    const peers = this.players.filter(
      (it) => it.id !== id && isFree(it) && it.opening.highestTerm >= this.term,
    );
    return peers.sort((a, b) => isLikely(b) - isLikely(a));
  }

  /** A server's first logged state, if that is of this term. */
  findState({ opening }: Player): State {
    const state = opening.lines[0]?.state;
    return state?.currentTerm === this.term ? state : {};
  }

  count(log: Log, commitIndex: number): Counting {
    const { voters, committed } = this.first;
    const latest = this.tree.findConfiguration(log, voters, committed.index);
    return { header: this.opening.header, latest, commitIndex };
  }
}
