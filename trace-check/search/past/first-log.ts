/** A logged state may show only where its log ends. Later lines show which log that is. */

import { byKey } from "../../../src/support/collections.ts";
import type { Line } from "../../kernel/read/read-line.ts";
import { findLastIndex } from "./made-up.ts";
import type { ServerOpening } from "./opening.ts";
import { chooseLonger, EMPTY, findEnd, type Log, type LogTree } from "./tree.ts";

/** The log after a server's first line. Undefined if that line does not show where it ends. */
export function findFirstLog(tree: LogTree, server: ServerOpening): Log | undefined {
  const end = findEnd(server.lines[0]?.state ?? {});
  if (end === undefined) return undefined;

  // So many of its entries have stayed, and of these so many are known.
  let kept = end;
  let known = EMPTY;
  let replacement: Log | undefined;
  for (const [number, line] of server.lines.entries()) {
    const { log, snapshotIndex = 0 } = line.state;
    if (
      number > 0 &&
      line.received.some(({ kind, index }) => kind === "Commit" && index === snapshotIndex)
    )
      break;
    const unchanged = log === undefined ? (findEnd(line.state) ?? kept) : log.from - 1;
    if (number > 0 && unchanged < kept) {
      kept = unchanged;
      const term = log?.entries[0]?.term;
      replacement = term ? { index: kept + 1, term } : undefined;
    }

    for (const shown of listShown(tree, server, line))
      known = chooseLonger(known, tree.cut(shown, kept));
    if (known.index >= kept) break;
  }
  if (known.index === end) return known;

  const fits = (log: Log) => tree.has(log, known) && !(replacement && tree.has(log, replacement));
  const logs = byKey(tree.terms)
    .filter(([term, { leader }]) => leader > 0 && term <= server.highestTerm)
    .map(([term]) => tree.cut(tree.findLog(term), end));
  // If no leader shows so long a log, an old one has written more than any line names.
  const extended = logs.map(({ term }) => ({ index: end, term: Math.max(1, term) }));
  return (
    logs.find((log) => log.index === end && fits(log)) ??
    extended.find(fits) ?? { index: end, term: Math.max(1, known.term) }
  );
}

/** The beginnings of its server's log that a line shows. */
function listShown(tree: LogTree, { answered }: ServerOpening, { state, sent }: Line): Log[] {
  const { log, lastLogTerm, role, currentTerm = 0, commitIndex = 0, snapshotIndex = 0 } = state;
  const end = findEnd(state) ?? 0;
  const lastTerm = log?.entries.at(-1)?.term ?? lastLogTerm;
  const shown = lastTerm ? [{ index: end, term: lastTerm }] : [];
  if (role === "Leader") shown.push(tree.cut(tree.findLog(currentTerm), end));

  for (const message of sent) {
    const { kind, term = 0, index, indexTerm = 0 } = message;
    if (kind === "Ask") shown.push({ index: index ?? 0, term: indexTerm });
    if (kind === "Ack")
      shown.push(
        tree.cut(tree.findLog(term), index ?? findLastIndex(answered.get(message) ?? message)),
      );
  }
  return [...shown, tree.cut(tree.trunk, Math.max(commitIndex, snapshotIndex))];
}
