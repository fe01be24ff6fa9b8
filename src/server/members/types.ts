/** The types of cluster membership: what servers report, and the changes that clients request. */
import type { Index, ServerId } from "../../core/index.ts";

/** A server of the cluster, as another one knows it. */
export interface Member {
  readonly id: ServerId;
  /** Its `HOST:PORT`; null if unknown. */
  readonly address: string | null;
  /** A learner gets the log but has no vote. */
  readonly role: "voter" | "learner";
  /**
   * Only in a joint phase: whether the server is only in the old or only in the new set of voters.
   */
  readonly change?: "joins" | "leaves";
  /** The last index in its log, as the leader knows it; null if another server answers. */
  readonly lastIndex: Index | null;
  /** Whether the leader is connected to it; null if another server answers. */
  readonly isUp: boolean | null;
  /** It lacks entries that it had acknowledged, because its disk was emptied or is an old copy. */
  readonly hasLostData?: true;
  /** The server at its address has another cluster identity, and gets no data. */
  readonly hasOtherHistory?: true;
}

/** The members of a cluster, as one server knows them. */
export interface ClusterMembers {
  /** The server that answers. */
  readonly id: ServerId;
  readonly leader: ServerId | null;
  readonly members: readonly Member[];
  /** The index of the entry that has the members; 0 while they are the first members. */
  readonly index: Index;
  /** Whether the last change is still in progress. The next one must wait for it. */
  readonly isChanging: boolean;
  /** The last index in the log of the server that answers. */
  readonly lastIndex: Index;
  /** Former voters. Their names cannot be used again. */
  readonly left: readonly ServerId[];
}

/** A change of the members. */
export type MemberChange =
  /** A new server catches up as a learner. It then becomes a voter, unless `learner` is true. */
  | {
      readonly type: "add";
      readonly id: ServerId;
      readonly address: string;
      readonly learner?: boolean;
    }
  | { readonly type: "remove"; readonly id: ServerId }
  /** A voter becomes a learner. It cannot get a vote again under its name. */
  | { readonly type: "demote"; readonly id: ServerId }
  /** A new server replaces one that may be dead. */
  | {
      readonly type: "replace";
      readonly old: ServerId;
      readonly id: ServerId;
      readonly address: string;
    }
  /** A member gets a new address. */
  | { readonly type: "move"; readonly id: ServerId; readonly address: string };

/** One configuration entry that a leader is asked to append. */
export interface MembersStep {
  /** The `index` of the members that this step is based on. It is rejected if they have changed. */
  readonly after: Index;
  readonly voters: readonly ServerId[];
  readonly learners: readonly ServerId[];
  readonly addresses: Readonly<Record<ServerId, string>>;
}

/** The leader's answer to a step. `refusal` is null if the step was accepted. */
export interface MembersStepAnswer {
  readonly refusal: string | null;
  /** Waiting does not help. */
  readonly isFinal?: true;
}

/** The progress of a change. */
export interface MembersProgress {
  /** In words, such as `s4 catches up`. */
  readonly text: string;
  readonly members: ClusterMembers;
}

/** A change of the members that is impossible or was not completed. The message says what to do. */
export class MembersError extends Error {
  constructor(message: string) {
    super(message);
    this.name = "MembersError";
  }
}
