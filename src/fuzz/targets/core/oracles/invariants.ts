import type { Entry, ServerId, Term } from "../../../../core/index.ts";
import { Verdict, type Violation } from "../../../moves/violation.ts";
import type { StepRecord } from "../step-record.ts";
import { type ClusterView, createClusterView, updateView } from "./cluster-view.ts";
import { checkCommitment } from "./commitment.ts";
import { checkElections } from "./elections.ts";
import { checkLogs, type KnownEntries } from "./logs.ts";
import { checkMembers } from "./members.ts";
import { checkProgress } from "./progress.ts";
import { checkReads, type WaitingReads } from "./reads.ts";
import { checkSnapshots } from "./snapshots.ts";

/**
 * Checks the properties of `spec/RaftProperties.tla` and its extensions on every step of a
 * simulated cluster. Most checks look only at what the step changed, so their cost does not grow
 * with the execution. The checks share no code with the core. They see only the disks and the
 * records of the steps.
 */
export class Invariants {
  readonly #view: ClusterView;
  readonly #known: KnownEntries = [];
  readonly #reads: WaitingReads = new Map();

  /**
   * @param logs the durable log of each server, which the caller changes in place
   * @param verdict gets the violations
   * @param firstVoters the first voters; null if the members never change
   */
  constructor(
    names: readonly ServerId[],
    logs: readonly (readonly Entry[])[],
    verdict: Verdict = new Verdict(),
    firstVoters: readonly ServerId[] | null = null,
  ) {
    this.#view = createClusterView(names, logs, firstVoters, verdict);
  }

  /** The committed entries, in the order of the log. */
  get committed(): ClusterView["committed"] {
    return this.#view.committed;
  }

  /** The index of the server that won the election of a term. */
  leaderOf(term: Term): number | undefined {
    return this.#view.leaders.get(term);
  }

  /** Checks a step whose log is on disk already. @returns the first violation ever; null for none */
  check(record: StepRecord): Violation | null {
    const view = this.#view;
    const before = view.servers[record.serverIndex];
    if (before === undefined) return view.verdict.violation;
    checkElections(view, before, record);
    if (record.logChangedFrom > 0) checkLogs(view, this.#known, before, record);
    // This extends `view.committed`, which the checks below read.
    checkCommitment(view, before, record);
    if (view.firstVoters !== null) checkMembers(view, record);
    checkProgress(view, before, record);
    if (record.snapshotIndex > 0 || before.snapshotIndex > 0) checkSnapshots(view, before, record);
    if (record.round > 0) checkReads(view, this.#reads, record);
    // This overwrites `before`, so it must come last.
    updateView(view, before, record);
    return view.verdict.violation;
  }
}
