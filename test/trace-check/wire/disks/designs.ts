/** The designs of queued-raft.ts. */

/** Each safe design, with the assumptions that it needs. */
export const SAFE: Readonly<Record<string, readonly string[]>> = {
  book: [],
  retriesWrite: [],
  sendsWhileWriting: [],
  rejectsBeforeTerm: [],
  flushesTogether: [],
  replacesAtomically: [],
  heartbeatFromMemory: [],
  entriesBeforeTerm: ["TermCoversLog"],
  termThenVote: ["VoteWasAsked"],
};

/** Each unsafe order, with the names that may report it. The first fourteen are those of the book. */
export const UNSAFE: Readonly<Record<string, readonly string[]>> = {
  voteBeforeTerm: ["VoteIsStored"],
  replyBeforeVote: ["VoteIsStored", "TermIsStored"],
  replyBeforeEntries: ["EntryIsStored", "TermIsStored"],
  replyBeforeTerm: ["TermIsStored"],
  deleteAfterPrevious: ["EntryIsStored"],
  appendBeforeDelete: ["LogHasNoOldTail"],
  deleteFromFront: ["LogHasNoGap"],
  appendOutOfOrder: ["LogHasNoGap"],
  cutBeforeSnapshot: ["EntryIsStored"],
  deleteBeforeSnapshot: ["EntryIsStored"],
  noRepair: ["LogHasNoOldTail"],
  snapshotBeforeTerm: ["TermIsStored"],
  termLast: ["TermIsStored"],
  replyBeforeSnapshot: ["EntryIsStored", "TermIsStored"],
  leadsBeforeWrite: ["TermIsStored"],
  countsUnstored: ["CommitIsStored"],
  countsHeartbeat: ["CommitIsStored"],
};
