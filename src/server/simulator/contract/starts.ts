/** Rules 1 and 5: what a server starts with. */
import type { PersistentState, ServerOptions } from "../../../core/index.ts";
import type { Cluster } from "./cluster.ts";
import type { Report } from "./report.ts";
import { RULE } from "./report.ts";
import { describe, type States, summaryOf } from "./states.ts";

/** What is known of a folder. It outlasts the processes on it, and a loss of power. */
export interface Folder {
  /** Those of its last server; null if it has had none. */
  states: States | null;
  /** The messages that its servers have made and not sent, by `textOf`. */
  readonly unsent: Set<string>;
  /** Whether `restore` or `recover` has written it since. */
  beginsHistory: boolean;
  /** Whether a bad disk or the operator has ever changed one of its files. */
  isDamaged(): boolean;
}

interface Start {
  readonly cluster: Cluster;
  readonly folder: Folder;
  hasHiddenDamage(): boolean;
}

/**
 * Checks a `createServer`, or with `stored` a `restart`. A new folder must give an empty state, and a
 * used one a state of its last server. Where the operator or a bad disk has made that impossible, the
 * start is only counted as outside the contract.
 */
export function checkStart(
  report: Report,
  start: Start,
  options: ServerOptions,
  stored: PersistentState | undefined,
): void {
  const { cluster, folder } = start;
  checkOptions(report, cluster, options);
  const isKnown = cluster.names.has(options.id);
  cluster.names.add(options.id);
  // The cases are: a folder that `restore` or `recover` has written; one that no server has used; a
  // restart on a used one; and a `createServer` on a used one, which only damage excuses.
  if (folder.beginsHistory) {
    folder.beginsHistory = false;
    report.countOutside("a server starts from what restore or recover has written");
  } else if (folder.states === null) {
    const { currentTerm = 0, lastIndex = 0 } = stored ? summaryOf(stored) : {};
    if (currentTerm > 0 || lastIndex > 0)
      report.breaks(RULE.restart, "restarts, but has never run");
    else if (isKnown) report.countOutside("a name starts again with an empty folder");
  } else if (stored !== undefined) checkStored(report, start, folder.states, stored);
  else if (folder.isDamaged()) report.countOutside("a name starts again with an empty folder");
  else report.breaks(RULE.oneServer, "is created a second time");
}

function checkOptions(report: Report, cluster: Cluster, options: ServerOptions): void {
  const { id, servers, joins = false } = options;
  if (options.rules !== undefined) report.breaks(RULE.oneServer, "gets rules of its own");
  if (servers.includes(id) === joins)
    report.breaks(RULE.oneServer, "must either be a first voter or join");
  // Only the first voters must agree on `servers`.
  if (joins) return;
  const voters = servers.toSorted().join(", ");
  cluster.firstVoters ??= voters;
  if (voters === cluster.firstVoters) return;
  report.breaks(
    RULE.oneServer,
    `gets the first voters ${voters}, and another one got ${cluster.firstVoters}`,
  );
}

/**
 * Rule 5 of the host's contract: a restart gets the state after some step, and not before a step
 * that the host has relied on.
 */
function checkStored(report: Report, start: Start, states: States, stored: PersistentState): void {
  const state = states.lastEqualTo(stored);
  // The steps after `reliedOn` may be lost, because nothing that the host has done needs them.
  if (state >= states.reliedOn) {
    report.count("a server restarts");
    if (state < states.now) report.count("a restart takes steps back");
    if (state < states.executedFrom)
      report.count("a restart takes back the commit of an executed entry");
    return;
  }
  const got = `restarts with ${describe(summaryOf(stored))}`;
  if (start.hasHiddenDamage())
    report.countOutside("a server restarts with damage that it cannot notice");
  else if (state < 0) report.breaks(RULE.restart, `${got}, which is not its state after any step`);
  else
    report.breaks(RULE.restart, `${got}, but it has relied on ${states.describe(states.reliedOn)}`);
}
