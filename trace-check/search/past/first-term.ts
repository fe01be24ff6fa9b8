/** The first term of a late trace. The entries of earlier terms are in the first state. */

import { byKey } from "../../../src/support/collections.ts";
import { FOUNDING_TERM } from "../../kernel/missing/reachable.ts";
import type { Line } from "../../kernel/read/read-line.ts";
import { showsLeader } from "./made-up.ts";
import type { Opening, ServerOpening } from "./opening.ts";

/**
 * A term is summarized only if most voters may have left it. Otherwise their states show its votes, so
 * its election must be played.
 */
export function findFirstTerm(opening: Opening): number {
  const { tree, header } = opening;
  let first = findActiveTerm(opening);
  for (const [term, { high }] of byKey(tree.terms).reverse()) {
    const behind = header.voters.filter((it) => opening.get(it).highestTerm <= term);
    const isOpen = high > 0 && 2 * behind.length >= header.voters.length;
    if (term < first && isOpen && !looksFounded(opening, term)) first = term;
  }
  return first;
}

/** Whether the entries of a term may be those with which new servers begin: one for each voter at most. */
function looksFounded({ tree, header }: Opening, term: number): boolean {
  const { high, logged, changes } = tree.get(term);
  return term === FOUNDING_TERM && high <= header.size && logged.size === changes.size;
}

/** The lowest term in which a logged line leads, follows, votes or campaigns. */
function findActiveTerm({ tree: { terms }, servers }: Opening): number {
  let first = 1 + (byKey(terms).findLast(([, { leader }]) => leader > 0)?.[0] ?? 0);
  for (const server of servers)
    for (const line of server.lines) {
      const led = listLedTerms(server, line).filter((term) => terms.get(term)?.leader);
      // A server that votes or campaigns may get its entries only afterwards.
      const ballots = line.sent.filter(({ kind }) => kind === "Ask" || kind === "Vote");
      first = Math.min(first, ...led, ...ballots.map(({ term }) => term || 1));
    }
  return first;
}

function listLedTerms({ answered }: ServerOpening, { received, sent, state }: Line): number[] {
  const { role, currentTerm } = state;
  const taken = received.filter(
    ({ kind, term }) => kind === "Commit" || (kind === "Entries" && term === currentTerm),
  );
  const shown = sent.filter(showsLeader).map((it) => answered.get(it) ?? it);
  const terms = [...taken, ...shown].map(({ term = 0 }) => term);
  return role === "Leader" ? [...terms, currentTerm ?? 0] : terms;
}
