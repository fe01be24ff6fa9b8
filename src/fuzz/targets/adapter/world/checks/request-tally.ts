/** Counts the requests of one run by their kind, and what came of them. */
import type { Summary } from "../../protocol/answer.ts";
import type { AdapterHost } from "../host.ts";
import type { Configuration, Members } from "../members.ts";
import type { MoveRecord } from "../move-record.ts";
import type { ClientRequest } from "../requests.ts";
import type { RunTrace } from "./checked-trace.ts";
import type { RequestCount, RequestCounts, RequestKind } from "./request-counts.ts";

interface Cluster {
  readonly hosts: readonly AdapterHost[];
  readonly members: Members;
  readonly trace: RunTrace;
}

/** A transfer that was asked for. */
interface Transfer {
  readonly kind: RequestKind;
  readonly term: number;
  /** Whether the target has got a TimeoutNow, or has campaigned at some other message. */
  isPrompted: boolean;
}

type Counts = Partial<Record<RequestKind, Record<keyof RequestCount, number>>>;

/**
 * Counts what one run has asked for, and what was done. For example, the leader is asked to hand
 * over to s3. That is one `transfer` asked. It is done only if s3 gets a TimeoutNow, or campaigns
 * at another message, and then leads a later term. If s3 wins by its own timer, it is not.
 */
export class RequestTally {
  readonly #counts: Counts = {};
  /** The commands, and the reads that no client has repeated. */
  readonly #ofClients = new Map<ClientRequest, RequestKind>();
  /** By target: the last transfer. */
  readonly #transfers = new Map<string, Transfer>();
  /** By term. */
  readonly #leaders = new Map<number, string>();
  #showsSnapshots = false;

  beforeMove({ call, host, asked, move }: MoveRecord, cluster: Cluster): void {
    const ask = (kind: RequestKind, { isAlone = false } = {}) => {
      const count = findCount(this.#counts, kind);
      count.asked++;
      if (!isStableFor(host, cluster)) return;
      count.askedWhileStable++;
      if (isAlone) count.askedAlone++;
    };

    if (asked !== undefined) {
      const read = host.leads ? "read" : "followerRead";
      const kind = asked.command === null ? read : "command";
      if (move?.type !== "read" || !move.again) {
        ask(kind);
        this.#ofClients.set(asked, kind);
      } else if (asked.answer?.index === undefined) this.#ofClients.delete(asked);
    } else if (call?.do === "snapshot") ask("snapshot");
    else if (call?.do === "change") {
      const wanted = { voterSets: [call.voters], learners: call.learners };
      const kinds = listChanges(cluster.members.lastInLog(host), wanted, host.id);
      for (const kind of kinds) ask(kind, { isAlone: !kinds.has("changeSeveral") });
    } else if (call?.do === "handover" && host.voters.includes(call.to)) {
      const kind = host.leads ? "transfer" : "followerTransfer";
      ask(kind);
      this.#transfers.set(call.to, {
        kind,
        term: host.state.term,
        isPrompted: false,
      });
    }
  }

  afterAnswer(record: MoveRecord, before: Summary): void {
    const { host, call, lines } = record;
    const isReceipt = lines?.[0]?.received?.type === "InstallSnapshotRequest";
    const hasCompacted = call?.do !== "start" && host.state.snapshotIndex > before.snapshotIndex;
    // An adapter that shows its whole log shows a snapshot only by sending it.
    this.#showsSnapshots ||= host.state.snapshotIndex > 0;
    const isNew = isReceipt ? !this.#showsSnapshots : hasCompacted;
    if (isNew) findCount(this.#counts, "snapshot").done++;

    if (host.leads) this.#leaders.set(host.state.term, host.id);
    this.#followTransfer(record, before);
  }

  /** A target that wins by its own election timer shows no transfer. */
  #followTransfer({ host, received, lines }: MoveRecord, before: Summary): void {
    const transfer = this.#transfers.get(host.id);
    if (transfer === undefined) return;

    const { role, term } = host.state;
    const campaigns = before.role === "Follower" && role !== "Follower";
    const isTimeoutNow = /timeout.?now/i.test(`${received?.type} ${lines?.[0]?.received?.type}`);
    transfer.isPrompted ||= received !== undefined && (campaigns || isTimeoutNow);
    if (role !== "Leader") return;

    this.#transfers.delete(host.id);
    if (transfer.isPrompted && term > transfer.term) findCount(this.#counts, transfer.kind).done++;
  }

  /** The counts at the end of the run. */
  sumUp({ history }: Members): RequestCounts {
    const counts = structuredClone(this.#counts);
    for (const [{ isCommitted, answer }, kind] of this.#ofClients)
      if (isCommitted || answer?.index !== undefined) findCount(counts, kind).done++;

    const settled = history.filter(({ voterSets }) => voterSets.length === 1);
    for (const [position, after] of settled.entries()) {
      const before = settled[position - 1] ?? after;
      // Another leader may have ended a joint phase. The one that began it counts.
      const { term } = history[history.indexOf(before) + 1] ?? after;
      const kinds = listChanges(before, after, this.#leaders.get(term));
      for (const kind of kinds) {
        findCount(counts, kind).done++;
        if (!kinds.has("changeSeveral")) findCount(counts, kind).doneAlone++;
      }
    }
    return counts;
  }
}

function findCount(counts: Counts, kind: RequestKind) {
  counts[kind] ??= { asked: 0, askedWhileStable: 0, done: 0, askedAlone: 0, doneAlone: 0 };
  return counts[kind];
}

/** Whether a server is in the latest term, whose leader has no reason to put a request off. */
function isStableFor(
  { state: { term } }: AdapterHost,
  { hosts, members, trace }: Cluster,
): boolean {
  const leader = hosts.find(({ leads, state }) => leads && state.term === term);
  if (leader === undefined || hosts.some(({ state }) => state.term > term)) return false;
  const { lastEntry, applied } = leader;
  const shift = trace.shifts.progress;
  return (
    lastEntry?.term === term && applied + shift >= lastEntry.index && !members.isChanging(leader)
  );
}

type Membership = Pick<Configuration, "voterSets" | "learners">;

/** The kinds of change between two configurations. */
function listChanges(
  before: Membership,
  after: Membership,
  leader: string | undefined,
): ReadonlySet<RequestKind> {
  const [oldVoters = [], newVoters = []] = [before.voterSets.at(-1), after.voterSets.at(-1)];
  const kinds = new Set<RequestKind>();

  for (const id of newVoters)
    if (!oldVoters.includes(id)) kinds.add(before.learners.includes(id) ? "promote" : "addVoter");
  for (const id of after.learners)
    if (!before.learners.includes(id)) kinds.add(oldVoters.includes(id) ? "demote" : "addLearner");
  if (oldVoters.some((id) => id === leader && after.learners.includes(id)))
    kinds.add("demoteLeader");

  const isRemoved = (id: string) => !newVoters.includes(id) && !after.learners.includes(id);
  for (const id of oldVoters.filter(isRemoved))
    kinds.add("remove").add(id === leader ? "removeLeader" : "removeFollower");
  if (before.learners.some(isRemoved)) kinds.add("remove").add("removeLearner");

  const isChanged = (id: string) =>
    oldVoters.includes(id) !== newVoters.includes(id) ||
    before.learners.includes(id) !== after.learners.includes(id);
  const all = new Set([...oldVoters, ...newVoters, ...before.learners, ...after.learners]);
  if ([...all].filter(isChanged).length > 1) kinds.add("changeSeveral");
  return kinds;
}
