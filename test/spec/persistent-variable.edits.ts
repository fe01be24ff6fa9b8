/** The edits of docs/change-the-spec.md for a variable that survives a restart. */
import { specFile } from "../../src/tla/setup/spec-folders.ts";
import type { Planted } from "../planted.ts";
import { addVariable, applyAll, extend } from "./first/text-edits.ts";

/** A server counts its elections. */
export const IN_SPEC = [
  ...addVariable("campaigns", "0", { Timeout: "@ + 1" }),
  extend("ServerTypeOKButEntries", String.raw`  /\ campaigns[s] \in Nat`),
];

export const IN_CORE = [
  ["src/core/types.ts", "currentTerm: 0,", "$& campaigns: 0,"],
  ["src/core/types.ts", "// Persistent (Figure 2)", "campaigns: number;"],
  ["src/core/types.ts", "export interface PersistentState {", "$& readonly campaigns: number;"],
  ["src/core/election.ts", 'setRole(server, "Candidate");', "$& server.campaigns += 1;"],
  ["src/core/start.ts", "followConfiguration(server);", "server.campaigns = stored.campaigns; $&"],
  ["src/prove/code-proof/host-types.ts", "PersistentState: {", '$& campaigns: "number",'],
] as const;

export const IN_PROOF = [
  "spec/proofs/Code.tla",
  "stored.votedFor = votedFor[s]",
  String.raw`$& /\ stored.campaigns = campaigns[s]`,
] as const;

export const PLANTED: Planted = [
  [[specFile("Raft.tla"), (text) => applyAll(text, IN_SPEC)], ...IN_CORE, IN_PROOF],
];
