/** What a Raft must do besides safety and basic progress. A search, the lab and a replay differ here. */
import {
  DELIVERY_ORDERS,
  type DeliveryOrder,
  type Schedule,
  type StoredDemand,
} from "../../../../moves/schedule.ts";

/**
 * A demand is something that a Raft must do, although no rule of the specification says so. Most
 * are about progress. For example, `LastEntryCommits` demands that a stable leader commits its own
 * last entry without a further command. Each field here switches one demand on, because a search,
 * the lab and an old schedule do not have the same ones.
 */
export interface Demands {
  /** `LeaderIsFollowed`. */
  readonly following: boolean;
  /** `LastEntryCommits`. */
  readonly lastEntry: boolean;
  /** `LeadersStay` needs a leader all the time. Otherwise it is enough that no election begins. */
  readonly presentLeader: boolean;
  /** The seed of a run chooses one of these for its phases without faults. */
  readonly orders: readonly DeliveryOrder[];
  /** A run may end with a phase of `faults/closing-phase.ts`. A schedule names that phase. */
  readonly closingPhase: boolean;
  /** `MembersMatchLog`, if a state shows its members. */
  readonly shownMembers: boolean;
  /** A run must make progress without each minority in turn, and not only without a few. */
  readonly eachMinority: boolean;
  /** A run may have the moments of `faults/storage-moments.ts`. */
  readonly storageMoments: boolean;
  /** Each offer must work at least once in a search. */
  readonly workingOffers: boolean;
  /** The paper's rules, to the letter. A report names no other safe design, and seeks no harm. */
  readonly paperDesign: boolean;
}

/** The demands of `fuzz --exec`. */
export const SEARCH_DEMANDS: Demands = {
  following: true,
  lastEntry: true,
  presentLeader: true,
  orders: DELIVERY_ORDERS,
  closingPhase: true,
  shownMembers: true,
  eachMinority: false,
  storageMoments: true,
  workingOffers: true,
  paperDesign: false,
};

type Stored = NonNullable<Schedule["adapter"]>;

/**
 * The demands of a replay. A schedule gets no demand that is newer than itself: it must reach its
 * own failure, or pass once that is corrected.
 */
export function limitToSchedule(demands: Demands, stored: Partial<Stored> = {}): Demands {
  const has = (name: StoredDemand) => demands[name] && stored.demands?.includes(name) === true;
  return {
    ...demands,
    following: has("following"),
    lastEntry: has("lastEntry"),
    presentLeader: has("presentLeader"),
    orders: listStoredOrder(stored),
  };
}

/** The only order of delivery in which a saved phase takes the same course. */
export function listStoredOrder({ order = "asSent" }: Partial<Stored>): readonly DeliveryOrder[] {
  return [order];
}

/** The demands with which the replay of a stall makes the same moves. */
export function storeDemands(demands: Demands, failed: string | undefined): Partial<Stored> {
  const stored: StoredDemand[] = [];
  // This demand only watches, so no other failure needs it.
  if (failed === "LeaderIsFollowed") stored.push("following");
  if (demands.lastEntry) stored.push("lastEntry");
  if (demands.presentLeader) stored.push("presentLeader");
  return stored.length === 0 ? {} : { demands: stored };
}
