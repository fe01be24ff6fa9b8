/** What the explanation of a failed call looks at, and what it comes to. */
import type { Call } from "../../handlers/call.ts";
import type { Cluster } from "../../safety/cluster.ts";
import type { Failure } from "../../safety/judge.ts";
import { voterSets } from "../../safety/state.ts";
import { joined } from "../text.ts";

export interface Scene extends Failure {
  readonly cluster: Cluster;
  /** The server's name. */
  readonly who: string;
  /** The parameters of the refused step, after its server and message. */
  readonly args: readonly number[];
  /** The last calls of the server before the one that failed. */
  readonly earlier: readonly Call[];
}

/** The rule, by its name in the paper's spec if it has one; the facts; what to do instead. */
export type Diagnosis = readonly [rule: string, facts: string, instead: string];

type Suspect = (scene: Scene) => Diagnosis | null;

/** By the name of a false guard: the mistakes that lead to it. The first that fits is reported. */
export type Suspects = Readonly<Record<string, Suspect | readonly Suspect[]>>;

export function namesOf({ cluster }: Scene, ids: readonly number[]): string {
  const names = ids.map((id) => cluster.nameOf(id) ?? "nobody");
  return joined(names, "and") || "nobody";
}

/** The voters of the server's latest configuration, and the rule by which they decide. */
export function votersOf(scene: Scene, counted: readonly number[]): { rule: string; text: string } {
  const { cluster, s } = scene;
  const [voters, newVoters] = voterSets(cluster.configurationOf(s));
  const text = `The voters are ${namesOf(scene, voters)}`;
  if (newVoters.length > 0)
    return { rule: "VoterSets", text: `${text}, and the new voters ${namesOf(scene, newVoters)}.` };
  const outsider =
    2 * counted.length > voters.length ? counted.find((id) => !voters.includes(id)) : undefined;
  const rule =
    outsider === undefined ? "IsMajority" : outsider === s.id ? "CountsItself" : "CountsPeer";
  const { commitQuorum } = cluster.header;
  return {
    rule,
    text:
      commitQuorum === null
        ? `${text}.`
        : `${text}. The header lets ${commitQuorum} commit, and every election must meet them.`,
  };
}
