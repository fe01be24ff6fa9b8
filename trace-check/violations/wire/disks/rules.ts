/** The rules of spec/extensions/PowerLoss.tla, in words. */
import type { WireRule } from "../rule.ts";

const LOG_IT = "Log each write after its flush, and before the Raft hears that it is done.";

/** A loss of power at some line would break a promise. */
export const DISK_RULES = {
  TermIsStored: {
    reads: ["term"],
    section: "5.1",
    sentence: "A server must have a term on its disk before others rely on that term.",
    instead:
      "It should flush a later term before it votes, acknowledges, leads or stores a snapshot in it.",
    hint: `${LOG_IT} If a restart takes the term from the log, log that term with the entries.`,
  },
  VoteIsStored: {
    reads: ["term", "vote"],
    section: "5.2",
    sentence: "A server must have its vote on its disk, for as long as the disk has that term.",
    instead:
      "It should flush its vote before that vote counts, and clear it only together with a later term.",
    hint: LOG_IT,
  },
  EntryIsStored: {
    reads: ["sentLog", "entryIndex", "requestEnd"],
    section: "5.3",
    sentence: "A server must have on its disk each entry that it is counted for.",
    instead:
      "It should flush entries before it acknowledges them. It should delete them only from a conflict on, or after it has stored their snapshot.",
    hint: LOG_IT,
  },
  CommitIsStored: {
    reads: ["sentLog", "acknowledgements", "appliedIndex"],
    section: "5.3",
    sentence: "A leader must commit an entry only if it is on the disks of a majority.",
    instead:
      "It should count itself only after its own flush, and a follower only for a reply that waits for the follower's flush.",
    hint: LOG_IT,
  },
  VotersAreStored: {
    reads: ["receivedVotes", "voters"],
    section: "6",
    sentence: "A leader must be elected by the voters that its log names.",
    instead: "If the write of a change of the voters fails, it should go back to the old voters.",
    hint: 'Give each stored entry that changes the voters a "configuration".',
  },
} as const satisfies Record<string, WireRule>;

export type DiskRuleName = keyof typeof DISK_RULES;
