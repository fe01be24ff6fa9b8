/**
 * The lines that a certificate makes up. They stand only where the trace says that lines are
 * missing: before a server's first line in a late trace, and at a gap in `seq`. Their steps are
 * checked like all others.
 */

import { OldAcks } from "../assumptions/old-acks.ts";
import type { Start } from "../certificate.ts";
import { type Content, type Context, configurationOf, votersOf } from "../entries.ts";
import type { Host } from "../host.ts";
import { countLostLines, isNextSeq } from "../read/decode.ts";
import type { Header } from "../read/header.ts";
import { isSame, list, NONE } from "../read/json.ts";
import type { Lines, Place } from "../read/lines.ts";
import { type Line, NO_STATE } from "../read/read-line.ts";
import type { Message } from "../read/read-message.ts";
import { entriesIn } from "../start.ts";
import { type Assumed, need } from "../verdict.ts";
import { LateSends } from "./late-sends.ts";
import { isReachable } from "./reachable.ts";

/** These reasons come last. With one of them, all steps and lines of a certificate are right. */
const NO_WITNESS = {
  start: "the certificate assumes a leader or a commit without its quorum",
  gap: "the certificate needs more lines than are lost before this one",
  term: "the server still works in this term, and the certificate lets it leave that term in missing lines",
} as const;
const LACKS_WITNESS = { lacksWitness: true } as const;

export class Assumptions {
  /** Whether the certificate has a past from before the first line. */
  readonly hasPast: boolean;
  readonly oldAcks: OldAcks;
  readonly #firstTerm: number;
  readonly #isReachable: boolean;
  readonly #lines: Lines;
  /** Those at the first logged line. */
  #voters: readonly number[];
  readonly #header: Header;
  readonly #context: Context;
  /** By server: its made-up lines since its last logged one. Its next must follow a gap, or be its first. */
  readonly #inGap = new Map<Host, Line[]>();
  /** The line after the first gap that is too small for its made-up lines. */
  #overfull: Place | undefined;
  readonly #lateSends = new Map<Host, LateSends>();
  /** The first line that is too late for the term that the missing lines have reached. */
  #overdue: Place | undefined;
  /** By receiver: the last entry in a made-up send. That request may stand for a lost snapshot. */
  readonly #brought = new Map<number, number>();
  /** By server: the last entry in the requests of its made-up lines. It may store them later. */
  readonly #offered = new Map<Host, number>();
  #start: Assumed["start"];
  /** The committed entries that a late wire trace begins with, if it needs no other past. */
  readonly #oldEntries: number;
  readonly #oldChanges: Content[] = [];
  #lostLines = 0;
  /** The servers with made-up lines between the first line of the trace and their own first. */
  readonly #late: number[] = [];
  /** Whether the header or a line has had the voters of the start. */
  #areVotersLogged = true;

  constructor(start: Start, lines: Lines, context: Context) {
    const { voters, firstTerm } = start;
    const { header } = lines;
    this.hasPast = voters !== undefined;
    this.oldAcks = new OldAcks(context);
    this.#firstTerm = firstTerm;
    this.#voters = voters ?? header.voters;
    this.#isReachable = !this.hasPast || isReachable(start, header, context.spec);
    const isOpen = header.lateStart && header.format === "wire" && header.startIndex === undefined;
    this.#oldEntries = isOpen ? entriesIn(start.committed) : 0;
    this.#lines = lines;
    this.#header = header;
    this.#context = context;
  }

  /** A made-up line has only messages, and shows nothing of their entries. */
  buildLine(host: Host, receipts: unknown, sends: unknown): Line {
    const { server } = host;
    const read = (messages: unknown, end: "from" | "to") =>
      (list(messages, "the messages") as readonly Message[]).map((message) => {
        need(message[end] === server, "a made-up line has the message of another server");
        const { kind, to, term = 0, index = 0, count = 0 } = message;
        if (kind === "Entries" && term >= this.#firstTerm)
          this.#offered.set(host, Math.max(this.#offered.get(host) ?? 0, index + count));
        if (end === "from" && count > 0)
          this.#brought.set(to, Math.max(this.#brought.get(to) ?? 0, index + count));
        return { ...message, entries: undefined, configuration: undefined, values: 0 };
      });
    const empty = { isInitial: false, isRestart: false, asked: NONE, answered: NONE };
    const line = {
      ...empty,
      server,
      state: NO_STATE,
      received: read(receipts, "to"),
      sent: read(sends, "from"),
    };

    const isBeforeTrace = this.hasPast && this.#start === undefined;
    if (!isBeforeTrace && !this.#inGap.has(host)) this.#inGap.set(host, []);
    this.#inGap.get(host)?.push(line);
    return line;
  }

  /** Call it for each logged line, before its server takes it. */
  takeLogged(line: Line, host: Host): void {
    const { seq, isRestart, received, sent, state } = line;
    if (this.hasPast) this.#start ??= this.#endPast();
    this.#areVotersLogged ||= showVoters([...received, ...sent, state.log ?? {}], this.#voters);

    const isFirst = host.lastLine < 0;
    const mayHaveGap = this.#header.format === "wire" && !isFirst;
    const lost = mayHaveGap ? countLostLines(seq, host.seq) : 0;
    const isInOrder = lost > 0 || isNextSeq(seq, host.seq, host.seq === 0 || isRestart);
    need(isInOrder || (isFirst && this.#header.lateStart), "seq shows that a line is lost");
    const followsMissing = lost > 0 || (isFirst && this.hasPast);
    need(followsMissing || !this.#inGap.has(host), NOTHING_IS_LOST);
    host.seq = seq;
    host.followsHole = followsMissing;

    if (followsMissing) this.#endHole(host, lost);
    if (this.#lateSends.get(host)?.isOverdue(line)) this.#overdue ??= { ...this.#lines.place };
  }

  #endHole(host: Host, lost: number): void {
    const isFirst = host.lastLine < 0;
    this.#lateSends.set(host, new LateSends(this.#context.spec.of("currentTerm", host.server)));
    host.offers.loseTrack();
    if (isFirst) host.machine.loseTrack(this.#offered.get(host) ?? 0);
    else this.#closeGap(host, lost);
    if (this.#inGap.delete(host) && isFirst) this.#late.push(host.server);
  }

  /** The lines that the made-up messages leave free may have applied commands. */
  #closeGap(host: Host, lost: number): void {
    const { shape } = this.#lines;
    const place = { ...this.#lines.place };
    const overflow = () => {
      this.#overfull ??= place;
    };
    const used = shape.countLines(this.#inGap.get(host) ?? NONE);
    if (used > lost) overflow();

    this.#lostLines += lost;
    this.#context.reader.excuses.add("lostLines");
    const snapshot = this.#brought.get(host.server) ?? 0;
    host.machine.loseLines(shape.countCommands(lost, used), snapshot, overflow);
  }

  /**
   * Lets a line receive a message from before the trace that no step has sent. No step can use it.
   * The spec has no leader before the first term, and any later one must send its own requests.
   */
  requireOld({ kind, term = 0 }: Message): void {
    const isOfLeader = kind === "Entries" || kind === "Commit";
    const mayBeOld = this.hasPast && (!isOfLeader || term < this.#firstTerm);
    need(mayBeOld, "no earlier line sends this message", { cause: "unloggedSend" });
    this.#context.reader.leaveUnread("messages from before the trace that had no effect", term);
  }

  /** Undefined if the certificate assumes nothing. */
  finish(): Assumed | undefined {
    need(this.#inGap.size === 0, NOTHING_IS_LOST);
    need(this.#areVotersLogged, "the start has voters that neither the header nor a line has");
    need(this.#isReachable, NO_WITNESS.start, LACKS_WITNESS);
    Object.assign(this.#lines.place, this.#overfull ?? this.#overdue);
    need(this.#overfull === undefined, NO_WITNESS.gap, LACKS_WITNESS);
    need(this.#overdue === undefined, NO_WITNESS.term, LACKS_WITNESS);
    return this.#describe();
  }

  #describe(): Assumed | undefined {
    const { numbering, hasMinusOne } = this.#context.reader;
    const countsFromZero = numbering.positions === 1 && !hasMinusOne;
    const first = this.#start ?? this.#describeOldEntries();
    if (first === undefined && this.#lostLines === 0 && !countsFromZero) return undefined;

    const acknowledgements = this.oldAcks.list();
    const lateServers = this.#listNames(this.#late);
    const hasUnloggedChange = this.#oldChanges.some(({ firstLogged }) => firstLogged === undefined);
    const start = first && { ...first, hasUnloggedChange };
    return {
      ...(start && { start }),
      lostLines: this.#lostLines,
      lateServers,
      ...(acknowledgements.length > 0 && { acknowledgements }),
      ...(countsFromZero && { countsFromZero }),
    };
  }

  /** A commit that the trace shows first may lie among them, and then no step has made it. */
  #describeOldEntries(): Assumed["start"] {
    if (this.#oldEntries === 0) return undefined;
    return {
      hasUnloggedChange: false,
      committed: this.#context.reader.omitted.expand(this.#oldEntries),
      voters: this.#listNames(this.#voters),
      hasOtherVoters: false,
      leaders: [],
    };
  }

  #listNames(servers: readonly number[]): readonly string[] {
    return [...this.#context.reader.servers].flatMap(([name, it]) =>
      servers.includes(it) ? name : [],
    );
  }

  /** Committed entries of the past may have changed the voters. The trace must confirm the result. */
  #endPast(): Assumed["start"] {
    const { spec, reader, entries } = this.#context;
    const servers = [...reader.servers];
    const [, knower] =
      servers.find(([, it]) => spec.of("commitIndex", it) === spec.committed()) ?? [];

    const committed = knower === undefined ? 0 : spec.committed();
    for (let index = entries.committedAtStart + 1; index <= committed; index++) {
      const entry = spec.entry(knower as number, index);
      const content = entries.contentOf(entry);
      if (!content.isChange) continue;
      const { voters, newVoters } = votersOf(configurationOf(entry));
      this.#voters = newVoters.length > 0 ? newVoters : voters;
      this.#oldChanges.push(content);
      content.isUnloggedChange = false;
    }
    entries.committedAtStart = spec.committed();
    this.#areVotersLogged = isSame(this.#voters, this.#header.voters);

    return {
      hasUnloggedChange: false,
      committed: reader.omitted.expand(spec.committed()),
      voters: this.#listNames(this.#voters),
      hasOtherVoters: !isSame(this.#voters, this.#header.voters),
      leaders: servers
        .filter(([, it]) => spec.of<string>("role", it) === "Leader")
        .map(([name, it]) => [name, spec.of("currentTerm", it)]),
    };
  }
}

function showVoters(
  parts: readonly Pick<Message, "configuration" | "entries">[],
  voters: readonly number[],
): boolean {
  return parts.some(
    ({ configuration: it, entries = NONE }) =>
      isSame(it?.voters, voters) || isSame(it?.newVoters, voters) || showVoters(entries, voters),
  );
}

const NOTHING_IS_LOST = "the certificate makes up a line where none is lost";
