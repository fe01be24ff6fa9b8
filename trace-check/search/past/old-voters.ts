/**
 * Who has elected the first leader of a late trace. The header has the voters at the first line,
 * but that leader may have changed them in old entries, of which the trace shows few or none.
 */
import { isSame } from "../../kernel/read/json.ts";
import type { Voters } from "../../kernel/read/read-entry.ts";
import { areSame } from "../wire/log-tree.ts";
import { mayFollow } from "../wire/quorums.ts";
import type { Demands } from "./demands.ts";
import type { Opening } from "./opening.ts";
import type { Log, LogTree } from "./tree.ts";

type Servers = readonly number[];

export interface OldVoters {
  /** Those of the first election. */
  readonly voters: Servers;
  /** By index: the changes in entries of the first term that no line has. */
  readonly changes: ReadonlyMap<number, Voters>;
}

/** The voters after an entry. */
interface Shown extends Log {
  readonly voters: Voters;
}

/** The likeliest come first. @param committed before the trace, and by the end of the first term */
export function listOldVoters(demands: Demands, committed: Log): readonly OldVoters[] {
  const { opening, firstTerm } = demands;
  const { tree } = opening;
  const isOwn = ({ term }: Log) => term === firstTerm;
  const change = tree.listVoters(committed).at(-1);
  const isJoint = change !== undefined && isOwn(change) && change.voters.newVoters.length > 0;
  const settled = isJoint ? tree.cut(committed, change.index - 1) : committed;

  const present = listPresentVoters(opening, settled);
  if (!isOwn(settled)) return present.map((voters) => ({ voters, changes: new Map() }));

  const shown = listShown(tree, settled);
  return present.flatMap((voters) => {
    const path = [...shown.filter(isOwn), { ...settled, voters: { voters, newVoters: [] } }];
    const earliest = (path[0] as Shown).voters.voters;
    const inherited = path.length > 1 ? shown.filter((it) => !isOwn(it)).slice(-1) : [];
    const electors = [
      earliest,
      ...inherited.map((it) => findLastSet(it.voters)),
      ...listFounders(demands, earliest),
    ];
    return electors.flatMap((first) => connect(tree, first, path) ?? []);
  });
}

function listShown(tree: LogTree, log: Log): Shown[] {
  const all = [...tree.listVoters(log), ...tree.listVoters(log, "snapshots")];
  return all.sort((a, b) => a.index - b.index);
}

/** The sets of voters that may be in force after the committed entries. */
function listPresentVoters({ tree, header }: Opening, committed: Log): Servers[] {
  const later = tree.listVoters(tree.trunk).filter(({ index }) => index > committed.index);
  const next = later[0]?.voters;
  // A joint phase has the voters before it as its first set.
  const before = next?.newVoters.length ? next.voters : [];

  // An entry that no line has may have replaced an old change. Its few voters would excuse any commit.
  const last = listShown(tree, committed).at(-1);
  const isHeaderLater = later.some(({ voters }) => isSame(voters.voters, header.voters));
  const counts = last !== undefined && (isHeaderLater || tree.isLoggedAfter(committed, last.index));
  const logged = counts ? [last.voters.voters, last.voters.newVoters] : [];

  return [before, ...logged, header.voters].filter((voters) => voters.length > 0);
}

/** If half of the voters show no vote in the first term, they must have joined after its election. */
function listFounders({ opening, firstTerm }: Demands, voters: Servers): Servers[] {
  const founders = voters.filter((voter) => {
    const state = opening.get(voter).lines[0]?.state;
    return state?.currentTerm !== firstTerm || state.votedFor !== 0;
  });
  return founders.length > 0 && 2 * founders.length <= voters.length ? [founders] : [];
}

/**
 * Leads from the first voters through all that lines show. Where no logged change does that, two
 * unlogged entries become a joint phase and its end. Undefined if there are no two.
 */
function connect(tree: LogTree, voters: Servers, path: readonly Shown[]): OldVoters | undefined {
  const changes = new Map<number, Voters>();
  let now: Shown = { ...tree.findBase(path[0] as Shown), voters: { voters, newVoters: [] } };

  for (const next of path) {
    const own = tree.get(next.term);
    const isChange = next.index > now.index && own.changes.has(next.index);
    if (!(isChange ? mayFollow : areSame)(now.voters, next.voters)) {
      const free: number[] = [];
      for (let index = now.index + 1; index <= next.index && free.length < 2; index++)
        if (!own.logged.has(index)) free.push(index);
      const [begin, end] = free;
      if (begin === undefined || end === undefined) return undefined;

      changes.set(begin, { voters: findLastSet(now.voters), newVoters: next.voters.voters });
      changes.set(end, next.voters);
    }
    now = next;
  }
  return { voters, changes };
}

function findLastSet({ voters, newVoters }: Voters): Servers {
  return newVoters.length > 0 ? newVoters : voters;
}
