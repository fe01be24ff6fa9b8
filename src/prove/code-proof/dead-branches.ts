/** The branches of the core that no proof reaches. Any other such branch fails the proof. */

export interface DeadBranch {
  /** The function. */
  readonly name: string;
  /** The branch, in the words of the report. */
  readonly what: string;
  /** Why no host that keeps the contract gets there, or why it does no harm. */
  readonly why: string;
}

export const DEAD_BRANCHES: readonly DeadBranch[] = [
  {
    name: "applicableIndex",
    what: "server.commitIndex < server.log.lastIndex && server.rules.mayApply(server, server.log.lastIndex) is true",
    why: "Only if MayApply is forgotten.",
  },
  {
    name: "acknowledgedBy",
    what: "message.success is false",
    why: "Only if IsAcknowledgement is forgotten.",
  },
  {
    name: "previousTermMatches",
    what: "message.prevLogIndex > server.log.lastIndex is true",
    why: "Only if PreviousEntryExists is forgotten.",
  },
  {
    name: "restart",
    what: "snapshotIndex === snapshot.lastIncludedIndex is false",
    why: "Only if RecoveredSnapshotIndex is forgotten.",
  },
  {
    name: "createServer",
    what: "options.rules is there",
    why: "A host gives no rules: rule 1 of its contract.",
  },
  {
    name: "countWithin",
    what: "this.#entries.countWithin?.(begin, begin + most, characters) is missing",
    why: "Both containers that rule 8 allows have the method.",
  },
  {
    name: "createServer",
    what: "the function () => false",
    why: "Later calls take `getsSnapshot` for a function with any result.",
  },
  {
    name: "mayCampaign",
    what: "placed === undefined is true",
    why: "The position is inside the array. TypeScript cannot see that.",
  },
];
