/** Learns from a run who serves reads besides the leader. Many correct Rafts serve none there. */
import type { AdapterHost } from "./host.ts";
import type { Configuration, Members } from "./members.ts";
import type { MoveRecord } from "./move-record.ts";

type Standing = "voter" | "learner";

/**
 * Watches one run for the servers that serve reads without leading. For example, the follower s2
 * serves a read in the middle of a run. The closing phase then expects s2 to serve one again. A
 * follower that has never served one may reject them all.
 */
export class ReadService {
  readonly #members: Members;
  /** By id: who got each read first, in which term and standing. */
  readonly #askedAt = new Map<string, string>();
  /** Such as "s2 learner". Servers may differ by design, as a witness does. */
  readonly #serving = new Set<string>();

  constructor(members: Members) {
    this.#members = members;
  }

  /** Whether this server has served a read in this run, as the voter or learner that it is now. */
  isExpectedOf(host: AdapterHost): boolean {
    const standing = this.#findStanding(host);
    return standing !== null && this.#serving.has(`${host.id} ${standing}`);
  }

  /** A server that has led since the request shows nothing about followers. */
  afterAnswer({ host, move, asked, answered = [] }: MoveRecord): void {
    const isNewRead = move?.type === "read" && !move.again;
    if (host.state.role !== "Follower" || (!isNewRead && answered.length === 0)) return;
    const standing = this.#findStanding(host);
    if (standing === null) return;

    const place = `${host.id} ${host.state.term} ${standing}`;
    if (isNewRead && asked) this.#askedAt.set(asked.id, place);
    if (answered.some(({ id, index }) => index !== undefined && this.#askedAt.get(id) === place))
      this.#serving.add(`${host.id} ${standing}`);
  }

  /** Null for a server that is no member, or whose standing is just changing. */
  #findStanding(host: AdapterHost): Standing | null {
    const all = this.#members.listUsable(host, 0);
    const votes = ({ voterSets }: Configuration) => voterSets.flat().includes(host.id);
    if (all.every(votes)) return "voter";
    return all.every((each) => each.members.includes(host.id) && !votes(each)) ? "learner" : null;
  }
}
