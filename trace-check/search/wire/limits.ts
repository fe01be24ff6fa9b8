/**
 * The search counts a reply without matchIndex for as much as it can. The kernel holds it to the end
 * that its server has shown in a pre-vote or a rejection. So the search asks for that limit first.
 */

import { Losses } from "../../kernel/missing/losses.ts";
import { countLostLines } from "../../kernel/read/decode.ts";
import type { Lines } from "../../kernel/read/lines.ts";
import { Rejection } from "../../kernel/verdict.ts";

/** By the position of a line: the highest index that such a reply in it can acknowledge. */
export type FindLimit = (position: number) => number | undefined;

/** @param start how many entries new servers begin with */
export function readLimits(lines: Lines, start: number): FindLimit {
  const { packed, reader, header } = lines;
  if (!reader.logEnds.hasAny) return () => undefined;

  const limits = new Map<number, number>();
  const losses = new Losses(lines, header.lateStart ? 0 : start);
  const seqs: (number | undefined)[] = [];
  try {
    for (let position = 0; position < packed.length; position++) {
      const line = packed.read(position);
      const { server, seq } = line;
      // Whether a candidate may claim an entry depends on steps, and changes no limit.
      const sent = line.sent.filter(({ kind }) => kind !== "Ask");
      losses.takeLine({ ...line, sent }, { followsHole: countLostLines(seq, seqs[server]) > 0 });
      seqs[server] = seq;

      const reply = sent.findLast(({ kind, index }) => kind === "Ack" && index === undefined);
      const limit = reply ? losses.findLimit(server, reply.term ?? 0) : Number.POSITIVE_INFINITY;
      if (Number.isFinite(limit)) limits.set(position, limit);
    }
  } catch (error) {
    // No certificate gets past this line, and the kernel will say why.
    if (!(error instanceof Rejection)) throw error;
  }
  return (position) => limits.get(position);
}
