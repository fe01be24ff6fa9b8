/**
 * Moves that stay meaningful when others are removed. A schedule names a message by its age, which
 * changes with every removed move. Here a delivery names the move that sent its message.
 */
import { serverIndexOf } from "../cluster.ts";
import type { Move } from "../move.ts";
import type { Envelope } from "../network.ts";
import type { Made, Script, Stage } from "./script.ts";

export interface AnchoredMove {
  /** Its position in the run that it is from. */
  readonly id: number;
  readonly move: Move;
  /** For a delivery: the id of the sender, and which of its messages of that link and type it is. */
  readonly sender?: { readonly id: number; readonly rank: number } | undefined;
  /** Whether it sent a message. `calmInputsOf` takes a tick that did for a timeout. */
  readonly hasSent: boolean;
  /** If present, every message arrives after the move, and every write ends. */
  readonly calm?: Calm;
}

/** The exceptions to a calm network. */
export interface Calm {
  /** The server whose messages and work wait. */
  readonly cutOff?: number;
}

/** What a delivery does if the move that sent its message is gone. */
export type WithoutSender = "skip" | "takeLatest";

/** A cluster that does not come to rest gets the next move after so many. */
const MAX_CALM_MOVES = 150;

/** The moves of a run. */
export function anchoredMovesOf(records: readonly Made[]): AnchoredMove[] {
  const senders = new Map<Envelope | undefined, AnchoredMove["sender"]>();
  return records.flatMap(({ move, received, sent = [] }, id) => {
    for (const message of sent) {
      const alike = sent.filter(({ to, type }) => to === message.to && type === message.type);
      senders.set(message, { id, rank: alike.indexOf(message) });
    }
    if (move === null) return [];
    return { id, move, sender: senders.get(received), hasSent: sent.length > 0 };
  });
}

/** The script that makes these moves. */
export function scriptOf(moves: readonly AnchoredMove[], withoutSender: WithoutSender): Script {
  return (stage) => new Player(stage, withoutSender).play(moves);
}

/** Turns anchored moves into moves of the run that is being made. */
export class Player {
  readonly #stage: Stage;
  readonly #withoutSender: WithoutSender;
  /** By the id of a move: what it has sent in this run. */
  readonly #sentBy = new Map<number, readonly Envelope[]>();
  /** In the order of their sending. */
  readonly #undelivered = new Set<Envelope>();
  #recordsSeen = 0;

  constructor(stage: Stage, withoutSender: WithoutSender) {
    this.#stage = stage;
    this.#withoutSender = withoutSender;
    for (const [id, { sent = [] }] of stage.records.entries()) this.#sentBy.set(id, sent);
    this.#takeSent();
  }

  /**
   * Gives the moves one by one. The caller makes each before it asks for the next, so after a
   * `yield` the stage shows what that move has sent. After a move with `calm`, messages and work
   * flow until none is left.
   */
  *play(moves: readonly AnchoredMove[]): Iterable<Move> {
    for (const { id, move, sender, calm } of moves) {
      // Other moves may have been made since the last one.
      this.#takeSent();
      const next =
        move.type === "deliver" ? this.#deliveryOf(this.#messageOf(move, sender), move.held) : move;
      if (next !== null) yield next;
      this.#sentBy.set(id, this.#takeSent());
      for (let count = 0; calm && count < MAX_CALM_MOVES; count++) {
        const calmMove = this.#calmMove(calm);
        if (calmMove === null) break;
        yield calmMove;
        this.#takeSent();
      }
    }
  }

  /**
   * The message that a delivery means in this run: the one that its sender has sent now. If there
   * is none, `#withoutSender` decides.
   */
  #messageOf(move: Move & { type: "deliver" }, sender: AnchoredMove["sender"]) {
    const fits = ({ from, to, type }: Envelope) =>
      type === move.message && serverIndexOf(from) === move.from && serverIndexOf(to) === move.to;
    // No move has the id -1, so a delivery without a sender finds nothing here.
    const own = this.#sentBy.get(sender?.id ?? -1)?.filter(fits) ?? [];
    // The sender may send fewer such messages than in the original run. Then its last one is taken.
    const message = own[sender?.rank ?? 0] ?? own.at(-1);
    if (message !== undefined || this.#withoutSender === "skip") return message;
    return [...this.#undelivered].findLast(fits);
  }

  #deliveryOf(message: Envelope | undefined, held = false): Move | null {
    if (message === undefined) return null;
    this.#undelivered.delete(message);
    return this.#stage.messages.deliveryOf(message, held);
  }

  /** Ends a write or an apply, or else delivers the oldest message. Null if nothing waits. */
  #calmMove({ cutOff }: Calm): Move | null {
    for (let server = 0; server < this.#stage.parameters.servers; server++) {
      const work = server === cutOff ? null : this.#stage.workOf(server);
      if (work !== null) return work;
    }
    const oldest = [...this.#undelivered].find(
      ({ from, to }) => serverIndexOf(from) !== cutOff && serverIndexOf(to) !== cutOff,
    );
    return this.#deliveryOf(oldest);
  }

  /** The messages that were sent since the last call of this method. */
  #takeSent(): readonly Envelope[] {
    const { records } = this.#stage;
    const made = records.slice(this.#recordsSeen);
    const sent = made.flatMap((record) => record.sent ?? []);
    this.#recordsSeen = records.length;
    for (const message of sent) this.#undelivered.add(message);
    for (const { received } of made) if (received) this.#undelivered.delete(received);
    return sent;
  }
}
