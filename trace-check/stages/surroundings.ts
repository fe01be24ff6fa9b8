/**
 * A piece of a trace may need an assumption, or lose its certificate, only because the lines beyond
 * its ends are cut off. This looks for such lines. It also tells which stops lead up to a failure.
 */
import { type DecodedCall, type DecodedMessage, isOutsideRaft } from "../kernel/read/decode.ts";
import { canonical, toList } from "../kernel/read/json.ts";
import { fieldsOf } from "../read/files/fields.ts";
import type { Section } from "../read/files/sections.ts";
import type { FileLocation } from "../read/files/traces.ts";
import { receive, type Work } from "../read/files/work.ts";
import type { AssumptionName } from "../verdict/assumptions.ts";
import type { UncertifiedCause } from "../verdict/uncertified.ts";

/** The lines from `start` up to the one before `end`, by their positions in a causal order. */
export interface Piece {
  readonly start: number;
  readonly end: number;
}

interface Line {
  readonly server: string;
  /** The highest term that it sends or has. */
  readonly term: number;
  readonly isRestart: boolean;
  readonly lists: boolean;
  readonly sent: readonly string[];
  readonly received: readonly string[];
}

/** An entry, or the voters of a snapshot. */
interface Shown {
  readonly term: number;
  readonly isChange: boolean;
  /** The position of the first line that has it. */
  first: number;
}

/** A line that leads up to a failure is among so many last ones of its server. */
const LEADING_LINES = 64;

export class Surroundings {
  readonly #lines: Line[] = [];
  readonly #shown = new Map<string, Shown>();

  /** @param order all lines of these sections, in a causal order */
  static *read(sections: readonly Section[], order: readonly FileLocation[]): Work<Surroundings> {
    const positions = new Map(order.map(({ file, line }, at) => [`${line} ${file}`, at]));
    const all = new Surroundings();
    for (const { file, read } of sections)
      for (const batch of read())
        for (const { value, line } of yield* receive(batch))
          all.#take(value as DecodedCall, positions.get(`${line} ${file}`) as number);
    return all;
  }

  #take(call: DecodedCall, position: number): void {
    const { server } = call;
    const { state, restarted, applied } = fieldsOf(call);
    const sent = toList(call.sent).filter((it) => !isOutsideRaft(it));
    const received = toList(call.received);
    this.#lines[position] = {
      server,
      term: Math.max(Number(fieldsOf(state).currentTerm) || 0, ...sent.map((it) => it.term ?? 0)),
      isRestart: restarted === true,
      lists: applied !== undefined,
      sent: sent.map((it) => nameMessage(it, server)),
      received: received.map((it) => nameMessage(it, server)),
    };

    const commands = toList(applied).map((it) => fieldsOf(it).command ?? it);
    for (const it of [...listEntries([sent, received, state]), ...commands.filter(isChange)]) {
      const { term, command = null, configuration } = fieldsOf(it);
      const key = canonical([term ?? 0, isChange(it) ? configuration : command]);
      const known = this.#shown.get(key);
      if (known !== undefined) known.first = Math.min(known.first, position);
      else
        this.#shown.set(key, { term: Number(term) || 0, isChange: isChange(it), first: position });
    }
  }

  /**
   * Whether the lines outside a piece may be all that it lacks.
   *
   * @param at the position of the line that needs this assumption, or stops with this cause
   */
  mayExplain(name: string, at: number, piece: Piece): boolean {
    const isLate = piece.start > 0;
    const changes = [...this.#shown.values()].filter((it) => it.isChange);
    switch (name as AssumptionName | UncertifiedCause) {
      case "unlistedServer":
      case "unmarkedChange":
        return changes.length > 0;
      case "hiddenChange":
      case "unsentChange":
      case "unexplainedCommit":
      case "unexplainedElection":
      case "unexplainedLine":
        return changes.some((it) => it.first < piece.start) || this.#comesLater(changes, at, piece);
      case "unseenEmptyEntry":
        return isLate || this.#comesLater([...this.#shown.values()], at, piece);
      case "cutOffSend":
      case "unloggedSend":
        return this.#isSentOutside(at, piece);
      case "cutOffApplied":
      case "skippedEntry":
        return isLate || this.#listsLater(at, piece);
      case "cutOffCall":
      case "forwardedTwice":
      case "freshReply":
      case "lostLines":
        return isLate;
      default:
        return false;
    }
  }

  /** Whether one server writes both lines, shortly after each other, and in one term. */
  leadsUpTo(at: number, failure: number): boolean {
    const server = this.#lines[at]?.server;
    if (at > failure || server !== this.#lines[failure]?.server) return false;
    const listOwn = (start: number, end: number) =>
      this.#lines.slice(start, end).filter((it) => it.server === server);
    const between = listOwn(at + 1, failure + 1);
    return between.length <= LEADING_LINES && findTerm(between) <= findTerm(listOwn(0, at + 1));
  }

  /** Whether one of these shows only behind the piece, although a leader may have had it in this line. */
  #comesLater(shown: readonly Shown[], at: number, { end }: Piece): boolean {
    // A sole voter shows its term only with its next message.
    const server = this.#lines[at]?.server;
    const next = this.#lines.slice(at).find((it) => it.server === server && it.term > 0);
    const reached = Math.max(next?.term ?? 0, findTerm(this.#lines.slice(0, at)));
    return shown.some(({ first, term }) => first >= end && term <= reached);
  }

  #isSentOutside(at: number, { start, end }: Piece): boolean {
    const received = this.#lines[at]?.received ?? [];
    const outside = [...this.#lines.slice(0, start), ...this.#lines.slice(end)];
    return outside.some(({ sent }) => sent.some((it) => received.includes(it)));
  }

  /** Whether a list behind the piece may have what the server of this line still owes. */
  #listsLater(at: number, { end }: Piece): boolean {
    const server = this.#lines[at]?.server;
    const isOwn = (it: Line) => it.server === server;
    const hasRestarted = this.#lines.slice(at + 1, end).some((it) => isOwn(it) && it.isRestart);
    return !hasRestarted && this.#lines.slice(end).some((it) => isOwn(it) && it.lists);
  }
}

function findTerm(lines: readonly Line[]): number {
  return lines.reduce((highest, { term }) => Math.max(highest, term), 0);
}

/** The two ends of a message may log different fields, but these are the same. */
function nameMessage(message: DecodedMessage, server: string): string {
  const { type, from = server, to = server, term, id } = message;
  return canonical([type, from, to, term ?? null, id ?? null]);
}

function isChange(value: unknown): boolean {
  return (fieldsOf(value).configuration ?? null) !== null;
}

/** The entries and snapshots in a value, wherever its format has them. */
function listEntries(value: unknown): readonly unknown[] {
  if (Array.isArray(value)) return value.flatMap(listEntries);
  const fields = fieldsOf(value);
  const isEntry = isChange(value) || (fields.term !== undefined && fields.type === undefined);
  return isEntry ? [value] : Object.values(fields).flatMap(listEntries);
}
