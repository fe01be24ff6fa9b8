/** Gives the search for wire traces a trace with made-up lines, and translates its moves back. */
import type { MessageName, Move } from "../../kernel/certificate.ts";
import type { OmittedRuns } from "../../kernel/missing/omitted.ts";
import type { Lines } from "../../kernel/read/lines.ts";
import { PackedLines } from "../../kernel/read/packed-lines.ts";
import type { Line } from "../../kernel/read/read-line.ts";
import type { Message } from "../../kernel/read/read-message.ts";
import { type FindLimit, readLimits } from "../wire/limits.ts";
import { type Part, searchWire } from "../wire/search.ts";
import { Stuck } from "../wire/stuck.ts";
import { fillGaps } from "./gaps/fill.ts";
import { writeAssumption } from "./made-up.ts";
import { NamedIndexes } from "./omitted.ts";
import { Opening } from "./opening.ts";
import { type Past, proposePasts } from "./plan.ts";

/** What a search makes up. */
export interface Missing {
  readonly past: Past | undefined;
  readonly hasGaps: boolean;
  readonly hasExcusedReceipt: boolean;
}

/** It takes the place of a receipt that the search must not wait for. */
const IDLE: Message = { kind: "Other", from: 0, to: 0, term: undefined };

/** @param limit no run reaches beyond this index */
export function findOmitted({ packed, header }: Lines, limit: number): OmittedRuns {
  const named = new NamedIndexes();
  named.name(header.startIndex);
  for (let position = 0; position < packed.length; position++) named.add(packed.read(position));
  return named.listOmitted(limit);
}

export function listPasts({ packed, header }: Lines, assumesOldCommits = false): Iterable<Past> {
  const opening = new Opening();
  for (let position = 0; position < packed.length; position++)
    opening.add(packed.read(position), packed.locate(position)[0], position);
  opening.close(header);
  return proposePasts(opening, { assumesOldCommits });
}

/** `searchWire`, with the lines that are missing. @throws Stuck */
export function* searchCompleted(
  lines: Lines,
  { past, hasGaps, hasExcusedReceipt }: Missing,
  window: number,
): Generator<Part> {
  const { servers } = lines.reader;
  if (past === undefined && !hasGaps && !hasExcusedReceipt) {
    const { header, packed } = lines;
    return yield* searchWire(
      { header, packed, servers, readLimits: (it) => readLimits(lines, it) },
      window,
    );
  }

  const header = { ...lines.header, voters: past?.start.voters ?? lines.header.voters };
  const read = (position: number): Line => {
    const line = lines.packed.read(position);
    const idle = past?.idle.get(position);
    if (idle === undefined) return line;
    return { ...line, received: line.received.map((it, at) => (idle.includes(at) ? IDLE : it)) };
  };
  const preface = past ? [...past.lines, ...past.leadIns.flat()] : [];
  const rest = hasGaps
    ? fillGaps({ header, start: past?.start, preface, read }, lines)
    : Array.from({ length: lines.packed.length }, (_, position) => position);
  const all = [...preface, ...rest];
  const packed = new PackedLines();
  for (const line of all) packed.add(0, 0, typeof line === "number" ? read(line) : line);

  const readMoved = (start: number): FindLimit => {
    const findLimit = readLimits(lines, start);
    return (position) => {
      const line = all[position];
      return typeof line === "number" ? findLimit(line) : undefined;
    };
  };

  try {
    for (const part of searchWire(
      { header, packed, servers, readLimits: readMoved },
      window,
      past?.start,
    )) {
      const moves = hasExcusedReceipt ? requireEndedSenders(part.moves, packed) : part.moves;
      yield { ...part, moves: translate(moves, all) };
    }
  } catch (stuck) {
    if (!(stuck instanceof Stuck) || stuck.position < 0) throw stuck;
    const line = all[stuck.position];
    if (typeof line === "number") throw new Stuck(line, stuck.reason, stuck.cause);
    const next = all.slice(stuck.position).find((it) => typeof it === "number");
    throw new Stuck(
      next ?? -1,
      `no run was found for the missing lines before this one: ${stuck.reason}`,
      "missingLines",
    );
  }
}

/**
 * The rules have let a receipt go, because its send may lie in the missing lines. So that send must
 * not be put after the last line of a server that logs further lines.
 *
 * @throws Stuck
 */
function* requireEndedSenders(parts: Part["moves"], packed: PackedLines): Part["moves"] {
  for (const moves of parts) {
    if (moves[0]?.[0] === "lost") {
      const [, sender, , [receipt]] = moves[0] as Extract<Move, { 0: "lost" }>;
      for (let position = receipt + 1; position < packed.length; position++)
        if (packed.read(position).server === sender) throw Stuck.withoutSend(receipt);
    }
    yield moves;
  }
}

function* translate(
  parts: Part["moves"],
  all: readonly (number | Line)[],
): Generator<readonly Move[]> {
  const rename = ([position, offset]: MessageName): MessageName[] => {
    const line = all[position];
    return typeof line === "number" ? [[line, offset]] : [];
  };
  for (const [first, ...others] of parts) {
    const [name, subject, received, sent] = first as [string, number, MessageName[], MessageName];
    const line = all[subject] as number | Line;
    if (name === "lost")
      yield [[name, subject, received.flatMap(rename), ...rename(sent)], ...others];
    else yield [typeof line === "number" ? ["begin", line] : writeAssumption(line), ...others];
  }
}
