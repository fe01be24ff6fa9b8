/** The first term of a late trace. The entries of earlier terms are in the first state. */
import type { Line } from "../../kernel/read-line.ts";
import { byKey } from "../../violations/wire/collections.ts";
import { showsLeader } from "./made-up.ts";
import type { Opening, ServerOpening } from "./opening.ts";

/** The lowest term in which a logged line leads, follows, votes or campaigns. */
export function findFirstTerm({ tree: { terms }, servers }: Opening): number {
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
