/**
 * Some leaders send their commit index only in heartbeats, and 0 beside entries. Such a 0 does not
 * show what the leader knew before the trace. Its first heartbeat does.
 */
import type { Message } from "../../kernel/read/read-message.ts";
import type { Opening, ServerOpening } from "./opening.ts";

/**
 * By server: what it may have known to be committed before the trace, although it first sends 0.
 *
 * @param assumesDesign only for advice, because such a past may excuse a bug
 */
export function findOldCommits(
  opening: Opening,
  assumesDesign: boolean,
): ReadonlyMap<number, number> {
  const isDesign = assumesDesign || opening.servers.some(fallsBackToZero);
  const found = opening.servers.map((it) => [it.id, findOldCommit(opening, it, isDesign)] as const);
  return new Map(found.filter(([, index]) => index > 0));
}

/**
 * After an acknowledgement, the commit may rest on too few of them, or on an entry of an earlier term
 * (Figure 8 of the paper). No past may excuse that, unless the lines show the design.
 */
function findOldCommit({ tree }: Opening, { lines }: ServerOpening, isDesign: boolean): number {
  let first: Message | undefined;
  for (const { received, sent, state } of lines) {
    if (state.commitIndex !== undefined) return 0;
    if (first && !isDesign && received.some(({ kind }) => kind === "Ack")) return 0;

    for (const request of sent.filter(({ kind }) => kind === "Entries")) {
      const { leaderCommit = 0, count, term = 0 } = request;
      if (leaderCommit === 0) {
        if (count) first ??= request;
        continue;
      }

      // An entry that it has sent within the trace needs logged acknowledgements.
      const lastOld = Math.max(first?.index ?? 0, tree.get(term).base?.index ?? 0);
      return first && !count && leaderCommit <= lastOld ? leaderCommit : 0;
    }
  }
  return 0;
}

/** Whether a leader sends 0 beside entries, after it has sent a higher commit index in that term. */
function fallsBackToZero({ lines }: ServerOpening): boolean {
  let shownIn: number | undefined;
  for (const { kind, term, count, leaderCommit } of lines.flatMap(({ sent }) => sent)) {
    if (kind !== "Entries") continue;
    if (leaderCommit) shownIn = term;
    else if (count && term === shownIn) return true;
  }
  return false;
}
