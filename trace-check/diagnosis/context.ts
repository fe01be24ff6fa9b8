/** The input and the result of the diagnosis of a failed call. */

import { joined } from "../../src/support/text.ts";
import type { Call, LoggedMessage } from "../read/handlers/call.ts";
import type { Failure } from "../search/calls/checker.ts";
import type { Clients } from "../search/safe-clients/clients.ts";
import type { Cluster } from "../search/safe-raft/cluster.ts";
import type { SpecStep } from "../search/safe-raft/faults.ts";
import { voterSets } from "../search/safe-raft/state.ts";
import type { KnownFault } from "../verdict/known-faults.ts";
import type { WrongValue } from "./wrong-value.ts";

/**
 * What a diagnoser reads. `before` is the server in the spec before the call. `server` is the same
 * server after those steps of the call that the spec has allowed. `call` has what the line shows.
 */
export interface CallContext extends Failure {
  readonly cluster: Cluster;
  readonly clients: Clients;
  readonly received: LoggedMessage | null;
  /** The server's name. */
  readonly who: string;
  /** The step that is not enabled; null if a logged value differs instead. */
  readonly step: SpecStep | null;
  /**
   * Its parameters after the server and the message, in the order of its action in the spec. A
   * server is its number, from 1.
   */
  readonly args: readonly number[];
  /** The last calls of the server before the one that failed. */
  readonly earlier: readonly Call[];
}

/**
 * The broken rule, the facts, and the remedy. The rule has its name in Raft.tla, if there is one.
 * The remedy is a whole sentence if it ends with a full stop, and otherwise the words after "It
 * should". `--allow` takes the rule, and `minimiseCalls` compares all three texts. `fits` is the
 * fault of a library whose shape the step has.
 */
export type Diagnosis = readonly [
  rule: string,
  facts: string,
  remedy: string,
  fits?: KnownFault | undefined,
  details?: DiagnosisDetails | undefined,
];

/** What other code needs to know of a diagnosis, so that it need not read the sentences. */
export interface DiagnosisDetails {
  /** A change of the voters fails only by the size of its cluster. */
  readonly isLargeChange?: true;
  readonly wrongValue?: WrongValue;
}

/** Null if the mistake that it looks for is not the cause. */
type Diagnoser = (context: CallContext) => Diagnosis | null;

/**
 * By the name of a false guard: the diagnosers to try. The first result that is not null is
 * reported.
 */
export type Diagnosers = Readonly<Record<string, Diagnoser | readonly Diagnoser[]>>;

export function namesOf({ cluster }: CallContext, ids: readonly number[]): string {
  return joined(ids.map((id) => cluster.nameOf(id) ?? "nobody")) || "nobody";
}

/** The voter sets of a configuration in words. */
export function describeSets(context: CallContext, sets: readonly (readonly number[])[]): string {
  if (sets.length > 2) return joined(sets.map((set) => `[${namesOf(context, set)}]`));
  return sets.map((set) => namesOf(context, set)).join(", and the new voters ");
}

/**
 * A sentence about the voters of the server's latest configuration, and the rule that is broken if
 * the servers in `counted` are taken for a quorum.
 */
export function votersOf(
  context: CallContext,
  counted: readonly number[],
): { rule: string; text: string } {
  const { cluster, server } = context;
  const sets = voterSets(server.configuration());
  const [voters = []] = sets;
  const text = `The voters are ${describeSets(context, sets)}`;
  const lacking = sets.find(
    (set) => 2 * set.filter((id) => counted.includes(id)).length <= set.length,
  );
  const which =
    lacking && counted.length > 0 ? ` A majority of ${namesOf(context, lacking)} is missing.` : "";
  if (sets.length > 1) return { rule: "VoterSets", text: `${text}.${which}` };
  // If enough servers were counted, the mistake is that one of them is not a voter.
  const isEnough = 2 * counted.length > voters.length;
  const outsider = isEnough ? counted.find((id) => !voters.includes(id)) : undefined;
  let rule = "IsMajority";
  if (outsider) rule = outsider === server.id ? "CountsItself" : "CountsPeer";
  const { commitQuorum } = cluster.header;
  const quorum = ` The header lets ${commitQuorum} commit, and every election must meet them.`;
  return { rule, text: `${text}.${commitQuorum === null ? "" : quorum}` };
}
