import * as facts from "../facts.ts";
import { type DescribedRule, OTHER_CHANGES } from "./rule.ts";

const APPLY_FIRST = "It should first apply the changes of the members that are committed.";

/**
 * The guards of `spec/Raft.tla` that are not rules; see `Guards` in `spec/traces/TraceRaft.tla`.
 */
export const GUARDS: Readonly<Record<string, DescribedRule>> = {
  role: {
    section: "5.1",
    sentence: "The action belongs to another role.",
    form: "value",
    facts: facts.role,
  },
  index: {
    section: "5.3",
    sentence: "The index must be in the log and above the current one.",
    form: "value",
    facts: facts.indexes,
  },
  CanReceive: {
    section: "5.1",
    sentence: "Only a message that was sent can be received.",
    form: "requires",
    facts: null,
  },
  type: {
    section: "5.1",
    sentence: "Each action handles messages of one type.",
    form: "value",
    facts: facts.messageType,
    instead: "It should handle a message in the action of its type.",
  },
  to: {
    section: "5.1",
    sentence: "A message goes from one server to another of the cluster.",
    form: "value",
    facts: facts.receiver,
    instead: "It should leave to others what was sent to them.",
  },
  LastTerm: {
    section: "8",
    sentence: "The empty entry begins the leader's term: the log has no entry of the term yet.",
    form: "requires",
    facts: facts.lastTerm,
  },
  prevLogIndex: {
    section: "5.3",
    sentence: "A leader sends only entries that its log holds.",
    form: "value",
    facts: facts.logLength,
  },
  snapshotIndex: {
    section: "7",
    sentence: "A leader sends its snapshot, if it has one, instead of compacted entries.",
    form: "value",
    facts: null,
  },
  reads: {
    section: "8",
    sentence: "Only a read that was asked, and waits, can be answered.",
    form: "value",
    facts: null,
  },
  read: {
    section: "8",
    sentence: "A read waits for the next round, and what is committed now.",
    form: "value",
    facts: null,
  },
  AtMostOneChangeIsUnapplied: {
    section: "6",
    sentence:
      "A server that uses its applied configuration must not lead while its log has two later ones.",
    form: "requires",
    facts: facts.unapplied,
    instead: APPLY_FIRST,
  },
  EveryChangeIsApplied: {
    section: "6",
    sentence:
      "A leader that uses its applied configuration applies a change before it appends the next.",
    form: "requires",
    facts: facts.unapplied,
    instead: APPLY_FIRST,
  },
  MayFollow: {
    section: "6",
    sentence:
      "A joint configuration begins with the present voters, and the new ones alone follow it.",
    form: "requires",
    facts: null,
    safeDesign: OTHER_CHANGES,
  },
  received: {
    section: "5.1",
    sentence: "Only a message that was sent can be received.",
    form: "value",
    facts: null,
  },
};
