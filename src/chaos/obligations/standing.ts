/** What the evidence says about one obligation. */
import type { ObligationName } from "../../../trace-check/index.ts";

/** Why an obligation is not met. It becomes a line of a trace. */
export interface Lack {
  /** One or two sentences, without the last full stop. */
  readonly text: string;
  /** The server that has failed. Left out if it is the test, or if nobody knows. */
  readonly server?: string | undefined;
  /** Who has failed, if it is neither a known server nor the test. */
  readonly subject?: string;
  /** A narrower name, by which the user can accept it. */
  readonly cause?: string | undefined;
  /** Text of several lines, such as a stack. */
  readonly details?: string;
}

export type NamedLack = Lack & { readonly name: ObligationName };

export const SHOWN = "shown";
export const NOT_OWED = "notOwed";
/** The evidence has not come, and this row cannot say why. Another row must, or the seed is not decided. */
export const OPEN = "open";

export type Standing = typeof SHOWN | typeof NOT_OWED | typeof OPEN | readonly Lack[];

export type Obligations<Evidence> = Readonly<
  Partial<Record<ObligationName, (evidence: Evidence) => Standing>>
>;

export interface Review {
  readonly lacks: readonly NamedLack[];
  /** Whether each row is shown, not owed or allowed. */
  readonly isMet: boolean;
  readonly hasOpen: boolean;
}

/** Holds the evidence against each row that the user has not allowed. */
export function review<Evidence>(
  obligations: Obligations<Evidence>,
  evidence: Evidence,
  allowed: readonly string[],
): Review {
  const standings = Object.entries(obligations)
    .filter(([name]) => !allowed.includes(name))
    .map(([name, weigh]) => ({ name: name as ObligationName, standing: weigh(evidence) }));
  const lacks = standings
    .flatMap(({ name, standing }) =>
      typeof standing === "string" ? [] : standing.map((it) => ({ ...it, name })),
    )
    .filter(({ cause = "" }) => !allowed.includes(cause));
  const hasOpen = standings.some(({ standing }) => standing === OPEN);
  return { lacks, hasOpen, isMet: lacks.length === 0 && !hasOpen };
}

/** The row of something that must not happen. */
export function forbid(name: ObligationName) {
  return ({ mishaps }: { readonly mishaps: readonly NamedLack[] }): Standing => {
    const own = mishaps.filter((it) => it.name === name);
    return own.length > 0 ? own : SHOWN;
  };
}
