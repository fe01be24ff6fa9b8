import * as facts from "../facts.ts";
import { type DescribedRule, OTHER_CHANGES } from "./rule.ts";

const APPLY_FIRST = "It should first apply the changes of the members that are committed.";

/**
 * The guards of `spec/Raft.tla` that are not rules; see `Guards` in `spec/traces/TraceRaft.tla`.
 */
export const GUARDS: Readonly<Record<string, DescribedRule>> = {
  role: {
    section: "5.1",
    sentence: "A server must not take this action in its present role.",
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
    sentence: "A received message must have been sent before.",
    form: "requires",
    facts: null,
  },
  type: {
    section: "5.1",
    sentence: "The message must have the type that this action handles.",
    form: "value",
    facts: facts.messageType,
    instead: "It should handle a message in the action of its type.",
  },
  to: {
    section: "5.1",
    sentence: "A message must go from one server of the cluster to another.",
    form: "value",
    facts: facts.receiver,
    instead: "It should handle only the messages that are addressed to it.",
  },
  LastTerm: {
    section: "8",
    sentence: "A leader must append the empty entry only as the first entry of its term.",
    form: "requires",
    facts: facts.lastTerm,
  },
  prevLogIndex: {
    section: "5.3",
    sentence: "A leader must send only entries that its log holds.",
    form: "value",
    facts: facts.logLength,
  },
  snapshotIndex: {
    section: "7",
    sentence:
      "A leader must send its snapshot in place of compacted entries, and only if it has one.",
    form: "value",
    facts: null,
  },
  reads: {
    section: "8",
    sentence: "A leader must answer only a read that is waiting.",
    form: "value",
    facts: null,
  },
  read: {
    section: "8",
    sentence:
      "A new read must wait for the next round of heartbeats, and for the present commitIndex.",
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
      "A leader that uses its applied configuration must apply a change before it appends the next.",
    form: "requires",
    facts: facts.unapplied,
    instead: APPLY_FIRST,
  },
  MayFollow: {
    section: "6",
    sentence:
      "A joint configuration must begin with the present voters. The next one must have the new voters alone.",
    form: "requires",
    facts: null,
    safeDesign: OTHER_CHANGES,
  },
  received: {
    section: "5.1",
    sentence: "A received message must have been sent before.",
    form: "value",
    facts: null,
  },
};
