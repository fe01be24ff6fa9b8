/** What the simulator checks in single answers, besides the specification. A run can go past each. */
import type { Call } from "../../../../../../trace-check/index.ts";
import type { SimulationParameters } from "../../../../moves/parameters.ts";
import type { Fields } from "../../protocol/answer.ts";
import type { ClientAnswer } from "../../protocol/protocol.ts";
import type { AdapterHost } from "../host.ts";
import type { MoveRecord } from "../move-record.ts";
import { CHANGE_ANSWER_IS_TRUE, type ChangeRequests } from "./change-requests.ts";
import type { RunTrace } from "./checked-trace.ts";
import type { Demands } from "./demands.ts";
import type { AdvisedViolation } from "./extra-checker.ts";
import { PRE_VOTE_NAMES, PreVoteRules, type WatchedCluster } from "./pre-vote-rules.ts";
import { MEMBERS_MATCH_LOG, ShownMembers } from "./shown-members.ts";
import type { Skips } from "./skips.ts";

/** `--allow` takes these names. */
export const OWN_CHECKS: readonly string[] = [
  MEMBERS_MATCH_LOG,
  CHANGE_ANSWER_IS_TRUE,
  ...PRE_VOTE_NAMES,
];

interface Cluster extends WatchedCluster {
  readonly parameters: SimulationParameters;
  readonly demands: Demands;
  readonly changes: ChangeRequests;
  readonly trace: RunTrace;
  readonly skips: Skips;
  noteProgress(kind: string, text: string): void;
  fail(violation: AdvisedViolation): void;
}

/** The checks of one run. */
export class OwnChecks {
  readonly #cluster: Cluster;
  readonly #isOn: boolean;
  readonly #shownMembers: ShownMembers | null;
  #preVotes: PreVoteRules | null = null;

  /** @param isOn false in a search for harm. No such failure is harm yet, so it goes past them */
  constructor(cluster: Cluster, { isOn }: { isOn: boolean }) {
    const { demands, parameters, members, hosts } = cluster;
    this.#cluster = cluster;
    this.#isOn = isOn;
    const servers = hosts.map(({ id }) => id);
    this.#shownMembers =
      isOn && demands.shownMembers && parameters.firstVoters > 0
        ? new ShownMembers(members, servers, (kind, text) => cluster.noteProgress(kind, text))
        : null;
  }

  /** Call it for each answer, once its offers are read. */
  beforeAnswer(record: MoveRecord): void {
    if (!this.#isOn || !this.#cluster.offers.preVotes) return;
    this.#preVotes ??= new PreVoteRules(this.#cluster);
    this.#preVotes.beforeAnswer(record);
  }

  /** Checks the pre-votes of a line, and its answers to changes of members. */
  checkLine(record: MoveRecord, line: Call, answered: readonly ClientAnswer[]): void {
    const { offers, changes, trace, parameters } = this.#cluster;
    if (!offers.preVotes && changes.all.length === 0) return;
    const { positions, progress } = trace.shifts;
    const broken = offers.preVotes ? this.#preVotes?.check(record, line, positions) : [];
    for (const violation of broken ?? []) this.#failUnlessSkipped(violation);
    if (parameters.firstVoters > 0)
      this.#failUnlessSkipped(changes.check(record, answered, Math.max(positions, progress)));
  }

  /** Compares the members that a state shows with those of the log. */
  compareMembers(host: AdapterHost, state: Fields): void {
    if (this.#shownMembers === null) return;
    const { positions, progress } = this.#cluster.trace.shifts;
    this.#failUnlessSkipped(this.#shownMembers.compare(host, state, Math.max(positions, progress)));
  }

  #failUnlessSkipped(violation: AdvisedViolation | null | undefined): void {
    if (!violation || !this.#isOn) return;
    const { skips } = this.#cluster;
    const { property, narrowName = property } = violation;
    if (!skips.skipCheck(narrowName) && !skips.skipCheck(property)) this.#cluster.fail(violation);
  }
}
