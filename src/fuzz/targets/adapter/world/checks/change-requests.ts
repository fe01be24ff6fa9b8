/** The changes of members that have an id, and whether their answers are true. */
import type { ClientAnswer } from "../../protocol/protocol.ts";
import type { AdapterHost } from "../host.ts";
import type { Configuration, Members } from "../members.ts";
import type { MoveRecord } from "../move-record.ts";
import type { AdvisedViolation } from "./extra-checker.ts";

/** The property that a false answer violates. */
export const CHANGE_ANSWER_IS_TRUE = "ChangeAnswerIsTrue";

const ADVICE =
  "A server should acknowledge a change only when the entry of that change is committed. If its entry is in the log and may still be committed, it should not reject the change, but leave it unanswered.";

export interface ChangeRequest {
  readonly id: string;
  readonly host: AdapterHost;
  readonly term: number;
  readonly voters: readonly string[];
  /** The last configuration in the server's log, and the last committed one, before the call. */
  readonly before: Configuration;
  readonly committedBefore: Configuration;
  /** The configuration that its call has appended. */
  entry: Configuration | null;
  /** False if that entry may be the work of an earlier request. */
  readonly ownsEntry: boolean;
  answer: ClientAnswer | null;
}

/**
 * Follows the changes of one run. For example, s1 gets the change "m1", and appends entry 4 with
 * new voters. A later leader replaces that entry with a command. If s1 answers "m1" with index 4
 * when it applies that command, the answer is false.
 */
export class ChangeRequests {
  readonly all: ChangeRequest[] = [];
  readonly #members: Members;
  #idCount = 0;

  constructor(members: Members) {
    this.#members = members;
  }

  newId(): string {
    return `m${++this.#idCount}`;
  }

  /** Whether this answer is for a change. */
  has({ id }: ClientAnswer): boolean {
    return this.all.some((each) => each.id === id);
  }

  beforeMove({ call, host }: MoveRecord): void {
    if (call?.do !== "change" || call.id === undefined) return;
    const { term } = host.state;
    const before = this.#members.lastInLog(host);
    const waits = this.all.some((it) => it.host === host && it.term === term && it.answer === null);
    this.all.push({
      id: call.id,
      host,
      term,
      voters: call.voters,
      before,
      committedBefore: this.#members.committed,
      entry: null,
      ownsEntry: !waits && before.voterSets.length === 1,
      answer: null,
    });
  }

  /**
   * Call it once `Members` has the state of the answer.
   *
   * @param shift what must be added to an index of the Raft, so that it counts from 1
   */
  check(
    { call, host }: MoveRecord,
    answers: readonly ClientAnswer[],
    shift: number,
  ): AdvisedViolation | null {
    const asked = this.all.at(-1);
    if (asked === undefined) return null;
    const last = this.#members.lastInLog(host);
    if (call?.do === "change" && call.id === asked.id && last.index > asked.before.index)
      asked.entry = last;

    for (const request of this.all) {
      const answer = answers.find(({ id }) => id === request.id);
      if (answer !== undefined) request.answer = answer;
      if (!this.#members.knowsLogs) continue;
      const explanation =
        answer?.index === undefined
          ? this.#findCommitOfRejected(request)
          : this.#findFalseSuccess(host, request, answer.index, shift);
      if (explanation !== null)
        return { property: CHANGE_ANSWER_IS_TRUE, explanation, advice: ADVICE };
    }
    return null;
  }

  /** Whether the entry that a request has appended is committed. */
  isCommitted({ entry }: ChangeRequest): boolean {
    return this.#members.history.some((it) => it.index === entry?.index && it.term === entry.term);
  }

  #findFalseSuccess(host: AdapterHost, request: ChangeRequest, index: number, shift: number) {
    const { id, entry, ownsEntry, committedBefore, voters } = request;
    const says = `${host.id} acknowledges the change ${id} with index ${index}`;
    if (index > this.#members.commitIndex) return `${says}, which no server has committed`;

    const configurations = this.#members.listBetween(0, index + shift);
    const later = configurations.filter((each) => each.index > committedBefore.index);
    const isMade = later.some((it) => entry === null || !ownsEntry || haveSameGoal(it, entry));
    // A change that asks for the present voters may need no entry.
    const isNeedless = haveSameGoal(later.at(-1) ?? committedBefore, { voterSets: [voters] });
    return isMade || isNeedless ? null : `${says}, but no committed entry up to there makes it`;
  }

  #findCommitOfRejected(request: ChangeRequest): string | null {
    const { id, host, answer, entry, ownsEntry, before, voters } = request;
    if (!answer?.refused || entry === null || !ownsEntry || !this.isCommitted(request)) return null;
    // A Raft may add a new voter as a learner first, and give up if that does not catch up.
    const isPreparation =
      haveSameGoal(entry, before) && entry.learners.some((each) => voters.includes(each));
    if (isPreparation) return null;
    return `${host.id} has rejected the change ${id}, but its entry ${entry.index} is committed`;
  }
}

/** Whether two configurations have the same voters, once a joint phase is over. */
function haveSameGoal(...both: Pick<Configuration, "voterSets">[]): boolean {
  const [one, other] = both.map(({ voterSets }) => voterSets.at(-1)?.toSorted().join());
  return one === other;
}
