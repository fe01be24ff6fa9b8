/** The edits of safe-ideas.long.test.ts. */
import type { Planted } from "../planted.ts";
import { type Edit, SAFE_IDEAS } from "./safe-ideas.ts";

const tla = String.raw;

export const FIELD = [
  "spec/Raft.tla",
  "ELSE m.prevLogIndex",
  tla`ELSE m.hint \in Nat /\ m.prevLogIndex`,
] as const;

const REJECTION = "prevLogIndex |-> m.prevLogIndex,";

export const NEGATIVE_HINT = [
  "spec/Raft.tla",
  REJECTION,
  "$& hint |-> m.prevLogIndex - 1,",
] as const;

export const NO_VOTE_IS_GRANTED = [
  "spec/RaftTyping.tla",
  "voteGranted : BOOLEAN",
  "voteGranted : {FALSE}",
] as const;

export function addPing(number: string): Edit[] {
  const action = tla`SendPing(s, p) == role[s] = Leader /\ Send({[type |-> Ping, from |-> s, to |-> p, term |-> currentTerm[s], n |-> ${number}]}) /\ UNCHANGED <<persistentVars, volatileVars, historyVars>>`;
  return [
    ["spec/Raft.tla", "persistentVars ==", 'Ping == "Ping"\n$&'],
    [
      "spec/Raft.tla",
      "[] m.type = RequestVoteResponse",
      `${tla`[] m.type = Ping -> m.n \in Nat`}\n       $&`,
    ],
    [
      "spec/Raft.tla",
      /^Next ==\n.*/m,
      `${action}\n$&\n${tla`  \/ \E s \in Server : \E p \in Peers(s) : SendPing(s, p)`}`,
    ],
  ];
}

export const PLANTED: Planted = [
  ...Object.values(SAFE_IDEAS).map(({ edits, mistake }) => [...edits, mistake]),
  [FIELD, NEGATIVE_HINT],
  addPing("1"),
  [NO_VOTE_IS_GRANTED],
];
