/** The edits of derived-lines.long.test.ts. */
import type { Planted } from "../planted.ts";
import { type Edit, SAFE_IDEAS } from "../spec/safe-ideas.ts";

const tla = String.raw;

const RAFT = "spec/Raft.tla";

const editsOf = (kind: string) =>
  Object.entries(SAFE_IDEAS)
    .flatMap(([name, { edits }]) => (name.startsWith(kind) ? edits : []))
    .filter(([file]) => file.startsWith("spec/"));

export const VARIABLE = editsOf("a variable");

export const MESSAGE = editsOf("a type of message");

export const FIELD: Edit[] = [
  [RAFT, "ELSE m.prevLogIndex", tla`ELSE m.isBusy \in BOOLEAN /\ m.prevLogIndex`],
  [RAFT, "prevLogIndex |-> m.prevLogIndex,", "$& isBusy |-> TRUE,"],
];

export const OWN_VALUE: Edit = ["spec/RaftSnapshots.tla", "|-> FALSE,", "$& isBusy |-> TRUE,"];

export const DROPPED_FIELD: Edit = [
  "spec/RaftSnapshots.tla",
  "prevLogIndex |-> m.lastIncludedIndex,",
  "",
];

export const READING_RULE: Edit = [RAFT, "TakesCommands(s) == ", tla`$&lastLeader[s] = Nil /\ `];

export const FURTHER_GUARD = [
  RAFT,
  "\nRestart(s) ==",
  `$&\n${tla`  /\ role[s] # Leader`}`,
] as const;

const FORGETS = tla`$& /\ lastLeader' = [lastLeader EXCEPT ![s] = Nil]`;

export const VALUE_IN_CALLER = ["spec/RaftComplete.tla", /^DoStepDown.*/m, FORGETS] as const;

export const replaceCall = (item: string): Edit => [
  RAFT,
  tla`\E p \in Peers(s) : SendCommitNotice(s, p)`,
  item,
];

const CALL = tla`    \/ \E p \in Peers(s) : DoSendCommitNotice(s, p)`;

export const UNMARKED_CALL = [
  "spec/RaftComplete.tla",
  /^.*Configurations : DoChangeConfiguration.*/m,
  `$&\n${CALL}`,
] as const;

const GUARD = tla`  /\ role[s] # Leader (* derived from Raft.tla *)`;

export const MARKED_GUARD = [RAFT, "\nRestart(s) ==", `$&\n${GUARD}`] as const;

export const PLANTED: Planted = [
  [...FIELD, OWN_VALUE],
  [DROPPED_FIELD],
  [...VARIABLE, FURTHER_GUARD, VALUE_IN_CALLER, READING_RULE],
  [...MESSAGE, replaceCall("TRUE"), UNMARKED_CALL],
  [MARKED_GUARD],
  [...FIELD, ...MESSAGE, ...VARIABLE],
];
